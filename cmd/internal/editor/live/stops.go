package live

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"

	"nines/dsl"
	"nines/dsl/syntax"
)

// A literal is a number in a quantity.
type literal struct {
	syntax.Span
	value          float64 // in seconds for a duration, and otherwise in the unit that it is written in
	kind           literalKind
	whole          float64 // the value that means 100 % in a share
	prefix, suffix string  // stand around the digits, such as "$" and "%"; the suffix of a duration is not used
	period         string  // "/w" in a rate
	operations     string  // " / 2" in "25m / 2"
}

type literalKind int

const (
	amountKind literalKind = iota
	durationKind
	shareKind
	ninesKind
)

// stopsOf returns the positions of the slider for an input of the model text, and the index of the current one. The
// slider moves the first number of the input through round values. The others, such as the bounds of a range or the
// percentiles of a distribution, keep their proportion to it.
func stopsOf(in syntax.Input, text []byte) (stops []Stop, at int) {
	literals := literalsIn(in.Value, text)
	if literals == nil {
		return nil, 0
	}
	lead := literals[0]
	values := lead.roundValues()
	if isCount(in) {
		values = counts(lead.value)
	}
	isLeadsValue := func(x float64) bool { return math.Abs(x-lead.value) <= 1e-13*lead.value }
	values = append(slices.DeleteFunc(values, isLeadsValue), lead.value)
	slices.Sort(values)
	for _, x := range values {
		if x == lead.value {
			at = len(stops)
			stops = append(stops, Stop{
				Number: x,
				Value:  sourceOf(lead.Span, text) + lead.period + lead.operations,
				Text:   sourceOf(in.Value.Extent(), text),
			})
		} else if moved, ok := move(in.Value.Extent(), literals, x, text); ok {
			stops = append(stops, Stop{Number: x, Value: lead.write(x) + lead.period + lead.operations, Text: moved})
		}
	}
	return stops, at
}

// move returns the text of the quantity at span, with its first literal set to x and the others scaled along. It
// reports false if they cannot follow, as to a share of 100 %.
func move(span syntax.Span, literals []literal, x float64, text []byte) (string, bool) {
	lead := literals[0]
	factor := lead.size(x) / lead.size(lead.value)
	if len(literals) > 1 && !(factor > 0 && factor < math.MaxFloat64) {
		return "", false
	}
	var moved strings.Builder
	done := span.Pos.Offset
	for i, l := range literals {
		moved.Write(text[done:l.Pos.Offset])
		if i == 0 {
			moved.WriteString(l.write(x))
		} else {
			moved.WriteString(l.write(l.scaled(factor, l.size(l.value) >= lead.size(lead.value))))
		}
		done = l.EndPos.Offset
	}
	moved.Write(text[done:span.EndPos.Offset])
	return moved.String(), true
}

// literalsIn returns the numbers that scale q, in source order. It returns nil if there are none, as in a time of day.
func literalsIn(q syntax.Quantity, text []byte) (list []literal) {
	switch q := q.(type) {
	case *syntax.Number:
		if l, ok := newLiteral(q, text); ok {
			return []literal{l}
		}
	case *syntax.ParenQuantity:
		return literalsIn(q.X, text)
	case *syntax.Inspections:
		return literalsIn(q.Every, text)
	case *syntax.Per:
		list = literalsIn(q.X, text)
		for i := range list {
			list[i].period = "/" + q.Count + q.Unit.Text
			if list[i].whole == 1 { // 0.5/y is no share
				list[i].kind = amountKind
			}
		}
	case *syntax.Binary:
		if q.Y.Extent() == q.Extent() { // the parser has turned a rate into a period, or the reverse
			return literalsIn(q.Y, text)
		}
		if q.Op == "*" || q.Op == "/" { // as a fix writes them: 25m / 2
			list = literalsIn(q.X, text)
			for i := range list {
				list[i].operations += " " + q.Op + " " + sourceOf(q.Y.Extent(), text)
			}
		}
	case *syntax.Law:
		for _, arg := range q.Args { // Shapes and weights have no unit, and stay.
			times := literalsIn(arg.Value, text)
			list = append(list, slices.DeleteFunc(times, func(l literal) bool { return l.kind != durationKind })...)
		}
	case *syntax.Guess:
		for _, part := range []syntax.Quantity{q.X, q.Range.Low, q.Range.High} {
			found := literalsIn(part, text)
			if part != nil && found == nil {
				return nil // The value would leave its range.
			}
			list = append(list, found...)
		}
		if _, isNumber := q.Range.High.(*syntax.Number); isNumber && list[len(list)-1].isBareAmount() {
			for i := range list { // 0.5 (0.2 to 3) is no share
				list[i].kind = amountKind
			}
		}
	}
	if len(list) == 0 {
		return nil
	}
	return list
}

// newLiteral reads n. It reports false if n is too extreme for a slider, or is not in the text, like the 2 of "twice".
func newLiteral(n *syntax.Number, text []byte) (l literal, ok bool) {
	source := sourceOf(n.Span, text)
	start := strings.IndexAny(source, "0123456789")
	isInText := n.Written != "" || strings.Join(strings.Fields(source), "") == strings.ReplaceAll(n.Text, " ", "")
	if start < 0 || !isInText {
		return l, false
	}
	term := n.Terms()[0]
	l = literal{Span: n.Span, prefix: source[:start]}
	if l.suffix, ok = strings.CutPrefix(source[start:], term.Digits); !ok { // the digits are grouped, or have a scale
		l.suffix = strings.TrimPrefix(n.Text, term.Digits)
	}
	l.value, _ = strconv.ParseFloat(term.Digits, 64)
	switch seconds, err := dsl.Duration(n.Text); {
	case err == nil:
		l.kind, l.value = durationKind, seconds
	case term.Unit == "nines":
		l.kind = ninesKind
	case term.Unit == "%" && l.value <= 100:
		l.kind, l.whole = shareKind, 100
	case term.Unit == "" && l.value < 1:
		l.kind, l.whole = shareKind, 1
	}
	const smallest, largest = 1e-15, 1e15
	return l, l.value == 0 || l.value >= smallest && l.value <= largest
}

func (l literal) isBareAmount() bool { return l.kind == amountKind && l.suffix == "" }

func sourceOf(span syntax.Span, text []byte) string {
	return string(text[span.Pos.Offset:span.EndPos.Offset])
}

// isCount reports whether an input is a whole number without a unit, in a param or in a place that needs one.
func isCount(in syntax.Input) bool {
	_, isParam := in.Statement.(*syntax.Param)
	n, isNumber := in.Value.(*syntax.Number)
	if !isNumber || !in.IsCount && !isParam {
		return false
	}
	_, err := strconv.Atoi(n.Text)
	return err == nil
}

// counts returns the whole numbers that a slider offers for an input with the value x.
func counts(x float64) (values []float64) {
	const single = 20 // up to here, every count is offered
	for n := 1.0; n <= min(max(10, 2*x), single); n++ {
		values = append(values, n)
	}
	if 2*x > single {
		values = append(values, roundNumbers(single+1, 2*x)...)
	}
	return values
}

// timeUnits are the units in which a slider writes durations, in seconds.
var timeUnits = []struct {
	name string
	size float64
}{{"ms", 1e-3}, {"s", 1}, {"m", 60}, {"h", 3600}, {"d", 86400}, {"y", 365 * 86400}}

// roundValues returns round values from a tenth of l to ten times l. For a share above a half, it is the distance to
// 100 % that varies in this way.
func (l literal) roundValues() (values []float64) {
	around := func(x float64) []float64 { return roundNumbers(x/10, x*10) }
	switch l.kind {
	case durationKind:
		x := cmp.Or(l.value, 10)
		for i, unit := range timeUnits {
			for _, n := range around(x / unit.size) {
				if (n >= 1 || i == 0) && unitOf(n*unit.size) == i {
					values = append(values, n*unit.size)
				}
			}
		}
	case ninesKind:
		for n := max(1, math.Ceil(l.value)-2); n <= min(l.value+2, maxNines); n += 0.5 {
			values = append(values, n)
		}
	case shareKind:
		if l.value <= l.whole/2 {
			return slices.DeleteFunc(around(cmp.Or(l.value, l.whole/100)), func(x float64) bool { return x > l.whole })
		}
		for _, rest := range around(cmp.Or(l.whole-l.value, l.whole/100)) {
			if rest < l.whole && rest >= l.whole*math.Pow10(-maxNines) {
				values = append(values, l.whole-rest)
			}
		}
	default:
		return around(cmp.Or(l.value, 1))
	}
	return values
}

// maxNines limits a share, so that the digits of a float64 suffice for it.
const maxNines = 12

// roundNumbers returns ten round numbers for each power of ten from low to high.
func roundNumbers(low, high float64) (list []float64) {
	const slack = 1.001 // keeps the ends despite rounding errors
	for e := int(math.Floor(math.Log10(low))); math.Pow10(e) <= high*slack; e++ {
		for _, n := range []float64{1, 1.2, 1.5, 2, 2.5, 3, 4, 5, 6, 8} {
			if x := n * math.Pow10(e); x*slack >= low && x <= high*slack {
				list = append(list, x)
			}
		}
	}
	return list
}

// unitOf returns the index in timeUnits of the largest unit that fits into a duration, or else 0.
func unitOf(seconds float64) (i int) {
	for i+1 < len(timeUnits) && timeUnits[i+1].size <= seconds {
		i++
	}
	return i
}

// size maps a value of l to the scale on which proportions are kept. For a share these are its odds, which keeps a
// range between 0 and 100 %.
func (l literal) size(x float64) float64 {
	switch l.kind {
	case shareKind:
		return x / (l.whole - x)
	case ninesKind:
		return math.Pow(10, x) - 1
	}
	return x
}

// scaled returns the value of l with its size multiplied by factor. It rounds up or else down, so that a range can
// be rounded away from its value.
func (l literal) scaled(factor float64, up bool) float64 {
	size := l.size(l.value) * factor
	switch l.kind {
	case durationKind:
		unit := timeUnits[unitOf(size)].size
		return rounded(size/unit, up) * unit
	case ninesKind:
		return rounded(math.Log10(size+1), up)
	case shareKind:
		if size > 1 {
			return l.whole - rounded(l.whole/(1+size), !up)
		}
		return rounded(l.whole*size/(1+size), up)
	}
	return rounded(size, up)
}

// rounded rounds x up or down to three significant digits.
func rounded(x float64, up bool) float64 {
	if x == 0 {
		return 0
	}
	const noise = 1e-6 // the rounding errors of x, in units of the last digit
	digit := math.Pow10(int(math.Floor(math.Log10(x))) - 2)
	if up {
		return math.Ceil(x/digit-noise) * digit
	}
	return math.Floor(x/digit+noise) * digit
}

// write returns the text of l with the value x.
func (l literal) write(x float64) string {
	if l.kind == durationKind {
		unit := timeUnits[unitOf(x)]
		x /= unit.size
		l.suffix = unit.name
	}
	digits := strconv.FormatFloat(x, 'g', 15, 64) // 15 digits hide the rounding errors
	return l.prefix + strings.Replace(digits, "e-0", "e-", 1) + l.suffix
}
