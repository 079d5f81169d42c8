package montecarlo

import (
	"math"
	"testing"

	"nines/model"
	"nines/model/modeltest"
	"nines/montecarlo/internal/simtest"
)

// burn returns the values of an SLO on the first target of sys.
func burn(t *testing.T, sys *model.System, slo SLO, opts Options) *model.Result {
	t.Helper()
	values, err := BurnBudgets(t.Context(), sys, []SLO{slo}, opts)
	if err != nil {
		t.Fatal(err)
	}
	return &model.Result{Values: values[0]}
}

// TestBurnIntervals checks how often the intervals contain the values of Takács' formula and of the hand formulas for
// the pages. The second case has outages that span many windows, so that its windows are strongly correlated.
// The third has too few events for a warm-up in each run. The fourth stops once it is precise.
func TestBurnIntervals(t *testing.T) {
	const window, allowed, pageAfter = 30 * day, 0.001, 51.84
	seeds := modeltest.Sample(modeltest.Cases(12, 40), 1000)
	for _, test := range []struct {
		every, repair float64
		coupled       bool
		events        int64
		until         float64
	}{
		{every: 200 * day, repair: 3600, events: 400_000},
		{every: 1000 * day, repair: 100 * day, events: 400_000},
		{every: 100 * day, repair: 30 * day, coupled: true, events: 1000},
		{every: 20 * day, repair: 3600, events: 8000, until: 0.08},
	} {
		paged := math.Exp(-pageAfter / test.repair)
		right := map[model.Measure]float64{
			model.WindowMiss: 1 - downWithin(allowed*window, window, 1/test.every, 1/test.repair),
			model.Pages:      model.Year / (test.every + test.repair) * paged,
		}
		for m, want := range right {
			misses := 0
			for seed := range seeds {
				opts := Options{Runs: 2000, Events: test.events, Until: test.until, Seed: uint64(seed)}
				v, _ := burn(t, lonely(test.every, test.repair, test.coupled), SLO{Allowed: allowed, Window: window}, opts).Find(m)
				if !(v.Low <= want && want <= v.High) {
					misses++
				}
			}
			expected := 0.05 * float64(seeds)
			t.Logf("%+v, %s: %d of %d intervals miss", test, m, misses, seeds)
			if float64(misses) > expected+3*math.Sqrt(expected) {
				t.Errorf("%+v: %d of %d intervals miss the right %s, %g", test, misses, seeds, m, want)
			}
		}
	}
}

func TestBurnStopsWhenPrecise(t *testing.T) {
	slo := SLO{Allowed: 0.001, Window: 30 * day}
	v, _ := burn(t, lonely(20*day, 3600, false), slo, Options{Runs: 2000, Events: 8000, Until: 0.08}).Find(model.WindowMiss)
	if v.Runs > 50 || v.High-v.Low > 2*0.08*v.Value {
		t.Errorf("got %+v", v)
	}
}

func TestBurnNeedsEnoughWindows(t *testing.T) {
	sys := simtest.Load(t, "service busy { fails every 1m repair 1s }\nservice calm { fails every 1y repair 1h }")
	slos := []SLO{{Target: 0, Allowed: 0.001, Window: 30 * day}, {Target: 1, Allowed: 0.001, Window: 30 * day}}
	values, err := BurnBudgets(t.Context(), sys, slos, Options{Runs: 2000, Events: 400_000})
	if err != nil || values[0] != nil || values[1] == nil {
		t.Errorf("got %+v, %v, want values only for the second SLO", values, err)
	}
}
