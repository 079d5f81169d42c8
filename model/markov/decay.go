package markov

import (
	"fmt"
	"math"
)

// A Decay describes the tail of a passage time: the probability that the target has not been entered by t tends to
// Weight*exp(-Rate*t). All other terms decay at the rate Next or faster.
type Decay struct {
	Rate, Weight, Next float64
	Settled            []float64 // the quasi-stationary distribution: the limit given that the target has not been entered
}

// Survival returns the probability that the target has not been entered by time t, and an estimate of its absolute error.
func (d *Decay) Survival(t float64) (p, err float64) {
	const besides = 10 // allowance for oscillations beside the slowest decay
	return d.Weight * math.Exp(-d.Rate*t), besides * (math.Abs(1-d.Weight) + roundoff) * math.Exp(-d.Next*t)
}

// Decay returns how the time until the target is first entered ends. With A the rates before the target, the k-th moment of that time over
// k! is start A^-k 1, in which the slowest decay comes to dominate: powers of the inverse, each a solution with positive terms alone.
//
// The error wraps ErrWork, where the two slowest decays are too close to be told apart, or the error of the
// context.
func (r *Passage) Decay() (*Decay, error) {
	p := r.before
	for k, i := range p.states {
		p.start[k] = r.initial[i]
	}
	var means []float64 // of the successive powers
	change, last := math.Inf(1), math.Inf(1)
	for settled := false; !settled; {
		if len(means) == 60 {
			return nil, fmt.Errorf("%w: two ways to the target of nearly the same speed", ErrWork)
		}
		x, exponent, _, err := p.times()
		if err != nil {
			return nil, err
		}
		mean := sum(x)
		for k, v := range x {
			p.start[k] = v / mean
		}
		means = append(means, math.Ldexp(mean, exponent))
		if n := len(means); n > 1 {
			last, change = change, math.Abs(means[n-1]/means[n-2]-1)
			settled = change <= 4*roundoff || change <= 1e-13 && change >= last
		}
	}
	mean := means[len(means)-1]
	d := &Decay{Rate: 1 / mean, Weight: 1, Settled: make([]float64, len(r.initial))}
	for _, m := range means {
		d.Weight *= m / mean
	}
	first := math.Abs(means[1]/means[0] - 1) // the speed of convergence tells the next decay
	if steps := float64(len(means) - 3); steps > 0 && first > max(last, roundoff) {
		d.Next = d.Rate * math.Pow(first/max(last, roundoff), 1/steps)
	} else {
		d.Next = d.Rate / max(first, roundoff)
	}
	for k, i := range p.states {
		d.Settled[i] = p.start[k]
	}
	return d, nil
}
