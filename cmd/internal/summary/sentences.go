package summary

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"nines/cmd/internal/words/safe"
	"nines/model"
)

// UpperFirst returns text with its first letter in upper case.
func UpperFirst(text string) string {
	first, size := utf8.DecodeRuneInString(text)
	if size == 0 {
		return text
	}
	return string(unicode.ToUpper(first)) + text[size:]
}

// SentenceOf returns the summary of a diagnostic followed by its help, on one line.
func SentenceOf(d model.Diagnostic) string {
	return safe.Text(strings.TrimSpace(d.Summary + " " + d.Help))
}
