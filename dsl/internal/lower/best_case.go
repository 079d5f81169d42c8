package lower

import (
	"maps"
	"slices"

	"nines/model"
)

// BestCases returns the best cases for the targets whose error is unknown, unless the system is that case already. The
// nodes of the shortcuts fail no request in them, so they can only show that a requirement is missed for other reasons.
// All passes must have run.
//
// A service that sends too many requests to a single capacity gets no fewer answers than it should. That capacity keeps
// its load for the targets that reach it only through this service. Two capacities would both reject the same excess.
func (l *Graph) BestCases() (cases []model.Case) {
	withoutSole := slices.Clone(l.Taken)
	isHarmed := map[int]bool{}
	for _, e := range l.soleCapacities {
		isThere := func(t Taken) bool { return t.Node == e.Callee }
		if others := slices.DeleteFunc(slices.Clone(withoutSole), isThere); len(others) == len(withoutSole)-1 {
			withoutSole = others
			isCapacity := func(node int) bool { return l.sys.Original(node) == l.sys.Original(e.Callee) }
			maps.Copy(isHarmed, l.affectedBy(isCapacity, e.Service))
		}
	}
	add := func(taken []Taken, forHarmed bool) {
		var targets []int
		for i, t := range l.sys.Targets {
			if t.Approximated && !t.Error.Known && isHarmed[t.Node] == forHarmed {
				targets = append(targets, i)
			}
		}
		if targets == nil {
			return
		}
		if best := l.bestCase(taken); best != nil {
			cases = append(cases, model.Case{System: best, Targets: targets})
		}
	}
	add(withoutSole, false)
	add(l.Taken, true)
	return cases
}

// bestCase returns the best case of the given shortcuts, or nil if none of them needs one.
func (l *Graph) bestCase(all []Taken) *model.System {
	var relieved []int
	isFlawless := map[int]bool{} // by original node
	losesNothing := false
	for _, taken := range all {
		switch best := shortcuts[taken.Shortcut].best; {
		case best <= recompiled || taken.Node == model.None:
			continue
		case taken.Shortcut == averagedTimeouts || taken.Shortcut == averagedErrors:
			losesNothing = true
		case best != unloaded:
			isFlawless[l.sys.Original(taken.Node)] = true
		}
		relieved = append(relieved, taken.Node)
	}
	if relieved == nil {
		return nil
	}
	best := *l.sys
	best.Targets = slices.Clone(best.Targets)
	best.Nodes = append(slices.Clone(best.Nodes), model.NewNode(model.Series))
	replaced := func(node int) int {
		if isFlawless[l.sys.Original(node)] {
			return len(best.Nodes) - 1
		}
		return node
	}
	isUnloaded := l.loadsTouchedBy(relieved)
	for node := range l.sys.Nodes {
		n := &best.Nodes[node]
		n.Children = slices.Clone(n.Children)
		n.Uses = slices.Clone(n.Uses)
		for _, nodes := range DependencyLists(n) {
			for i, child := range nodes {
				nodes[i] = replaced(child)
			}
		}
		if isUnloaded[l.sys.Original(node)] {
			n.Loads = nil
		}
		if losesNothing && n.Call != nil {
			n.Call = withoutLosses(*n.Call)
		}
	}
	for i := range best.Targets {
		best.Targets[i].Node = replaced(best.Targets[i].Node)
	}
	removeEmptyStandbys(&best)
	return &best
}

// removeEmptyStandbys replaces each standby that has no parts left by a gate. The solver finds the state of a standby
// through its parts, and without any it never fails over.
func removeEmptyStandbys(sys *model.System) {
	hard := sys.Hard()
	for node, n := range sys.Nodes {
		if n.Kind != model.Standby || len(hard.Inside(node)) > 0 {
			continue
		}
		members := n.Children
		if n.IsRoute() {
			members = members[:1]
		}
		sys.Nodes[node] = KOfN(1, members)
		sys.Nodes[node].Pos = n.Pos
	}
}

// loadsTouchedBy returns, by original node, the capacities that are below the given nodes, or whose load depends on one
// of these. They must lose their loads together, because a capacity shields what lies behind it.
func (l *Graph) loadsTouchedBy(nodes []int) map[int]bool {
	touched := map[int]bool{}
	for node, isBelow := range l.sys.Below(nodes...) {
		if isBelow && (l.hasCapacity(node) || slices.Contains(nodes, node)) {
			touched[l.sys.Original(node)] = true
		}
	}
	for node := range l.affectedBy(func(node int) bool { return touched[l.sys.Original(node)] }) {
		touched[l.sys.Original(node)] = true
	}
	return touched
}

// withoutLosses returns call without its errors and late answers.
func withoutLosses(call model.Call) *model.Call {
	for _, loss := range []*model.Prob{&call.Late, &call.Errors} {
		if *loss != (model.Prob{}) {
			*loss = model.ProbOf(0)
		}
	}
	return &call
}
