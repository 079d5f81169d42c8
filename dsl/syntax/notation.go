package syntax

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/alecthomas/participle/v2/lexer"
)

// This file reads the words and signs that people put around a number, as in "$40k", "2 million hours" and "30% of
// requests". The method number in literal.go uses them, so they work wherever a number does.
//
// matches(t, "a b") reports whether the token t is one of the space-separated words.

// exponents maps each suffix or word for a large number to the exponent that replaces it.
var exponents = map[string]string{"k": "e3", "K": "e3", "M": "e6", "thousand": "e3", "million": "e6", "billion": "e9"}

// These are the nouns that can say what a number counts, without changing its meaning.
const (
	eventNouns = "times failures failure faults outages outage incidents incident"
	shareNouns = "requests traffic users customers calls transactions deploys failures"
)

// currencyCodes lists the currencies that can follow an amount, as in "5000 EUR/h".
var currencyCodes = wordSet("USD EUR GBP CHF JPY CNY INR CAD AUD SGD SEK NOK DKK PLN BRL")

// hasScaleSuffix reports whether a number token is a plain decimal followed by "k" or "M", as in "320k".
func hasScaleSuffix(text string) bool {
	n := decimalLength(text)
	return len(text) == n+1 && exponents[text[n:]] != "" && !strings.ContainsAny(text, "eE")
}

// isScaled reports whether the number token text has a valid scale suffix. The source continues with rest. An "M" by
// itself could also mean minutes or months, so it needs a unit after it, as in "1.2M hours".
func isScaled(text, rest string) bool {
	if !hasScaleSuffix(text) {
		return false
	}
	rest = strings.TrimLeft(rest, " ")
	unit := rest[:nameLength(rest)]
	return !strings.HasSuffix(text, "M") || isUnitWord(unit) || unit == "rps"
}

// scale applies a suffix such as the "k" of "320k", or reads and applies a following word such as "million". plain is
// the number so far in standard notation, and typed is its text as the user wrote it. The results are the same two
// texts with the scale, such as "2e6" and "2 million". Without a scale they are unchanged.
func (r *reader) scale(plain, typed string) (string, string) {
	digits := decimalLength(plain)
	if hasScaleSuffix(plain) {
		return plain[:digits] + exponents[plain[digits:]], typed
	}
	if isPlainDecimal(plain) && !strings.ContainsAny(plain, "eE") && r.atScaleWord(0) && !r.unitIsName() {
		word := r.Next().Value
		return plain + exponents[word], typed + " " + word
	}
	return plain, typed
}

// atScaleWord reports whether, after skipping n tokens, a word such as "million" comes next.
func (r *reader) atScaleWord(n int) bool { return matches(r.after(n), "thousand million billion") }

// requestUnit reads another name for requests per second, such as "tps" or "req/s", and returns it. It reads nothing
// and returns "" if something else comes next.
func (r *reader) requestUnit() string {
	if r.firstOnLine() || !matches(*r.Peek(), "tps qps TPS QPS RPS req requests") || r.unitIsName() {
		return ""
	}
	if !matches(*r.Peek(), "req requests") {
		return r.Next().Value
	}
	if r.after(1).Value != "/" || !matches(r.after(2), "s sec second") {
		return ""
	}
	requests := r.Next().Value
	slash := r.Next().Value
	second := r.Next().Value
	return requests + slash + second
}

// noun reads the words that say what a number counts, and returns them with a space in front. plain is that number in
// standard notation. Examples are the "failures" of "3 failures a year" and the "of requests" of "30% of requests". It
// reads nothing and returns "" if something else comes next.
func (r *reader) noun(plain string) string {
	// r.unitless is set inside a traffic mix such as "mix(70% a, 30% b)", where the next word names a component.
	if r.unitless || r.firstOnLine() || r.word() == "" {
		return ""
	}
	words := 0
	isShare := strings.HasSuffix(plain, "%")
	switch {
	case isShare && r.is("of") && matches(r.after(1), shareNouns):
		words = 2
	case isShare && r.is("of") && matches(r.after(1), "the all") && matches(r.after(2), "time "+shareNouns):
		words = 3
	case isShare && r.is("confidence"):
		words = 1
	case !isShare && currencyCodes[r.word()] && matches(r.after(1), "/ per a an"): // as in "5000 EUR/h"
		words = 1
	case r.is("times") && r.after(1).Value != "/":
		return "" // perInWords reads "3 times a year"
	case isPlainDecimal(plain) && matches(*r.Peek(), eventNouns) && matches(r.after(1), "/ per a an"):
		words = 1
	}
	text := ""
	for range words {
		text += " " + r.Next().Value
	}
	return text
}

// currencySignLength returns the length in bytes of the currency sign at the start of s, if a digit follows the sign.
// Otherwise it returns 0.
func currencySignLength(s string) int {
	sign, size := utf8.DecodeRuneInString(s)
	if unicode.Is(unicode.Sc, sign) && size < len(s) && isDigit(s[size]) {
		return size
	}
	return 0
}

// isCurrencySign reports whether t is a sign such as "$".
func isCurrencySign(t lexer.Token) bool {
	return t.Type == punctToken && currencySignLength(t.Value+"0") > 0 // the "0" supplies the required digit
}

// checkOneNotation reports an error if t is a currency or a time zone that differs from an earlier one. nines converts
// neither, so a file must keep to one of each. previous is the token before t. The batcher b sees every token of the
// file on its way to the parser.
func (b *batcher) checkOneNotation(previous, t lexer.Token) {
	var first *lexer.Token // the field of b that remembers the first token of this kind
	var kind, help string
	switch {
	case isCurrencySign(t):
		first = &b.currencySign
		kind = "currency"
		help = "Convert all prices to one currency."
	case currencyCodes[t.Value] && previous.Type == numberToken && !strings.HasSuffix(previous.Value, "%"):
		first = &b.currencyCode
		kind = "currency"
		help = "Convert all prices to one currency."
	case timeZones[t.Value] && previous.Pos.Line == t.Pos.Line && b.endsWithClock():
		first = &b.timeZone
		kind = "time zone"
		help = "Convert all times of day to one time zone."
	default:
		return
	}
	if first.Value == "" {
		*first = t
	}
	if first.Value != t.Value {
		e := errorAt(extent(t), codeUnexpected, "A model can use only one %s, but this one has %s and %s.",
			kind, quote(first.Value), quote(t.Value))
		e.Help = help
		e.Other = placeOf(*first, "first used here")
		b.report(*e)
	}
}

// endsWithClock reports whether the last significant tokens end a time of day, as in "08:00", "8-18" or "5pm".
func (b *batcher) endsWithClock() bool {
	last := b.ahead[2].Token         // b.ahead holds the last three tokens, with the newest at the end
	if halfOfDay(last.Value) != "" { // "am" or "pm"
		return true
	}
	return last.Type == numberToken && matches(b.ahead[1].Token, ": -")
}
