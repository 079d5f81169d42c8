package markov

import (
	"math"
	"slices"
)

// A Passage describes the time until a chain is first in a target set.
type Passage struct {
	Reach    float64   // probability that the target is ever entered
	Miss     float64   // probability that it never is
	Mean     float64   // expected time until then; +Inf if Miss > 0 or if it is out of range
	Variance float64   // +Inf where the mean is
	Time     []float64 // expected time in each state before the target, or a state from which it cannot be reached, is entered
	Hit      []float64 // probability that this state is the first in the target, or the first from which it cannot be reached
	Error    float64   // estimate of the largest relative error of any of these numbers, however small it is

	before  *sojourn // in the states on the way to the target
	initial []float64
	target  Set
}

// Passage returns what is known of the first entry into target by a chain that starts with the given distribution over its states; nil
// means state 0. Each number has a small relative error, however long the time and however small the probability. The variance loses,
// beside that, at most a factor of the number of states, because the squared coefficient of variation of such a time is at least its
// inverse (Aldous and Shepp 1987).
//
// The error wraps ErrWork or the error of the context.
func (c *Chain) Passage(initial []float64, target Set, opts Options) (*Passage, error) {
	initial, err := c.initial(initial)
	if err != nil {
		return nil, err
	}
	return newSojourn(opts.withDefaults().Context, c, c.before(initial, target)).passage(initial, target)
}

// From returns the passage to the same target from another initial distribution, over the states on the way or at its
// end. It reuses the factorisation and so costs little.
func (r *Passage) From(initial []float64) (*Passage, error) {
	initial, err := r.before.chain.initial(initial)
	if err != nil {
		return nil, err
	}
	return r.before.passage(initial, r.target)
}

// passage computes the Passage from a distribution over the states of the sojourn and those that follow them.
func (p *sojourn) passage(initial []float64, target Set) (*Passage, error) {
	time, hit, loss, err := p.leave(initial)
	if err != nil {
		return nil, err
	}
	r := &Passage{Mean: sum(time), Time: make([]float64, len(initial)), Hit: hit, Error: loss, before: p, initial: initial, target: target}
	for k, i := range p.states {
		r.Time[i] = time[k]
	}
	if r.Reach, r.Miss = target.Split(hit); r.Miss > 0 {
		r.Mean = math.Inf(1)
	}
	if r.Mean == 0 || math.IsInf(r.Mean, 0) {
		r.Variance = r.Mean
		return r, nil
	}
	// Started with the distribution time/mean, the expected time to the target is half the second moment over the mean.
	for k, v := range time {
		p.start[k] = v / r.Mean
	}
	x, exponent, loss, err := p.times()
	if err != nil {
		return nil, err
	}
	half := math.Ldexp(sum(x), exponent)
	r.Variance = r.Mean * (2*half - r.Mean)
	r.Error += loss
	return r, nil
}

// before lists the states that are visited on the way to the target: those that are reached before it and from which it can be reached.
func (c *Chain) before(initial []float64, target Set) []int32 {
	k := c.components(initial, target)
	leads := make([]bool, k.len()) // to the target
	var states []int32
	for n := range leads {
		component := k.states(n)
		leads[n] = slices.ContainsFunc(component, func(i int32) bool {
			to, _ := c.Row(int(i))
			return target[i] || slices.ContainsFunc(to, func(j int32) bool { return leads[k.of[j]] })
		})
		if leads[n] && !target[component[0]] {
			states = append(states, component...)
		}
	}
	slices.Sort(states)
	return states
}

// PassageCurve returns as In the probability that target has been entered by each time, and as Out that it has not: unreliability and
// reliability. TimeOut is the expected time before that. See Transient.
func (c *Chain) PassageCurve(initial []float64, target Set, times []float64, opts Options) (*Curve, error) {
	absorbing := Chain{start: []int{0}} // stops when it enters the target
	for i := range c.Len() {
		if to, rate := c.Row(i); !target[i] {
			absorbing.to, absorbing.rate = append(absorbing.to, to...), append(absorbing.rate, rate...)
		}
		absorbing.start = append(absorbing.start, len(absorbing.to))
	}
	return absorbing.Curve(initial, target, times, opts)
}
