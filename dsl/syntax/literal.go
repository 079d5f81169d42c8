package syntax

import (
	"cmp"
	"strings"

	"github.com/alecthomas/participle/v2/lexer"
)

// number reads a numeric literal. Its digits can be grouped, as in "100_000h" or "100,000h", and its unit can be a
// separate word, as in "200 rps", "30 days" or "8000 h". It can also have a currency sign, a scale or a noun, as in
// "$40k", "2 million hours" and "30% of requests".
func (r *reader) number() *Number {
	from := r.Peek().Pos
	before := r.previous()
	sign := "" // a currency sign, which has no effect on the value
	if isCurrencySign(*r.Peek()) {
		before = *r.Next()
		sign = before.Value
	}
	digits := r.Next().Value
	for r.atDigitGroup(digits, before) {
		r.Next() // the comma
		digits += "," + r.Next().Value
	}
	lit := literal{typed: digits, plain: strings.ReplaceAll(withoutUnderscores(digits), ",", "")}
	lit = r.withScale(lit)
	lit = r.withUnit(lit)
	typed := sign + lit.typed + r.noun(lit.plain)
	n := &Number{Span: r.span(from), Text: lit.plain}
	if typed != lit.plain {
		n.Written = typed
	}
	return n
}

// A literal is the text of a number in two forms.
type literal struct {
	typed string // as the user wrote it, such as "2,500 tps"
	plain string // in standard notation, such as "2500 rps"
}

// withUnit reads the unit that follows a number as a separate word, as in "30 days", and returns lit with that unit.
// Without such a word it returns lit unchanged. If lit already has a unit, withUnit reads nothing, but it turns
// "200rps" into "200 rps".
func (r *reader) withUnit(lit literal) literal {
	unitStart := decimalLength(lit.plain)
	if attached := lit.plain[unitStart:]; attached != "" {
		if isWordUnit(attached) { // "200rps" becomes "200 rps"
			lit.plain = lit.plain[:unitStart] + " " + attached
			lit.typed = strings.TrimSuffix(lit.typed, attached) + " " + attached
		}
		return lit
	}
	switch {
	case isWordUnit(r.peekWord()) || r.atSpelledOutUnit(): // "200 rps" or "30 days"
		unit := " " + r.Next().Value
		lit.plain += unit
		lit.typed += unit
	case r.atDetachedUnit(): // "8000 h" becomes "8000h"
		unit := r.Next().Value
		lit.plain += unit
		if !isDigit(lit.typed[len(lit.typed)-1]) { // "320k h" keeps its space
			lit.typed += " "
		}
		lit.typed += unit
	default:
		if unit := r.requestUnit(); unit != "" { // "200 tps"
			lit.plain += " rps"
			lit.typed += " " + unit
		}
	}
	return lit
}

// withoutUnderscores returns a numeric literal without the underscores that stand between two digits.
func withoutUnderscores(text string) string {
	for i := len(text) - 2; i > 0; i-- { // backward, so that a deletion does not move the bytes still to be visited
		if text[i] == '_' && isDigit(text[i-1]) && isDigit(text[i+1]) {
			text = text[:i] + text[i+1:]
		}
	}
	return text
}

// atDigitGroup reports whether a thousands separator and three digits come next, as after the 100 of "100,000h". soFar
// is the text of the number up to here, and before is the token that precedes the number.
//
// The result is false if the comma may separate arguments. It is also false if the comma may be a decimal comma, as in
// "1,200s" or "99,999%".
func (r *reader) atDigitGroup(soFar string, before lexer.Token) bool {
	if !r.is(",") {
		return false
	}
	// Inside brackets, a comma separates arguments. The exception is a duration, which cannot end before its unit.
	if r.openBrackets > 0 && !r.inDuration {
		return false
	}
	leading, _, _ := strings.Cut(soFar, ",")
	// A grouped number starts with one to three digits, has no leading zero, and has no unit or fraction so far.
	hasUnitOrFraction := strings.Trim(soFar, "0123456789,") != ""
	if len(leading) > 3 || leading[0] == '0' || hasUnitOrFraction {
		return false
	}
	group, afterGroup := r.peekAt(1), r.peekAt(2)
	spaceBeforeComma := r.RawPeek().Value != "," // unlike Peek, RawPeek does not skip spaces
	spaceAfterComma := group.Pos.Offset != r.Peek().Pos.Offset+1
	if spaceBeforeComma || spaceAfterComma || countDigits(group.Value) != 3 {
		return false
	}
	isShare := strings.HasSuffix(group.Value, "%") || isAnyOf(afterGroup, "%", "nines")
	startsNextItem := afterGroup.Value == "of" // the digits are the k of a "k of" in a list
	if isShare || startsNextItem {
		return false
	}

	// The comma could still be a decimal comma, so require some evidence that it separates thousands.
	followsGroup := leading != soFar                                                // the 567 of "1,234,567"
	precedesGroup := afterGroup.Value == "," && countDigits(r.peekAt(3).Value) == 3 // the 234 of "1,234,567"
	isThousands := strings.HasPrefix(group.Value, "000")                            // "5,000"
	attachedUnit := group.Value[countDigits(group.Value):]
	unit := cmp.Or(attachedUnit, afterGroup.Value)
	return followsGroup || precedesGroup || isThousands || isUsuallyLarge(before, unit)
}

// isUsuallyLarge reports whether a number is of a kind that is often in the thousands: an amount of money, a request
// rate, or a lifetime in hours. The number follows the token before and has the given unit.
func isUsuallyLarge(before lexer.Token, unit string) bool {
	isLifetime := isAnyOf(before, "every", "mean", "median", "scale") && (unit == "h" || spelledOutUnit(unit) == "h")
	return isLifetime || isCurrencySign(before) || isAnyOf(before, "costs", "capacity", "demand")
}

// atSpelledOutUnit reports whether the next word is a unit of time such as "days", and is not being used
// as a name.
func (r *reader) atSpelledOutUnit() bool {
	return spelledOutUnit(r.peekWord()) != "" && !r.unitIsName()
}

// atDetachedUnit reports whether the next token is a unit such as "h" or "%", on the same line as its number.
func (r *reader) atDetachedUnit() bool {
	if r.firstOnLine() {
		return false
	}
	if r.is("%") {
		return true
	}
	return isTimeUnit(r.peekWord()) && !r.unitIsName() && !r.atBatchSize()
}

// unitIsName reports whether the next word, which can be a unit of time, is being used as a name. That is so after a
// share in a traffic mix, as in "mix(70% day, 30% night)", and before "=", "[", "." or an argument list.
func (r *reader) unitIsName() bool {
	return r.inMixShare || isAnyOf(r.peekAt(1), "=", "[", ".") || r.atCall()
}

// atBatchSize reports whether the next token is followed by "at a", like the 2 in "2 at a time".
func (r *reader) atBatchSize() bool { return r.peekAt(1).Value == "at" && r.peekAt(2).Value == "a" }

// atPrepositionAndNumber reports whether a preposition and a number other than a percentage come next, as in
// "detect within 5m".
func (r *reader) atPrepositionAndNumber() bool {
	next := r.peekAt(1)
	isDuration := next.Type == numberToken && !strings.HasSuffix(next.Value, "%")
	return isDuration && r.isAny("in", "within", "after")
}

// atBareDistribution reports whether a distribution without parentheses comes next, as in "fixed 5m" or
// "weibull shape 2 scale 3y".
func (r *reader) atBareDistribution() bool {
	if r.inMixShare || !isDistribution(r.peekWord()) {
		return false
	}
	next := r.peekAt(1)
	isValue := next.Type == numberToken && !strings.HasSuffix(next.Value, "%")
	return next.Pos.Line == r.Peek().Pos.Line && (isValue || r.atNamedArgument(1))
}

// atNamedArgument reports whether, after skipping n tokens, a named argument such as "shape 2" comes next.
func (r *reader) atNamedArgument(n int) bool {
	return isParameterName(r.peekAt(n).Value) && matchesPattern(r.peekAt(n+1), "number name") // any number or any name
}

// bareDistribution reads a distribution without parentheses, and returns its node, a *Law. Each argument after the
// first must be named. An argument that is itself a distribution is an error.
func (r *reader) bareDistribution() (Quantity, error) {
	start := r.MakeCheckpoint()
	name, _ := r.name()
	law := &Law{Name: name}
	for {
		a := &Arg{}
		from := r.Peek().Pos
		if r.atNamedArgument(0) {
			a.Label, _ = r.name()
		}
		if isDistribution(r.peekWord()) {
			return nil, r.mismatch(aValue("a value"))
		}
		var err error
		a.Value, err = r.quantity()
		if err != nil {
			return nil, err
		}
		a.Span = r.span(from)
		law.Args = append(law.Args, a)
		if r.is(",") && r.atNamedArgument(1) {
			r.Next()
		}
		if !r.atNamedArgument(0) {
			law.Span = r.span(name.Pos)
			law.Written = r.typedSince(start)
			return law, nil
		}
	}
}

// typedSince returns the tokens that have been read since start, as one line of text.
func (r *reader) typedSince(start lexer.Checkpoint) string {
	var words []lexer.Token
	for _, t := range r.Range(start.RawCursor(), r.RawCursor()) {
		if t.Type != spaceToken {
			words = append(words, t)
		}
	}
	return joinTokens(words)
}
