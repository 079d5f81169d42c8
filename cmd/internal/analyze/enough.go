package analyze

import (
	"cmp"
	"context"
	"math"

	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/analyze/improve"
	"nines/cmd/internal/judge"
	"nines/model"
)

// This file has the last word on whether a fix or a plan is enough. The searches compare only numbers, so they do not
// know whether `check` would trust those of the edited model.

// settleFix withdraws the claim that the fix of v is enough, if the requirement would then be undecided. rater is nil if
// the model has no source.
func (a *Analyzer) settleFix(ctx context.Context, rater *answer.Rater, v *model.Verdict) {
	var fix model.Improvement
	switch plan := v.Together; {
	case plan != nil && plan.Reached:
		fix = model.Improvement{Edits: plan.Edits(), Unavailability: plan.After.Value, Value: plan.Steps[len(plan.Steps)-1].Value}
	case v.Enough && a.meetsByRounding(ctx, rater, *v.Remedy, v.Requirement):
		v.Enough = false
		return
	case v.Enough:
		fix = *v.Remedy
	default:
		return
	}
	if d := a.doubtAfter(ctx, rater, fix, v.Requirement); d != nil {
		v.Enough = false
		v.Help = d.Help
		if v.Together != nil {
			leaveUndecided(v.Together, d)
		}
	}
}

// meetsByRounding reports whether the predicted result of a fix meets q only by rounding. rater may be nil.
func (a *Analyzer) meetsByRounding(ctx context.Context, rater *answer.Rater, fix model.Improvement, q *model.Requirement) bool {
	name := a.System.Targets[q.Target].Name
	q, value := a.predicted(fix, q)
	return rater != nil && rater.MeetsByRounding(ctx, fix.Edits, name, model.Verdict{Requirement: q, Status: model.Pass, Value: value})
}

// predicted returns the value of the measure of q after a fix, or nil, and q as a limit on that value.
func (a *Analyzer) predicted(fix model.Improvement, q *model.Requirement) (*model.Requirement, *model.Value) {
	if allowed := improve.Allowed(a.System, q); fix.Value == nil && allowed <= 1 && !math.IsNaN(fix.Unavailability) {
		down := &model.Value{Measure: model.Unavailability, Method: model.Exact, Value: fix.Unavailability}
		return judge.AverageLimit(a.System, a.System.Targets[q.Target].Name, allowed), down
	}
	return q, fix.Value
}

// settlePlan is settleFix for the goals of a plan.
func (a *Analyzer) settlePlan(ctx context.Context, rater *answer.Rater, plan *model.Plan) {
	if !plan.Reached {
		return
	}
	fix := model.Improvement{Edits: plan.Edits(), Unavailability: plan.After.Value}
	var d *judge.Doubt
	if plan.Goal == nil {
		d = a.doubtAfter(ctx, rater, fix, judge.AverageLimit(a.System, plan.Target.Name, plan.Allowed))
	}
	if goal := cmp.Or(plan.Windows, plan.Goal); d == nil && goal != nil {
		fix.Value = &goal.After
		d = a.doubtAfter(ctx, rater, fix, goal.Requirement)
	}
	if d != nil {
		leaveUndecided(plan, d)
	}
}

func leaveUndecided(plan *model.Plan, d *judge.Doubt) {
	plan.Reached = false
	plan.Undecided = d.Reason
	plan.Help = d.Help
}

// doubtAfter returns why q would be undecided after a fix whose predicted result meets it, or nil.
func (a *Analyzer) doubtAfter(ctx context.Context, rater *answer.Rater, fix model.Improvement, q *model.Requirement) *judge.Doubt {
	edited := a.System
	if rater != nil {
		edited = cmp.Or(rater.Load(fix.Edits), edited)
	}
	q, value := a.predicted(fix, q)
	moved := judge.Retargeted(q, a.System, edited)
	if moved == nil {
		return nil
	}
	verdicts := []model.Verdict{{Requirement: moved, Status: model.Pass, Value: value}}
	a.engines().Support(ctx, edited, verdicts, answer.DecideOptions{Effort: answer.Limited})
	return judge.DoubtOfFix(edited, verdicts[0])
}
