package markov

import (
	"math"
	"slices"
)

// A Stationary is the distribution that a chain has in the long run.
type Stationary struct {
	Prob  []float64 // by state; they add up to 1
	Error float64   // estimate of the largest relative error of any of these numbers, however small it is
}

// Steady returns the long-run distribution of the chain started with the given distribution over its states; nil means state 0.
// States that are left for good have probability 0. Where several sets of states are never left, each has the probability that the
// chain ends in it. Every probability has a small relative error, whatever its size, down to 1e-290; smaller ones may be 0.
//
// The error wraps ErrWork or the error of the context.
func (c *Chain) Steady(initial []float64, opts Options) (*Stationary, error) {
	initial, err := c.initial(initial)
	if err != nil {
		return nil, err
	}
	var transient []int32
	var classes [][]int32 // the components that are never left
	k := c.components(initial, nil)
	for n := range k.len() {
		states := k.states(n)
		if slices.ContainsFunc(states, func(i int32) bool {
			to, _ := c.Row(int(i))
			return slices.ContainsFunc(to, func(j int32) bool { return k.of[j] != int32(n) })
		}) {
			transient = append(transient, states...)
		} else {
			classes = append(classes, states)
		}
	}
	r := &Stationary{Prob: make([]float64, c.Len())}
	p := newSojourn(opts.withDefaults().Context, c, nil)
	shares := []float64{1} // the probability of ending in each class
	if len(classes) > 1 {
		slices.Sort(transient)
		p.choose(transient)
		_, hit, loss, err := p.leave(initial)
		if err != nil {
			return nil, err
		}
		r.Error += loss
		shares = make([]float64, len(classes))
		for n, class := range classes {
			for _, i := range class {
				shares[n] += hit[i]
			}
		}
	}
	for n, class := range classes {
		// If the chain practically never returns to the first state from some other state, that one is far more likely
		// and a better reference.
		err := r.cycle(p, class, shares[n])
		for range 4 {
			if s, ok := err.(stuckError); ok {
				class[0], class[s+1] = class[s+1], class[0]
				err = r.cycle(p, class, shares[n])
			}
		}
		if err != nil {
			return nil, err
		}
	}
	return r, nil
}

// cycle adds the stationary distribution of a recurrent class, scaled by share. It is proportional to the times spent
// in each state between two visits to the first one.
func (r *Stationary) cycle(p *sojourn, class []int32, share float64) error {
	first, others := class[0], class[1:]
	if len(others) == 0 {
		r.Prob[first] = share
		return nil
	}
	p.choose(others)
	leave := p.chain.ExitRate(int(first))
	to, rate := p.chain.Row(int(first))
	for e, j := range to {
		p.start[p.local[j]] = rate[e] / leave
	}
	x, exponent, loss, err := p.times()
	if err != nil {
		return err
	}
	r.Error += loss
	stay := math.Ldexp(1/leave, -exponent)
	all := stay + sum(x)
	if !(all <= math.MaxFloat64) {
		return errRange
	}
	r.Prob[first] = share * (stay / all)
	for k, i := range others {
		r.Prob[i] = share * (x[k] / all)
	}
	return nil
}
