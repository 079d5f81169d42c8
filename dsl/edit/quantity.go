package edit

import (
	"fmt"
	"math/big"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"nines/dsl/syntax"
	"nines/model"
)

// A factor is a number that a quantity is multiplied by.
type factor struct {
	by      *big.Rat
	written string // as it is appended to an expression
}

var (
	half   = factor{by: big.NewRat(1, 2), written: " / 2"}
	double = factor{by: big.NewRat(2, 1), written: " * 2"}
)

// scaled returns the edits that multiply some times or shares by a factor. It skips those that are nil. The result is
// nil if one of them is a detector or a distribution that is read from a file.
func (t *Text) scaled(f factor, times ...syntax.Quantity) []model.Edit {
	var edits []model.Edit
	for _, q := range times {
		switch q := q.(type) {
		case nil:
		case *syntax.Inspections: // periodic tests, with an interval and a first time
			edits = append(edits, t.scaled(f, q.Every, q.From)...)
		case *syntax.Law: // a probability distribution
			for i, a := range q.Args {
				if a.File != nil {
					return nil // the durations come from a file
				}
				if isTimeArgument(q, i) {
					edits = append(edits, t.scaled(f, a.Value)...)
				}
			}
		default:
			if t.isDetector(q) { // a detector has no single time to change
				return nil
			}
			edits = append(edits, model.Edit{At: q.Extent().ModelPos(), Text: t.product(q, f)})
		}
	}
	return edits
}

// isTimeArgument reports whether the argument with index i of a distribution is a time.
func isTimeArgument(distribution *syntax.Law, i int) bool {
	if label := distribution.Args[i].Label; label != nil {
		return !slices.Contains(shapes, label.Text)
	}
	isStageCount := i == 0 && distribution.Name.Text == "erlang"
	return !isStageCount
}

// shapes are the parameters of distributions that are not times.
var shapes = []string{"shape", "cv", "sigma"}

// literal matches a duration with one unit, or a percentage, such as "1.5h" or "2%". Its groups are the number and the
// unit.
var literal = regexp.MustCompile(`^(\d+(?:\.\d+)?)([a-z]+|%)$`)

// product returns the text of q times a factor. It simplifies literals, so that half of 1h is 30m.
// If the product is not a percentage or a whole number of a unit, it appends the factor instead, as in "mttr / 2".
func (t *Text) product(q syntax.Quantity, f factor) string {
	text := t.text(q)
	if m := literal.FindStringSubmatch(text); m != nil {
		number, unit := m[1], m[2]
		value, _ := new(big.Rat).SetString(number)
		value.Mul(value, f.by)
		if value.IsInt() {
			return value.RatString() + unit
		}
		if unit == "%" {
			digits, _ := value.FloatPrec() // the decimal places that show it exactly
			return value.FloatString(digits) + unit
		}
		// A value below 1 may be a whole number of the next smaller unit.
		if smaller, ratio := smallerUnit(unit); smaller != "" && value.Cmp(big.NewRat(1, 1)) < 0 {
			value.Mul(value, ratio)
			if value.IsInt() {
				return value.RatString() + smaller
			}
		}
	}
	if b, ok := q.(*syntax.Binary); ok && (b.Op == "+" || b.Op == "-") {
		text = "(" + text + ")"
	}
	return text + f.written
}

// smallerUnit returns the next smaller unit of time, and how many of these make up the given unit. It returns "" if there
// is none.
func smallerUnit(unit string) (smaller string, ratio *big.Rat) {
	list := []string{"ms", "s", "m", "h", "d", "w"}
	// worth returns the exact size of a unit.
	worth := func(name string) *big.Rat {
		i := slices.IndexFunc(syntax.Units, func(u syntax.Unit) bool { return u.Name == name })
		return syntax.Units[i].Worth()
	}
	i := slices.Index(list, unit)
	if i <= 0 {
		return "", nil
	}
	return list[i-1], new(big.Rat).Quo(worth(unit), worth(list[i-1]))
}

// badShareSource returns the quantities to edit in order to change bad, the share of deploys that are bad. If that
// share is a param that is used for nothing else, they are the param's value and range. Otherwise the result is the
// share itself.
func (t *Text) badShareSource(bad syntax.Quantity) []syntax.Quantity {
	ref, ok := bad.(*syntax.Name)
	if !ok {
		return []syntax.Quantity{bad}
	}
	name, _ := t.index().At(ref.Pos.Filename, ref.Pos.Line, ref.Pos.Column)
	if name == nil {
		return []syntax.Quantity{bad}
	}
	// The first place of a name is its declaration. A param that Options.Set overrides cannot be changed there.
	p, isParam := t.at[startOf(name.Places[0])].(*syntax.Param)
	_, overridden := t.opts.Set[name.Full]
	if !isParam || overridden {
		return []syntax.Quantity{bad}
	}
	// Every other occurrence must be a share of bad deploys, not a scenario's setting or part of another quantity.
	for _, place := range name.Places[1:] {
		if !t.bad[startOf(place)] {
			return []syntax.Quantity{bad}
		}
	}
	if p.Range == nil {
		return t.badShareSource(p.Value) // the value may name another param
	}
	return []syntax.Quantity{p.Value, p.Range.Low, p.Range.High}
}

// addToCount returns the edit that increases the count n by the given amount, or nil if n is nil. An integer is
// replaced by the sum. Any other expression becomes, for example, "ceil(EXPRESSION + 1)".
func (t *Text) addToCount(n syntax.Count, by int) []model.Edit {
	if n == nil {
		return nil
	}
	text := t.text(n)
	if i, err := strconv.Atoi(text); err == nil {
		text = strconv.Itoa(i + by)
	} else {
		// The count is an expression. Rounding up makes sure that the sum is a whole number.
		text = fmt.Sprintf("ceil(%s + %d)", strings.TrimSpace(text), by)
	}
	return []model.Edit{{At: n.Extent().ModelPos(), Text: text}}
}

// isDetector reports whether a time is the name of a detector, as in `detect hb`.
func (t *Text) isDetector(q syntax.Quantity) bool {
	ref, ok := q.(*syntax.Name)
	if !ok {
		return false
	}
	name, _ := t.index().At(ref.Pos.Filename, ref.Pos.Line, ref.Pos.Column)
	return name != nil && name.Kind == "detector"
}

// halfAsOften returns the edits that double the period of a maintenance. If the text gives the period as a rate or by
// a date, the edits write it with `every`, so `1/w` becomes `every 2w`.
func (t *Text) halfAsOften(m *syntax.Maintenance) []model.Edit {
	at := m.Every.Extent()
	if m.On != nil && at == m.On.Span { // the date implies the period, as in `maintenance sun 02:00`
		if m.On.Daily {
			return insert(at.Pos, "every 2d ")
		}
		return insert(at.Pos, "every 2w ")
	}
	// The parser turns a rate such as `3/y` into the period 1 / (3/y), and gives the whole quotient the source span of
	// its divisor.
	inverse, isBinary := m.Every.(*syntax.Binary)
	writtenAsRate := isBinary && inverse.Y.Extent() == at
	if !writtenAsRate {
		return t.scaled(double, m.Every)
	}
	period := "2 / (" + t.text(inverse) + ")" // the source text is the rate, so this gives `2 / (3/y)`
	// A rate of one per unit has a simpler form: `1/w` becomes `every 2w`.
	if rate, ok := inverse.Y.(*syntax.Per); ok && rate.Count == "" && t.text(rate.X) == "1" {
		period = "2" + rate.Unit.Text
	}
	return []model.Edit{{At: at.ModelPos(), Text: "every " + period}}
}

// halveFailedFailovers returns the edits that halve the share of the failovers of a standby that fail. The text gives
// that share after `fails`, or its complement after `succeeds`. The result is nil if it gives neither.
func (t *Text) halveFailedFailovers(s *syntax.Standby) []model.Edit {
	for _, clause := range s.Clauses {
		if clause.Share != nil {
			return t.scaled(half, clause.Share)
		}
	}
	if s.Succeeds == nil {
		return nil
	}
	// Move the share that succeeds halfway to 100%.
	old := t.text(s.Succeeds)
	text := "(100% + " + old + ") / 2"
	if m := literal.FindStringSubmatch(old); m != nil && m[2] == "%" {
		percent, _ := new(big.Rat).SetString(m[1])
		percent.Add(percent, big.NewRat(100, 1))
		percent.Mul(percent, half.by)
		digits, _ := percent.FloatPrec()
		text = percent.FloatString(digits) + "%"
	}
	return []model.Edit{{At: s.Succeeds.Extent().ModelPos(), Text: text}}
}
