package quantity

import "nines/model"

// Marks that tell a reader how a value was obtained. An unmarked value is correct to the digits printed.
const (
	ApproxSign    = "≈"
	SimulatedSign = "±"
)

// Approx marks a text as approximate.
func Approx(text string) string { return ApproxSign + " " + text }

// A Form is the shape in which a value is written. Code that depends on the shape asks FormOf, and never looks at the text.
type Form uint8

const (
	Missing    Form = iota // the value is infinite or not a number, and is not written
	Plain                  // correct to the digits printed
	Rounded                // approximate, as in "≈ 13"
	Range                  // approximate, as in "≈ 35.1 – 35.6 m"
	UpperBound             // calculated, as in "< 3 h"
	LowerBound             // calculated, as in "> 3 h"
	Simulated              // with its confidence interval, or one end of it
)

// IsApproximate reports whether a value of this form carries ApproxSign.
func (f Form) IsApproximate() bool { return f == Rounded || f == Range }

// IsBound reports whether only one calculated bound is written.
func (f Form) IsBound() bool { return f == UpperBound || f == LowerBound }

// written is the text of a value together with its form.
type written struct {
	text string
	form Form
}

// FormOf returns the form in which Shown writes v.
func FormOf(v model.Value) Form {
	if !Finite(v.Value) {
		return Missing
	}
	return inTables.write(v).form
}

// Shown writes a value with the mark of its method.
func Shown(v model.Value) string { return inTables.write(v).text }

func (n notation) write(v model.Value) written {
	switch {
	case v.Method == model.Simulated:
		return written{n.number(v), Simulated}
	case v.Method != model.Approximate:
		return written{n.number(v), Plain}
	case v.Bounded && (v.Low < v.High || v.Complement.Low < v.Complement.High):
		return between(v, 0, n)
	}
	return written{Approx(n.number(v)), Rounded}
}
