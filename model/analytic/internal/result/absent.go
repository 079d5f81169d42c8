package result

import (
	"context"
	"errors"
	"slices"

	"nines/model/analytic/internal/lists"

	"nines/model"
	"nines/model/analytic/internal/value"
)

// NoAnswer is the diagnostic code for a target that has no figures at all because its evaluation hit a limit or was stopped.
const NoAnswer = model.NoAnswerCode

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
	r := New(t)
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		r.OmitFor("the time limit was reached", model.Stopped, model.Measures()...)
	case errors.Is(err, context.Canceled):
		r.OmitFor("the calculation was interrupted", model.Stopped, model.Measures()...)
	default:
		r.OmitFor(err.Error(), model.LimitReached, model.Measures()...)
	}
	return r
}

// Notes records in each report's Absent field which measures are absent and why, and returns the same as diagnostics.
// The targets of the reports are targets of sys.
func Notes(sys *model.System, reports []*Report) []model.Diagnostic {
	var results []model.Result
	for _, r := range reports {
		for _, g := range r.absent {
			var subjects []string
			switch {
			case g.why == model.NoRepairTime || g.why == model.SomeNoRepairTime:
				subjects = sys.WithoutRepairTime(r.Target)
			case g.subject != "":
				subjects = []string{g.subject}
			}
			absence := g.why.Absence(g.measures, subjects...)
			if g.remark != "" && g.why == model.SomeNoRepairTime {
				absence.Why = g.remark // the same reason, with advice for this model
			}
			r.Absent = append(r.Absent, absence)
		}
		results = append(results, r.Result)
	}
	return model.AbsenceDiagnostics(results)
}
