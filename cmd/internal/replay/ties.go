package replay

import (
	"slices"

	"nines/model"
)

// This file finds out how the model connects the failures of two subjects. A subject is what a name in the fault log
// refers to: a part, a service, a group, or any one of some replicas. A part is something that can fail, such as a
// component or a failure domain. A shock is an event that can take down several parts at once.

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

// ties finds out what the model lets two subjects have in common.
type ties struct {
	sys        *model.System
	footprints map[*subject]*footprint
}

// A footprint holds the parts whose failures the log could report under the name of a subject.
type footprint struct {
	own    map[int]bool // the subject's parts, and the parts that its services depend on
	around map[int]bool // the failure domains and other causes that take down any of them
}

// newTies returns a helper that finds what two components or services in the log l have in common in its model, such
// as a failure domain. Its cache starts empty.
func newTies(l *faultLog) *ties { return &ties{sys: l.sys, footprints: map[*subject]*footprint{}} }

// footprintOf returns the parts whose failures the log could report under the name of s. Those are the parts of s and
// of its dependencies (own), and the failure domains and other causes that take them down (around). It caches the
// result.
func (t *ties) footprintOf(s *subject) *footprint {
	if r, known := t.footprints[s]; known {
		return r
	}
	r := &footprint{own: map[int]bool{}, around: map[int]bool{}}
	for _, m := range s.members {
		if m.part != model.None {
			r.own[m.part] = true
		}
		for node := range withDependencies(t.sys, m.nodes...) {
			if n := &t.sys.Nodes[node]; n.Kind == model.Leaf {
				r.own[n.Part] = true
			}
		}
	}
	for part := range r.own {
		t.addAround(r, part)
	}
	t.footprints[s] = r
	return r
}

// addAround adds the failure domain of part and the other causes that take it down to the set r.around, recursively.
func (t *ties) addAround(r *footprint, part int) {
	p := &t.sys.Parts[part]
	// Place is the failure domain. Causes are other parts that take p down, such as its maintenance.
	for _, outer := range append([]int{p.Place}, p.Causes...) {
		if outer != model.None && !r.around[outer] {
			r.around[outer] = true
			t.addAround(r, outer)
		}
	}
}

// sharedRate returns how many times per second the model lets a shared failure domain take down both subjects.
// a and b may be the same array of replicas.
//
// independent is false if the model connects the subjects in another way:
//   - They share a shock or a common cause.
//   - One is a spare for the other, and fails less often until the failover.
//   - They have a dependency in common, or one contains the other.
//   - They share a failure domain that has a fixed availability instead of a rate.
func (t *ties) sharedRate(a, b *subject) (rate float64, independent bool) {
	first, second := t.footprintOf(a), t.footprintOf(b)
	if t.shareShock(first, second) || t.shareIdleStandby(first, second) {
		return 0, false
	}
	for part := range t.sys.Parts {
		inFirst, inSecond := first.own[part], second.own[part]
		aroundFirst, aroundSecond := first.around[part], second.around[part]
		commonDependency := inFirst && inSecond && a != b
		nested := (inFirst && aroundSecond) || (inSecond && aroundFirst)
		if commonDependency || nested {
			return 0, false
		}
		p := &t.sys.Parts[part]
		takesDownBoth := aroundFirst && aroundSecond && failsByItself(p)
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

// shareShock reports whether one shock or common cause strikes both a part in first.own and a part in second.own. Each
// of these sets holds the parts of a logged component or service, and of its dependencies.
func (t *ties) shareShock(first, second *footprint) bool {
	for _, shock := range t.sys.Shocks {
		if slices.ContainsFunc(shock.Parts, first.owns) && slices.ContainsFunc(shock.Parts, second.owns) {
			return true
		}
	}
	return false
}

// owns reports whether part is in r.own: whether it belongs to the logged component or service that r describes, or to
// one of its dependencies.
func (r *footprint) owns(part int) bool { return r.own[part] }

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

// hasMember reports whether a direct member of group is a part in r.own. That set holds the parts of a logged
// component or service, and of its dependencies.
func (t *ties) hasMember(group *model.Node, r *footprint) bool {
	return slices.ContainsFunc(group.Children, func(child int) bool {
		return t.sys.Nodes[child].Kind == model.Leaf && r.own[t.sys.Nodes[child].Part]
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
