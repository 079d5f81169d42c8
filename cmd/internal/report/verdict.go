package report

import (
	"fmt"
	"math"
	"math/big"
	"slices"
	"strconv"
	"strings"

	"nines/cmd/internal/chart"
	"nines/cmd/internal/lists"
	"nines/cmd/internal/quantity"
	"nines/model"
)

// measuredText describes the value that a requirement was compared with.
func measuredText(v *model.Verdict) string {
	switch q := v.Requirement; {
	case len(v.Broken) > 0:
		return survivalFailure(*v)
	case v.Status == model.Undecided && v.Value == nil:
		return "not known"
	case v.Value == nil && q.Survives != nil:
		return "stays up"
	case v.Value == nil, q.Measure == model.Availability && v.Value.Complement.Value == 0 && v.Value.Method == model.Exact:
		return "never down"
	case math.IsInf(v.Value.Value, 1):
		return "without end"
	case v.Value.Measure == model.Met:
		all := "windows of " + quantity.Period(q.Window)
		if name := windowName(q.Window); name != "" {
			all = name + "s"
		}
		return fmt.Sprintf("in %s of %s", windowShare(v), all)
	case q.Measure.Unit() == "s/y":
		return verdictValue(v) + " " + perWindow(q.Window)
	case q.Measure == model.Outages:
		return verdictValue(v) + " a year"
	case q.Measure.Unit() == "money/mo":
		return quantity.Shown(*v.Value) + " a month"
	case q.Measure == model.Nines:
		return verdictValue(v) + " nines"
	}
	return verdictValue(v)
}

// windowName names a window that a bound on downtime may be for, "" if it has no
// name.
func windowName(window float64) string {
	for name, seconds := range map[string]float64{"year": model.Year, "month": model.Year / 12, "week": 7 * 86400, "day": 86400} {
		if quantity.Same(window, seconds) {
			return name
		}
	}
	return ""
}

// perWindow writes the period of a window: "a year".
func perWindow(window float64) string {
	if name := windowName(window); name != "" {
		return "a " + name
	}
	return "in " + quantity.Period(window)
}

// windowShare writes the share of windows that hold; if it is bounded, the bound that decides.
func windowShare(v *model.Verdict) string {
	missed := v.Value.Complement
	low, high := quantity.AtLeast(model.Prob{P: v.Value.Low, Q: missed.High}), quantity.AtMost(model.Prob{P: v.Value.High, Q: missed.Low})
	switch {
	case v.Value.Method != model.Approximate:
		return verdictValue(v)
	case v.Status == model.Pass:
		return "at least " + low
	case v.Status == model.Fail:
		return "at most " + high
	}
	return low + " to " + high
}

// inUnitOfBound returns the figure of a verdict, in the unit of its bound.
func inUnitOfBound(v *model.Verdict) model.Value {
	x := *v.Value
	if x.Measure.Unit() == "s/y" {
		scale := v.Requirement.Window / model.Year
		x.Value, x.Low, x.High = x.Value*scale, x.Low*scale, x.High*scale
	}
	return x
}

// boundAsValue returns the bound of a requirement in the form of a value.
func boundAsValue(v *model.Verdict) model.Value {
	if v.Value.Measure == model.Met {
		return model.Share(model.Met, v.Requirement.Confidence)
	}
	return model.Share(v.Value.Measure, v.Requirement.Bound)
}

// verdictValue writes the value of a verdict, in nines if the requirement is. If it would look equal to the bound and
// is not, it gets as many digits as show the difference.
func verdictValue(v *model.Verdict) string {
	x, b, unit := inUnitOfBound(v), boundAsValue(v), ""
	if x.Measure.NearOne() && x.Complement.Value > 0 && strings.HasSuffix(v.Requirement.Text, " nines") {
		x, b, unit = quantity.InNines(x), quantity.InNines(b), " nines"
	}
	const mostDigits = 13 // beyond these, rounding errors show
	text := valueText(x)
	switch {
	case x.Method == model.Approximate && x.Bounded:
		for more := range mostDigits {
			if closer := quantity.Between(x, more); closer != quantity.Between(widenedTo(x, b), more) {
				return closer + unit
			}
		}
		return text + unit
	case x.Method != model.Exact || text != valueText(b):
		return text + unit
	}
	for digits := 4; digits < mostDigits; digits++ {
		if closer := withDigits(x, b.Value, digits); closer != withDigits(b, b.Value, digits) {
			return closer + unit
		}
	}
	return text + unit
}

// widenedTo widens the bounds of x to include another value.
func widenedTo(x, other model.Value) model.Value {
	x.Low, x.High = min(x.Low, other.Value), max(x.High, other.Value)
	x.Complement.Low, x.Complement.High = min(x.Complement.Low, other.Complement.Value), max(x.Complement.High, other.Complement.Value)
	return x
}

// valueText is quantity.Shown, but writes an unavailability as a percentage.
func valueText(x model.Value) string {
	if x.Measure == model.Unavailability && x.Method != model.Approximate {
		return quantity.Low(x)
	}
	return quantity.Shown(x)
}

// withDigits writes a figure with so many significant digits, and a time in the
// unit of the bound.
func withDigits(x model.Value, bound float64, digits int) string {
	switch m, q := x.Measure, x.Complement.Value; {
	case m.NearOne() && q < quantity.Tiny:
		return "1 - " + quantity.Significant(q, digits)
	case m.NearOne() && q < 0.5:
		p := new(big.Float).SetPrec(200).Sub(big.NewFloat(100), big.NewFloat(100*q))
		return p.Text('f', quantity.Decimals(100*q, digits)) + " %"
	case m.Unit() == "s" || m.Unit() == "s/y":
		name, unit := quantity.TimeUnit(bound)
		return quantity.Significant(x.Value/unit, digits) + " " + name
	case m.Unit() == "1" && m != model.Nines && x.Value >= quantity.Small:
		return quantity.Significant(100*x.Value, digits) + " %"
	}
	return quantity.Significant(x.Value, digits)
}

// details say by how much a requirement fails and what would help, or why it
// is undecided.
func details(v *model.Verdict) []string {
	if v.Status == model.Undecided {
		return []string{v.Reason}
	}
	var lines []string
	if v.Cases != nil {
		wanted := ""
		if v.Wanted > 0 {
			wanted = ", " + quantity.ShortShare(model.ProbOf(v.Wanted)) + " wanted"
		}
		lines = append(lines, fmt.Sprintf("holds in %s of the cases, as far as the params are known%s", percent(*v.Cases), wanted))
	}
	if v.Status == model.Fail && v.Value != nil && v.Wanted == 0 {
		lines = append(lines, shortfall(v))
	}
	if v.Value != nil && v.Value.Method == model.Exact && v.Value.Note != "" {
		lines = append(lines, v.Value.Note)
	}
	if v.Remedy == nil {
		return lines
	}
	remedy := "to change first: " + chart.Clean(v.Remedy.String())
	if v.Requirement.Survives != nil {
		if v.Enough {
			remedy = "would fix it: " + chart.Clean(v.Remedy.String())
		}
		return append(lines, remedy)
	}
	reached := quantity.Share(model.ProbOf(v.Remedy.Unavailability).Not())
	if v.Remedy.Value != nil {
		reached = measuredText(&model.Verdict{Requirement: v.Requirement, Status: v.Status, Value: v.Remedy.Value})
	}
	switch {
	case v.Together != nil:
		remedy = fmt.Sprintf("would fix it together: %s (%s)", inOneLine(v.Together), quantity.Share(model.ProbOf(v.Together.After.Value).Not()))
		if len(v.Together.Steps) == 1 { // a scenario, or what explain does not try
			remedy = strings.Replace(remedy, " together", "", 1)
		}
	case v.Enough:
		remedy = fmt.Sprintf("would fix it: %s (%s)", chart.Clean(v.Remedy.String()), reached)
	case v.Value != nil && (v.Remedy.Value != nil || isAvailabilityForm(v.Value.Measure) || v.Value.Measure == model.Downtime):
		remedy = fmt.Sprintf("helps most, but is not enough: %s (%s)", chart.Clean(v.Remedy.String()), reached)
		if v.Requirement.Confidence.P == 0 && (isAvailabilityForm(v.Value.Measure) || v.Value.Measure == model.Downtime) {
			remedy += "; nines improve says what would be"
		}
	}
	if i := v.Remedy; i.Value != nil && i.Change == model.OneMore && i.Parts == 1 && i.Takeover == 0 && model.CountsOutages(i.Value.Measure) {
		remedy += ", if it takes over at once"
	}
	return append(lines, remedy)
}

// shortfall says by how much a requirement fails.
func shortfall(v *model.Verdict) string {
	x, b := inUnitOfBound(v), boundAsValue(v)
	about := ""
	switch {
	case x.Method == model.Approximate && x.Measure == model.Met:
		about, x.Value, x.Complement.Value = "at least ", x.High, x.Complement.Low
	case x.Method != model.Exact && !x.Bounded || x.Method == model.Simulated:
		about = "about "
	}
	// size writes how large something is that follows from the figure and what is missing to 1
	size := func(like model.Measure, write func(float64) string, of func(x, lacks float64) float64) string {
		if x.Method != model.Approximate || about != "" {
			return write(math.Abs(of(x.Value, x.Complement.Value)))
		}
		low, high := math.Abs(of(x.Low, x.Complement.High)), math.Abs(of(x.High, x.Complement.Low))
		return quantity.Between(model.Value{Measure: like, Low: min(low, high), High: max(low, high)}, 0)
	}
	by := func(x, _ float64) float64 { return x - b.Value }
	switch m := x.Measure; {
	case m == model.Availability:
		by = func(_, lacks float64) float64 { return lacks - b.Complement.Value }
	case m == model.Nines:
		by = func(x, _ float64) float64 { return math.Pow(10, -x) - math.Pow(10, -b.Value) }
	case m.NearOne() && b.Value > 0.5:
		by = func(_, lacks float64) float64 { return b.Complement.Value - lacks }
	}
	excess := func(much, little string) string {
		if by(x.Value, x.Complement.Value) > 0 {
			return " " + much
		}
		return " " + little
	}
	switch m := x.Measure; {
	case isAvailabilityForm(m):
		down := size(model.Downtime, quantity.Duration, func(x, lacks float64) float64 {
			switch m {
			case model.Nines:
				return math.Pow(10, -x) * model.Year
			case model.Unavailability:
				return x * model.Year
			}
			return lacks * model.Year
		})
		over := size(model.Downtime, quantity.Duration, func(x, lacks float64) float64 { return by(x, lacks) * model.Year })
		return about + down + " of downtime a year, " + over + excess("too much", "less than wanted")
	case m.Unit() == "s/y":
		return about + size(m, quantity.Duration, by) + " " + perWindow(v.Requirement.Window) + excess("too much", "less than wanted")
	case m.Unit() == "s":
		return about + size(m, quantity.Duration, by) + excess("too long", "too short")
	case m.Unit() == "1/y":
		return about + size(m, quantity.Number, by) + " a year" + excess("too many", "too few")
	case m.Unit() == "money/mo":
		return about + size(m, quantity.Money, by) + " a month" + excess("too much", "less than wanted")
	case math.Abs(by(x.Value, x.Complement.Value)) < quantity.Small:
		return about + size(model.Outages, quantity.Number, by) + excess("too much", "too little")
	}
	points := quantity.Number
	if about != "" {
		points = func(x float64) string { return quantity.Significant(x, 2) }
	}
	return about + size(model.Outages, points, func(x, lacks float64) float64 { return 100 * by(x, lacks) }) + " percentage points" + excess("too much", "too little")
}

// isAvailabilityForm reports whether m is availability, unavailability or nines.
func isAvailabilityForm(m model.Measure) bool {
	return m == model.Availability || m == model.Unavailability || m == model.Nines
}

// survivalFailure describes how a `survives` requirement fails.
func survivalFailure(v model.Verdict) string {
	ways, most := "without "+requirementCutSets(v), ""
	always := slices.ContainsFunc(v.Broken, func(names []string) bool { return len(names) == 0 })
	if always {
		ways = "with everything up"
	}
	switch {
	case v.AtBest <= model.UpTolerance:
		return "down " + ways
	case always && v.AtBest > v.Answered+model.UpTolerance:
		return "some requests fail " + ways
	case v.Answered <= model.UpTolerance:
		return "some or all requests fail " + ways
	case v.AtBest > v.Answered+model.UpTolerance:
		most = "up to "
	}
	accepted := strconv.FormatFloat(math.Floor(1000*v.Answered+1e-9)/10, 'f', -1, 64) // percent, rounded down
	return fmt.Sprintf("%s%s of the requests fail %s (`up at %s%%` accepts that)", most, percent(1-v.Answered), ways, accepted)
}

// requirementCutSets lists what breaks a requirement.
func requirementCutSets(v model.Verdict) string {
	ways := lists.Map(v.Broken, func(names []string) string { return chart.Clean(strings.Join(lists.Few(names, maxNames), " and ")) })
	if v.Ways == nil {
		ways = append(ways, "and others")
	} else if more := new(big.Int).Sub(v.Ways, big.NewInt(int64(len(ways)))); more.Sign() > 0 {
		ways = append(ways, more.String()+" more")
	}
	if slices.ContainsFunc(v.Broken, func(names []string) bool { return len(names) != len(v.Broken[0]) }) {
		return strings.Join(ways, "; ")
	}
	return strings.Join(ways, ", ")
}
