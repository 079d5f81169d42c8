package meaning

import "slices"

// A service answers a request if it works itself, and its replicas and all its hard dependencies answer.
type service struct {
	itself     *part
	demand     *demand   // nil if its load is what its callers send
	capacity   *capacity // from its own `capacity` clause, or nil
	deployHits float64   // the share of requests that one bad deploy fails
	replicas   node      // from its `runs` clause, or nil
	hard, soft []node

	hasUpAt      bool        // it has an `up at`, which matters to a request only in a member of a group
	replicasShed bool        // its replicas have a capacity, or are services that reach one which it does not use itself
	sharedWith   []*capacity // the capacities that its fallback or retry uses; see relateAlternatives
}

func (s *service) serve(t try) outcome {
	if s.demand != nil {
		t.isLoad = false
	}
	return s.handle(t)
}

// handle does the work for one request. A request that has already failed still goes on to the dependencies, because a
// service passes on its whole load. There are two exceptions:
//
//   - A service with a capacity does not pass on the requests that the capacity rejects.
//   - A service that is down itself passes on nothing to a capacity that its fallback or retry also uses.
func (s *service) handle(t try) outcome {
	t.called = new([]node)
	watched, _ := t.watched.(*capacity)
	stopsWhenDown := slices.Contains(s.sharedWith, watched)

	result := succeeded
	if t.state.condition(s.itself) != up {
		if stopsWhenDown {
			return failed
		}
		result = failed
	}
	if t.happens(s, s.deployLoss(&t.state)) {
		result = failed // The capacity is the most that the service can serve, so this request uses none of it.
	} else if t.admit(s.capacity) == rejected {
		return max(result, rejected)
	}
	if s.replicas != nil {
		answer := s.replicas.serve(t)
		result = max(result, answer)
		if answer != succeeded && (s.replicasShed || stopsWhenDown) {
			return result
		}
	}
	for _, dependency := range s.hard {
		result = max(result, dependency.serve(t))
	}
	for _, dependency := range s.soft {
		dependency.serve(t)
	}
	return result
}

// deployLoss returns the share of requests that bad deploys fail. Overlapping ones fail requests independently.
func (s *service) deployLoss(state *State) float64 {
	loss := 0.0
	for _, f := range state.Failures {
		if f == (Failure{Name: s.itself.name, Kind: BadDeploy}) {
			loss += (1 - loss) * s.deployHits
		}
	}
	return loss
}

func (s *service) next() []node {
	all := slices.Concat(s.hard, s.soft)
	if s.replicas != nil {
		all = append(all, s.replicas)
	}
	return all
}

// A partial is a dependency with `hits`, which only a share of the requests use.
type partial struct{ selection }

func (p *partial) serve(t try) outcome {
	if !p.selects(t) {
		return succeeded
	}
	return p.target.serve(t)
}

func (p *partial) next() []node { return []node{p.target} }

// A statedLoad is a dependency with a `demand`, which is its load whatever the service sends.
type statedLoad struct {
	dependency node
	demand     *demand
}

func (l *statedLoad) serve(t try) outcome {
	t.isLoad = false
	return l.dependency.serve(t)
}

func (l *statedLoad) next() []node { return []node{l.dependency} }
