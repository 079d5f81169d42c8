package chart

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// A timeUnit is a unit for the labels of a time axis.
type timeUnit struct {
	name, plural string
	seconds      float64
	steps        []float64 // preferred distances between ticks, in this unit
}

// timeUnits lists the units from the longest to the shortest.
var timeUnits = []timeUnit{
	{name: "y", plural: "years", seconds: model.Year},
	{name: "mo", plural: "months", seconds: model.Year / 12, steps: []float64{1, 2, 3, 6, 12}},
	{name: "d", plural: "days", seconds: 86400},
	{name: "h", plural: "hours", seconds: 3600, steps: []float64{1, 2, 3, 6, 12, 24, 48}},
	{name: "min", plural: "minutes", seconds: 60, steps: []float64{1, 2, 5, 10, 15, 30}},
	{name: "s", plural: "seconds", seconds: 1, steps: []float64{1, 2, 5, 10, 15, 30}},
	{name: "ms", plural: "milliseconds", seconds: 1e-3},
	{name: "µs", plural: "microseconds", seconds: 1e-6},
	{name: "ns", plural: "nanoseconds", seconds: 1e-9},
}

// MaxHours is the longest downtime that is written in hours, in seconds.
const MaxHours = 1000 * 3600

// timeUnits returns the units in which the axis may write a time, from the longest to the shortest.
func (a *Axis) timeUnits(seconds float64) []timeUnit {
	if a.Hours && seconds < MaxHours {
		return lists.Filter(timeUnits, func(u timeUnit) bool { return u.seconds <= 3600 })
	}
	return lists.Filter(timeUnits, func(u timeUnit) bool { return a.Unit == 0 || u.seconds <= a.Unit })
}

// timeUnit returns the longest unit that fits at least four times into the axis if it ends at the given time, or the
// shortest unit if none does. It prefers the unit of a.Period.
func (a *Axis) timeUnit(seconds float64) timeUnit {
	units := a.timeUnits(seconds)
	if a.Period/2 <= seconds && seconds < 2*a.Period {
		isStated := func(u timeUnit) bool { return strings.HasSuffix(quantity.Period(a.Period), " "+u.name) }
		units = units[max(0, slices.IndexFunc(units, isStated)):]
	}
	for _, u := range units {
		if seconds >= 4*u.seconds {
			return u
		}
	}
	return timeUnits[len(timeUnits)-1]
}

// logTimeTicks returns ticks at round times for a log axis, such as 10 s, 1 min and 10 min. The bounds of axis are
// logarithms of seconds. It tries ever sparser ticks until there are no more than wanted.
func logTimeTicks(axis span, wanted int, units []timeUnit) []tick {
	var list []tick
	// Each set lists the multiples of a unit that get a tick. For example, {1, 10, 100} gives 1 d, 10 d and 100 d.
	for _, multiples := range [][]float64{{1, 2, 5, 10, 20, 30, 100}, {1, 3, 10, 30, 100}, {1, 10, 100}, {1}} {
		list = within(axis, roundTimes(multiples, units))
		if len(list) <= wanted {
			break
		}
	}
	return list
}

// roundTimes returns log-axis ticks at the given multiples of each time unit, up to the next longer unit. The longest
// unit continues with thousands, millions and so on.
func roundTimes(multiples []float64, units []timeUnit) []tick {
	var list []tick
	longerUnit := math.Inf(1)
	for _, u := range units {
		if u.name == "mo" {
			continue // its multiples are too close to those of days
		}
		list = append(list, u.roundTicks(multiples, longerUnit)...)
		longerUnit = u.seconds
	}
	return list
}

// roundTicks returns log-axis ticks at the given ascending multiples of u. It stops shortly before longerUnit, which is
// the length of the next longer unit in seconds. The longest repeats the multiples in thousands, millions and so on.
func (u timeUnit) roundTicks(multiples []float64, longerUnit float64) []tick {
	factors := []float64{1}
	if math.IsInf(longerUnit, 1) {
		factors = []float64{1, 1e3, 1e6, 1e9, 1e12, 1e15}
	}
	if u.name == "h" && slices.Contains(multiples, 30) { // Hours that go on in place of days would leave a gap.
		multiples = append(slices.Clip(multiples), 300)
	}
	var list []tick
	for _, factor := range factors {
		for _, m := range multiples {
			count := m * factor
			seconds := count * u.seconds
			if seconds >= 0.9*longerUnit { // too close to the first tick of the longer unit
				break
			}
			label := fixedPoint(count, 0)
			if count >= 1e9 { // too many digits, so use an exponent
				label = formatShort(count)
			}
			list = append(list, tick{Value: math.Log10(seconds), Label: label + " " + u.name})
		}
	}
	return list
}

// formatDuration formats a time in the longest unit that fits, such as "8.8 h" or "53 min". It never uses months,
// and uses days only from 1000 hours on, so that a downtime is easy to compare with an error budget.
func formatDuration(seconds float64) string {
	if seconds == 0 {
		return "0"
	}
	for _, u := range timeUnits {
		x := seconds / u.seconds
		if x < 0.995 || u.name == "mo" { // from 0.995 up, x is close enough to count as one whole unit
			continue
		}
		if u.name == "d" && seconds < MaxHours {
			continue
		}
		if x >= 9.95 { // it rounds to 10 or more, so two digits need no decimal
			return fixedPoint(x, 0) + " " + u.name
		}
		return strings.TrimSuffix(strconv.FormatFloat(x, 'f', 1, 64), ".0") + " " + u.name
	}
	return formatShort(seconds) + " s"
}

// durationLabels formats different times for one axis. If formatDuration cannot tell them apart, they get more digits.
func durationLabels(times []float64) []string {
	const maxDigits = 12
	labels := make([]string, len(times))
	for i, seconds := range times {
		labels[i] = formatDuration(seconds)
	}
	for digits := 3; digits <= maxDigits && len(lists.Unique(labels)) < len(labels); digits++ {
		unit := (&Axis{Hours: true}).timeUnit(slices.Max(times))
		for i, seconds := range times {
			labels[i] = quantity.Significant(seconds/unit.seconds, digits) + " " + unit.name
		}
	}
	return labels
}

// fixedPoint formats x with the given number of decimals. From 10 000 up, it puts spaces between the thousands.
func fixedPoint(x float64, decimals int) string {
	text := strconv.FormatFloat(x+0, 'f', decimals, 64) // adding 0 turns -0 into 0
	whole, fraction, _ := strings.Cut(text, ".")
	if len(strings.TrimPrefix(whole, "-")) > 4 {
		// Insert a space before every third digit from the right, but not directly after a minus sign.
		for i := len(whole) - 3; i > 0 && whole[i-1] != '-'; i -= 3 {
			whole = whole[:i] + " " + whole[i:]
		}
	}
	if fraction != "" {
		whole += "." + fraction
	}
	return whole
}

// formatShort formats a round number without trailing zeros. Very large and very small numbers look like "2.5e-7".
func formatShort(x float64) string {
	if a := math.Abs(x); a != 0 && (a < 1e-3 || a >= 1e6) {
		mantissa, exponent, _ := strings.Cut(strconv.FormatFloat(x, 'e', 2, 64), "e")
		power, _ := strconv.Atoi(exponent) // turns "-07" into -7
		return trimZeros(mantissa) + "e" + strconv.Itoa(power)
	}
	return trimZeros(strconv.FormatFloat(x, 'f', 6, 64))
}

// trimZeros removes the trailing zeros from a number with a decimal point: "2.50" becomes "2.5", and "2.00" becomes
// "2".
func trimZeros(number string) string { return strings.TrimSuffix(strings.TrimRight(number, "0"), ".") }
