package answer

import (
	"context"
	"slices"

	"nines/cmd/internal/judge"
	"nines/model"
)

// This file calculates results and verdicts in the cases of a model; see model.Case. Package judge combines them.

// EvaluateCases sets the Cases of those results of sys whose targets have any. q is the question that the results answer.
// A case that cannot be calculated gets a result without values. maySimulate allows more than the solver.
func (e Engines) EvaluateCases(ctx context.Context, sys *model.System, results []model.Result, q Question, maySimulate bool) {
	q = Question{Measures: q.Measures, At: q.At, DataPeriod: q.DataPeriod, LongRun: q.LongRun, Brief: q.Brief, Until: q.Until}
	var open []*model.Result
	for i := range results {
		if r := &results[i]; r.Target.HasCases() && r.Cases == nil {
			open = append(open, r)
		}
	}
	for _, c := range sys.Cases {
		var selected []*model.Result
		q.Targets = nil
		for _, r := range open {
			if slices.ContainsFunc(c.Targets, func(t int) bool { return sys.Targets[t].Name == r.Target.Name }) {
				selected = append(selected, r)
				q.Targets = append(q.Targets, r.Target.Name)
			}
		}
		var found []model.Result
		switch {
		case selected == nil || c.System == nil:
		case maySimulate:
			if a, err := e.Evaluate(ctx, systemOf(c, sys), q); err == nil {
				found = a.Results
			}
		default:
			found, _, _ = e.Solve(ctx, systemOf(c, sys), q)
		}
		for _, r := range selected {
			inCase := model.Result{Target: r.Target}
			if known := judge.ResultOf(found, r.Target.Name); known != nil {
				inCase = *known
			}
			r.Cases = append(r.Cases, inCase)
		}
	}
}

// DecideCases sets InCases for those verdicts on sys whose targets have cases. opts are those of the verdicts.
func (e Engines) DecideCases(ctx context.Context, sys *model.System, verdicts []model.Verdict, opts DecideOptions) {
	known := opts.Known
	opts.Evaluate = nil
	opts.Risks = nil
	for k, c := range sys.Cases {
		var selected []*model.Verdict
		var requirements []*model.Requirement
		opts.Known = nil
		for i := range verdicts {
			v := &verdicts[i]
			target := v.Requirement.Target
			if !slices.Contains(c.Targets, target) || v.Status == model.Undecided && v.Value == nil {
				continue
			}
			if c.System == nil {
				v.InCases = append(v.InCases, model.Verdict{Requirement: v.Requirement, Status: model.Undecided})
				continue
			}
			selected = append(selected, v)
			requirements = append(requirements, inCase(v.Requirement, sys, c.System))
			earlier := model.System{Cases: sys.Cases[:k]}
			if r := judge.ResultOf(known, sys.Targets[target].Name); r != nil && r.Cases != nil {
				opts.Known = append(opts.Known, r.Cases[len(earlier.CasesOf(target))])
			}
		}
		if selected == nil {
			continue
		}
		d := e.newDecider(systemOf(c, sys), requirements, opts)
		_, _ = d.decideAll(ctx) // After an error, the verdicts are undecided.
		for i, v := range selected {
			v.InCases = append(v.InCases, e.settled(ctx, d.sys, d.Verdicts[i]))
		}
	}
}

// systemOf returns the system of c, a case of sys, with what a command may have changed in sys after loading it.
func systemOf(c model.Case, sys *model.System) *model.System {
	other := *c.System
	other.Mission = sys.Mission
	other.MissionStated = sys.MissionStated
	other.Targets = slices.Clone(other.Targets)
	for _, i := range c.Targets {
		other.Targets[i].Hours = sys.Targets[i].Hours
	}
	return &other
}

// inCase returns q, a requirement on sys, for a case of sys. It may be one that the model does not state.
func inCase(q *model.Requirement, sys, other *model.System) *model.Requirement {
	for i := range min(len(sys.Requirements), len(other.Requirements)) {
		if stated := &sys.Requirements[i]; stated.Pos == q.Pos && stated.Target == q.Target && stated.Text == q.Text {
			moved := *q
			moved.Survives = other.Requirements[i].Survives
			moved.Latency = other.Requirements[i].Latency
			return &moved
		}
	}
	return q
}
