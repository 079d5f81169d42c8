package report

import (
	"slices"

	"nines/cmd/internal/summary"
	"nines/model"
)

// maxNotes is the number of notes that an output shows without --all.
const maxNotes = 3

// notesAbout returns the notes for an output that shows the given values, most important first. They are:
//   - a note for each measure without a value, if missing returns true for that measure
//   - the notes on how the shown values were calculated
//   - all other notes among the diagnostics, but no warnings or errors
func (r *Report) notesAbout(
	shown []summary.Shown, missing func(service string, m model.Measure) bool,
) []model.Diagnostic {
	// The diagnostics have a note for every measure without a value. Drop those notes, and create them again below for
	// only the measures that missing selects.
	var results []model.Result
	replaced := map[string]bool{} // the codes of the notes to drop
	for _, res := range r.Results {
		results = append(results, res.toModel())
		for _, a := range res.Absent {
			replaced[a.Reason.Code()] = true
		}
	}
	var notes []model.Diagnostic
	for _, d := range r.Diagnostics {
		if d.Severity == model.Note && !replaced[d.Code] {
			notes = append(notes, d)
		}
	}
	notes = slices.Concat(notes, summary.AbsenceNotes(results, missing), summary.ValueNotes(shown))
	if r.FaultTree { // its basic events normally have only a probability, so missing repair times need no note
		notes = slices.DeleteFunc(notes, func(d model.Diagnostic) bool { return d.Code == model.NoRepairTime.Code() })
	}
	var ranked []model.Diagnostic
	for _, d := range summary.Ranked(notes) {
		ranked = append(ranked, summary.WithHint(d))
	}
	return ranked
}

// notesOn returns the notes for an output that has the same measures for every result. The function shown selects
// those measures. Missing causes of downtime always get a note.
func (r *Report) notesOn(shown func(model.Measure) bool) []model.Diagnostic {
	var values []summary.Shown
	for i := range r.Results {
		res := &r.Results[i]
		measures := res.shownMeasures()
		for _, v := range measures.values() {
			// Skip a share of wrong or degraded responses that is 0 except for a numerical error.
			if shown(v.Measure) && !negligible(v, measures) {
				values = append(values, summary.Shown{Service: res.Name, Value: v})
			}
		}
	}
	missing := func(_ string, m model.Measure) bool { return m == model.CausesOfDowntime || shown(m) }
	return r.notesAbout(values, missing)
}
