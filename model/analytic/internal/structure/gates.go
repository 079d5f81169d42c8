package structure

import (
	"slices"

	"nines/model/analytic/internal/lists"

	"nines/model"
	"nines/model/analytic/faulttree"
	"nines/model/bdd"
)

// An answer holds two Boolean functions: ok is true when a request to a node gets a right answer, and wrong when it gets a wrong one. The
// zero value means that the request never gets an answer.
type answer struct{ ok, wrong bdd.Ref }

// applyGate returns the answer of node, by applying the rule of its kind to the answers of its children, which of returns.
func (s *Structure) applyGate(node int, of func(child int) answer) answer {
	n := &s.Sys.Nodes[node]
	if counting := s.countingGates[node]; counting != nil {
		enough := func(others []bdd.Ref) bdd.Ref { return s.enoughChildrenUp(counting, others) }
		return s.onlyIf(s.Admitted[node], s.quorumAnswer(lists.Map(counting.otherChildren, of), enough))
	}
	children := lists.Map(n.Children, of)
	a, coins := s.answers[node], s.nodeCoins[node] // a group got its answer together with its variables
	switch n.Kind {
	case model.Leaf:
		a = answer{s.works(n.Part), s.partConditions[n.Part].wrong}
	case model.Series, model.Service:
		a = s.inSeries(children)
	case model.AtLeast:
		a = s.atLeast(n.K, children)
	case model.Else:
		a = s.ifThenElse(s.answered(children[0]), children[0], s.onlyIf(coins[0], children[1]))
	case model.Mix:
		a = children[len(coins)]
		for i, coin := range slices.Backward(coins) {
			a = s.ifThenElse(coin, children[i], a)
		}
	case model.Cached:
		a = s.ifThenElse(s.M.And(coins[0], children[0].ok), answer{ok: bdd.True}, children[1])
	case model.Called:
		a = s.onlyIf(coins[0], children[0])
	case model.Not:
		a = answer{s.answered(children[0]).Not(), children[0].wrong}
	case model.Standby:
		switch {
		case s.Sys.Selects(node):
			a = s.activeMembersAnswer(node, children)
		case !s.Sys.Timed(node):
			a = s.settledStandbyAnswer(n, children)
		}
	}
	return s.onlyIf(s.Admitted[node], a)
}

// BooleanGate adds the gate of n over children to tree and returns its literal. It is the counterpart of applyGate for children that are
// only up or down. The node n is a Not, a Series, a Service, or a k-out-of-n gate.
func BooleanGate(tree *faulttree.Tree, n *model.Node, children []faulttree.Literal) faulttree.Literal {
	switch n.Kind {
	case model.Not:
		return children[0].Not()
	case model.Series, model.Service:
		return tree.And(children...)
	case model.AtLeast:
		return tree.AtLeast(n.K, children)
	}
	return tree.AtLeast(max(n.K, 1), children)
}

// fullRule returns the states in which node is full (up and not degraded), computed from those of the nodes that it needs and uses.
func (s *Structure) fullRule(node int) bdd.Ref {
	n := &s.Sys.Nodes[node]
	if counting := s.countingGates[node]; counting != nil && !n.Kind.IsGroup() {
		return s.enoughChildrenUp(counting, lists.Map(counting.otherChildren, s.full.of))
	}
	switch n.Kind {
	case model.Series, model.Mix, model.Cached, model.Called:
		return s.M.And(lists.Map(n.Children, s.full.of)...)
	case model.AtLeast:
		return s.M.AtLeast(n.K, lists.Map(n.Children, s.full.of))
	case model.Else:
		return s.full.of(n.Children[0])
	case model.Service:
		return s.M.And(s.Up(node, n.UpAt), s.badDeploy[node].Not(), s.Shedding[node].Not(), s.M.And(lists.Map(n.Children, s.full.of)...), s.M.And(lists.Map(n.Uses, s.full.of)...))
	}
	return s.M.And(s.Up(node, 0), s.Shedding[node].Not())
}

// memberGroupAnswer returns the answer of a pool, quorum, vote or Byzantine agreement.
func (s *Structure) memberGroupAnswer(node int) answer {
	n := &s.Sys.Nodes[node]
	parts := lists.Map(n.Children, func(child int) int { return s.Sys.Nodes[child].Part })
	right, wrong := lists.Map(parts, s.works), lists.Map(parts, func(part int) bdd.Ref { return s.partConditions[part].wrong })
	switch n.Kind {
	case model.Pool:
		return s.poolAnswer(node, right)
	case model.Quorum: // stale members do not count
		return s.atLeast(n.K, lists.Map(parts, func(part int) answer { return answer{s.partConditions[part].up, s.partConditions[part].wrong} }))
	case model.Vote:
		ok := s.M.AtLeast(n.K, right)
		return answer{ok, s.M.And(s.M.AtLeast(n.K, wrong), ok.Not())}
	}
	faulty := model.MaxFaulty(len(parts))
	outvoted := s.M.AtLeast(faulty+1, wrong)
	return answer{s.M.And(s.M.AtLeast(len(parts)-faulty, right), outvoted.Not()), outvoted}
}

// activeMembersAnswer returns the answer of a standby whose members are stacks, given their answers in children. The active members
// answer in series. In states for which Doubled holds (too many are active), the answer is wrong.
func (s *Structure) activeMembersAnswer(node int, children []answer) (a answer) {
	g, k := s.GroupOf(node)
	var done [][]int
	for _, state := range g.Visible {
		active := g.Active(state, k)
		same := func(other []int) bool { return slices.Equal(other, active) }
		if active != nil && !slices.ContainsFunc(done, same) {
			when := s.whenState(g, func(j model.Joint) bool { return same(g.Active(j, k)) })
			a, done = s.ifThenElse(when, s.inSeries(lists.Map(active, func(i int) answer { return children[i] })), a), append(done, active)
		}
	}
	return s.ifThenElse(s.whenState(g, func(j model.Joint) bool { return g.Doubled(j, k) }), answer{wrong: bdd.True}, a)
}

// settledStandbyAnswer returns the answer of n, a standby of stacks, after all takeovers are over; see model.System.Settled. Any stack
// that answers well enough not to be replaced may be the active one, so every such stack must give a right answer.
func (s *Structure) settledStandbyAnswer(n *model.Node, children []answer) answer {
	chance := s.Weigh(LongRun).Chance(s.coinVars())
	kept, ok := make([]bdd.Ref, len(children)), bdd.True
	for i, a := range children {
		if upAt := s.Sys.Nodes[n.Children[i]].UpAt; upAt > 0 {
			kept[i] = chance.Likely(a.ok, upAt-model.UpTolerance)
		} else {
			kept[i] = chance.Possible(s.answered(a))
		}
		ok = s.M.And(ok, s.M.Or(kept[i].Not(), a.ok))
	}
	return answer{ok: s.M.And(s.M.AtLeast(n.K, kept), ok)}
}

func (s *Structure) inSeries(all []answer) answer {
	return s.quorumAnswer(all, func(each []bdd.Ref) bdd.Ref { return s.M.And(each...) })
}

func (s *Structure) atLeast(k int, all []answer) answer {
	return s.quorumAnswer(all, func(each []bdd.Ref) bdd.Ref { return s.M.AtLeast(k, each) })
}

// quorumAnswer combines the answers in all by the gate enough. The result is right if enough of them are right and none is wrong. It is
// wrong if enough of them answer but the result is not right.
func (s *Structure) quorumAnswer(all []answer, enough func([]bdd.Ref) bdd.Ref) answer {
	ok := enough(lists.Map(all, func(a answer) bdd.Ref { return a.ok }))
	wrong := s.M.Or(lists.Map(all, func(a answer) bdd.Ref { return a.wrong })...)
	if wrong == bdd.False {
		return answer{ok: ok}
	}
	ok = s.M.And(ok, wrong.Not())
	return answer{ok, s.M.And(enough(lists.Map(all, s.answered)), ok.Not())}
}

func (s *Structure) answered(a answer) bdd.Ref { return s.M.Or(a.ok, a.wrong) }

// ifThenElse returns the answer that equals a where f is true, and b elsewhere.
func (s *Structure) ifThenElse(f bdd.Ref, a, b answer) answer {
	return answer{s.M.Ite(f, a.ok, b.ok), s.M.Ite(f, a.wrong, b.wrong)}
}

// onlyIf returns the answer that equals a where f is true, and is no answer elsewhere.
func (s *Structure) onlyIf(f bdd.Ref, a answer) answer {
	return answer{s.M.And(f, a.ok), s.M.And(f, a.wrong)}
}
