package montecarlo

import (
	"fmt"
	"math"
	"testing"

	"nines/model"
	"nines/model/modeltest"
	"nines/montecarlo/internal/simtest"
)

// TestLongRepairs checks that rare-event simulation converges when most outages happen during a few very long repairs.
// The right values come from the embedded chain of the M/G/1 queue with three sources, by quadrature.
func TestLongRepairs(t *testing.T) {
	for median, want := range map[string]map[model.Measure]float64{
		"30m": {model.Unavailability: 4.5676e-6, model.Outages: 4.6074e-4},
		"1h":  {model.Unavailability: 1.1782e-6},
	} {
		sys := simtest.Load(t, fmt.Sprintf(`
component db { fails every 60d repair lognormal(median %s, p99 24h) }
crew ops x 1 { repairs db }
system s = any of db x 3`, median))
		r := simulate(t, sys, Options{Runs: 100, Seed: 1, Confidence: 0.999, Measures: steadyMeasures})
		holds(t, &r.Results[0], want)
		if v, _ := r.Results[0].Find(model.Unavailability); v.High > 1.3*v.Low {
			t.Errorf("median %s: the interval from %g to %g is too wide for %d events", median, v.Low, v.High, r.Events)
		}
	}
}

// TestLongRepairsAlone simulates three independent, parallel components with heavy-tailed repair times. The intervals
// of the unavailability and the outage rate must contain the closed forms, which depend only on the mean times.
func TestLongRepairsAlone(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	for _, repair := range []string{"lognormal(mean 2h, cv 6)", "weibull(shape 0.3, mean 2h)"} {
		sys := simtest.Load(t, "component db { fails every 998h repair "+repair+" }\nsystem s = any of db x 3")
		r := simulate(t, sys, Options{Runs: 60, Seed: 1, Confidence: 0.999, Measures: steadyMeasures})
		const down = 0.002
		holds(t, &r.Results[0], map[model.Measure]float64{
			model.Unavailability: math.Pow(down, 3),
			model.Outages:        3 * math.Pow(down, 3) / (2 * hour) * model.Year,
		})
	}
}
