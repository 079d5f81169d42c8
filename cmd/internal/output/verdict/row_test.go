package verdict

import (
	"testing"

	"nines/cmd/internal/judge"
	"nines/model"
)

// TestRow checks both forms of each kind of row, and how the rows are counted.
func TestRow(t *testing.T) {
	slo := func(status model.Status, seconds float64, chance *float64) Row {
		down := &model.Value{Measure: model.Downtime, Method: model.Exact, Value: seconds}
		margin := judge.Margin{Status: status, Chance: chance, Downtime: down, Budget: 1000}
		return Row{Margin: margin, Measured: "VALUE", HasValue: true}
	}
	undecided := judge.Margin{Status: model.Undecided}
	var tally Tally
	for _, test := range []struct {
		row                Row
		word, value, brief string
	}{
		{slo(model.Pass, 500, nil), "met", "VALUE", "uses 50 % of budget"},
		{
			slo(model.Pass, 900, new(0.55)), "at risk",
			"VALUE, but your ranges allow a miss", "uses 90 % of budget, but your ranges allow a miss",
		},
		{slo(model.Fail, 1120, new(0.3)), "missed", "VALUE", "2 min a year over budget"},
		{Row{Margin: undecided, Measured: "VALUE", HasValue: true, Open: true, Precise: true}, "undecided", "VALUE", "VALUE, too close to call"},
		{Row{Margin: undecided, Measured: "unknown", Open: true}, "undecided", "unknown", "needs simulation"},
	} {
		brief, _ := test.row.Brief()
		if test.row.Word() != test.word || test.row.Value() != test.value || brief != test.brief {
			t.Errorf("got %q, %q and %q, want %q, %q and %q",
				test.row.Word(), test.row.Value(), brief, test.word, test.value, test.brief)
		}
		tally.AddQuick(test.row)
	}
	if want := "1 of 5 missed, 1 at risk, 1 needs simulation, 1 undecided"; tally.String() != want {
		t.Errorf("got %q, want %q", tally, want)
	}
}

func TestSupportedDigits(t *testing.T) {
	for relativeError, want := range map[float64]string{0: "11.8 h", 0.001: "11.8 h", 0.2: "12 h", 0.99: "10 h", 30: "10 h"} {
		if got := withSupportedDigits("11.8 h", relativeError); got != want {
			t.Errorf("an error of %g gives %q, want %q", relativeError, got, want)
		}
	}
}

func TestIntervalKeepsItsSide(t *testing.T) {
	x := model.Value{Measure: model.Reliability, Method: model.Simulated, Value: 0.833, Low: 0.761, High: 0.892}
	x.Complement = model.Estimate{Value: 0.167, Low: 0.108, High: 0.239}
	for limit, want := range map[float64]bool{0.88: false, 0.9: true, 0.91: false} {
		if got := seemsToStraddle(x, model.Value{Value: limit}); got != want {
			t.Errorf("a limit of %g gives %v", limit, got)
		}
	}
	if got := boundsText(x); got != "76.1 % – 89.2 %" {
		t.Errorf("got %q", got)
	}
}

func TestTallyCountsLinesWithErrors(t *testing.T) {
	at := func(code string, line int) model.Diagnostic {
		return model.Diagnostic{Severity: model.Warning, Code: code, Pos: model.Pos{Line: line}}
	}
	if got := NewTally([]model.Diagnostic{at("E101", 1), at("E102", 1), at("E101", 2), at("W103", 3)}).Skipped; got != 2 {
		t.Errorf("got %d skipped requirements, want 2", got)
	}
}
