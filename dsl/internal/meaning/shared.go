package meaning

import "slices"

// relateAlternatives applies the two rules that look at both sides of an `or`, an `else` or a retry. nodes lists all
// nodes of a model.
func relateAlternatives(nodes []node) {
	for _, n := range nodes {
		switch n := n.(type) {
		case *threshold:
			if n.needed < len(n.members) {
				eachPair(n.members, func(a, b node) { joinSelections(a, b, nodes) })
			}
		case *fallback:
			joinSelections(n.first, n.second, nodes)
			shareCapacities(n.first, n.second)
		case *balancer:
			if n.retries > 0 {
				eachPair(n.members, func(a, b node) { joinSelections(a, b, nodes) })
				eachPair(n.members, shareCapacities)
			}
		}
	}
}

// A selection is a clause that only some requests follow to its dependency.
type selection interface {
	node
	kind() any       // equal for clauses that can select the same requests
	chosenBy() *node // the clause whose random choice it uses
}

func (p *partial) kind() any       { return [2]any{p.name, p.share} }
func (p *partial) chosenBy() *node { return &p.selector }
func (l *lookup) kind() any        { return [2]any{l.backend, l.hit} }
func (l *lookup) chosenBy() *node  { return &l.selector }

// joinSelections makes a clause below a and a clause below b select the same requests, if they are `hits` with the same
// dependency name and share, or `via` with the same backend and hit rate. A payment is still a payment in another
// region. Several such clauses on one side are paired off in order, after those that use the same cache. Any other two
// clauses select requests independently.
func joinSelections(a, b node, nodes []node) {
	joinMatching(a, b, nodes, func(one, other selection) bool {
		lookups := ofType[*lookup]([]node{one, other})
		return len(lookups) == 2 && lookups[0].cache == lookups[1].cache
	})
	joinMatching(a, b, nodes, func(one, other selection) bool { return one.kind() == other.kind() })
}

func joinMatching(a, b node, nodes []node, match func(one, other selection) bool) {
	inA := ofType[selection](below(node.next, a))
	inB := ofType[selection](below(node.next, b))
	isUsedIn := func(side []selection, s selection) bool {
		return slices.ContainsFunc(side, func(other selection) bool { return *other.chosenBy() == *s.chosenBy() })
	}
	for _, one := range inA {
		for _, other := range inB {
			if !match(one, other) || isUsedIn(inB, one) || isUsedIn(inA, other) {
				continue
			}
			replaced := *other.chosenBy()
			for _, s := range ofType[selection](nodes) {
				if *s.chosenBy() == replaced {
					*s.chosenBy() = *one.chosenBy()
				}
			}
		}
	}
}

// shareCapacities tells the services that handle a first try which capacities the next try uses. While such a service
// is down itself, it passes on nothing to them, because a dead region sends no queries.
func shareCapacities(first, second node) {
	used := capacitiesOf(below(node.next, second))
	for _, s := range ofType[*service](below(node.next, first)) {
		s.sharedWith = append(s.sharedWith, used...)
	}
}

// eachPair calls f for every two different members, in both orders.
func eachPair(members []node, f func(a, b node)) {
	for i, a := range members {
		for j, b := range members {
			if i != j {
				f(a, b)
			}
		}
	}
}

func ofType[T node](nodes []node) []T {
	var found []T
	for _, n := range nodes {
		if x, ok := n.(T); ok {
			found = append(found, x)
		}
	}
	return found
}
