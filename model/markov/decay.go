package markov

import (
	"fmt"
	"math"
	"slices"
)

// A Decay describes the tail of a first-passage time, which is the time until a chain first enters a target set of
// states. For a large t, the probability that the target has not been entered by time t approaches
// Weight*exp(-Rate*t). All other terms decay at the rate Next or faster.
type Decay struct {
	Rate, Weight, Next float64

	// Settled is the quasi-stationary distribution: the limiting distribution of the state, given that the target has
	// not been entered.
	Settled []float64

	otherWeights float64 // an estimate of the sum of the absolute weights of the other terms
}

// Survival returns the probability that the target has not been entered by time t, and an estimate of its absolute
// error.
func (d *Decay) Survival(t float64) (p, err float64) {
	const margin = 10 // a safety factor for oscillations in the faster terms
	p = d.Weight * math.Exp(-d.Rate*t)
	// The weights of the faster terms add up to 1-Weight. That is only the least size that they can have, because they
	// may cancel, as in a + b - ab for two components without repair.
	err = margin * (max(d.otherWeights, math.Abs(1-d.Weight)) + roundoff) * math.Exp(-d.Next*t)
	return p, err
}

// Decay returns the exponential tail of the time until the target is first entered.
//
// The error wraps ErrWork if the two slowest decay rates are too close to separate, or if the chain may never enter the
// target. Other errors are as for Passage.
func (r *Passage) Decay() (*Decay, error) {
	if r.Miss > 0 {
		return nil, fmt.Errorf("%w: the target may never be entered", ErrWork)
	}
	system := r.beforeTarget // the linear system for the time spent in each state on the way to the target
	for k, state := range system.states {
		system.start[k] = r.initial[state]
	}
	steps, err := system.inverseIteration()
	if err != nil {
		return nil, err
	}
	// The last step starts from the quasi-stationary distribution. From there, the time to the target is exponential,
	// so its rate is 1 over its mean.
	lastMean := steps[len(steps)-1].mean
	d := &Decay{Rate: 1 / lastMean, Weight: 1, Settled: make([]float64, len(r.initial))}

	// Weight follows from two expressions for E[T^k]/k!, where T is the passage time and k is len(steps):
	//
	//   - It equals the product of the means. Both are the sum of the vector s A^-k, where s is the initial
	//     distribution, and A is the negated generator without the target states.
	//   - For a large k, only the tail of T matters. The tail Weight*exp(-t/lastMean) gives Weight * lastMean^k.
	//
	// So Weight is the product of the means, divided by lastMean^k.
	for _, step := range steps {
		d.Weight *= step.mean / lastMean
	}
	// After the first step, the weight of each faster term equals its flow into the target, relative to the settled flow.
	// The later steps remove these terms.
	for _, step := range steps[1:] {
		d.otherWeights += step.flowChange * lastMean
	}
	d.Next = secondRate(d.Rate, steps[1:])
	for k, state := range system.states {
		d.Settled[state] = system.start[k]
	}
	return d, nil
}

// An inverseStep describes one step of inverseIteration. Its changes are distances between two distributions, so a rise
// in one state cannot hide a fall in another.
type inverseStep struct {
	mean        float64 // the mean time to the target from the distribution before the step
	flowChange  float64 // the sum of the absolute changes of the states' flows into the target
	stateChange float64 // the largest change of a state's probability, relative to its highest value so far
}

// inverseIteration moves p.start toward the quasi-stationary distribution. Each step starts the chain from p.start and
// calculates the mean time until it leaves p.states. The share of that time spent in each state is the next p.start.
// Finding these times takes no subtractions.
//
// The iteration stops when the mean no longer changes, and takes at least two steps. The error wraps ErrWork if the
// means do not settle.
func (p *sojourn) inverseIteration() (steps []inverseStep, err error) {
	const (
		maxIterations = 60
		roundingNoise = 1e-13 // a change below this that has stopped shrinking is only rounding error
	)
	highest := slices.Clone(p.start)
	previousChange := math.Inf(1)
	for n := range maxIterations {
		// x[k] * 2^exponent is the expected time in state p.states[k], starting from the distribution p.start.
		x, exponent, _, err := p.times()
		if err != nil {
			return nil, err
		}
		total := sum(x)
		step := inverseStep{mean: math.Ldexp(total, exponent)}
		for k, v := range x {
			distance := math.Abs(v/total - p.start[k])
			p.start[k] = v / total
			highest[k] = max(highest[k], p.start[k], minAccurate)
			step.flowChange += float64(distance * p.exit[k])
			step.stateChange = max(step.stateChange, distance/highest[k])
		}
		steps = append(steps, step)
		if n == 0 {
			continue
		}
		change := math.Abs(step.mean/steps[n-1].mean - 1)
		onlyRoundingLeft := change <= roundingNoise && change >= previousChange
		if change <= 4*roundoff || onlyRoundingLeft {
			return steps, nil
		}
		previousChange = change
	}
	return nil, fmt.Errorf("%w: two ways to the target of nearly the same speed", ErrWork)
}

// secondRate estimates the second slowest decay rate from the slowest rate and the steps after the first.
//
// Each step shrinks the change by the factor second rate / slowest rate, and the first step changes some state entirely.
// So if the next changes are 1e-2, 1e-4 and 1e-6, the second rate is 100 times the slowest. A slow term that hardly
// affects the mean, such as a rare and long repair, still shows fully in its own states.
func secondRate(slowest float64, steps []inverseStep) float64 {
	const (
		noise     = 1e-10 // a smaller change may come from the error of the multilevel solver
		unsettled = 1e-3  // after a larger change, the slowest decay may not have been found yet
	)
	if steps[len(steps)-1].stateChange > unsettled {
		return 0
	}
	if steps[0].stateChange > 0.5 { // The first step has filled states that the chain only passes through.
		steps = steps[1:]
	}
	shrinking := steps[0].stateChange + 4*roundoff
	for i := 1; i < len(steps) && steps[i].stateChange > noise; i++ {
		shrinking = max(shrinking, steps[i].stateChange/steps[i-1].stateChange)
	}
	return slowest / shrinking
}
