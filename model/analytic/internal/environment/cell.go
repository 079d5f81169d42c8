package environment

import (
	"math"
	"slices"
	"sync"

	"gonum.org/v1/gonum/blas"
	"gonum.org/v1/gonum/blas/blas64"
)

// A Kind is a Cell with its states sorted by those of the domains around it, the surroundings. It keeps what was worked out for it, for all
// environments and goroutines.
type Kind struct {
	Cell
	sizes   []int       // numbers of states of the domains around it
	members [][]int     // by surroundings: the states of the chain
	place   []int       // by state of the chain: which of these it is
	at      []int       // by state of the chain: the surroundings
	steady  [][]float64 // by surroundings: the long-run probabilities in them
	fastest float64     // the highest rate at which a state is left while the surroundings stay as they are

	stays sync.Map // transition matrices, by stay
	jumps sync.Map // see jump, by the surroundings before and after
}

// A stay is a time in the same surroundings.
type stay struct {
	at   int
	time float64 // s
}

// A chance is the probability of a state.
type chance struct {
	state int
	p     float64
}

// NewKind prepares a cell that stands in some of the domains.
func NewKind(of Cell, domains []Domain) *Kind {
	c := &Kind{Cell: of}
	count := 1
	for _, d := range of.Around {
		c.sizes = append(c.sizes, len(domains[d].Pi))
		count *= len(domains[d].Pi)
	}
	c.members, c.steady = make([][]int, count), make([][]float64, count)
	for i, states := range of.States {
		at := c.index(func(k int) int { return states[k] })
		c.at, c.place = append(c.at, at), append(c.place, len(c.members[at]))
		c.members[at], c.steady[at] = append(c.members[at], i), append(c.steady[at], of.Steady[i])
	}
	for _, p := range c.steady {
		normalise(p)
	}
	for i := range of.States {
		c.fastest = max(c.fastest, c.leave(i))
	}
	return c
}

func (c *Kind) index(state func(k int) int) int {
	at := 0
	for k, size := range c.sizes {
		at = at*size + state(k)
	}
	return at
}

// local are the surroundings of the cell in a state of the environment.
func (c *Kind) local(domains []int) int {
	return c.index(func(k int) int { return domains[c.Around[k]] })
}

// leave is the rate at which a state is left while the surroundings stay as they are.
func (c *Kind) leave(state int) float64 {
	total := 0.0
	to, rate := c.Chain.Row(state)
	for k, j := range to {
		if c.at[j] == c.at[state] {
			total += rate[k]
		}
	}
	return total
}

// jump gives the states right after the surroundings have changed, by the state before.
func (c *Kind) jump(from, to int) [][]chance {
	if m, known := c.jumps.Load([2]int{from, to}); known {
		return m.([][]chance)
	}
	m := make([][]chance, len(c.members[from]))
	for i, state := range c.members[from] {
		next, rate := c.Chain.Row(state)
		total := 0.0
		for k, j := range next {
			if c.at[j] == to {
				m[i], total = append(m[i], chance{c.place[j], rate[k]}), total+rate[k]
			}
		}
		for k := range m[i] {
			m[i][k].p /= total
		}
		if total == 0 { // it stands for states that were not followed, whatever the domains did
			p := c.steady[to]
			m[i] = []chance{{slices.Index(p, slices.Max(p)), 1}}
		}
	}
	c.jumps.Store([2]int{from, to}, m)
	return m
}

// afterJump gives the probabilities of the states right after the surroundings have changed, from
// those before.
func (c *Kind) afterJump(p []float64, from, to int) []float64 {
	if from == to {
		return slices.Clone(p)
	}
	next := make([]float64, len(c.members[to]))
	for i, all := range c.jump(from, to) {
		for _, x := range all {
			next[x.state] += p[i] * x.p
		}
	}
	return next
}

// after gives the probabilities of the states after a transition matrix, from those before.
func after(p []float64, m blas64.General) []float64 {
	next := make([]float64, len(p))
	blas64.Gemv(blas.Trans, 1, m, vector(p), 0, vector(next))
	return next
}

func vector(p []float64) blas64.Vector { return blas64.Vector{N: len(p), Inc: 1, Data: p} }

// meanStay is the mean of stay over some times.
func (c *Kind) meanStay(at int, times, weights []float64) blas64.General {
	mean := zeros(len(c.members[at]), len(c.members[at]))
	for k, t := range times {
		blas64.Axpy(weights[k], vector(c.stay(at, t).Data), vector(mean.Data))
	}
	return mean
}

// stay is the transition matrix of a time in the same surroundings. All is a sum of positive terms: short times by uniformisation (Jensen 1953),
// the others as powers of these.
func (c *Kind) stay(at int, time float64) blas64.General {
	key := stay{at, time}
	if m, known := c.stays.Load(key); known {
		return m.(blas64.General)
	}
	var m blas64.General
	if time*c.fastest <= 1 {
		m = c.short(at, time)
	} else {
		m = squared(squared(c.stay(at, time/4)))
	}
	c.stays.Store(key, m)
	return m
}

// squared is a transition matrix for twice the time, with the sums of its rows put right.
func squared(m blas64.General) blas64.General {
	p := zeros(m.Rows, m.Cols)
	blas64.Gemm(blas.NoTrans, blas.NoTrans, 1, m, m, 0, p)
	for i := range p.Rows {
		normalise(p.Data[i*p.Cols : (i+1)*p.Cols])
	}
	return p
}

// short is the transition matrix over a time in which few states are left.
func (c *Kind) short(at int, time float64) blas64.General {
	n := len(c.members[at])
	total, power := identity(n), identity(n) // of the steps of the uniformised chain
	weight := math.Exp(-c.fastest * time)
	for i := range total.Data {
		total.Data[i] *= weight
	}
	for k := 1; weight > 1e-20; k++ {
		weight *= c.fastest * time / float64(k)
		power = c.step(at, power)
		for i, p := range power.Data {
			total.Data[i] += weight * p
		}
	}
	return total
}

// step puts a step of the uniformised chain before those of a transition matrix.
func (c *Kind) step(at int, after blas64.General) blas64.General {
	next := zeros(after.Rows, after.Cols)
	row := func(of blas64.General, i int) blas64.Vector {
		return blas64.Vector{N: of.Cols, Inc: 1, Data: of.Data[i*of.Cols : (i+1)*of.Cols]}
	}
	for i, state := range c.members[at] {
		blas64.Axpy(1-c.leave(state)/c.fastest, row(after, i), row(next, i))
		to, rate := c.Chain.Row(state)
		for k, j := range to {
			if c.at[j] == at {
				blas64.Axpy(rate[k]/c.fastest, row(after, c.place[j]), row(next, i))
			}
		}
	}
	return next
}

func normalise(p []float64) {
	total := 0.0
	for _, x := range p {
		total += x
	}
	for i := range p {
		p[i] /= total
	}
}

func zeros(rows, cols int) blas64.General {
	return blas64.General{Rows: rows, Cols: cols, Stride: cols, Data: make([]float64, rows*cols)}
}

func identity(n int) blas64.General {
	m := zeros(n, n)
	for i := range n {
		m.Data[i*n+i] = 1
	}
	return m
}
