package firstoutage

import (
	"fmt"
	"math"
	"slices"

	"nines/model/analytic/internal/lists"
	"nines/model/analytic/internal/process"
	"nines/model/markov"

	"nines/model"
	"nines/model/analytic/internal/method"
	"nines/model/analytic/internal/value"
	"nines/model/analytic/renewal"
)

// A Method finds the lifetime of a target that is not a series of independent subsystems.
type Method struct {
	name    string
	applies func(s *Solver, t *Target) bool

	// lifetime returns the lifetime of t, spending at most work. On failure it returns nil and the reason. The reason is value.Present if the
	// method's assumptions do not hold for t.
	lifetime func(s *Solver, t *Target, work int) (*Lifetime, value.Reason)
}

// methods are in the order in which they are tried: cheap and exact ones first.
var methods = []Method{
	{"unrepaired", (*Solver).staysDown, (*Solver).lifetimeUnrepaired},
	{"dates", (*Solver).hasDates, (*Solver).lifetimeByDates},
	{"outages", (*Solver).hasOtherLaws, (*Solver).lifetimeByOutages},
	{"states", func(*Solver, *Target) bool { return true }, (*Solver).lifetimeByStates},
}

// methodsFor lists the methods that apply to t and are not switched off. The last applies to every target.
func (s *Solver) methodsFor(t *Target) []Method {
	return slices.DeleteFunc(slices.Clone(methods), func(m Method) bool { return method.Off(s.Context)[m.name] || !m.applies(s, t) })
}

// lifetimeOf tries the methods that apply to t in order, and returns the first lifetime found. If all fail it returns nil and the last
// reason given, or model.TooManyStates if none gave a reason.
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
	Curve   curve        // nil if unknown
	Scale   float64      // s; a rough estimate of the lifetime
	Fastest float64      // 1/s; rate of the quickest change
	Kinks   []float64    // s; where the curve may not be smooth
	Endless bool         // the lifetime may be infinite
	Basis   value.Basis
	Better  int // the work that narrower bounds would take; 0 if the bounds cannot be narrowed

	cycles *regenerationCycles // the regeneration cycles that bound the curve; may be nil
}

// behaviourKey returns a key that is equal for targets that behave alike.
func (s *Solver) behaviourKey(t *Target) string { return t.Key() + s.chainsKey(t.Processes) }

// chainsKey returns a key that is equal for lists of processes that behave alike.
func (s *Solver) chainsKey(processes []process.Process) (key string) {
	for _, p := range processes {
		if c := s.chain(p); c != nil {
			key += fmt.Sprintf(" %p", c)
		} else {
			key += fmt.Sprintf(" %p", p)
		}
	}
	return key
}

// A curve returns the reliability at times, which must not decrease, or nothing if that is too much work.
type curve func(times []float64) []value.Interval

// curveOf returns the curve that evaluates at for each of the times.
func curveOf(at func(t float64) value.Interval) curve {
	return func(times []float64) []value.Interval { return lists.Map(times, at) }
}

// cached returns the same curve, which computes each time once.
func (c curve) cached() curve {
	known := map[float64]value.Interval{}
	return func(times []float64) []value.Interval {
		if left := lists.Filter(times, func(t float64) bool { _, ok := known[t]; return !ok }); left != nil {
			found := c(left)
			if len(found) == 0 {
				return nil
			}
			for k, t := range left {
				known[t] = found[k]
			}
		}
		return lists.Map(times, func(t float64) value.Interval { return known[t] })
	}
}

// meanOfProduct returns the mean time to failure of lives in series: the integral over all time of the product of their reliability curves.
func meanOfProduct(lives []*Lifetime) value.Interval {
	unknown := value.Bracket(0, 0, math.Inf(1))
	product := func(times []float64) []value.Interval {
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
	scale, fastest := math.Inf(1), 0.0
	var kinks []float64
	for _, l := range lives {
		if !l.Endless {
			scale = min(scale, l.Scale)
		}
		fastest += l.Fastest
		kinks = append(kinks, l.Kinks...)
	}
	if math.IsInf(scale, 1) {
		// A chain that was truncated before any outage has no finite scale either, but its bounds allow an early failure.
		const negligible = 1e-290
		if slices.ContainsFunc(lives, func(l *Lifetime) bool { return !l.Endless && l.End.Down.High > negligible }) {
			return unknown
		}
		return value.Exactly(scale)
	}
	// Powers of two and eight, so that the means of many targets ask for the same times.
	_, exponent := math.Frexp(scale)
	end := effectiveEnd(product, math.Ldexp(1, exponent-1))
	fastest = math.Pow(8, math.Ceil(math.Log2(fastest)/3))
	if end == 0 {
		return unknown
	}
	var mean, atEnd value.Interval
	rough := 0.0
	for _, ratio := range [...]float64{8, math.Sqrt(8)} {
		if mean.Best > 0 && len(kinks) == 0 {
			break // a sum of exponentials
		}
		rough = mean.Best
		_, err := renewal.Refined(end, fastest, ratio, kinks, func(s renewal.Schedule) ([][]model.Prob, error) {
			survival := product(s.Times)
			if len(survival) == 0 {
				return nil, markov.ErrWork
			}
			mean, atEnd = value.Interval{}, survival[len(survival)-1]
			for k, p := range survival {
				mean = mean.Plus(p.Times(value.Exactly(s.Weights[k] * end)))
			}
			return [][]model.Prob{lists.Map(survival, func(p value.Interval) model.Prob { return model.Prob{P: 1 - p.Best, Q: p.Best} })}, nil
		})
		if err != nil {
			return unknown
		}
	}
	if off := math.Abs(mean.Best - rough); rough > 0 && off > value.OneNumber*mean.Best {
		mean.Low, mean.High = mean.Low-off, mean.High+off
	}
	if atEnd.High > value.OneNumber*atEnd.Best && atEnd.High*end > value.OneNumber*mean.Best {
		mean.High = math.Inf(1)
	}
	return mean
}

// effectiveEnd returns a time beyond which the integral of the decreasing curve is negligible, or 0 if it finds none. scale is a first
// guess at the time over which the curve falls.
func effectiveEnd(curve curve, scale float64) float64 {
	for ; scale > 0; scale /= 1 << 10 {
		if first := curve([]float64{scale / 8}); len(first) == 0 {
			return 0
		} else if first[0].Low > 0.5 {
			break
		}
	}
	least := 0.0     // a lower bound on the integral
	const atOnce = 4 // times per call of curve; few, because solving a chain up to a late time may take long
	for from := scale / 8; from < math.MaxFloat64/1e40; from *= 1 << atOnce {
		times := lists.Tabulate(atOnce, func(k int) float64 { return math.Ldexp(from, k) })
		all := curve(times)
		if len(all) == 0 {
			return 0
		}
		for k, t := range times {
			if least = max(least, t*all[k].Low); t*all[k].Low <= 1e-17*least {
				return t
			}
		}
	}
	return 0
}

// Methods returns the names of the methods that a test can switch off with method.Without: all but the last.
func Methods() []string {
	return append([]string{"modules"}, lists.Map(methods[:len(methods)-1], func(m Method) string { return m.name })...)
}
