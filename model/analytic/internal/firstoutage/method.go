package firstoutage

import (
	"fmt"
	"math"
	"slices"

	"nines/model"
	"nines/model/analytic/internal/method"
	"nines/model/analytic/internal/process"
	"nines/model/analytic/internal/value"
	"nines/model/analytic/renewal"
	"nines/model/markov"
)

// A Method finds the lifetime of a subsystem that cannot be divided further into a series. The subsystem is given as a
// Target, which is a function of independent processes (components or sets of interacting components).
type Method struct {
	name    string // the name by which a test can switch the method off; see method.Without
	applies func(s *Solver, t *Target) bool

	// lifetime returns the lifetime of t, and spends at most the given work. On failure it returns nil and the reason.
	// If the method's assumptions do not hold for t, the reason is value.Present, the zero Reason.
	lifetime func(s *Solver, t *Target, work int) (*Lifetime, value.Reason)
}

// methods are in the order in which they are tried: cheap and exact ones first.
var methods = []Method{
	{name: "unrepaired", applies: (*Solver).staysDown, lifetime: (*Solver).lifetimeUnrepaired},
	{name: "dates", applies: (*Solver).hasDates, lifetime: (*Solver).lifetimeByDates},
	{name: "outages", applies: (*Solver).hasOtherLaws, lifetime: (*Solver).lifetimeByOutages},
	{name: "states", applies: func(*Solver, *Target) bool { return true }, lifetime: (*Solver).lifetimeByStates},
}

// methodsFor lists the methods that can find the time to the first outage of t, in the order in which to try them. It
// leaves out those that method.Without has switched off. The last method, a joint Markov chain, applies to every
// target.
func (s *Solver) methodsFor(t *Target) []Method {
	var usable []Method
	for _, m := range methods {
		if !method.Off(s.Context)[m.name] && m.applies(s, t) {
			usable = append(usable, m)
		}
	}
	return usable
}

// lifetimeOf tries the methods that apply to t in order, and returns the first lifetime found. If all fail, it returns
// nil and the last reason given, or model.TooManyStates if no method gave a reason.
func (s *Solver) lifetimeOf(t *Target, work int) (*Lifetime, value.Reason) {
	reason := model.TooManyStates
	for _, m := range s.methodsFor(t) {
		l, why := m.lifetime(s, t, work)
		if l != nil {
			return l, value.Present
		}
		if why != value.Present {
			reason = why
		}
	}
	return nil, reason
}

// A Lifetime describes the distribution of the time until a part or subsystem first goes down, starting from new.
type Lifetime struct {
	End     value.Chance // the reliability at the end of the mission
	Curve   curve        // the reliability at any time; nil if unknown
	Scale   float64      // a rough estimate of the lifetime, in seconds
	Fastest float64      // the rate of the quickest change, per second
	Kinks   []float64    // the times at which the curve may not be smooth, in seconds
	Endless bool         // the lifetime may be infinite
	Basis   value.Basis  // the approximations behind the result
	Better  int          // the work that narrower bounds would take; 0 if the bounds cannot be narrowed

	cycles *regenerationCycles // the regeneration cycles that bound the curve; may be nil
}

// behaviorKey returns a key that is equal for targets with the same structure function of equivalent processes.
func (s *Solver) behaviorKey(t *Target) string { return t.Key() + s.chainsKey(t.Processes) }

// chainsKey returns a key that is equal for lists of processes that behave alike. It consists of the address of each
// process's Markov chain, or the address of the process itself if it has no chain.
func (s *Solver) chainsKey(processes []process.Process) (key string) {
	for _, p := range processes {
		if c := s.chain(p); c != nil { // processes that behave alike share one chain, so its address identifies them
			key += fmt.Sprintf(" %p", c)
		} else {
			key += fmt.Sprintf(" %p", p)
		}
	}
	return key
}

// A curve returns bounds on the reliability at times, which are in seconds and must not decrease. It returns an empty
// result if that is too much work.
type curve func(times []float64) []value.Interval

// curveOf returns the curve that evaluates reliability at each of the times.
func curveOf(reliability func(t float64) value.Interval) curve {
	return func(times []float64) []value.Interval {
		all := make([]value.Interval, len(times))
		for k, t := range times {
			all[k] = reliability(t)
		}
		return all
	}
}

// cached returns a curve with the same values as c, which remembers them so that c computes each time only once.
func (c curve) cached() curve {
	known := map[float64]value.Interval{}
	lookUp := curveOf(func(t float64) value.Interval { return known[t] })
	return func(times []float64) []value.Interval {
		var missing []float64
		for _, t := range times {
			if _, ok := known[t]; !ok {
				missing = append(missing, t)
			}
		}
		if missing != nil {
			found := c(missing)
			if len(found) == 0 {
				return nil
			}
			for k, t := range missing {
				known[t] = found[k]
			}
		}
		return lookUp(times)
	}
}

// productCurve returns the reliability curve of a series system whose elements have the given lifetimes. It is the
// product of their curves.
func productCurve(lives []*Lifetime) curve {
	return func(times []float64) []value.Interval {
		all := slices.Repeat([]value.Interval{value.Exactly(1)}, len(times))
		for _, l := range lives {
			c := l.Curve(times)
			if len(c) == 0 {
				return nil
			}
			for k := range all {
				all[k] = all[k].Times(c[k])
			}
		}
		return all
	}
}

// meanOfProduct returns the mean time to failure, in seconds, of a series system whose elements have the given
// lifetimes. That is the integral over all time of the product of their reliability curves.
//
// It returns [0, +Inf] if it cannot compute the integral. It returns exactly +Inf if no lifetime has a finite scale or
// any real chance to end.
func meanOfProduct(lives []*Lifetime) value.Interval {
	unknown := value.Bracket(0, 0, math.Inf(1))
	scale := math.Inf(1)
	fastest := 0.0
	var kinks []float64
	for _, l := range lives {
		if !l.Endless {
			scale = min(scale, l.Scale)
		}
		fastest += l.Fastest
		kinks = append(kinks, l.Kinks...)
	}
	if math.IsInf(scale, 1) {
		// A chain that was truncated before any outage has no finite scale either, but its bounds allow an early
		// failure.
		const negligible = 1e-290
		if slices.ContainsFunc(lives, func(l *Lifetime) bool { return !l.Endless && l.End.Down.High > negligible }) {
			return unknown
		}
		return value.Exactly(scale)
	}

	// Round scale down to a power of two, and fastest up to a power of eight. Different targets then ask the cached
	// curves for the same times.
	_, exponent := math.Frexp(scale)
	scale = math.Ldexp(1, exponent-1)
	fastest = math.Pow(8, math.Ceil(math.Log2(fastest)/3))
	product := productCurve(lives)
	end := effectiveEnd(product, scale)
	if end == 0 {
		return unknown
	}
	return integrateCurve(product, end, fastest, kinks)
}

// integrateCurve returns the integral of a reliability curve over all time, or [0, +Inf] if it cannot compute it. The
// curve must be negligible after end, a time in seconds. fastest is the rate of its quickest change, and kinks are the
// times at which it may not be smooth.
//
// It starts with a coarse quadrature. If the curve has kinks, it adds a finer one to estimate the error.
func integrateCurve(product curve, end, fastest float64, kinks []float64) value.Interval {
	var mean, atEnd value.Interval // atEnd is the reliability at the time end
	// integrate sets mean and atEnd from a schedule, which holds the times and weights of a quadrature. It returns the
	// curve at those times, so that renewal.Refined can decide whether to try a finer schedule. The last call counts.
	integrate := func(s renewal.Schedule) ([][]model.Prob, error) {
		survival := product(s.Times)
		if len(survival) == 0 {
			return nil, markov.ErrWork
		}
		mean = value.Interval{}
		atEnd = survival[len(survival)-1]
		failed := make([]model.Prob, len(survival))
		for k, p := range survival {
			mean = mean.Plus(p.Times(value.Exactly(s.Weights[k] * end)))
			failed[k] = model.Prob{P: 1 - p.Best, Q: p.Best}
		}
		return [][]model.Prob{failed}, nil
	}
	coarse := 0.0
	for _, ratio := range [...]float64{8, math.Sqrt(8)} { // the growth of the quadrature's panels
		if mean.Best > 0 && len(kinks) == 0 {
			break // the coarse quadrature is enough for a sum of exponentials
		}
		coarse = mean.Best
		if _, err := renewal.Refined(end, fastest, ratio, kinks, integrate); err != nil {
			return value.Bracket(0, 0, math.Inf(1))
		}
	}
	// Widen the bounds by the difference between the two quadratures. A relative difference below value.OneNumber is
	// negligible.
	if difference := math.Abs(mean.Best - coarse); coarse > 0 && difference > value.OneNumber*mean.Best {
		mean.Low -= difference
		mean.High += difference
	}
	// The upper bound of the curve may stay well above its best estimate at the end. If the area that this adds is not
	// negligible, the mean has no upper bound.
	if atEnd.High > value.OneNumber*atEnd.Best && atEnd.High*end > value.OneNumber*mean.Best {
		mean.High = math.Inf(1)
	}
	return mean
}

// effectiveEnd returns a time beyond which the integral of the decreasing curve is negligible, or 0 if it finds none.
// It doubles the time t until t times the curve's lower bound has fallen to 1e-17 of its largest value so far. scale is
// a first guess at the time over which the curve falls.
func effectiveEnd(curve curve, scale float64) float64 {
	// Shrink scale until the search starts where the curve is still above one half.
	for ; scale > 0; scale /= 1 << 10 {
		first := curve([]float64{scale / 8})
		if len(first) == 0 {
			return 0
		}
		if first[0].Low > 0.5 {
			break
		}
	}
	least := 0.0     // a lower bound on the integral
	const atOnce = 4 // times per call of curve; few, because solving a chain up to a late time may take long
	// The times double at each step. The loop ends well before they overflow.
	for from := scale / 8; from < math.MaxFloat64/1e40; from *= 1 << atOnce {
		times := make([]float64, atOnce)
		for k := range times {
			times[k] = math.Ldexp(from, k)
		}
		all := curve(times)
		if len(all) == 0 {
			return 0
		}
		for k, t := range times {
			area := t * all[k].Low // the curve decreases, so this rectangle lies under it
			least = max(least, area)
			if area <= 1e-17*least {
				return t
			}
		}
	}
	return 0
}

// Methods returns the names that a test can switch off with method.Without. They are the names of all methods but the
// last, and "modules". Switching off "modules" stops the joint chain from merging the states of identical subsystems.
func Methods() []string {
	names := []string{"modules"}
	for _, m := range methods[:len(methods)-1] {
		names = append(names, m.name)
	}
	return names
}
