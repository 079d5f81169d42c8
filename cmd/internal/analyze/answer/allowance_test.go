package answer

import (
	"testing"

	"nines/model"
)

// TestAllowanceOfVerdicts checks that an SLO that equals the true availability stays undecided within about its
// allowance, and that a clear one is still decided.
func TestAllowanceOfVerdicts(t *testing.T) {
	sys := load(t, `component db { fails every 99h repair 1h }
		service shop { needs db }
		require shop.availability >= 99%
		require shop.availability >= 90%`)
	const events = 200_000
	opts := DecideOptions{Allowance: &Allowance{steps: events * StepsPerEvent}}
	d, err := usual.Decide(WithoutSolver(t.Context()), sys, Requirements(sys, nil), opts)
	if err != nil {
		t.Fatal(err)
	}
	if d.Verdicts[0].Status != model.Undecided || d.Verdicts[1].Status != model.Pass || d.Simulation.Events > 3*events {
		t.Errorf("got %+v after %d events", d.Verdicts, d.Simulation.Events)
	}
}
