package bdd

// Given returns the conditional probabilities of f for each case of each group of variables. A group of n variables has
// n+1 cases. For example, a group of the variables x and y has the cases "only x is true", "only y is true" and
// "neither is true", in that order.
//
// Both results are indexed by the first variable g of a group, and then by a case i. prob[g][i] is the probability of f
// given that case, and rises[g][i] is prob[g][i] - prob[g][0]. Both are nil for a group that f does not depend on.
//
// Each probability is a sum of positive terms, so it keeps its relative accuracy. The rises are summed separately, as
// in [Manager.Birnbaum].
func (w *Weights) Given(f Ref) (prob, rises [][]float64) {
	m := w.m
	w.dropStaleCache()
	prob = make([][]float64, m.Vars())
	rises = make([][]float64, m.Vars())
	nodes := m.reachable(f)
	for _, n := range nodes {
		if g := m.groups[m.nodes[n].v]; prob[g.first] == nil {
			prob[g.first] = make([]float64, g.size+1)
			rises[g.first] = make([]float64, g.size+1)
		}
	}
	// Think of a random path from the root to a constant. For a given group, the path either tests some variable of the
	// group or skips the whole group. So the probability of f given a case is a sum of two terms:
	//
	//  1. For each node at which a path can enter the group: the probability of entering there, times the probability
	//     of the node's cofactor for that case.
	//  2. The probability that a path skips the group and ends in True. This term is the same for all cases, so it does
	//     not affect the rises.
	//
	// One pass from the top down adds term 1 to prob, and collects term 2 in skipping.
	skipping := make(segmentTree, 2*m.Vars()) // by level of the variable order
	w.addSkippedLevels(skipping, 0, f, 1)     // every path skips the levels above the root
	var cofactors []Ref
	w.descend(f, nodes, func(sub Ref, reach flow) {
		g := m.topGroup(sub)
		// Term 1. reach.enter is the probability that a path enters the group g at the node sub.
		if reach.enter > 0 {
			cofactors = m.Cases(sub, int(g.first), int(g.size), cofactors)
			firstCase := w.prob(cofactors[0])
			for i, cofactor := range cofactors {
				p := w.prob(cofactor)
				prob[g.first][i] += reach.enter * p.P
				rises[g.first][i] += reach.enter * Rise(firstCase, p)
			}
		}
		// Term 2. Each of the two edges out of sub may skip some groups below g.
		reached := reach.enter + reach.within // from above g, or from another node of g
		belowGroup := int(m.level[g.first] + g.size)
		variable := w.vars[m.topVar(sub)] // it is true with the probability P, and false with Q
		lo, hi := m.children(sub)
		w.addSkippedLevels(skipping, belowGroup, lo, reached*variable.Q)
		w.addSkippedLevels(skipping, belowGroup, hi, reached*variable.P)
	})
	// Add term 2 to every case of every group.
	for firstVar, byCase := range prob {
		for i := range byCase {
			byCase[i] += skipping.at(int(m.level[firstVar]))
		}
	}
	return prob, rises
}

// addSkippedLevels accounts for an edge to child, which a path takes with the probability p. The edge skips the levels
// of the variable order from firstSkipped down to the group of child. For each of these levels, addSkippedLevels adds
// to skipping the probability that a path takes the edge and ends in True.
func (w *Weights) addSkippedLevels(skipping segmentTree, firstSkipped int, child Ref, p float64) {
	if end := w.m.groupLevel(child); firstSkipped < end {
		skipping.add(firstSkipped, end, p*w.prob(child).P)
	}
}

// groupLevel returns the level at which the group of f's top variable begins. For a constant it returns a level below
// all variables.
func (m *Manager) groupLevel(f Ref) int {
	if f.isConstant() {
		return m.Vars()
	}
	return int(m.level[m.topGroup(f).first])
}

// A segmentTree is an array of sums that can add a number to a whole range of positions in logarithmic time, without
// any subtraction. Its length is twice the number of positions.
type segmentTree []float64

// add adds x to each position in the range [from, to).
func (s segmentTree) add(from, to int, x float64) {
	n := len(s) / 2
	// Position i is the leaf s[n+i], and the parent of s[k] is s[k/2]. Climb from both ends of the range.
	for l, r := from+n, to+n; l < r; l, r = l/2, r/2 {
		if l%2 == 1 { // s[l] is a right child, so its parent also covers positions before the range
			s[l] += x
			l++
		}
		if r%2 == 1 { // s[r-1] is a left child, so its parent also covers positions after the range
			r--
			s[r] += x
		}
	}
}

// at returns the sum of everything that was added to a position.
func (s segmentTree) at(place int) float64 {
	sum := 0.0
	for i := place + len(s)/2; i > 0; i /= 2 {
		sum += s[i]
	}
	return sum
}
