package quantity

import "nines/model"

// Marks that tell a reader how a value was obtained. An unmarked value is exact or quiet.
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
	Quiet                  // one number with a small error, which the header of the output states
	Rounded                // approximate, as in "≈ 13"
	Range                  // approximate, as in "≈ 35.1 – 35.6 min"
	UpperBound             // the solver knows only an upper bound, as in "< 3 h"
	LowerBound             // the solver knows only a lower bound, as in "> 3 h"
	Simulated              // with its confidence interval, or with one bound of that interval
	Unknown                // the bounds are too far apart to tell anything, and the text is "unknown"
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

// A Detail says how much of the uncertainty of a value is written.
type Detail uint8

const (
	Brief Detail = iota // a small error is left out, and a value with a uselessly wide range is unknown
	Full                // every value that is not exact has its range or a mark
)

// FormOf returns the form of the text that [Shown] writes for v. It returns Missing if v is not finite.
func FormOf(v model.Value) Form { return Brief.FormOf(v) }

// Shown formats a value for a table, in the unit of its measure.
func Shown(v model.Value) string { return Brief.Shown(v) }

// InProse is like [Shown], but formats v for a sentence.
func InProse(v model.Value) string { return Brief.InProse(v) }

// FormOf is like the function [FormOf], for the detail d.
func (d Detail) FormOf(v model.Value) Form {
	if !Finite(v.Value) {
		return Missing
	}
	return d.format(v).form
}

// Shown is like the function [Shown], for the detail d.
func (d Detail) Shown(v model.Value) string { return d.format(v).text }

// InProse is like the function [InProse], for the detail d. A sentence has no place for the word "unknown", so a value
// of the form Unknown keeps its range.
func (d Detail) InProse(v model.Value) string {
	if f := d.format(v); f.form != Unknown {
		return f.text
	}
	return formatInFull(v.AsPrinted()).text
}

// Column formats the values of one column of a table. A value that is not finite gets an empty cell.
func (d Detail) Column(values []model.Value) []string {
	cells := make([]string, len(values))
	for i, v := range values {
		if Finite(v.Value) {
			cells[i] = d.Shown(v)
		}
	}
	return cells
}

// format writes v with the detail d, and returns the form that it chose.
func (d Detail) format(v model.Value) formatted {
	v = v.AsPrinted()
	full := formatInFull(v)
	switch {
	case d == Full || full.form == Plain:
		return full
	case isWithin(v, quietError):
		return formatted{text: formatNumber(v, intervalOf(v)), form: Quiet}
	case IsAboutOutages(v.Measure) && isWithin(v, roughError):
		return formatted{text: Approx(formatNumber(v, roughInterval(v))), form: Rounded}
	case isUseless(v):
		return formatted{text: "unknown", form: Unknown}
	case full.form == Simulated && v.Simplified && intervalOf(v).relativeError() <= quietError:
		// The narrow interval would hide the unknown error of the simplified model.
		return formatted{text: Approx(formatNumber(v, roughInterval(v))), form: Rounded}
	case full.form == Rounded && !v.Bounded && intervalOf(v).value > 0:
		return formatted{text: Approx(formatNumber(v, roughInterval(v))), form: Rounded}
	}
	return full
}

// formatInFull writes v with its confidence interval if it is simulated, and with "≈" or its bounds if it is
// approximate.
func formatInFull(v model.Value) formatted {
	// The bounds of a probability near 1 may round to the same float, while the bounds of its complement still differ.
	boundsDiffer := v.Bounded && (v.Low < v.High || v.Complement.Low < v.Complement.High)
	switch {
	case v.Method == model.Simulated && v.Simplified && SideOf(v) == NoSide: // the interval is not its whole error
		return formatted{text: Approx(formatUnmarked(v)), form: Simulated}
	case v.Method == model.Simulated:
		return formatted{text: formatUnmarked(v), form: Simulated}
	case v.Method != model.Approximate:
		return formatted{text: formatUnmarked(v), form: Plain}
	case boundsDiffer:
		const noExtraDigits = 0
		if f := between(v, noExtraDigits); f.form != Plain || !v.Simplified {
			return f
		}
	}
	return formatted{text: Approx(formatUnmarked(v)), form: Rounded}
}
