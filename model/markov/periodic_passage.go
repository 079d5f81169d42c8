package markov

import (
	"fmt"
	"math"
	"slices"
)

// A PeriodicPassage describes the time until a chain with periodic shifts first enters a target set of states. A Shift
// is a random change of state at a fixed time in each period.
type PeriodicPassage struct {
	Mean  float64   // +Inf if the target may never be entered
	In    []float64 // for each requested time: the probability that the target has been entered by then
	Out   []float64 // the probability that it has not
	Error float64   // an estimate of the largest relative error of any of these numbers
}

// PeriodicPassage calculates the time until the chain first enters target, by a transition or by one of the shifts that
// happen in each period. The chain starts in state 0 at the start of a period.
//
// endRate is the rate of an extra transition from every state into the target. It may be 0.
//
// times must not decrease. If a shift happens exactly at one of these times, the result for that time excludes it.
//
// The error wraps ErrWork or the error of the context.
func (c *Chain) PeriodicPassage(
	period float64, shifts []Shift, target Set, endRate float64, times []float64, opts Options,
) (*PeriodicPassage, error) {
	n := c.Len()
	absorbing := c.absorbing(target, endRate)
	absorbing.addAbsorbingState() // state n, where the extra transitions lead
	// The shifts and the requested times cut a period into intervals. s solves the chain within one interval.
	maxIntervals := len(shifts) + 1 + len(times)
	s, maxPeriods, err := absorbing.periodStepper(period, maxIntervals, opts)
	if err != nil {
		return nil, err
	}
	r := &PeriodicPassage{}
	f := passageFollower{
		stepper: s,
		period:  period,
		shifts:  shifts,
		target:  slices.Concat(target, Set{true}), // state n counts as part of the target
		result:  r,
	}

	// Follow one period at a time. After each, condition the distribution on not having entered the target. That keeps
	// the probability of entering in the next period accurate. Once two periods end in the same conditional
	// distribution, all later periods are alike, and the rest is a geometric series.
	//
	// m.Prob is the current distribution, and m.Time the expected time in each state during the latest period.
	m := Moment{Prob: make([]float64, n+1), Time: make([]float64, n+1)}
	m.Prob[0] = 1
	progress := passageProgress{at: 0, survived: 1, failed: 0}
	for range maxPeriods {
		for len(times) > 0 && times[0] <= progress.at+period {
			in, out, err := f.peek(m.Prob, times[0]-progress.at)
			if err != nil {
				return nil, err
			}
			r.In = append(r.In, progress.failed+progress.survived*in)
			r.Out = append(r.Out, progress.survived*out)
			times = times[1:]
		}

		before := slices.Clone(m.Prob)
		if err := f.wholePeriod(&m); err != nil {
			return nil, err
		}
		// These three values are for this period, given that the chain was outside the target at its start.
		in, out := f.target.Split(m.Prob)        // the probabilities of entering the target and of staying outside
		_, timeOutside := f.target.Split(m.Time) // the expected time outside the target

		repeats := f.conditionOnSurvival(m.Prob, out, before) // the next period starts as this one did
		r.Mean += progress.survived * timeOutside
		progress.addPeriod(period, in, out)
		maySurvive := progress.survived > 0
		if maySurvive && !repeats {
			continue
		}

		// Either the target has certainly been entered, or all later periods are like this one.
		if maySurvive {
			// Each later period enters the target with the probability in, so on average 1/in more periods follow.
			r.Mean += progress.survived * timeOutside / in // +Inf if in is 0
		}
		if err := f.extrapolate(progress, m.Prob, in, out, times); err != nil {
			return nil, err
		}
		return r, nil
	}
	return nil, fmt.Errorf("%w: not the same after %d periods", ErrWork, maxPeriods)
}

// A passageProgress sums up the periods that have been followed so far.
type passageProgress struct {
	at       float64 // the end of the last one
	survived float64 // the probability that the target has not been entered by then
	failed   float64 // the probability that it has
}

// addPeriod adds a period of the given length. The arguments in and out are the probabilities that the chain does and
// does not enter the target in this period, given that it has not done so before.
func (p *passageProgress) addPeriod(length, in, out float64) {
	p.failed += p.survived * in
	p.survived *= out
	p.at += length
	if p.survived < underflowLimit {
		p.survived = 0
	}
}

// extrapolate appends to f.result the probabilities at the given times, which come after progress.at. All periods from
// then on must be alike. Each starts with the distribution start, enters the target with the probability in, and stays
// outside with the probability out.
func (f *passageFollower) extrapolate(progress passageProgress, start []float64, in, out float64,
	times []float64) error {
	r := f.result
	for _, t := range times {
		// The time until t consists of some whole periods and a rest of at most one period.
		whole := math.Ceil((t-progress.at)/f.period) - 1
		wholeIn, wholeOut := repeatTrials(in, out, whole)
		restIn, restOut := in, out // these have no effect if progress.survived is 0
		if progress.survived > 0 {
			var err error
			restIn, restOut, err = f.peek(start, t-progress.at-whole*f.period)
			if err != nil {
				return err
			}
		}
		// The target has been entered already, or is entered in a whole period, or is entered in the rest.
		r.In = append(r.In, progress.failed+progress.survived*(wholeIn+wholeOut*restIn))
		r.Out = append(r.Out, progress.survived*wholeOut*restOut)
	}
	return nil
}

// repeatTrials returns the probabilities that an event happens at least once, and never, in n independent trials. In
// each trial it has the probability p, and q is 1 - p.
func repeatTrials(p, q, n float64) (some, none float64) {
	if p > 0.5 { // q has the accurate digits
		none = math.Pow(q, n)
		return 1 - none, none
	}
	// These are 1 - (1-p)^n and (1-p)^n, in a form that stays accurate for a tiny p.
	return -math.Expm1(n * math.Log1p(-p)), math.Exp(n * math.Log1p(-p))
}

// A passageFollower moves a distribution through the periods of a chain whose target states are absorbing.
type passageFollower struct {
	stepper stepper
	period  float64
	shifts  []Shift
	target  Set              // the target states
	result  *PeriodicPassage // its Error accumulates the errors of all steps
}

// follow advances m from the start of a period to the time until. It applies the shifts before that time, but not a
// shift exactly at it.
func (f *passageFollower) follow(m *Moment, until float64) error {
	at := 0.0
	for k := range f.shifts {
		shift := &f.shifts[k]
		if isDue := shift.At < until; !isDue {
			break
		}
		if err := f.advance(m, shift.At-at); err != nil {
			return err
		}
		shift.applyOutside(m.Prob, f.target)
		at = shift.At
	}
	return f.advance(m, until-at)
}

// advance moves m forward by dt without any shift, and adds the solver's relative error to f.result.Error.
func (f *passageFollower) advance(m *Moment, dt float64) error {
	relErr, err := f.stepper.advance(m, dt)
	if err != nil {
		return err
	}
	f.result.Error += relErr
	return nil
}

// wholePeriod advances m.Prob through one period. It applies all shifts, including those at the very end of the period.
// Afterward, m.Time holds the expected time in each state during only that period.
func (f *passageFollower) wholePeriod(m *Moment) error {
	clear(m.Time)
	if err := f.follow(m, f.period); err != nil {
		return err
	}
	for _, shift := range f.shifts {
		if shift.At == f.period {
			shift.applyOutside(m.Prob, f.target)
		}
	}
	return nil
}

// peek returns the probabilities that the target has and has not been entered by the time until, in a period that
// starts with the distribution start. It does not change start.
func (f *passageFollower) peek(start []float64, until float64) (in, out float64, err error) {
	m := Moment{Prob: slices.Clone(start), Time: make([]float64, len(start))}
	if err := f.follow(&m, until); err != nil {
		return 0, 0, err
	}
	in, out = f.target.Split(m.Prob)
	return in, out, nil
}

// conditionOnSurvival changes the distribution p so that it is conditioned on being outside the target, which has the
// probability out. It reports whether the result equals previous within the tolerance.
func (f *passageFollower) conditionOnSurvival(p []float64, out float64, previous []float64) (same bool) {
	tolerance := periodTolerance + f.result.Error
	same = true
	for i := range p {
		if f.target[i] {
			p[i] = 0
		} else if out > 0 {
			p[i] /= out
			same = same && math.Abs(p[i]-previous[i]) <= tolerance*previous[i]+underflowLimit
		}
	}
	return same
}

// applyOutside applies the shift to the distribution p in place, but never moves probability out of the states in
// entered.
func (s *Shift) applyOutside(p []float64, entered Set) {
	kept := make([]float64, len(p))
	for i, v := range p {
		if entered[i] {
			kept[i] = v
			p[i] = 0
		}
	}
	s.applyUnrecorded(p)
	for i, v := range kept {
		p[i] += v
	}
}
