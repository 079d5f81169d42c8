package uncertainty_test

import (
	"math"
	"testing"

	"nines/cmd/internal/analyze/uncertainty"
)

// TestChoices checks that the choices for 16 params look uniform and independent. About 30 % of each param's values
// must be below 0.3, and their correlation with those of another param must be at most 0.1.
func TestChoices(t *testing.T) {
	names := []string{"a", "b", "c", "d", "e", "f", "g", "h", "i", "j", "k", "l", "m", "n", "o", "p"}
	all := uncertainty.Choices(names)
	for i, name := range names {
		below, together := 0.0, 0.0
		for _, c := range all {
			if c[name] < 0.3 {
				below++
			}
			together += (c[name] - 0.5) * (c[names[(i+5)%len(names)]] - 0.5)
		}
		if share := below / float64(len(all)); math.Abs(share-0.3) > 0.02 {
			t.Errorf("%s: %g of the values are below 0.3", name, share)
		}
		// A uniform value from 0 to 1 has the variance 1/12.
		if correlation := 12 * together / float64(len(all)); math.Abs(correlation) > 0.1 {
			t.Errorf("%s: correlation %g", name, correlation)
		}
	}
}

// TestRangeOf checks that RangeOf returns 0.05 and 0.95 for values that are evenly spaced from 0 to 1 and given in
// descending order.
func TestRangeOf(t *testing.T) {
	all := make([]float64, uncertainty.Points)
	for i := range all {
		all[len(all)-1-i] = (float64(i) + 0.5) / float64(len(all))
	}
	if r := uncertainty.RangeOf(all); math.Abs(r.Low-0.05) > 1e-12 || math.Abs(r.High-0.95) > 1e-12 {
		t.Errorf("got %v", r)
	}
}
