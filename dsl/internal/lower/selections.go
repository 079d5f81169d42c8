package lower

import (
	"maps"
	"slices"

	"nines/dsl/internal/walk"
	"nines/model"
)

// This file makes the alternatives of a request agree on what the request needs. A payment that fails in one region is
// still a payment in the next, and a request that misses a cache misses it again. So across an `or`, an `else` or a
// retry, these clauses select the same requests:
//
//   - `hits` clauses with the same dependency name and share
//   - `via` clauses whose caches have the same backend and hit rate
//
// Any other two clauses select their requests independently.

// A selection is a set of `hits` or `via` clauses that select the same requests.
type selection struct {
	clauses []int // their Mix or Cached nodes

	// spared holds, by clause, a node that is up for the requests that do not go on to the dependency. It is nil if the
	// clauses are identical, and no load depends on it. They can then share the first of their nodes.
	spared map[int]int
}

// A selectionKey is equal for the clauses that can be in one selection.
type selectionKey struct {
	dependency string // for `hits`
	share      model.Prob
	node       int // for `via`: the backend, or the cache
}

// selectionKeys returns the key of each clause that shares its key with another.
func (l *Graph) selectionKeys() map[int]selectionKey {
	keys := map[int]selectionKey{}
	counts := map[selectionKey]int{}
	for node := range l.sys.Nodes {
		n := &l.sys.Nodes[node]
		if name, isHits := l.Hits[node]; isHits {
			keys[node] = selectionKey{dependency: name, share: n.Shares[0], node: model.None}
		} else if backend, isVia := l.traffic.Backends[node]; isVia {
			keys[node] = selectionKey{share: n.Hit, node: backend}
		} else {
			continue
		}
		counts[keys[node]]++
	}
	maps.DeleteFunc(keys, func(_ int, key selectionKey) bool { return counts[key] == 1 })
	return keys
}

// findSelections fills in l.selections. It must run before the loads are calculated.
func (l *Graph) findSelections() {
	keys := l.selectionKeys()
	if len(keys) == 0 {
		return
	}
	clauses := slices.Sorted(maps.Keys(keys))
	byCache := map[int]selectionKey{} // clauses with the same cache are paired off first
	for _, clause := range clauses {
		l.selections[clause] = &selection{clauses: []int{clause}}
		if n := &l.sys.Nodes[clause]; n.Kind == model.Cached {
			byCache[clause] = selectionKey{node: n.Children[0]}
		}
	}
	triesOne := map[int]bool{}
	for _, g := range l.BalancedGroups {
		triesOne[g.Counting] = g.Retry == 0 && g.Rotation != nil && g.Routes == nil
	}
	reachesClause := withCallers(l.sys, clauses)
	for node, n := range l.sys.Nodes {
		if reachesClause[node] && (n.Kind == model.Else || n.Kind == model.AtLeast && !triesOne[node]) {
			l.joinAlternatives(n.Children, byCache, reachesClause)
			l.joinAlternatives(n.Children, keys, reachesClause)
		}
	}
	maps.DeleteFunc(l.selections, func(_ int, s *selection) bool { return len(s.clauses) == 1 })
	if len(l.selections) > 0 {
		l.addSparedNodes()
	}
}

// joinAlternatives joins the selections that have equal keys and lie below different alternatives. If an alternative
// has several with one key, they are paired off in order, so that they stay independent of each other.
func (l *Graph) joinAlternatives(alternatives []int, keys map[int]selectionKey, reachesClause map[int]bool) {
	towardClauses := func(node int) []int {
		return slices.DeleteFunc(slices.Clone(l.sys.Nodes[node].Children), func(c int) bool { return !reachesClause[c] })
	}
	earlier := map[selectionKey][]int{} // one clause of each selection in the earlier alternatives
	for _, alternative := range alternatives {
		var clauses []int
		for _, node := range slices.Sorted(maps.Keys(walk.Reachable([]int{alternative}, towardClauses))) {
			if _, isClause := keys[node]; isClause {
				clauses = append(clauses, node)
			}
		}
		isInAlternative := func(other int) bool {
			return slices.ContainsFunc(clauses, func(c int) bool { return l.selections[c] == l.selections[other] })
		}
		for _, clause := range clauses {
			candidates := earlier[keys[clause]]
			if slices.ContainsFunc(candidates, func(c int) bool { return l.selections[c] == l.selections[clause] }) {
				continue
			}
			if i := slices.IndexFunc(candidates, func(c int) bool { return !isInAlternative(c) }); i >= 0 {
				l.joinSelections(l.selections[candidates[i]], l.selections[clause])
			} else {
				earlier[keys[clause]] = append(candidates, clause)
			}
		}
	}
}

func (l *Graph) joinSelections(kept, other *selection) {
	for _, clause := range other.clauses {
		kept.clauses = append(kept.clauses, clause)
		l.selections[clause] = kept
	}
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

// addSparedNodes gives a node of its own to the choice of each selection that needs one.
func (l *Graph) addSparedNodes() {
	isLoaded := l.nodesAbove(func(node int) bool { return l.traffic.HasDemand && l.CapacityOf(node) > 0 })
	for _, s := range l.sortedSelections() {
		first := l.sys.Nodes[s.clauses[0]]
		differs := func(clause int) bool { return selected(&l.sys.Nodes[clause]) != selected(&first) }
		hasOtherCache := func(clause int) bool { return l.sys.Nodes[clause].Children[0] != first.Children[0] }
		cachesDiffer := first.Kind == model.Cached && slices.ContainsFunc(s.clauses, hasOtherCache)
		if !isLoaded[selected(&first)] && !slices.ContainsFunc(s.clauses, differs) && !cachesDiffer {
			continue
		}
		// The clause with a dependency that is always down serves just the requests that do not need it.
		always := l.add(model.NewNode(model.Series), first.Pos)
		never := l.add(model.NewNode(model.Not, always), first.Pos)
		choice := first
		switch {
		case cachesDiffer:
			choice.Children = []int{always, never}
		case first.Kind == model.Cached:
			choice.Children = []int{first.Children[0], never}
		default:
			choice.Children = []int{never, always}
		}
		chosen := l.add(choice, first.Pos)
		s.spared = map[int]int{}
		for _, clause := range s.clauses {
			s.spared[clause] = chosen
			if cachesDiffer { // a hit also needs a correct answer from the clause's own cache
				answered := l.sys.Nodes[clause]
				answered.Children = []int{answered.Children[0], never}
				answered.Hit = model.Prob{P: 1}
				s.spared[clause] = l.add(model.NewNode(model.Series, chosen, l.add(answered, answered.Pos)), answered.Pos)
			}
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
	for _, s := range l.sortedSelections() {
		for i, clause := range s.clauses {
			if s.spared == nil && i == 0 {
				continue
			}
			plain := l.sys.Nodes[clause]
			n := model.NewNode(model.Series, s.clauses[0])
			if s.spared != nil {
				n = l.sparingGate(clause, s.spared[clause])
			}
			n.Pos = plain.Pos
			n.View = &model.View{Of: l.add(plain, plain.Pos)} // diagrams show the clause as it was written
			l.sys.Nodes[clause] = n
		}
	}
}

// sparingGate returns the gate for a clause whose choice is made by the node spared. Like the clause, it is degraded
// unless its dependency and its cache work fully.
func (l *Graph) sparingGate(clause, spared int) model.Node {
	plain := l.sys.Nodes[clause]
	if l.mayAnswerWrongly(clause) {
		l.noteRejectedTwice(clause, "a wrong answer of this dependency also reaches the requests that do not need it",
			"To choose its requests independently, give each alternative a different share.")
	}
	if plain.Kind == model.Mix {
		return KOfN(1, []int{selected(&plain), spared})
	}
	served := model.NewNode(model.Else, spared, selected(&plain))
	served.Covers = model.Prob{P: 1}
	allWork := model.NewNode(model.Series, plain.Children...)
	return KOfN(1, []int{l.add(served, plain.Pos), l.add(allWork, plain.Pos)})
}
