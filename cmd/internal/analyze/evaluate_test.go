package analyze

import (
	"slices"
	"testing"

	"nines/cmd/internal/input/load"
	"nines/model"
)

func TestOnlyASummaryHasTheNoteOnGuesses(t *testing.T) {
	for _, noSummary := range []bool{false, true} {
		a := analyzerOf(t, load.Stdin, "component db { fails every 9d repair 1h } # [guess]\nservice s { needs db }")
		e, err := a.Evaluate(t.Context(), EvaluateOptions{Brief: true, OneRow: true, NoSummary: noSummary})
		if err != nil {
			t.Fatal(err)
		}
		if slices.ContainsFunc(e.Notes, func(d model.Diagnostic) bool { return d.Code == "N239" }) == noSummary {
			t.Errorf("without a summary %t: got %+v", noSummary, e.Notes)
		}
	}
}
