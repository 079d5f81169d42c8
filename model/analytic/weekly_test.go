package analytic_test

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"nines/model"
	"nines/model/analytic"
	"nines/model/modeltest"
)

// TestOutagesAtRisingLoad checks two servers of which both are needed for 10 hours a day, and otherwise one. An outage
// also begins each morning on which exactly one is down.
func TestOutagesAtRisingLoad(t *testing.T) {
	sys := parse(t, `component vm { fails every 9h repair 1h capacity 20 rps }
		service app { runs vm x 2  demand 40 rps 09:00-19:00 else 10 rps }`)
	const p, q, failuresPerHour = 0.9, 0.1, 1.0 / 9
	byDay := 10 * p * p * 2 * failuresPerHour
	byNight := 14 * 2 * p * q * failuresPerHour
	exactly(t, evaluate(t, sys, analytic.Options{LongRun: true})["app"], 1e-12, map[model.Measure]float64{
		model.Unavailability:  (10*40*q + 14*10*q*q) / (10*40 + 14*10),
		model.Outages:         (byDay + byNight + 2*p*q) * year / day,
		model.CompleteOutages: 2 * p * q * failuresPerHour * year / hour,
	})
}

// TestWeeklyCausesOfRareFailures checks the wait for the morning. Half of the failures are detected at night, and wait
// for 6 hours on average. So a failure costs 1 hour of detection, 3 hours of waiting and 1 second of repair.
func TestWeeklyCausesOfRareFailures(t *testing.T) {
	sys := parse(t, `component vm { fails every 1e12h detect 1h repair 1s oncall 07:00-19:00 }
		service app { needs vm }`)
	causes := explain(t, sys, analytic.ExplainOptions{})["app"].Budget
	const failures = year / (1e12 * hour)
	if len(causes) != 2 || !near(causes[0].Down, failures*(3*hour+1), 1e-9) || !near(causes[1].Down, failures*hour, 1e-9) {
		t.Errorf("got %+v", causes)
	}
}

// TestWeeklyImportanceWithoutEffect checks that traffic that overloads nothing leaves the importance measures alone.
func TestWeeklyImportanceWithoutEffect(t *testing.T) {
	const start = `component vm { fails every 9h repair 1h  fails oom every 1d repair 2h  capacity 50 rps }
		component pg { fails every 1d repair 2h }
		standby db { pg x 2 switch 10m }
		service app { runs vm x 2  needs db  deploys 1/d bad 10% detect 1h rollback 1h  demand 40 rps `
	want := explain(t, parse(t, start+"}"), analytic.ExplainOptions{})["app"].Importance
	got := explain(t, parse(t, start+"09:00-19:00 else 10 rps }"), analytic.ExplainOptions{})["app"].Importance
	numbers := func(i model.Importance) []float64 {
		return []float64{i.Probability, i.Birnbaum, i.Criticality, i.RAW, i.RRW, i.DIF, i.Outages}
	}
	isNear := func(a, b float64) bool { return near(a, b, 1e-9) }
	agree := func(a, b model.Importance) bool {
		return a.String() == b.String() && slices.EqualFunc(numbers(a), numbers(b), isNear)
	}
	if !slices.EqualFunc(got, want, agree) {
		t.Errorf("got %#v, want %#v", got, want)
	}
}

// TestTimedExplanations checks that the causes add up to the downtime, and that the criticality of an independent
// component is the share of the downtime that is saved if it never fails.
func TestTimedExplanations(t *testing.T) {
	compared := 0
	for seed := range modeltest.Sample(modeltest.Cases(10, 25), 200) {
		sys := parse(t, harshTimedModel(rand.New(rand.NewPCG(uint64(seed), 71))))
		opts := analytic.Options{Targets: []string{"app"}, LongRun: true}
		list, _, err := analytic.Explain(t.Context(), sys, analytic.ExplainOptions{Options: opts, Advise: true})
		if err != nil {
			continue
		}
		x := list[0]
		total := 0.0
		for _, cause := range x.Budget {
			total += cause.Down
		}
		measure(t, evaluateAll(t, sys, opts)[0], model.Downtime, total, 1e-9)
		i := slices.IndexFunc(x.Importance, func(i model.Importance) bool { return i.Name == "idp" })
		for _, fix := range x.Improvements {
			if fix.Change == model.Perfect && fix.Subject.Name == "idp" {
				compared++
				if got, want := x.Importance[i].Criticality, fix.Saved/year/x.Down; math.Abs(got-want) > 1e-9*want {
					t.Errorf("seed %d: got the criticality %g, want %g", seed, got, want)
				}
			}
		}
	}
	if compared < 3 {
		t.Errorf("only %d models were compared", compared)
	}
}
