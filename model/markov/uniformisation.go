package markov

import (
	"context"
	"maps"
	"slices"

	"nines/model/internal/effort"
)

// uniformised is a transient solver that uses uniformization (Jensen 1953). The chain is rewritten so that it jumps at
// the same rate in every state, and a jump may lead back to the same state. The number of jumps in a given time is then
// Poisson. The distribution after k jumps is v P^k, where v is the start and P has the probabilities of one jump.
type uniformised struct {
	jumpRate float64
	columns            // the transitions into each state; its field rate holds probabilities per jump, not rates
	leave    []float64 // by state: the probability that a jump leads to another state
	ctx      context.Context

	weights map[float64]*poissonWeights // a cache by mean number of jumps, because step lengths often recur

	// Scratch space for advance.
	now, next []float64 // the distribution after k jumps, and after k+1
	prob      []float64 // adds up to the probability of each state at the end of the step
	time      []float64 // adds up to the time in each state during the step, multiplied by jumpRate
}

// jumpRateMargin is the ratio of the jump rate to the largest exit rate. It is above 1, so that a jump can stay in any
// state.
const jumpRateMargin = 1.02

// newUniformised returns a uniformization solver for c.
func newUniformised(ctx context.Context, c *Chain) *uniformised {
	n := c.Len()
	u := &uniformised{
		columns: newColumns(n, c.eachTransition),
		leave:   make([]float64, n),
		ctx:     ctx,
		weights: map[float64]*poissonWeights{},
		now:     make([]float64, n),
		next:    make([]float64, n),
		prob:    make([]float64, n),
		time:    make([]float64, n),
	}
	for i := range n {
		u.leave[i] = c.ExitRate(i)
		u.jumpRate = max(u.jumpRate, jumpRateMargin*u.leave[i])
	}
	// Convert the rates to probabilities per jump.
	if u.jumpRate > 0 {
		for e := range u.rate {
			u.rate[e] /= u.jumpRate
		}
		for i := range u.leave {
			u.leave[i] /= u.jumpRate
		}
	}
	return u
}

// maxCachedWeights is the number of step lengths whose Poisson weights are kept.
const maxCachedWeights = 8

// poisson returns the Poisson probabilities for the given mean, from the cache if possible. The result is valid until
// the next call. If the cache is full, a new mean replaces the largest one.
func (u *uniformised) poisson(mean float64) *poissonWeights {
	if w := u.weights[mean]; w != nil {
		return w
	}
	w := new(poissonWeights)
	if len(u.weights) == maxCachedWeights { // evict the largest entry, and reuse its memory
		largest := slices.Max(slices.Collect(maps.Keys(u.weights)))
		w = u.weights[largest]
		delete(u.weights, largest)
	}
	w.set(mean)
	u.weights[mean] = w
	return w
}

// advance moves the state probabilities m.Prob forward by dt, and adds the expected time in each state to m.Time. It
// returns an estimate of the added relative error, one rounding for each jump. It fails only if u.ctx is canceled.
func (u *uniformised) advance(m *Moment, dt float64) (relErr float64, err error) {
	if u.jumpRate*dt < underflowLimit { // practically no jump occurs
		for j, v := range m.Prob {
			m.Time[j] += v * dt
		}
		return 0, nil
	}
	w := u.poisson(u.jumpRate * dt)
	copy(u.now, m.Prob)
	clear(u.prob)
	clear(u.time)
	const checkEvery = 4 // the jumps between two tests for convergence and cancellation
	workPerJump := len(u.from) + 4*len(u.now)
	for k := 0; ; k++ { // k is the number of jumps
		pExactly, pMore := w.at(k) // the probabilities of exactly k jumps, and of more than k
		u.accumulateAndJump(pExactly, pMore)
		check := k%checkEvery == 0
		if pMore == 0 || (check && u.hasConverged(pMore)) {
			u.storeSums(m, dt)
			roundings := k + 4 // one for each jump, and a few for the weights and the sums
			return float64(roundings) * roundoff, nil
		}
		if check {
			effort.Spend(u.ctx, checkEvery*workPerJump)
			if err := u.ctx.Err(); err != nil {
				return 0, err
			}
		}
		u.now, u.next = u.next, u.now
	}
}

// storeSums completes a step of the length dt: it sets m.Prob to u.prob, and adds u.time to m.Time. It first scales
// both sums to the totals that they must have. The total probability is the same as before the step, and the total time
// is dt times that probability.
func (u *uniformised) storeSums(m *Moment, dt float64) {
	total := sum(m.Prob)
	scale(u.prob, total/sum(u.prob))
	scale(u.time, total*dt/sum(u.time))
	copy(m.Prob, u.prob)
	for j, v := range u.time {
		m.Time[j] += v
	}
}

// accumulateAndJump adds u.now, the distribution after k jumps, to the sums u.prob and u.time. It also sets u.next to
// the distribution after one more jump.
//
// The step ends after exactly k jumps with the probability pExactly, so that is the weight in u.prob. pMore is the
// probability of more than k jumps. On average, the step spends the time pMore/jumpRate between jump k and the next.
// So pMore is the weight in u.time, and storeSums corrects the scale.
func (u *uniformised) accumulateAndJump(pExactly, pMore float64) {
	// Slicing everything to the same length lets the compiler drop the bounds checks.
	now := u.now
	next := u.next[:len(now)]
	leave := u.leave[:len(now)]
	prob := u.prob[:len(now)]
	time := u.time[:len(now)]
	end := u.start[1:][:len(now)] // the transitions into state j end before the position end[j] in u.from and u.rate
	first := 0
	for j, v := range now {
		prob[j] += float64(v * pExactly) // the conversion prevents a fused multiply-add, which varies by processor
		time[j] += float64(v * pMore)
		last := end[j]
		from := u.from[first:last]
		rate := u.rate[first:last][:len(from)]
		in := 0.0
		for e, i := range from {
			in += float64(now[i] * rate[e])
		}
		// Do not simplify this to v*(1-leave[j]). For a state that is rarely left, the rounding error of 1-leave[j]
		// would be the same in every jump, and would add up.
		next[j] = (v - float64(v*leave[j])) + in
		first = last
	}
}

// hasConverged reports whether further jumps would leave the sums of all states practically unchanged. pMore is the
// probability that there are further jumps.
func (u *uniformised) hasConverged(pMore float64) bool {
	const negligibleShare = 0x1p-60 // well below one rounding error
	// A state that has not been reached yet has v = 0 and passes the test. That cannot end the sums too early. As long
	// as states remain to be reached, each jump reaches some state for the first time. The time of that state consists
	// of the single term v*pMore, so it fails the test.
	for j, v := range u.now {
		if float64(v*pMore) > negligibleShare*min(u.prob[j], u.time[j]) {
			return false
		}
	}
	return true
}
