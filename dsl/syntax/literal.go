package syntax

import (
	"cmp"
	"slices"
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
	typed := r.Next().Value // the text as the user wrote it; plain, below, is the same in standard notation
	for r.atDigitGroup(typed, before) {
		r.Next() // the comma
		typed += "," + r.Next().Value
	}
	plain := strings.ReplaceAll(withoutUnderscores(typed), ",", "")
	plain, typed = r.scale(plain, typed)
	digits := decimalLength(plain) // the length of the number without any attached unit
	noAttachedUnit := digits == len(plain)
	switch {
	case noAttachedUnit && (isWordUnit(r.word()) || r.atSpelledOutUnit()): // "200 rps" or "30 days"
		unit := " " + r.Next().Value
		plain += unit
		typed += unit
	case noAttachedUnit && r.atDetachedUnit(): // "8000 h" becomes "8000h"
		unit := r.Next().Value
		plain += unit
		if !isDigit(typed[len(typed)-1]) { // "320k h" keeps its space
			typed += " "
		}
		typed += unit
	case isWordUnit(plain[digits:]): // "200rps" becomes "200 rps"
		unit := plain[digits:]
		plain = plain[:digits] + " " + unit
		typed = strings.TrimSuffix(typed, unit) + " " + unit
	case noAttachedUnit:
		if unit := r.requestUnit(); unit != "" {
			plain += " rps"
			typed += " " + unit
		}
	}
	typed = sign + typed + r.noun(plain)
	n := &Number{Span: r.span(from), Text: plain}
	if typed != plain {
		n.Written = typed
	}
	return n
}

// withoutUnderscores returns a numeric literal without the underscores that stand between two digits.
func withoutUnderscores(text string) string {
	for i := len(text) - 2; i > 0; i-- {
		if text[i] == '_' && isDigit(text[i-1]) && isDigit(text[i+1]) {
			text = text[:i] + text[i+1:]
		}
	}
	return text
}

// atDigitGroup reports whether a comma and three digits come next, and continue the number whose text is soFar. They
// do not if the comma can separate arguments, or can be a decimal comma, as in "1,200s" or "99,999%". The argument
// before is the token that precedes the number.
func (r *reader) atDigitGroup(soFar string, before lexer.Token) bool {
	if !r.is(",") {
		return false
	}
	// Inside brackets, a comma separates arguments. The exception is a duration, which cannot end before its unit.
	if r.depth > 0 && !r.inDuration {
		return false
	}
	leading, _, _ := strings.Cut(soFar, ",")
	// A grouped number starts with one to three digits, has no leading zero, and has no unit or fraction so far.
	if len(leading) > 3 || leading[0] == '0' || strings.Trim(soFar, "0123456789,") != "" {
		return false
	}
	group, afterGroup := r.after(1), r.after(2)
	adjacent := r.RawPeek().Value == "," && group.Pos.Offset == r.Peek().Pos.Offset+1 // no space around the comma
	if !adjacent || countDigits(group.Value) != 3 {
		return false
	}
	isShare := strings.HasSuffix(group.Value, "%") || matches(afterGroup, "% nines")
	startsNextItem := afterGroup.Value == "of" // the digits are the k of a "k of" in a list
	if isShare || startsNextItem {
		return false
	}

	// The comma could still be a decimal comma. Each of the following rules that out.
	followsGroup := leading != soFar
	precedesGroup := afterGroup.Value == "," && countDigits(r.after(3).Value) == 3
	isThousands := strings.HasPrefix(group.Value, "000")
	unit := cmp.Or(group.Value[countDigits(group.Value):], afterGroup.Value)
	return followsGroup || precedesGroup || isThousands || isUsuallyLarge(before, unit)
}

// isUsuallyLarge reports whether a number is of a kind that is often in the thousands: an amount of money, a request
// rate, or a lifetime in hours. The number follows the token before and has the given unit.
func isUsuallyLarge(before lexer.Token, unit string) bool {
	isLifetime := matches(before, "every mean median scale") && (unit == "h" || spelledOutUnit(unit) == "h")
	return isLifetime || isCurrencySign(before) || matches(before, "costs capacity demand")
}

// atSpelledOutUnit reports whether the next word is a unit of time such as "days", and is not being used
// as a name.
func (r *reader) atSpelledOutUnit() bool {
	return spelledOutUnit(r.word()) != "" && !r.unitIsName()
}

// atDetachedUnit reports whether the next token is a unit such as "h" or "%", on the same line as its number.
func (r *reader) atDetachedUnit() bool {
	if r.firstOnLine() {
		return false
	}
	if r.is("%") {
		return true
	}
	return isTimeUnit(r.word()) && !r.unitIsName() && !r.atBatchSize()
}

// unitIsName reports whether the next word, which can be a unit of time, is being used as a name. That is so after a
// share in a traffic mix, as in "mix(70% day, 30% night)", and before "=", "[", "." or an argument list.
func (r *reader) unitIsName() bool {
	// r.unitless is set while the share of a mix is read, where a component follows the number.
	return r.unitless || slices.Contains([]string{"=", "[", "."}, r.after(1).Value) || r.atCall()
}

// atBatchSize reports whether the next token is the count in "2 at a time".
func (r *reader) atBatchSize() bool { return r.after(1).Value == "at" && r.after(2).Value == "a" }

// atLinkedDuration reports whether a preposition and a number other than a percentage come next, as in
// "detect within 5m".
func (r *reader) atLinkedDuration() bool {
	next := r.after(1)
	isDuration := next.Type == numberToken && !strings.HasSuffix(next.Value, "%")
	return isDuration && matches(*r.Peek(), "in within after")
}

// atBareDistribution reports whether a distribution without parentheses comes next, as in "fixed 5m" or
// "weibull shape 2 scale 3y".
func (r *reader) atBareDistribution() bool {
	if r.unitless || !isDistribution(r.word()) {
		return false
	}
	next := r.after(1)
	isValue := next.Type == numberToken && !strings.HasSuffix(next.Value, "%")
	return next.Pos.Line == r.Peek().Pos.Line && (isValue || r.atNamedArgument(1))
}

// atNamedArgument reports whether, after skipping n tokens, a named argument such as "shape 2" comes next.
func (r *reader) atNamedArgument(n int) bool {
	return isLabel(r.after(n).Value) && matches(r.after(n+1), "number name") // any number or any name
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
		if isDistribution(r.word()) {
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
	return joinTokens(words, nil)
}
