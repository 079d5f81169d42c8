package model

import (
	"math"
	"slices"
	"testing"
)

// TestConclude checks that Conclude sorts the values, and removes and reports those that contain a NaN.
func TestConclude(t *testing.T) {
	nan := math.NaN()
	r := Result{Values: []Value{
		{Measure: MTTF, Value: 1},
		{Measure: Downtime, Value: nan},
		{Measure: Nines, Value: 2, Bounded: true, Low: 1, High: nan},
		{Measure: Availability},
		Share(TimeUp, Prob{P: 1, Q: nan}),
	}}
	lost := r.Conclude()
	if !slices.Equal(lost, []Measure{Nines, TimeUp, Downtime}) {
		t.Errorf("lost %v", lost)
	}
	if len(r.Values) != 2 || r.Values[0].Measure != Availability || r.Values[1].Measure != MTTF {
		t.Errorf("left %v", r.Values)
	}
}

// TestEveryMeasureHasASubject keeps a new measure from escaping the doubts that apply to it.
func TestEveryMeasureHasASubject(t *testing.T) {
	for _, m := range ResultMeasures() {
		if m.subject() == 0 {
			t.Errorf("%s has no subject", m)
		}
	}
}
