package markov

import (
	"math"
	"slices"
)

// A Stationary is the steady-state distribution of a chain.
type Stationary struct {
	Prob  []float64 // by state; the probabilities add up to 1
	Error float64   // an estimate of the largest relative error of any of them
}

// Steady returns the limiting distribution of the chain. The chain starts with the distribution initial, or in state 0
// if that is nil. Transient states get the probability 0. If there are several recurrent classes, each is weighted by
// the probability that the chain ends up in it.
//
// Every probability down to 1e-290 has a small relative error. Smaller ones may be 0.
//
// Steady returns an error if initial is not a distribution, or if a result is outside the range of floating point. Any
// other error wraps ErrWork or the error of the context.
func (c *Chain) Steady(initial []float64, opts Options) (*Stationary, error) {
	initial, err := c.startDistribution(initial)
	if err != nil {
		return nil, err
	}
	var transient []int32
	var classes [][]int32 // the recurrent classes
	var noStops Set
	sccs := c.findComponents(initial, noStops) // the strongly connected components
	for n := range sccs.count() {
		if sccs.isClosed(c, n) { // no transition leaves it
			classes = append(classes, sccs.states(n))
		} else {
			transient = append(transient, sccs.states(n)...)
		}
	}
	r := &Stationary{Prob: make([]float64, c.Len())}
	// A sojourn calculates the time spent in each state of a set, until the chain leaves the set. This one is reused
	// for the transient states and for each class.
	p := newSojourn(opts.withDefaults().Context, c, nil)
	shares := []float64{1} // the probability of ending up in each class
	if len(classes) > 1 {
		slices.Sort(transient)
		p.setStates(transient)
		// entry[i] is the probability that i is the first recurrent state that the chain reaches.
		_, entry, relErr, err := p.untilExit(initial)
		if err != nil {
			return nil, err
		}
		r.Error += relErr
		shares = make([]float64, len(classes))
		for n, class := range classes {
			for _, i := range class {
				shares[n] += entry[i]
			}
		}
	}
	for n, class := range classes {
		if err := r.solveClassWithRetries(p, class, shares[n]); err != nil {
			return nil, err
		}
	}
	return r, nil
}

// solveClassWithRetries is like solveClass, but tries other reference states if class[0] turns out to be a poor choice.
// It may reorder class.
//
// solveClass solves its equations by eliminating one state after another. It returns a stuckError if it meets a state
// from which the chain practically never returns to the reference state. The stuck state is far more likely than the
// reference state, so the next attempt uses it as the reference.
func (r *Stationary) solveClassWithRetries(p *sojourn, class []int32, share float64) error {
	const maxRetries = 4
	err := r.solveClass(p, class, share)
	for range maxRetries {
		stuck, ok := err.(stuckError) // its value is a position in others
		if !ok {
			break
		}
		others := class[1:]
		class[0], others[stuck] = others[stuck], class[0]
		err = r.solveClass(p, class, share)
	}
	return err
}

// solveClass stores the stationary distribution of a recurrent class in r, scaled by share. The distribution is
// proportional to the time spent in each state between two visits to the reference state class[0]. p is used as
// scratch. It returns ErrRange if the time between the visits overflows, and passes on the errors of p.times.
func (r *Stationary) solveClass(p *sojourn, class []int32, share float64) error {
	reference, others := class[0], class[1:]
	if len(others) == 0 {
		r.Prob[reference] = share
		return nil
	}
	p.setStates(others)
	exitRate := p.chain.ExitRate(int(reference))
	to, rate := p.chain.Row(int(reference))
	for e, j := range to { // the sojourn in the other states begins with a jump out of the reference state
		p.start[p.local[j]] = rate[e] / exitRate // p.local[j] is the position of j in others
	}
	x, exponent, relErr, err := p.times() // the time in others[k] is x[k] * 2^exponent
	if err != nil {
		return err
	}
	r.Error += relErr
	stay := math.Ldexp(1/exitRate, -exponent) // the time in the reference state, scaled like x
	cycle := stay + sum(x)
	if hasOverflowed(cycle) {
		return ErrRange
	}
	r.Prob[reference] = share * (stay / cycle)
	for k, i := range others {
		r.Prob[i] = share * (x[k] / cycle)
	}
	return nil
}
