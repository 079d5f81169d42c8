package replay

import (
	"math"
	"math/rand/v2"
	"testing"

	"nines/model"
	"nines/model/dist"
)

// TestDetectionGivenLength compares the mean detection time in a fault of known length with closed formulas.
func TestDetectionGivenLength(t *testing.T) {
	exponential := func(mean float64) dist.Law { return dist.Exponential{MeanTime: mean} }
	// truncated returns the mean for exponential times. The density is then proportional to exp(-rate * t).
	truncated := func(detect, repair, length float64) float64 {
		rate := 1/detect - 1/repair
		return 1/rate - length/math.Expm1(rate*length)
	}
	for _, c := range []struct {
		name           string
		detect, repair dist.Law
		crewed         bool
		length, want   float64
	}{
		{"quick repair", exponential(1800), exponential(20), false, 3600, truncated(1800, 20, 3600)},
		{"quick detection", exponential(30), exponential(300), false, 36000, truncated(30, 300, 36000)},
		{"similar times", exponential(100), exponential(150), false, 400, truncated(100, 150, 400)},
		{"equal times", exponential(100), exponential(100), false, 700, 350},
		{"bounded", dist.Uniform{Low: 10, High: 50}, dist.Uniform{Low: 0, High: 20}, false, 60, 45},
		{"fixed repair", exponential(100), dist.Fixed{Time: 20}, false, 500, 480},
		{"fixed detection", dist.Fixed{Time: 30}, exponential(20), false, 500, 30},
		{"too short for the model", dist.Uniform{Low: 10, High: 50}, exponential(20), false, 5, 5},
		{"too long for the model", dist.Uniform{Low: 10, High: 50}, dist.Fixed{Time: 20}, false, 500, 30},
		{"wait for a crew", exponential(100), exponential(1), true, 100, 100 * -math.Expm1(-1)},
	} {
		const draws = 40000 // the standard error is then at most 0.5%
		d := newDetector(model.Mode{Detect: c.detect, Repair: c.repair}, c.crewed)
		random := rand.New(rand.NewPCG(1, 2))
		mean := 0.0
		for range draws {
			mean += d.draw(c.length, random) / draws
		}
		if math.Abs(mean/c.want-1) > 0.02 {
			t.Errorf("%s: got a mean of %g s, want %g s", c.name, mean, c.want)
		}
	}
}
