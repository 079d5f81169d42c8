package chart

import (
	"math"
	"strconv"
	"strings"

	"nines/model"
)

// timeUnits from the longest, with their steps: multiples that divide them well.
var timeUnits = []struct {
	name, plural string
	seconds      float64
	steps        []float64
}{
	{"y", "years", model.Year, nil},
	{"mo", "months", model.Year / 12, []float64{1, 2, 3, 6, 12}},
	{"d", "days", 86400, nil},
	{"h", "hours", 3600, []float64{1, 2, 3, 6, 12, 24, 48}},
	{"min", "minutes", 60, []float64{1, 2, 5, 10, 15, 30}},
	{"s", "seconds", 1, []float64{1, 2, 5, 10, 15, 30}},
	{"ms", "milliseconds", 1e-3, nil},
	{"µs", "microseconds", 1e-6, nil},
	{"ns", "nanoseconds", 1e-9, nil},
}

// logTimeTicks marks round times on a log scale: multiples of each unit up to the next longer one.
func logTimeTicks(s span, wanted int) []tick {
	var list []tick
	for _, pick := range [][]float64{{1, 2, 5, 10, 20, 30, 100}, {1, 10, 30, 100}, {1, 10, 100}, {1}} {
		list = nil
		limit := math.Inf(1)
		for _, u := range timeUnits {
			if u.name == "mo" {
				continue // its multiples are too near to those of days
			}
			for power := 1.0; power < 1e18; power *= 1000 {
				for _, m := range pick {
					x := m * power * u.seconds
					if power > 1 && u.name != "y" || x >= 0.9*limit {
						break
					}
					label := fixedPoint(m*power, 0)
					if m*power >= 1e9 {
						label = short(m * power)
					}
					list = append(list, tick{Value: math.Log10(x), Label: label + " " + u.name})
				}
			}
			limit = u.seconds
		}
		if list = within(s, list); len(list) <= wanted {
			break
		}
	}
	return list
}

// duration writes a time with two significant digits in one unit: "53 min".
func duration(seconds float64) string {
	if seconds == 0 {
		return "0"
	}
	for _, u := range timeUnits {
		switch x := seconds / u.seconds; {
		case x < 0.995 || u.name == "mo":
		case x >= 9.95:
			return fixedPoint(x, 0) + " " + u.name
		default:
			return strings.TrimSuffix(strconv.FormatFloat(x, 'f', 1, 64), ".0") + " " + u.name
		}
	}
	return short(seconds) + " s"
}

// fixedPoint writes x with a number of decimals, and from 10 000 on with spaces between thousands.
func fixedPoint(x float64, decimals int) string {
	text := strconv.FormatFloat(x+0, 'f', decimals, 64)
	whole, fraction, _ := strings.Cut(text, ".")
	if len(strings.TrimPrefix(whole, "-")) > 4 {
		for i := len(whole) - 3; i > 0 && whole[i-1] != '-'; i -= 3 {
			whole = whole[:i] + " " + whole[i:]
		}
	}
	if fraction != "" {
		whole += "." + fraction
	}
	return whole
}

// short writes a round number, large and small ones as powers of ten.
func short(x float64) string {
	if a := math.Abs(x); a != 0 && (a < 1e-3 || a >= 1e6) {
		mantissa, exponent, _ := strings.Cut(strconv.FormatFloat(x, 'e', 2, 64), "e")
		power, _ := strconv.Atoi(exponent)
		return strings.TrimSuffix(strings.TrimRight(mantissa, "0"), ".") + "e" + strconv.Itoa(power)
	}
	text := strconv.FormatFloat(x, 'f', 6, 64)
	return strings.TrimSuffix(strings.TrimRight(text, "0"), ".")
}
