package syntax

import (
	"cmp"
	"fmt"
	"slices"
)

// Quantity is a value with or without a unit: one of *Number, *Name, *Per,
// *Binary, *Negative, *Call, *Law, *ParenQuantity, *Guess.
//
//	Quantity = Term { ( "+" | "-" ) Term } .
//	Term     = Factor { ( "*" | "/" ) Factor | ( "/" | "per" ) [ digits ] Unit } .
//	Factor   = [ "-" ] ( Number | Name | Call | Law | "(" Quantity ")" ) .
type Quantity interface {
	Node
	quantity()
}

// Time is a Quantity where a time is wanted: a duration, a *Law, or the *Name of
// a param or detector. A *Number here always has a unit.
type Time interface{ Quantity }

// Detection is what notices a hidden failure: a Time, or *Inspections.
type Detection interface{ Quantity }

// Inspections notice what has failed at fixed dates.
//
//	Inspections = "every" Quantity [ "from" Quantity ] .
type Inspections struct {
	Span
	Every Quantity
	From  Quantity // nil: a period after the start
}

// Count is a Quantity where a whole number is wanted: *Number without a unit,
// *Name or *Call.
type Count interface{ Quantity }

// Number is a literal: 4, 99.95%, 1h30m, 3.5 nines, 500 FIT, 200 rps.
//
//	Number = digits [ "%" | [ space ] ( "nines" | "FIT" | "rps" ) | duration unit { digits duration unit } ] .
type Number struct {
	Span
	Text string // as written; a unit that is a word is set off by one space
}

// Term is a part of a Number: the digits and the unit that follows them, "" for
// none.
type Term struct {
	Digits, Unit string
}

// Per is a quantity per so many units of time: 3/y, 4h/y, 20m/30d, (a + b)/d.
type Per struct {
	Span
	X       Quantity
	Count   string // digits; "": one
	Unit    *Name
	Written string // from "/" on, where it is written out, as "per 30 days"; else ""
	Word    *Name  // the unit behind "/" as it is written out, which may be a param; nil: no such word
}

// Guess is a quantity that is not known exactly.
//
//	Guess = Quantity ( Range | ".." Quantity ) .
type Guess struct {
	Span
	X     Quantity // nil: the middle of the range
	Range *Range
}

// Binary is X Op Y with Op one of + - * /.
type Binary struct {
	Span
	Op   string
	X, Y Quantity
}

// Negative is a quantity with its sign changed.
type Negative struct {
	Span
	X Quantity
}

// Call applies a function.
//
//	Call = ( "min" | "max" | "ceil" | "floor" ) "(" Quantity { "," Quantity } ")" .
type Call struct {
	Span
	Func *Name
	Args []Quantity
}

// Law is a distribution of times, its name one of dist.Families.
//
//	Law = name "(" Arg { "," Arg } ")" .
type Law struct {
	Span
	Name *Name
	Args []*Arg
}

// Arg is an argument of a Law: exactly one of Value and File is set.
//
//	Arg = [ label ] Quantity | Quantity ":" Quantity | String .
type Arg struct {
	Span
	Label *Name    // nil: none
	Share Quantity // before the colon; nil: none
	Value Quantity
	File  *String
}

// ParenQuantity is a quantity in parentheses.
type ParenQuantity struct {
	Span
	X Quantity
}

func (*Number) quantity()        {}
func (*Name) quantity()          {}
func (*Per) quantity()           {}
func (*Binary) quantity()        {}
func (*Negative) quantity()      {}
func (*Call) quantity()          {}
func (*Law) quantity()           {}
func (*ParenQuantity) quantity() {}
func (*Inspections) quantity()   {}
func (*Guess) quantity()         {}

// maxOperators limits the operators of one level, and so the depth of the tree.
const maxOperators = 1000

// quantity reads a Quantity.
func (r *reader) quantity() (Quantity, error) {
	q, err := r.binary(1, "a value")
	if err != nil {
		return q, err
	}
	return r.guess(q)
}

// guess reads the range that may follow a quantity.
func (r *reader) guess(q Quantity) (Quantity, error) {
	from := q.Extent().Pos
	switch {
	case r.is(".") && r.after(1).Value == ".":
		r.Next()
		r.Next()
		high, err := r.binary(1, "the upper end of the range")
		at := r.span(from)
		return &Guess{at, nil, &Range{at, q, high}}, err
	case r.is("(") && r.inRange():
		open := r.Next().Pos
		low, err := r.binary(1, "a value")
		if err == nil {
			err = r.expect("to")
		}
		if err != nil {
			return nil, err
		}
		high, err := r.binary(1, "a value")
		if err == nil {
			err = r.expect(")")
		}
		return &Guess{r.span(from), q, &Range{r.span(open), low, high}}, err
	}
	return q, nil
}

// time reads a Time: a quantity, but no number without a unit.
func (r *reader) time() (Time, error) {
	first := *r.Peek()
	q, err := r.binary(1, "a duration such as `30m`")
	n, ok := q.(*Number)
	if err != nil {
		return q, err
	} else if !ok || digits(n.Text) < len(n.Text) {
		return r.guess(q)
	}
	return nil, &mismatch{
		token:   first,
		code:    codeUnit,
		message: fmt.Sprintf("The duration %s has no unit.", quote(first.Value)),
		help:    fmt.Sprintf("Add a unit, such as `%[1]sm` for minutes, `%[1]sh` for hours or `%[1]sd` for days.", shorten(first.Value)),
	}
}

// detection reads a Detection.
func (r *reader) detection() (Detection, error) {
	from := r.Peek().Pos
	if !r.take("every") {
		return r.time()
	}
	x := &Inspections{}
	var err error
	if x.Every, err = r.binary(1, "a duration such as `1y`"); err == nil && r.take("from") {
		x.From, err = r.binary(1, "a duration such as `6mo`")
	}
	x.Span = r.span(from)
	return x, err
}

// binary reads a quantity by precedence climbing: operands joined by operators
// that bind at least so.
func (r *reader) binary(least int, want string) (Quantity, error) {
	from := r.Peek().Pos
	negative := r.take("-")
	x, err := r.primary(want)
	if negative {
		x = &Negative{r.span(from), x}
	}
	for n := 0; err == nil; n++ {
		op := *r.Peek()
		p := level(op.Value)
		if r.per() {
			p = level("/")
		}
		if p < least || p == 0 {
			break
		}
		if n == maxOperators {
			e := problem(extent(op), codeLength, "This expression has more than %d operators.", maxOperators)
			e.Help = "Split it into several params."
			return nil, e
		}
		r.Next()
		divides := op.Value == "/" || op.Value == "per"
		if unit := cmp.Or(r.unit(), writtenOut(r.word())); divides && unit != "" && (r.after(1).Value != "(" || r.ranged()) {
			word, _ := r.name()
			per := &Per{Span: r.span(from), X: x, Unit: &Name{word.Span, unit}}
			if op.Value == "per" {
				per.Written = " per " + word.Text
			} else if unit != word.Text {
				per.Written, per.Word = "/"+word.Text, word
			}
			x = per
			continue
		}
		var y Quantity
		y, err = r.binary(p+1, "a value")
		if n, literal := y.(*Number); literal && divides {
			if terms := n.Terms(); len(terms) == 1 && isDuration(terms[0].Unit) {
				per := &Per{Span: r.span(from), X: x, Count: terms[0].Digits, Unit: &Name{n.Span, terms[0].Unit}}
				if op.Value == "per" {
					per.Written = " per " + n.Text
				} else if n.Text != terms[0].Digits+terms[0].Unit {
					per.Written = "/" + n.Text
				}
				x = per
				continue
			}
		}
		x = &Binary{r.span(from), op.Value, x, y}
	}
	return x, err
}

// unit returns the next word if it is a unit of time, else "".
func (r *reader) unit() string {
	if isDuration(r.word()) {
		return r.word()
	}
	return ""
}

// per reports whether "per" comes next with a period behind it.
func (r *reader) per() bool {
	next := r.after(1)
	return r.is("per") && (next.Type == numberToken || isDuration(next.Value) || writtenOut(next.Value) != "")
}

// ranged reports whether a Range follows the next word, and no arguments.
func (r *reader) ranged() bool {
	here := r.MakeCheckpoint()
	defer r.LoadCheckpoint(here)
	r.Next()
	return r.inRange()
}

// inRange reports whether the next bracket is that of a Range.
func (r *reader) inRange() bool {
	here := r.MakeCheckpoint()
	defer r.LoadCheckpoint(here)
	depth := 0
	for range maxOperators {
		switch t := r.Next(); {
		case t.Value == "(":
			depth++
		case t.Value == ")":
			depth--
		case t.Value == "to" && depth == 1:
			return true
		}
		if depth == 0 {
			return false
		}
	}
	return false
}

// level returns how tightly an operator binds, 0 for what is none.
func level(op string) int {
	switch op {
	case "+", "-":
		return 1
	case "*", "/":
		return 2
	}
	return 0
}

// primary reads an operand without its sign.
func (r *reader) primary(want string) (Quantity, error) {
	t := *r.Peek()
	call := t.Type == nameToken && r.after(1).Value == "(" && !r.ranged()
	switch {
	case t.Type == numberToken:
		r.Next()
		text := t.Value
		if n := digits(text); n == len(text) && isWordUnit(r.word()) {
			text += " " + r.Next().Value
		} else if next := r.after(1).Value; n == len(text) && !r.unitless && writtenOut(r.word()) != "" && !slices.Contains([]string{"=", "[", "."}, next) && (next != "(" || r.ranged()) {
			text += " " + r.Next().Value
		} else if isWordUnit(text[n:]) {
			text = text[:n] + " " + text[n:]
		}
		return &Number{r.span(t.Pos), text}, nil
	case t.Value == "(":
		x, err := bracketed(r, ")", r.quantity)
		return &ParenQuantity{r.span(t.Pos), x}, err
	case call && isFunction(t.Value):
		return r.call()
	case call && isLaw(t.Value):
		name, _ := r.name()
		args, err := list(r, r.arg)
		return &Law{r.span(name.Pos), name, args}, err
	}
	if err := r.notKeyword(aValue(want)); err != nil {
		return nil, err
	}
	if r.word() == "" {
		return nil, r.mismatch(aValue(want))
	}
	if call {
		e := problem(extent(t), codeForm, "%s is not a known function or distribution.", quote(t.Value))
		e.Help = "Use a function such as `min` or `ceil`, or a distribution such as `weibull(shape 2, mean 5y)`."
		e.suggestSpelling(t, slices.Concat(functions, laws))
		return nil, e
	}
	return r.name()
}

// count reads a Count.
func (r *reader) count() (Count, error) {
	want := aValue("a whole number or a param")
	t := *r.Peek()
	var x Count
	var err error
	switch {
	case t.Type == numberToken && digits(t.Value) == len(t.Value):
		r.Next()
		x = &Number{extent(t), t.Value}
	case t.Type == nameToken && r.after(1).Value == "(" && isFunction(t.Value):
		x, err = r.call()
	case t.Type == nameToken:
		if err = r.notKeyword(want); err == nil {
			x, err = r.name()
		}
	default:
		err = r.mismatch(want)
	}
	if err == nil && level(r.Peek().Value) > 0 {
		err = &mismatch{
			token:   *r.Peek(),
			message: "Arithmetic is not allowed directly in a count or an index.",
			help:    "Calculate the number in a param, as in `param total = n + 1`, and use that name here.",
		}
	}
	return x, err
}

// call reads a Call.
func (r *reader) call() (Quantity, error) {
	f, _ := r.name()
	args, err := list(r, r.quantity)
	return &Call{r.span(f.Pos), f, args}, err
}

// arg reads an Arg.
func (r *reader) arg() (*Arg, error) {
	a := &Arg{}
	t := *r.Peek()
	var err error
	switch next := r.after(1); {
	case t.Type == stringToken:
		r.Next()
		a.File = &String{extent(t), t.Value}
	case isLabel(t.Value) && (next.Type == numberToken || next.Type == nameToken || next.Value == "("):
		a.Label, _ = r.name()
		a.Value, err = r.quantity()
	default:
		a.Value, err = r.quantity()
		if err == nil && r.take(":") {
			a.Share = a.Value
			a.Value, err = r.quantity()
		}
	}
	a.Span = r.span(t.Pos)
	return a, err
}
