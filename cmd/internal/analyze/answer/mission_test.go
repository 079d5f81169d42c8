package answer

import (
	"math"
	"math/rand/v2"
	"testing"

	"nines/model"
	"nines/model/modeltest"
	"nines/montecarlo"
)

const missionHour = 3600.0

// checkMissionValue fails unless v and its whole range lie within the relative tolerance of want.
func checkMissionValue(t *testing.T, v model.Value, want, tolerance float64) {
	t.Helper()
	low, high := modeltest.Ends(v)
	if !(low >= want*(1-tolerance) && high <= want*(1+tolerance)) {
		t.Errorf("%s is %s, want %g within %g", v.Measure, modeltest.Text(v), want, tolerance)
	}
}

// TestModeThatNoTestFinds evaluates a valve whose faults are found by a monthly test, by a yearly test, or never.
func TestModeThatNoTestFinds(t *testing.T) {
	const text = `mission 15y
component valve {
  fails monthly silent at 880 FIT detect every 1mo repair 8h
  fails yearly silent at 308 FIT detect every 1y repair 8h
  fails unseen at 792 FIT
}
system trip = valve`
	const rate = 1980e-9 / missionHour
	want := map[model.Measure]float64{
		model.IntervalAvailability: 0.94821, // from hourly steps of the five-state chain
		model.Reliability:          math.Exp(-rate * 15 * model.Year),
		model.MTTF:                 1 / rate,
	}
	solved := evaluate(t, usual, load(t, text), Question{}).Results
	for m, value := range want {
		v, _ := solved[0].Find(m)
		checkMissionValue(t, v, value, 1e-5)
	}
}

// TestMissionWithoutSolver evaluates a model for which the solver has no value at all. Traced by hand, the line is down
// from 100 to 130 h and from 140 to 270 h.
func TestMissionWithoutSolver(t *testing.T) {
	const text = `mission 300h
component a { fails every fixed(100h) repair fixed(30h) }
component b { fails every fixed(120h) repair fixed(40h) }
component c { fails every fixed(140h) repair fixed(40h) }
component d { fails every fixed(160h) repair fixed(30h) }
crew ops x 1 { repairs a, b, c, d }
system line = series(a, b or c, d)`
	results := evaluate(t, limitedTo(100_000_000, 100_000), load(t, text), Question{}).Results
	v, _ := results[0].Find(model.IntervalAvailability)
	checkMissionValue(t, v, 140.0/300, 1e-9)
	if _, known := results[0].Find(model.Availability); !known {
		t.Error("the availability is unknown")
	}
}

// TestReliabilityOfAgingPair checks a reliability for which the solver has only a wide range. The reference is a
// direct simulation of the two pumps.
func TestReliabilityOfAgingPair(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	const text = `mission 5y
component pump[2] { fails every weibull(shape 2, scale 2y) repair 3d }
system s = any of pump`
	random := rand.New(rand.NewPCG(1, 2))
	life := func() float64 { return 2 * model.Year * math.Sqrt(random.ExpFloat64()) }
	const runs = 300_000
	failed := 0.0
	for range runs {
		first, second := life(), life()
		for max(first, second) < 5*model.Year {
			first, second = min(first, second), max(first, second)
			repaired := first + 72*missionHour*random.ExpFloat64()
			if second < repaired {
				failed++
				break
			}
			first = repaired + life()
		}
	}
	only := Question{Measures: []model.Measure{model.Reliability}}
	results := evaluate(t, limitedTo(0, 1_000_000), load(t, text), only).Results
	v, _ := results[0].Find(model.Reliability)
	checkMissionValue(t, v.Not(), failed/runs, 0.15)
}

// TestMissionDurability compares two stores. The first is safer in its first year, and far less safe over five.
func TestMissionDurability(t *testing.T) {
	const text = `mission 5y
component kept { fails at 3%/y loses data }
component swapped { fails at 3%/y repair 7d loses data }
store alone { fragments 4 of kept x 8 }
store tended { fragments 6 of swapped x 8 }`
	want := map[string]float64{
		"alone":  2.0310e-3, // binomial, with p = 1 - exp(-0.15)
		"tended": 8.2414e-6, // from the birth-death chain
	}
	stores := Question{Targets: []string{"alone", "tended"}}
	sys := load(t, text)
	a := evaluate(t, usual, sys, stores)
	results := a.Results
	check := func(tolerance float64) {
		t.Helper()
		for i := range results {
			r := &results[i]
			if r.MissionDurability == nil || r.MissionDurability.At != 5*model.Year {
				t.Fatalf("%s has the durability %v over the mission", r.Target.Name, r.MissionDurability)
			}
			checkMissionValue(t, r.MissionDurability.Not(), want[r.Target.Name], tolerance)
			r.MissionDurability = nil
		}
	}
	check(1e-4)
	opts := montecarlo.Options{Until: defaultUntil, Events: followUpShare}
	if err := a.simulateMissionDurability(t.Context(), sys, stores, opts); err != nil {
		t.Fatal(err)
	}
	check(0.3)
}
