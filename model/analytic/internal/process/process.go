// Package process defines the independent stochastic processes that a target is a function of: single parts, the bad
// deploys of a service, counted parts, groups of parts that interact in time, standbys of ageing spares, and inspected
// parts. Each kind has a file.
//
// At any time a process has one of several values, the states that the rest of the system can tell apart. It starts
// with value 0, in which everything is new.
package process

import (
	"context"
	"slices"

	"nines/model/analytic/internal/lists"

	"gonum.org/v1/gonum/floats"

	"nines/model/analytic/renewal"
	"nines/model/markov"
)

// A Process is a stochastic process that is independent of all others.
type Process interface {
	// LongRun returns the long-run probability of each value and the frequency of each move between values.
	LongRun() renewal.Process

	// Chain returns the Markov chain behind the values. It returns nil for bad deploys that have no chain (see Deploys.buildChain). The
	// embedded markov.Chain is nil if there are too many states.
	Chain(ctx context.Context) (*Chain, error)

	// Course returns the transient solution at times, starting from new. times must not decrease. Course.Leaving is computed only if rates is
	// set, and never for Counted.
	Course(ctx context.Context, times []float64, rates bool) (*Course, error)

	// Kinks returns the times up to end at which the course is not smooth, and false if they are unknown.
	Kinks(end float64) ([]float64, bool)
}

// A Course is the transient solution of a process that starts new.
type Course struct {
	Values  [][]float64 // Values[k][v] is the probability of value v at the k-th time
	Leaving [][]float64 // Leaving[k][v] is the frequency per second of moves from value 0 to v at the k-th time
	Exact   bool        // no law was approximated by phases
}

// Limits on transient solutions.
const (
	MostFollowed = 400 // a chain with at most this many states is solved for any horizon
	MostSteps    = 1e8 // a larger chain is solved only if Steps is at most this
	MostDated    = 1e9 // roughly the most multiplications allowed for a chain with dates
)

// Fastest returns the highest total exit rate of any state of c.
func Fastest(c *markov.Chain) float64 { return slices.Max(lists.Tabulate(c.Len(), c.ExitRate)) }

// Steps estimates the number of multiplications needed to solve c up to time at by uniformisation.
func Steps(c *markov.Chain, at float64) float64 {
	return Fastest(c) * at * float64(c.Transitions())
}

// Transient is markov.Chain.Transient within the limits MostFollowed and MostSteps. Beyond them it returns markov.ErrWork.
func Transient(c *markov.Chain, initial, times []float64, opts markov.Options, visit func(markov.Moment)) error {
	if c.Len() > MostFollowed && Steps(c, times[len(times)-1]) > MostSteps {
		return markov.ErrWork
	}
	_, err := c.Transient(initial, times, opts, visit)
	return err
}

// TooStiff reports whether solving a chain up to a time is too much work both by uniformisation and by matrix squaring.
func TooStiff(c *markov.Chain, at float64) bool {
	n := float64(c.Len())
	return Steps(c, at) > MostDated && 10*n*n*n > MostDated
}

// A markovian is a process that follows from its chain, which it builds on first use. Each kind of process embeds one, and overrides what
// it knows better.
type markovian struct {
	longRun renewal.Process
	chain   *Chain
	build   func(ctx context.Context) (*Chain, error)
}

func (p *markovian) LongRun() renewal.Process { return p.longRun }

func (p *markovian) Kinks(float64) ([]float64, bool) { return nil, true }

func (p *markovian) Chain(ctx context.Context) (_ *Chain, err error) {
	if p.chain == nil {
		p.chain, err = p.build(ctx)
	}
	return p.chain, err
}

// Course implements Process.Course by solving the chain, which must have been built.
func (p *markovian) Course(ctx context.Context, times []float64, rates bool) (*Course, error) {
	c, values := p.chain, len(p.longRun.Pi)
	h := &Course{Exact: len(c.Phases) == 0}
	add := func(m markov.Moment) {
		p, leaving := make([]float64, values), make([]float64, values)
		for i, q := range m.Prob {
			p[c.Values[i]] += q
			if !rates || c.Values[i] != 0 || q == 0 {
				continue
			}
			for j, rate := range c.From(i) {
				if v := c.Values[j]; v != 0 {
					leaving[v] += q * rate
				}
			}
		}
		h.Values, h.Leaving = append(h.Values, p), append(h.Leaving, leaving)
	}
	opts := markov.Options{Context: ctx}
	if c.Dates != nil {
		return h, c.Follow(nil, c.Dates.Period, c.Dates.Shifts, times, opts, add)
	}
	return h, Transient(c.Chain, nil, times, opts, add)
}

// Courses returns the course of each of processes, see Process.Course. Those with the same chain are solved once. It returns nil if any is unknown.
func Courses(ctx context.Context, processes []Process, times []float64, rates bool) []*Course {
	known, all := map[*Chain]*Course{}, make([]*Course, len(processes))
	for i, p := range processes {
		c, err := p.Chain(ctx)
		if err == nil && known[c] == nil {
			known[c], err = p.Course(ctx, times, rates)
		}
		if all[i] = known[c]; err != nil {
			return nil
		}
	}
	return all
}

// Sum returns the sum of xs, added in order.
func Sum(xs []float64) float64 { return lists.Sum(xs, func(x float64) float64 { return x }) }

// Scaled returns a copy of xs multiplied by a factor.
func Scaled(xs []float64, by float64) []float64 {
	return floats.ScaleTo(make([]float64, len(xs)), by, xs)
}
