package verdict

import (
	"fmt"
	"math"
	"math/big"
	"slices"
	"strconv"
	"strings"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/cmd/internal/words/written"
	"nines/model"
)

// Details returns the lines that say why a requirement is undecided, how likely it is to be met, or by how much it is
// missed.
func (w *Writer) Details() []string {
	if w.Status == model.Undecided {
		if w.Reason == "" {
			return []string{"undecided: the check stopped before it reached this requirement"}
		}
		return []string{"undecided: " + w.Reason}
	}
	var lines []string
	// w.Cases is the chance that the requirement is met, given the ranges of the params. w.Wanted is the chance that
	// the flag --sure asks for, or 0.
	if w.Cases != nil {
		text := Chance(*w.Cases, w.CasesLow, w.CasesHigh) + ", given the param ranges"
		if w.Wanted > 0 {
			text += " (--sure needs " + quantity.ShortShare(model.ProbOf(w.Wanted)) + ")"
		}
		lines = append(lines, text)
	}
	if w.Requirement.IsAboutLoss() {
		return append(lines, w.lossDetails()...)
	}
	// With --sure, the chance decides the verdict, so the distance of the value from the threshold is not given.
	decidedByValue := w.Wanted == 0 && w.Value != nil
	hasUnstatedShare := w.Requirement.Within > 0 && !written.RequirementOf(w.Requirement.Text).StatesShare
	if decidedByValue && quantity.Finite(w.Value.Value) && (w.Status == model.Fail || hasUnstatedShare && w.Value.Value < 1) {
		lines = append(lines, w.shortfall())
	}
	if names := w.Unrepaired(); names != nil {
		lines = append(lines, summary.PermanentFailure(names))
	}
	lines = append(lines, w.Remarks...)
	if w.Status == model.Fail && w.Remedy == nil && w.NoRemedy != "" && !summary.SuggestsSpare(w.System, w.Verdict) {
		lines = append(lines, "no single fix, because "+w.NoRemedy)
	}
	return lines
}

// Unrepaired returns the components that are never repaired, if an SLO is missed because its service ends up down.
func (w *Writer) Unrepaired() []string {
	if w.Status != model.Fail || w.Value == nil || !judge.IsSLO(w.System, w.Requirement) {
		return nil
	}
	bounds := w.Value.Bounds()
	endsDown := bounds.Low == 0
	switch w.Value.Measure {
	case model.Unavailability:
		endsDown = quantity.Same(bounds.High, 1)
	case model.Downtime:
		endsDown = quantity.Same(bounds.High, w.Service.Year())
	}
	if !endsDown {
		return nil
	}
	return judge.FactsOf(w.System, *w.Service).Unrepaired
}

// A conversion calculates an amount to print from a value x, such as the yearly downtime from an availability. If x is
// a probability, complement is 1 - x. It is passed separately because the subtraction would lose digits near 1.
type conversion func(x, complement float64) float64

// distanceFrom returns the conversion x - bound for values of the measure m.
func distanceFrom(bound model.Value, m model.Measure) conversion {
	if m.NearOne() && bound.Value > 0.5 {
		// x - bound = (1 - bound) - (1 - x). Near 1, the right side has less rounding error.
		return func(_, complement float64) float64 { return bound.Complement.Value - complement }
	}
	return func(x, _ float64) float64 { return x - bound.Value }
}

// shortfall returns a phrase that says by how much a requirement is missed, such as "12 min over the error budget".
// The phrase is normally in the unit of the measure. There are three exceptions:
//
//   - An availability is converted to yearly downtime.
//   - A small risk is given as a multiple of its limit.
//   - If a limit must be met in a share of time windows or other cases, the phrase only states that share.
func (w *Writer) shortfall() string {
	q := w.Requirement
	m := w.Value.Measure
	if m == model.Met { // the share of time windows that meet a limit on downtime
		return "must be met in " + quantity.ShortShare(q.Confidence) + " of " + WindowsName(q.Window)
	}
	if q.Within > 0 {
		return quantity.ShortShare(q.Bound) + " of " + casesOf(q) + " must " + verbOf(q) + " in time"
	}
	if IsAvailabilityForm(m) {
		return w.downtimeShortfall()
	}
	bound := w.threshold(m)
	distance := distanceFrom(bound, m)
	// direction chooses the words for the side of the threshold on which the requirement is missed.
	direction := func(above, below string) string {
		if q.AtLeast {
			return " " + below
		}
		return " " + above
	}
	switch m.Unit() {
	case SecondsPerYearUnit:
		return w.derivedText(m, distance) + direction("over the error budget", "less than required")
	case SecondsUnit:
		return w.derivedText(m, distance) + direction("too long", "too short")
	case eventsPerYearUnit:
		return w.derivedNumber(distance) + direction("too many", "too few") + " per year"
	case outagesUnit:
		return w.derivedNumber(distance) + direction("too many", "too few")
	case moneyPerMonthUnit:
		amount := w.withCurrency(w.derivedText(m, distance))
		return amount + " per month" + direction("over the limit", "less than required")
	}
	// The remaining measures are probabilities.
	if risk := w.riskShortfall(bound); risk != "" {
		return risk
	}
	points := func(x, complement float64) float64 { return 100 * distance(x, complement) }
	return w.derivedNumber(points) + " percentage points" + direction("too high", "too low")
}

// downtimeShortfall returns a phrase such as "2 h of downtime per year, 67 min over the error budget" for a missed
// requirement on availability, unavailability or nines.
func (w *Writer) downtimeShortfall() string {
	m := w.Value.Measure
	// downtime converts a value to seconds per year. The target's Year counts only the seconds in its service hours.
	downtime := func(x, complement float64) float64 {
		switch m {
		case model.Nines:
			return math.Pow(10, -x) * w.Service.Year()
		case model.Unavailability:
			return x * w.Service.Year()
		}
		return complement * w.Service.Year()
	}
	bound := w.threshold(m)
	allowed := downtime(bound.Value, bound.Complement.Value)
	excess := func(x, complement float64) float64 { return downtime(x, complement) - allowed }
	wantsHighValue := w.Requirement.AtLeast
	comparison := " over the error budget"
	// An unusual requirement, such as "availability <= 99%" or "unavailability >= 1%", asks for downtime.
	if asksForDowntime := wantsHighValue != m.MoreIsBetter(); asksForDowntime {
		comparison = " less than required"
	}
	total := w.derivedText(model.Downtime, downtime)
	return total + " of downtime per year, " + w.derivedText(model.Downtime, excess) + comparison
}

// riskShortfall compares a small risk with its limit as a factor, because their difference is too small to mean much.
// A risk is small if its limit is at most 0.1 %. It returns "" for other requirements, and for a factor below 1.01.
func (w *Writer) riskShortfall(bound model.Value) string {
	const (
		smallRisk   = 1e-3 // a tenth of a percentage point
		leastFactor = 1.01 // smaller factors would be written as 1.00
	)
	m := w.Value.Measure
	// The risk is the value itself, except for a measure near 1. For example, "durability >= 99.99%" is an upper limit
	// of 0.01 % on the risk of data loss, which is the complement of the durability.
	risk := func(x, _ float64) float64 { return x }
	isUpperLimit := !w.Requirement.AtLeast
	if m.NearOne() {
		risk = func(_, complement float64) float64 { return complement }
		isUpperLimit = w.Requirement.AtLeast
	}
	limit := risk(bound.Value, bound.Complement.Value)
	if !isUpperLimit || limit <= 0 || limit > smallRisk {
		return ""
	}
	factor := func(x, complement float64) float64 { return risk(x, complement) / limit }
	if factor(w.Value.Value, w.Value.Complement.Value) < leastFactor {
		return ""
	}
	subject := "the " + m.Called()
	switch {
	case m.OfData():
		subject = "the chance of data loss"
	case m == model.Reliability:
		subject = "the chance of an outage"
	case m.NearOne():
		subject = "the chance of being down"
	}
	return subject + " is " + w.derivedNumber(factor) + " times the limit"
}

// derivedNumber applies convert to the verdict's value, and formats the absolute result as a plain number without a
// unit. The text is marked as approximate unless the verdict's value is exact.
func (w *Writer) derivedNumber(convert conversion) string {
	const plainNumber = model.Failures // a number of failures is formatted without a unit
	return w.derivedText(plainNumber, convert)
}

// withSupportedDigits rounds the number that begins text to the first digit of its error, but keeps at least one digit.
func withSupportedDigits(text string, relativeError float64) string {
	number, _, _ := strings.Cut(text, " ")
	x, err := strconv.ParseFloat(number, 64)
	if err != nil || !(x*relativeError > 0) {
		return text
	}
	place := math.Floor(math.Log10(x * min(relativeError, 1)))
	step := math.Pow(10, place)
	digits := int(math.Floor(math.Log10(x))-place) + 1
	rounded := quantity.Significant(math.Round(x/step)*step, digits)
	if len(rounded) > len(number) {
		return text
	}
	return rounded + text[len(number):]
}

// derivedText applies convert to the verdict's value, and formats the absolute result as a value of the measure
// formatAs. The text is marked as approximate unless the verdict's value is exact.
func (w *Writer) derivedText(formatAs model.Measure, convert conversion) string {
	x := w.inUnitOfBound(*w.Value) // a downtime is now per window of the requirement, not per year
	amount := model.Value{Measure: formatAs, Method: model.Exact, Value: math.Abs(convert(x.Value, x.Complement.Value))}
	switch {
	case x.Method == model.Exact:
		return w.formatValue(amount)
	case !x.Bounded:
		return "about " + w.formatValue(amount)
	case x.Method == model.Simulated:
		center := convert(x.Value, x.Complement.Value)
		below := math.Abs(convert(x.Low, x.Complement.High) - center)
		above := math.Abs(convert(x.High, x.Complement.Low) - center)
		return "about " + withSupportedDigits(w.formatValue(amount), min(below, above)/amount.Value)
	}
	// The lower bound of a value goes with the upper bound of its complement. The conversion may reverse their order.
	low := math.Abs(convert(x.Low, x.Complement.High))
	high := math.Abs(convert(x.High, x.Complement.Low))
	amount.Method = model.Approximate
	amount.Bounded = true
	amount.Low = min(low, high)
	amount.High = max(low, high)
	return w.formatValue(amount)
}

// SurvivalFailure describes how a `survives` requirement is missed, as in "down if lb or db fails". If the failures
// never take the service down completely, the text gives the largest share of requests that fail. It then suggests an
// `up at` clause that would allow that share.
func SurvivalFailure(v model.Verdict) string {
	// v.Broken lists the sets of failures that break the requirement. An empty set breaks it from the start.
	always := slices.ContainsFunc(v.Broken, func(names []string) bool { return len(names) == 0 })
	when := "even before anything fails"
	if !always {
		when = "if " + breakingFailures(v)
	}
	// best is the share of requests that still succeed after the mildest set of failures, and worst is the share after
	// the worst set.
	best, worst := v.AtBest, v.Answered
	varies := best > worst+model.UpTolerance
	allFailInEveryCase := best <= model.UpTolerance
	allFailInSomeCase := worst <= model.UpTolerance
	switch {
	case allFailInEveryCase:
		return "down " + when
	case always && varies:
		return "some requests fail " + when
	case allFailInSomeCase:
		return "some or all requests fail " + when
	}
	share := summary.Percent(1 - worst)
	if varies {
		share = "up to " + share
	}
	return fmt.Sprintf("%s of requests fail %s (`up at %s%%` would allow that)", share, when, percentRoundedDown(worst))
}

// percentRoundedDown formats a share as a percentage with at most one decimal, so that 0.6667 becomes "66.6".
func percentRoundedDown(share float64) string {
	const roundingMargin = 1e-9 // keeps a rounding error from making the result 0.1 too low
	perMille := math.Floor(1000*share + roundingMargin)
	return strconv.FormatFloat(perMille/10, 'f', -1, 64)
}

// breakingFailures returns a clause that lists the failures that a service does not survive, such as "lb or db fails".
// It adds the number of cases that are not listed, or "and perhaps in other cases" if they were not counted.
func breakingFailures(v model.Verdict) string {
	const maxNames = 5 // of one set
	var ways []string
	single := true // every listed set is a single failure
	for _, names := range v.Broken {
		ways = append(ways, strings.Join(lists.Few(names, maxNames), " and "))
		single = single && len(names) == 1
	}
	if len(ways) == 0 {
		return "some components fail"
	}
	if single {
		return lists.Or(ways) + " fails" + unlistedCases(v)
	}
	for i, names := range v.Broken {
		if len(names) == 1 {
			ways[i] += " fails"
		} else {
			ways[i] += " fail"
		}
	}
	return strings.Join(ways, ", or ") + unlistedCases(v)
}

// unlistedCases returns a phrase such as ", and in 3 other cases" for the sets of failures that break the requirement
// but are not listed in v.Broken. It returns "" if the list is complete.
func unlistedCases(v model.Verdict) string {
	total := v.Ways // the number of all such sets, or nil if they were not counted
	if total == nil {
		return ", and perhaps in other cases"
	}
	unlisted := new(big.Int).Sub(total, big.NewInt(int64(len(v.Broken))))
	if unlisted.Sign() > 0 {
		return ", and in " + otherCases(unlisted)
	}
	return ""
}

// otherCases returns "1 other case" or "n other cases".
func otherCases(n *big.Int) string {
	if n.IsInt64() && n.Int64() == 1 {
		return "1 other case"
	}
	return n.String() + " other cases"
}
