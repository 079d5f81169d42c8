package summary

import (
	"testing"

	"nines/model"
)

// TestHarmlessApproximation checks that its note stays if it affects a downtime, or a value with an unknown error.
func TestHarmlessApproximation(t *testing.T) {
	note := model.SharedWait.Note()
	for _, c := range []struct {
		value model.Value
		notes int
	}{
		{model.Value{Measure: model.Downtime}, 0},
		{model.Value{Measure: model.Downtime, Note: note}, 1},
		{model.Value{Measure: model.Availability, Assumed: true}, 1},
		{model.Value{Measure: model.MTTF, Note: note}, 0},
		{model.Value{Measure: model.MTTF, Note: note, Simplified: true}, 1},
	} {
		if got := WithoutHarmless([]model.Diagnostic{{Approximates: true}}, []Shown{{Value: c.value}}); len(got) != c.notes {
			t.Errorf("%+v: got %d notes", c.value, len(got))
		}
	}
}

func TestValuesWithNote(t *testing.T) {
	for _, c := range []struct {
		value model.Value
		notes int
	}{
		{model.Value{Method: model.Exact}, 0},
		{model.Value{Method: model.Exact, Note: "any words"}, 1},
		{model.Value{Method: model.Approximate, Note: "any words"}, 1},
		{model.Value{Method: model.Approximate, Note: model.AssumedRepair.Note()}, 0}, // The compiler has one.
	} {
		c.value.Measure = model.MTTF
		c.value.Value = 150
		if got := ValueNotes([]Shown{{Service: "a", Value: c.value}}); len(got) != c.notes {
			t.Errorf("%+v: got %v", c.value, got)
		}
	}
}

func TestOnceEach(t *testing.T) {
	for approximates, want := range map[bool]int{true: 1, false: 2} {
		first := model.Diagnostic{Summary: "same words", Approximates: approximates}
		second := first
		second.Pos.Line = 2
		if got := OnceEach([]model.Diagnostic{first, second}); len(got) != want {
			t.Errorf("got %v, want %d notes", got, want)
		}
	}
}
