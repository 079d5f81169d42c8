// Package quantity writes figures as people read them: times, shares and nines, with the digits
// that are known of them.
package quantity

import (
	"fmt"
	"math"
	"strconv"
	"strings"

	"nines/model"
)

// Shares below these are easier to read as a power of ten than with decimals:
// what is missing to 100 %, and by themselves.
const (
	Tiny  = 1e-9
	Small = 1e-5
)

// Share writes a probability with three significant digits of the smaller of p
// and 1 - p: "99.9426 %", "4.68 %", "1 - 5.25e-19", "5.25e-19".
func Share(p model.Prob) string {
	switch {
	case p.Q == 0:
		return "100 %"
	case p.P == 0:
		return "0 %"
	case p.Q < Tiny:
		return "1 - " + Number(p.Q)
	case p.P < Small:
		return Number(p.P)
	}
	return strconv.FormatFloat(100*p.P, 'f', Decimals(100*min(p.P, p.Q), 3), 64) + " %"
}

// ShortShare is as short as one types it: 99.95 %, not 99.9500 %.
func ShortShare(p model.Prob) string {
	text := Share(p)
	if digits, percent := strings.CutSuffix(text, " %"); percent && strings.Contains(digits, ".") {
		return strings.TrimRight(strings.TrimRight(digits, "0"), ".") + " %"
	}
	return text
}

// Number writes x with three significant digits: "25.3", "1.2e-7".
func Number(x float64) string { return Significant(x, 3) }

// Nines writes a number of nines.
func Nines(x float64) string { return strconv.FormatFloat(x+0, 'f', 2, 64) } // -0 + 0 is 0

// units of time in seconds, from the longest.
var units = [...]struct {
	name    string
	seconds float64
}{
	{"y", model.Year}, {"d", 86400}, {"h", 3600}, {"m", 60}, {"s", 1}, {"ms", 1e-3}, {"µs", 1e-6}, {"ns", 1e-9},
}

// Duration writes a time in seconds as one says it: "317 y", "5 h 02 m",
// "12.3 s". A second part that is exactly zero is left out.
func Duration(seconds float64) string {
	if math.Abs(seconds) < units[len(units)-1].seconds {
		return Number(seconds) + " s"
	}
	for i, u := range units[:] {
		if math.Abs(seconds) < u.seconds {
			continue
		}
		if u.name == "y" || u.seconds <= 1 {
			return Short(seconds/u.seconds) + " " + u.name
		}
		// in two parts; rounding may lift it into a larger unit
		next := units[i+1]
		steps := math.Round(seconds / next.seconds)
		if i > 0 && steps*next.seconds >= units[i-1].seconds {
			return Duration(steps * next.seconds)
		}
		per := u.seconds / next.seconds
		whole, rest := math.Floor(steps/per), math.Mod(steps, per)
		if rest == 0 && Same(seconds, steps*next.seconds) {
			return fmt.Sprintf("%.0f %s", whole, u.name)
		}
		return fmt.Sprintf("%.0f %s %02.0f %s", whole, u.name, rest, next.name)
	}
	panic("unreachable")
}

// Period writes a time as one would give it on the command line: in the largest
// unit in which it is whole.
func Period(seconds float64) string {
	for _, u := range units[:] {
		n := math.Round(seconds / u.seconds)
		if n >= 1 && Same(seconds, n*u.seconds) {
			return strconv.FormatFloat(n, 'f', 0, 64) + " " + u.name
		}
	}
	return Duration(seconds)
}

// Same allows for rounding errors.
func Same(a, b float64) bool { return math.Abs(a-b) <= 1e-12*math.Abs(b) }

// Short writes x with three significant digits, a whole one without
// decimals.
func Short(x float64) string {
	if x == math.Trunc(x) && math.Abs(x) < 1e5 {
		return strconv.FormatFloat(x, 'f', 0, 64)
	}
	return Number(x)
}

// TimeUnit returns the unit in which a time is written as one number.
func TimeUnit(seconds float64) (string, float64) {
	for _, u := range units[:] {
		if math.Abs(seconds) >= u.seconds {
			return u.name, u.seconds
		}
	}
	return "s", 1
}

// Significant writes x with so many significant digits, with an exponent where
// that is shorter to read.
func Significant(x float64, digits int) string {
	if x == 0 {
		return "0"
	}
	if e := exponent(x, digits); e < -4 || e > 4 {
		mantissa, _, _ := strings.Cut(strconv.FormatFloat(x, 'e', digits-1, 64), "e")
		return mantissa + "e" + strconv.Itoa(exponent(x, digits))
	}
	return strconv.FormatFloat(x, 'f', Decimals(x, digits), 64)
}

// exponent returns the power of ten of x, other than 0, after rounding to so many
// significant digits; 0 for what is infinite or no number.
func exponent(x float64, digits int) int {
	_, power, _ := strings.Cut(strconv.FormatFloat(x, 'e', digits-1, 64), "e")
	e, _ := strconv.Atoi(power)
	return e
}

// Decimals returns the number of decimals that show so many significant digits of x.
func Decimals(x float64, digits int) int {
	if x == 0 {
		return 0
	}
	return max(0, digits-1-exponent(x, digits))
}

// maxAsymmetry is how much longer than the other one arm of an interval may be
// before "±" would mislead.
const maxAsymmetry = 1.25

// Interval writes an estimate x in [low, high]: "5.03 ± 0.19" with two digits
// of the half-width, "4.8 – 6.1" where the arms differ. Each bound of a wide
// interval has its own digits and is rounded outward: "0.0031 – 16".
func Interval(x, low, high float64) string {
	below, above := x-low, high-x
	arm := max(below, above)
	if arm == 0 {
		return Number(x)
	}
	if isWide(low, high) {
		return wideInterval(low, high, " – ")
	}
	e := exponent(max(math.Abs(x), math.Abs(high)), 2)
	scale, suffix := 1.0, ""
	if e < -4 || e > 5 {
		scale, suffix = math.Pow10(e), "e"+strconv.Itoa(e)
	}
	d := Decimals(arm/scale, 2)
	digits := func(v float64) string { return strconv.FormatFloat(v/scale, 'f', d, 64) }
	if max(below, above) > maxAsymmetry*min(below, above) {
		if suffix != "" && low > 0 {
			return ownExponents(low, high, arm, " – ")
		}
		return digits(low) + suffix + " – " + digits(high) + suffix
	}
	if suffix != "" {
		return "(" + digits(x) + " ± " + digits(arm) + ")" + suffix
	}
	return digits(x) + " ± " + digits(arm)
}

// Of writes the value of measure m of a result, "" if there is none.
func Of(r *model.Result, m model.Measure) string {
	v, ok := r.Find(m)
	if !ok || !Finite(v.Value) {
		return ""
	}
	return Shown(v)
}

// InNines returns the number of nines of a probability near 1.
func InNines(v model.Value) model.Value {
	q := v.Not()
	v.Measure, v.Value, v.Low, v.High = model.Nines, -math.Log10(q.Value), -math.Log10(q.High), -math.Log10(q.Low)
	return v
}

// Written writes a value as if it were exact or simulated.
func Written(v model.Value) string { return inTables.number(v) }

func (n notation) number(v model.Value) string {
	switch m := v.Measure; {
	case m.NearOne():
		// with the digits of its complement
		q := v.Not()
		switch sign, x := Bound(q); {
		case sign == "< ":
			return "> " + Share(model.Prob{P: v.Low, Q: x})
		case sign == "> ":
			return "< " + Share(model.Prob{P: v.High, Q: x})
		case Bounded(q) && q.Value < Tiny:
			return oneMinus(q)
		case Bounded(q) && isWide(q.Low, q.High):
			return wideNearOne(v)
		case Bounded(q) && Bounded(v):
			return Interval(100*v.Value, 100*v.Low, 100*v.High) + " %"
		}
		return Share(model.Prob{P: v.Value, Q: q.Value})
	case m == model.Unavailability:
		switch sign, x := Bound(v); {
		case sign != "":
			return sign + Significant(x, 2)
		case Bounded(v):
			return Interval(v.Value, v.Low, v.High)
		}
		return Significant(v.Value, failureDigits)
	case m == model.Nines:
		// with as many of two decimals as the interval leaves certain; the interval
		// itself is that of the availability beside it
		switch sign, x := Bound(v); {
		case sign != "" && x < 0.01:
			return sign + Significant(x, 2)
		case sign != "":
			return sign + Nines(x)
		case !Bounded(v):
			return Nines(v.Value)
		case v.High-v.Low > widestNines && v.Low > 0:
			return "> " + plain.bound(v.Low, minDigits, -1)
		}
		certain := -math.Log10((v.High - v.Low) / 2)
		return strconv.FormatFloat(v.Value, 'f', int(min(max(certain, 0), 2)), 64)
	case m.Unit() == "money/mo":
		if sign, x := Bound(v); sign != "" {
			return sign + Money(x)
		}
		if Bounded(v) && !Narrow(v) {
			return Money(v.Low) + " – " + Money(v.High)
		}
		return Money(v.Value)
	case m.Unit() == "1":
		return Low(v)
	case m.Unit() == "s" || m.Unit() == "s/y":
		if sign, x := Bound(v); sign != "" {
			return sign + n.duration(x)
		}
		if !Bounded(v) || Narrow(v) {
			return n.duration(v.Value)
		}
		if v.Low > 0 && v.High > ownUnits*v.Low {
			return n.wideTimes(v.Low, v.High)
		}
		name, unit := n.timeUnit(v.Value)
		return Interval(v.Value/unit, v.Low/unit, v.High/unit) + " " + name
	}
	if sign, x := Bound(v); sign != "" {
		return sign + Significant(x, 2)
	}
	if !Bounded(v) || Narrow(v) {
		return Number(v.Value)
	}
	return Interval(v.Value, v.Low, v.High)
}

// Money writes an amount: "3,120", "0.42".
func Money(x float64) string {
	if math.Abs(x) >= 1e15 {
		return Number(x)
	}
	decimals := 0
	if rounded := math.Round(100 * x); math.Abs(x) < 100 && math.Mod(rounded, 100) != 0 {
		decimals = 2
	}
	text := strconv.FormatFloat(math.Abs(x), 'f', decimals, 64)
	whole, cents, _ := strings.Cut(text, ".")
	for i := len(whole) - 3; i > 0; i -= 3 {
		whole = whole[:i] + "," + whole[i:]
	}
	if cents != "" {
		whole += "." + cents
	}
	if x < 0 && strings.Trim(whole, "0.,") != "" {
		whole = "-" + whole
	}
	return whole
}

func Finite(x float64) bool { return !math.IsNaN(x) && !math.IsInf(x, 0) }

// Bounded reports whether v has an interval that can be shown.
func Bounded(v model.Value) bool {
	return v.Bounded && Finite(v.Low) && Finite(v.High) && v.Low <= v.Value && v.Value <= v.High && v.Low < v.High
}

// Bound returns "< " or "> " and x where a simulation has found only one side of the interval of v; otherwise the sign
// is "".
func Bound(v model.Value) (sign string, x float64) {
	switch {
	case v.Method != model.Simulated || !v.Bounded || v.Low == v.High:
		return "", 0
	case v.Value == 0 && v.Low == 0:
		return "< ", v.High
	case v.Value == v.High:
		return "< ", v.Value
	case v.Value == v.Low:
		return "> ", v.Value
	case math.IsInf(v.High, 1) && v.Low > 0:
		return "> ", v.Low
	}
	return "", 0
}

// failureDigits are those with which fault trees are published.
const failureDigits = 6

// Low writes a share that is usually small.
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

// Narrow reports whether an interval is too small to be worth its digits.
func Narrow(v model.Value) bool { return v.High-v.Low < 1e-6*math.Abs(v.Value) }
