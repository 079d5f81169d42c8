package markov

import (
	"fmt"
	"math"
)

// A Decay describes the tail of a first-passage time, which is the time until a chain first enters a target set of
// states. For a large t, the probability that the target has not been entered by time t approaches
// Weight*exp(-Rate*t). All other terms decay at the rate Next or faster.
type Decay struct {
	Rate, Weight, Next float64

	// Settled is the quasi-stationary distribution: the limiting distribution of the state, given that the target has
	// not been entered.
	Settled []float64
}

// Survival returns the probability that the target has not been entered by time t, and an estimate of its absolute
// error.
func (d *Decay) Survival(t float64) (p, err float64) {
	const margin = 10 // a safety factor for oscillations in the faster terms
	p = d.Weight * math.Exp(-d.Rate*t)
	// The probability is 1 at time 0, so the weights of the faster terms add up to 1-Weight, apart from rounding.
	err = margin * (math.Abs(1-d.Weight) + roundoff) * math.Exp(-d.Next*t)
	return p, err
}

// Decay returns the exponential tail of the time until the target is first entered.
//
// The error wraps ErrWork if the two slowest decay rates are too close to separate. Other errors are as for Passage.
func (r *Passage) Decay() (*Decay, error) {
	// This is inverse iteration. Let s be the initial distribution, and A the negated generator without the target
	// states. The elements of s A^-k add up to E[T^k]/k!, where T is the passage time. As k grows, the slowest decay
	// dominates that sum. Each step from k to k+1 solves the linear system p, without subtractions.
	p := r.beforeTarget
	for k, i := range p.states {
		p.start[k] = r.initial[i]
	}
	means, err := p.inverseIteration()
	if err != nil {
		return nil, err
	}
	mean := means[len(means)-1]
	d := &Decay{Rate: 1 / mean, Weight: 1, Settled: make([]float64, len(r.initial))}
	// The product of the first k means is E[T^k]/k!, which approaches Weight * mean^k.
	for _, m := range means {
		d.Weight *= m / mean
	}
	d.Next = secondRate(d.Rate, means)
	for k, i := range p.states {
		d.Settled[i] = p.start[k]
	}
	return d, nil
}

// inverseIteration moves p.start toward the quasi-stationary distribution. Each step starts the chain from p.start and
// calculates the mean time until it leaves p.states. The share of that time spent in each state is the next p.start.
//
// The iteration stops when the mean no longer changes. It returns the mean of each step, and takes at least two steps.
// The error wraps ErrWork if the means do not settle.
func (p *sojourn) inverseIteration() (means []float64, err error) {
	const (
		maxIterations = 60
		roundingNoise = 1e-13 // a change below this that has stopped shrinking is only rounding error
	)
	previousChange := math.Inf(1)
	for range maxIterations {
		// x[k] * 2^exponent is the expected time in state p.states[k], starting from the distribution p.start.
		x, exponent, _, err := p.times()
		if err != nil {
			return nil, err
		}
		mean := sum(x)
		for k, v := range x {
			p.start[k] = v / mean
		}
		means = append(means, math.Ldexp(mean, exponent))
		if len(means) < 2 {
			continue
		}
		change := changeAt(means, len(means)-1)
		onlyRoundingLeft := change <= roundingNoise && change >= previousChange
		if change <= 4*roundoff || onlyRoundingLeft {
			return means, nil
		}
		previousChange = change
	}
	return nil, fmt.Errorf("%w: two ways to the target of nearly the same speed", ErrWork)
}

// changeAt returns the relative difference between means[i] and the mean before it.
func changeAt(means []float64, i int) float64 { return math.Abs(means[i]/means[i-1] - 1) }

// secondRate estimates the second slowest decay rate from the slowest rate and the means of the inverse iteration.
// The relative change between two successive means shrinks by the ratio of the two rates in each step.
func secondRate(slowest float64, means []float64) float64 {
	// Compare the first change with the second to last, because the last change is mostly rounding error.
	const first = 1
	late := len(means) - 2
	firstChange := changeAt(means, first)
	if late > first {
		lateChange := max(changeAt(means, late), roundoff)
		if firstChange > lateChange {
			return slowest * math.Pow(firstChange/lateChange, 1/float64(late-first))
		}
	}
	// There is no trend to measure, so take the first change itself as the ratio.
	return slowest / max(firstChange, roundoff)
}
