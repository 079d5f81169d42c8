package report

import (
	"unicode"
	"unicode/utf8"

	"nines/cmd/internal/words/safe"
	"nines/cmd/internal/words/summary"
	"nines/model"
)

// displayName returns the title of a service or system, or its name if it has no title.
func displayName(t model.Target) string { return safe.Text(summary.Titled(t.Name, t.Title)) }

// upperFirst returns text with its first letter in upper case.
func upperFirst(text string) string {
	first, size := utf8.DecodeRuneInString(text)
	if size == 0 {
		return text
	}
	return string(unicode.ToUpper(first)) + text[size:]
}
