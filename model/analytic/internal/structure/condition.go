package structure

import (
	"nines/model"
	"nines/model/bdd"
)

// A part is a component or a failure domain, identified by its index in the system. The causes of a part are other
// parts that take it down while they are down. A bdd.Ref is a Boolean function of the variables of a decision diagram,
// and is read as the set of system states in which it is true.

// A partCondition holds the states in which a component appears in each condition, taking the failure domains around it
// into account. In all other states it is down. A stale component has outdated data, a wrong one gives wrong answers,
// and a lost one has failed but is not yet detected.
type partCondition struct{ up, stale, wrong, lost bdd.Ref }

// addVariablesOfParts calls addPartVariables for each of parts.
func (s *Structure) addVariablesOfParts(parts []int) {
	for _, part := range parts {
		s.addPartVariables(part)
	}
}

// addPartVariables creates the variables of a component, after those of the failure domains around it, and sets its
// entry in s.partConditions. It does nothing if the variables exist, part is model.None, or s.err is set.
func (s *Structure) addPartVariables(part int) {
	if part == model.None || s.hasVariables[part] || s.err != nil {
		return
	}
	s.hasVariables[part] = true
	domain := s.outerDomain(part) // the nearest domain around it that its own Markov chain does not cover
	spared := s.addDomainVariables(part, domain)
	lost := s.lostWithDomains(part, domain)
	is := s.addOwnCondition(part)
	if is == nil {
		return
	}
	s.partConditions[part] = partCondition{
		up:    s.M.And(spared, is(model.Up)),
		stale: s.M.And(spared, is(model.Stale)),
		wrong: s.M.And(spared, is(model.Wrong)),
		lost:  s.M.Or(lost, s.M.And(spared, is(model.Lost))),
	}
}

// addOwnCondition creates the variables that decide the condition of part, apart from its outer domain and its causes.
// The result is(c) gives the states in which the component has condition c. If the Markov chain of the component's
// group cannot be solved, addOwnCondition returns nil, and s.err has the reason.
func (s *Structure) addOwnCondition(part int) (is func(model.Condition) bdd.Ref) {
	g := s.groupOf[part]
	if g == nil {
		// An independent component gets its own block, a variable with one value for each condition.
		b := NewBlock(s.Sys, part, s.observableConditions[part])
		s.addBlock(b)
		return func(c model.Condition) bdd.Ref {
			return s.When(b, func(v int) bool { return b.Conditions[v] == c })
		}
	}
	// A component that interacts with others takes its condition from the Markov chain of its group.
	s.addGroupVariables(g)
	if s.err != nil {
		return nil
	}
	return func(c model.Condition) bdd.Ref {
		return s.whenState(g, func(state model.Joint) bool {
			condition := g.Seen(state, g.Local(part))
			// Observe merges the conditions that no gate distinguishes.
			return s.observableConditions[part].Observe(condition) == c
		})
	}
}

// addDomainVariables creates the variables of domain, a failure domain around part, and of the causes of part. It
// returns the Boolean function "neither the domain nor a cause takes the component down". domain may be model.None.
func (s *Structure) addDomainVariables(part, domain int) bdd.Ref {
	s.addPartVariables(domain)
	spared := s.responds(domain)
	for _, cause := range s.Sys.Parts[part].Causes {
		s.addPartVariables(cause)
		spared = s.M.And(spared, s.responds(cause))
	}
	return spared
}

// lostWithDomains returns the Boolean function "domain, or a domain among the causes of part, has an undetected
// failure". Their variables must exist.
func (s *Structure) lostWithDomains(part, domain int) bdd.Ref {
	lost := bdd.False
	if domain != model.None {
		lost = s.partConditions[domain].lost
	}
	for _, cause := range s.Sys.Parts[part].Causes {
		if s.Sys.Parts[cause].Kind == model.Domain {
			lost = s.M.Or(lost, s.partConditions[cause].lost)
		}
	}
	return lost
}

// works returns the Boolean function "part gives right answers", that is, it is up or stale.
func (s *Structure) works(part int) bdd.Ref {
	return s.M.Or(s.partConditions[part].up, s.partConditions[part].stale)
}

// responds returns the Boolean function "part gives an answer, right or wrong". For model.None it returns bdd.True.
func (s *Structure) responds(part int) bdd.Ref {
	if part == model.None {
		return bdd.True
	}
	v := s.partConditions[part]
	return s.M.Or(v.up, v.stale, v.wrong)
}
