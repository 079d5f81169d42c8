package quantity

import "nines/model"

// Marks that tell a reader how a value was obtained. An unmarked value is correct to the digits printed.
const (
	ApproxSign    = "≈"
	SimulatedSign = "±"
)

// Approx puts ApproxSign before a text.
func Approx(text string) string { return ApproxSign + " " + text }

// A Form is the shape in which a value is written. Code that depends on the shape calls FormOf, and never inspects the
// text.
type Form uint8

const (
	Missing    Form = iota // the value is infinite or not a number, and is not written
	Plain                  // correct to the digits printed
	Rounded                // approximate, as in "≈ 13"
	Range                  // approximate, as in "≈ 35.1 – 35.6 m"
	UpperBound             // the solver knows only an upper bound, as in "< 3 h"
	LowerBound             // the solver knows only a lower bound, as in "> 3 h"
	Simulated              // with its confidence interval, or with one bound of that interval
)

// IsApproximate reports whether a value of this form carries ApproxSign.
func (f Form) IsApproximate() bool { return f == Rounded || f == Range }

// IsBound reports whether only one calculated bound is written.
func (f Form) IsBound() bool { return f == UpperBound || f == LowerBound }

// formatted is the text of a value together with its form.
type formatted struct {
	text string
	form Form
}

// FormOf returns the form of the text that Shown writes for v, such as a plain number, a rounded number, a range, a
// single bound or a simulated value. It returns Missing if v is not finite.
func FormOf(v model.Value) Form {
	if !Finite(v.Value) {
		return Missing
	}
	return inTables.formatValue(v).form
}

// Shown formats a value for a table, in the unit of its measure. An approximate value gets "≈" or its bounds, and a
// simulated value gets its confidence interval.
func Shown(v model.Value) string { return inTables.formatValue(v).text }

// formatValue implements Shown, and also returns the form that it chose. The notation n says whether times are written
// for a table or for a sentence.
func (n notation) formatValue(v model.Value) formatted {
	// The bounds of a probability near 1 may round to the same float, while the bounds of its complement still differ.
	boundsDiffer := v.Bounded && (v.Low < v.High || v.Complement.Low < v.Complement.High)
	switch {
	case v.Method == model.Simulated:
		return formatted{text: n.formatUnmarked(v), form: Simulated}
	case v.Method != model.Approximate:
		return formatted{text: n.formatUnmarked(v), form: Plain}
	case boundsDiffer:
		const noExtraDigits = 0
		return between(v, noExtraDigits, n)
	}
	return formatted{text: Approx(n.formatUnmarked(v)), form: Rounded}
}
