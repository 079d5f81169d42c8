package markov

import (
	"math"
	"slices"
)

// A level of the multilevel method is a chain, its rates listed by where they lead, and an approximate solution.
type level struct {
	columns
	exit  []float64
	begin []float64 // the start of the sojourn
	out   []float64 // total rate out of each state
	x     []float64
	whole []float64 // x as it came from the finer level
	share []float64 // of each state in its group
	group []int32   // state of the coarser level that a state belongs to
	slot  []int32   // entry of the coarser level that an entry adds to, or inside
}

const inside = -1

func newLevel(n int) *level {
	return &level{
		exit: make([]float64, n), begin: make([]float64, n), out: make([]float64, n),
		x: make([]float64, n), whole: make([]float64, n), share: make([]float64, n),
	}
}

// sumRates adds up the rates out of each state.
func (l *level) sumRates() {
	copy(l.out, l.exit)
	for e, i := range l.from {
		l.out[i] += l.rate[e]
	}
}

// smooth sweeps over the states, there and back in turn, and balances the flows into and out of each. No state is let go to zero, which
// would cut off what comes after it.
func (l *level) smooth(sweeps int) {
	for k := range sweeps {
		for j := range l.x {
			if k%2 == 1 {
				j = len(l.x) - 1 - j
			}
			in := l.begin[j]
			for e := l.start[j]; e < l.start[j+1]; e++ {
				in += float64(l.x[l.from[e]] * l.rate[e])
			}
			l.x[j] = max(in/l.out[j], underflowLimit)
		}
	}
}

// change returns the largest relative difference from old.
func (l *level) change(old []float64) float64 {
	change := 0.0
	for i, v := range l.x {
		change = max(change, math.Abs(v-old[i])/v)
	}
	return change
}

// restrict lumps the level with the present shares.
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

// aggregate groups the states of a level and makes the level of the groups, without rates.
func (l *level) aggregate() *level {
	n := l.gather()
	members := newColumns(n, func(visit func(state, group int32, _ float64)) {
		for i, g := range l.group {
			visit(int32(i), g, 0)
		}
	})
	c := newLevel(n)
	c.start = make([]int, n+1)
	l.slot = make([]int32, len(l.from))
	met := make([]int32, n) // 1 + the entry of the present group for each group it is entered from
	for g := range n {
		first := len(c.from)
		for _, j := range members.from[members.start[g]:members.start[g+1]] {
			for e := l.start[j]; e < l.start[j+1]; e++ {
				from := l.group[l.from[e]]
				if int(from) == g {
					l.slot[e] = inside
					continue
				}
				if int(met[from]) <= first {
					c.from = append(c.from, from)
					met[from] = int32(len(c.from))
				}
				l.slot[e] = met[from] - 1
			}
		}
		c.start[g+1] = len(c.from)
	}
	c.rate = make([]float64, len(c.from))
	return c
}

// gather puts every state into the group of the state from which it is entered most often or, if that is full, into a
// group with other states entered from there. It returns the number of groups, which have up to 4 states each.
func (l *level) gather() int {
	const alone, most = -1, 4
	l.group = slices.Repeat([]int32{alone}, len(l.x))
	var size []int8
	siblings := map[int]int32{} // the group of those that found no room with a state
	for j := range l.x {
		if l.group[j] != alone {
			continue
		}
		source, open := -1, -1 // the state from which it is entered most often, and the same among states whose group has room
		flow, openFlow := 0.0, 0.0
		for e := l.start[j]; e < l.start[j+1]; e++ {
			i := int(l.from[e])
			f := l.x[i] * l.rate[e]
			if f > flow {
				source, flow = i, f
			}
			if full := l.group[i] != alone && size[l.group[i]] >= most; f > openFlow && !full {
				open, openFlow = i, f
			}
		}
		g, known := siblings[source]
		switch {
		case open >= 0 && l.group[open] != alone:
			g = l.group[open]
		case open >= 0:
			g = int32(len(size))
			l.group[open], size = g, append(size, 1)
		case !known || size[g] == most:
			g = int32(len(size))
			siblings[source], size = g, append(size, 0)
		}
		l.group[j] = g
		size[g]++
	}
	return len(size)
}

// numbers returns 0, 1, ... n-1.
func numbers(n int) []int32 {
	list := make([]int32, n)
	for i := range list {
		list[i] = int32(i)
	}
	return list
}
