package verdict

import (
	"testing"

	"nines/dsl"
	"nines/model"
)

// writerOf returns a writer for a verdict on the only requirement of a small service.
func writerOf(t *testing.T, requirement string, v model.Verdict) *Writer {
	t.Helper()
	text := "mission 30d\ncomponent db { fails every 30d repair 1h }\nservice s { needs db }\n" +
		"maintenance patch { takes db every 30d for 1h announced }\nrequire " + requirement
	sys, mistakes := dsl.Load("x.nines", []byte(text), dsl.Options{})
	if sys == nil || len(sys.Requirements) != 1 {
		t.Fatal(requirement, mistakes)
	}
	v.Requirement = &sys.Requirements[0]
	return NewWriter(&v, sys)
}

// TestHeads checks that the heading of a column names the quantity and the period of each kind of requirement.
func TestHeads(t *testing.T) {
	for requirement, want := range map[string]string{
		"s.availability >= 99.9%":   "AVAILABILITY",
		"s.availability >= 3 nines": "NINES",
		"s.downtime <= 1h/y":        "DOWN/YEAR",
		"s.downtime <= 1h/mo":       "DOWN/MONTH",
		"s.downtime <= 1h/28d":      "DOWN/28 d",
		"s.planned <= 1h/y":         "PLANNED",
		"s.planned <= 1h/mo":        "PLANNED/MONTH",
		"s.outages <= 1/y":          "OUTAGES/YEAR",
		"s.mean_outage <= 1h":       "MEAN OUTAGE",
		"s.reliability >= 90%":      "RELIABILITY 30 d",
		"s.reliability(2d) >= 90%":  "RELIABILITY 2 d",
		"s survives any db":         "SURVIVES",

		"s.downtime <= 1h/mo with 90%":  "MET IN MONTHS",
		"s recovers within 2h with 90%": "OUTAGES WITHIN 2 h",
	} {
		if got := writerOf(t, requirement, model.Verdict{}).Head(); got != want {
			t.Errorf("%s: got %q, want %q", requirement, got, want)
		}
	}
}

// TestCells checks that a cell has the bare value, and that a value beside its limit is marked as close.
func TestCells(t *testing.T) {
	outages := func(x float64) *model.Value {
		return &model.Value{Measure: model.Outages, Method: model.Exact, Value: x}
	}
	for _, c := range []struct {
		requirement string
		verdict     model.Verdict
		want        string
		isClose     bool
	}{
		{requirement: "s survives any db", verdict: model.Verdict{Status: model.Pass}, want: "yes"},
		{requirement: "s survives any db", verdict: model.Verdict{Status: model.Fail}, want: "no"},
		{requirement: "s survives any db", verdict: model.Verdict{Status: model.Undecided}},
		{requirement: "s.outages <= 12/y", verdict: model.Verdict{Status: model.Undecided}},
		{requirement: "s.outages <= 12/y", verdict: model.Verdict{Status: model.Pass, Value: outages(3.14159)}, want: "3.14"},
		{requirement: "s.outages <= 12/y", verdict: model.Verdict{Status: model.Fail, Value: outages(12.002)}, want: "12.002", isClose: true},
	} {
		w := writerOf(t, c.requirement, c.verdict)
		if got := w.Cell(); got != c.want || w.WroteCloseValue != c.isClose {
			t.Errorf("%s: got %q, close: %v, want %+v", c.requirement, got, w.WroteCloseValue, c)
		}
	}
}
