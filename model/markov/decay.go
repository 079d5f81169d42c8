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
	system := r.beforeTarget // the linear system for the time spent in each state on the way to the target
	for k, state := range system.states {
		system.start[k] = r.initial[state]
	}
	means, err := system.inverseIteration()
	if err != nil {
		return nil, err
	}
	// The last step starts from the quasi-stationary distribution. From there, the time to the target is exponential,
	// so its rate is 1 over its mean.
	lastMean := means[len(means)-1]
	d := &Decay{Rate: 1 / lastMean, Weight: 1, Settled: make([]float64, len(r.initial))}

	// Weight follows from two expressions for E[T^k]/k!, where T is the passage time and k is len(means):
	//
	//   - It equals the product of the means. Both are the sum of the vector s A^-k, where s is the initial
	//     distribution, and A is the negated generator without the target states.
	//   - For a large k, only the tail of T matters. The tail Weight*exp(-t/lastMean) gives Weight * lastMean^k.
	//
	// So Weight is the product of the means, divided by lastMean^k.
	for _, mean := range means {
		d.Weight *= mean / lastMean
	}
	d.Next = secondRate(d.Rate, means)
	for k, state := range system.states {
		d.Settled[state] = system.start[k]
	}
	return d, nil
}

// inverseIteration moves p.start toward the quasi-stationary distribution. Each step starts the chain from p.start and
// calculates the mean time until it leaves p.states. The share of that time spent in each state is the next p.start.
// Finding these times takes no subtractions.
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
//
// The change between two successive means shrinks in each step, by the factor second rate / slowest rate. For example,
// if the changes are 1e-2, 1e-4 and 1e-6, the second rate is 100 times the slowest.
func secondRate(slowest float64, means []float64) float64 {
	// Compare the first change with the second to last, because the last change is mostly rounding error.
	const first = 1
	late := len(means) - 2
	firstChange := changeAt(means, first)
	if steps := late - first; steps > 0 {
		lateChange := max(changeAt(means, late), roundoff)
		if firstChange > lateChange {
			factorPerStep := math.Pow(firstChange/lateChange, 1/float64(steps))
			return slowest * factorPerStep
		}
	}
	// There are too few changes, or they do not shrink. Assume that firstChange is what one step leaves of a change
	// of 1, so that the factor is 1/firstChange.
	return slowest / max(firstChange, roundoff)
}
