package result

import (
	"context"
	"errors"
	"slices"
	"strings"

	"nines/model"
	"nines/model/analytic/internal/value"
)

// NoAnswer is the diagnostic code for a target that has no figures at all because its evaluation hit a limit or was stopped.
const NoAnswer = "N218"

const useSimulation = "`nines simulate` gives it"

// absenceNotes holds the note for each value.Reason; %s stands for the subject. open means that the measure exists but this engine cannot compute
// it.
var absenceNotes = [...]struct {
	code, because, help string
	open                bool
}{
	value.NoDynamics: {"N201", "only a probability is known of %s, not how often it fails", "give %s a `repair` time", false},
	value.OverDraws:  {"N201", "parts known by a probability alone are up or down from the start, so that mean times have no meaning", "", false},
	value.NeverDown:  {"N202", "nothing can take it down", "", false},
	value.NoOutages:  {"N203", "there are no passages from up to down in the long run", "", false},
	value.OtherLaws:  {"N204", "the bad deploys or dropped requests of %s are too many at once, or their duration is not exponential; " + useSimulation, "", true},
	value.NeverEnds:  {"N205", "it may stay up for ever", "", false},
	value.ComesBack:  {"N206", "it may come up again though nothing is repaired; " + useSimulation, "", true},
	value.Undivided:  {"N207", "not all of the down time is due to parts that fail", "", false},
	value.TooRare:    {"N208", "its unavailability is below 1e-308, the least that is told from 0", "", false},
	value.TooLarge:   {"N209", "it has too many states, " + useSimulation, "ask for less with --system NAME, or allow more with --max-states", true},
	value.TooLong:    {"N210", "it is above 1e308 s", "", false},
	value.NeverLost:  {"N214", "nothing that fails loses its data", "", false},
	value.Ages:       {"N215", "it depends on parts that age; " + useSimulation, "", true},
	value.NoNumber:   {"N216", "rounding leaves no number of it; " + useSimulation, "", true},
	value.InDomains:  {"N219", "of many groups in the same domains, and of large stacks, only the long run is known; " + useSimulation, "", true},
	value.ByCalendar: {"N220", "it depends on the dates of planned work or inspections; " + useSimulation, "", true},
	value.ByTime:     {"N220", "it depends on the time of the week or the length of outages; " + useSimulation, "", true},
	value.NoAnswer:   {NoAnswer, "%s", "`nines simulate` has no such limit, and `--max-nodes` and `--max-states` allow more", true},
	value.NotDone:    {NoAnswer, "%s", "", true},
}

// Because returns the diagnostic code and the text for why, which must be a reason whose text names no subject.
func Because(why value.Reason) (code, text string) {
	return absenceNotes[why].code, absenceNotes[why].because
}

// An absentMeasures lists the measures that a target lacks for one reason.
type absentMeasures struct {
	why      value.Reason
	measures []model.Measure
	subject  string // the part that is to blame, where the reason names one
	remark   string // see Report.Remark
}

// Omit notes that measures are absent.
func (r *Report) Omit(why value.Reason, measures ...model.Measure) { r.omit(why, measures...) }

// OmitFor notes that measures are absent because of a subject, which the note names.
func (r *Report) OmitFor(subject string, why value.Reason, measures ...model.Measure) {
	r.omit(why, measures...).subject = subject
}

func (r *Report) omit(why value.Reason, measures ...model.Measure) *absentMeasures {
	i := slices.IndexFunc(r.absent, func(g absentMeasures) bool { return g.why == why })
	if i < 0 {
		i, r.absent = len(r.absent), append(r.absent, absentMeasures{why: why})
	}
	g := &r.absent[i]
	for _, m := range measures {
		if !slices.Contains(g.measures, m) {
			g.measures = append(slices.Clip(g.measures), m)
		}
	}
	return g
}

// Lacks returns the measures that are absent for a reason.
func (r *Report) Lacks(why value.Reason) []model.Measure {
	if i := slices.IndexFunc(r.absent, func(g absentMeasures) bool { return g.why == why }); i >= 0 {
		return r.absent[i].measures
	}
	return nil
}

// Has reports whether a measure is known, or known to be absent.
func (r *Report) Has(m model.Measure) bool {
	_, known := r.Find(m)
	return known || slices.ContainsFunc(r.absent, func(g absentMeasures) bool { return slices.Contains(g.measures, m) })
}

// Unanswered returns the report on a target whose evaluation ended with an error.
func Unanswered(t model.Target, err error) *Report {
	why, subject := value.NoAnswer, err.Error()
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		why, subject = value.NotDone, "the time was over"
	case errors.Is(err, context.Canceled):
		why, subject = value.NotDone, "interrupted"
	}
	r := New(t)
	r.OmitFor(subject, why, model.Measures()...)
	return r
}

// Notes appends to each report's Absent field which measures are absent and why. It also returns this as diagnostics. Targets that lack the same
// measures for the same reason share one diagnostic.
func Notes(reports []*Report) []model.Diagnostic {
	type sentence struct{ what, because string }
	var sentences value.Sums[sentence]
	var notes []model.Diagnostic
	var names [][]string
	for _, r := range reports {
		for _, g := range r.absent {
			reason := absenceNotes[g.why]
			because, help := strings.ReplaceAll(reason.because, "%s", g.subject), strings.ReplaceAll(reason.help, "%s", g.subject)
			absence := model.Absence{
				Measures: g.measures, Why: strings.Join(slices.DeleteFunc([]string{because, help, g.remark}, func(s string) bool { return s == "" }), "; "),
				Infinite: g.why == value.NeverEnds || g.why == value.TooLong, Limit: reason.code == NoAnswer, Open: reason.open,
			}
			r.Absent = append(r.Absent, absence)
			what := List(g.measures, "or")
			if absence.Limit {
				what = "answer"
			}
			i := sentences.Add(sentence{what, because}, 0)
			if i == len(notes) {
				notes, names = append(notes, model.Diagnostic{Severity: model.Note, Code: reason.code, Pos: r.Target.Pos, Help: help}), append(names, nil)
			}
			names[i] = append(names[i], r.Target.Name)
		}
	}
	for i, s := range sentences.Keys {
		notes[i].Summary = "no " + s.what + " for " + Names(names[i], "and") + ": " + s.because
	}
	return notes
}
