// Package safe makes text from users' files safe to display.
package safe

import (
	"strings"
	"unicode"
)

// Text replaces control characters, including those that change the writing direction, with U+FFFD.
func Text(s string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) || unicode.Is(unicode.Bidi_Control, r) {
			return unicode.ReplacementChar
		}
		return r
	}, s)
}
