package answer

import (
	"testing"

	"nines/model"
)

// TestTrialsSkipThresholds checks that only a trial leaves out the time up. Each of the cells is down 1 % of the time.
func TestTrialsSkipThresholds(t *testing.T) {
	sys := load(t, `component vm { fails every 99h repair 1h }
		domain cell[4] { service tenant { needs vm x 1 } }
		system platform = mix(cell.tenant) up at 75%
		require platform.availability >= 98.9%`)
	for _, isTrial := range []bool{false, true} {
		d, err := usual.Decide(t.Context(), sys, Requirements(sys, nil), DecideOptions{Unchecked: isTrial})
		if err != nil {
			t.Fatal(err)
		}
		if _, hasTimeUp := d.Results[0].Find(model.TimeUp); hasTimeUp == isTrial || d.Verdicts[0].Status != model.Pass {
			t.Errorf("trial: %v: got %+v", isTrial, d)
		}
	}
}
