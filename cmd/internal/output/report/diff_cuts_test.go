package report

import (
	"math"
	"math/big"
	"slices"
	"testing"

	"nines/model"
)

// A new single point of failure is reported even if the cut sets have no probabilities and only some are listed, as for
// a large simulated design.
func TestNewSinglePointWithoutProbability(t *testing.T) {
	side := func(single string) *Side {
		event := model.Event{Name: single, Cause: "component", Probability: math.NaN()}
		x := model.Explanation{
			Result:  model.Result{Target: model.Target{Name: "shop"}},
			Singles: []model.Single{{Event: event, Failing: 1}},
			Cuts: model.Cuts{
				Count:  big.NewInt(5000),
				Listed: []model.Cut{{Events: []model.Event{event}, Probability: math.NaN(), Failing: 1}},
			},
		}
		return &Side{Explanations: []model.Explanation{x}}
	}
	if got := NewDiff(side("db"), side("tax"), nil).NewSingles(); !slices.Equal(got, []string{"tax of shop"}) {
		t.Errorf("got %q", got)
	}
}
