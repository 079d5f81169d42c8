package result

import (
	"context"
	"errors"
	"slices"
	"strings"

	"nines/model/analytic/internal/lists"

	"nines/model"
	"nines/model/analytic/internal/value"
)

// NoAnswer is the diagnostic code for a target that has no figures at all because its evaluation hit a limit or was stopped.
const NoAnswer = "N218"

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
	g.measures = lists.Unique(slices.Concat(g.measures, measures))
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
	why, subject := value.Reason{Code: NoAnswer, Because: "%s", Open: true}, err.Error()
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		subject = "the time was over"
	case errors.Is(err, context.Canceled):
		subject = "interrupted"
	default:
		why.Help = "`nines simulate` has no such limit, and `--max-nodes` and `--max-states` allow more"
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
			because, help := strings.ReplaceAll(g.why.Because, "%s", g.subject), strings.ReplaceAll(g.why.Help, "%s", g.subject)
			absence := model.Absence{
				Measures: g.measures, Why: strings.Join(slices.DeleteFunc([]string{because, help, g.remark}, func(s string) bool { return s == "" }), "; "),
				Infinite: g.why == value.NeverEnds || g.why == value.TooLong, Limit: g.why.Code == NoAnswer, Open: g.why.Open,
			}
			r.Absent = append(r.Absent, absence)
			what := List(g.measures, "or")
			if absence.Limit {
				what = "answer"
			}
			i := sentences.Add(sentence{what, because}, 0)
			if i == len(notes) {
				notes, names = append(notes, model.Diagnostic{Severity: model.Note, Code: g.why.Code, Pos: r.Target.Pos, Help: help}), append(names, nil)
			}
			names[i] = append(names[i], r.Target.Name)
		}
	}
	for i, s := range sentences.Keys {
		notes[i].Summary = "no " + s.what + " for " + Names(names[i], "and") + ": " + s.because
	}
	return notes
}
