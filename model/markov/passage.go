package markov

import (
	"math"
	"slices"
)

// A Passage describes the first-passage time of a chain: the time until it first enters a target set of states. The
// passage also ends if the chain enters a state from which it cannot reach the target.
type Passage struct {
	Reach    float64   // the probability that the target is ever entered
	Miss     float64   // the probability that it never is
	Mean     float64   // the mean time until it is entered; +Inf if Miss > 0 or if the mean overflows
	Variance float64   // the variance of that time; +Inf if the mean is
	Time     []float64 // by state: the expected time spent in it before the passage ends
	Hit      []float64 // by state: the probability that the passage ends in it
	Error    float64   // an estimate of the largest relative error of any of these numbers

	beforeTarget *sojourn // the linear system for the time spent in each state on the way to the target
	initial      []float64
	target       Set
}

// Passage calculates the time until the chain first enters target. The chain starts with the distribution initial, or
// in state 0 if that is nil.
//
// Each result has a small relative error, however long the time or small the probability is. The variance is a
// difference, E(T²) - E(T)², so cancellation can magnify its error by a factor of about n, the number of states. It
// cannot be worse, because the variance of a passage time T is at least E(T)²/n (Aldous and Shepp 1987).
//
// Passage returns an error if initial is not a distribution, or if a result is outside the range of floating point. Any
// other error wraps ErrWork or the error of the context.
func (c *Chain) Passage(initial []float64, target Set, opts Options) (*Passage, error) {
	initial, err := c.startDistribution(initial)
	if err != nil {
		return nil, err
	}
	p := newSojourn(opts.withDefaults().Context, c, c.statesBefore(initial, target))
	return p.passage(initial, target)
}

// From returns the passage to the same target from another initial distribution. That distribution may use only states
// that the original passage visits or ends in. From is cheap, because it reuses the factorization.
func (r *Passage) From(initial []float64) (*Passage, error) {
	initial, err := r.beforeTarget.chain.startDistribution(initial)
	if err != nil {
		return nil, err
	}
	return r.beforeTarget.passage(initial, r.target)
}

// passage calculates the first-passage time to target from the distribution initial. p.states must include every state
// that the chain visits on the way. The mean and the variance are +Inf if the target may never be entered. Any error
// comes from untilExit or times.
func (p *sojourn) passage(initial []float64, target Set) (*Passage, error) {
	// time is indexed like p.states, and hit by the states of the chain.
	time, hit, relErr, err := p.untilExit(initial)
	if err != nil {
		return nil, err
	}
	r := &Passage{
		Mean:         sum(time),
		Time:         make([]float64, len(initial)),
		Hit:          hit,
		Error:        relErr,
		beforeTarget: p,
		initial:      initial,
		target:       target,
	}
	for k, i := range p.states {
		r.Time[i] = time[k]
	}
	r.Reach, r.Miss = target.Split(hit) // the sums of hit inside and outside the target
	if r.Miss > 0 {
		r.Mean = math.Inf(1)
	}
	if r.Mean == 0 || math.IsInf(r.Mean, 0) {
		r.Variance = r.Mean // 0 or +Inf, like the mean
		return r, nil
	}

	// The variance needs E(T²), where T is the passage time. Pick a random moment during many such passages.
	// The time that then remains has the mean E(T²) / (2 E(T)), the mean residual time of renewal theory. At that
	// moment, the chain is in state k with the probability time[k] / E(T). So a second passage that starts from this
	// distribution gives the mean residual time.
	for k, v := range time {
		p.start[k] = v / r.Mean
	}
	x, exponent, relErr, err := p.times() // starting from p.start, the time in each state is x * 2^exponent
	if err != nil {
		return nil, err
	}
	residualMean := math.Ldexp(sum(x), exponent)
	r.Variance = r.Mean * (2*residualMean - r.Mean) // E(T²) - E(T)²
	r.Error += relErr
	return r, nil
}

// statesBefore lists, in ascending order, the states that the chain can visit on its way from the distribution initial
// to the target. It leaves out the target itself, and the states from which the target cannot be reached.
func (c *Chain) statesBefore(initial []float64, target Set) []int32 {
	sccs := c.findComponents(initial, target)   // strongly connected; each target state is a component by itself
	reachesTarget := make([]bool, sccs.count()) // by component
	leadsToTarget := func(state int32) bool { return reachesTarget[sccs.of[state]] }
	var states []int32
	for n := range reachesTarget { // successors come before their predecessors
		component := sccs.states(n)
		// A component reaches the target if one of its states is in the target, or leads to a component that does.
		for _, i := range component {
			successors, _ := c.Row(int(i))
			if target[i] || slices.ContainsFunc(successors, leadsToTarget) {
				reachesTarget[n] = true
				break
			}
		}
		if reachesTarget[n] && !target[component[0]] {
			states = append(states, component...)
		}
	}
	slices.Sort(states)
	return states
}

// PassageCurve returns the distribution of the time until the chain first enters target, at the given times. In the
// result, In is the probability that the target has been entered (unreliability), and Out that it has not
// (reliability). TimeOut is the expected time before the entry, up to each time. See Transient for the arguments.
func (c *Chain) PassageCurve(initial []float64, target Set, times []float64, opts Options) (*Curve, error) {
	const noEscape = 0
	return c.absorbing(target, noEscape).Curve(initial, target, times, opts)
}

// absorbing returns a copy of c in which the states of target have no outgoing transitions. If escapeRate is above 0,
// every other state gets a transition with that rate to the state c.Len(). The caller must then add that state with
// addAbsorbingState.
func (c *Chain) absorbing(target Set, escapeRate float64) *Chain {
	a := &Chain{start: []int{0}} // start[i] is the position in to and rate of the first transition out of state i
	for i := range c.Len() {
		if !target[i] {
			to, rate := c.Row(i)
			a.to = append(a.to, to...)
			a.rate = append(a.rate, rate...)
			if escapeRate > 0 {
				a.to = append(a.to, int32(c.Len()))
				a.rate = append(a.rate, escapeRate)
			}
		}
		a.start = append(a.start, len(a.to))
	}
	return a
}

// addAbsorbingState appends a state without outgoing transitions to a chain that is still being built.
func (c *Chain) addAbsorbingState() { c.start = append(c.start, len(c.to)) }
