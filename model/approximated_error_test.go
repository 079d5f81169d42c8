package model

import (
	"math"
	"strings"
	"testing"
)

// TestLittleEffect checks that only a narrow range is said to have little effect.
func TestLittleEffect(t *testing.T) {
	for _, share := range []float64{0.001, 0.12} {
		harm := Harm{Requests: 0.01 * share, Time: 0.005 * share, Extended: 0.01 * share / Year}
		for _, c := range []struct {
			why     Approximation
			measure Measure
			value   float64
		}{
			{DeclaredLength, Unavailability, 0.01}, {DeclaredLength, Degraded, 0.01}, {DeclaredLength, Pages, 0.01}, {MixedPeaks, Nines, 2},
		} {
			var r Result
			r.Target.Approximate(c.why, false)
			r.Target.Error = ApproximationError{Known: true, Added: harm, Omitted: harm, MinRatio: 1 - share, MaxRatio: 1 + share}
			v, known := r.Widen(Value{Measure: c.measure, Method: Exact, Value: c.value}, 0)
			if !known || strings.Contains(v.Note, "little effect") != (share < 0.01) {
				t.Errorf("%s: the range from %g to %g has the note %q", c.measure, v.Low, v.High, v.Note)
			}
		}
	}
}

// TestChangeInProportion checks the range of a measure that has no rule of its own, if the downtime may change by 2 %.
func TestChangeInProportion(t *testing.T) {
	r := Result{Values: []Value{{Measure: Unavailability, Method: Exact, Value: 0.01}}}
	r.Target.Approximate(DeclaredLength, false)
	r.Target.Error = ApproximationError{Known: true, Added: Harm{Requests: 0.0002}}
	v, known := r.Widen(Value{Measure: TimeToPage, Method: Exact, Value: 100}, 0)
	if !known || math.Abs(v.Low-98) > 1e-9 || math.Abs(v.High-102) > 1e-9 {
		t.Errorf("got the range from %g to %g, want 98 to 102", v.Low, v.High)
	}
}
