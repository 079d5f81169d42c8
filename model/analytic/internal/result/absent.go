package result

import (
	"context"
	"errors"
	"slices"

	"nines/model"
	"nines/model/analytic/internal/lists"
	"nines/model/analytic/internal/value"
)

// A target is a service or system that gets results, and a Report holds them. A measure is one kind of result, such as
// the MTTF. A measure is absent if it has no value, and the report then records the reason.

// NoAnswer is the diagnostic code for a target that has no results because its evaluation reached a limit or was
// stopped.
const NoAnswer = model.NoAnswerCode

// An absentMeasures lists the measures that a target lacks for one reason.
type absentMeasures struct {
	why      value.Reason
	measures []model.Measure
	subject  string // the component that causes the absence, if the reason names one
	remark   string // a further explanation for the user; see Report.Remark
}

// Omit records that measures are absent from r for the given reason.
func (r *Report) Omit(why value.Reason, measures ...model.Measure) { r.omit(why, measures...) }

// OmitFor is like Omit, and also records the subject that the message names, usually the component that is the cause.
func (r *Report) OmitFor(subject string, why value.Reason, measures ...model.Measure) {
	r.omit(why, measures...).subject = subject
}

// omit adds measures to the entry of r.absent for the given reason, creating it if needed, and returns that entry.
func (r *Report) omit(why value.Reason, measures ...model.Measure) *absentMeasures {
	i := r.absenceIndex(why)
	if i < 0 {
		i = len(r.absent)
		r.absent = append(r.absent, absentMeasures{why: why})
	}
	g := &r.absent[i]
	g.measures = lists.Unique(slices.Concat(g.measures, measures))
	return g
}

// absenceIndex returns the index of the entry of r.absent for the given reason, or -1 if there is none.
func (r *Report) absenceIndex(why value.Reason) int {
	return slices.IndexFunc(r.absent, func(g absentMeasures) bool { return g.why == why })
}

// Lacks returns the measures that are absent from r for the given reason.
func (r *Report) Lacks(why value.Reason) []model.Measure {
	if i := r.absenceIndex(why); i >= 0 {
		return r.absent[i].measures
	}
	return nil
}

// Has reports whether r has either a value for m or a reason for its absence.
func (r *Report) Has(m model.Measure) bool {
	if _, known := r.Find(m); known {
		return true
	}
	return slices.ContainsFunc(r.absent, func(g absentMeasures) bool { return slices.Contains(g.measures, m) })
}

// Unanswered returns the report on a target whose evaluation ended with err. Every measure is marked as absent. The
// reason is model.Stopped if the context was canceled or timed out, and model.LimitReached for any other error.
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

// Notes records in each report's Absent field which measures are absent and why. It returns diagnostics about these
// absences. The targets of the reports are targets of sys.
func Notes(sys *model.System, reports []*Report) []model.Diagnostic {
	var results []model.Result
	for _, r := range reports {
		for _, g := range r.absent {
			r.Absent = append(r.Absent, g.describe(sys, r.Target))
		}
		results = append(results, r.Result)
	}
	return model.AbsenceDiagnostics(results)
}

// describe returns g in the form that the user sees. g belongs to the report on t, a target of sys.
func (g absentMeasures) describe(sys *model.System, t model.Target) model.Absence {
	var subjects []string // what the message names
	if g.why == model.NoRepairTime || g.why == model.SomeNoRepairTime {
		subjects = sys.WithoutRepairTime(t)
	} else if g.subject != "" {
		subjects = []string{g.subject}
	}
	absence := g.why.Absence(g.measures, subjects...)
	if g.remark != "" && g.why == model.SomeNoRepairTime {
		absence.Why = g.remark // the same reason, with advice for this model
	}
	return absence
}
