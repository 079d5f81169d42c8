package syntax

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/alecthomas/participle/v2/lexer"
)

// This file reads the words and signs that people put around a number, as in "$40k", "2 million hours" and "30% of
// requests". The method number in literal.go uses them, so they work wherever a number does.

// exponents maps each suffix or word for a large number to the exponent that replaces it.
var exponents = map[string]string{"k": "e3", "K": "e3", "M": "e6", "thousand": "e3", "million": "e6", "billion": "e9"}

// These are the nouns that can say what a number counts, without changing its meaning.
var (
	eventNouns = wordSet("times failures failure faults outages outage incidents incident")
	shareNouns = wordSet("requests traffic users customers calls transactions deploys failures")
)

// currencyCodes lists the currencies that can follow an amount, as in "5000 EUR/h".
var currencyCodes = wordSet("USD EUR GBP CHF JPY CNY INR CAD AUD SGD SEK NOK DKK PLN BRL")

// hasScaleSuffix reports whether a number token is a decimal without an exponent, followed by one of the letters in
// exponents, as in "320k".
func hasScaleSuffix(text string) bool {
	suffix := text[decimalLength(text):]
	hasExponent := strings.ContainsAny(text, "eE")
	return len(suffix) == 1 && exponents[suffix] != "" && !hasExponent
}

// isScaled reports whether text, a number token, has a valid scale suffix. rest is the source after the token. An "M"
// could also mean minutes or months, so it is valid only if a unit follows, as in "1.2M hours".
func isScaled(text, rest string) bool {
	if !hasScaleSuffix(text) {
		return false
	}
	rest = strings.TrimLeft(rest, " ")
	unit := rest[:nameLength(rest)]
	return !strings.HasSuffix(text, "M") || isUnitWord(unit) || unit == "rps"
}

// withScale applies a suffix such as the "k" of "320k" to lit, or reads and applies a following word such as "million".
// For example, "2" followed by "million" gives the plain text "2e6". Without a scale, it returns lit unchanged.
func (r *reader) withScale(lit literal) literal {
	if hasScaleSuffix(lit.plain) {
		suffixStart := decimalLength(lit.plain)
		lit.plain = lit.plain[:suffixStart] + exponents[lit.plain[suffixStart:]]
		return lit
	}
	canBeScaled := isPlainDecimal(lit.plain) && !strings.ContainsAny(lit.plain, "eE") // no unit and no exponent
	if canBeScaled && r.atScaleWord(0) && !r.unitIsName() {
		word := r.Next().Value
		lit.plain += exponents[word]
		lit.typed += " " + word
	}
	return lit
}

// atScaleWord reports whether, after skipping n tokens, a word such as "million" comes next.
func (r *reader) atScaleWord(n int) bool {
	return isAnyOf(r.peekAt(n), "thousand", "million", "billion")
}

// requestUnit reads another name for requests per second, such as "tps" or "req/s", and returns it. It reads nothing
// and returns "" if something else comes next.
func (r *reader) requestUnit() string {
	if r.firstOnLine() || !r.isAny("tps", "qps", "TPS", "QPS", "RPS", "req", "requests") || r.unitIsName() {
		return ""
	}
	if !r.isAny("req", "requests") {
		return r.Next().Value
	}
	if r.peekAt(1).Value != "/" || !isAnyOf(r.peekAt(2), "s", "sec", "second") {
		return ""
	}
	requests := r.Next().Value
	slash := r.Next().Value
	second := r.Next().Value
	return requests + slash + second
}

// noun reads the words that say what a number counts, such as "failures" in "3 failures a year" or "of requests" in
// "30% of requests". It returns them with a space in front. If no such words come next, it reads nothing and returns
// "". plain is the number in standard notation.
func (r *reader) noun(plain string) string {
	// Inside a traffic mix such as "mix(70% a, 30% b)", the next word names a component.
	if r.inMixShare || r.firstOnLine() || r.peekWord() == "" {
		return ""
	}
	text := ""
	for range r.nounLength(plain) {
		text += " " + r.Next().Value
	}
	return text
}

// nounLength returns how many of the next words say what the number plain counts. It consumes no tokens.
func (r *reader) nounLength(plain string) int {
	word, second, third := r.Peek().Value, r.peekAt(1), r.peekAt(2).Value
	if strings.HasSuffix(plain, "%") {
		switch {
		case word == "of" && shareNouns[second.Value]: // "30% of requests"
			return 2
		case word == "of" && isAnyOf(second, "the", "all") && (third == "time" || shareNouns[third]):
			return 3 // "1% of the time"
		case word == "confidence":
			return 1
		}
		return 0
	}
	periodFollows := isAnyOf(second, "/", "per", "a", "an")
	switch {
	case currencyCodes[word] && periodFollows: // "5000 EUR/h"
		return 1
	case word == "times" && second.Value != "/": // perInWords reads "3 times a year"
		return 0
	case isPlainDecimal(plain) && eventNouns[word] && periodFollows: // "3 failures a year"
		return 1
	}
	return 0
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
// neither, so a file must keep to one of each. previous is the token before t.
func (b *batcher) checkOneNotation(previous, t lexer.Token) {
	isAmount := previous.Type == numberToken && !strings.HasSuffix(previous.Value, "%")
	const currencyHelp = "Convert all prices to one currency."
	switch {
	case isCurrencySign(t):
		b.checkSameAsFirst(&b.currencySign, t, "currency", currencyHelp)
	case currencyCodes[t.Value] && isAmount:
		b.checkSameAsFirst(&b.currencyCode, t, "currency", currencyHelp)
	case timeZones[t.Value] && previous.Pos.Line == t.Pos.Line && b.endsWithClock():
		b.checkSameAsFirst(&b.timeZone, t, "time zone", "Convert all times of day to one time zone.")
	}
}

// checkSameAsFirst stores t in *first if that is still empty, and reports an error with the given help if t differs
// from *first. kind says what the tokens are, such as "currency".
func (b *batcher) checkSameAsFirst(first *lexer.Token, t lexer.Token, kind, help string) {
	if first.Value == "" {
		*first = t
	}
	if first.Value != t.Value {
		e := errorAt(spanOf(t), codeUnexpected, "A model can use only one %s, but this one has %s and %s.",
			kind, quote(first.Value), quote(t.Value))
		e.Help = help
		e.Other = placeOf(*first, "first used here")
		b.report(*e)
	}
}

// endsWithClock reports whether the last significant tokens end a time of day, as in "08:00", "8-18" or "5pm".
func (b *batcher) endsWithClock() bool {
	// The scanner runs two tokens ahead of window.current, so window.next and window.newest were scanned last.
	beforeLast, last := b.window.next.Token, b.window.newest.Token
	if halfOfDay(last.Value) != "" { // "am" or "pm"
		return true
	}
	return last.Type == numberToken && isAnyOf(beforeLast, ":", "-")
}
