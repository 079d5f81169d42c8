package chart

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"unicode/utf8"

	"gonum.org/v1/plot/vg"

	"nines/cmd/internal/lists"
	"nines/model"
)

// A Quantity is what an axis measures.
type Quantity uint8

const (
	Number     Quantity = iota
	Share               // of a whole, from 0 to 1, in percent
	Time                // in seconds
	Down                // an unavailability, shown as the availability on an axis of nines
	Complement          // of a share, which is shown: near 1 that has too few digits to be placed
)

// An Axis says what is measured along a side of a chart. Log gives equal
// ratios equal space. An axis of nines always does so with what is missing: it
// is linear in -log10 U, U being the unavailability, so from 90 % to 99 % it is
// as far as from 99.9 % to 99.99 %; PerYear says beside it what that means in
// time a year.
type Axis struct {
	Label   string
	Of      Quantity
	Log     bool
	PerYear bool
	Whole   bool // only whole numbers make sense
}

// place maps a value to its coordinate, or to NaN if it has none: 0 on a log scale, 100 % on a scale of nines.
func (a *Axis) place(x float64) float64 {
	switch {
	case a.Of == Down:
		x = -math.Log10(x) + 0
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
func emptySpan() span { return span{math.Inf(1), math.Inf(-1)} }

// include widens the span to a value, and to its interval if it has one.
func (s *span) include(a *Axis, x, low, high float64) {
	for i, x := range []float64{x, low, high} {
		if x = a.place(x); !math.IsNaN(x) && (i == 0 || low < high) {
			s.low, s.high = min(s.low, x), max(s.high, x)
		}
	}
}

// padded leaves some room at both ends, and does not let the span be empty.
func (s span) padded(share float64) span {
	if s.low > s.high {
		return span{0, 1}
	}
	room := cmp.Or(share*(s.high-s.low), max(math.Abs(s.high)*0.05, 1e-3))
	return span{s.low - room, s.high + room}
}

// ticks marks round values of the axis within s, about as many as wanted with
// a label, and says in which unit the labels are, "" for none.
func (a *Axis) ticks(s span, wanted int) (list []tick, unit string) {
	const few = 0.5 // powers of ten: less is labelled in equal steps
	switch near := s.high-s.low < few; {
	case a.Of == Down:
		list = a.ninesTicks(s, wanted)
	case a.Log && near && a.Of == Time:
		list = a.linearTicks(span{math.Pow(10, s.low), math.Pow(10, s.high)}, wanted, duration)
	case a.Log && near:
		list = a.linearTicks(span{math.Pow(10, s.low), math.Pow(10, s.high)}, wanted, short)
	case a.Log && a.Of == Time:
		list = logTimeTicks(s, wanted)
	case a.Log:
		list = decadeTicks(s, wanted)
	case a.Of == Time:
		u := timeUnits[len(timeUnits)-1]
		for _, longer := range slices.Backward(timeUnits) {
			const fewest = 4 // of a unit on an axis that is labelled in it
			if s.high >= fewest*longer.seconds {
				u = longer
			}
		}
		list, unit = stepTicks(s, wanted, u.seconds, u.steps, ""), u.plural
	case a.Of == Share:
		list = stepTicks(s, wanted, 0.01, nil, " %")
	case a.Of == Complement:
		list = a.linearTicks(span{-s.high, -s.low}, wanted, oneMinus)
	case a.Whole:
		list = stepTicks(s, min(wanted, max(1, int(s.high-s.low))), 1, nil, "")
	default:
		list = stepTicks(s, wanted, 1, nil, "")
	}
	slices.SortFunc(list, func(s, t tick) int { return cmp.Compare(s.Value, t.Value) })
	return list, unit
}

// thinLabels removes the labels that would touch others on an axis of some length. The shortest stay, as they are the
// roundest; room gives the space that a label takes.
func thinLabels(list []tick, s span, length vg.Length, room func(label string) vg.Length) {
	at := func(i int) vg.Length { return length * vg.Length((list[i].Value-s.low)/(s.high-s.low)) }
	order := lists.Indexes(len(list))
	slices.SortStableFunc(order, func(i, j int) int {
		return cmp.Compare(utf8.RuneCountInString(list[i].Label), utf8.RuneCountInString(list[j].Label))
	})
	var kept []int
	for _, i := range order {
		touches := func(j int) bool {
			return math.Abs(float64(at(i)-at(j))) < float64(room(list[i].Label)+room(list[j].Label))/2
		}
		if list[i].Label != "" && slices.ContainsFunc(kept, touches) {
			list[i].Label = ""
		} else if list[i].Label != "" {
			kept = append(kept, i)
		}
	}
}

// Labels of X are across: the room for each, and what one takes.
const labelRoom = 70

func labelWidth(label string) vg.Length { return Type{labelSize, false, nil}.Width(label) + gap }

// within keeps the ticks of s, rounding errors allowed for.
func within(s span, list []tick) []tick {
	slack := 1e-9 * (s.high - s.low)
	return slices.DeleteFunc(list, func(t tick) bool { return t.Value < s.low-slack || t.Value > s.high+slack })
}

// niceStep returns the least of 1, 2 and 5 times a power of ten that divides a
// length into so many pieces at most, and how many decimals it has.
func niceStep(length float64, pieces int) (step float64, decimals int) {
	least := length / float64(pieces)
	for power := int(math.Floor(math.Log10(least))); ; power++ {
		for _, m := range []float64{1, 2, 5} {
			if step = m * math.Pow10(power); step >= least*(1-1e-9) {
				return step, max(0, -power)
			}
		}
	}
}

// multiples of step within s.
func multiples(s span, step float64) []float64 {
	var list []float64
	for i := math.Ceil(s.low/step - 1e-9); i*step <= s.high+1e-9*step; i++ {
		list = append(list, i*step)
	}
	return list
}

// stepTicks marks multiples of a round number of units. The step is the first of known that is long enough, or else
// niceStep.
func stepTicks(s span, wanted int, unit float64, known []float64, name string) []tick {
	s = span{s.low / unit, s.high / unit}
	step, decimals := niceStep(s.high-s.low, wanted)
	if i := slices.IndexFunc(known, func(k float64) bool { return (s.high-s.low)/k <= float64(wanted) }); i >= 0 {
		step, decimals = known[i], 0
	}
	return lists.Map(multiples(s, step), func(x float64) tick { return tick{Value: x * unit, Label: fixedPoint(x, decimals) + name} })
}

// linearTicks marks equally spaced values, whatever the scale of the axis.
func (a *Axis) linearTicks(values span, wanted int, label func(float64) string) []tick {
	step, _ := niceStep(values.high-values.low, wanted)
	var list []tick
	for _, x := range multiples(values, step) {
		if at := a.place(x); !math.IsNaN(at) {
			list = append(list, tick{Value: at, Label: label(x)})
		}
	}
	return list
}

// decadeTicks marks powers of ten, and twice and five times them where there are
// few; s is in logarithms.
func decadeTicks(s span, wanted int) []tick {
	every := int(math.Ceil((s.high - s.low) / float64(wanted)))
	var list []tick
	for e := int(math.Floor(s.low)); e <= int(math.Ceil(s.high)); e++ {
		for m := 1.0; m <= 9; m++ {
			t := tick{Value: float64(e) + math.Log10(m)}
			if m == 1 && e%every == 0 || (m == 2 || m == 5) && s.high-s.low < 2.5 {
				t.Label = short(m * math.Pow10(e))
			}
			list = append(list, t)
		}
	}
	return within(s, list)
}

// ninesTicks marks whole nines where there are several within s. Closer up it marks
// what is missing in steps of 1, 2, 5, and closer still in equal steps.
func (a *Axis) ninesTicks(s span, wanted int) []tick {
	whole := math.Floor(s.high) - math.Ceil(s.low) + 1
	every := max(1, int(math.Ceil(whole/float64(wanted))))
	for _, mantissas := range [][]float64{{1}, {1, 2, 5}, {1, 2, 3, 4, 5, 6, 7, 8, 9}} {
		var list []tick
		for n := int(math.Floor(s.low)); n <= int(math.Ceil(s.high)); n++ {
			for _, m := range mantissas {
				if len(mantissas) > 1 || n%every == 0 {
					list = append(list, tick{Value: float64(n) - math.Log10(m) + 0, Label: availability(m * math.Pow10(-n))})
				}
			}
		}
		if list = within(s, list); whole >= 3 || len(list) >= 3 && len(list) <= wanted+2 {
			return list
		}
	}
	return a.linearTicks(span{math.Pow(10, -s.high), min(math.Pow(10, -s.low), 1)}, wanted, oneMinus)
}

// availability writes 1 - u for a round u. Past nine nines it counts them.
func availability(u float64) string {
	if n := -math.Log10(u); u > 0 && n > maxNinesWritten+1e-9 && math.Abs(n-math.Round(n)) < 1e-9 {
		return fmt.Sprintf("%.0f nines", n)
	}
	return oneMinus(u)
}

// maxNinesWritten is how many nines are written out.
const maxNinesWritten = 9

// oneMinus writes 1 - u for a round u, with all its digits: "99.95 %".
func oneMinus(u float64) string {
	if u > 0 && -math.Log10(u) > maxNinesWritten+1e-9 {
		return "1 - " + short(u)
	}
	const digits = 1e12 // after the point, all of a round one
	return strconv.FormatFloat(math.Round(max(100-100*u, 0)*digits)/digits, 'f', -1, 64) + " %"
}

// perYear writes what a label on an axis of nines means in downtime a year.
func perYear(t tick) string { return duration(math.Pow(10, -t.Value)*model.Year) + "/y" }
