// Package judge decides what results mean: whether a value can be trusted ([Doubts]), whether it has changed
// ([Compare]), whether a fix is enough ([DoubtOfFix]), and how two versions of a model differ ([Changes]).
//
// It also holds the policy that the analysis and the outputs share: the headline services ([Choose]), the loss to
// explain ([Focus]), the rows of causes ([Causes]), the fixes worth listing ([Helps]), and plans ([WholePlan]).
//
// It runs no engine and prints nothing, so a table can test each rule.
package judge

import (
	"math"

	"nines/model"
)

// Negated returns the estimate of -e.
func Negated(e model.Estimate) model.Estimate {
	return model.Estimate{Value: -e.Value, Low: -e.High, High: -e.Low}
}

// Rounding is the relative difference up to which two numbers count as equal.
const Rounding = 1e-9

// NearlyEqual reports whether two numbers differ only by rounding errors.
func NearlyEqual(x, y float64) bool {
	return x == y || math.Abs(x-y) <= Rounding*min(math.Abs(x), math.Abs(y))
}

// Above reports whether x exceeds y by more than a rounding error.
func Above(x, y float64) bool { return x > y && !NearlyEqual(x, y) }

// A Trend says in which direction a value has changed.
type Trend int

const (
	Unclear Trend = iota // the errors could hide a change
	Same                 // any change is within a small error
	Better
	Worse
)

// Moved reports whether the value has changed by more than its error.
func (t Trend) Moved() bool { return t == Better || t == Worse }

// A Difference is a new value minus an old one, in the unit of their measure.
type Difference struct {
	model.Estimate
	Precise bool // its error is small beside those values
}

// A Change is the outcome of Compare.
type Change struct {
	Difference
	Trend     Trend
	Identical bool // the values and their bounds are equal, and there is no paired estimate
}

// Compare returns the change between two values of one measure. paired is their difference from a simulation of both
// versions, or nil. Without it, the errors of the two values add up.
func Compare(before, after model.Value, paired *Difference) Change {
	var c Change
	if paired != nil {
		c.Difference = *paired
	} else {
		c.Estimate = subtract(before.Bounds(), after.Bounds())
		if before.Measure.NearOne() && before.Value > 0.5 { // the complements have more digits
			c.Estimate = subtract(after.Not().Bounds(), before.Not().Bounds())
		}
		a, b := harmOf(before), harmOf(after)
		c.Precise = isPrecise(a) && isPrecise(b)
		c.Identical = NearlyEqual(a.Value, b.Value) && NearlyEqual(a.Low, b.Low) && NearlyEqual(a.High, b.High)
	}
	rises := c.Low > 0
	switch moves := rises || c.High < 0; {
	case moves && rises == before.Measure.MoreIsBetter():
		c.Trend = Better
	case moves:
		c.Trend = Worse
	case c.Precise:
		c.Trend = Same
	}
	return c
}

// SeemsToRecoverLater reports whether both bounds on a calculated share of late recoveries have risen, and not only
// because short outages are rarer. The versions share most of their error, so an overlap of their ranges is no evidence
// that nothing has changed.
func SeemsToRecoverLater(before, after *model.Verdict) bool {
	const leastRise = 1.001 // numerical integration can move the bounds by less
	rises := func(old, now *model.Value) bool {
		if old == nil || now == nil || old.Method == model.Simulated || now.Method == model.Simulated {
			return false
		}
		was := harmOf(*old)
		is := harmOf(*now)
		return is.Low > leastRise*was.Low && is.High > leastRise*was.High
	}
	return rises(before.LongOutages, after.LongOutages) && rises(before.Value, after.Value)
}

// subtract returns after minus before, without rounding errors.
func subtract(before, after model.Estimate) model.Estimate {
	minus := func(x, y float64) float64 {
		if NearlyEqual(x, y) {
			return 0
		}
		return x - y
	}
	return model.Estimate{
		Value: minus(after.Value, before.Value),
		Low:   minus(after.Low, before.High),
		High:  minus(after.High, before.Low),
	}
}

// harmOf returns the chance of failure that a value near 1 or a number of nines stands for, and any other value itself.
func harmOf(v model.Value) model.Estimate {
	e := v.Bounds()
	switch {
	case v.Measure.NearOne():
		return v.Not().Bounds()
	case v.Measure == model.Nines:
		return model.Estimate{Value: math.Pow(10, -e.Value), Low: math.Pow(10, -e.High), High: math.Pow(10, -e.Low)}
	}
	return e
}

// isPrecise reports whether the bounds of x are at most 10 % apart.
func isPrecise(x model.Estimate) bool { return x.Low >= 0.9*x.High }

// Canonical converts v, a value of t, to the measure that CanonicalMeasure returns.
func Canonical(v model.Value, t *model.Target) model.Value {
	m := CanonicalMeasure(v.Measure)
	if m == v.Measure {
		return v
	}
	e := harmOf(v)
	if v.Measure == model.Downtime {
		e = model.Estimate{Value: e.Value / t.Year(), Low: e.Low / t.Year(), High: e.High / t.Year()}
	}
	v.Measure = m
	v.Value = e.Value
	v.Low, v.High = e.Low, e.High
	v.Complement = model.Estimate{}
	return v
}

// CanonicalMeasure returns one measure for all that are equivalent to m, such as the unavailability for the nines.
func CanonicalMeasure(m model.Measure) model.Measure {
	switch m {
	case model.Availability, model.Nines, model.Downtime:
		return model.Unavailability
	case model.Durability:
		return model.DataLoss
	}
	return m
}

// MayHide reports whether wide bounds could hide a change of the measure m. Identical bounds can do so only for a
// steady-state measure of a model that was edited.
func (c Change) MayHide(m model.Measure, edited bool) bool {
	isSteadyState := !m.DependsOnStart()
	return !c.Precise && (!c.Identical || edited && isSteadyState)
}

// ResultOf returns the result of the named target, or nil if there is none.
func ResultOf(results []model.Result, name string) *model.Result {
	for i := range results {
		if results[i].Target.Name == name {
			return &results[i]
		}
	}
	return nil
}

// SimulatedCode is the code of the note that results were simulated because the solver has none.
const SimulatedCode = "N226"

// IsSimulated reports whether the downtime of r comes from a simulation. r may be nil.
func IsSimulated(r *model.Result) bool {
	if r == nil {
		return false
	}
	down, _ := r.Find(model.Unavailability)
	return down.Method == model.Simulated
}
