package report

import (
	"slices"

	"nines/cmd/internal/lists"
	"nines/cmd/internal/summary"
	"nines/model"
)

// maxNotes is the number of notes that an output shows without --all.
const maxNotes = 3

// notesAbout returns the notes for an output in which some values are shown, the most important first. An absent
// measure gets a note only if missing returns true for it.
func (r *Report) notesAbout(shown []summary.Shown, missing func(service string, m model.Measure) bool) []model.Diagnostic {
	results := lists.Map(r.Results, func(res Result) model.Result { return res.toModel() })
	// The diagnostics cover every absent measure. They are replaced by notes on the measures that the reader misses.
	replaced := map[string]bool{}
	for _, res := range r.Results {
		for _, a := range res.Absent {
			replaced[a.Reason.Code()] = true
		}
	}
	notes := lists.Filter(r.Diagnostics, func(d model.Diagnostic) bool { return d.Severity == model.Note && !replaced[d.Code] })
	notes = slices.Concat(notes, summary.AbsenceNotes(results, missing), summary.ValueNotes(shown))
	if r.FaultTree { // its basic events normally have only a probability
		notes = slices.DeleteFunc(notes, func(d model.Diagnostic) bool { return d.Code == model.NoRepairTime.Code() })
	}
	return lists.Map(summary.Ranked(notes), summary.WithHint)
}

// notesOn returns the notes for an output that shows some measures of every result.
func (r *Report) notesOn(shown func(model.Measure) bool) []model.Diagnostic {
	var values []summary.Shown
	for i := range r.Results {
		res := &r.Results[i]
		measures := res.shownMeasures()
		for _, v := range measures.values() {
			if shown(v.Measure) && !negligible(v, measures) {
				values = append(values, summary.Shown{Service: res.Name, Value: v})
			}
		}
	}
	return r.notesAbout(values, func(_ string, m model.Measure) bool { return m == model.CausesOfDowntime || shown(m) })
}
