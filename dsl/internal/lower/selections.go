package lower

import (
	"cmp"
	"maps"
	"slices"

	"nines/model"
)

// This file makes the alternatives of a request agree on what the request needs. A payment that fails in one region is
// still a payment in the next, and a request that misses a cache misses it again. So across an `or`, an `else` or a
// retry, one draw decides for all paired clauses, and the smaller share lies inside the larger. selection_pairs.go
// finds the pairs.

// A selection is a set of `hits` or `via` clauses that select the same requests.
type selection struct {
	clauses []int // their Mix or Cached nodes

	// spared holds, by clause, a node that is up for the requests that do not go on to the dependency. It is nil if the
	// clauses are identical, and no load depends on it. They can then share the first of their nodes.
	spared map[int]int
}

// sortedSelections returns each selection once, in the order of their first clauses.
func (l *Graph) sortedSelections() (all []*selection) {
	for _, clause := range slices.Sorted(maps.Keys(l.selections)) {
		if s := l.selections[clause]; s.clauses[0] == clause {
			all = append(all, s)
		}
	}
	return all
}

// selected returns the dependency of a `hits` or `via` clause.
func selected(clause *model.Node) int {
	if clause.Kind == model.Cached {
		return clause.Children[1]
	}
	return clause.Children[0]
}

// selectedShare returns the share of the requests that a `hits` clause selects, or that miss the cache of a `via` clause.
func (l *Graph) selectedShare(clause int) model.Prob {
	n := &l.sys.Nodes[clause]
	if n.Kind == model.Cached {
		return n.Hit.Not()
	}
	return n.Shares[0]
}

// addSparedNodes gives nodes of their own to the choices of each selection that needs them.
func (l *Graph) addSparedNodes() {
	isLoaded := l.nodesAbove(func(node int) bool { return l.traffic.HasDemand && l.CapacityOf(node) > 0 })
	for _, s := range l.sortedSelections() {
		first := l.sys.Nodes[s.clauses[0]]
		differs := func(clause int) bool {
			return selected(&l.sys.Nodes[clause]) != selected(&first) || l.selectedShare(clause) != l.selectedShare(s.clauses[0])
		}
		hasOtherCache := func(clause int) bool { return l.sys.Nodes[clause].Children[0] != first.Children[0] }
		cachesDiffer := first.Kind == model.Cached && slices.ContainsFunc(s.clauses, hasOtherCache)
		if isLoaded[selected(&first)] || slices.ContainsFunc(s.clauses, differs) || cachesDiffer {
			l.addChoices(s, cachesDiffer)
		}
	}
}

// addChoices fills in s.spared. A clause whose dependency is always down serves just the requests that do not need it.
// Each larger share gets a further such choice, among the requests that the smaller shares have spared.
func (l *Graph) addChoices(s *selection, cachesDiffer bool) {
	first := l.sys.Nodes[s.clauses[0]]
	always := l.add(model.NewNode(model.Series), first.Pos)
	never := l.add(model.NewNode(model.Not, always), first.Pos)
	byShare := func(a, b int) int { return cmp.Compare(l.selectedShare(a).P, l.selectedShare(b).P) }
	s.spared = map[int]int{}
	var choices []int
	latest := always
	smaller := model.Prob{Q: 1}
	for _, clause := range slices.SortedStableFunc(slices.Values(s.clauses), byShare) {
		if share := l.selectedShare(clause); choices == nil || share.P > smaller.P {
			further := cmp.Or(furtherShare(smaller.Not(), share.Not()), model.Prob{Q: 1})
			choice := first
			if first.Kind == model.Mix {
				choice.Children = []int{never, latest}
				choice.Shares = []model.Prob{further, further.Not()}
			} else {
				choice.Children = []int{first.Children[0], never}
				choice.Hit = further.Not()
			}
			if cachesDiffer {
				choice.Children[0] = always
			}
			latest = l.add(choice, first.Pos)
			choices = append(choices, latest)
			smaller = share
		}
		s.spared[clause] = latest
		if cachesDiffer { // a hit also needs a correct answer from the clause's own cache
			answered := l.sys.Nodes[clause]
			answered.Children = []int{answered.Children[0], never}
			answered.Hit = model.Prob{P: 1}
			needed := append(slices.Clone(choices), l.add(answered, answered.Pos))
			s.spared[clause] = l.add(model.NewNode(model.Series, needed...), answered.Pos)
		}
	}
}

// selectedLoads returns the loads that a `hits` or `via` clause passes on to its dependency. sampled holds them for the
// case that the requests are a random sample. Those that are sent again are not, because they may have failed just
// because they need that dependency.
func (l *Graph) selectedLoads(clause int, loads, sampled []model.Load) []model.Load {
	s := l.selections[clause]
	if s == nil || s.spared == nil {
		return sampled
	}
	for i, load := range loads {
		if l.traffic.hasFront(load, fallbackFront|resentFront) {
			sampled[i] = scaledLoads(loads[i:i+1], 1, model.Front{Cache: s.spared[clause], Overflow: true})[0]
		}
	}
	return sampled
}

// ShareSelections rewrites the clauses of each selection so that they select the same requests.
func (l *Graph) ShareSelections() {
	if len(l.selections) == 0 {
		return
	}
	misleads := l.nodesAbove(l.answersWrongly)
	for _, s := range l.sortedSelections() {
		for i, clause := range s.clauses {
			if s.spared == nil && i == 0 {
				continue
			}
			plain := l.sys.Nodes[clause]
			n := model.NewNode(model.Series, s.clauses[0])
			if s.spared != nil {
				n = l.sparingGate(clause, s.spared[clause], misleads[clause])
			}
			n.Pos = plain.Pos
			n.View = &model.View{Of: l.add(plain, plain.Pos)} // diagrams show the clause as it was written
			l.sys.Nodes[clause] = n
		}
	}
}

// sparingGate returns the gate for a clause whose choice is made by the node spared. Like the clause, it is degraded
// unless its dependency and its cache work fully. misleads says whether they can answer wrongly.
func (l *Graph) sparingGate(clause, spared int, misleads bool) model.Node {
	plain := l.sys.Nodes[clause]
	if plain.Kind == model.Mix && !misleads {
		return KOfN(1, []int{selected(&plain), spared})
	}
	served := model.NewNode(model.Else, spared, selected(&plain))
	served.Covers = model.Prob{P: 1}
	allWork := model.NewNode(model.Series, plain.Children...)
	if misleads { // A wrong answer must not reach the requests that are spared.
		isNotRight := l.add(model.NewNode(model.Not, l.addFailedIfWrong(l.add(allWork, plain.Pos), plain.Pos)), plain.Pos)
		isRight := l.add(model.NewNode(model.Not, isNotRight), plain.Pos) // unlike a cache, it is healthy while it is up
		allWork.Children = append(slices.Clone(plain.Children), isRight)
	}
	return KOfN(1, []int{l.add(served, plain.Pos), l.add(allWork, plain.Pos)})
}
