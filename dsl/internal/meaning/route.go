package meaning

import "slices"

// A reference is the use of a name in an expression.
type reference struct{ to node }

func (r *reference) serve(t try) outcome { return t.call(r.to) }
func (r *reference) next() []node        { return []node{r.to} }

// A threshold is `and`, `or` or `K of`. Every member gets the full load.
type threshold struct {
	members []node
	needed  int
}

func (g *threshold) serve(t try) outcome {
	if g.needed == 0 { // the empty fallback of `a else 60%`
		return succeeded
	}
	var outcomes []outcome
	for _, member := range g.members {
		outcomes = append(outcomes, member.serve(t))
	}
	slices.Sort(outcomes)
	return outcomes[g.needed-1]
}

func (g *threshold) next() []node { return g.members }

// A fallback is `first else second`. The second gets the requests that the first does not answer, for whatever reason.
type fallback struct {
	first, second node
	covers        float64
}

func (f *fallback) serve(t try) outcome {
	result := f.first.serve(t)
	if result == succeeded || !t.happens(f, f.covers) {
		return result
	}
	return min(result, f.second.serve(t))
}

func (f *fallback) next() []node { return []node{f.first, f.second} }

// A split is a `mix`, which sends each request to exactly one branch.
type split struct {
	branches []node
	shares   []float64
}

func (s *split) serve(t try) outcome { return s.branches[t.choose(s, s.shares)].serve(t) }
func (s *split) next() []node        { return s.branches }

// A cache answers its hits while its servers work. All other requests go to the backend.
type cache struct {
	servers, backend node
	hit              float64
}

func (c *cache) serve(t try) outcome { return c.servers.serve(t) }
func (c *cache) next() []node        { return []node{c.servers} }

// A lookup is a dependency with `via`.
type lookup struct {
	*cache
	selection // of the misses
}

func (l *lookup) serve(t try) outcome {
	if l.servers.serve(t) == succeeded && !l.selects(t) {
		return succeeded
	}
	return t.call(l.backend)
}

func (l *lookup) next() []node { return []node{l.servers, l.backend} }

// A balancer is a `runs` clause of services. It divides the requests equally among the members that are not known to be
// down. Each retry goes to the next of them, and adds to its load. Rejected requests are not retried.
type balancer struct {
	members []node
	retries int
}

func (b *balancer) serve(t try) outcome {
	inRotation := slices.DeleteFunc(slices.Clone(b.members), t.knownDown)
	if len(inRotation) == 0 {
		return failed
	}
	first := t.choose(b, equalShares(len(inRotation)))
	for i := range min(1+b.retries, len(inRotation)) {
		if result := t.call(inRotation[(first+i)%len(inRotation)]); result != failed {
			return result
		}
	}
	return failed
}

func (b *balancer) next() []node { return b.members }

// A serviceStandby is a standby group of services. The active members divide the requests equally, and the others get
// none. All requests fail while an active member is known to be down.
type serviceStandby struct {
	Standby
	members []node
	serves  float64 // the share of its answers that it gives during reduced service
}

func (s *serviceStandby) serve(t try) outcome {
	active := s.activeMembers(&t.state)
	result := t.call(active[t.choose(s, equalShares(len(active)))])
	if slices.ContainsFunc(active, t.knownDown) {
		return failed
	}
	if t.state.has(s.Name, Reduced) && !t.happens(&s.serves, s.serves) {
		return failed
	}
	return result
}

func (s *serviceStandby) activeMembers(state *State) []node {
	var active []node
	for _, position := range state.active(s.Standby) {
		active = append(active, s.members[position])
	}
	return active
}

func (s *serviceStandby) next() []node { return s.members }

// below returns the given nodes and all that they can reach, each once. next lists the successors of a node.
func below(next func(node) []node, from ...node) []node {
	var all []node
	for queue := slices.Clone(from); len(queue) > 0; queue = queue[1:] {
		if !slices.Contains(all, queue[0]) {
			all = append(all, queue[0])
			queue = append(queue, next(queue[0])...)
		}
	}
	return all
}
