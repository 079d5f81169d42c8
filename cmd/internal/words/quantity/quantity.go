// Package quantity formats results for people: durations, probabilities, nines and money. It shows only the digits that
// are known.
//
// [Share], [Duration], [Number] and [Money] format a plain number. [Shown] formats a [model.Value] according to its
// measure and its error. A value with a small error is one rounded number (see quiet.go). A value with a larger error
// gets its confidence interval if it is simulated, and otherwise "≈" or its bounds. [FormOf] tells a caller which of
// these forms it gets, and [Full] keeps every range.
package quantity

import (
	"math"
	"strconv"
	"strings"

	"nines/model"
)

// Very small probabilities are easier to read with an exponent than as a percentage.
const (
	TwelveNines = 1e-12                // the distance from 1 down to which a probability is a percentage
	Tiny        = 0.9995 * TwelveNines // a probability closer to 1 than this is written like "1 - 5.25e-19"
	Small       = 1e-5                 // a probability below this is written like "5.25e-19"
)

// Share formats a probability with three significant digits of the smaller of p and 1 - p: "99.9426 %", "4.68 %",
// "1 - 5.25e-19", "5.25e-19". p.P is the probability, and p.Q is its complement.
func Share(p model.Prob) string { return ShareWithDigits(p, 3) }

// ShareWithDigits is like Share, with any number of significant digits.
func ShareWithDigits(p model.Prob, digits int) string {
	switch {
	case p.Q == 0:
		return "100 %"
	case p.P == 0:
		return "0 %"
	case p.Q < 0.5:
		return writeComplement(p.Q, digits)
	}
	return writeShare(p.P, digits)
}

// ShortShare is like Share, but drops trailing zeros: "99.95 %", not "99.9500 %".
func ShortShare(p model.Prob) string {
	text := Share(p)
	if digits, percent := strings.CutSuffix(text, " %"); percent && strings.Contains(digits, ".") {
		return strings.TrimRight(strings.TrimRight(digits, "0"), ".") + " %"
	}
	return text
}

// Number formats x with three significant digits: "25.3", "1.20e-7".
func Number(x float64) string { return Significant(x, 3) }

// Same reports whether a and b are equal to within a relative error of 1e-12.
func Same(a, b float64) bool { return math.Abs(a-b) <= 1e-12*math.Abs(b) }

// Short is like Number, but writes a whole number below 100,000 without decimals.
func Short(x float64) string {
	if x == math.Trunc(x) && math.Abs(x) < 1e5 {
		return strconv.FormatFloat(x, 'f', 0, 64)
	}
	return Number(x)
}

// Significant formats x with the given number of significant digits. It uses an exponent below 1e-4 and from 1e5 up.
func Significant(x float64, digits int) string {
	if x == 0 {
		return "0"
	}
	if e := exponent(x, digits); e < -4 || e > 4 {
		mantissa, _, _ := strings.Cut(strconv.FormatFloat(x, 'e', digits-1, 64), "e")
		return mantissa + "e" + strconv.Itoa(e)
	}
	return strconv.FormatFloat(x, 'f', Decimals(x, digits), 64)
}

// exponent returns the decimal exponent of x after rounding to the given significant digits. It returns 0 for zero,
// infinity and NaN.
func exponent(x float64, digits int) int {
	_, power, _ := strings.Cut(strconv.FormatFloat(x, 'e', digits-1, 64), "e")
	e, _ := strconv.Atoi(power)
	return e
}

// Decimals returns the number of decimal places, at least 0, that show x with the given significant digits.
func Decimals(x float64, digits int) int {
	if x == 0 {
		return 0
	}
	return max(0, digits-1-exponent(x, digits))
}

// maxAsymmetry limits how lopsided an interval may be and still be written with "±". One bound may be this many times
// as far from the estimate as the other.
const maxAsymmetry = 1.25

// Interval formats an estimate x with its confidence interval. A symmetric interval is written "5.03 ± 0.19", with two
// digits of the half-width, and an asymmetric one "4.8 – 6.1". The bounds of a wide interval are rounded outward,
// each to its own digits: "0.0031 – 16". An interval without width is written as a plain number.
func Interval(x, low, high float64) string {
	below, above := x-low, high-x
	halfWidth := max(below, above)
	if halfWidth == 0 {
		return Number(x)
	}
	if isWide(low, high) {
		return wideInterval(low, high, " – ")
	}

	factor, suffix := sharedExponent(max(math.Abs(x), math.Abs(high)))
	hasExponent := suffix != ""
	places := Decimals(halfWidth/factor, minDigits)
	format := func(v float64) string { return strconv.FormatFloat(v/factor, 'f', places, 64) }
	asymmetric := isAsymmetric(below, above)
	switch {
	case asymmetric && hasExponent && low > 0:
		return separateExponents(low, high, halfWidth, " – ") // 9.9e6 – 1.85e7
	case asymmetric:
		return format(low) + suffix + " – " + format(high) + suffix // 4.8 – 6.1
	case hasExponent:
		return "(" + format(x) + " ± " + format(halfWidth) + ")" + suffix // (3.58 ± 0.12)e-10
	}
	return format(x) + " ± " + format(halfWidth) // 5.03 ± 0.19
}

// isAsymmetric reports whether the distances from an estimate to its bounds differ too much to write them with "±".
func isAsymmetric(below, above float64) bool {
	return max(below, above) > maxAsymmetry*min(below, above)
}

// sharedExponent returns the power of ten to factor out of an interval whose numbers have about the given size, and the
// suffix that stands for it, such as 1e-7 and "e-7". It returns 1 and "" unless the size is very large or very small.
func sharedExponent(size float64) (factor float64, suffix string) {
	if e := exponent(size, minDigits); e < -4 || e > 5 {
		return math.Pow10(e), "e" + strconv.Itoa(e)
	}
	return 1, ""
}

// Of formats measure m of a result for a table, with its unit and any "≈", bounds or confidence interval. It returns
// "" if the result has no finite value for m.
func Of(r *model.Result, m model.Measure) string {
	v, ok := r.Find(m)
	if !ok || !Finite(v.Value) {
		return ""
	}
	return Shown(v)
}

// InNines converts an availability and its interval to a number of nines, -log10(1 - v).
func InNines(v model.Value) model.Value {
	v = v.AsPrinted()
	q := v.Not() // the unavailability; its upper bound gives the lower bound of the nines
	v.Measure = model.Nines
	v.Value = -math.Log10(q.Value)
	v.Low = -math.Log10(q.High)
	v.High = -math.Log10(q.Low)
	return v
}

// Results of model.Measure.Unit.
const (
	moneyUnit       = "money/mo"
	probabilityUnit = "1"
)

// isTime reports whether m is measured in seconds, or in seconds per year.
func isTime(m model.Measure) bool { return m.Unit() == "s" || m.Unit() == "s/y" }

// formatUnmarked formats v and any interval in the way that suits its measure: as a probability, nines, money, a time
// or a plain number. It never adds "≈".
func formatUnmarked(v model.Value) string {
	switch m := v.Measure; {
	case m.NearOne():
		return nearOneText(v)
	case m == model.Unavailability:
		return unavailabilityText(v)
	case m == model.Nines:
		return ninesText(v)
	case m.Unit() == moneyUnit:
		return moneyText(v)
	case m.Unit() == probabilityUnit: // a probability that is usually close to 0
		return Low(v)
	case isTime(m):
		return timeText(v)
	}
	if sign, x := Bound(v); sign != "" {
		return sign + Significant(x, 2)
	}
	if !Bounded(v) || Narrow(v) {
		return Number(v.Value)
	}
	return Interval(v.Value, v.Low, v.High)
}

// nearOneText formats a probability that is usually close to 1, such as an availability, with its interval. The
// complement determines the number of digits. If only one bound is informative, it writes that bound after "<" or ">".
func nearOneText(v model.Value) string {
	q := v.Not() // 1 - v, with its bounds
	// If only one bound of q is informative, the opposite bound of v is too: q < 0.001 means v > 99.9 %.
	sign, boundOfQ := Bound(q)
	switch {
	case sign == "< ":
		return "> " + Share(model.Prob{P: v.Low, Q: boundOfQ})
	case sign == "> ":
		return "< " + Share(model.Prob{P: v.High, Q: boundOfQ})
	case Bounded(q) && q.Value < Tiny:
		return formatOneMinus(q)
	case Bounded(q) && isWide(q.Low, q.High):
		return wideNearOne(v)
	case Bounded(q) && Bounded(v):
		return Interval(100*v.Value, 100*v.Low, 100*v.High) + " %"
	case q.Value >= 0.5 && v.Value > 0:
		return writeChance(v.Value, 3)
	}
	return Share(model.Prob{P: v.Value, Q: q.Value})
}

// unavailabilityText formats an unavailability as a plain number with its interval, or with six digits if it has none.
// If only one bound is informative, it writes that bound after "<" or ">".
func unavailabilityText(v model.Value) string {
	if sign, x := Bound(v); sign != "" {
		return sign + Significant(x, 2)
	}
	if Bounded(v) {
		return Interval(v.Value, v.Low, v.High)
	}
	return Significant(v.Value, unavailabilityDigits)
}

// ninesText formats a number of nines with as many decimals as its interval supports, up to two. It leaves out the
// interval, which is shown with the availability next to it. If only one bound is informative, or the interval is very
// wide, it writes a single bound after "<" or ">".
func ninesText(v model.Value) string {
	sign, x := Bound(v)
	switch {
	case sign != "" && x < 0.01: // two decimals would show no significant digit
		return sign + Significant(x, 2)
	case sign != "":
		return sign + Nines(x)
	case !Bounded(v):
		return Nines(v.Value)
	case v.High-v.Low > widestNines && v.Low > 0:
		return "> " + plainScale.formatBound(v.Low, minDigits, roundDown)
	}
	// A half-width of 0.1 supports one decimal, and a half-width of 0.01 supports two.
	certainPlaces := -math.Log10((v.High - v.Low) / 2)
	places := int(min(max(certainPlaces, 0), 2))
	if places == 2 {
		return Nines(v.Value)
	}
	return strconv.FormatFloat(v.Value, 'f', places, 64)
}

// moneyText formats an amount of money, as a range if it has an interval that is worth showing. If only one bound is
// informative, it writes that bound after "<" or ">".
func moneyText(v model.Value) string {
	if sign, x := Bound(v); sign != "" {
		return sign + Money(x)
	}
	if Bounded(v) && !Narrow(v) {
		return Money(v.Low) + " – " + Money(v.High)
	}
	return Money(v.Value)
}

// timeText formats a value in seconds as a duration, with its interval if that is worth showing. If only one bound is
// informative, it writes that bound after "<" or ">".
func timeText(v model.Value) string {
	if sign, x := Bound(v); sign != "" {
		return sign + Duration(x)
	}
	if !Bounded(v) || Narrow(v) {
		return Duration(v.Value)
	}
	if v.Low > 0 && v.High > separateUnitsRatio*v.Low { // so far apart that each bound gets its own unit
		return wideTimes(v.Low, v.High)
	}
	name, unit := TimeUnit(v.Value)
	return Interval(v.Value/unit, v.Low/unit, v.High/unit) + " " + name
}

// Money formats an amount without a currency: "3,120", "0.42". Only amounts below 100 show cents, and amounts from 1e15
// up get an exponent.
func Money(x float64) string {
	if math.Abs(x) >= 1e15 {
		return Number(x)
	}
	magnitude := math.Abs(x)
	hasCents := math.Mod(math.Round(100*x), 100) != 0
	var text string
	if magnitude < 100 && hasCents {
		text = strconv.FormatFloat(magnitude, 'f', 2, 64)
	} else {
		text = groupThousands(strconv.FormatFloat(magnitude, 'f', 0, 64))
	}
	roundsToZero := strings.Trim(text, "0.,") == ""
	if x < 0 && !roundsToZero {
		return "-" + text
	}
	return text
}

// groupThousands inserts a comma before each group of three digits: "1234567" becomes "1,234,567".
func groupThousands(digits string) string {
	for i := len(digits) - 3; i > 0; i -= 3 {
		digits = digits[:i] + "," + digits[i:]
	}
	return digits
}

// Finite reports whether x is neither infinite nor NaN.
func Finite(x float64) bool { return !math.IsNaN(x) && !math.IsInf(x, 0) }

// Bounded reports whether v has a finite interval of positive width that contains its value.
func Bounded(v model.Value) bool {
	return v.Bounded && Finite(v.Low) && Finite(v.High) && v.Low <= v.Value && v.Value <= v.High && v.Low < v.High
}

// Bound detects a simulated value of which only one bound is informative, as when no failure was observed. It returns
// "< " with the upper bound or "> " with the lower bound. For any other value, sign is "".
func Bound(v model.Value) (sign string, x float64) {
	switch {
	case v.Method != model.Simulated || !v.Bounded || v.Low == v.High:
		return "", 0
	case v.Value == 0 && v.Low == 0 && Finite(v.High): // nothing was observed
		return "< ", v.High
	case v.Value == v.High: // the simulator reported its upper bound in place of an estimate
		return "< ", v.Value
	case v.Value == v.Low: // the simulator reported its lower bound in place of an estimate
		return "> ", v.Value
	case math.IsInf(v.High, 1) && v.Low > 0:
		return "> ", v.Low
	}
	return "", 0
}

// unavailabilityDigits is the number of significant digits of an unavailability. It matches published fault tree
// results, which are usually given to six digits.
const unavailabilityDigits = 6

// Low formats a probability that is usually close to 0, with its interval. It writes a percentage unless the
// probability is below 1e-5 (Small). If only one bound is informative, it writes that bound after "<" or ">".
func Low(v model.Value) string {
	sign, x := Bound(v)
	percent := max(v.Value, v.High) >= Small
	switch {
	case sign != "" && percent:
		return sign + Share(model.ProbOf(x))
	case sign != "":
		return sign + Significant(x, 2)
	case Bounded(v) && percent:
		return Interval(100*v.Value, 100*v.Low, 100*v.High) + " %"
	case Bounded(v):
		return Interval(v.Value, v.Low, v.High)
	}
	return Share(model.ProbOf(v.Value))
}

// Narrow reports whether the interval of v is less than a millionth of its value, and so not worth showing.
func Narrow(v model.Value) bool { return v.High-v.Low < 1e-6*math.Abs(v.Value) }

// ThreeDigits rounds x, which must not be negative, to three significant digits.
func ThreeDigits(x float64) float64 {
	if x == 0 {
		return 0
	}
	unit := math.Pow(10, math.Floor(math.Log10(x))-2) // the place value of the third digit
	return math.Round(x/unit) * unit
}

// Plural chooses between two texts: one if n is 1, and many otherwise. It replaces any "%d" in the text with n.
func Plural(n int, one, many string) string {
	text := many
	if n == 1 {
		text = one
	}
	return strings.ReplaceAll(text, "%d", strconv.Itoa(n))
}
