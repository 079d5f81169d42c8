package meaning

// A pool is a set of components behind a load balancer. A single component or domain is a pool of one.
type pool struct {
	members  []*part
	needed   int
	retries  int
	capacity *capacity // nil if there is no limit
}

// serve spreads the requests over the members that are not known to be down. Each retry goes to another member. Only a
// try that reaches a working member uses capacity.
func (p *pool) serve(t try) outcome {
	working := 0
	undetected := 0
	for _, member := range p.members {
		switch t.state.condition(member) {
		case up:
			working++
		case Undetected:
			undetected++
		}
	}
	if working < p.needed {
		return failed
	}
	allTriesMiss := 1.0
	for i := range min(p.retries, undetected) + 1 {
		allTriesMiss *= float64(undetected-i) / float64(working+undetected-i)
	}
	if t.happens(p, allTriesMiss) {
		return failed
	}
	return t.admit(p.capacity)
}

// limit returns the total capacity of the working members.
func (p *pool) limit(s *State) float64 {
	total := 0.0
	for _, member := range p.members {
		if s.condition(member) == up {
			total += member.capacity
		}
	}
	return total
}

func (p *pool) next() []node { return nil }

// A componentStandby is a standby group of components. A request needs all the active members.
type componentStandby struct {
	Standby
	members  []*part
	capacity *capacity // nil if there is no limit
}

func (g *componentStandby) serve(t try) outcome {
	for _, position := range t.state.active(g.Standby) {
		if t.state.condition(g.members[position]) != up {
			return failed
		}
	}
	return t.admit(g.capacity)
}

// limit returns the total capacity of the active members.
func (g *componentStandby) limit(s *State) float64 {
	total := 0.0
	for _, position := range s.active(g.Standby) {
		total += g.members[position].capacity
	}
	return total
}

func (g *componentStandby) next() []node { return nil }
