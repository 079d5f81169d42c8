package environment

import (
	"math"
	"slices"
	"sync"

	"gonum.org/v1/gonum/blas"
	"gonum.org/v1/gonum/blas/blas64"
	"gonum.org/v1/gonum/floats"

	"nines/model/markov"
)

// A Kind is a [Cell] that is prepared for evaluation. A cell is a submodel of interacting components, such as a
// database with its standby. Identical cells share one Kind.
//
// A Kind groups the states of the cell's Markov chain by their surroundings: the joint state of the failure domains
// that the cell is in. For example, a database in zones a and b has one group of states for "a is down and b is up".
// Methods identify surroundings by their index. They take a distribution over the states of one group.
//
// A Kind caches its transition matrices, and is safe for concurrent use.
type Kind struct {
	Cell
	domainSizes    []int                // by domain around the cell: its number of states
	statesIn       [][]int              // by surroundings: the states of the chain
	position       []int                // by state of the chain: its index in statesIn[its surroundings]
	surroundingsOf []int                // by state of the chain: the index of its surroundings
	steady         [][]float64          // by surroundings: the conditional steady-state distribution
	own            []*markov.Space[int] // by surroundings: the chain of the cell's own transitions; see Cell.IsOwn
	maxRate        float64              // the highest exit rate of any state in own, and at least minRate

	matrices sync.Map // blas64.General, by matrixKey
}

// minRate, per second, is the rate that is assumed for cells that never change by themselves.
const minRate = 1e-9

// A matrixKey identifies the transition matrix for a time in fixed surroundings.
type matrixKey struct {
	surroundings int
	time         float64 // seconds
}

// NewKind prepares cell for evaluation. It groups the states of the cell's chain by the joint state of the domains
// around it. For each group, it finds the conditional steady state and the transitions that the cell causes itself.
// domains are all domains of the environment, as cell.Around indexes them.
func NewKind(cell Cell, domains []Domain) *Kind {
	c := &Kind{Cell: cell, maxRate: minRate}
	// count becomes the number of surroundings: all combinations of the states of the domains.
	count := 1
	for _, d := range cell.Around {
		c.domainSizes = append(c.domainSizes, len(domains[d].Pi))
		count *= len(domains[d].Pi)
	}
	c.statesIn = make([][]int, count)
	c.steady = make([][]float64, count)
	for i, domainStates := range cell.States { // the state of each domain around the cell, in state i of the chain
		at := c.index(func(k int) int { return domainStates[k] })
		c.surroundingsOf = append(c.surroundingsOf, at)
		c.position = append(c.position, len(c.statesIn[at]))
		c.statesIn[at] = append(c.statesIn[at], i)
		c.steady[at] = append(c.steady[at], cell.Steady[i])
	}
	for at, states := range c.statesIn {
		// Restrict the chain to these states, and to the transitions that no domain or shock causes. That cannot fail,
		// because a subchain of a valid chain is valid.
		own, _ := cell.Chain.Only(states, cell.IsOwn, markov.Options{})
		c.own = append(c.own, own)
		for i := range own.Len() {
			c.maxRate = max(c.maxRate, own.ExitRate(i))
		}
		normalize(c.steady[at])
	}
	return c
}

// index returns the index of the surroundings in which the k-th domain around the cell is in state(k). The states are
// the digits of a mixed-radix number. For two domains with three states each, the index is 3*state(0) + state(1).
func (c *Kind) index(state func(k int) int) int {
	at := 0
	for k, size := range c.domainSizes {
		at = at*size + state(k)
	}
	return at
}

// surroundingsIn returns the index of the cell's surroundings, given the state of every domain of the environment.
func (c *Kind) surroundingsIn(domains []int) int {
	return c.index(func(k int) int { return domains[c.Around[k]] })
}

// IsOwn reports whether the cell's own components cause the transition between the states from and to. That is so if
// no failure domain around the cell changes its state, and no shock strikes.
func (c *Cell) IsOwn(from, to int) bool {
	return slices.Equal(c.States[from], c.States[to]) && c.Shock(from, to) == noShock
}

// afterJump returns the cell's state distribution right after its surroundings change. p is the distribution just
// before the change. from and to are the indexes of the old and the new surroundings.
func (c *Kind) afterJump(p []float64, from, to int) []float64 {
	if from == to {
		return slices.Clone(p)
	}
	next := make([]float64, len(c.statesIn[to]))
	for i, state := range c.statesIn[from] {
		// Divide the probability of the state among its transitions into the new surroundings, in proportion to their
		// rates.
		total := 0.0
		for j, rate := range c.Chain.From(state) {
			if c.surroundingsOf[j] == to {
				total += rate
			}
		}
		for j, rate := range c.Chain.From(state) {
			if c.surroundingsOf[j] == to {
				next[c.position[j]] += p[i] * (rate / total)
			}
		}
		if total == 0 { // the truncated chain lacks this transition, so go to the likeliest state instead
			next[floats.MaxIdx(c.steady[to])] += p[i]
		}
	}
	return next
}

// afterStrike returns the cell's state distribution right after a shock strikes in the given surroundings. p is the
// distribution just before the strike. The environment lists its shocks among its domains, and shock is an index into
// that list. rate is the number of strikes per second.
func (c *Kind) afterStrike(p []float64, surroundings, shock int, rate float64) []float64 {
	next := make([]float64, len(p))
	for i, state := range c.statesIn[surroundings] {
		spared := 1.0 // the probability that the strike leaves this state unchanged
		for j, outcomeRate := range c.Chain.From(state) {
			if c.Shock(state, j) == shock && c.surroundingsOf[j] == surroundings {
				// One strike leads to state j with the probability outcomeRate/rate.
				next[c.position[j]] += p[i] * outcomeRate / rate
				spared -= outcomeRate / rate
			}
		}
		next[i] += p[i] * max(0, spared)
	}
	return next
}

// advance moves distributions forward in time. It sets each next[i] to the row vector p[i] times the transition matrix
// m[i].
func advance(next, p [][]float64, m []blas64.General) {
	for i := range next {
		// Gemv(Trans, α, A, x, β, y) sets y to α·x·A + β·y.
		blas64.Gemv(blas.Trans, 1, m[i], vector(p[i]), 0, vector(next[i]))
	}
}

// vector returns a BLAS vector that shares the storage of p.
func vector(p []float64) blas64.Vector { return blas64.Vector{N: len(p), Inc: 1, Data: p} }

// meanMatrix returns the weighted mean of c.transitionMatrix(surroundings, t) over each t in times.
func (c *Kind) meanMatrix(surroundings int, times, weights []float64) blas64.General {
	mean := zeros(len(c.statesIn[surroundings]))
	for k, t := range times {
		floats.AddScaled(mean.Data, weights[k], c.transitionMatrix(surroundings, t).Data)
	}
	return mean
}

// transitionMatrix returns the cell's transition probabilities over time seconds, while its surroundings stay the same.
// It uses uniformization (Jensen 1953) for a short time, and squaring otherwise. Both add only positive terms.
// The result is cached and must not be changed.
func (c *Kind) transitionMatrix(surroundings int, time float64) blas64.General {
	key := matrixKey{surroundings: surroundings, time: time}
	if m, known := c.matrices.Load(key); known {
		return m.(blas64.General)
	}
	var m blas64.General
	if time*c.maxRate <= 1 {
		m = c.uniformize(surroundings, time)
	} else {
		// Squaring twice multiplies the time by 4.
		m = squared(squared(c.transitionMatrix(surroundings, time/4)))
	}
	c.matrices.Store(key, m)
	return m
}

// squared returns the square of the transition matrix m, with its rows normalized to remove rounding errors.
func squared(m blas64.General) blas64.General {
	p := zeros(m.Rows)
	blas64.Gemm(blas.NoTrans, blas.NoTrans, 1, m, m, 0, p) // p = 1·m·m + 0·p
	for i := range p.Rows {
		normalize(row(p, i))
	}
	return p
}

// uniformize calculates the result of transitionMatrix for a time of at most 1/c.maxRate.
func (c *Kind) uniformize(surroundings int, time float64) blas64.General {
	// The result is the sum over k of Poisson(k; maxRate*time) * P^k, where P is the matrix of uniformizedStep.
	const negligibleWeight = 1e-20
	n := len(c.statesIn[surroundings])
	weight := math.Exp(-c.maxRate * time) // the Poisson probability of k steps
	power := zeros(n)                     // the k-th power of the uniformized chain's matrix
	total := zeros(n)
	for i := range n {
		row(total, i)[i] = weight
		row(power, i)[i] = 1
	}
	for k := 1; weight > negligibleWeight; k++ {
		weight *= c.maxRate * time / float64(k)
		power = c.uniformizedStep(surroundings, power)
		floats.AddScaled(total.Data, weight, power.Data)
	}
	return total
}

// uniformizedStep returns P*m, where P is the one-step matrix of the chain c.own[surroundings] after uniformization.
func (c *Kind) uniformizedStep(surroundings int, m blas64.General) blas64.General {
	chain := c.own[surroundings]
	next := zeros(m.Rows)
	for i := range m.Rows {
		// P is I + Q/maxRate for the generator Q: first its diagonal entry, then the transitions.
		floats.AddScaled(row(next, i), 1-chain.ExitRate(i)/c.maxRate, row(m, i))
		for j, rate := range chain.From(i) {
			floats.AddScaled(row(next, i), rate/c.maxRate, row(m, j))
		}
	}
	return next
}

// normalize scales p in place so that its elements add up to 1.
func normalize(p []float64) {
	total := 0.0
	for _, x := range p {
		total += x
	}
	floats.Scale(1/total, p)
}

// zeros returns an n by n matrix of zeros.
func zeros(n int) blas64.General {
	return blas64.General{Rows: n, Cols: n, Stride: n, Data: make([]float64, n*n)}
}

// row returns row i of m, sharing its storage.
func row(m blas64.General, i int) []float64 { return m.Data[i*m.Cols : (i+1)*m.Cols] }
