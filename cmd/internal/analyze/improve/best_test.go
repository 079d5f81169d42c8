package improve

import (
	"testing"

	"nines/model"
)

// TestBest has a fix that saves half of the downtime, and then another.
func TestBest(t *testing.T) {
	const down = 0.01
	fix := func(subject string, change model.Change, share float64) model.Improvement {
		return model.Improvement{Subject: model.Event{Name: subject}, Change: change, Saved: share * down * model.Year}
	}
	for name, c := range map[string]struct {
		second model.Improvement
		want   int
	}{
		"the other half":     {fix("b", model.OneMore, 0.5), 2},
		"more than is left":  {fix("b", model.OneMore, 0.6), 1},
		"too little":         {fix("b", model.OneMore, 0.005), 1},
		"a second provider":  {fix("b", model.Fallback, 0.5), 1},
		"the same component": {fix("a", model.HalfRepair, 0.25), 1},
	} {
		x := &model.Explanation{Improvements: []model.Improvement{fix("a", model.OneMore, 0.5), c.second}}
		x.Down = down
		if got := Best(x, 3); len(got) != c.want {
			t.Errorf("%s: got %d fixes, want %d", name, len(got), c.want)
		}
	}
}
