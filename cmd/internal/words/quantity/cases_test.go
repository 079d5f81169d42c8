package quantity

import (
	"math"
	"testing"

	"nines/model"
)

// TestSharesInCases writes shares that range from a worst to a best case.
func TestSharesInCases(t *testing.T) {
	target := model.Target{Assumes: model.Assumption{Why: model.AssumedRepair}}
	missing := func(q float64) model.Value { return model.Share(model.Reliability, model.ProbOf(q).Not()) }
	for _, c := range []struct {
		most, least float64
		want        string
	}{
		{1, 0, "unknown"},
		{0.97, 0.03, "unknown"},
		{0.56, 4e-42, "> 44 %"},
		{0.56, 0.01, "≈ 44 – 99.0 %"},
	} {
		v := target.Span(missing(0.1), []model.Value{missing(c.most), missing(c.least)})
		if got := Shown(v); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestSaysNothing(t *testing.T) {
	for _, c := range []struct {
		measure   model.Measure
		low, high float64
		note      string
		want      bool
	}{
		{model.Degraded, 0.04, 0.95, model.AssumedRepair.Note(), true},
		{model.Degraded, 0.06, 0.95, model.AssumedRepair.Note(), false},
		{model.Degraded, 0.04, 0.95, "", false},
		{model.Nines, 2, 4, model.AssumedRepair.Note(), false},
		{model.Outages, 2, 4, model.AssumedRepair.Note(), false},
	} {
		v := model.Value{Measure: c.measure, Method: model.Approximate, Bounded: true, Low: c.low, High: c.high, Note: c.note}
		if got := SaysNothing(v); got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}

// A sentence has no place for "unknown", so it keeps even a range that says nothing.
func TestUselessRangeInProse(t *testing.T) {
	v := model.Value{Measure: model.Outages, Method: model.Approximate, Bounded: true, Value: 5, Low: 1, High: 50}
	if Shown(v) != "unknown" || InProse(v) != Full.Shown(v) {
		t.Errorf("got %q in a table and %q in a sentence", Shown(v), InProse(v))
	}
}

func TestRangeWithoutEnds(t *testing.T) {
	v := model.Value{Measure: model.MTTF, Method: model.Approximate, Value: 1e9, Bounded: true, High: math.Inf(1)}
	if got := Full.Shown(v); got != "unknown" {
		t.Errorf("got %q", got)
	}
}
