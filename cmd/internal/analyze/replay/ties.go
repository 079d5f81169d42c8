package replay

import (
	"slices"

	"nines/model"
)

// This file finds out whether the model lets two names from the fault log fail together, for example because they
// share a failure domain.

// withDependencies returns the nodes that some nodes depend on, directly or not, including those nodes themselves.
func withDependencies(sys *model.System, nodes ...int) map[int]bool {
	found := map[int]bool{}
	for todo := slices.Clone(nodes); len(todo) > 0; {
		node := todo[len(todo)-1]
		todo = todo[:len(todo)-1]
		if !found[node] {
			found[node] = true
			todo = append(todo, sys.Dependencies(node)...)
		}
	}
	return found
}

// callers returns the subjects that depend on the replayed service. Their faults can be effects of its outages.
func (l *faultLog) callers() map[*subject]bool {
	found := map[*subject]bool{}
	for _, s := range l.subjects {
		for _, m := range s.members {
			if withDependencies(l.sys, m.nodes...)[l.target.Node] {
				found[s] = true
				break
			}
		}
	}
	return found
}

// ties finds the causes of failure that two subjects share in the model.
type ties struct {
	sys        *model.System
	footprints map[*subject]*footprint // a cache for footprintOf
}

// A footprint holds the parts that can make a [subject] fail. For a database on one machine in a zone, own has the
// machine and around has the zone.
type footprint struct {
	own    map[int]bool // the parts of the subject and of its dependencies
	around map[int]bool // the failure domains and other causes that take down a part in own
}

// newTies returns a helper that finds the causes of failure that two subjects of the fault log l share in its model.
func newTies(l *faultLog) *ties { return &ties{sys: l.sys, footprints: map[*subject]*footprint{}} }

// footprintOf returns the parts that can make s fail. It caches the result.
func (t *ties) footprintOf(s *subject) *footprint {
	if f, known := t.footprints[s]; known {
		return f
	}
	f := &footprint{own: map[int]bool{}, around: map[int]bool{}}
	for _, m := range s.members {
		if m.part != model.None {
			f.own[m.part] = true
		}
		for node := range withDependencies(t.sys, m.nodes...) {
			if n := &t.sys.Nodes[node]; n.Kind == model.Leaf {
				f.own[n.Part] = true
			}
		}
	}
	for part := range f.own {
		t.addAround(f, part)
	}
	t.footprints[s] = f
	return f
}

// addAround adds to f.around every part that takes down the given part, directly or indirectly.
func (t *ties) addAround(f *footprint, part int) {
	p := &t.sys.Parts[part]
	// Place is the failure domain. Causes are other parts that take p down, such as its maintenance.
	for _, outer := range append([]int{p.Place}, p.Causes...) {
		if outer != model.None && !f.around[outer] {
			f.around[outer] = true
			t.addAround(f, outer)
		}
	}
}

// sharedRate returns how many times per second the model lets a shared failure domain take down both subjects.
// a and b may be the same array of replicas.
//
// otherwiseIndependent reports whether the subjects fail independently apart from that rate. It is false, and the rate
// is 0, in these cases:
//   - They share a shock or a common cause.
//   - One is a spare for the other, and fails less often until the failover.
//   - They have a dependency in common, or one contains the other.
//   - They share a failure domain that has a fixed availability instead of a rate.
func (t *ties) sharedRate(a, b *subject) (rate float64, otherwiseIndependent bool) {
	first, second := t.footprintOf(a), t.footprintOf(b)
	if t.shareShock(first, second) || t.shareIdleStandby(first, second) {
		return 0, false
	}
	for part := range t.sys.Parts {
		commonDependency := a != b && first.own[part] && second.own[part]
		firstContainsSecond := first.own[part] && second.around[part]
		secondContainsFirst := second.own[part] && first.around[part]
		if commonDependency || firstContainsSecond || secondContainsFirst {
			return 0, false
		}
		p := &t.sys.Parts[part]
		takesDownBoth := first.around[part] && second.around[part] && failsByItself(p)
		if !takesDownBoth {
			continue
		}
		if p.Static != nil { // the model does not say how often it fails
			return 0, false
		}
		for _, mode := range p.DeclaredModes() {
			rate += 1 / mode.Every.Mean() // Every is the time to failure
		}
	}
	return rate, true
}

// shareShock reports whether one shock or common cause strikes both a part in first.own and a part in second.own.
func (t *ties) shareShock(first, second *footprint) bool {
	for _, shock := range t.sys.Shocks {
		if slices.ContainsFunc(shock.Parts, first.owns) && slices.ContainsFunc(shock.Parts, second.owns) {
			return true
		}
	}
	return false
}

// owns reports whether part belongs to the subject of f or to one of its dependencies.
func (f *footprint) owns(part int) bool { return f.own[part] }

// shareIdleStandby reports whether first and second both have a member in a standby whose spares fail less often than
// its active members.
func (t *ties) shareIdleStandby(first, second *footprint) bool {
	for i := range t.sys.Nodes {
		n := &t.sys.Nodes[i]
		if n.Kind == model.Standby && t.hasMember(n, first) && t.hasMember(n, second) && t.sparesFailLess(n) {
			return true
		}
	}
	return false
}

// hasMember reports whether a direct member of group is a part in f.own.
func (t *ties) hasMember(group *model.Node, f *footprint) bool {
	return slices.ContainsFunc(group.Children, func(child int) bool {
		return t.sys.Nodes[child].Kind == model.Leaf && f.own[t.sys.Nodes[child].Part]
	})
}

// sparesFailLess reports whether some member of a standby fails less often while it waits than while it is active.
func (t *ties) sparesFailLess(standby *model.Node) bool {
	if standby.Waiting.Rate < 1 { // the failure rate of a spare, relative to an active member
		return true
	}
	// Some modes strike a part only while it runs, or when it starts.
	needsActivity := func(m model.Mode) bool { return m.Running || m.Starts != nil }
	for _, child := range standby.Children {
		n := &t.sys.Nodes[child]
		if n.Kind == model.Leaf && slices.ContainsFunc(t.sys.Parts[n.Part].Modes, needsActivity) {
			return true
		}
	}
	return false
}
