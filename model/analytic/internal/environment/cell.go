package environment

import (
	"math"
	"slices"
	"sync"

	"nines/model/analytic/internal/lists"
	"nines/model/markov"

	"gonum.org/v1/gonum/blas"
	"gonum.org/v1/gonum/blas/blas64"
	"gonum.org/v1/gonum/floats"
)

// A Kind is a Cell prepared for evaluation: its states are grouped by their surroundings, the joint state of the
// domains around the cell. It caches transition matrices for all environments, and is safe for concurrent use.
type Kind struct {
	Cell
	sizes           []int                // by domain around the cell: its number of states
	statesIn        [][]int              // by surroundings: the states of the chain
	position        []int                // by state of the chain: its index in statesIn
	domainStateSets []int                // by state of the chain: the surroundings
	steady          [][]float64          // by surroundings: the long-run distribution given them
	own             []*markov.Space[int] // by surroundings: the chain of the transitions that the cell causes itself
	maxRate         float64              // the highest rate at which such a chain leaves a state, or minRate

	matrices sync.Map // blas64.General, by matrixKey
}

// minRate, per second, stands for the rate of cells that never change by themselves.
const minRate = 1e-9

// A matrixKey identifies the transition matrix for a time in fixed surroundings.
type matrixKey struct {
	surroundings int
	time         float64 // s
}

// NewKind prepares the chain of a cell, given the failure domains that it lies in.
func NewKind(of Cell, domains []Domain) *Kind {
	c := &Kind{Cell: of, maxRate: minRate}
	count := 1
	for _, d := range of.Around {
		c.sizes = append(c.sizes, len(domains[d].Pi))
		count *= len(domains[d].Pi)
	}
	c.statesIn, c.steady = make([][]int, count), make([][]float64, count)
	for i, states := range of.States {
		at := c.index(func(k int) int { return states[k] })
		c.domainStateSets, c.position = append(c.domainStateSets, at), append(c.position, len(c.statesIn[at]))
		c.statesIn[at], c.steady[at] = append(c.statesIn[at], i), append(c.steady[at], of.Steady[i])
	}
	for at, states := range c.statesIn {
		own, _ := of.Chain.Only(states, of.IsOwn, markov.Options{}) // a part of a valid chain is valid
		c.own, c.maxRate = append(c.own, own), max(c.maxRate, lists.Max(lists.Range(own.Len()), own.ExitRate))
		normalise(c.steady[at])
	}
	return c
}

// index returns the index of the surroundings in which the k-th domain around the cell is in state(k).
func (c *Kind) index(state func(k int) int) int {
	at := 0
	for k, size := range c.sizes {
		at = at*size + state(k)
	}
	return at
}

// surroundingsIn returns the surroundings of the cell, given the states of all domains.
func (c *Kind) surroundingsIn(domains []int) int {
	return c.index(func(k int) int { return domains[c.Around[k]] })
}

// IsOwn reports whether a transition of the chain is caused by the cell itself, not by a domain or a shock.
func (c *Cell) IsOwn(from, to int) bool {
	return slices.Equal(c.States[from], c.States[to]) && c.Shock(from, to) < 0
}

// afterJump returns the state distribution right after the surroundings change between the indexes from and to. p is the distribution
// before.
func (c *Kind) afterJump(p []float64, from, to int) []float64 {
	if from == to {
		return slices.Clone(p)
	}
	next := make([]float64, len(c.statesIn[to]))
	for i, state := range c.statesIn[from] {
		total := 0.0
		for j, rate := range c.Chain.From(state) {
			if c.domainStateSets[j] == to {
				total += rate
			}
		}
		for j, rate := range c.Chain.From(state) {
			if c.domainStateSets[j] == to {
				next[c.position[j]] += p[i] * (rate / total)
			}
		}
		if total == 0 { // the chain has left that transition out; go to the likeliest state instead
			next[floats.MaxIdx(c.steady[to])] += p[i]
		}
	}
	return next
}

// afterStrike returns the state distribution right after a shock that strikes at the given rate, in the surroundings at. p is the
// distribution before.
func (c *Kind) afterStrike(p []float64, at, shock int, rate float64) []float64 {
	next := make([]float64, len(p))
	for i, state := range c.statesIn[at] {
		spared := 1.0
		for j, struck := range c.Chain.From(state) {
			if c.Shock(state, j) == shock && c.domainStateSets[j] == at {
				next[c.position[j]] += p[i] * struck / rate
				spared -= struck / rate
			}
		}
		next[i] += p[i] * max(0, spared)
	}
	return next
}

// advance multiplies a distribution by a transition matrix.
func advance(p []float64, m blas64.General) []float64 {
	next := make([]float64, len(p))
	blas64.Gemv(blas.Trans, 1, m, vector(p), 0, vector(next))
	return next
}

func vector(p []float64) blas64.Vector { return blas64.Vector{N: len(p), Inc: 1, Data: p} }

// meanMatrix returns the mean of the transition matrices for times in the surroundings at, weighted by weights.
func (c *Kind) meanMatrix(at int, times, weights []float64) blas64.General {
	mean := zeros(len(c.statesIn[at]))
	for k, t := range times {
		floats.AddScaled(mean.Data, weights[k], c.transitionMatrix(at, t).Data)
	}
	return mean
}

// transitionMatrix returns the transition matrix for a time in fixed surroundings: by uniformisation (Jensen 1953) for
// a short time, by squaring otherwise. Both only add positive terms.
func (c *Kind) transitionMatrix(at int, time float64) blas64.General {
	key := matrixKey{at, time}
	if m, known := c.matrices.Load(key); known {
		return m.(blas64.General)
	}
	var m blas64.General
	if time*c.maxRate <= 1 {
		m = c.uniformise(at, time)
	} else {
		m = squared(squared(c.transitionMatrix(at, time/4)))
	}
	c.matrices.Store(key, m)
	return m
}

// squared returns the transition matrix for twice the time, with its rows normalised against rounding.
func squared(m blas64.General) blas64.General {
	p := zeros(m.Rows)
	blas64.Gemm(blas.NoTrans, blas.NoTrans, 1, m, m, 0, p)
	for i := range p.Rows {
		normalise(row(p, i))
	}
	return p
}

// uniformise returns the transition matrix for a time of at most 1/maxRate.
func (c *Kind) uniformise(at int, time float64) blas64.General {
	n, weight := len(c.statesIn[at]), math.Exp(-c.maxRate*time)
	total, power := zeros(n), zeros(n) // power: of the matrix of the uniformised chain
	for i := range n {
		row(total, i)[i], row(power, i)[i] = weight, 1
	}
	for k := 1; weight > 1e-20; k++ {
		weight *= c.maxRate * time / float64(k)
		power = c.uniformisedStep(at, power)
		floats.AddScaled(total.Data, weight, power.Data)
	}
	return total
}

// uniformisedStep multiplies m from the left by the matrix of the uniformised chain.
func (c *Kind) uniformisedStep(at int, m blas64.General) blas64.General {
	next := zeros(m.Rows)
	for i := range m.Rows {
		floats.AddScaled(row(next, i), 1-c.own[at].ExitRate(i)/c.maxRate, row(m, i))
		for j, rate := range c.own[at].From(i) {
			floats.AddScaled(row(next, i), rate/c.maxRate, row(m, j))
		}
	}
	return next
}

func normalise(p []float64) { floats.Scale(1/lists.Sum(p, func(x float64) float64 { return x }), p) }

func zeros(n int) blas64.General {
	return blas64.General{Rows: n, Cols: n, Stride: n, Data: make([]float64, n*n)}
}

func row(m blas64.General, i int) []float64 { return m.Data[i*m.Cols : (i+1)*m.Cols] }
