package cmd

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"nines/cmd/internal/present"
	"nines/dsl"
)

// sweptParams holds the values of --vary.
type sweptParams []present.SweptParam

// Limits of --vary.
const (
	maxVaried     = 2    // the most params
	maxValues     = 1000 // the most values of one param
	defaultValues = 20   // the number of values in a range that gives no count
	maxWholeSteps = 100  // the widest range, such as 0..100, that defaults to every whole number in it
)

const (
	varyHint        = "Write it as in `--vary pods=1..8`, `--vary zones=1,2,3` or `--vary detect=1s..5m:log:20`."
	fewerValuesHint = "Use fewer values, for example by ending a range with `:20`."
)

// String returns each param as NAME=VALUES, separated by spaces.
func (v *sweptParams) String() string {
	var texts []string
	for _, param := range *v {
		texts = append(texts, param.Name+"="+strings.Join(param.Values, ","))
	}
	return strings.Join(texts, " ")
}

// Type names the kind of value for package pflag.
func (v *sweptParams) Type() string { return "name=values" }

// Set adds a param from NAME=VALUES, where VALUES is a comma-separated list of values and ranges. It returns an error
// if s is malformed, if the param is varied already, or if maxVaried or maxValues would be exceeded.
func (v *sweptParams) Set(s string) error {
	name, list, found := strings.Cut(s, "=")
	name = strings.TrimSpace(name)
	switch {
	case !found || name == "":
		return usageError(varyHint, "It must have the form NAME=VALUES.")
	case len(*v) == maxVaried:
		return usageError("Give the other params a fixed value with `--set NAME=VALUE`.",
			"At most %d params can be varied.", maxVaried)
	case slices.ContainsFunc(*v, func(other present.SweptParam) bool { return other.Name == name }):
		return usageError(fmt.Sprintf("List all values in one flag, as in `--vary %s=1,2,3`.", name),
			"`%s` is varied twice.", name)
	}
	param := present.SweptParam{Name: name}
	for _, item := range strings.Split(list, ",") {
		values, log, err := parseValueOrRange(strings.TrimSpace(item))
		if err != nil {
			return err
		}
		param.Values = append(param.Values, values...)
		param.Log = param.Log || log
	}
	if len(param.Values) > maxValues {
		return usageError(fewerValuesHint, "It has %d values, but the limit is %d.", len(param.Values), maxValues)
	}
	*v = append(*v, param)
	return nil
}

// parseValueOrRange returns the values of one item of --vary, and whether they are on a logarithmic scale. An item is a
// single value, or FROM..TO followed by any of :log, :lin and :COUNT.
func parseValueOrRange(item string) (values []string, log bool, err error) {
	ends, options, hasOptions := strings.Cut(item, ":")
	from, to, isRange := strings.Cut(ends, "..")
	if !isRange {
		if item == "" || hasOptions {
			return nil, false, usageError(varyHint, "%q is not a value or a range.", item)
		}
		return []string{item}, false, nil
	}
	count := 0
	for _, option := range strings.Split(options, ":") {
		n, err := strconv.Atoi(option)
		switch {
		case option == "log":
			log = true
		case option == "lin" || option == "":
			continue // a linear scale is the default
		case err != nil || n < 2 || n > maxValues:
			return nil, false, usageError(varyHint,
				"A range can end with `:log`, `:lin` or a number of values from 2 to %d, but not with `:%s`.",
				maxValues, option)
		default:
			count = n
		}
	}
	values, err = valuesBetween(strings.TrimSpace(from), strings.TrimSpace(to), count, log)
	return values, log, err
}

// valuesBetween returns count evenly spaced values from one quantity to another, both included, without duplicates.
// With log, they are evenly spaced on a logarithmic scale.
//
// If count is 0, a short linear range of whole numbers gives every whole number in it. Any other range gives
// defaultValues values.
//
// It returns an error if the ends are not numbers, if their units do not match, or if a logarithmic range includes
// zero.
func valuesBetween(from, to string, count int, log bool) ([]string, error) {
	if !present.NumberAndUnit.MatchString(from) || !present.NumberAndUnit.MatchString(to) {
		return nil, usageError(varyHint, "Both ends of the range `%s..%s` must be numbers.", from, to)
	}
	ends, unit := present.ParseSameUnit(from, to) // ends is nil if the units differ
	unitless := ends != nil && unit == ""
	format := func(x float64) string { return strconv.FormatFloat(fourDigits(x), 'g', -1, 64) + unit }
	if ends == nil { // Only durations can have different units.
		fromSeconds, fromErr := dsl.Duration(from)
		toSeconds, toErr := dsl.Duration(to)
		if fromErr != nil || toErr != nil {
			return nil, usageError("Write both ends with the same unit.",
				"The units of `%s` and `%s` do not match.", from, to)
		}
		ends = []float64{fromSeconds, toSeconds}
		format = formatDuration
	}
	first, last := ends[0], ends[1]
	if log && min(first, last) <= 0 {
		return nil, usageError("Use values above zero, or remove `:log`.",
			"The logarithmic range `%s..%s` cannot include zero.", from, to)
	}
	wholeEnds := unitless && first == math.Trunc(first) && last == math.Trunc(last)
	if count == 0 {
		count = defaultValues
		steps := math.Abs(last - first)
		if wholeEnds && !log && steps <= maxWholeSteps {
			count = int(steps) + 1
		}
	}
	// The two ends stay as the user wrote them. Only the values between them are calculated.
	values := []string{from}
	for i := 1; i < count-1; i++ {
		fraction := float64(i) / float64(count-1)
		x := first + fraction*(last-first)
		if log {
			x = first * math.Pow(last/first, fraction)
		}
		if log && wholeEnds {
			x = math.Round(x)
		}
		values = append(values, format(x))
	}
	return slices.Compact(append(values, to)), nil
}

// formatDuration writes a duration as in a model file, in the largest unit from milliseconds to days that does not
// exceed it. It rounds a fraction to four significant digits. A duration below 1 ms is written in seconds.
func formatDuration(seconds float64) string {
	units := []struct {
		name    string
		seconds float64
	}{{"d", 86400}, {"h", 3600}, {"m", 60}, {"s", 1}, {"ms", 1e-3}}
	for _, unit := range units {
		if seconds >= unit.seconds {
			return fmt.Sprintf("%g%s", fourDigits(seconds/unit.seconds), unit.name)
		}
	}
	return fmt.Sprintf("%gs", seconds)
}

// fourDigits rounds x to four significant digits, but returns a whole number unchanged.
func fourDigits(x float64) float64 {
	if x == math.Trunc(x) {
		return x
	}
	y, _ := strconv.ParseFloat(strconv.FormatFloat(x, 'g', 4, 64), 64) // A formatted number always parses.
	return y
}
