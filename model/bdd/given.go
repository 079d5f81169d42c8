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
	// Follow all paths from the top down. A path that enters a group contributes the probability of the cofactor for
	// each case. A path that skips a group contributes the same to all its cases, and is collected in skipping.
	skipping := make(segmentTree, 2*m.Vars()) // by level: the probability of the paths to True that skip it
	w.addSkippedLevels(skipping, 0, f, 1)     // every path skips the levels above the root
	var cases []Ref
	w.descend(f, nodes, func(sub Ref, reach flow) {
		// reach.enter is the probability that a path enters the group at this node. reach.within is the probability
		// that it comes from another node of the group.
		g := m.topGroup(sub)
		if reach.enter > 0 {
			cases = m.Cases(sub, int(g.first), int(g.size), cases)
			first := w.prob(cases[0])
			for i, cofactor := range cases {
				p := w.prob(cofactor)
				prob[g.first][i] += reach.enter * p.P
				rises[g.first][i] += reach.enter * Rise(first, p)
			}
		}
		// x.P is the probability that the variable is true, and x.Q that it is false.
		x := w.vars[m.topVar(sub)]
		belowGroup := int(m.level[g.first] + g.size)
		total := reach.enter + reach.within
		lo, hi := m.children(sub)
		w.addSkippedLevels(skipping, belowGroup, lo, total*x.Q)
		w.addSkippedLevels(skipping, belowGroup, hi, total*x.P)
	})
	for v, list := range prob {
		for i := range list {
			list[i] += skipping.at(int(m.level[v]))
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
