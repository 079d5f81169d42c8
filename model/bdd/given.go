package bdd

// Given returns the probability of f in each of the Cases of each group of variables that f depends on, the other groups as they are
// weighed, and by how much that rises over the first case. Groups go by their first variable; nil where f does not depend on one.
//
// One pass downwards: the paths to f that meet a group count by what is left of f there, those that pass it by as they are. All terms are
// positive, so that each probability keeps its relative accuracy. A path is added to all the groups that it passes by at once, in
// logarithmic time. The rises are summed by themselves, with the error that Birnbaum has.
func (w *Weights) Given(f Ref) (prob, rises [][]float64) {
	m := w.m
	w.refresh()
	prob, rises = make([][]float64, m.Vars()), make([][]float64, m.Vars())
	nodes := m.reachable(f)
	for _, n := range nodes {
		if of := m.groups[m.nodes[n].v]; prob[of.first] == nil {
			prob[of.first], rises[of.first] = make([]float64, of.size+1), make([]float64, of.size+1)
		}
	}
	past := make(segmentTree, 2*m.Vars()) // by level: probability of the paths to f that pass it by
	edge := func(from int, f Ref, p float64) {
		to := m.Vars()
		if !f.constant() {
			to = int(m.level[m.groups[m.nodes[f.node()].v].first])
		}
		if from < to {
			past.add(from, to, p*w.prob(f).P)
		}
	}
	edge(0, f, 1)
	var left []Ref
	w.descend(f, nodes, func(f Ref, reach flow) {
		d, s := m.nodes[f.node()], f.sign()
		of := m.groups[d.v]
		if reach.enter > 0 {
			left = m.Cases(f, int(of.first), int(of.size), left)
			first := w.prob(left[0])
			for i, h := range left {
				p := w.prob(h)
				prob[of.first][i] += reach.enter * p.P
				rises[of.first][i] += reach.enter * Rise(first, p)
			}
		}
		x, end, total := w.vars[d.v], int(m.level[of.first]+of.size), reach.enter+reach.within
		edge(end, d.lo^s, total*x.Q)
		edge(end, d.hi^s, total*x.P)
	})
	for v, list := range prob {
		for i := range list {
			list[i] += past.at(int(m.level[v]))
		}
	}
	return prob, rises
}

// segmentTree sums numbers that were added to ranges of places: a segment tree, so that nothing is ever subtracted.
type segmentTree []float64

// add x to the places from, ..., to-1.
func (s segmentTree) add(from, to int, x float64) {
	n := len(s) / 2
	for l, r := from+n, to+n; l < r; l, r = l/2, r/2 {
		if l&1 != 0 {
			s[l] += x
			l++
		}
		if r&1 != 0 {
			r--
			s[r] += x
		}
	}
}

func (s segmentTree) at(place int) float64 {
	sum := 0.0
	for i := place + len(s)/2; i > 0; i /= 2 {
		sum += s[i]
	}
	return sum
}
