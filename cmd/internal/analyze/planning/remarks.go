package planning

import (
	"context"
	"math"
	"slices"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/analyze/improve"
	"nines/cmd/internal/judge"
	"nines/model"
)

// This file says what the proposals mean for the requirements that they do not aim for.

// remarkOnProposals adds those remarks, and the share of missed windows of each proposal.
func (p *planner) remarkOnProposals(ctx context.Context) {
	var windowMisses []func() *model.Value
	for _, plan := range p.proposals() {
		windowMisses = append(windowMisses, p.startWindowMiss(ctx, *plan))
	}
	if p.Whole == nil { // That plan aims for every requirement.
		p.Notes = p.windowNotes(ctx)
	}
	p.addOtherRequirements(ctx)
	for i, plan := range p.proposals() {
		plan.WindowMiss = windowMisses[i]()
	}
}

// addOtherRequirements records in each plan the requirements without a plan that it leaves missed, or meets as well. Those
// on the windows of its own service have notes instead.
func (p *planner) addOtherRequirements(ctx context.Context) {
	selected := p.analysis.Requirements()
	isOther := func(q *model.Requirement) bool {
		name := p.model.System.Targets[q.Target].Name
		allowed := improve.Allowed(p.model.System, q)
		coversIt := func(plan model.Plan) bool {
			if plan.Goal != nil {
				return plan.Goal.Requirement == q
			}
			return plan.Target.Name == name && (answer.IsWindowed(q) || plan.Allowed <= allowed && !math.IsInf(allowed, 1))
		}
		return slices.Contains(selected, q) && !slices.ContainsFunc(p.Plans, coversIt)
	}
	// The written file has the steps of another plan, if this one has none.
	anySteps := slices.ContainsFunc(p.Plans, func(plan model.Plan) bool { return judge.SeemsReached(&plan) && plan.Steps != nil })
	for _, plan := range p.proposals() {
		isNotItsGoal := func(q *model.Requirement) bool { return isOther(q) && (plan.Goal == nil || plan.Goal.Requirement != q) }
		if plan.Steps != nil || !anySteps {
			plan.StillMissed = improve.Missed(ctx, p.rater, plan.Edits(), isNotItsGoal, p.analysis.StaysMissed(ctx, plan))
		}
		if plan.Steps != nil && plan.Reached && p.analysis.IsQuick() {
			half, cancel := answer.HalfTime(ctx)
			plan.AlsoMet = improve.Fixed(half, p.rater, plan.Edits(), isNotItsGoal)
			cancel()
		}
	}
}

// windowNotes returns notes on the requirements for a share of good windows that the plans do not aim for. For example,
// a plan for an average that the user has chosen ignores `in 30d with 95%`.
func (p *planner) windowNotes(ctx context.Context) []model.Diagnostic {
	var notes []model.Diagnostic
	for _, plan := range p.proposals() {
		if sys := p.rater.Load(plan.Edits()); sys != nil && plan.Goal == nil {
			notes = append(notes, improve.WindowNotes(ctx, p.rater.Engines, sys, plan)...)
		}
	}
	return notes
}

// startWindowMiss starts to simulate the share of missed windows of a plan, and returns a function that waits for it. It
// is nil unless the plan aims at the average alone.
func (p *planner) startWindowMiss(ctx context.Context, plan model.Plan) (wait func() *model.Value) {
	sys := p.rater.Load(plan.Edits())
	return analyze.InBackground(ctx, p.analysis.Workers, func() *model.Value {
		if plan.Windows != nil || plan.Goal != nil || sys == nil {
			return nil
		}
		return p.rater.Engines.PlanWindowMiss(ctx, sys, &plan)
	})
}
