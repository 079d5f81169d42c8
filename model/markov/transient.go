package markov

import (
	"fmt"
	"math"
	"slices"
)

// A Moment is the transient solution of a chain at one time.
type Moment struct {
	At   float64   // the time
	Prob []float64 // the probability of each state at that time
	Time []float64 // the expected time spent in each state until then
}

// Transient calculates the state of the chain at each of the given times, and calls visit for each in turn. The chain
// starts with the distribution initial, or in state 0 if that is nil. times must not decrease. The slices of a Moment
// are reused after visit returns.
//
// The result loss estimates the largest relative error. That error is small even for tiny probabilities and times,
// unless the chain is large and makes an extreme number of transitions.
//
// Transient returns an error if initial is not a distribution, or if a time is negative, infinite or out of order. Any
// other error wraps ErrWork or the error of the context.
func (c *Chain) Transient(initial, times []float64, opts Options, visit func(Moment)) (loss float64, err error) {
	return c.Transients([][]float64{initial}, times, opts, func(_ int, m Moment) { visit(m) })
}

// Transients is like Transient for several initial distributions, and is faster than separate calls. It passes the
// index of the distribution to visit as start. It visits all times of one start before the next start.
func (c *Chain) Transients(
	initials [][]float64, times []float64, opts Options, visit func(start int, m Moment),
) (loss float64, err error) {
	last, err := lastTime(times)
	if err != nil {
		return 0, err
	}
	// Choose the solver by the total time and the total number of steps of all starts.
	s, err := c.newStepper(last*float64(len(initials)), len(times)*len(initials), opts)
	if err != nil {
		return 0, err
	}
	for i := range initials {
		initial, err := c.startDistribution(initials[i])
		if err != nil {
			return 0, err
		}
		m := Moment{Prob: slices.Clone(initial), Time: make([]float64, c.Len())}
		relErr := 0.0
		for _, t := range times {
			added, err := s.advance(&m, t-m.At)
			if err != nil {
				return 0, err
			}
			relErr += added
			m.At = t
			visit(i, m)
		}
		loss = max(loss, relErr)
	}
	return loss, nil
}

// A Curve describes a set of states over time. Its slices have one entry for each requested time.
type Curve struct {
	In, Out         []float64 // the probability of being in the set, and of being outside it
	TimeIn, TimeOut []float64 // the expected time spent in the set until then, and outside it
	Error           float64   // an estimate of the largest relative error of any of these numbers
}

// Curve returns the probability of a set of states at each of the given times, and the time spent in it until then. In
// and Out are summed separately, so both are accurate even if they are tiny. See Transient for the arguments.
func (c *Chain) Curve(initial []float64, set Set, times []float64, opts Options) (*Curve, error) {
	r := &Curve{}
	var err error
	r.Error, err = c.Transient(initial, times, opts, func(m Moment) {
		in, out := set.Split(m.Prob)
		r.In = append(r.In, in)
		r.Out = append(r.Out, out)
		timeIn, timeOut := set.Split(m.Time)
		r.TimeIn = append(r.TimeIn, timeIn)
		r.TimeOut = append(r.TimeOut, timeOut)
	})
	if err != nil {
		return nil, err
	}
	return r, nil
}

// FromEach returns, for each state, the probability that the chain is in set at time t if it starts in that state.
func (c *Chain) FromEach(set Set, t float64, opts Options) ([]float64, error) {
	s, err := c.newStepper(t, c.Len(), opts)
	if err != nil {
		return nil, err
	}
	found := make([]float64, c.Len())
	for i := range found {
		m := Moment{Prob: make([]float64, c.Len()), Time: make([]float64, c.Len())}
		m.Prob[i] = 1
		if _, err := s.advance(&m, t); err != nil {
			return nil, err
		}
		found[i], _ = set.Split(m.Prob)
	}
	return found, nil
}

// A stepper is a transient solver for one chain.
type stepper interface {
	// advance moves m.Prob and m.Time forward by dt, but leaves m.At alone. It returns an estimate of the relative
	// error that this adds.
	advance(m *Moment, dt float64) (relErr float64, err error)
}

const (
	maxSquaringStates = 600  // the most states for matrix squaring
	maxJumpWork       = 3e11 // the most multiplications for uniformization
)

// newStepper returns the cheaper transient solver, uniformization or matrix squaring, for reaching the time horizon in
// numSteps steps. Squaring is used only for at most maxSquaringStates states and more than one expected jump. The error
// wraps ErrWork if squaring is not chosen and uniformization would take more than maxJumpWork multiplications.
func (c *Chain) newStepper(horizon float64, numSteps int, opts Options) (stepper, error) {
	u := newUniformised(opts.withDefaults().Context, c)
	n := float64(c.Len())
	steps := float64(numSteps)
	meanJumps := u.jumpRate * horizon

	// Estimate the multiplications of uniformization. It multiplies a vector by the matrix once for each jump that the
	// chain may make in a step. The number of jumps has a Poisson distribution, whose standard deviation is the square
	// root of its mean. Each step covers the mean number of jumps, and then the tail until its probabilities underflow.
	const (
		tailDeviations = 37  // they underflow this many standard deviations above the mean
		minTailJumps   = 100 // an allowance for small means
	)
	deviationPerStep := math.Sqrt(meanJumps / (steps + 1))
	tailJumps := minTailJumps + tailDeviations*deviationPerStep
	workPerJump := float64(len(c.to)) + 3*n // one for each transition, and three for each state
	jumpWork := (meanJumps + steps*tailJumps) * workPerJump

	// Estimate the multiplications of squaring. Each power of the matrix takes two matrix products (n³ each), and a
	// product with a vector (n²) for each step.
	const matrixSpeedup = 4 // how much faster a multiplication is within a matrix product
	powers := max(1, math.Log2(meanJumps)+2)
	squareWork := (2*n + steps) * n * n * powers / matrixSpeedup

	switch {
	case n <= maxSquaringStates && meanJumps > 1 && squareWork < jumpWork:
		return newSquaring(u)
	case jumpWork > maxJumpWork:
		return nil, fmt.Errorf("%w: %.0f states and %.3g multiplications", ErrWork, n, jumpWork)
	}
	return u, nil
}
