package answer

import (
	"testing"

	"nines/model"
)

// TestApproximationStaysOnlyBesideAnImpreciseSimulation calls agreesButIsImprecise with simulated intervals of
// several widths.
// It must keep an approximation only if the interval is imprecise and contains it, or is very wide and just misses it.
func TestApproximationStaysOnlyBesideAnImpreciseSimulation(t *testing.T) {
	cases := []struct {
		name          string
		halfWidth     float64 // of the interval around a simulated value of 1
		approximation float64
		stays         bool
	}{
		{"inside a narrow interval", 0.02, 1.01, false},
		{"inside an imprecise interval", 0.05, 1.03, true},
		{"outside an imprecise interval", 0.05, 1.06, false},
		{"just outside a very wide interval", 0.2, 0.78, true},
		{"far outside a very wide interval", 0.2, 3, false},
	}
	for _, c := range cases {
		simulated := model.Value{Measure: model.MTTF, Value: 1, Bounded: true, Low: 1 - c.halfWidth, High: 1 + c.halfWidth}
		approximation := model.Value{Measure: model.MTTF, Value: c.approximation}
		if stays := agreesButIsImprecise(simulated, approximation); stays != c.stays {
			t.Errorf("%s: the approximation stays = %v, want %v", c.name, stays, c.stays)
		}
	}
}
