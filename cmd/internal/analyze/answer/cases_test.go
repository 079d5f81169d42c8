package answer

import (
	"math"
	"testing"

	"nines/model"
)

// A service that tolerates the time T is down for the share exp(-T/R) of outages with the mean length R.
func TestSolverHasAllCases(t *testing.T) {
	sys := load(t, `component queue { availability 99.9% }
		shock every 1000000y hits queue each 1% repair 1s
		service s { needs queue tolerates 10m }
		slo s 99.95%`)
	found, err := usual.Approximate(t.Context(), sys, Question{Targets: []string{"s"}, LongRun: true})
	if err != nil || len(sys.Cases) == 0 || len(found.Results[0].Cases) != len(sys.Cases) {
		t.Fatalf("got %+v and %v for %d cases", found, err, len(sys.Cases))
	}
	v := &model.Verdict{Requirement: &sys.Requirements[0]}
	for k, c := range sys.Cases {
		want := 1e-3 * math.Exp(-600/c.Repair)
		if got, _ := found.Results[0].Cases[k].Find(model.Unavailability); !(math.Abs(got.Value/want-1) < 0.01) {
			t.Errorf("repair %gs: got %g, want %g", c.Repair, got.Value, want)
		}
		if got := usual.DecideIn(t.Context(), sys, c.System, v).Status; (got == model.Pass) != (want < 5e-4) || got == model.Undecided {
			t.Errorf("repair %gs: got %s with the unavailability %g", c.Repair, got, want)
		}
	}
	if got := usual.DecideIn(t.Context(), sys, nil, v); got.Status != model.Undecided || got.Requirement != v.Requirement {
		t.Errorf("without a system: got %+v", got)
	}
}
