package answer

import (
	"context"
	"fmt"
	"math"
	"reflect"
	"strings"
	"testing"

	"nines/model"
	"nines/model/modeltest"
)

// frequentOutages suits a history. rareOutages needs forced failures.
const (
	frequentOutages = `domain zone[3] { fails every 2y repair 2h }
component lb { fails every 1y repair 50m }
component pod { fails every 20d repair 30m }
component pg { fails every 90d repair 1h }
standby db { pg x 2 in zone detect 30s switch 1m succeeds 98% else 40m }
service s {
  runs 2 of pod x 3 in zone
  needs lb, db
  deploys 3/w bad 2% detect 8m rollback 7m
}`
	rareOutages = `component node { fails every 100d repair 1h }
crew ops x 1 { repairs node }
service s { runs 1 of node x 3 }`
)

// TestDifferenceCoverage checks that the intervals of differences, and those of the changed downtimes, contain the
// exact values about 95 % of the time. The baselines are simulated too.
func TestDifferenceCoverage(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	q := Question{Targets: []string{"s"}, LongRun: true}
	exact := func(sys *model.System) float64 {
		results, _, err := usual.Solve(t.Context(), sys, q)
		if err != nil || !isExact(&results[0]) {
			t.Fatal(results, err)
		}
		down, _ := results[0].Find(model.Unavailability)
		return down.Value
	}
	var differences, levels, all float64
	for text, changes := range map[string][][2]string{
		frequentOutages: {{"rollback 7m", "rollback 3m"}, {"98%", "90%"}, {"needs lb,", "needs"}, {"pod x 3", "pod x 2"}},
		rareOutages:     {{"repair 1h", "repair 55m"}, {"node x 3", "node x 2"}},
	} {
		before := load(t, text)
		was := exact(before)
		for seed := range uint64(modeltest.Sample(10, 100)) {
			e := Engines{Seed: seed, Workers: 1, ceiling: limit{events: 60_000}}
			found, err := e.Evaluate(WithoutSolver(t.Context()), before, q)
			if err != nil {
				t.Fatal(err)
			}
			baseline := e.NewBaseline(before, found.Results)
			for _, c := range changes {
				after := load(t, strings.Replace(text, c[0], c[1], 1))
				effects, err := baseline.Compare(t.Context(), after)
				if err != nil {
					t.Fatal(err)
				}
				all++
				is := exact(after)
				if d := effects[0].Difference; d.Low <= is-was && is-was <= d.High {
					differences++
				}
				if down, _ := effects[0].Result.Find(model.Unavailability); down.Low <= is && is <= down.High {
					levels++
				}
			}
		}
	}
	t.Logf("of %g intervals, %g contain the exact difference and %g the exact downtime", all, differences, levels)
	if least := 0.95*all - 3*math.Sqrt(0.05*0.95*all); min(differences, levels) < least {
		t.Errorf("want at least %.0f", least)
	}
}

// TestEffectsIgnoreWorkers checks that neither a baseline nor an effect depends on the number of cores.
func TestEffectsIgnoreWorkers(t *testing.T) {
	for t, text := range modeltest.Rows(t, 1, []string{frequentOutages, rareOutages}) {
		var got [2]Effect
		for i, workers := range []int{1, 5} {
			e := Engines{Workers: workers, ceiling: limit{events: int64(modeltest.Cases(30_000, 100_000))}}
			sys := load(t, text)
			found, err := e.Evaluate(WithoutSolver(t.Context()), sys, Question{Targets: []string{"s"}, LongRun: true})
			if err != nil {
				t.Fatal(err)
			}
			effects, err := e.NewBaseline(sys, found.Results).Compare(t.Context(), load(t, strings.Replace(text, "x 3", "x 4", 1)))
			if err != nil {
				t.Fatal(err)
			}
			got[i] = effects[0]
		}
		if got[0].Difference != got[1].Difference || !reflect.DeepEqual(got[0].Result.Values, got[1].Result.Values) {
			t.Errorf("got %+v with one core, and %+v with five", got[0], got[1])
		}
	}
}

// TestRarerFailoversShareIncidents has a standby that fails over so much less often after a change that the history of the
// baseline is too short for it. Both versions must still go through the same incidents, and agree with the solver.
func TestRarerFailoversShareIncidents(t *testing.T) {
	const text = `param life = %s
component main { fails every life repair 4h }
component spare { fails every life / 2 repair 1h }
component vm { fails every 20d repair 2m }
standby db { main, spare switch 15m }
service s { runs vm x 4  needs db  deploys 4/w bad 2%% detect 6m rollback 8m }`
	q := Question{Targets: []string{"s"}, LongRun: true}
	before, after := load(t, fmt.Sprintf(text, "1y")), load(t, fmt.Sprintf(text, "8y"))
	var exact []model.Result
	for _, sys := range []*model.System{before, after} {
		results, _, err := usual.Solve(t.Context(), sys, q)
		if err != nil {
			t.Fatal(err)
		}
		exact = append(exact, results...)
	}
	b := usual.NewBaseline(before, exact[:1])
	if b.rerun(t.Context(), after) != nil {
		t.Fatal("the history of the baseline is long enough")
	}
	old, changed := b.histories(t.Context(), after)
	if changed == nil {
		t.Fatal("there are no shared incidents")
	}
	ratio, _ := changed.Ratio(old, "s", model.Unavailability)
	e := b.Anchor(t.Context(), after, []model.Result{{Target: exact[1].Target}})[0]
	was, _ := exact[0].Find(model.Unavailability)
	is, _ := exact[1].Find(model.Unavailability)
	got, _ := e.Result.Find(model.Unavailability)
	low, high := plausibleRange(got)
	if is.Value < low || is.Value > high || math.Abs(got.Value/was.Value/ratio.Value-1) > 1e-9 || e.history != nil {
		t.Errorf("got %+v from the ratio %+v, want %g", got, ratio, is.Value)
	}
}

// A time limit can end just after a history is recorded. The comparisons that follow must still find one.
func TestInterruptKeepsHistory(t *testing.T) {
	sys := load(t, frequentOutages)
	e := Engines{Workers: 1, ceiling: limit{events: 60_000}}
	found, err := e.Evaluate(WithoutSolver(t.Context()), sys, Question{LongRun: true})
	if err != nil {
		t.Fatal(err)
	}
	b := e.NewBaseline(sys, found.Results)
	if b.record(t.Context()) == nil {
		t.Fatal("there is no history")
	}
	b.recorded = false
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if b.record(ended) == nil {
		t.Error("the history is lost")
	}
}
