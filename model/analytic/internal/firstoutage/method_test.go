package firstoutage

import (
	"context"
	"math"
	"testing"

	"nines/model/analytic/internal/value"
)

// TestMeanOfHalfKnown gives the integral up where time runs out while the curve is
// followed.
func TestMeanOfHalfKnown(t *testing.T) {
	var late error
	l := &Lifetime{Scale: 1, Fastest: 1, Curve: func(times []float64) ([]value.Interval, error) {
		if late != nil || len(times) > 32 {
			late = context.DeadlineExceeded
			return nil, late
		}
		var all []value.Interval
		for _, t := range times {
			all = append(all, value.Exactly(math.Exp(-t)))
		}
		return all, nil
	}}
	if got := meanOfProduct([]*Lifetime{l}); got != (value.Interval{High: math.Inf(1)}) {
		t.Errorf("got %v, want what nobody knows", got)
	}
}
