package montecarlo

import (
	"math"
	"testing"

	"nines/model"
	"nines/montecarlo/internal/simtest"
)

// TestLivesEndingOnSchedule checks that, with each of eight seeds, Decide fails an MTTF requirement just below the
// maintenance interval. Most lives end exactly at the first maintenance, so a few runs often show no variance at all.
// The rare earlier failures must still be allowed for.
func TestLivesEndingOnSchedule(t *testing.T) {
	sys := simtest.Load(t, `
component a { fails every 1y repair 1h  maintenance every 1mo for 20m }
service s { needs a tolerates 5m }
require s.mttf >= 30d
`)
	rate := math.Exp(-5*minute/hour) / model.Year // of failures that outlast the tolerance
	if mttf := -math.Expm1(-rate*model.Month) / rate; mttf >= sys.Requirements[0].Bound.P {
		t.Fatalf("the requirement is met by the formula: %g s", mttf)
	}
	for seed := range uint64(8) {
		verdicts, _, err := Decide(t.Context(), sys, []*model.Requirement{&sys.Requirements[0]}, Options{Seed: seed + 1})
		if err != nil {
			t.Fatal(err)
		}
		if v := verdicts[0]; v.Status != model.Fail {
			t.Errorf("seed %d: got %s with %+v, want fail", seed+1, v.Status, v.Value)
		}
	}
}
