package answer

import (
	"math"
	"testing"

	"nines/cmd/internal/words/quantity"
	"nines/dsl"
	"nines/model"
	"nines/model/modeltest"
	"nines/montecarlo"
)

// load compiles a model, or fails the test.
func load(t *testing.T, text string) *model.System {
	t.Helper()
	sys, list := dsl.Load("x.nines", []byte(text), dsl.Options{})
	if sys == nil {
		t.Fatal(list)
	}
	return sys
}

// usual are the engines of a command.
var usual = Engines{Seed: DefaultSeed}

// limitedTo returns engines that take at most so many steps and events. 0 means the usual limit.
func limitedTo(steps, events int64) Engines {
	return Engines{Seed: DefaultSeed, ceiling: limit{steps: steps, events: events}}
}

// evaluate returns the answer of Evaluate, or fails the test.
func evaluate(t *testing.T, e Engines, sys *model.System, q Question) *Answer {
	t.Helper()
	a, err := e.Evaluate(t.Context(), sys, q)
	if err != nil {
		t.Fatal(err)
	}
	return a
}

const turnsInARow = `component node { fails every 60d repair 2h }
domain shard[5] { pool g { 2 of node x 3 } }
component a, b { fails every 5y repair 1h }
maintenance m { takes a, b, shard.g every 1w for 10m }
system s = series(a, b, shard.g)`

// TestMisleadingApproximations evaluates three models for which the solver's approximation is far off. Evaluate must
// return a simulated value within one interval width of the known one, keep no approximation of unknown error, and
// give causes that add up to the downtime.
func TestMisleadingApproximations(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	for name, c := range map[string]struct {
		text    string
		measure model.Measure
		want    float64
	}{
		// From the embedded chain of the M/G/1 queue with three sources. Phases give 1.74e-6.
		"long repairs in a queue": {`component db { fails every 60d repair lognormal(median 30m, p99 24h) }
crew ops x 1 { repairs db }
system s = any of db x 3`, model.Unavailability, 4.5676e-6},
		// A restart takes 2.091 min on average, and 0.105 % of them outlast 5 min and cost a failover. Phases give 2.04e-4.
		"a threshold": {`component db { fails restart every 10d repair lognormal(median 2m, p99 4m) }
standby g { db x 2  detect fixed(5m)  switch 30m }
system s = g`, model.Unavailability, 1.4735e-4},
		// 52.14 rounds, 0.4 failures of a and b, and about 0.5 double failures. Counting each turn gives 105.
		"turns in a row": {turnsInARow, model.Outages, 53.0},
	} {
		t.Run(name, func(t *testing.T) {
			r := &evaluate(t, usual, load(t, c.text), Question{Until: 0.05, Causes: true}).Results[0]
			v, _ := r.Find(c.measure)
			if v.Method != model.Simulated || math.Abs(v.Value-c.want) > v.High-v.Low {
				t.Errorf("got %s, want %g simulated", modeltest.Text(v), c.want)
			}
			for _, v := range r.Values {
				if Unranged(v) {
					t.Errorf("%s is an approximation of unknown error", v.Measure)
				}
			}
			sum := 0.0
			for _, cause := range r.Budget {
				sum += cause.Down
			}
			if total, _ := r.Find(model.Downtime); math.Abs(sum/total.Value-1) > 1e-6 {
				t.Errorf("the causes add up to %g s, want the downtime of %g s", sum, total.Value)
			}
		})
	}
}

// TestSolverDoesNotCountTurnsInARow solves a model whose weekly maintenance takes several components of a series out
// of service. The solver must give about 53 outages a year, or no number at all.
func TestSolverDoesNotCountTurnsInARow(t *testing.T) {
	results, _, err := usual.For(Unlimited).Solve(t.Context(), load(t, turnsInARow), Question{LongRun: true})
	if err != nil {
		t.Fatal(err)
	}
	if v, known := results[0].Find(model.Outages); known && math.Abs(v.Value-53) > 1 {
		t.Errorf("got %s outages, want 53 or none", modeltest.Text(v))
	}
}

// TestToleratedGroups compares the solver with the simulator on interacting components whose short outages are tolerated.
func TestToleratedGroups(t *testing.T) {
	const c = "component c { fails every 2000h repair 48h }\n"
	for name, text := range map[string]string{
		"common cause": "component c { fails every 20000h repair 48h common cause 5% }\nservice plant { needs 3 of c x 4 }",
		"shock":        c + "service plant { needs 3 of c x 4 }\nshock every 5y hits c each 50% repair 10h",
		"crew":         c + "service plant { needs 2 of c x 3 }\ncrew ops x 1 { repairs c }",
		"failback":     c + "standby g { c x 2 detect 5m switch 20m returns }\nservice plant { needs g }",
		"and a spare":  c + "component d { fails every 500h repair 20h }\nservice plant { needs (any of c x 2) else d }\ncrew ops x 1 { repairs c }",
	} {
		if name != "crew" && !modeltest.Long() {
			continue
		}
		t.Run(name, func(t *testing.T) {
			sys := load(t, text+"\nservice cooling { needs plant tolerates 15m }")
			targets := []string{"cooling"}
			results, _, err := usual.For(Unlimited).Solve(t.Context(), sys, Question{Targets: targets, LongRun: true})
			if err != nil {
				t.Fatal(err)
			}
			if _, known := results[0].Find(model.Outages); !known {
				t.Fatal("the solver has no outage count")
			}
			compareWithSimulation(t, sys, &results[0], 150_000)
		})
	}
}

// compareWithSimulation simulates the target of r for at most the given number of events. It fails the test unless the
// unavailability and the outages in r are known, have a known error, and overlap the 99.99 % confidence intervals of
// that simulation.
func compareWithSimulation(t *testing.T, sys *model.System, r *model.Result, events int64) {
	t.Helper()
	measures := []model.Measure{model.Unavailability, model.Outages}
	found, err := montecarlo.Simulate(t.Context(), sys, montecarlo.Options{
		Targets: []string{r.Target.Name}, Measures: measures, Until: 0.003, Events: events, Confidence: 0.9999, Seed: 99,
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range measures {
		v, known := r.Find(m)
		want, _ := found.Results[0].Find(m)
		low, high := v.Value, v.Value
		switch {
		case v.Method == model.Simulated:
			low, high = plausibleRange(v)
		case v.Bounded:
			low, high = v.Low, v.High
		}
		t.Logf("%s is %s, and %s simulated", m, modeltest.Text(v), modeltest.Text(want))
		if !known || Unranged(v) || low > want.High || high < want.Low {
			t.Errorf("the range of %s does not reach the simulated one", m)
		}
	}
}

// TestFreshDesigns evaluates nine random designs that played no part in fitting the error estimates of the submodel
// method, which were fitted to seeds below 200. The range of each answer must overlap a simulated confidence
// interval, and at least four answers must be estimates.
func TestFreshDesigns(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	estimates := 0
	for _, design := range []func(uint64) string{modeltest.Design, modeltest.DesignWithTies, modeltest.DesignOnCall} {
		for seed := uint64(1000); seed < 1003; seed++ {
			t.Run("", func(t *testing.T) {
				t.Log(design(seed))
				sys := load(t, design(seed))
				e := limitedTo(1e8, 3e5) // too little work for a joint chain
				r := &evaluate(t, e, sys, Question{Targets: []string{"main"}, LongRun: true}).Results[0]
				if v, _ := r.Find(model.Unavailability); v.Estimated {
					estimates++
				}
				compareWithSimulation(t, sys, r, 4e5)
			})
		}
	}
	if estimates < 4 {
		t.Errorf("only %d of 9 answers are estimates, want at least 4", estimates)
	}
}

// TestCrossCheck makes up solver estimates for a component that has 8,760 / 100 outages a year. After CrossCheck, the
// right estimate must still decide a requirement, and one that is 20 % off must leave it undecided. simulateDoubtful
// must keep the right estimate and replace the wrong ones with simulated values.
func TestCrossCheck(t *testing.T) {
	const right = 87.6
	sys := load(t, "component c { fails every 99h repair 1h }\nsystem s = c\nrequire s.outages <= 80/y")
	planted := func(outages float64) []model.Result {
		estimate := func(m model.Measure, x float64) model.Value {
			return model.Value{Measure: m, Method: model.Approximate, Value: x, Bounded: true, Estimated: true, Low: 0.99 * x, High: 1.01 * x}
		}
		return []model.Result{{Target: sys.Targets[0], Values: []model.Value{estimate(model.Unavailability, 0.01), estimate(model.Outages, outages)}}}
	}
	for _, c := range []struct {
		estimate float64
		status   model.Status
		method   model.Method
	}{
		{right, model.Fail, model.Approximate},
		{0.8 * right, model.Undecided, model.Simulated},
		{1.2 * right, model.Undecided, model.Simulated},
	} {
		results := planted(c.estimate)
		if err := CrossCheck(t.Context(), sys, results, montecarlo.Options{}); err != nil {
			t.Fatal(err)
		}
		if got := sys.Requirements[0].Judge(&results[0]).Status; got != c.status {
			t.Errorf("estimate %g: got the verdict %s, want %s", c.estimate, got, c.status)
		}
		a := &Answer{Results: planted(c.estimate)}
		if err := a.simulateDoubtful(t.Context(), sys, montecarlo.Options{Until: defaultUntil}, false); err != nil {
			t.Fatal(err)
		}
		if v, _ := a.Results[0].Find(model.Outages); v.Method != c.method || math.Abs(v.Value/right-1) > 0.05 {
			t.Errorf("estimate %g: got %s, want %g %s", c.estimate, modeltest.Text(v), right, c.method)
		}
	}
}

// TestContradictedCausesAreSimulated makes up a solver result whose downtime is 30 % too low and is all blamed on one of
// two equal components. simulateDoubtful must replace it with simulated causes, in which each component has half.
func TestContradictedCausesAreSimulated(t *testing.T) {
	sys := load(t, "component a { fails every 99h repair 1h }\ncomponent b { fails every 99h repair 1h }\nsystem s = series(a, b)")
	const wrong = 0.014 // the right unavailability is 0.0199
	estimate := model.Value{
		Measure:   model.Unavailability,
		Method:    model.Approximate,
		Value:     wrong,
		Bounded:   true,
		Estimated: true,
		Low:       0.99 * wrong,
		High:      1.01 * wrong,
	}
	a := &Answer{Results: []model.Result{{
		Target: sys.Targets[0],
		Values: []model.Value{estimate},
		Budget: []model.Cost{{Share: 1, Down: wrong * model.Year}},
	}}}
	if err := a.simulateDoubtful(t.Context(), sys, montecarlo.Options{Until: defaultUntil}, true); err != nil {
		t.Fatal(err)
	}
	causes := a.Results[0].Budget
	if len(causes) != 2 || math.Abs(causes[0].Share-0.5) > 0.05 {
		t.Errorf("got the causes %+v, want two with half of the downtime each", causes)
	}
}

// TestNoBoundAsValue checks that the solver marks its availability and unavailability of a cold standby pair as
// one-sided bounds. With LONG=1 it also checks that Evaluate returns no such bound as a value, and a reliability near
// 1 - 5e-8.
func TestNoBoundAsValue(t *testing.T) {
	// For an outage, the second pump must wear out within the day in which the first is repaired. With the Weibull
	// scale of 408.74 days that happens 6 / 408.74³ = 8.79e-8 times a year, so no simulated year has an outage.
	sys := load(t, `component pump { fails every weibull(shape 3, mean 1y) repair 1d }
standby g { pump x 2 cold }
system s = g`)
	bounds, _, err := usual.For(Unlimited).Solve(t.Context(), sys, Question{LongRun: true})
	if err != nil {
		t.Fatal(err)
	}
	for m, want := range map[model.Measure]quantity.Side{model.Unavailability: quantity.Upper, model.Availability: quantity.Lower} {
		if v, _ := bounds[0].Find(m); quantity.SideOf(v) != want {
			t.Errorf("the solver's %s %s is not marked as the %s bound", m, modeltest.Text(v), want)
		}
	}
	if !modeltest.Long() {
		return
	}
	r := &evaluate(t, usual, sys, Question{}).Results[0]
	for _, v := range r.Values {
		if quantity.SideOf(v) != quantity.NoSide {
			t.Errorf("%s is only a bound: %s", v.Measure, modeltest.Text(v))
		}
	}
	if v, _ := r.Find(model.Reliability); v.Complement.Value > 1e-6 || v.Complement.Value < 1e-8 {
		t.Errorf("the reliability is %s, want about 1 - 5e-8", modeltest.Text(v))
	}
}
