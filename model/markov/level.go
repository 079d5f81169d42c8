package markov

import (
	"context"
	"math"
	"slices"
)

// A level is one chain in the hierarchy of the multilevel method, together with an approximate solution of its sojourn
// problem: how long the chain stays in each state before it leaves them all. Each state of a coarser level is a group
// of states of the next finer level.
type level struct {
	columns // the transitions into state j are at the positions start[j] to start[j+1]-1 of from and rate

	// By state.
	exit  []float64 // the rate at which it leaves the set of all these states
	begin []float64 // its start probability
	out   []float64 // the total rate out of it
	x     []float64 // the current estimate of the time spent in it
	whole []float64 // on a coarser level: the total time of its group of finer states, before x is improved
	share []float64 // its share of the time spent in its group
	group []int32   // the state of the coarser level that it belongs to

	// slot holds, for each transition, the index of the coarser level's transition that it adds to. A transition
	// within one group has the slot -1, the constant inside.
	slot []int32
}

// inside is the slot of a transition between two states of the same group.
const inside = -1

// newLevel returns one level of the multilevel solver, with n states and no transitions yet. A level is a chain whose
// states are either the original states or groups of the states of a finer level.
func newLevel(n int) *level {
	return &level{
		exit:  make([]float64, n),
		begin: make([]float64, n),
		out:   make([]float64, n),
		x:     make([]float64, n),
		whole: make([]float64, n),
		share: make([]float64, n),
	}
}

// sumRates sets l.out to the total rate out of each state.
func (l *level) sumRates() {
	copy(l.out, l.exit)
	for e, i := range l.from {
		l.out[i] += l.rate[e]
	}
}

// smooth improves l.x by the given number of Gauss-Seidel sweeps, alternating between forward and backward. Each step
// balances the flows into and out of one state. Each value is kept at or above underflowLimit, because a 0 would cut
// off the states after it.
func (l *level) smooth(sweeps int) {
	for k := range sweeps {
		for j := range l.x {
			if k%2 == 1 { // odd sweeps go backward
				j = len(l.x) - 1 - j
			}
			in := l.begin[j]
			for e := l.start[j]; e < l.start[j+1]; e++ {
				in += float64(l.x[l.from[e]] * l.rate[e]) // the conversion prevents a fused multiply-add
			}
			l.x[j] = max(in/l.out[j], underflowLimit)
		}
	}
}

// change returns the largest difference between l.x, the current estimate of the time spent in each state, and the
// earlier estimate old. Each difference is relative to the value in l.x.
func (l *level) change(old []float64) float64 {
	change := 0.0
	for i, v := range l.x {
		change = max(change, math.Abs(v-old[i])/v)
	}
	return change
}

// restrict sets the rates, start and solution of the coarser level c by lumping the groups of l. Each state is weighted
// by its current share of its group. It stores these shares in l.share, and the total of each group in c.whole.
func (l *level) restrict(c *level) {
	clear(c.whole)
	clear(c.exit)
	clear(c.begin)
	clear(c.rate)
	for i, v := range l.x {
		c.whole[l.group[i]] += v
	}
	for i, v := range l.x {
		g := l.group[i]
		l.share[i] = v / c.whole[g]
		c.exit[g] += float64(l.share[i] * l.exit[i])
		c.begin[g] += l.begin[i]
	}
	for e, slot := range l.slot {
		if slot != inside {
			c.rate[slot] += float64(l.share[l.from[e]] * l.rate[e])
		}
	}
	c.sumRates()
	copy(c.x, c.whole)
}

// aggregate divides the states of l into groups, and returns the coarser level whose states are these groups. The new
// level has its transitions, but restrict must fill in their rates.
func (l *level) aggregate() *level {
	n := l.formGroups()
	// newColumns sorts transitions by destination. Each state is passed as a transition into its group, so the
	// result lists the states by group.
	members := newColumns(n, func(visit func(state, group int32, _ float64)) {
		for i, g := range l.group {
			visit(int32(i), g, 0)
		}
	})
	c := newLevel(n)
	c.start = make([]int, n+1)
	l.slot = make([]int32, len(l.from))
	// All transitions from one group into another merge into one transition of c. latest holds, for each source group,
	// the index in c.from of its latest transition, or -1.
	latest := slices.Repeat([]int32{-1}, n)
	for g := range n {
		first := len(c.from)                                                  // the transitions into g begin at this index
		for _, j := range members.from[members.start[g]:members.start[g+1]] { // the states in group g
			for e := l.start[j]; e < l.start[j+1]; e++ {
				from := l.group[l.from[e]]
				if int(from) == g {
					l.slot[e] = inside
					continue
				}
				if int(latest[from]) < first { // that group has no transition into g yet
					latest[from] = int32(len(c.from))
					c.from = append(c.from, from)
				}
				l.slot[e] = latest[from]
			}
		}
		c.start[g+1] = len(c.from)
	}
	c.rate = make([]float64, len(c.from))
	return c
}

// formGroups fills in l.group with groups of up to 4 closely coupled states, and returns the number of groups.
//
// A state joins the group of the predecessor that sends it the largest flow, among those whose group has room. If no
// predecessor has room, the state joins its siblings: other states that get their largest flow from the same source.
func (l *level) formGroups() int {
	const ungrouped = -1
	const maxSize = 4
	l.group = slices.Repeat([]int32{ungrouped}, len(l.x))
	var size []int8             // by group
	siblings := map[int]int32{} // by source: the latest group of siblings
	for j := range l.x {
		if l.group[j] != ungrouped {
			continue
		}
		source := -1  // the predecessor with the largest flow
		partner := -1 // the predecessor with the largest flow among those whose group has room
		var sourceFlow, partnerFlow float64
		for e := l.start[j]; e < l.start[j+1]; e++ {
			i := int(l.from[e])
			flow := l.x[i] * l.rate[e]
			if flow > sourceFlow {
				source = i
				sourceFlow = flow
			}
			full := l.group[i] != ungrouped && size[l.group[i]] >= maxSize
			if flow > partnerFlow && !full {
				partner = i
				partnerFlow = flow
			}
		}
		siblingGroup, hasSiblings := siblings[source]
		var g int32
		switch {
		case partner >= 0 && l.group[partner] != ungrouped: // join the partner's group
			g = l.group[partner]
		case partner >= 0: // start a group with the partner
			g = int32(len(size))
			l.group[partner] = g
			size = append(size, 1)
		case hasSiblings && size[siblingGroup] != maxSize:
			g = siblingGroup
		default: // start a group of siblings
			g = int32(len(size))
			siblings[source] = g
			size = append(size, 0)
		}
		l.group[j] = g
		size[g]++
	}
	return len(size)
}

// solveDirectly sets l.x to the exact solution of the level, by dense elimination. It returns ErrRange if a rate
// underflows.
func (l *level) solveDirectly() error {
	n := len(l.x)
	// The factor has no sparse steps and no scaling of rates: all states go straight to the dense matrix.
	f := &factor{unit: 1, rest: numbers(n), dense: newDense(n)}
	copy(f.dense.exit, l.exit)
	for j := range n {
		for e := l.start[j]; e < l.start[j+1]; e++ {
			f.dense.row(int(l.from[e]))[j] = l.rate[e]
		}
	}
	if f.dense.eliminate(context.Background()) != nil {
		return ErrRange
	}
	copy(l.x, l.begin)
	exponent, err := f.solve(l.x)
	scale(l.x, math.Ldexp(1, exponent)) // solve has divided the times by 2^exponent
	return err
}

// numbers returns the list 0, 1, ..., n-1.
func numbers(n int) []int32 {
	list := make([]int32, n)
	for i := range list {
		list[i] = int32(i)
	}
	return list
}
