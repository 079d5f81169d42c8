package bdd

// A layout is a compact copy of some diagrams, for fast passes over all their nodes. The constant False comes first,
// and children come before their parents. A Ref within a layout holds a position in the layout instead of a node index.
type layout struct {
	*Manager
	positionOf []uint32     // by node of the manager: its position in nodes, or 0 if it has not been copied
	nodes      []layoutNode // hides Manager.nodes
}

// A layoutNode is a node within a layout. It is the function "if v then hi else lo".
type layoutNode struct {
	lo, hi Ref
	v      uint32
}

// newLayout copies the diagrams of fs into a new layout, and returns their Refs within it.
func (m *Manager) newLayout(fs []Ref) (l *layout, roots []Ref) {
	l = &layout{Manager: m, positionOf: make([]uint32, len(m.nodes)), nodes: make([]layoutNode, 1)}
	roots = make([]Ref, len(fs))
	for i, f := range fs {
		roots[i] = l.add(f)
	}
	return l, roots
}

// add copies the nodes of f into the layout, children before parents, and returns f's Ref within the layout. It skips
// the nodes that are already there.
func (l *layout) add(f Ref) Ref {
	n := f.node()
	if n != constantNode && l.positionOf[n] == 0 {
		d := &l.Manager.nodes[n]
		lo := l.add(d.lo)
		hi := l.add(d.hi)
		l.positionOf[n] = uint32(len(l.nodes))
		l.nodes = append(l.nodes, layoutNode{lo: lo, hi: hi, v: d.v})
	}
	return refTo(l.positionOf[n]) | f.sign() // keep the complement bit of f
}

// cases returns what is left of f, a function within the layout, for each value of the group g. At most one variable
// of a group is true. For a group of the variables a and b, the result has three functions: f with only a true, f with
// only b true, and f with both false. cases reuses the storage of dst.
func (l *layout) cases(f Ref, g group, dst []Ref) []Ref {
	dst = dst[:0]
	rest := f // f with the group's variables before i set to false
	for i := range g.size {
		// Set variable i to true in onlyThis, and to false in rest. If rest does not test it, nothing changes.
		onlyThis := rest
		if l.topIsIn(rest, g) && int32(l.nodes[rest.node()].v) == g.first+i {
			d := &l.nodes[rest.node()]
			// If rest is the complement of its node, the XOR complements the children too.
			onlyThis = d.hi ^ rest.sign()
			rest = d.lo ^ rest.sign()
		}
		// Set the variables after i to false in onlyThis.
		for l.topIsIn(onlyThis, g) {
			onlyThis = l.nodes[onlyThis.node()].lo ^ onlyThis.sign()
		}
		dst = append(dst, onlyThis)
	}
	return append(dst, rest)
}

// topIsIn reports whether the top variable of f, a function within the layout, belongs to the group g.
func (l *layout) topIsIn(f Ref, g group) bool {
	return !f.isConstant() && l.groups[l.nodes[f.node()].v] == g
}

// weigh sets p[i] to the probability of node i of the layout, given the probability vars[v] of each variable v. A [row]
// has room for several assignments side by side, called lanes, and p[i][k] is calculated from vars[v][k].
func (l *layout) weigh(vars, p []row) {
	// Position 0 is the constant False. P is the probability of true, and Q of false.
	for k := range lanes {
		p[0][k] = Prob{P: 0, Q: 1}
	}
	for i := 1; i < len(l.nodes); i++ {
		d := &l.nodes[i]
		x := &vars[d.v]
		lo, hi := &p[d.lo.node()], &p[d.hi.node()]
		to := &p[i]
		for k := range lanes {
			// mix gives the probabilities of "if x then hi else lo". Only the high edge can be complemented.
			to[k] = mix(x[k], lo[k], hi[k].negatedIf(d.hi.sign()))
		}
	}
}

// Probs returns the probabilities of several functions under several assignments of probabilities to the variables.
// Element [k][i] of the result is the probability of fs[i] under assignments[k]. It makes one pass over the nodes for
// every four assignments. If the context is canceled, the manager fails and the remaining results are zero.
func (m *Manager) Probs(fs []Ref, assignments [][]Prob) [][]Prob {
	l, roots := m.newLayout(fs)
	vars := make([]row, m.Vars())
	probs := make([]row, len(l.nodes))
	found := make([][]Prob, len(assignments))
	for i := range found {
		found[i] = make([]Prob, len(fs))
	}
	for first := 0; first < len(assignments); first += lanes {
		if err := m.ctx.Err(); err != nil {
			m.fail(err)
			break
		}
		batch := assignments[first:min(first+lanes, len(assignments))]
		for k := range batch {
			for v, p := range batch[k] {
				vars[v][k] = p
			}
		}
		l.weigh(vars, probs)
		for k := range batch {
			for i, f := range roots {
				found[first+k][i] = probs[f.node()][k].negatedIf(f.sign())
			}
		}
	}
	return found
}
