package markov

import (
	"context"
	"maps"
	"math"
	"slices"

	"nines/model/internal/effort"
)

// A uniformised chain moves at the same rate in every state, by jumps that may lead back to where it is (Jensen 1953): after k jumps its
// distribution is v P^k, and the number of jumps is Poisson.
type uniformised struct {
	jumpRate float64   // rate of jumps
	columns            // with probabilities of jumps for rates
	leave    []float64 // probability that a jump leads out of the state
	ctx      context.Context

	jumps map[float64]*poissonWeights // by mean number of jumps; a few step lengths recur

	now, next  []float64 // scratch: the distribution after some jumps, and after one more
	prob, time []float64 // scratch: sums over the number of jumps
}

func newUniformised(ctx context.Context, c *Chain) *uniformised {
	n := c.Len()
	u := &uniformised{
		columns: newColumns(n, c.each), leave: make([]float64, n), ctx: ctx, jumps: map[float64]*poissonWeights{},
		now: make([]float64, n), next: make([]float64, n), prob: make([]float64, n), time: make([]float64, n),
	}
	for i := range n {
		u.leave[i] = c.ExitRate(i)
		u.jumpRate = max(u.jumpRate, 1.02*u.leave[i]) // a little more often than the fastest state needs
	}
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

const maxCachedWeights = 8 // of steps whose weights are kept

// advance moves m on by dt. Each jump may have added a rounding.
func (u *uniformised) advance(m *Moment, dt float64) (loss float64, err error) {
	if u.jumpRate*dt < underflowLimit {
		for j, v := range m.Prob {
			m.Time[j] += v * dt
		}
		return 0, nil
	}
	mean := u.jumpRate * dt
	w := u.jumps[mean]
	if w == nil {
		w = new(poissonWeights)
		if len(u.jumps) == maxCachedWeights { // the memory of the longest is used again
			longest := slices.Max(slices.Collect(maps.Keys(u.jumps)))
			w = u.jumps[longest]
			delete(u.jumps, longest)
		}
		w.set(mean)
		u.jumps[mean] = w
	}
	copy(u.now, m.Prob)
	clear(u.prob)
	clear(u.time)
	for k := 0; ; k++ {
		// The time in a state counts with the probability that there are more jumps: then the chain was in it until one of them.
		weigh, above := w.at(k)
		u.jump(weigh, above)
		look := k%4 == 0
		if above == 0 || look && u.settled(above) {
			// The totals are known, so their error is taken out.
			whole := sum(m.Prob)
			scale(u.prob, whole/sum(u.prob))
			scale(u.time, whole*dt/sum(u.time))
			copy(m.Prob, u.prob)
			for j, v := range u.time {
				m.Time[j] += v
			}
			return float64(k+4) * roundoff, nil
		}
		if look {
			if effort.Spend(u.ctx, 4*(len(u.from)+4*len(u.now))); u.ctx.Err() != nil {
				return 0, u.ctx.Err()
			}
		}
		u.now, u.next = u.next, u.now
	}
}

// jump adds the current distribution to the sums with these weights, and advances it by one jump.
//
// What stays in a state is computed as v - v leave rather than v (1 - leave). For a state that is hardly ever left, the
// rounding of 1 - leave would be the same in every jump and add up.
func (u *uniformised) jump(weigh, above float64) {
	now := u.now
	next, leave, prob, time, start := u.next[:len(now)], u.leave[:len(now)], u.prob[:len(now)], u.time[:len(now)], u.start[1:][:len(now)]
	first := 0
	for j, v := range now {
		prob[j] += float64(v * weigh)
		time[j] += float64(v * above)
		last := start[j]
		from := u.from[first:last]
		rate := u.rate[first:last][:len(from)] // as long, so that no index has to be checked
		in := 0.0
		for e, i := range from {
			in += float64(now[i] * rate[e])
		}
		next[j], first = (v-float64(v*leave[j]))+in, last
	}
}

// settled reports whether further jumps, of total probability above, are negligible for every state. A state that has
// not been reached yet cannot be overlooked, because its predecessor has only just been reached.
func (u *uniformised) settled(above float64) bool {
	for j, v := range u.now {
		if float64(v*above) > 0x1p-60*min(u.prob[j], u.time[j]) {
			return false
		}
	}
	return true
}

// poissonWeights are the probabilities of a Poisson distribution, all of them that are not below the range of floating point.
type poissonWeights struct {
	first int       // number of events that weigh[0] belongs to
	weigh []float64 // probability of first, first+1, ... events
	above []float64 // probability of more than that
}

// set computes the weights for the given mean. It starts at the mode, where Stirling's series gives the weight to the last digit,
// and multiplies its way outwards; nothing is cut off but what underflows, so sums in which the tails matter stay right.
func (p *poissonWeights) set(mean float64) {
	mode := math.Floor(mean)
	top := math.Exp(-mean)
	if mode < 100 {
		for i := 1.; i <= mode; i++ {
			top *= mean / i
		}
	} else {
		// k^k e^-k / k! for the mode k, times what the mean differs from it
		series := (1./12 - (1./360-1/(1260*mode*mode))/(mode*mode)) / mode
		d := mean - mode
		top = math.Exp(mode*(math.Log1p(d/mode)-d/mode)-series) / math.Sqrt(2*math.Pi*mode)
	}
	p.weigh = slices.Grow(p.weigh[:0], 200+int(80*math.Sqrt(mean))) // about as many as there are
	for k, w := mode, top; k > 0; k-- {
		if w *= k / mean; w < underflowLimit {
			break
		}
		p.weigh = append(p.weigh, w)
	}
	p.first = int(mode) - len(p.weigh)
	slices.Reverse(p.weigh)
	for k, w := mode, top; w >= underflowLimit; k++ {
		p.weigh = append(p.weigh, w)
		w *= mean / (k + 1)
	}
	p.above = append(p.above[:0], make([]float64, len(p.weigh))...)
	for i := len(p.above) - 2; i >= 0; i-- {
		p.above[i] = p.above[i+1] + p.weigh[i+1]
	}
}

// at returns the probabilities of k events and of more than k.
func (p *poissonWeights) at(k int) (weigh, above float64) {
	if k < p.first {
		return 0, 1
	}
	return p.weigh[k-p.first], p.above[k-p.first]
}
