package analytic

import (
	"testing"

	"nines/model"
	"nines/model/modeltest/sketch"
)

// TestRareStates: the chance that a failure is not yet noticed keeps its
// relative accuracy where it is tiny, here 1e-12 of the failures in 1e-12.
func TestRareStates(t *testing.T) {
	s := &sketch.Builder{}
	part := s.Part("liar", model.Mode{Kind: model.FailByzantine, Every: sketch.Exp(1e12), Detect: sketch.Exp(1e-12)})
	s.Target("s", s.Leaf(part))
	e, err := build(t.Context(), &s.System, s.Targets, Options{At: 1})
	if err != nil {
		t.Fatal(err)
	}
	p := e.atTime(e.blocks[0], 1)
	if !near(p[1], 1e-24, 1e-11) || !near(p[2], 1e-12, 1e-11) {
		t.Errorf("got %v, want 1e-24 wrong and 1e-12 down", p)
	}
}
