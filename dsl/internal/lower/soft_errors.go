package lower

import (
	"maps"
	"slices"

	"nines/model"
)

// This file finds the error of the time for which a target is degraded. It comes from the soft dependencies.

// listSoftTargets makes a target of each soft dependency that is none, such as a pool. The passes then
// estimate its error like that of any other. The system must have all its own targets.
func (l *Graph) listSoftTargets() {
	isListed := map[int]bool{}
	for _, t := range l.sys.Targets {
		isListed[t.Node] = true
	}
	for i := range l.sys.Nodes {
		for _, used := range l.sys.Nodes[i].Uses {
			if !isListed[used] {
				isListed[used] = true
				l.softTargets = append(l.softTargets, model.Target{Node: used, Pos: l.sys.Nodes[i].Pos})
			}
		}
	}
}

// markable yields the targets of the system, and then those of listSoftTargets, with their indexes for Graph.target.
func (l *Graph) markable(yield func(int, *model.Target) bool) {
	for i := range len(l.sys.Targets) + len(l.softTargets) {
		if !yield(i, l.target(i)) {
			return
		}
	}
}

func (l *Graph) isSoft(target int) bool { return target >= len(l.sys.Targets) }

func (l *Graph) target(i int) *model.Target {
	if l.isSoft(i) {
		return &l.softTargets[i-len(l.sys.Targets)]
	}
	return &l.sys.Targets[i]
}

// markSoftCallers passes the errors of the targets on to their soft callers. It does the same for each shortcut without an
// estimate of its error, whose node need not belong to any target.
func (l *Graph) markSoftCallers() {
	errors := map[int]model.SoftError{} // by node
	for _, t := range l.markable {
		e := model.SoftError{Why: t.Approximation, Known: t.Error.Known, Time: t.Error.Added.Time + t.Error.Omitted.Time}
		if t.Approximates(model.TimeUp) && (!e.Known || e.Time > 0) {
			errors[t.Node] = e
		}
	}
	for _, taken := range l.Taken {
		if cases := shortcuts[taken.Shortcut]; cases.best > estimated || cases.worst == unknown {
			errors[taken.Node] = model.SoftError{Why: taken.Why()}
		}
	}
	// Copies are fully healthy if all that get requests are, however these are divided.
	maps.DeleteFunc(errors, func(_ int, e model.SoftError) bool { return e.Why == model.UnevenRoutes })
	if len(errors) == 0 {
		return
	}
	nodes := slices.Sorted(maps.Keys(errors))
	for i := range l.sys.Targets {
		t := &l.sys.Targets[i]
		var used []int
		for node, isBelow := range l.sys.Below(t.Node) {
			if isBelow {
				used = append(used, l.sys.Nodes[node].Uses...)
			}
		}
		isUsed := l.sys.Below(used...)
		for node, isBelow := range isUsed {
			if isBelow { // A later pass may have put a copy in its place.
				isUsed[l.sys.Original(node)] = true
			}
		}
		for _, node := range nodes {
			if !isUsed[node] {
				continue
			}
			e := errors[node]
			if earlier := t.DegradedBy; earlier != nil {
				e.Known = e.Known && earlier.Known
				e.Time += earlier.Time
			}
			t.DegradedBy = &e
		}
	}
}
