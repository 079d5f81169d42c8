package reference

import (
	"fmt"
	"math"
	"slices"
)

// A chain is a continuous-time Markov chain that starts in state 0. It holds the edges out of each state. Its methods
// never subtract probabilities, so small ones keep their digits.
type chain [][]edge

// An edge is a transition to the state to.
type edge struct {
	to   int
	rate float64
}

// errNoReturn reports that some state of a chain cannot reach state 0.
var errNoReturn = fmt.Errorf("%w: the system may never be as new again", ErrUnsupported)

// stationary returns the steady-state probability of each state. It returns errNoReturn if some state cannot reach
// state 0, and an error that wraps ErrTooLarge if the iteration for a large chain does not converge. It uses
// elimination for up to 1,000 states, and iteration for more.
func (c chain) stationary() ([]float64, error) {
	into := make(chain, len(c)) // c with its edges reversed
	for i, edges := range c {
		for _, e := range edges {
			into[e.to] = append(into[e.to], edge{to: i, rate: e.rate})
		}
	}
	const maxDenseStates = 1000
	seen := make([]bool, len(c))
	if statesThatReturn := into.reachable(0, seen); statesThatReturn < len(c) {
		return nil, errNoReturn
	}
	if len(c) <= maxDenseStates {
		return c.eliminate(), nil
	}
	return c.iterate(into)
}

// reachable marks the unseen states that can be reached from the state from, including itself, and returns their
// number.
func (c chain) reachable(from int, seen []bool) int {
	seen[from] = true
	n := 1
	for _, e := range c[from] {
		if !seen[e.to] {
			n += c.reachable(e.to, seen)
		}
	}
	return n
}

// eliminate returns the steady-state probabilities, by the elimination method of Grassmann, Taksar and Heyman (1985).
func (c chain) eliminate() []float64 {
	q := make([][]float64, len(c)) // q[i][j] is the rate from state i to state j
	for i, edges := range c {
		q[i] = make([]float64, len(c))
		for _, e := range edges {
			q[i][e.to] += e.rate
		}
	}
	// Remove the states from the last to the second. Each path i -> k -> j through the removed state k becomes a direct
	// transition from i to j.
	for k := len(c) - 1; k > 0; k-- {
		out := sum(q[k][:k]) // the rate from k to the states that remain
		for i := range k {
			// The chain enters k from i at the rate q[i][k], and then stays for a mean time of 1/out.
			timeInK := q[i][k] / out // for each unit of time in i
			q[i][k] = timeInK        // the rate is no longer needed, so keep the time in its place
			if timeInK > 0 {
				for j, rate := range q[k][:k] {
					q[i][j] += timeInK * rate
				}
			}
		}
	}
	// Add the states back in order. q[i][k] is now the time spent in k for each unit of time spent in i.
	p := make([]float64, len(c))
	p[0] = 1
	for k := 1; k < len(c); k++ {
		for i := range k {
			p[k] += p[i] * q[i][k]
		}
	}
	return normalize(p)
}

// iterate returns the steady-state probabilities by Gauss-Seidel iteration, which runs until no probability changes in
// its 14th digit. into must be c with its edges reversed. The error wraps ErrTooLarge if the iteration does not
// converge.
func (c chain) iterate(into chain) ([]float64, error) {
	out := c.exitRates()
	p := make([]float64, len(c))
	p[0] = 1
	const maxSweeps = 3000
	for range maxSweeps {
		settled := true
		for k := range c {
			j := (k + 1) % len(c) // update state 0 last, because it has all the probability at first
			inflow := 0.0
			for _, e := range into[j] {
				inflow += p[e.to] * e.rate // in a reversed edge, to is the source
			}
			balanced := inflow / out[j] // with this probability, the outflow of state j equals its inflow
			settled = settled && math.Abs(balanced-p[j]) <= 1e-14*p[j]
			p[j] = balanced
		}
		if settled {
			return normalize(p), nil
		}
	}
	return nil, fmt.Errorf("%w: %d states do not converge", ErrTooLarge, len(c))
}

// meanTimeToLast returns the mean time from state 0 until the last state is entered, or +Inf if that may never happen.
// The error wraps ErrTooLarge if the calculation does not converge.
func (c chain) meanTimeToLast() (float64, error) {
	last := len(c) - 1
	if last == 0 {
		return 0, nil
	}
	// Let the chain restart after a mean time of one second in the last state. The result is then the ratio of the time
	// outside that state to the time in it.
	restarting := slices.Clone(c)
	restarting[last] = []edge{{to: 0, rate: 1}}
	p, err := restarting.stationary()
	if err == errNoReturn {
		return math.Inf(1), nil
	}
	if err != nil {
		return 0, err
	}
	return sum(p[:last]) / p[last], nil
}

// transient returns the probability of each state at time t, and its mean probability from 0 to t. It uses
// uniformization (Jensen 1953), or doubling if that takes too many steps.
func (c chain) transient(t float64) (point, interval []float64) {
	return c.transientFrom([]float64{1}, t)
}

// transientFrom is like transient, but the chain begins in state i with probability start[i]. Missing entries are 0.
func (c chain) transientFrom(start []float64, t float64) (point, interval []float64) {
	// Uniformization lets the chain take steps at the same rate in every state. A step follows an edge with the
	// probability e.rate/stepRate, and otherwise stays where it is. The number of steps until t is a Poisson variable.
	out := c.exitRates()
	stepRate := 1 / t // at least one step on average
	for _, rate := range out {
		stepRate = max(stepRate, rate)
	}
	meanSteps := stepRate * t
	if c.isStiff(meanSteps) {
		return c.transientByDoubling(start, t, meanSteps)
	}
	exactly, more := poissonWeights(meanSteps) // the probabilities of exactly k steps, and of more than k
	point = make([]float64, len(c))
	interval = make([]float64, len(c))
	now := make([]float64, len(c)) // the distribution after k steps
	next := make([]float64, len(c))
	copy(now, start)
	for k := range exactly {
		for i, p := range now {
			point[i] += p * exactly[k]
			// On average, the share more[k]/meanSteps of the time until t lies between steps k and k+1.
			interval[i] += p * more[k] / meanSteps
			// Take one step from state i.
			perRate := p / stepRate
			next[i] += perRate * (stepRate - out[i])
			for _, e := range c[i] {
				next[e.to] += perRate * e.rate
			}
		}
		now, next = next, now
		clear(next)
	}
	return point, interval
}

// poissonWeights returns exactly[k] = P(N = k) and more[k] = P(N > k) for a Poisson variable N with the given mean.
// The lists end where the remaining probability is negligible.
func poissonWeights(mean float64) (exactly, more []float64) {
	length := int(mean+10*math.Sqrt(mean)) + 30 // ten standard deviations above the mean, plus a margin
	exactly = make([]float64, length)
	for k := range exactly {
		logFactorial, _ := math.Lgamma(float64(k + 1))
		exactly[k] = math.Exp(float64(k)*math.Log(mean) - mean - logFactorial)
	}
	normalize(exactly)
	more = make([]float64, len(exactly))
	for k := len(exactly) - 2; k >= 0; k-- {
		more[k] = more[k+1] + exactly[k+1]
	}
	return exactly, more
}

// exitRates returns the total rate out of each state.
func (c chain) exitRates() []float64 {
	out := make([]float64, len(c))
	for i, edges := range c {
		for _, e := range edges {
			out[i] += e.rate
		}
	}
	return out
}

// sum returns the sum of xs.
func sum(xs []float64) (total float64) {
	for _, x := range xs {
		total += x
	}
	return total
}

// normalize scales p in place so that it adds up to 1, and returns it.
func normalize(p []float64) []float64 {
	total := sum(p)
	for i := range p {
		p[i] /= total
	}
	return p
}
