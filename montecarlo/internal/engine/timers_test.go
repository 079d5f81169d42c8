package engine

import (
	"math"
	"math/rand/v2"
	"testing"

	"nines/model/dist"
	"nines/montecarlo/internal/random"
	"nines/montecarlo/internal/simtest"
)

// TestTimerDrawsLikeItsLaw checks that a timer draws the same times as its distribution from the same random numbers.
func TestTimerDrawsLikeItsLaw(t *testing.T) {
	laws := []dist.Law{dist.Weibull{Shape: 1.5, Scale: 7}, dist.Weibull{Shape: 0.1, Scale: 7}, simtest.Exponential(7)}
	for _, law := range laws {
		timer := StateTimer{Law: law, powers: random.PowerTableFor(law)}
		a, b := rand.New(rand.NewPCG(1, 2)), rand.New(rand.NewPCG(1, 2))
		for range 1000 {
			if got, want := timer.Draw(a), law.Sample(b); !(math.Abs(got-want) <= 1e-13*want) {
				t.Fatalf("%v: drew %g, want %g", law, got, want)
			}
		}
	}
}
