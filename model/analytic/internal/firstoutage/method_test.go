package firstoutage

import (
	"math"
	"testing"

	"nines/model/analytic/internal/value"
)

// TestMeanOfHalfKnown checks that the mean is reported as unknown if the curve stops giving results partway through the
// integration, as it does when the time limit is reached.
func TestMeanOfHalfKnown(t *testing.T) {
	late := false
	l := &Lifetime{Scale: 1, Fastest: 1, Curve: func(times []float64) []value.Interval {
		late = late || len(times) > 32
		if late {
			return nil
		}
		var all []value.Interval
		for _, t := range times {
			all = append(all, value.Exactly(math.Exp(-t)))
		}
		return all
	}}
	if got := meanOfProduct([]*Lifetime{l}); got != (value.Interval{High: math.Inf(1)}) {
		t.Errorf("got %v, want what nobody knows", got)
	}
}

// TestTailOfRisingCurve checks that a flat reliability curve, which rounding makes rise, gives no finite mean.
func TestTailOfRisingCurve(t *testing.T) {
	reliability := make([]float64, maxPeriods)
	for k := range reliability {
		reliability[k] = 1 + float64(k)*0x1p-52
	}
	if mean := integralWithGeometricTail(reliability, []float64{1}, 1); mean != unknownMean() {
		t.Errorf("got the mean %+v, want it to be unknown", mean)
	}
}
