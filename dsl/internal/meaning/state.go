package meaning

import "slices"

// A State is a model at one moment.
type State struct {
	Failures []Failure

	// Active lists the active members of standby groups, by position from 0. In a group without an entry, the first
	// members are active. An active member can be down, because a failover takes time.
	Active map[string][]int

	At float64 // seconds since Monday 00:00
}

// A Failure is one thing that is wrong. Only a BadDeploy can be in a State more than once.
type Failure struct {
	Name string
	Kind Kind
}

// A Kind says how something has failed.
type Kind string

const (
	Down       Kind = "down"               // a component, domain or service has a detected failure
	Undetected Kind = "failed undetected"  // it has a silent failure that is not detected yet
	BadDeploy  Kind = "running bad deploy" // a bad deploy of a service is not rolled back yet
	Reduced    Kind = "in reduced service" // a standby group is in the period of its `serves` option

	up Kind = ""
)

// A part is a component, a failure domain, or a service apart from its replicas and dependencies.
type part struct {
	name     string
	domains  []*part
	capacity float64 // in requests per second; +Inf if there is no limit
}

func (s *State) has(name string, kind Kind) bool {
	return slices.Contains(s.Failures, Failure{Name: name, Kind: kind})
}

// condition returns up, Down or Undetected. A failed domain determines the condition of everything in it. Between
// domains that are not nested, an undetected failure takes precedence.
func (s *State) condition(p *part) Kind {
	surroundings := up
	for _, domain := range p.domains {
		if c := s.condition(domain); c != up && surroundings != Undetected {
			surroundings = c
		}
	}
	switch {
	case surroundings != up:
		return surroundings
	case s.has(p.name, Down):
		return Down
	case s.has(p.name, Undetected):
		return Undetected
	}
	return up
}

// active returns the positions of the active members of a standby group.
func (s *State) active(g Standby) []int {
	if chosen, ok := s.Active[g.Name]; ok {
		return chosen
	}
	first := make([]int, g.Active)
	for i := range first {
		first[i] = i
	}
	return first
}

// knownDown reports whether detected failures stop all requests to n. An undetected failure, a bad deploy, an overload
// or a partial outage does not make a load balancer or a standby group give up a member.
func (f *Flow) knownDown(n node) bool {
	down, ok := f.givenUp[n]
	if !ok {
		detected := f.state
		detected.Failures = nil
		for _, failure := range f.state.Failures {
			if failure.Kind == Down {
				detected.Failures = append(detected.Failures, failure)
			}
		}
		down = f.model.unlimited(detected).success(n) == 0
		f.givenUp[n] = down
	}
	return down
}
