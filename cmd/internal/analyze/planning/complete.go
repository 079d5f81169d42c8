package planning

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/analyze/improve"
	"nines/cmd/internal/analyze/reach"
	"nines/cmd/internal/judge"
	"nines/cmd/internal/words/failure"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/summary"
	"nines/dsl/edit"
	"nines/model"
)

// This file turns the proposals into one plan for all requirements.

var errInvalidRequirement = failure.Invalid("Run `nines check` to see it.",
	"No plan can meet all requirements, because one has an error.")

// complete sets p.Whole, and p.Status by it. If there is no such plan, and the proposals may take its place, it sets
// p.Shortfall instead. unknown is the reason why some goal has no proposal, or nil.
func (p *planner) complete(ctx context.Context, unknown error) error {
	mayFallBack := p.opts.Scope == Reachable && unknown == nil && p.Plans != nil
	if _, several := p.onlyProposal(); several != nil && p.opts.NeedsOne {
		mayFallBack = false
	}
	if _, hasErrors := analyze.CheckDiagnostics(p.model); hasErrors {
		if mayFallBack {
			p.Shortfall = summary.InvalidRequirement
			return nil
		}
		if p.opts.Scope == Reachable && unknown != nil {
			return unknown
		}
		return errInvalidRequirement
	}
	limited := ctx
	if mayFallBack { // The proposals must not be lost to a timeout.
		half, cancel := answer.HalfTime(ctx)
		defer cancel()
		limited = half
	}
	search := p.reachOptions(limited)
	if unknown == nil {
		search.Essential = lists.Filter(search.Wanted, p.isProposedFor)
	}
	whole, err := p.findWhole(limited, search)
	if err != nil && mayFallBack {
		p.Shortfall = summary.Unfinished
		p.Interrupted = ctx.Err() != nil
		return nil
	}
	if err != nil {
		return err
	}
	status := p.statusOf(whole, search.Essential)
	switch {
	case status == model.Fail && p.opts.Scope == Reachable && unknown != nil:
		return unknown
	case status == model.Fail && mayFallBack && p.Status != model.Fail:
		p.Shortfall = summary.NoJointPlan
		return nil
	}
	whole.MeetsGoals = status != model.Fail
	p.Whole = whole
	p.Status = status
	return nil
}

// isProposedFor reports whether q is the goal of one of r.Plans.
func (r *Result) isProposedFor(q *model.Requirement) bool {
	return slices.ContainsFunc(r.Plans, func(plan model.Plan) bool { return isGoalOf(&plan, r.model.System, q) })
}

// isGoalOf reports whether a plan aims for q, a requirement of sys.
func isGoalOf(plan *model.Plan, sys *model.System, q *model.Requirement) bool {
	if goal := cmp.Or(plan.Goal, plan.Windows); goal != nil && goal.Requirement == q {
		return true
	}
	limitsAverage := !math.IsInf(improve.Allowed(sys, q), 1)
	return limitsAverage && plan.Goal == nil && plan.Target.Name == sys.Targets[q.Target].Name
}

// findWhole runs the search. If that is stopped, or fails where the proposals succeed, their steps are the plan.
func (p *planner) findWhole(ctx context.Context, search reach.Options) (whole *summary.WholePlan, err error) {
	p.analysis.Progress().Begin("looking for a plan that meets all requirements")
	fails := func(whole *summary.WholePlan) bool { return p.statusOf(whole, search.Essential) == model.Fail }
	if search.Before == nil {
		if _, search.Before, err = search.Check(ctx, nil); err != nil {
			return nil, err
		}
	}
	whole, err = reach.Find(ctx, search)
	switch {
	case errors.Is(err, improve.ErrLong):
		if whole, err = reach.Try(ctx, search, p.proposedFixes(breaksNothing)); err == nil {
			whole.IsStopped = true
		}
	case err == nil && search.Start != nil && p.Status != model.Fail && fails(whole):
		if proposed, err := reach.Try(ctx, search, search.Start); err == nil && !fails(proposed) {
			whole = proposed
		}
	}
	if err != nil {
		return nil, err
	}
	described := model.Plan{Steps: whole.Steps()}
	p.analysis.DescribeSteps(search.Rater, &described)
	for i, step := range described.Steps {
		whole.Changes[i].Step = step
	}
	return whole, nil
}

func (p *planner) reachOptions(ctx context.Context) reach.Options {
	search := p.analysis.ReachOptions(ctx)
	search.Before = p.opts.Verdicts
	search.Start = p.proposedFixes(judge.SeemsReached)
	search.Offered = append(scenariosWithSameMission(search.Text), p.search.Soften...)
	search.Failover = p.opts.Failover
	search.Keep = p.opts.Keep
	search.Fewest = p.opts.Fewest
	search.NeedsAll = p.opts.Scope == All
	if p.opts.Quick {
		search.Budget = reach.QuickWork
	}
	return search
}

// proposedFixes returns the steps of some of the proposals.
func (r *Result) proposedFixes(isChosen func(*model.Plan) bool) (fixes []model.Improvement) {
	for _, plan := range lists.Filter(r.proposals(), isChosen) {
		for _, step := range plan.Steps {
			fixes = append(fixes, step.Improvement)
		}
	}
	return fixes
}

func breaksNothing(plan *model.Plan) bool { return plan.Breaks == nil }

// scenariosWithSameMission returns the scenarios that leave the mission time, which is part of the requirements.
func scenariosWithSameMission(text *edit.Text) []model.Improvement {
	return lists.Filter(text.Scenarios(), func(scenario model.Improvement) bool {
		adopted := text.Load(scenario.Edits)
		return adopted != nil && adopted.Mission == text.Load(nil).Mission
	})
}

// statusOf returns whether a whole plan is a success in the scope of the options. essential has the goals of the proposals.
func (p *planner) statusOf(whole *summary.WholePlan, essential []*model.Requirement) model.Status {
	if whole.Status == model.Pass || p.opts.Scope == All || essential == nil || whole.LowersRates() {
		return whole.Status
	}
	status := model.Pass
	for i, before := range whole.Before {
		isEssential := slices.Contains(essential, before.Requirement)
		switch after := whole.After[i].Status; {
		case after == model.Fail && (isEssential || before.Status == model.Pass):
			return model.Fail
		case after == model.Undecided && isEssential && p.statusOfProposals() != model.Pass:
			status = model.Undecided
		}
	}
	return status
}
