package bdd

// lanes is the number of weights that share one pass over a diagram. A pass is limited by memory, not arithmetic.
const lanes = 4

// row holds the probabilities of a variable or a node under several weights.
type row [lanes]Prob

// Birnbaum returns, for each of some weights and every variable v, the derivative of P(f) with respect to v's
// probability: P(f | v) - P(f | not v) (Birnbaum 1969). For several functions it is the derivative of the sum of their
// probabilities. drops holds, for each group, how much lower P(f) is in each later one of its Cases than in the first:
// for the second case at the group's first variable, and so on. The cost is two passes over the nodes for every four
// weights, whatever the number of variables.
//
// The error of each value is about 1e-16 times its largest possible share of P(f) or of P(not f), whichever is smaller:
// digits are lost only by a variable that is 1e-10 times less important than the others.
func (m *Manager) Birnbaum(fs []Ref, weights ...*Weights) (slopes, drops [][]float64) {
	l := layout{m, make([]uint32, len(m.nodes)), make([]placed, 1)}
	roots := make([]Ref, len(fs))
	for i, f := range fs {
		roots[i] = l.ref(f)
	}
	vars, p := make([]row, m.Vars()), make([]row, len(l.nodes)) // probabilities by variable and by node
	down := make([][lanes]float64, len(l.nodes))                // derivative of P(f) by that of a node
	entered := make([][lanes]float64, len(l.nodes))             // the part of it from paths that enter the node's group at this node
	slopes, drops = make([][]float64, len(weights)), make([][]float64, len(weights))
	for i := range slopes {
		slopes[i], drops[i] = make([]float64, m.Vars()), make([]float64, m.Vars())
	}
	var left []Ref
	for first := 0; first < len(weights); first += lanes {
		if err := m.ctx.Err(); err != nil {
			m.fail(err)
			break
		}
		last := min(first+lanes, len(weights))
		for k, w := range weights[first:last] {
			for v, p := range w.vars {
				vars[v][k] = p
			}
		}
		l.weigh(vars, p)
		clear(down)
		clear(entered)
		for _, root := range roots {
			for k := range lanes {
				down[root.node()][k] += 1 - 2*float64(root.sign())
			}
			entered[root.node()] = down[root.node()]
		}
		for i := len(l.nodes) - 1; i > 0; i-- {
			d, from := &l.nodes[i], &down[i]
			x, lo, hi := &vars[d.v], d.lo.node(), d.hi.node()
			toLo, toHi, sign := &down[lo], &down[hi], 1-2*float64(d.hi.sign())
			for k, slope := range slopes[first:last] {
				slope[d.v] += float64(from[k] * Rise(p[lo][k], p[hi][k].signed(d.hi.sign())))
				toLo[k] += float64(from[k] * x[k].Q)
				toHi[k] += float64(sign * from[k] * x[k].P)
			}
			of := m.groups[d.v]
			if m.groups[l.nodes[lo].v] != of {
				for k := range lanes {
					entered[lo][k] += float64(from[k] * x[k].Q)
				}
			}
			if m.groups[l.nodes[hi].v] != of {
				for k := range lanes {
					entered[hi][k] += float64(sign * from[k] * x[k].P)
				}
			}
			if of.size == 1 || entered[i] == [lanes]float64{} {
				continue
			}
			left = l.cases(Ref(i<<1), of, left)
			for c, g := range left[1:] {
				for k, drop := range drops[first:last] {
					drop[int(of.first)+c] += float64(entered[i][k] * Rise(p[g.node()][k].signed(g.sign()), p[left[0].node()][k].signed(left[0].sign())))
				}
			}
		}
	}
	for i := range drops {
		for v, of := range m.groups {
			if of.size == 1 {
				drops[i][v] = slopes[i][v]
			}
		}
	}
	return slopes, drops
}

// Rise returns hi.P - lo.P from the smaller members of the pairs.
func Rise(lo, hi Prob) float64 {
	if hi.P+lo.P <= hi.Q+lo.Q {
		return hi.P - lo.P
	}
	return lo.Q - hi.Q
}

// layout puts the nodes of a function side by side for passes over all of them: children come before their parents, the constant False
// first. Their Refs are to places in the layout.
type layout struct {
	*Manager
	place []uint32 // by node
	nodes []placed
}

type placed struct {
	lo, hi Ref
	v      uint32
}

// cases is Cases of a group for a function in the layout.
func (l *layout) cases(f Ref, of group, dst []Ref) []Ref {
	dst = dst[:0]
	at := func(f Ref) int32 { // the place in the group of the topmost variable, -1 outside
		if d := &l.nodes[f.node()]; !f.constant() && l.groups[d.v] == of {
			return int32(d.v) - of.first
		}
		return -1
	}
	for i := range of.size {
		one := f
		if at(f) == i {
			d := &l.nodes[f.node()]
			one, f = d.hi^f.sign(), d.lo^f.sign()
		}
		for at(one) >= 0 {
			one = l.nodes[one.node()].lo ^ one.sign()
		}
		dst = append(dst, one)
	}
	return append(dst, f)
}

// weigh gives each node its probabilities, from those of the variables.
func (l *layout) weigh(vars, p []row) {
	for k := range lanes {
		p[0][k] = Prob{0, 1}
	}
	for i := 1; i < len(l.nodes); i++ {
		d := &l.nodes[i]
		x, lo, hi, to := &vars[d.v], &p[d.lo.node()], &p[d.hi.node()], &p[i]
		for k := range lanes {
			to[k] = mix(x[k], lo[k], hi[k].signed(d.hi.sign()))
		}
	}
}

// Probs returns the probabilities of some functions under each of several assignments of probabilities to the
// variables. It makes one pass over the nodes for every four assignments.
func (m *Manager) Probs(fs []Ref, under [][]Prob) [][]Prob {
	l := layout{m, make([]uint32, len(m.nodes)), make([]placed, 1)}
	roots := make([]Ref, len(fs))
	for i, f := range fs {
		roots[i] = l.ref(f)
	}
	vars, p, found := make([]row, m.Vars()), make([]row, len(l.nodes)), make([][]Prob, len(under))
	for i := range found {
		found[i] = make([]Prob, len(fs))
	}
	for first := 0; first < len(under); first += lanes {
		if err := m.ctx.Err(); err != nil {
			m.fail(err)
			break
		}
		some := under[first:min(first+lanes, len(under))]
		for k := range some {
			for v, p := range some[k] {
				vars[v][k] = p
			}
		}
		l.weigh(vars, p)
		for k := range some {
			for i, f := range roots {
				found[first+k][i] = p[f.node()][k].signed(f.sign())
			}
		}
	}
	return found
}

// ref gives f in the layout.
func (l *layout) ref(f Ref) Ref {
	n := f.node()
	if n != 0 && l.place[n] == 0 {
		d := &l.Manager.nodes[n]
		lo, hi := l.ref(d.lo), l.ref(d.hi)
		l.place[n] = uint32(len(l.nodes))
		l.nodes = append(l.nodes, placed{lo, hi, d.v})
	}
	return Ref(l.place[n]<<1) | f.sign()
}
