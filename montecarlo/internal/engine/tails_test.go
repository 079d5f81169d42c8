package engine

import (
	"math"
	"testing"

	"nines/model/dist"
	"nines/montecarlo/internal/simtest"
)

// TestLightTailsAreNotBiased checks that distributions without a heavy tail get no importance sampling.
func TestLightTailsAreNotBiased(t *testing.T) {
	for _, law := range []dist.Law{simtest.Exponential(simtest.Hour), dist.Fixed{Time: simtest.Hour}, dist.Uniform{High: simtest.Hour}} {
		if newTail(law, math.Inf(1), 3) != nil {
			t.Errorf("%v is drawn with a bias", law)
		}
	}
}
