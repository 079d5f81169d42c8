package derive

import (
	"math"
	"testing"

	"nines/model"
	"nines/model/internal/sketch"
)

// TestRepairsThatDelayRounds has three parts with lives of 100 s and repairs of 10 s, and one repairer.
func TestRepairsThatDelayRounds(t *testing.T) {
	b := &sketch.Builder{}
	b.Copies(3, "disk", sketch.Stop(100, 10))
	parts := []int{0, 1, 2}
	b.Crews = []model.Crew{{Size: 1, Parts: parts}}
	down, _, _ := repairLoad(&b.System, parts, nil)
	for name, c := range map[string]struct{ got, want float64 }{
		"parts down": {down, 0.3},
		"slowdown":   {estimateCrewSlowdowns(&b.System).at(0), 1 + 1/(1-0.3)},
		// A failure within 2 s has the chance 0.06, so one repair in 60 may take longer.
		"wait": {longestRepairWait(&b.System, parts, nil, 2, 0.001), 10 * math.Log(60)},
	} {
		if !(math.Abs(c.got/c.want-1) < 1e-9) {
			t.Errorf("%s: got %g, want %g", name, c.got, c.want)
		}
	}
}
