package answer

import (
	"testing"

	"nines/model"
)

func TestKeepBetter(t *testing.T) {
	effect := func(value, margin float64) Effect {
		return Effect{Difference: model.Estimate{Value: value, Low: value - margin, High: value + margin}}
	}
	for name, test := range map[string]struct{ better, worse Effect }{
		"they agree":          {better: effect(26, 1), worse: effect(28, 5)},
		"a rare event missed": {better: effect(28, 5), worse: effect(0, 1)},
		"one is unknown":      {better: effect(28, 5), worse: unknownEffect(model.Result{})},
	} {
		for _, order := range [][2]Effect{{test.better, test.worse}, {test.worse, test.better}} {
			order[0].keepBetter(order[1])
			if order[0].Difference != test.better.Difference {
				t.Errorf("%s: kept %+v", name, order[0].Difference)
			}
		}
	}
}
