package analyze

import (
	"context"
	"slices"

	"nines/cmd/internal/analyze/answer"
	"nines/model"
)

// Availabilities returns the steady state of the targets and the named redundant groups whose nodes are wanted, apart
// from the targets in except. Groups get little effort, and are left out if that is not enough.
func (a *Analyzer) Availabilities(ctx context.Context, wanted []bool, except []string) ([]model.Result, error) {
	ofGroups := []model.Measure{model.Availability, model.PointAvailability}
	return a.ofBlocks(ctx, Question{LongRun: true, At: a.At}, ofGroups, wanted, except)
}

// Reliabilities is like Availabilities for the reliability over a period. It returns none if that reaches a limit.
func (a *Analyzer) Reliabilities(ctx context.Context, wanted []bool, period float64) ([]model.Result, error) {
	q := Question{Measures: []model.Measure{model.Reliability}, At: period}
	results, err := a.ofBlocks(ctx, q, q.Measures, wanted, nil)
	if IsLimit(err) && ctx.Err() == nil {
		return nil, nil
	}
	return results, err
}

// OwnFailure returns answer.OwnFailure for each part.
func OwnFailure(sys *model.System, period float64) func(part int) (chance float64, known bool) {
	return func(part int) (float64, bool) { return answer.OwnFailure(sys, part, period) }
}

// ofBlocks answers a question for Availabilities and Reliabilities. Groups get only the given measures.
func (a *Analyzer) ofBlocks(
	ctx context.Context, question Question, ofGroups []model.Measure, wanted []bool, except []string,
) (results []model.Result, err error) {
	about := func(targets []model.Target) Question {
		q := question
		for _, t := range targets {
			if wanted[t.Node] && !slices.Contains(except, t.Name) {
				q.Targets = append(q.Targets, t.Name)
			}
		}
		return q
	}
	if q := about(a.System.Targets); q.Targets != nil {
		found, err := a.Results(ctx, q)
		if err != nil {
			return nil, err
		}
		results = found.Results
	}
	groups := groupTargets(a.System)
	q := about(groups)
	if q.Targets == nil {
		return results, nil
	}
	q.Measures = ofGroups
	sys := *a.System
	sys.Targets = slices.Concat(sys.Targets, groups)
	found, err := a.engines().For(answer.Groups).Evaluate(ctx, &sys, q)
	if IsLimit(err) && ctx.Err() == nil {
		return results, nil
	} else if err != nil {
		return nil, err
	}
	a.release(outputs{results: found.Results})
	return append(results, found.Results...), nil
}

// groupTargets returns a target for each declared group that has none. The compiler records its approximations only for
// targets, so a group takes over those of its callers.
func groupTargets(sys *model.System) []model.Target {
	isTarget := map[string]bool{}
	for _, t := range sys.Targets {
		isTarget[t.Name] = true
	}
	var groups []model.Target
	for node := range sys.Nodes {
		n := &sys.Nodes[node]
		isDeclared := n.Name != "" && model.ParseName(n.Name).Declared == n.Name && !n.IsRoute()
		if !n.Kind.IsGroup() || !isDeclared || isTarget[n.Name] || sys.Original(node) != node {
			continue
		}
		isTarget[n.Name] = true
		// A group with clauses of its own, such as `fails`, is wrapped in a service.
		isWhole := func(outer model.Node) bool { return outer.Kind == model.Service && outer.Name == n.Name }
		t := model.Target{Name: n.Name, Title: n.Title, Kind: model.SystemTarget, Node: node, Pos: n.Pos}
		if whole := slices.IndexFunc(sys.Nodes, isWhole); whole >= 0 {
			t.Node = whole
		}
		groups = append(groups, t)
	}
	for _, caller := range sys.Targets {
		if !caller.Approximates(model.Availability) {
			continue
		}
		below := sys.Below(caller.Node)
		for i := range groups {
			if below[groups[i].Node] {
				groups[i].Approximate(caller.Approximation, false /* pessimistic */)
			}
		}
	}
	return groups
}
