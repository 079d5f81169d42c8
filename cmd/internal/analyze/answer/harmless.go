package answer

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"slices"

	"nines/cmd/internal/judge"
	"nines/model"
	"nines/model/dist"
)

// Components that fail often and do no harm, such as a dozen pods that restart daily, can use up the events of a
// simulation. This file removes their failures, so that the events go to the outages that an estimate is about.
//
// The solver says what is harmless. It may be wrong about a standby of services, so the results of the standby's members
// must not change either.

// The largest relative changes of a result that count as no harm.
const (
	harmlessToChecks  = negligible / 4 // in a cross-check
	harmlessToResults = 1e-5           // in a simulation whose values are reported
)

// busyKindShare is the share of all failures from which a kind of component is worth removing.
const busyKindShare = 0.3

// forFailovers returns the system in which to simulate the named targets. If each depends on a standby of services, that
// is sys without its harmless failures. It is the same for all such targets, so that every command gets the same values.
func forFailovers(ctx context.Context, sys *model.System, names []string) *model.System {
	var failingOver []string
	for _, t := range sys.Targets {
		if standbyMembers(sys, t.Node) != nil {
			failingOver = append(failingOver, t.Name)
		}
	}
	if !maySolve(ctx) || slices.ContainsFunc(names, func(name string) bool { return !slices.Contains(failingOver, name) }) {
		return sys
	}
	return withoutHarmlessFailures(ctx, sys, failingOver, harmlessToResults)
}

// withoutHarmlessFailures returns a copy of sys in which the busiest kinds of component never fail, as long as that changes
// no long-run average of the named targets by more than the given share. It returns sys itself if there is no such kind.
func withoutHarmlessFailures(ctx context.Context, sys *model.System, names []string, share float64) *model.System {
	kind := busiestKind(sys)
	if kind == "" || judge.HasUnrepaired(sys) { // The steady state then says nothing about a mission.
		return sys
	}
	before := solveWithMembers(ctx, sys, names)
	for before != nil && kind != "" {
		trial := withoutFailuresOf(sys, kind)
		if !hasSameValues(before, solveWithMembers(ctx, trial, names), share) {
			break
		}
		sys = trial
		kind = busiestKind(sys)
	}
	return sys
}

// standbyMembers returns the members of the standbys of services that node depends on.
func standbyMembers(sys *model.System, node int) (members []int) {
	for below, isBelow := range sys.Below(node) {
		if isBelow && sys.Stacked(below) {
			members = append(members, sys.Nodes[below].Children...)
		}
	}
	return members
}

// solveWithMembers returns the long-run averages of the named targets and of their standbyMembers, or nil if the solver
// lacks the outages of any of them.
func solveWithMembers(ctx context.Context, sys *model.System, names []string) []model.Result {
	extended := *sys
	extended.Targets = slices.Clone(sys.Targets)
	q := Question{Targets: slices.Clone(names), LongRun: true}
	for _, t := range sys.Targets {
		if !slices.Contains(names, t.Name) {
			continue
		}
		for _, member := range standbyMembers(sys, t.Node) {
			if name := fmt.Sprint("member ", member); !slices.Contains(q.Targets, name) {
				extended.Targets = append(extended.Targets, model.Target{Name: name, Kind: model.SystemTarget, Node: member})
				q.Targets = append(q.Targets, name)
			}
		}
	}
	results, _, err := Engines{}.For(crossCheck).solveTargets(ctx, &extended, q)
	lacksOutages := func(r model.Result) bool {
		_, known := r.Find(model.Outages)
		return !known
	}
	if err != nil || slices.ContainsFunc(results, lacksOutages) {
		return nil
	}
	return results
}

// hasSameValues reports whether after has each value of before, to within a share of that value.
func hasSameValues(before, after []model.Result, share float64) bool {
	if after == nil {
		return false
	}
	for i := range before {
		for _, was := range before[i].Values {
			v, known := after[i].Find(was.Measure)
			if was.Measure.NearOne() {
				v, was = v.Not(), was.Not()
			}
			if !known || math.Abs(v.Value-was.Value) > share*was.Value {
				return false
			}
		}
	}
	return true
}

// practicallyNever is the mean time to failure, in seconds, of a component whose failures are removed. It keeps its
// failure modes, because shocks refer to them.
const practicallyNever = 1e40

// busiestKind returns the name of the declaration whose components fail most often in total. It returns "" if they have
// less than busyKindShare of all failures.
func busiestKind(sys *model.System) string {
	rates := map[string]float64{}
	total := 0.0
	for i := range sys.Parts {
		p := &sys.Parts[i]
		for _, m := range p.Modes {
			if !failsByItself(m) {
				continue
			}
			total += 1 / m.Every.Mean()
			if mayBeHarmless(p) {
				rates[p.Template] += 1 / m.Every.Mean()
			}
		}
	}
	kinds := slices.Sorted(maps.Keys(rates))
	slices.SortStableFunc(kinds, func(a, b string) int { return cmp.Compare(rates[b], rates[a]) })
	if kinds == nil || rates[kinds[0]] < busyKindShare*total {
		return ""
	}
	return kinds[0]
}

// mayBeHarmless reports whether p is a component all of whose harm shows in long-run averages. Lost data does not, and
// neither does aging, with which replicas that start new wear out together.
func mayBeHarmless(p *model.Part) bool {
	losesData := slices.ContainsFunc(p.Modes, func(m model.Mode) bool { return m.Loses.P > 0 })
	return p.Kind == model.Component && p.Modes != nil && !losesData && !p.Ages()
}

func failsByItself(m model.Mode) bool { return m.Every.Mean() > 0 && m.Every.Mean() < practicallyNever }

// withoutFailuresOf returns a copy of sys in which the components of one declaration do not fail by themselves.
func withoutFailuresOf(sys *model.System, kind string) *model.System {
	edited := *sys
	edited.Parts = slices.Clone(sys.Parts)
	for i := range edited.Parts {
		p := &edited.Parts[i]
		if !mayBeHarmless(p) || p.Template != kind {
			continue
		}
		p.Modes = slices.Clone(p.Modes)
		for k, m := range p.Modes {
			if failsByItself(m) {
				p.Modes[k].Every = dist.Exponential{MeanTime: practicallyNever}
			}
		}
		p.Automaton = model.NewAutomaton(p.Modes)
	}
	return &edited
}
