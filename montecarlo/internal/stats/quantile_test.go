package stats

import (
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"nines/model/modeltest"
	"nines/montecarlo/internal/simtest"
)

// TestDigest compares the quantiles of a sketch with those of the sample itself. It also checks that sketches of parts
// of the sample, merged in any order, equal the sketch of the whole.
func TestDigest(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	var whole QuantileSketch
	var pieces [5]QuantileSketch
	var sample []float64
	for run := range 3000 {
		numbers := make([]float64, r.IntN(4))
		for i := range numbers {
			numbers[i] = []float64{0, 7, math.Exp(8 * r.NormFloat64()), 100 + r.Float64(), math.Inf(1)}[r.IntN(5)]
		}
		sample = append(sample, numbers...)
		pieces[run%5].Add(slices.Clone(numbers)...)
		whole.Add(numbers...)
	}
	var joined QuantileSketch
	for _, i := range r.Perm(5) {
		joined.Merge(&pieces[i])
	}
	if !reflect.DeepEqual(joined, whole) {
		t.Error("the pieces make another digest than the whole")
	}
	slices.Sort(sample)
	if whole.Count != int64(len(sample)) || len(whole.bins) > len(sample)/2 {
		t.Fatalf("got %d numbers in %d bins, want %d in fewer", whole.Count, len(whole.bins), len(sample))
	}
	c := whole.curve(0.95)
	for _, p := range []float64{0.001, 0.1, 0.3, 0.5, 0.7, 0.79, 0.85, 1} {
		want := sample[int(math.Ceil(p*float64(len(sample))))-1]
		if got := c.quantile(p, 0.95, math.Inf(1)).Value; got != want && math.Abs(got-want) > want/1024 {
			t.Errorf("the quantile of %g: got %g, want %g", p, got, want)
		}
	}
}

// TestOrderStatistics compares the intervals of quantiles of the numbers 1 to 100 with the classic order-statistic
// intervals. For a binomial B, those reach from the last i with P(B < i) <= 2.5% to the first i with P(B >= i) <= 2.5%.
// Each end may lie less than one rank further in.
func TestOrderStatistics(t *testing.T) {
	const n = 100
	var d QuantileSketch
	for i := range n {
		d.Add(float64(i + 1))
	}
	c := d.curve(0.95)
	for _, p := range []float64{0.5, 0.9, 0.95, 0.99} {
		low, high, below := 0.0, math.Inf(1), 0.0
		for i := 1; i <= n; i++ {
			choose, _ := math.Lgamma(n + 1)
			left, _ := math.Lgamma(float64(i))
			right, _ := math.Lgamma(float64(n - i + 2))
			below += math.Exp(choose - left - right + float64(i-1)*math.Log(p) + float64(n-i+1)*math.Log1p(-p)) // P(B = i-1)
			if below <= 0.025 {
				low = float64(i)
			}
			if 1-below <= 0.025 {
				high = min(high, float64(i))
			}
		}
		e := c.quantile(p, 0.95, math.Inf(1))
		if e.Value != n*p || e.Low < low || e.Low >= low+1 || e.High > high || high-e.High >= 1 {
			t.Errorf("%g: got %+v, want %g in %g to %g", p, e, n*p, low, high)
		}
	}
}

// TestQuantileCalibration checks the coverage of 95% intervals of quantiles for independent values, for values that are
// correlated within a run, and for randomly censored lifetimes.
func TestQuantileCalibration(t *testing.T) {
	n := modeltest.Sample(modeltest.Cases(50, 150), 3000)
	r := rand.New(rand.NewPCG(1, 2))
	draw := map[string]func() curve{
		"alone": func() curve {
			var d QuantileSketch
			for range 200 {
				d.Add(r.ExpFloat64())
			}
			return d.curve(0.95)
		},
		"runs": func() curve {
			var d QuantileSketch
			for range 60 {
				run, own := make([]float64, 1+r.IntN(9)), r.ExpFloat64()
				for i := range run {
					run[i] = own
					if r.IntN(2) == 0 {
						run[i] = r.ExpFloat64()
					}
				}
				d.Add(run...)
			}
			return d.curve(0.95)
		},
		"cut": func() curve {
			var ended, cut QuantileSketch
			for range 300 {
				if life, end := r.ExpFloat64(), 4*r.Float64(); life <= end {
					ended.Add(life)
				} else {
					cut.Add(end)
				}
			}
			return KaplanMeier(&ended, &cut)
		},
	}
	for _, name := range []string{"alone", "runs", "cut"} {
		for _, p := range []float64{0.1, 0.5, 0.9} {
			held, truth := 0, -math.Log1p(-p)
			for range n {
				if e := draw[name]().quantile(p, 0.95, math.Inf(1)); e.Low <= truth && truth <= e.High {
					held++
				}
			}
			share := float64(held) / float64(n)
			t.Logf("%s, quantile %g: %.1f %%", name, p, 100*share)
			// A coverage of up to 99% is accepted too.
			if !simtest.Calibrated(share, n) && !(share > 0.97 && share < 0.99) {
				t.Errorf("%s: the interval of the quantile %g holds it in %.1f %%, want 95", name, p, 100*share)
			}
		}
	}
}
