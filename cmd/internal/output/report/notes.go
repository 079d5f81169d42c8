package report

import (
	"slices"

	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// maxNotes is the number of notes that an output shows without --all.
const maxNotes = 3

// NotesAbout returns the notes for an output that shows the given values, most important first. They are:
//   - a note for each measure of a service that has no value, if absenceNeedsNote returns true for it
//   - the notes on how the shown values were calculated
//   - all other notes among the diagnostics, but no warnings or errors
//
// Routine notes appear only with --all.
func (r *Report) NotesAbout(
	shown []summary.Shown, absenceNeedsNote func(service string, m model.Measure) bool,
) []model.Diagnostic {
	var results []model.Result
	for _, res := range r.Results {
		results = append(results, res.ToModel())
	}
	explained := lists.Filter(shown, func(v summary.Shown) bool { return r.Complete || !r.isSideEstimate(v) })
	notes := slices.Concat(r.generalNotes(), summary.AbsenceNotes(results, absenceNeedsNote), summary.ValueNotes(explained))
	if r.FaultTree { // its basic events normally have only a probability, so missing repair times need no note
		notes = slices.DeleteFunc(notes, func(d model.Diagnostic) bool { return d.Code == model.NoRepairTime.Code() })
	}
	if !r.Complete {
		notes = summary.WorthActingOn(notes, shown)
	}
	var ranked []model.Diagnostic
	for _, d := range summary.Ranked(notes) {
		d = summary.WithHint(d)
		if d.Code == model.BoundsCode && r.Estimated != nil {
			d.Help = "" // It would suggest the command that is running.
		}
		ranked = append(ranked, d)
	}
	return ranked
}

// isSideEstimate reports whether v has an estimated error, and neither a headline nor a verdict depends on it.
func (r *Report) isSideEstimate(v summary.Shown) bool {
	isRequired := func(q Requirement) bool {
		return q.Name == v.Service && quantity.IsAboutOutages(model.Measure(q.Measure))
	}
	return v.NoteCode() == model.EstimateCode && quantity.IsAboutOutages(v.Measure) && !slices.ContainsFunc(r.verdicts(), isRequired)
}

// generalNotes returns the notes among the diagnostics, except those that say why a measure has no value. The
// diagnostics have such a note for every missing measure, even for those that an output does not show.
func (r *Report) generalNotes() []model.Diagnostic {
	isAbsenceCode := map[string]bool{}
	for _, res := range r.Results {
		for _, a := range res.Absent {
			isAbsenceCode[a.Reason.Code()] = true
		}
	}
	var notes []model.Diagnostic
	for _, d := range r.Diagnostics {
		if d.Severity == model.Note && !isAbsenceCode[d.Code] {
			notes = append(notes, d)
		}
	}
	return notes
}

// NotesOn returns the notes for an output that has the same measures for every result. isShown reports whether the
// output has a measure. If the causes of downtime are missing, they always get a note.
func (r *Report) NotesOn(isShown func(model.Measure) bool) []model.Diagnostic {
	var values []summary.Shown
	for i := range r.Results {
		res := &r.Results[i]
		measures := res.ShownMeasures().WithLife(res.Life)
		for _, v := range measures.Values() {
			// Skip a share of wrong or degraded responses that is 0 except for a numerical error.
			if isShown(v.Measure) && !isNegligibleShare(v, measures) {
				values = append(values, summary.Shown{Service: res.Name, Value: v})
			}
		}
	}
	absenceNeedsNote := func(_ string, m model.Measure) bool { return m == model.CausesOfDowntime || isShown(m) }
	return r.NotesAbout(values, absenceNeedsNote)
}

// LimitedNotes returns a block with at most maxNotes notes of different kinds, and a count of the others. With --all,
// it has every note.
func (r *Report) LimitedNotes(notes []model.Diagnostic) layout.Block {
	notes = r.WithPlaces(notes)
	if r.Complete {
		return layout.Notes(notes)
	}
	firsts := lists.UniqueBy(notes, func(d model.Diagnostic) string {
		if d.Code == "N302" { // Unrelated readings share this code.
			return d.Summary
		}
		return d.Code
	})
	t := layout.Notes(firsts[:min(len(firsts), maxNotes)])
	if more := len(notes) - len(t.Notes); more > 0 {
		t.Footnotes = []string{quantity.Plural(more, "1 more note", "%d more notes") + r.seeAll()}
	}
	return t
}

// WithPlaces merges the notes that have the same text, and ends each summary with the lines that it is about.
func (r *Report) WithPlaces(notes []model.Diagnostic) []model.Diagnostic {
	const maxPlaces = 3
	var merged []model.Diagnostic
	for _, same := range lists.Group(notes, func(d model.Diagnostic) string { return d.Code + d.Summary + d.Help }) {
		var places []string
		for _, d := range same {
			if place := r.PlaceText(d.Pos); place != "" {
				places = append(places, place)
			}
		}
		note := same[0]
		if places != nil {
			note.Summary += " (" + lists.Join(lists.Unique(places), maxPlaces) + ")"
		}
		merged = append(merged, note)
	}
	return merged
}

// ContainsMeasure reports whether list has an entry for the measure m of the given service.
func ContainsMeasure(list []summary.Shown, service string, m model.Measure) bool {
	return slices.ContainsFunc(list, func(v summary.Shown) bool { return v.Service == service && v.Measure == m })
}

// seeAll returns the end of a footnote that counts what is left out.
func (r *Report) seeAll() string {
	if r.LacksAll {
		return ": see --format json"
	}
	return ": see --all"
}
