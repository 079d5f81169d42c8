package dist

import (
	"math"
	"testing"
)

// TestAdd compares sums of two durations with their closed forms.
func TestAdd(t *testing.T) {
	for name, test := range map[string]struct {
		a, b     Law
		survival func(t float64) float64 // from the time 3 on
	}{
		"constant and exponential": {
			a: Exponential{MeanTime: 2}, b: Fixed{Time: 3},
			survival: func(t float64) float64 { return math.Exp(-(t - 3) / 2) },
		},
		"two exponentials": {
			a: Exponential{MeanTime: 2}, b: Exponential{MeanTime: 1},
			survival: func(t float64) float64 { return 2*math.Exp(-t/2) - math.Exp(-t) },
		},
		"uniform and exponential": {
			a: Uniform{Low: 1, High: 3}, b: Exponential{MeanTime: 1},
			survival: func(t float64) float64 { return (math.Exp(3-t) - math.Exp(1-t)) / 2 },
		},
		"samples and gamma": {
			a: Gamma{Shape: 2, Scale: 1}, b: Empirical{Samples: []float64{1, 2}},
			survival: func(t float64) float64 { return (t*math.Exp(1-t) + (t-1)*math.Exp(2-t)) / 2 },
		},
		"two infinite densities": {
			a: Gamma{Shape: 0.5, Scale: 1}, b: Gamma{Shape: 0.5, Scale: 1 + 1e-13},
			survival: func(t float64) float64 { return math.Exp(-t) },
		},
	} {
		sum := Add(test.a, test.b)
		for _, time := range []float64{3.5, 10, 60} {
			want := test.survival(time)
			const step = 1e-4
			density := (test.survival(time-step) - test.survival(time+step)) / (2 * step)
			for what, ratio := range map[string]float64{
				"Survival":         sum.Survival(time) / want,
				"CDF":              sum.CDF(time) / (1 - want),
				"Hazard":           sum.Hazard(time) / (density / want),
				"SurvivalQuantile": sum.SurvivalQuantile(want) / time,
			} {
				if !(math.Abs(ratio-1) < 1e-7) {
					t.Errorf("%s: %s at %g is off by the factor %g", name, what, time, ratio)
				}
			}
		}
		if name == "two infinite densities" {
			continue // The integral is slow, so model/internal/integration has it.
		}
		mean, _ := Integrate(sum.Survival, 0, 200, Breaks(sum))
		if math.Abs(mean/sum.Mean()-1) > 1e-7 {
			t.Errorf("%s: the survival function gives the mean %g, want %g", name, mean, sum.Mean())
		}
	}
	samples := Add(Empirical{Samples: []float64{1, 2}}, Empirical{Samples: []float64{10, 20, 30}})
	if got := samples.CDF(21); got != 0.5 {
		t.Errorf("got the share %g of the sums of samples, want 0.5", got)
	}
}
