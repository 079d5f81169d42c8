package bdd

// A layout is a compact copy of some diagrams, for fast passes over all their nodes. The constant False comes first,
// and children come before their parents. A Ref within a layout holds a position in the layout instead of a node index.
type layout struct {
	*Manager
	place []uint32 // by node of the manager: its position in nodes, or 0 if it has not been copied
	nodes []placed
}

// The type placed is a node within a layout. It is the function "if v then hi else lo".
type placed struct {
	lo, hi Ref
	v      uint32
}

// newLayout copies the diagrams of fs into a new layout, and returns their Refs within it. A layout is a compact array
// of nodes, children first, for calculating probabilities in one pass.
func (m *Manager) newLayout(fs []Ref) (l *layout, roots []Ref) {
	l = &layout{Manager: m, place: make([]uint32, len(m.nodes)), nodes: make([]placed, 1)}
	roots = make([]Ref, len(fs))
	for i, f := range fs {
		roots[i] = l.add(f)
	}
	return l, roots
}

// add copies the nodes of f into the layout, a compact array with children before parents, if they are not there yet,
// and returns f's Ref within the layout.
func (l *layout) add(f Ref) Ref {
	n := f.node()
	if n != 0 && l.place[n] == 0 {
		d := &l.Manager.nodes[n]
		lo := l.add(d.lo)
		hi := l.add(d.hi)
		l.place[n] = uint32(len(l.nodes))
		l.nodes = append(l.nodes, placed{lo: lo, hi: hi, v: d.v})
	}
	return refTo(l.place[n]) | f.sign() // keep the complement bit of f
}

// cases returns the cofactor of f, a function within the layout, for each case of the group of variables g. In case i
// only the group's i-th variable is true, and in the last case none is. cases reuses the storage of dst.
func (l *layout) cases(f Ref, g group, dst []Ref) []Ref {
	dst = dst[:0]
	// position returns the position of f's top variable within the group, or -1 if it is not in the group.
	position := func(f Ref) int32 {
		if d := &l.nodes[f.node()]; !f.constant() && l.groups[d.v] == g {
			return int32(d.v) - g.first
		}
		return -1
	}
	for i := range g.size {
		// At this point, the group's variables before i are false in f.
		cofactor := f
		if position(f) == i {
			d := &l.nodes[f.node()]
			// XOR with the sign passes the complement bit of f on to its children.
			cofactor = d.hi ^ f.sign()
			f = d.lo ^ f.sign()
		}
		for position(cofactor) >= 0 { // the variables after i are false too
			cofactor = l.nodes[cofactor.node()].lo ^ cofactor.sign()
		}
		dst = append(dst, cofactor)
	}
	return append(dst, f)
}

// weigh sets p[i] to the probabilities of node i of the layout, given the probabilities vars[v] of each variable v. It
// handles several assignments of probabilities at once. A row has one element, called a lane, for each assignment.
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
			// mix gives the probabilities of "if x then hi else lo". signed swaps P and Q for a complemented edge.
			to[k] = mix(x[k], lo[k], hi[k].signed(d.hi.sign()))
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
				found[first+k][i] = probs[f.node()][k].signed(f.sign())
			}
		}
	}
	return found
}
