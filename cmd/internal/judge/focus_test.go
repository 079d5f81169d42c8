package judge

import (
	"math"
	"testing"

	"nines/model"
)

// TestLossOfMeasures has the measures of a service that has 4 outages a year at a constant rate.
func TestLossOfMeasures(t *testing.T) {
	const y = model.Year
	for _, c := range []struct {
		focus         Focus
		value         float64
		isFirstOutage bool
	}{
		{Focus{Measure: model.Outages}, 4, false},
		{Focus{Measure: model.Failures, At: y / 2}, 2, false},
		{Focus{Measure: model.MTBF}, y / 4, false},
		{Focus{Measure: model.MTTF}, y / 4, true},
		{Focus{Measure: model.Reliability, At: y / 2}, math.Exp(-2), true},
		{Focus{Measure: model.Reliability, At: y / 40}, math.Exp(-0.1), true},
	} {
		if got := c.focus.Loss(exact(c.focus.Measure, c.value)).Value * y; !isNear(got, 4) {
			t.Errorf("%+v: got %g outages a year", c.focus, got)
		}
		if got := c.focus.IsFirstOutage(); got != c.isFirstOutage {
			t.Errorf("%+v: IsFirstOutage is %v", c.focus, got)
		}
	}
}

func TestCountsLastFailure(t *testing.T) {
	for unsplit, want := range map[float64]bool{0.009: false, 0.01: true, 0.5: true} {
		if got := (&Focused{Unsplit: unsplit}).CountsLastFailure(); got != want {
			t.Errorf("%g of the outages are not split: got %v", unsplit, got)
		}
	}
}
