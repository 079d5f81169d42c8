package quantity

import (
	"fmt"
	"math"
	"strconv"

	"nines/model"
)

// units lists the units of time from the longest to the shortest. The symbol is for a time in two units, such as
// "5 h 02 m". Alone, "14 m" would read as meters.
var units = [...]struct {
	name, symbol string
	seconds      float64
}{
	{name: "y", seconds: model.Year},
	{name: "d", symbol: "d", seconds: 86400},
	{name: "h", symbol: "h", seconds: 3600},
	{name: "min", symbol: "m", seconds: 60},
	{name: "s", symbol: "s", seconds: 1},
	{name: "ms", seconds: 1e-3},
	{name: "µs", seconds: 1e-6},
	{name: "ns", seconds: 1e-9},
}

// longUnits are the multiples of a year. A unit is used for times of at least minYears. That limit is slightly below a
// power of ten, so that 999,600 years is written as "1.00 million y". Thousands are used only from 100,000 years on,
// where a plain number would need an exponent.
var longUnits = [...]struct {
	name            string
	years, minYears float64
}{
	{name: "billion y", years: 1e9, minYears: 0.9995e9},
	{name: "million y", years: 1e6, minYears: 0.9995e6},
	{name: "thousand y", years: 1e3, minYears: 0.9995e5},
}

// maxYearsInWords is the number of years from which a time gets an exponent instead of a word.
const maxYearsInWords = 1e12

// TimeUnit returns the name and the length in seconds of the unit in which a time is written. That is the largest unit
// that fits into the time. If none fits, as for 0, it is the second.
func TimeUnit(seconds float64) (name string, unit float64) {
	years := math.Abs(seconds) / model.Year
	for _, u := range longUnits {
		if years >= u.minYears && years < maxYearsInWords {
			return u.name, u.years * model.Year
		}
	}
	for _, u := range units {
		if math.Abs(seconds) >= u.seconds {
			return u.name, u.seconds
		}
	}
	return "s", 1
}

// Duration formats an exact time in seconds: "13.9 million y", "5 h 02 m", "20 min", "12.3 s". Days, hours and minutes
// are followed by the next smaller unit, unless the remainder is exactly zero.
func Duration(seconds float64) string {
	name, unit := TimeUnit(seconds)
	if unit > model.Year {
		return Number(seconds/unit) + " " + name
	}
	for i, u := range units {
		if u.name == name && 1 < unit && unit < model.Year {
			return twoUnitDuration(seconds, i)
		}
	}
	return Short(seconds/unit) + " " + name
}

// twoUnitDuration formats a time in units[i] and the next smaller unit, as in "5 h 02 m". It rounds to the smaller
// unit. If that reaches a larger unit, as with 59 m 59.9 s, it formats the rounded time with Duration.
func twoUnitDuration(seconds float64, i int) string {
	u, smaller := units[i], units[i+1]
	steps := math.Round(seconds / smaller.seconds) // the whole time in the smaller unit
	rounded := steps * smaller.seconds
	if rounded >= units[i-1].seconds {
		return Duration(rounded)
	}
	stepsPerUnit := u.seconds / smaller.seconds
	whole := math.Floor(steps / stepsPerUnit)
	rest := math.Mod(steps, stepsPerUnit)
	if rest == 0 && Same(seconds, rounded) { // "5 h" is exact, and "5 h 00 m" is rounded
		return fmt.Sprintf("%.0f %s", whole, u.name)
	}
	return fmt.Sprintf("%.0f %s %02.0f %s", whole, u.symbol, rest, smaller.symbol)
}

// DecimalDuration writes a time in seconds with the given significant digits, as in "8.4 h".
func DecimalDuration(seconds float64, digits int) string {
	name, unit := TimeUnit(seconds)
	return Significant(seconds/unit, digits) + " " + name
}

// RoughDuration writes a time in seconds with two significant digits and ApproxSign, as in "≈ 24 min".
func RoughDuration(seconds float64) string { return Approx(DecimalDuration(seconds, minDigits)) }

// Period formats a time in seconds as a user would type it, in the largest unit that gives a whole number: "36 h". If
// no unit does, or that takes more than five digits of a fraction of a second, it uses Duration.
func Period(seconds float64) string {
	for _, u := range units {
		n := math.Round(seconds / u.seconds)
		isReadable := u.seconds >= 1 || n < 1e5
		if n >= 1 && isReadable && Same(seconds, n*u.seconds) {
			return strconv.FormatFloat(n, 'f', 0, 64) + " " + u.name
		}
	}
	return Duration(seconds)
}
