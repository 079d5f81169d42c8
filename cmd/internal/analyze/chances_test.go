package analyze

import (
	"testing"

	"nines/cmd/internal/input/load"
	"nines/model"
)

func TestOnlyDecidingChancesOfOpenRequirementsAreReopened(t *testing.T) {
	a := analyzerOf(t, load.Stdin, `service open { deploys 5/w bad 2% detect 5m rollback 10m  hours mon-fri 08:00-18:00 }
		service plain { fails every 9d repair 1h }
		slo open 99%
		slo plain 99%`)
	for i, q := range a.Requirements() {
		for _, sure := range []float64{0, 0.5, 0.9} {
			c := &chance{Estimate: model.Estimate{Value: 0.7, Low: 0.6, High: 0.8}, verdict: &model.Verdict{Requirement: q}, sure: sure}
			want := i == 0 && sure > 0
			if got := a.reopenDoubtful([]*chance{c}); (got != nil) != want || c.isKnown() == want {
				t.Errorf("%s, sure %g: got %+v", q.Text, sure, c.Estimate)
			}
		}
	}
}
