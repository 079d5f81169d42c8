package quantity

import (
	"math"

	"nines/model"
)

// A value whose error is within about 5 % is quiet: it is written as one number without a mark, and the header of the
// output states the accuracy. The inputs of a model are estimates, so such an error matters to nobody.
//
// A quiet value has two significant digits. It gets a third if its error supports that digit, or if two digits would
// move it out of its bounds, beyond roundingLimit, or up to a round probability. For a probability near 1, the error and the
// digits are those of its complement.

const (
	// usualAccuracy is the relative error up to which rounding may take a quiet value.
	usualAccuracy = 0.05

	// quietError is the largest relative error of a quiet value. It is a little above 5 %, because the confidence
	// interval of a simulation that stops at a half-width of 5 % is not symmetric.
	quietError = 0.06

	// roughError is the largest relative error of a minor value that gets ApproxSign instead of its range.
	roughError = 0.25

	// preciseError is the relative error up to which rounding to two digits must not change the stated accuracy.
	preciseError = 0.02

	// negligibleError is a relative error that changes the third digit of any number by less than one.
	negligibleError = 0.001

	// thirdDigitError is the largest relative error from rounding to three significant digits.
	thirdDigitError = 0.005

	// derivedError is the least error of an amount that is derived from an inexact value, such as the downtime of one
	// cause. A part is known less well than the total. This is the largest error that keeps usualAccuracy.
	derivedError = 0.024
)

// An interval is a positive estimate with the bounds of its true value.
type interval struct{ value, low, high float64 }

// intervalOf returns the interval whose relative error counts for v. That is the interval of 1 - v for a probability
// near 1, and the interval of the probability of failure for a number of nines.
func intervalOf(v model.Value) interval {
	if v.Measure == model.Nines {
		return interval{value: math.Pow(10, -v.Value), low: math.Pow(10, -v.High), high: math.Pow(10, -v.Low)}
	}
	if NeedsComplement(v) {
		v = v.Not()
	}
	return interval{value: v.Value, low: v.Low, high: v.High}
}

// errorOf returns the largest relative difference between x and a number in the interval. It is infinite if the
// interval is not positive.
func (i interval) errorOf(x float64) float64 {
	if !(i.low > 0 && x > 0) {
		return math.Inf(1)
	}
	return max(x/i.low, i.high/x) - 1
}

// relativeError returns the largest relative error of the estimate.
func (i interval) relativeError() float64 { return i.errorOf(i.value) }

// in returns the interval in multiples of unit.
func (i interval) in(unit float64) interval {
	return interval{value: i.value / unit, low: i.low / unit, high: i.high / unit}
}

// roundingLimit returns the relative error that the estimate may have after it is rounded to two digits. That is
// usualAccuracy, or the first whole percentage that is one point above a larger error. A precise estimate keeps its
// whole percentage.
func (i interval) roundingLimit() float64 {
	if i.relativeError() <= preciseError {
		return math.Ceil(100*i.relativeError()) / 100
	}
	return max(usualAccuracy, math.Ceil(100*i.relativeError()+1)/100)
}

// rounded returns the estimate rounded to the significant digits that the interval supports, and their number.
func (i interval) rounded() (x float64, digits int) {
	const most = minDigits + 1
	places := placesFor(i.value, most)
	supportsThird := max(i.value-i.low, i.high-i.value) <= math.Pow10(-places)
	short := roundTo(i.value, placesFor(i.value, minDigits))
	if math.IsInf(i.high, 1) { // see roughInterval
		return short, minDigits
	}
	shortIsAccurate := i.low <= short && short <= i.high && i.errorOf(short) <= i.roundingLimit()
	if shortIsAccurate && !supportsThird {
		return short, minDigits
	}
	return roundTo(i.value, places), most
}

// roundedAs is like rounded, for the interval of v. It never raises a probability that should be high to a round number.
func (i interval) roundedAs(v model.Value) (x float64, digits int) {
	x, digits = i.rounded()
	flattering := roundUp
	if NeedsComplement(v) {
		flattering = roundDown
	}
	if !v.Measure.NearOne() || (x-i.value)*float64(flattering) <= tie*x || !isRound(x, digits) {
		return x, digits
	}
	digits = minDigits + 1
	return roundShort(i.value, placesFor(i.value, digits), flattering, tie*x), digits
}

// IsAboutOutages reports whether m says how often outages happen or how long they last. These measures are often less
// accurate than the downtime, and matter less.
func IsAboutOutages(m model.Measure) bool {
	return m == model.MTTF || m == model.MTBF || m == model.Outages || m == model.MeanOutage
}

// isWithin reports whether the relative error of the inexact value v is known, and at most limit.
func isWithin(v model.Value, limit float64) bool {
	boundsHold := v.Bounded && !v.Simplified
	return boundsHold && SideOf(v) == NoSide && intervalOf(v).relativeError() <= limit
}

// WrittenError returns the relative error of the number that [Shown] writes for a time or a probability. It is 0 if
// all digits are correct, and infinite if the error is large or unknown.
func WrittenError(v model.Value) float64 {
	v = v.AsPrinted()
	i := intervalOf(v)
	switch form := FormOf(v); {
	case form == Plain:
		return 0
	case form == Missing || !isWithin(v, roughError):
		return math.Inf(1)
	case form != Quiet:
		return i.relativeError()
	case isTime(v.Measure):
		_, unit := TimeUnit(i.value)
		i = i.in(unit)
	}
	x, _ := i.roundedAs(v)
	return i.errorOf(x)
}

// Accuracy returns a limit on the relative error of the number that is written for a quiet value, rounding included.
// Unlike WrittenError, it holds in any unit. For nines, it is the error of the probability of failure.
func Accuracy(v model.Value) float64 {
	const ninesError = 0.012 // from rounding to two decimals
	i := intervalOf(v)
	factor := 1 + i.relativeError()
	if v.Measure == model.Nines {
		return factor*(1+ninesError) - 1
	}
	withThreeDigits := factor*(1+thirdDigitError) - 1
	withTwoDigits := min(factor*factor-1, i.roundingLimit()) // the rounded number is within the bounds
	if v.Measure.NearOne() {                                 // It may be rounded away from a limit.
		x, _ := i.roundedAs(v)
		withThreeDigits = max(withThreeDigits, i.errorOf(x))
	}
	return max(withThreeDigits, withTwoDigits)
}

// JointFactor returns by how much n confidence intervals of 95 % must be widened so that they all hold together with
// that confidence. It uses Bonferroni's inequality, which needs no independence, and normally distributed estimates.
func JointFactor(n int) float64 {
	const miss = 0.05
	return math.Erfinv(1-miss/float64(max(n, 1))) / math.Erfinv(1-miss)
}

// JointAccuracy is like [Accuracy], for a simulated value in an output that shows simulated values of n services. Among
// many intervals, one often misses its true value, so the limit allows for wider intervals.
func JointAccuracy(v model.Value, n int) float64 {
	return Accuracy(v) + (JointFactor(n)-1)*intervalOf(v).relativeError()
}

// formatNumber writes v as one number with the digits that the interval i supports.
func formatNumber(v model.Value, i interval) string {
	m := v.Measure
	if isTime(m) {
		name, unit := TimeUnit(i.value)
		return withUnit(Significant(i.in(unit).rounded()), name)
	}
	x, digits := i.roundedAs(v)
	switch {
	case m == model.Nines:
		return Nines(v.Value)
	case NeedsComplement(v):
		return writeComplement(x, digits)
	case m.Unit() == moneyUnit:
		return Money(x)
	case m.Unit() == probabilityUnit && m != model.Unavailability:
		return writeShare(x, digits)
	}
	return Significant(x, digits)
}

// around returns the interval in which x has the given relative error.
func around(x, relativeError float64) interval {
	return interval{value: x, low: x / (1 + relativeError), high: x * (1 + relativeError)}
}

// roughInterval returns an interval that gives two digits to an approximate value whose error is unknown.
func roughInterval(v model.Value) interval {
	return interval{value: intervalOf(v).value, high: math.Inf(1)}
}

// Derived returns x as a value of the measure m, where x was calculated from source. An example is the downtime of one
// cause, whose source is the total downtime. The result is exact if the error of source is negligible, and
// quiet if it is small. Otherwise it is approximate, with an unknown error.
//
// For a measure near 1, such as availability, x is the complement.
func Derived(source model.Value, m model.Measure, x float64) model.Value {
	source = source.AsPrinted()
	v := model.Value{Measure: m, Value: x, Method: model.Approximate, Assumed: source.Assumed}
	switch form := FormOf(source); {
	case x == 0 || form == Plain && (!Bounded(source) || intervalOf(source).relativeError() <= negligibleError):
		v.Method = model.Exact
	case form == Plain || form == Quiet:
		relativeError := max(intervalOf(source).relativeError(), derivedError)
		i := around(x, min(relativeError, quietError-1e-9)) // stay quiet in spite of floating-point error
		v.Bounded = true
		v.Estimated = true
		v.Low = i.low
		v.High = i.high
	}
	if m.NearOne() {
		v.Complement = model.Estimate{Value: 1 - x, Low: 1 - v.High, High: 1 - v.Low}
		return v.Not()
	}
	return v
}

// AsPartOf returns the inexact time v, such as the downtime of one cause, as it is written beside the time total. A
// quiet part stays as it is. Another gets ApproxSign instead of its range, if its error is small beside total. ok
// reports whether either applies.
func AsPartOf(v, total model.Value) (part model.Value, ok bool) {
	total = total.AsPrinted()
	switch {
	case total.Simplified || !isWithin(v, roughError):
		return v, false
	case isWithin(v, quietError):
		return v, true
	case max(v.Value-v.Low, v.High-v.Value) > usualAccuracy*total.Value:
		return v, false
	}
	return model.Value{Measure: v.Measure, Method: model.Approximate, Value: v.Value}, true
}

// uselessRatio is the ratio between the bounds of a value above which its range tells a reader nothing.
const uselessRatio = 10

// SaysNothing reports whether the cases of v cover nearly all possible values, such as 0 to 100 %.
func SaysNothing(v model.Value) bool {
	const widest = 0.9
	isShare := v.Measure.Unit() == probabilityUnit && v.Measure != model.Nines
	return v.SpansCases() && (isShare && v.High-v.Low > widest || v.Low <= 0 && !Finite(v.High))
}

// isUseless reports whether the bounds of v are so far apart that it counts as unknown. A range stays useful if even
// its worse end is negligible, as in "between 6 and 9 nines". So does the range of a mission result or a durability,
// where the order of magnitude is the answer, and a range from a best to a worst case, unless it SaysNothing.
func isUseless(v model.Value) bool {
	if SaysNothing(v) {
		return true
	}
	m := v.Measure
	i := intervalOf(v)
	hasTwoBounds := v.Bounded && i.low > 0 && Finite(i.high)
	if !hasTwoBounds || i.high <= uselessRatio*i.low || m == model.Met || m.TakesTime() || m.OfData() || v.SpansCases() {
		return false
	}
	const longTime = 100 * model.Year
	switch m.Unit() {
	case probabilityUnit:
		return i.high > Small
	case "s/y":
		return i.high > Small*model.Year
	case "1/y":
		return i.high > model.Year/longTime
	case "s":
		return i.low < longTime
	}
	return true
}

// MayRoundTo reports whether v is so close to other, a value of the same measure, that the one number that is written
// for v could reach or pass other.
func MayRoundTo(v, other model.Value) bool {
	return around(intervalOf(other).value, 0).errorOf(intervalOf(v).value) <= usualAccuracy
}
