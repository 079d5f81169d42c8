package improve

import (
	"math"
	"testing"

	"nines/model"
)

// TestNeededGain lowers an unavailability of 0.5 towards 0.1. At the goal, a step must still save a hundredth of that.
func TestNeededGain(t *testing.T) {
	for now, want := range map[float64]float64{0.5: 0.4 / 0.5, 0.2: 0.1 / 0.5, 0.1: 0.001 / 0.5} {
		s := (&planner{opts: Options{Allowed: 0.1}}).newGreedySearch()
		s.before.Down.Value, s.now.Down.Value = 0.5, now
		if got := s.neededGain(); !(math.Abs(got-want) < 1e-12) {
			t.Errorf("at %g: got %g, want %g", now, got, want)
		}
	}
}

func TestTierOfProspect(t *testing.T) {
	for change, want := range map[model.Change]tier{model.OneMore: preferred, model.Fallback: secondVendor} {
		if got := new(greedySearch).tierOf(&prospect{Improvement: model.Improvement{Change: change}}); got != want {
			t.Errorf("%s: got %d, want %d", change, got, want)
		}
	}
}
