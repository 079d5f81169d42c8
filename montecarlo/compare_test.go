package montecarlo

import (
	"strings"
	"testing"

	"nines/model"
	"nines/model/analytic"
	"nines/montecarlo/internal/simtest"
)

// TestCompare calls Compare on two versions of a model that differ in one parameter. For the unavailability and the
// outage rate, the interval of the difference must contain the solver's difference, and be no wider than 4% of the
// value before the change.
func TestCompare(t *testing.T) {
	const text = `component lb { fails every 1y repair 5m }
		component pod { fails every 20d repair 30m }
		component pg { fails every 90d repair 1h }
		standby db { pg x 2 detect 30s switch 1m succeeds 98% else 40m }
		system shop = series(lb, any of pod x 2, db)`
	before := simtest.Load(t, text)
	for _, c := range [][2]string{{"every 90d", "every 100d"}, {"repair 30m", "repair 33m"}, {"98%", "98.5%"}} {
		after := simtest.Load(t, strings.Replace(text, c[0], c[1], 1))
		want := map[model.Measure]float64{}
		for i, sys := range []*model.System{before, after} {
			exact, _, err := analytic.Evaluate(t.Context(), sys, analytic.Options{})
			if err != nil {
				t.Fatal(err)
			}
			for _, m := range []model.Measure{model.Unavailability, model.Outages} {
				v, _ := exact[0].Find(m)
				// Subtract the value before the change, and add the value after it.
				want[m] += v.Value * float64(2*i-1)
			}
		}
		changes, err := Compare(t.Context(), before, after, Options{Seed: 1, Confidence: 0.999, Until: 0.01, Events: 1e7})
		if err != nil || len(changes) != 2 {
			t.Fatal(changes, err)
		}
		for _, d := range changes {
			if got := d.Difference; !(got.Low <= want[d.Measure] && want[d.Measure] <= got.High) || got.High-got.Low > 0.04*d.Before {
				t.Errorf("%s: %s changes from %.5g to %.5g by %.4g in %.4g to %.4g, want %.4g",
					c[1], d.Measure, d.Before, d.After, got.Value, got.Low, got.High, want[d.Measure])
			}
			t.Logf("%s: %s changes from %.5g by %.4g in %.4g to %.4g, want %.4g",
				c[1], d.Measure, d.Before, d.Difference.Value, d.Difference.Low, d.Difference.High, want[d.Measure])
		}
	}
}

// TestWanted checks that a simulation of a single measure is quick, reports no unrelated measure, and gives the same
// result with any number of workers.
func TestWanted(t *testing.T) {
	sys := workshop()
	var first *Report
	for _, workers := range []int{1, 2, 7} {
		r, err := Simulate(t.Context(), sys, Options{
			Measures: []model.Measure{model.Unavailability},
			Until:    0.1,
			Events:   1e6,
			Seed:     1,
			Workers:  workers,
		})
		if err != nil {
			t.Fatal(err)
		}
		if v, ok := r.Results[0].Find(model.Unavailability); !ok || !r.Converged || v.High > 1.25*v.Low || r.Events > 3e5 {
			t.Errorf("got %+v after %d events, converged %v", v, r.Events, r.Converged)
		}
		if _, some := r.Results[0].Find(model.Reliability); some {
			t.Error("got a reliability, which nobody wants")
		}
		if first == nil {
			first = r
		} else if a, b := first.Results[0].Values[0], r.Results[0].Values[0]; a != b {
			t.Errorf("%d workers: got %+v, want %+v", workers, b, a)
		}
	}
}
