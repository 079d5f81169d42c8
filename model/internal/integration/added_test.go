package integration

import (
	"math"
	"testing"

	"nines/model/dist"
	"nines/model/modeltest"
)

// TestMeanOfInfiniteDensities integrates the survival function of a sum of two durations whose densities are infinite
// at 0.
func TestMeanOfInfiniteDensities(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	sum := dist.Add(dist.Gamma{Shape: 0.5, Scale: 1}, dist.Gamma{Shape: 0.5, Scale: 1 + 1e-13})
	mean, _ := dist.Integrate(sum.Survival, 0, 200, dist.Breaks(sum))
	if math.Abs(mean/sum.Mean()-1) > 1e-7 {
		t.Errorf("the survival function gives the mean %g, want %g", mean, sum.Mean())
	}
}
