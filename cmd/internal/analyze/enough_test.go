package analyze

import (
	"testing"

	"nines/cmd/internal/input/load"
	"nines/model"
)

func TestFixIsNotEnoughByRounding(t *testing.T) {
	a := analyzerOf(t, load.Stdin, "service s { availability 99% repair 1h }\nslo s 99.9%")
	rater := a.rater(a.Editable(t.Context()))
	for down, want := range map[float64]bool{0.999e-3: true, 1e-3: true, 1e-3 * (1 + 5e-10): false} {
		v := &model.Verdict{Requirement: &a.System.Requirements[0], Status: model.Fail, Enough: true}
		v.Remedy = &model.Improvement{Unavailability: down}
		if a.settleFix(t.Context(), rater, v); v.Enough != want {
			t.Errorf("an unavailability of %v is enough: %t", down, v.Enough)
		}
	}
}
