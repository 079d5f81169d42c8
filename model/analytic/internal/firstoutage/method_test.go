package firstoutage

import (
	"math"
	"testing"

	"nines/model/analytic/internal/value"
)

// TestMeanOfHalfKnown gives the integral up where time runs out while the curve is
// followed.
func TestMeanOfHalfKnown(t *testing.T) {
	late := false
	l := &Lifetime{Scale: 1, Fastest: 1, Curve: func(times []float64) []value.Interval {
		if late = late || len(times) > 32; late {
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
