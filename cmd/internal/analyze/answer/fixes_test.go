package answer

import (
	"testing"

	"nines/model"
)

// TestIsPromising checks that a fix has to beat the third real fix, and not a component that never fails.
func TestIsPromising(t *testing.T) {
	x := &model.Explanation{Down: 1e-3}
	x.Budget = []model.Cost{{Share: 1}}
	add := func(change model.Change, shares ...float64) {
		for _, share := range shares {
			x.Improvements = append(x.Improvements, model.Improvement{Change: change, Saved: share * x.Down * model.Year})
		}
	}
	add(model.Perfect, 0.6, 0.3, 0.2)
	add(model.HalfRepair, 0.15, 0.05, 0.03)
	for likely, want := range map[float64]bool{0.1: true, 0.025: false} {
		if got := isPromising(x, model.Improvement{Change: model.OneMore}, likely); got != want {
			t.Errorf("a likely saving of %g: got %t, want %t", likely, got, want)
		}
	}
}
