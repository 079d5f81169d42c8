package montecarlo

import (
	"math"
	"math/rand/v2"
	"testing"

	"nines/model/dist"
	"nines/montecarlo/internal/engine"
	"nines/montecarlo/internal/random"
)

// TestPowerTable compares tabulated powers with math.Pow, inside and outside the range of the table.
func TestPowerTable(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for _, shape := range []float64{random.MinTabulatedShape, 0.3, 0.7, 1.5, 2, 3.44, 50} {
		table := random.NewPowerTable(1 / shape)
		for range 10_000 {
			x := math.Exp2(-30 + 40*r.Float64())
			if got, want := table.Of(x), math.Pow(x, 1/shape); !(math.Abs(got-want) <= 1e-14*want) {
				t.Fatalf("%g to the power of 1/%g is %g, want %g", x, shape, got, want)
			}
		}
	}
}

// TestTimerDrawsLikeItsLaw checks that a timer draws the same times as its distribution from the same random numbers.
func TestTimerDrawsLikeItsLaw(t *testing.T) {
	laws := []dist.Law{dist.Weibull{Shape: 1.5, Scale: 7}, dist.Weibull{Shape: 0.1, Scale: 7}, exponential(7)}
	for _, law := range laws {
		timer := engine.StateTimer{Law: law, Powers: random.PowerTableFor(law)}
		a, b := rand.New(rand.NewPCG(1, 2)), rand.New(rand.NewPCG(1, 2))
		for range 1000 {
			if got, want := timer.Draw(a), law.Sample(b); !(math.Abs(got-want) <= 1e-13*want) {
				t.Fatalf("%v: drew %g, want %g", law, got, want)
			}
		}
	}
}
