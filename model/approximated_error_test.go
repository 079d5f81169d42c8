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

// TestWiden checks the ranges for an error that is an amount, and for one that is a ratio.
func TestWiden(t *testing.T) {
	amounts := Target{Approximated: true, Approximation: DeclaredLength, Error: ApproximationError{
		Known:   true,
		Added:   Harm{Requests: 0.009, Time: 0.01, Extended: 1 / Year},
		Omitted: Harm{Requests: 0.09, Time: 0.02, Extended: 2 / Year},
	}}
	ratios := Target{Approximated: true, Approximation: MixedPeaks, Error: ApproximationError{Known: true, MinRatio: 0.01, MaxRatio: 10}}
	onlyCases := Target{Approximated: true, Error: ApproximationError{Known: true}, Assumes: Assumption{Why: AmbiguousList}}
	for _, c := range []struct {
		name      string
		target    Target
		v         Value
		low, high float64
	}{
		{"nines", amounts, exactly(Nines, 2), 1, 3},
		{"degraded", amounts, exactly(Degraded, 0.1), 0.07, 0.13},
		{"pages", amounts, exactly(Pages, 5), 4, 7},
		{"nines by a ratio", ratios, exactly(Nines, 3), 2, 5},
		{"not approximated", Target{}, exactly(Pages, 5), 5, 5},
		{"only cases", onlyCases, exactly(Pages, 5), 5, 5},
		{"already spanned", amounts, amounts.Span(exactly(Pages, 5), []Value{exactly(Pages, 6)}), 5, 6},
	} {
		r := Result{Target: c.target}
		v := c.v
		for range 2 { // Widening again changes nothing.
			var known bool
			v, known = r.Widen(v, 0)
			if !known || !hasRange(v, c.low, c.high) {
				t.Errorf("%s: got %+v, want the range from %g to %g", c.name, v, c.low, c.high)
			}
		}
	}
}

// TestLittleEffectOnNines checks that the nines have the same note as the downtime, for which 1 % is little.
func TestLittleEffectOnNines(t *testing.T) {
	for _, why := range []Approximation{DeclaredLength, MixedPeaks} {
		for _, share := range []float64{0.009, 0.011} {
			var r Result
			r.Target.Approximate(why, false)
			r.Target.Error = ApproximationError{Known: true, Omitted: Harm{Requests: 1e-4 * share}, MinRatio: 1, MaxRatio: 1 + share}
			if v, _ := r.Widen(exactly(Nines, 4), 0); v.SpansCases() != (share > 0.01) {
				t.Errorf("%g more downtime has the note %q", share, v.Note)
			}
		}
	}
}
