package montecarlo

import (
	"math"
	"testing"

	"nines/model"
	"nines/model/modeltest"
	"nines/montecarlo/internal/simtest"
	"nines/montecarlo/internal/stats"
)

// TestCalibration checks that about 95% of the 95% confidence intervals contain the true value.
func TestCalibration(t *testing.T) {
	modeltest.SkipUnlessDeep(t)
	const n = 2000
	want := pairMeasures(100*hour, 10*hour, 0.6)
	for name, c := range map[string]Options{
		"cycles": {Runs: 60},
		// With fewer lives, the interval of a count is so coarse that its coverage exceeds 97%.
		"windows":     {Runs: 400, Horizon: 1000 * hour},
		"ten outages": {Runs: 100, Horizon: 60 * hour},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			held, sharp := map[model.Measure]int{}, map[model.Measure]int{}
			for seed := range n {
				c.Seed = uint64(seed) + 1000
				c.Workers = 1
				r := simulate(t, pair(100*hour, 10*hour, 0.6), c)
				for _, v := range r.Results[0].Values {
					truth := want[v.Measure]
					if v.Low <= truth && truth <= v.High {
						held[v.Measure]++
					}
					if math.Abs(v.Value-truth) <= 1e-9*truth {
						sharp[v.Measure]++
					}
				}
			}
			for _, m := range []model.Measure{
				model.Unavailability, model.TimeUp, model.Degraded, model.Outages,
				model.MeanOutage, model.MeanUp, model.MTTF, model.Reliability,
			} {
				share := float64(held[m]) / float64(n)
				t.Logf("%s: %.1f %%", m, 100*share)
				// Each state counts with its mean sojourn time, so some measures have no variance here.
				if sharp[m] == n && held[m] == n {
					continue
				}
				if !simtest.Calibrated(share, n) {
					t.Errorf("%s: the interval holds the value in %.1f %% of %d runs, want 93 to 97", m, 100*share, n)
				}
			}
		})
	}
}

// TestUntilCalibration checks the coverage and the bias of simulations that stop as soon as their intervals are narrow
// enough. The stopping rule must not favor intervals that are narrow by chance.
func TestUntilCalibration(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	n := modeltest.Sample(6, 600)
	for name, c := range map[string]struct {
		every, repair float64
		o             Options
	}{
		"cycles":      {100 * hour, 10 * hour, Options{Until: 0.05}},
		"rare":        {1000 * hour, hour, Options{Until: 0.05}},
		"windows":     {100 * hour, 10 * hour, Options{Until: 0.05, Horizon: 1000 * hour}},
		"ten outages": {100 * hour, 10 * hour, Options{Until: 0.9, Horizon: 60 * hour}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			want := pairMeasures(c.every, c.repair, 0.6)
			held, errs := map[model.Measure]int{}, map[model.Measure]*stats.Moments{}
			measures := []model.Measure{model.Unavailability, model.TimeUp, model.Outages, model.MTTF}
			for seed := range n {
				c.o.Seed = uint64(seed) + 6000
				c.o.Workers = 1
				r := simulate(t, pair(c.every, c.repair, 0.6), c.o)
				for _, m := range measures {
					v, _ := r.Results[0].Find(m)
					if truth := want[m]; v.Low <= truth && truth <= v.High {
						held[m]++
					}
					if errs[m] == nil {
						errs[m] = &stats.Moments{}
					}
					errs[m].Add(&stats.Vector{stats.DownTime: v.Value/want[m] - 1})
				}
			}
			for _, m := range measures {
				share := float64(held[m]) / float64(n)
				figure := stats.UnitVector(stats.DownTime)
				bias, dev := figure.Dot(&errs[m].Mean), math.Sqrt(errs[m].Variance(&figure))
				t.Logf("%s: %.1f %%, mean error %.2g ± %.2g %%", m, 100*share, 100*bias, 100*dev)
				if !simtest.Calibrated(share, n) || math.Abs(bias) > 4*dev {
					t.Errorf("%s: the interval holds the value in %.1f %% of %d runs, want 93 to 97; mean error %g ± %g",
						m, 100*share, n, bias, dev)
				}
			}
		})
	}
}
