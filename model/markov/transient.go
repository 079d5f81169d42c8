package markov

import (
	"fmt"
	"math"
	"slices"
)

// A Moment is what is known of a chain at one time. The slices that Transient passes are reused for the next.
type Moment struct {
	At   float64
	Prob []float64 // probability of each state at that time
	Time []float64 // expected time spent in each state until then
}

// Transient follows a chain that starts with the given distribution over its states, nil meaning state 0, through the given times,
// which must not decrease, and calls visit for each of them in turn.
//
// Probabilities and times keep a small relative error each, however small they are, as long as the chain is small or the number of
// transitions within the horizon is not extreme; loss is an estimate of the largest relative error.
//
// The error wraps ErrWork or the error of the context.
func (c *Chain) Transient(initial, times []float64, opts Options, visit func(Moment)) (loss float64, err error) {
	return c.Transients([][]float64{initial}, times, opts, func(_ int, m Moment) { visit(m) })
}

// Transients is Transient from each of several distributions in turn, which takes less work than each by itself.
func (c *Chain) Transients(initials [][]float64, times []float64, opts Options, visit func(start int, m Moment)) (loss float64, err error) {
	last := 0.
	for _, t := range times {
		if !(t >= last && t <= math.MaxFloat64) {
			return 0, fmt.Errorf("%w: got %v after %v, expected finite times that do not decrease from 0", errTime, t, last)
		}
		last = t
	}
	s, err := c.stepper(last*float64(len(initials)), len(times)*len(initials), opts)
	if err != nil {
		return 0, err
	}
	for i, initial := range initials {
		if initial, err = c.initial(initial); err != nil {
			return 0, err
		}
		m, own := Moment{Prob: slices.Clone(initial), Time: make([]float64, c.Len())}, 0.
		for _, t := range times {
			added, err := s.advance(&m, t-m.At)
			if err != nil {
				return 0, err
			}
			own, m.At = own+added, t
			visit(i, m)
		}
		loss = max(loss, own)
	}
	return loss, nil
}

// A Curve has one entry for each time that was asked for.
type Curve struct {
	In, Out         []float64 // probability of being in the set, and of not being in it
	TimeIn, TimeOut []float64 // expected time spent in it until then, and outside
	Error           float64   // estimate of the largest relative error of any of these numbers, however small it is
}

// Curve returns the probability of a set over time and the time spent in it. In and Out are sums of their own, so either may be tiny
// and right. TimeIn over the time itself is the interval probability. See Transient.
func (c *Chain) Curve(initial []float64, set Set, times []float64, opts Options) (*Curve, error) {
	r := &Curve{}
	var err error
	r.Error, err = c.Transient(initial, times, opts, func(m Moment) {
		in, out := set.Split(m.Prob)
		r.In, r.Out = append(r.In, in), append(r.Out, out)
		in, out = set.Split(m.Time)
		r.TimeIn, r.TimeOut = append(r.TimeIn, in), append(r.TimeOut, out)
	})
	if err != nil {
		return nil, err
	}
	return r, nil
}

// FromEach returns for each state the probability of a set at time t for a chain that starts there. See Transient.
func (c *Chain) FromEach(set Set, t float64, opts Options) ([]float64, error) {
	s, err := c.stepper(t, c.Len(), opts)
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

// A stepper moves the probabilities and times of a moment on by dt. It returns the relative error that it may have added.
type stepper interface {
	advance(m *Moment, dt float64) (loss float64, err error)
}

const (
	maxSquared = 600  // states of a chain whose matrices are squared
	maxJumps   = 3e11 // multiplications for jumps
)

// stepper chooses the method that takes the fewest multiplications to reach the horizon in the given number of stages.
func (c *Chain) stepper(horizon float64, stages int, opts Options) (stepper, error) {
	u := newUniformised(opts.withDefaults().Context, c)
	n, mean, count := float64(c.Len()), u.jumpRate*horizon, float64(stages)
	jumps := (mean + count*(100+37*math.Sqrt(mean/(count+1)))) * (float64(len(c.to)) + 3*n)
	squares := (2*n + count) * n * n * max(1, math.Log2(mean)+2) / 4 // a multiplication in a product of matrices takes a quarter
	switch {
	case n <= maxSquared && mean > 1 && squares < jumps:
		return newSquaring(u)
	case jumps > maxJumps:
		return nil, fmt.Errorf("%w: %.0f states and %.3g multiplications", ErrWork, n, jumps)
	}
	return u, nil
}
