package report

import (
	"testing"

	"nines/cmd/internal/summary"
	"nines/model"
)

func TestNoteOnEstimateNeedsHeadlineOrVerdict(t *testing.T) {
	required := Requirement{}
	required.Name = "s"
	required.Measure = string(model.Outages)
	for _, c := range []struct {
		measure model.Measure
		report  Report
		want    int
	}{
		{measure: model.Outages},
		{measure: model.Outages, report: Report{Complete: true}, want: 1},
		{measure: model.Outages, report: Report{Requirements: []Requirement{required}}, want: 1},
		{measure: model.Downtime, want: 1},
	} {
		v := model.Value{
			Measure: c.measure, Method: model.Approximate, Value: 10, Low: 0, High: 40,
			Bounded: true, Estimated: true, Note: "the solver left something out",
		}
		if notes := c.report.NotesAbout([]summary.Shown{{Service: "s", Value: v}}, nil); len(notes) != c.want {
			t.Errorf("%s: got %v, want %d", c.measure, notes, c.want)
		}
	}
}

func TestSavedNoteStaysMinor(t *testing.T) {
	saved := ToJSON(Diagnostics{{Severity: model.Note, Code: "N304", Minor: true}, {Severity: model.Note, Code: "N305"}})
	var r Report
	if err := r.Diagnostics.UnmarshalJSON([]byte(saved)); err != nil {
		t.Fatal(err)
	}
	if notes := r.NotesAbout(nil, nil); len(notes) != 1 || notes[0].Code != "N305" {
		t.Errorf("got %v, want only N305", notes)
	}
}
