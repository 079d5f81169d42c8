package lower

import (
	"math"
	"slices"

	"nines/dsl/internal/walk"
	"nines/model"
	"nines/model/dist"
)

// An exposure says how badly a short failure of a node can affect a target.
type exposure struct {
	requests float64 // the mean share of the target's requests that need the node
	chance   float64 // the probability that any of them do

	tolerated float64 // the seconds for which the target does not notice a failure
	tail      float64 // the seconds that the target adds to each outage
	prolonged float64 // the part of tail that may make a failure outlast a tolerance or a detection time

	failovers []*model.Waiting // of the standbys of services above the node
}

// harm returns the worst effect of one deviation, in seconds and in numbers of outages.
func (e exposure) harm(sys *model.System, d deviation) model.Harm {
	beyond := func(limit float64) (longer, decided float64) {
		longer, decided = d.outage(max(0, limit-e.prolonged))
		if limit > 0 && e.prolonged > 0 { // their order is not known
			decided = longer
		}
		return longer, decided
	}
	noticed, added := beyond(e.tolerated)
	var failovers, inFailovers float64
	for _, w := range e.failovers {
		triggered := 1.0
		switch w.Detect.(type) {
		case nil, dist.Fixed:
			_, triggered = beyond(meanOf(w.Detect))
		case dist.Exponential:
			triggered = min(1, (d.seconds+e.prolonged)/w.Detect.Mean())
		}
		if w.Returns {
			triggered *= 2 // there and back
		}
		failovers += triggered
		inFailovers += e.chance * triggered * (switchTime(sys, w) + e.tail)
	}
	seconds := noticed*d.seconds + added*e.tail
	harm := model.Harm{
		Requests: e.requests*seconds + inFailovers,
		Time:     e.chance*seconds + inFailovers,
		Outages:  e.chance * (added + failovers),
		Extended: e.chance * (noticed + failovers),
	}
	if harm.Extended > 0 {
		harm.Shift = e.shift(sys, d)
	}
	return harm
}

// routes leads from each node to the nodes that have a hard dependency on it.
type routes struct {
	sys       *model.System
	callers   [][]dependencyAt
	shedsLoad []bool // by node: the requests that it fails may overload another node
}

func (l *Graph) newRoutes() routes {
	r := routes{sys: l.sys, callers: make([][]dependencyAt, len(l.sys.Nodes))}
	var fronts []int
	for node := range l.sys.Nodes {
		n := &l.sys.Nodes[node]
		for position, child := range n.Children {
			r.callers[child] = append(r.callers[child], dependencyAt{node: node, position: position})
		}
		for _, front := range n.Caches() {
			if l.traffic.frontKinds[front] != admissionFront {
				fronts = append(fronts, front)
			}
		}
	}
	r.shedsLoad = l.sys.Below(fronts...)
	return r
}

// above returns node and all nodes that have a hard dependency on it.
func (r routes) above(node int) map[int]bool {
	return walk.Reachable([]int{node}, func(callee int) (nodes []int) {
		for _, caller := range r.callers[callee] {
			nodes = append(nodes, caller.node)
		}
		return nodes
	})
}

// from returns a function that gives the exposure of t to a node, or to its child at a position other than model.None.
func (r routes) from(t *model.Target) func(node, position int) exposure {
	// An outage that exceeds t.Over counts from its beginning.
	known := map[int]exposure{t.Node: {requests: 1, chance: 1, tolerated: t.Over, tail: t.Over}}
	isBelow := r.sys.Below(t.Node)
	var exposureOf func(node int) exposure
	exposureOf = func(node int) exposure {
		if e, found := known[node]; found || !isBelow[node] {
			return e
		}
		known[node] = known[t.Node] // in case of a dependency cycle
		all := exposure{tolerated: math.Inf(1)}
		for _, caller := range r.callers[node] {
			e := r.inside(exposureOf(caller.node), caller.node)
			e = r.ofChild(e, caller)
			if e.chance > 0 {
				all.requests = min(1, all.requests+e.requests)
				all.chance = min(1, all.chance+e.chance)
				all.tolerated = min(all.tolerated, e.tolerated)
				all.tail = max(all.tail, e.tail)
				all.prolonged = max(all.prolonged, e.prolonged)
				for _, w := range e.failovers {
					if !slices.Contains(all.failovers, w) {
						all.failovers = append(all.failovers, w)
					}
				}
			}
		}
		known[node] = all
		return all
	}
	return func(node, position int) exposure {
		e := exposureOf(node)
		if position != model.None {
			e = r.ofChild(e, dependencyAt{node: node, position: position})
		}
		if r.shedsLoad[node] {
			e.requests = e.chance
		}
		return e
	}
}

// inside adds to e, the exposure to node, how node reacts to a failure below it.
func (r routes) inside(e exposure, node int) exposure {
	n := &r.sys.Nodes[node]
	e.tolerated += n.Tolerates
	e.tail += n.Recovers
	e.prolonged += n.Recovers
	if r.sys.Stacked(node) {
		e.failovers = append(slices.Clip(e.failovers), n.Waiting)
	}
	return e
}

// ofChild reduces e, the exposure to a node, to the requests that go to one of its children.
func (r routes) ofChild(e exposure, child dependencyAt) exposure {
	n := &r.sys.Nodes[child.node]
	switch {
	case n.Kind == model.Mix:
		e.requests *= n.Shares[child.position].P
	case n.Kind == model.Pool && n.K < len(n.Children):
		e.requests /= float64(len(n.Children))
	case n.Kind == model.Standby && !n.IsRoute():
		active := r.activeShare(n, child.position)
		e.requests *= active
		e.chance *= active
	}
	return e
}

// activeShare returns the most time, as a share, for which a member of the standby n is taken to be active.
func (r routes) activeShare(n *model.Node, member int) float64 {
	const spareShare = 0.02 // the first members are rarely down for longer; chosen, not derived
	if n.Waiting.Returns {
		if member < ActiveCount(n) {
			return 1
		}
		return spareShare
	}
	// Two replicas take turns. Among more members, the first ones are preferred.
	if len(n.Children) == 2 && ActiveCount(n) == 1 {
		a, b := &r.sys.Nodes[n.Children[0]], &r.sys.Nodes[n.Children[1]]
		if a.Kind == model.Leaf && b.Kind == model.Leaf && r.sys.Parts[a.Part].Template == r.sys.Parts[b.Part].Template {
			return 0.5
		}
	}
	return 1
}
