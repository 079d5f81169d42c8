package pitfall

import (
	"strings"
	"testing"

	"nines/cmd/internal/judge"
	"nines/model"
)

func TestRenewalNote(t *testing.T) {
	const wear = "fails every weibull(shape 2.5, scale 1000h) repair 5h maintenance every 500h for 1h"
	for text, want := range map[string]struct{ hasNote, offersRenews bool }{
		"component seal { " + wear + " }\nservice s { needs seal }":        {hasNote: true, offersRenews: true},
		"component seal { " + wear + " renews }\nservice s { needs seal }": {},
		"service s { " + wear + " }":                                       {hasNote: true},
	} {
		_, notes := misreadings(t, text)
		if got := notes["N327"]; (got != "") != want.hasNote || strings.Contains(got, "`renews`") != want.offersRenews {
			t.Errorf("%s: got %q", text, got)
		}
	}
}

// TestReplacementOfSeveral checks that the shares of all components in one maintenance count together.
func TestReplacementOfSeveral(t *testing.T) {
	sys, _ := misreadings(t, `component a { fails every weibull(shape 2, scale 100d) repair 1d }
		component b { fails every weibull(shape 2, scale 200d) repair 1d }
		service s { runs 2 of (a, b)  maintenance every 20d for 1m rolling renews }`)
	for each, hasNote := range map[float64]bool{0.2: false, 0.3: true} {
		x := &judge.Focused{Focus: judge.Focus{Measure: model.MTTF}}
		for _, slot := range sys.Maintenances[0].Slots {
			x.Budget = append(x.Budget, model.Cost{Name: sys.PartEvent(slot).Name, Cause: model.MaintenanceCause, Share: each})
		}
		if note := FailedByReplacement(sys, x); (note != nil) != hasNote {
			t.Errorf("%+v: got %v", x.Budget, note)
		}
	}
}
