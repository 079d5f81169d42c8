package answer

import (
	"context"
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

// TestAllowanceOfCurves checks that a curve is simulated only if its exact points cost more than its allowance.
func TestAllowanceOfCurves(t *testing.T) {
	sys := load(t, `component db { fails every 9h repair 1h }
		service shop { runs db x 3  crew 1 }`)
	q := CurveQuestion{Measure: model.Reliability, Runs: 100}
	q.Parallel = func(ctx context.Context, n int, do func(context.Context, int) error) (err error) {
		for i := 0; i < n && err == nil; i++ {
			err = do(ctx, i)
		}
		return err
	}
	for steps, want := range map[int64]model.Method{1: model.Simulated, leastMainWork: model.Exact} {
		q.allowance = &Allowance{steps: steps}
		curves, err := usual.Curves(t.Context(), sys, q)
		if err != nil || curves[0].Values[1].Method != want {
			t.Errorf("with %d steps: got %+v and %v", steps, curves, err)
		}
	}
}
