package montecarlo

import (
	"testing"

	"nines/model"
	"nines/model/analytic"
	"nines/model/modeltest"
	"nines/montecarlo/internal/simtest"
)

// TestGates checks that the simulator agrees with the solver on each kind of node, and that Validate rejects unknown
// kinds.
func TestGates(t *testing.T) {
	simtest.ForEachGate(t, agree)
	for _, unknown := range []model.NodeKind{model.Missing, model.Missing + 1} {
		b := simtest.GateMembers()
		if b.Target("gate", b.Node(model.Node{Kind: unknown, Children: []int{0}})).Validate() == nil {
			t.Errorf("a node of kind %d is valid, and not held against anything here", unknown)
		}
	}
}

// agree checks that a simulation of a system's first target agrees with the solver.
func agree(t *testing.T, sys *model.System) {
	t.Helper()
	exact, _, err := analytic.Evaluate(t.Context(), sys, analytic.Options{LongRun: true})
	if err != nil {
		t.Fatal(err)
	}
	simulated, err := Simulate(t.Context(), sys, Options{Runs: modeltest.Sample(60, 150), Confidence: 0.9999, Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	compared := 0
	for _, v := range simulated.Results[0].Values {
		if want, ok := exact[0].Find(v.Measure); ok && v.Bounded {
			compared++
			if want.Value < v.Low*(1-1e-12) || want.Value > v.High*(1+1e-12) {
				t.Errorf("%s: simulated [%g, %g], exact %g", v.Measure, v.Low, v.High, want.Value)
			}
		}
	}
	if compared < 6 {
		t.Errorf("only %d values are both exact and simulated", compared)
	}
}
