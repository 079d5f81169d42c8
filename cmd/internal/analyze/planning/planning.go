// Package planning takes a model to the plan that `nines improve`, the report and the watch page show. [Improve] has
// all the steps:
//
//  1. Propose: package improve finds a plan for each goal, which is a limit on the downtime or the outages of one
//     service (goals.go, propose.go). Only these searches rank changes by their price.
//  2. Complete: package reach starts from the steps of those proposals. It adds what the other requirements need, drops
//     what none needs, and confirms the result with the verdicts of `nines check` (complete.go).
//  3. Rate: each change gets its price and its effect on the missed goals (rate.go).
//
// The result of step 2 is the whole plan. If there is one, it alone is shown and saved (save.go). Otherwise the proposals
// are, with remarks on the requirements that they ignore (remarks.go).
package planning

import (
	"context"
	"errors"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/analyze/improve"
	"nines/cmd/internal/input/compiled"
	"nines/cmd/internal/words/failure"
	"nines/cmd/internal/words/summary"
	"nines/dsl/edit"
	"nines/model"
)

// A Result holds what Improve has found.
type Result struct {
	// Status says whether the plan is a success in the scope that was asked for. Only model.Fail rules out saving it.
	Status      model.Status
	Interrupted bool // the search is incomplete, and Status is model.Fail

	Whole     *summary.WholePlan // nil if the scope is EachGoal, or if there is a Shortfall
	Shortfall summary.Shortfall

	Plans []model.Plan // the proposals

	// Further has the proposals that are only advice, such as that for a service beside the model's system. They have no
	// effect on Status.
	Further []model.Plan

	Notes    []model.Diagnostic
	Deciding *summary.DecidingParam // see Options.Deciding

	scope    Scope
	headline []string        // the services that a message names first
	model    *compiled.Model // the model before any change
	text     *edit.Text      // its source, to which the edits of a plan apply
}

// A planner holds the state of one call of Improve.
type planner struct {
	Result
	analysis *analyze.Analyzer
	opts     Options
	rater    *answer.Rater
	search   improve.Options // for the proposals
	goals    []goal
}

// Improve finds the plan for the model of a. It returns an error if the model is not in the nines language, if the
// options do not fit the model, or if there is nothing to aim for. It also does so if the measure of a goal is unknown, as
// the availability is for a service that is never repaired, unless a whole plan can do without it.
func Improve(ctx context.Context, a *analyze.Analyzer, opts Options) (*Result, error) {
	p, err := newPlanner(ctx, a, opts)
	if err != nil {
		return nil, err
	}
	err = p.propose(ctx)
	if opts.Scope != EachGoal && !p.Interrupted && (err == nil || failure.IsNoResult(err)) {
		err = p.complete(ctx, err)
	}
	switch {
	case err != nil:
		return nil, err
	case p.Interrupted:
		p.Status = model.Fail
		return &p.Result, nil
	}
	if p.Whole == nil || opts.Proposals {
		p.remarkOnProposals(ctx)
	}
	if p.Whole != nil {
		p.rate(ctx)
	}
	return &p.Result, nil
}

func newPlanner(ctx context.Context, a *analyze.Analyzer, opts Options) (*planner, error) {
	if a.Source == nil {
		return nil, compiled.NotEditable(a.Paths[0])
	}
	if err := checkKeep(a, opts.Keep); err != nil {
		return nil, err
	}
	p := &planner{analysis: a, opts: opts, goals: goalsOf(ctx, a, opts)}
	if p.goals == nil && (opts.Scope == EachGoal || a.Requirements() == nil) {
		return nil, noGoalError(ctx, a, opts.Scope)
	}
	p.Result = Result{scope: opts.Scope, headline: a.Headline(), model: a.Model, text: a.Editable(ctx)}
	softenings, err := softeningFixes(p.text, opts.Soften)
	if err != nil {
		return nil, err
	}
	p.search = a.SearchOptions(p.text, improve.Options{
		Keep:   opts.Keep,
		Soften: softenings,
		Fewest: opts.Fewest,
		Tried:  a.Progress().Tried,
	})
	p.rater = p.search.Rater
	return p, nil
}

// ErrLong means that a quick search for a plan would take too long.
var ErrLong = improve.ErrLong

// NextNine returns a plan that takes a service or system to its next nine, for a model that misses no requirement. If
// quick is set, the search takes about a second or fails with ErrLong. The plan is nil if the downtime is unknown. The
// model must have a source.
func NextNine(ctx context.Context, a *analyze.Analyzer, name string, quick bool) (*model.Plan, error) {
	search := a.SearchOptions(a.Editable(ctx), improve.Options{Next: true, Quick: quick})
	plan, err := improve.Find(ctx, name, search)
	switch {
	case errors.Is(err, improve.ErrUnknown):
		return nil, nil
	case answer.IsLimit(err):
		return nil, ErrLong
	case err != nil:
		return nil, err
	}
	a.FinishPlan(search.Rater, plan)
	return plan, nil
}
