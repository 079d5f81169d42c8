package chart

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"unicode/utf8"

	"gonum.org/v1/plot/vg"

	"nines/cmd/internal/words/lists"
	"nines/model"
)

// A Quantity is what an axis measures.
type Quantity uint8

const (
	Number     Quantity = iota // a plain number
	Share                      // a fraction from 0 to 1, shown in percent
	Time                       // a duration in seconds
	Down                       // an unavailability, shown as the availability on an axis of nines
	Complement                 // a small fraction x, shown as 1 - x in percent without loss of precision
)

// An Axis describes the scale along one side of a chart.
//
// An axis of Down is an axis of nines. It is linear in -log10 of the unavailability, so the distance from 90 % to 99 %
// equals the distance from 99.9 % to 99.99 %.
type Axis struct {
	Label   string
	Of      Quantity
	Log     bool // the scale is logarithmic
	PerYear bool // an axis of nines is also labeled with the downtime per year
	Whole   bool // only whole numbers get ticks
}

// coordinate converts a value to a number that is linear along the axis, such as its logarithm. It returns NaN if the
// axis cannot show the value, such as 0 on a log scale or 100 % on an axis of nines.
func (a *Axis) coordinate(x float64) float64 {
	switch {
	case a.Of == Down:
		x = -math.Log10(x) + 0 // adding 0 turns -0 into 0
	case a.Of == Complement:
		x = -x
	case a.Log:
		x = math.Log10(x)
	}
	if math.IsInf(x, 0) {
		return math.NaN()
	}
	return x
}

// span is an interval of coordinates on an axis.
type span struct{ low, high float64 }

// emptySpan returns a span that includes nothing.
func emptySpan() span { return span{low: math.Inf(1), high: math.Inf(-1)} }

// include widens the span to cover a value on axis a, unless the axis cannot show that value.
func (s *span) include(a *Axis, value float64) {
	if c := a.coordinate(value); !math.IsNaN(c) {
		s.low = min(s.low, c)
		s.high = max(s.high, c)
	}
}

// includeInterval is like include for both bounds of an interval. It does nothing unless low < high.
func (s *span) includeInterval(a *Axis, low, high float64) {
	if low < high {
		s.include(a, low)
		s.include(a, high)
	}
}

// padded returns the span extended at both ends by a share of its length. The result always has a positive length.
func (s span) padded(share float64) span {
	if s.low > s.high { // empty
		return span{low: 0, high: 1}
	}
	room := share * (s.high - s.low)
	if room == 0 { // pad by 5 % of the value instead, or by a small amount near 0
		room = max(math.Abs(s.high)*0.05, 1e-3)
	}
	return span{low: s.low - room, high: s.high + room}
}

// ticks returns ticks at round values within s, in ascending order. wanted is the approximate number of labeled ticks.
// For a linear time axis, it also returns the unit for the axis title, such as "hours". Other axes have the unit "".
func (a *Axis) ticks(s span, wanted int) (list []tick, unit string) {
	switch {
	case a.Of == Down:
		list = a.ninesTicks(s, wanted)
	case a.Log:
		list = a.logTicks(s, wanted)
	case a.Of == Time:
		u := unitForAxis(s.high) // a unit of time, such as hours
		list = stepTicks(s, wanted, tickUnit{size: u.seconds, preferredSteps: u.steps})
		unit = u.plural
	case a.Of == Share:
		list = stepTicks(s, wanted, tickUnit{size: 0.01, suffix: " %"})
	case a.Of == Complement:
		values := span{low: -s.high, high: -s.low} // on this axis, the value x has the coordinate -x
		list = a.linearTicks(values, wanted, formatComplement)
	case a.Whole:
		// Ask for so few ticks that they are at least 1 apart.
		wholeSteps := max(1, int(s.high-s.low))
		list = stepTicks(s, min(wanted, wholeSteps), tickUnit{size: 1})
	default:
		list = stepTicks(s, wanted, tickUnit{size: 1})
	}
	slices.SortFunc(list, func(s, t tick) int { return cmp.Compare(s.Value, t.Value) })
	return list, unit
}

// logTicks returns the ticks within s for a logarithmic axis. An axis that covers less than half a decade gets equal
// steps, because it would have too few round values otherwise.
func (a *Axis) logTicks(s span, wanted int) []tick {
	if s.high-s.low < 0.5 {
		label := formatShort
		if a.Of == Time {
			label = formatDuration
		}
		values := span{low: math.Pow(10, s.low), high: math.Pow(10, s.high)}
		return a.linearTicks(values, wanted, label)
	}
	if a.Of == Time {
		return logTimeTicks(s, wanted)
	}
	return decadeTicks(s, wanted)
}

// thinLabels erases the labels that would overlap when s is drawn with the given length. It prefers to keep short
// labels, because they are the roundest numbers. The room function returns the space that a label needs.
func thinLabels(list []tick, s span, length vg.Length, room func(label string) vg.Length) {
	position := func(i int) vg.Length { return length * vg.Length(s.fraction(list[i].Value)) }
	order := lists.Indexes(len(list))
	slices.SortStableFunc(order, func(i, j int) int {
		return cmp.Compare(utf8.RuneCountInString(list[i].Label), utf8.RuneCountInString(list[j].Label))
	})
	var kept []int
	for _, i := range order {
		if list[i].Label == "" {
			continue
		}
		overlaps := func(j int) bool {
			distance := math.Abs(float64(position(i) - position(j)))
			return distance < float64(room(list[i].Label)+room(list[j].Label))/2
		}
		if slices.ContainsFunc(kept, overlaps) {
			list[i].Label = ""
		} else {
			kept = append(kept, i)
		}
	}
}

// labelRoom is the width to plan for each label on a horizontal axis.
const labelRoom = 70

// labelWidth returns the width of an axis label, including the gap to the next one.
func labelWidth(label string) vg.Length { return Font{Size: labelSize}.Width(label) + gap }

// within deletes the ticks that lie outside s, allowing for rounding errors, and returns the rest.
func within(s span, list []tick) []tick {
	slack := 1e-9 * (s.high - s.low)
	return slices.DeleteFunc(list, func(t tick) bool { return t.Value < s.low-slack || t.Value > s.high+slack })
}

// niceStep returns the smallest step that divides length into at most the given number of pieces and is 1, 2 or 5
// times a power of ten. It also returns the number of decimals needed to print the step.
func niceStep(length float64, pieces int) (step float64, decimals int) {
	minStep := length / float64(pieces)
	for power := int(math.Floor(math.Log10(minStep))); ; power++ {
		for _, m := range []float64{1, 2, 5} {
			step = m * math.Pow10(power)
			if step >= minStep*(1-1e-9) { // allowing for rounding errors
				return step, max(0, -power)
			}
		}
	}
}

// multiples returns the multiples of step that lie within s, allowing for rounding errors.
func multiples(s span, step float64) []float64 {
	var list []float64
	for i := math.Ceil(s.low/step - 1e-9); i*step <= s.high+1e-9*step; i++ {
		list = append(list, i*step)
	}
	return list
}

// A tickUnit is the unit in which the ticks of a linear axis are labeled, such as hours or percent.
type tickUnit struct {
	size           float64   // the value of one unit, such as 3600 seconds for hours
	suffix         string    // follows the number in each label
	preferredSteps []float64 // whole numbers of units, in ascending order; may be nil
}

// stepTicks returns equally spaced ticks for a linear axis. It uses the first preferred step of the unit that gives at
// most wanted intervals. If there is none, the step comes from niceStep.
func stepTicks(s span, wanted int, unit tickUnit) []tick {
	s = span{low: s.low / unit.size, high: s.high / unit.size}
	step, decimals := niceStep(s.high-s.low, wanted)
	for _, candidate := range unit.preferredSteps {
		if (s.high-s.low)/candidate <= float64(wanted) {
			step = candidate
			decimals = 0
			break
		}
	}
	var list []tick
	for _, x := range multiples(s, step) {
		list = append(list, tick{Value: x * unit.size, Label: fixedPoint(x, decimals) + unit.suffix})
	}
	return list
}

// linearTicks returns ticks at equally spaced round values, whatever the scale of the axis. The span holds values,
// not coordinates.
func (a *Axis) linearTicks(values span, wanted int, label func(float64) string) []tick {
	step, _ := niceStep(values.high-values.low, wanted)
	var list []tick
	for _, x := range multiples(values, step) {
		if at := a.coordinate(x); !math.IsNaN(at) {
			list = append(list, tick{Value: at, Label: label(x)})
		}
	}
	return list
}

// decadeTicks returns ticks for a log axis at 1 to 9 times each power of ten. It labels the powers of ten, skipping
// some if there are more than wanted. On a short axis, it also labels 2 and 5 times each power.
func decadeTicks(s span, wanted int) []tick {
	decadesPerLabel := int(math.Ceil((s.high - s.low) / float64(wanted)))
	fewDecades := s.high-s.low < 2.5
	var list []tick
	for exponent := int(math.Floor(s.low)); exponent <= int(math.Ceil(s.high)); exponent++ {
		for digit := 1.0; digit <= 9; digit++ {
			t := tick{Value: float64(exponent) + math.Log10(digit)}
			majorLabel := digit == 1 && exponent%decadesPerLabel == 0
			minorLabel := fewDecades && (digit == 2 || digit == 5)
			if majorLabel || minorLabel {
				t.Label = formatShort(digit * math.Pow10(exponent))
			}
			list = append(list, t)
		}
	}
	return within(s, list)
}

// ninesTicks returns ticks for an axis of nines. If s covers three or more whole nines, it marks only whole nines.
// Otherwise it uses the coarsest set of round values that gives from 3 to wanted+2 ticks. If there is no such set, it
// uses equal steps of availability.
func (a *Axis) ninesTicks(s span, wanted int) []tick {
	const minTicks = 3
	wholeNines := math.Floor(s.high) - math.Ceil(s.low) + 1 // the number of integers in s
	ninesPerTick := max(1, int(math.Ceil(wholeNines/float64(wanted))))
	candidates := [][]tick{
		roundNinesTicks(s, []float64{1}, ninesPerTick),              // such as 90 % and 99 %
		roundNinesTicks(s, []float64{1, 2, 5}, 1),                   // also 95 % and 98 %
		roundNinesTicks(s, []float64{1, 2, 3, 4, 5, 6, 7, 8, 9}, 1), // also 91 %, 92 % and so on
	}
	if wholeNines >= minTicks {
		return candidates[0]
	}
	for _, list := range candidates {
		if minTicks <= len(list) && len(list) <= wanted+2 {
			return list
		}
	}
	unavailabilities := span{low: math.Pow(10, -s.high), high: min(math.Pow(10, -s.low), 1)}
	return a.linearTicks(unavailabilities, wanted, formatComplement)
}

// roundNinesTicks returns the ticks within s at the unavailabilities m * 10^-n, for each mantissa m and each multiple n
// of exponentStep.
func roundNinesTicks(s span, mantissas []float64, exponentStep int) []tick {
	var list []tick
	for n := int(math.Floor(s.low)); n <= int(math.Ceil(s.high)); n++ {
		if n%exponentStep != 0 {
			continue
		}
		for _, m := range mantissas {
			nines := float64(n) - math.Log10(m) + 0 // adding 0 turns -0 into 0
			list = append(list, tick{Value: nines, Label: formatAvailability(m * math.Pow10(-n))})
		}
	}
	return within(s, list)
}

// maxNinesWritten is the largest number of nines that a label spells out as digits.
const maxNinesWritten = 9

// formatAvailability formats the availability for a round unavailability u, as "99.95 %" or "12 nines".
func formatAvailability(u float64) string {
	nines := -math.Log10(u)
	whole := math.Abs(nines-math.Round(nines)) < 1e-9
	if u > 0 && whole && nines > maxNinesWritten+1e-9 {
		return fmt.Sprintf("%.0f nines", nines)
	}
	return formatComplement(u)
}

// formatComplement formats 1 - u for a round u, as "99.95 %" or, if u is tiny, as "1 - 2e-12".
func formatComplement(u float64) string {
	if u > 0 && -math.Log10(u) > maxNinesWritten+1e-9 {
		return "1 - " + formatShort(u)
	}
	const scale = 1e12 // rounding to 12 decimals removes floating-point noise
	percent := math.Round(max(100-100*u, 0)*scale) / scale
	return strconv.FormatFloat(percent, 'f', -1, 64) + " %"
}

// downtimePerYear formats the yearly downtime at a tick on an axis of nines, such as "53 min/y".
func downtimePerYear(t tick) string {
	return formatDuration(math.Pow(10, -t.Value)*model.Year) + "/y"
}
