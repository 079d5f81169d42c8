package markov

import (
	"fmt"
	"math"
	"slices"
)

// A Shift moves a chain at a fixed time in each period.
type Shift struct {
	At   float64 // since the start of the period
	Rows []Row   // by state
}

// A Row says where a state leads, and with which probabilities. An empty one leads nowhere.
type Row struct {
	To   []int32
	Prob []float64
}

// Periodic is the long run of a chain that is shifted at the same times in each period.
type Periodic struct {
	Start  []float64 // by state, at the start of a period
	Prob   []float64 // by state, the mean over a period
	Shifts []Passed  // what the shifts do
	Error  float64   // estimate of the largest relative error of any of these numbers, however small it is
}

// Passed is the frequency with which the shifts move the chain from one state to another.
type Passed struct {
	From, To int32
	Rate     float64
}

const (
	mostPeriods     = 1000
	periodTolerance = 1e-13 // relative, between two periods
	maxPeriodWork   = 3e9   // multiplications in one period
)

// Periodic follows the chain through one period after the other until they are the same. Shifts are in the order of their times, from 0 to
// the period.
//
// The distribution at the start of a period is the fixed point of a map that forgets it as fast as the chain does, so a few periods are
// enough where these are longer than what the chain remembers.
//
// The error wraps ErrWork or the error of the context.
func (c *Chain) Periodic(period float64, shifts []Shift, opts Options) (*Periodic, error) {
	long, err := c.Steady(nil, opts)
	if err != nil {
		return nil, err
	}
	s, most, err := c.periodic(period, len(shifts)+1, opts)
	if err != nil {
		return nil, err
	}
	m := Moment{Prob: long.Prob, Time: make([]float64, c.Len())}
	start := make([]float64, c.Len())
	was := 0. // the change over the previous period
	for n := range most {
		copy(start, m.Prob)
		clear(m.Time)
		r := &Periodic{}
		at := 0.
		for k := range len(shifts) + 1 {
			next := period
			if k < len(shifts) {
				next = shifts[k].At
			}
			loss, err := s.advance(&m, next-at)
			if err != nil {
				return nil, err
			}
			r.Error += loss
			if at = next; k < len(shifts) {
				r.Shifts = shifts[k].Apply(m.Prob, 1/period, r.Shifts)
			}
		}
		same, off := true, 0.
		for i, p := range m.Prob {
			same = same && math.Abs(p-start[i]) <= periodTolerance*p+r.Error*p+underflowLimit
			off += math.Abs(p - start[i])
		}
		if same {
			r.Start, r.Prob = start, m.Time
			scale(r.Prob, 1/period)
			return r, nil
		}
		if n > 1 && off > 1e-6 && off*math.Pow(off/was, 2*float64(most-n)) > periodTolerance+r.Error {
			break // at this speed of convergence even twice the remaining periods would not be enough
		}
		was = off
	}
	return nil, fmt.Errorf("%w: not the same after %d periods", ErrWork, most)
}

// Follow is Transient of a chain that is shifted at the same times in each period, from the start of one.
func (c *Chain) Follow(initial []float64, period float64, shifts []Shift, times []float64, opts Options, visit func(Moment)) error {
	last := times[len(times)-1]
	rounds := last / period * float64(len(shifts))
	if rounds > mostPeriods {
		return fmt.Errorf("%w: %.0f shifts", ErrWork, rounds)
	}
	s, err := c.stepper(last, len(times)+int(rounds)+1, opts)
	if err != nil {
		return err
	}
	first, err := c.initial(initial)
	if err != nil {
		return err
	}
	m := Moment{Prob: first, Time: make([]float64, c.Len())}
	advance := func(to float64) error {
		_, err := s.advance(&m, to-m.At)
		m.At = to
		return err
	}
	n := 0 // shifts so far
	for _, t := range times {
		for ; len(shifts) > 0; n++ {
			next := &shifts[n%len(shifts)]
			at := next.At + period*float64(n/len(shifts))
			if at >= t { // what begins at t is not there yet
				break
			}
			if err := advance(at); err != nil {
				return err
			}
			next.Apply(m.Prob, 0, nil)
		}
		if err := advance(t); err != nil {
			return err
		}
		visit(m)
	}
	return nil
}

// periodic chooses the stepper for periods of so many stages, and returns how many periods it can follow within the
// limit on work.
func (c *Chain) periodic(period float64, stages int, opts Options) (s stepper, most int, err error) {
	s, err = c.stepper(4*period, 4*stages, opts)
	if err != nil {
		return nil, 0, err
	}
	n, work := float64(c.Len()), 0.
	if u, jumps := s.(*uniformised); jumps {
		work = u.jumpRate * period * (float64(len(c.to)) + 3*n)
	} else {
		work = n * n * float64(stages) * 10 // by the powers of two that make up each stage
	}
	if work > maxPeriodWork {
		return nil, 0, fmt.Errorf("%w: %.0f states at %d times", ErrWork, n, stages)
	}
	return s, int(min(mostPeriods, 4*maxPeriodWork/max(work, 1))), nil
}

// Apply shifts a distribution in place, and appends the moves that this makes to passed, scaled by weight.
func (s *Shift) Apply(p []float64, weight float64, passed []Passed) []Passed {
	was := make([]float64, len(p))
	copy(was, p)
	for i, row := range s.Rows {
		if len(row.To) > 0 && was[i] > 0 {
			p[i] -= was[i]
		}
	}
	for i, row := range s.Rows {
		for k, j := range row.To {
			if flow := was[i] * row.Prob[k]; flow > 0 {
				p[j] += flow
				if weight > 0 && int(j) != i {
					passed = append(passed, Passed{int32(i), j, flow * weight})
				}
			}
		}
	}
	return passed
}

// A PeriodicPassage is what is known of the first entry into a set by a chain that is shifted at fixed times in each period.
type PeriodicPassage struct {
	Mean    float64   // +Inf if the set may never be entered
	In, Out []float64 // probability that it has been entered by each of some times, and that it has not
	Error   float64   // estimate of the largest relative error of any of these numbers, however small it is
}

// PeriodicPassage follows a chain from state 0 at the start of a period until it enters the target, by a transition or a shift. From every
// other state it does so at the rate ends too. Times must not decrease; a shift at such a time comes after it.
//
// What has not entered yet is made to add up to 1 again after each period, so that the share that enters in the next one has its digits.
// As soon as two periods leave the same distribution (the quasi-stationary one) all that follow take the same share.
//
// The error wraps ErrWork or the error of the context.
func (c *Chain) PeriodicPassage(period float64, shifts []Shift, target Set, ends float64, times []float64, opts Options) (*PeriodicPassage, error) {
	n := c.Len()
	absorbing := &Chain{start: []int{0}} // with one more state for what ends
	for i := range n {
		if to, rate := c.Row(i); !target[i] {
			absorbing.to, absorbing.rate = append(absorbing.to, to...), append(absorbing.rate, rate...)
			if ends > 0 {
				absorbing.to, absorbing.rate = append(absorbing.to, int32(n)), append(absorbing.rate, ends)
			}
		}
		absorbing.start = append(absorbing.start, len(absorbing.to))
	}
	absorbing.start = append(absorbing.start, len(absorbing.to))
	s, most, err := absorbing.periodic(period, len(shifts)+1+len(times), opts)
	if err != nil {
		return nil, err
	}
	entered := append(make(Set, 0, n+1), target...)
	entered = append(entered, true)
	r := &PeriodicPassage{}
	// during follows a distribution through a part of a period, up to before its end, and gives the share that has entered.
	during := func(m *Moment, until float64) (share float64, err error) {
		at := 0.
		for k := range len(shifts) + 1 {
			next := until
			before := k < len(shifts) && shifts[k].At < until
			if before {
				next = shifts[k].At
			}
			loss, err := s.advance(m, next-at)
			if err != nil {
				return 0, err
			}
			r.Error += loss
			if at = next; !before {
				break
			}
			shifts[k].applyOutside(m.Prob, entered)
		}
		share, _ = entered.Split(m.Prob)
		return share, nil
	}
	m := Moment{Prob: make([]float64, n+1), Time: make([]float64, n+1)}
	m.Prob[0] = 1
	left, gone, at := 1., 0., 0. // probabilities, and the time
	for range most {
		for len(times) > 0 && times[0] <= at+period {
			some := Moment{Prob: slices.Clone(m.Prob), Time: make([]float64, n+1)}
			share, err := during(&some, times[0]-at)
			if err != nil {
				return nil, err
			}
			_, out := entered.Split(some.Prob)
			r.In, r.Out, times = append(r.In, gone+left*share), append(r.Out, left*out), times[1:]
		}
		before := slices.Clone(m.Prob)
		clear(m.Time)
		if _, err := during(&m, period); err != nil {
			return nil, err
		}
		for _, shift := range shifts {
			if shift.At == period {
				shift.applyOutside(m.Prob, entered)
			}
		}
		share, _ := entered.Split(m.Prob)
		_, time := entered.Split(m.Time)
		_, out := entered.Split(m.Prob)
		same := true
		for i, p := range m.Prob {
			if entered[i] {
				m.Prob[i] = 0
			} else if out > 0 {
				m.Prob[i] = p / out
				same = same && math.Abs(m.Prob[i]-before[i]) <= (periodTolerance+r.Error)*before[i]+underflowLimit
			}
		}
		r.Mean += left * time
		if gone, left, at = gone+left*share, left*out, at+period; left < underflowLimit {
			left = 0
		}
		if left > 0 && !same {
			continue
		}
		// All periods to come are like this one.
		if left > 0 {
			r.Mean += left * time / share // +Inf for none
		}
		for _, t := range times {
			whole := math.Ceil((t-at)/period) - 1
			some := Moment{Prob: slices.Clone(m.Prob), Time: make([]float64, n+1)}
			share, out := share, out
			passed := math.Exp(whole * math.Log1p(-share))
			failed := -math.Expm1(whole * math.Log1p(-share))
			if share > 0.5 { // the rest has the digits
				passed = math.Pow(out, whole)
				failed = 1 - passed
			}
			if left > 0 {
				var err error
				if share, err = during(&some, t-at-whole*period); err != nil {
					return nil, err
				}
				_, out = entered.Split(some.Prob)
			}
			r.In, r.Out = append(r.In, gone+left*(failed+passed*share)), append(r.Out, left*passed*out)
		}
		return r, nil
	}
	return nil, fmt.Errorf("%w: not the same after %d periods", ErrWork, most)
}

// applyOutside shifts the probability of the states outside a set.
func (s *Shift) applyOutside(p []float64, entered Set) {
	kept := make([]float64, len(p))
	for i, v := range p {
		if entered[i] {
			kept[i], p[i] = v, 0
		}
	}
	s.Apply(p, 0, nil)
	for i, v := range kept {
		p[i] += v
	}
}
