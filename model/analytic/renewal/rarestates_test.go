package renewal

import (
	"testing"

	"nines/model"
	"nines/model/dist"
)

// TestRareStates: the chance that a failure is not yet noticed keeps its
// relative accuracy where it is tiny, here 1e-12 of the failures in 1e-12.
func TestRareStates(t *testing.T) {
	a := model.NewAutomaton([]model.Mode{{Kind: model.FailByzantine, Every: dist.Exponential{MeanTime: 1e12}, Detect: dist.Exponential{MeanTime: 1e-12}}})
	if p := Unrepaired(&a, 1, []int{0, 1, 2}); !near(p[1], 1e-24, 1e-11) || !near(p[2], 1e-12, 1e-11) {
		t.Errorf("got %v, want 1e-24 wrong and 1e-12 down", p)
	}
}
