package analyze

import (
	"context"
	"slices"

	"nines/cmd/internal/judge"
	"nines/model"
)

// Availabilities returns the steady state of the targets and the named redundant groups whose nodes are wanted, apart
// from the targets in except. It prefers the results that a remembers.
func (a *Analyzer) Availabilities(ctx context.Context, wanted []bool, except []string) ([]model.Result, error) {
	sys := *a.System
	sys.Targets = slices.Concat(sys.Targets, groupTargets(a.System))
	known := a.mergedResults()
	a.release(outputs{results: known})
	var results []model.Result
	var lacking []string
	for _, t := range sys.Targets {
		if !wanted[t.Node] || slices.Contains(except, t.Name) {
			continue
		}
		if r := judge.ResultOf(known, t.Name); r != nil {
			results = append(results, *r)
		} else {
			lacking = append(lacking, t.Name)
		}
	}
	if lacking == nil {
		return results, nil
	}
	extended := *a.Model
	extended.System = &sys
	withGroups := &Analyzer{Model: &extended, Options: a.Options}
	measures := []model.Measure{model.Availability, model.PointAvailability}
	found, err := withGroups.Results(ctx, Question{Targets: lacking, Measures: measures, LongRun: true})
	if err != nil {
		return nil, err
	}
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
		t := model.Target{Name: n.Name, Title: n.Title, Kind: "system", Node: node, Pos: n.Pos}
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
