package structure

import (
	"fmt"
	"slices"

	"nines/model/analytic/internal/lists"

	"nines/model"
	"nines/model/analytic/network"
	"nines/model/bdd"
)

// This file makes the variables, in the order that keeps the diagram small: depth first from the targets, a domain before its members, and
// a coin right after the variables that decide whether it is tossed.

// addAllVariables makes the variables of the inputs of the fault tree in the given order, and then all others.
func (s *Structure) addAllVariables(inputs []int) {
	for _, input := range inputs {
		if part, gate := s.inputOf(input); gate != nil {
			s.addPopulationVariables(gate.Population)
		} else {
			s.addPartVariables(part)
		}
	}
	if s.HasCells && s.cellsInSeries() { // first, so that all below them is worked out once for all scenarios
		s.addVariablesOfParts(s.Domains)
		for _, g := range s.groupOf {
			if g != nil && g.IsCell {
				s.addGroupVariables(g)
			}
		}
	}
	targets, done := slices.Clone(s.Roots), make([]bool, len(s.Sys.Nodes))
	if s.LastFirst {
		slices.Reverse(targets)
	}
	for _, t := range targets {
		s.addVariablesBelow(done, t.Node)
	}
	if s.EveryDomain {
		s.addVariablesOfParts(s.Domains)
	}
}

// cellsInSeries reports whether only conjunctions depend on the cells in shared domains. Then their place in the order makes no
// difference to the size of the diagram.
func (s *Structure) cellsInSeries() bool {
	isCell := func(part int) bool { return s.groupOf[part] != nil && s.groupOf[part].IsCell }
	above := make([]bool, len(s.Sys.Nodes)) // by node: depends on a cell
	for _, nodes := range s.nodeGraph.Components {
		depends := slices.ContainsFunc(nodes, func(node int) bool {
			switch n := &s.Sys.Nodes[node]; {
			case !s.Reached[node]:
				return false
			case n.Kind == model.Leaf:
				return isCell(n.Part)
			case s.Sys.Timed(node):
				return isCell(s.Sys.Inside(node)[0])
			}
			return slices.ContainsFunc(s.Sys.Dependencies(node), func(child int) bool { return above[child] })
		})
		for _, node := range nodes {
			n := &s.Sys.Nodes[node]
			conjunction := n.Loads == nil && (n.Kind == model.Series || n.Kind == model.Service || n.Kind == model.Called)
			if above[node] = depends; depends && n.Kind != model.Leaf && !s.answeredByChainAlone(node) && !conjunction {
				return false
			}
		}
	}
	return true
}

func (s *Structure) addVariablesBelow(done []bool, nodes ...int) {
	for _, node := range nodes {
		if !done[node] && s.Reached[node] && s.err == nil {
			done[node] = true
			s.addNodeVariables(node, done)
		}
	}
}

func (s *Structure) addNodeVariables(node int, done []bool) {
	n := &s.Sys.Nodes[node]
	s.addVariablesBelow(done, n.Caches()...)
	if s.Sys.Timed(node) {
		g, k := s.GroupOf(node)
		if s.addGroupVariables(g); s.Sys.Selects(node) {
			s.addVariablesBelow(done, n.Children...)
		} else if s.err == nil {
			answers := func(o model.Outcome) bdd.Ref {
				return s.whenState(g, func(j model.Joint) bool { return g.Outcome(j, k) == o })
			}
			if s.answers[node] = (answer{answers(model.OK), answers(model.WrongAnswer)}); n.Loads != nil {
				s.Admitted[node] = s.withinCapacity(node, allServed)
			}
		}
		return
	}
	if n.Over != nil {
		for _, step := range s.networkSteps(n) {
			s.addPartVariables(step.Part)
		}
	}
	if n.Kind == model.Mix {
		s.nodeCoins[node] = s.newCoins(Encode(lists.Map(n.Shares, func(share model.Prob) float64 { return share.P }))...)
	}
	for _, child := range n.Children {
		if c := &s.Sys.Nodes[child]; c.Kind == model.Leaf && s.Reached[child] {
			s.addPartVariables(s.Sys.Parts[c.Part].Place)
		}
	}
	for i, child := range n.Children {
		switch {
		case i == 1 && n.Kind == model.Else:
			s.nodeCoins[node] = s.newCoins(bdd.Prob(n.Covers))
		case i == 1 && n.Kind == model.Cached:
			s.nodeCoins[node] = s.newCoins(bdd.Prob(n.Hit))
		}
		s.addVariablesBelow(done, child)
	}
	s.addVariablesBelow(done, n.Uses...)
	if gate := s.countingGates[node]; gate != nil {
		s.addPopulationVariables(gate.Population)
	}
	if s.err == nil {
		s.addOwnVariables(node)
	}
}

// addOwnVariables creates the variables that belong to node itself. Those of its children must already exist.
func (s *Structure) addOwnVariables(node int) {
	n := &s.Sys.Nodes[node]
	switch n.Kind {
	case model.Leaf:
		s.addPartVariables(n.Part)
		return
	case model.Service:
		s.addDeployVariables(node)
		return
	case model.Called:
		s.addCallVariable(node)
	case model.Pool, model.Quorum, model.Vote, model.BFT, model.Connected:
		if n.Over != nil {
			s.answers[node] = s.networkAnswer(n)
		} else if s.answers[node] = s.memberGroupAnswer(node); n.Kind == model.Pool { // whose members have their own capacities
			return
		}
	}
	if n.Loads != nil {
		s.Admitted[node] = s.withinCapacity(node, allServed)
	}
}

func (s *Structure) networkSteps(n *model.Node) []network.Step {
	return network.Steps(s.Sys, n, s.networkOrder(&s.Sys.Networks[n.Over.Network]))
}

// networkAnswer returns the answer of a group whose members must be joined by a network.
func (s *Structure) networkAnswer(n *model.Node) answer {
	need, member := n.K, func(part int) network.Answer { return network.Answer{OK: s.responds(part)} }
	switch n.Kind {
	case model.Connected:
		need = len(n.Children)
	case model.Quorum: // stale members do not count
		member = func(part int) network.Answer {
			return network.Answer{OK: s.partConditions[part].up, Wrong: s.partConditions[part].wrong}
		}
	}
	a, err := network.Joined(s.Ctx, s.M, s.networkSteps(n), need, s.responds, member)
	if err != nil {
		s.err = fmt.Errorf("network %s: %w", s.Sys.Networks[n.Over.Network].Name, err)
	}
	return answer{a.OK, a.Wrong}
}

// partCondition is the condition of a part as its users see it, the domains around it included. If none of these holds it is down.
type partCondition struct{ up, stale, wrong, lost bdd.Ref }

func (s *Structure) addVariablesOfParts(parts []int) {
	for _, part := range parts {
		s.addPartVariables(part)
	}
}

// addPartVariables makes the variables of a part, after those of the domains around it.
func (s *Structure) addPartVariables(part int) {
	if part == model.None || s.hasVariables[part] || s.err != nil {
		return
	}
	s.hasVariables[part] = true
	domain := s.outerDomain(part)
	spared := s.addDomainVariables(part, domain)
	lost := s.lostWithDomains(part, domain)
	var is func(model.Condition) bdd.Ref // apart from its surroundings
	if g := s.groupOf[part]; g != nil {
		if s.addGroupVariables(g); s.err != nil {
			return
		}
		is = func(c model.Condition) bdd.Ref {
			return s.whenState(g, func(j model.Joint) bool { return s.observableConditions[part].Observe(g.Seen(j, g.Local(part))) == c })
		}
	} else {
		b := NewBlock(s.Sys, part, s.observableConditions[part])
		s.addBlock(b)
		is = func(c model.Condition) bdd.Ref { return s.When(b, func(v int) bool { return b.Conditions[v] == c }) }
	}
	s.partConditions[part] = partCondition{
		up:    s.M.And(spared, is(model.Up)),
		stale: s.M.And(spared, is(model.Stale)),
		wrong: s.M.And(spared, is(model.Wrong)),
		lost:  s.M.Or(lost, s.M.And(spared, is(model.Lost))),
	}
}

// addDomainVariables creates the variables of domain and of the causes of part. It returns the Boolean function "neither the domain nor a
// cause takes the part down".
func (s *Structure) addDomainVariables(part, domain int) bdd.Ref {
	s.addPartVariables(domain)
	spared := s.responds(domain)
	for _, cause := range s.Sys.Parts[part].Causes {
		s.addPartVariables(cause)
		spared = s.M.And(spared, s.responds(cause))
	}
	return spared
}

// lostWithDomains returns the Boolean function "domain, or a domain among the causes of part, is lost". Their variables
// must exist.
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
