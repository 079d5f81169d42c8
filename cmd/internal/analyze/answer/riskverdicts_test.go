package answer

import (
	"math"
	"testing"

	"nines/cmd/internal/judge"
	"nines/model"
)

// TestVerdictsFromRisks checks that the short simulation of the SLOs decides a share of windows that is far from its
// threshold, and as the full effort does. A window meets the SLO if it has at most one outage, which happens with the
// Poisson probability 1.5 exp(-0.5), or 91 %.
func TestVerdictsFromRisks(t *testing.T) {
	const slo = "component c { fails every 60d repair fixed 15m }\nservice s { needs c }\n" +
		"require s.availability >= 99.95% in 30d with "
	for share, want := range map[string]model.Status{"85%": model.Pass, "91%": model.Undecided, "96%": model.Fail} {
		sys := load(t, slo+share)
		risks := SLOs(sys, nil)
		Engines{Seed: DefaultSeed}.SimulateRisks(t.Context(), sys, risks)
		quick := decideOne(t, sys, DecideOptions{Effort: Quick, Risks: func() []judge.Risk { return risks }})
		if quick.Status != want {
			t.Fatalf("with %s: got %s, want %s", share, quick.Status, want)
		}
		if want == model.Undecided {
			continue
		}
		if math.Abs(quick.Value.Value-1.5*math.Exp(-0.5)) > 0.01 {
			t.Errorf("with %s: got the share %v, want 0.91", share, quick.Value.Value)
		}
		if full := decideOne(t, sys, DecideOptions{}); full.Status != want {
			t.Errorf("with %s: the full effort gives %s, want %s", share, full.Status, want)
		}
	}
}
