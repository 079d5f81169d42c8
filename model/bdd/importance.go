package bdd

import "slices"

// lanes is the number of sets of weights that one pass over a diagram evaluates side by side. Memory access limits the
// speed of a pass, so the extra arithmetic is almost free.
const lanes = 4

// A row holds the probabilities of one variable or node in each lane.
type row [lanes]Prob

// Birnbaum calculates the Birnbaum importance (1969) of every variable, once for each of the given weights. The results
// are summed over the functions fs. For a single function f, and under weights[k]:
//
//   - slopes[k][v] is P(f | v) - P(f | not v), which is the derivative of P(f) with respect to P(v).
//   - drops[k] is the equivalent for a choice among several cases, which is encoded by a [Manager.Group] of variables.
//     A group of n variables has n+1 cases. In case i only its variable i is true, and in the last case none is. If the
//     group begins at variable g, then drops[k][g+i-1] is P(f | case 0) - P(f | case i), for i from 1 to n.
//
// Birnbaum makes two passes over the nodes for every four weights, however many variables there are. If the context is
// canceled, the manager fails and the remaining results are 0.
//
// The results are differences, so they can lose digits. That matters only for a variable that is about 1e10 times less
// important than the others. The absolute error is about 1e-16 times the variable's largest possible contribution to
// min(P(f), P(not f)).
func (m *Manager) Birnbaum(fs []Ref, weights ...*Weights) (slopes, drops [][]float64) {
	l, roots := m.newLayout(fs)
	slopes = make([][]float64, len(weights))
	drops = make([][]float64, len(weights))
	for i := range weights {
		slopes[i] = make([]float64, m.Vars())
		drops[i] = make([]float64, m.Vars())
	}
	pass := backwardPass{
		layout:  l,
		vars:    make([]row, m.Vars()),
		probs:   make([]row, len(l.nodes)),
		adjoint: make([][lanes]float64, len(l.nodes)),
	}
	if slices.ContainsFunc(m.groups, func(g group) bool { return g.size > 1 }) {
		pass.entered = make([][lanes]float64, len(l.nodes))
	}
	for first := 0; first < len(weights); first += lanes {
		if err := m.ctx.Err(); err != nil {
			m.fail(err)
			break
		}
		last := min(first+lanes, len(weights))
		// Load the next batch of weights into the lanes.
		for k, w := range weights[first:last] {
			for v, p := range w.vars {
				pass.vars[v][k] = p
			}
		}
		l.weigh(pass.vars, pass.probs)
		pass.run(roots, slopes[first:last], drops[first:last])
	}
	// The passes leave out the drop of a group with one variable, which equals the slope of that variable.
	for i := range drops {
		for v, g := range m.groups {
			if g.size == 1 {
				drops[i][v] = slopes[i][v]
			}
		}
	}
	return slopes, drops
}

// A backwardPass differentiates the probability of a diagram in reverse mode, from the roots to the constant.
type backwardPass struct {
	*layout
	vars  []row // by variable: its probabilities
	probs []row // by node: its probabilities

	// By node: the derivative of the result with respect to the node's probability. That is the probability of reaching
	// the node from a root, where a path through an odd number of complemented edges counts as negative.
	adjoint [][lanes]float64

	// By node: like adjoint, but only for the paths that enter the node's group of variables at this node. A path can
	// visit several nodes of one group, and must count only once toward the group's drops. It is nil if every
	// group has a single variable.
	entered [][lanes]float64
}

// run adds the derivatives of the total probability of roots to slopes and drops, which have one slice for each lane in
// use. See [Manager.Birnbaum] for their meaning. It leaves out the drops of groups that have a single variable.
func (b *backwardPass) run(roots []Ref, slopes, drops [][]float64) {
	p, adjoint, entered := b.probs, b.adjoint, b.entered
	clear(adjoint)
	clear(entered)
	for _, root := range roots {
		for k := range lanes {
			adjoint[root.node()][k] += signFactor(root)
		}
		if entered != nil {
			entered[root.node()] = adjoint[root.node()]
		}
	}
	var cases []Ref
	// Parents come after their children in a layout, so this loop goes from the top down. Node 0 is the constant.
	for i := len(b.nodes) - 1; i > 0; i-- {
		node := &b.nodes[i]
		x := &b.vars[node.v] // the probabilities that the node's variable is true (P) and false (Q)
		lo, hi := node.lo.node(), node.hi.node()
		hiSign := signFactor(node.hi) // only the high edge can be complemented
		adjNode := &adjoint[i]
		adjLo, adjHi := &adjoint[lo], &adjoint[hi]
		// The node's probability is x.Q*P(lo) + x.P*P(hi). So its derivative is P(hi) - P(lo) with respect to the
		// variable, x.Q with respect to lo, and x.P with respect to hi. By the chain rule, each is multiplied by the
		// node's adjoint. The float64 conversions prevent fused multiply-adds, so that all processors agree.
		for k, slope := range slopes {
			pLo, pHi := p[lo][k], p[hi][k].negatedIf(node.hi.sign())
			slope[node.v] += float64(adjNode[k] * Rise(pLo, pHi))
			adjLo[k] += float64(adjNode[k] * x[k].Q)
			adjHi[k] += float64(hiSign * adjNode[k] * x[k].P)
		}
		if entered == nil {
			continue
		}

		// If a child belongs to another group, the paths to it enter that group at the child.
		g := b.groups[node.v]
		if b.groups[b.nodes[lo].v] != g {
			for k := range lanes {
				entered[lo][k] += float64(adjNode[k] * x[k].Q)
			}
		}
		if b.groups[b.nodes[hi].v] != g {
			for k := range lanes {
				entered[hi][k] += float64(hiSign * adjNode[k] * x[k].P)
			}
		}

		// The paths that enter g at this node contribute to the drops of g.
		isEntry := entered[i] != [lanes]float64{}
		if g.size > 1 && isEntry {
			cases = b.cases(refTo(uint32(i)), g, cases) // what is left of the node's function in each case of g
			b.addDrops(drops, g, cases, &entered[i])
		}
	}
}

// addDrops adds one node's contribution to P(f | case 0) - P(f | case i), for each later case i of the node's group g.
// cases holds the node's cofactor for each case. weight is the adjoint of the paths that enter g at the node.
func (b *backwardPass) addDrops(drops [][]float64, g group, cases []Ref, weight *[lanes]float64) {
	first := cases[0]
	for c, other := range cases[1:] {
		for k, drop := range drops {
			pFirst := b.probs[first.node()][k].negatedIf(first.sign())
			pOther := b.probs[other.node()][k].negatedIf(other.sign())
			drop[int(g.first)+c] += float64(weight[k] * Rise(pOther, pFirst))
		}
	}
}

// signFactor returns -1 if f is complemented, and otherwise 1. That is the derivative of P(f) with respect to the
// probability of f's node.
func signFactor(f Ref) float64 { return 1 - 2*float64(f.sign()) }

// Rise returns hi.P - lo.P. If the complements are smaller, it calculates the equal value lo.Q - hi.Q, which is more
// accurate.
func Rise(lo, hi Prob) float64 {
	if hi.P+lo.P <= hi.Q+lo.Q {
		return hi.P - lo.P
	}
	return lo.Q - hi.Q
}
