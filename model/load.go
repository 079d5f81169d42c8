package model

import (
	"math"
	"slices"
)

// A Load is the demand that one user puts on a node, less what the fronts answer.
type Load struct {
	Demand float64 // requests per second
	Fronts []Front // what is asked before the node; their shares of passed requests are multiplied
	Hours  *Hours  // when the requests come, see System.LoadsAt; nil: always
}

// A Front is a node that is asked first, so that only some requests pass on to the loaded node. It is either a cache,
// which answers the share Hit while it is ok, or the first side of a fallback. It must not depend on the loaded node.
type Front struct {
	Cache int // node
	Hit   Prob

	// Overflow marks the first side of a fallback. The node may then be of any kind, and Hit is unused. Exactly the
	// requests that get no answer pass on. A wrong answer is final.
	Overflow bool
}

// Passes returns the share of requests that pass the front, given what its node answers.
func (f Front) Passes(s Shares) float64 {
	if f.Overflow {
		return s.None
	}
	return f.Hit.Q + f.Hit.P*(s.Wrong+s.None)
}

// TakesOverflow reports whether the load of n depends on the first side of a fallback.
func (n *Node) TakesOverflow() bool {
	for _, l := range n.Loads {
		if slices.ContainsFunc(l.Fronts, func(f Front) bool { return f.Overflow }) {
			return true
		}
	}
	return false
}

// Caches lists, once each, the nodes of the fronts that the load of n depends on: caches, and first sides of fallbacks.
func (n *Node) Caches() []int {
	var caches []int
	seen := map[int]bool{}
	for _, l := range n.Loads {
		for _, f := range l.Fronts {
			if !seen[f.Cache] {
				caches = append(caches, f.Cache)
			}
			seen[f.Cache] = true
		}
	}
	return caches
}

// Load is the number of requests per second that reach n, given what the nodes of its fronts answer.
func (n *Node) Load(of func(cache int) Shares) float64 {
	total := 0.0
	for _, l := range n.Loads {
		demand := l.Demand
		for _, f := range l.Fronts {
			demand *= f.Passes(of(f.Cache))
		}
		total += demand
	}
	return total
}

// Carries is the number of requests per second that n has the capacity for,
// +Inf if it is not bounded: that of a pool is the sum over its members that
// answer. If n.CapacityVaries, it is the capacity at the start; see ActiveCapacity.
func (s *System) Carries(n *Node, condition func(part int) Condition) float64 {
	if n.Capacity > 0 {
		return n.Capacity
	}
	if n.CapacityVaries() {
		return s.ActiveCapacity(n, nil)
	}
	total := 0.0
	for _, child := range n.Children {
		if part := s.Nodes[child].Part; condition(part).Answers() {
			total += s.Parts[part].Carries()
		}
	}
	return total
}

// Carries is the number of requests per second that a part can answer, +Inf if
// it is not bounded.
func (p *Part) Carries() float64 {
	if p.Capacity == 0 {
		return math.Inf(1)
	}
	return p.Capacity
}

// loadTolerance is the relative amount by which a load may exceed a capacity through rounding, as when three thirds are
// added up.
const loadTolerance = 1e-12

// Shed returns the shares s after the requests beyond capacity are turned away. load and capacity are per second.
func (s Shares) Shed(capacity, load float64) Shares {
	some := s.OK + s.Wrong
	if load*some <= capacity*(1+loadTolerance) {
		return s
	}
	kept := capacity / (load * some)
	return Shares{OK: s.OK * kept, Wrong: s.Wrong * kept, None: s.None + (load*some-capacity)/load}
}

// shares returns what a group or service answers by itself, within its capacity.
func (e *Evaluation) shares(node int) Shares {
	n, s := &e.st.System.Nodes[node], e.sharesBeforeShedding(node)
	if n.Loads == nil {
		return s
	}
	// The load is that of all requests, whatever coins this one has drawn.
	load := n.Load(func(cache int) Shares { return e.base.value(cache).Shares })
	if n.CapacityVaries() && e.active != nil {
		return s.Shed(e.st.System.ActiveCapacity(n, e.active[node]), load)
	}
	return s.Shed(e.st.System.Carries(n, e.seen), load)
}

// sharesBeforeShedding returns what a group answers by its members or its state. For a service it is the share of
// requests that no live bad deploy hits.
func (e *Evaluation) sharesBeforeShedding(node int) Shares {
	n := &e.st.System.Nodes[node]
	switch {
	case e.st.System.Timed(node):
		return Always(e.groups[node])
	case n.Kind != Service:
		return n.Group(e.st.System.Tally(n, e.seen))
	case n.Deploys == None || e.live[n.Deploys] == 0:
		return Always(OK)
	}
	hits, live := e.st.System.Deploys[n.Deploys].Hits, float64(e.live[n.Deploys])
	return Shares{OK: math.Pow(hits.Q, live), None: -math.Expm1(live * math.Log1p(-hits.P))}
}

// overloaded reports whether a group or service sheds requests.
func (e *Evaluation) overloaded(node int) bool {
	return e.st.System.Nodes[node].Loads != nil && e.shares(node) != e.sharesBeforeShedding(node)
}
