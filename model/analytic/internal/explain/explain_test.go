package explain

import (
	"math"
	"testing"

	"nines/model"
)

// TestForgetProbabilities checks that a whole set of interacting components may age, whatever its name is.
func TestForgetProbabilities(t *testing.T) {
	for cause, forgets := range map[string]bool{model.ModuleCause: true, model.ComponentCause: false} {
		x := &model.Explanation{Singles: []model.Single{{Event: model.Event{Name: "db", Cause: cause, Probability: 0.25}}}}
		forgetProbabilities(x, nil)
		if got := x.Singles[0].Probability; math.IsNaN(got) != forgets {
			t.Errorf("%s: got %g", cause, got)
		}
	}
}
