package layout

import (
	"strings"

	"nines/cmd/internal/words/safe"
)

// Shortened cuts text to at most width columns, and marks the cut.
func Shortened(text string, width int) string {
	if Width(text) <= width {
		return text
	}
	kept, mark := Truncate([]rune(text), width-1)
	return string(kept) + mark
}

// Truncate returns the longest prefix of r that fits into width columns. ellipsis is "…" if that cuts something off,
// and otherwise "".
func Truncate(r []rune, width int) (prefix []rune, ellipsis string) {
	used := 0
	for i, c := range r {
		used += Width(ExpandTabs(string(c)))
		if used > width {
			return r[:i], "…"
		}
	}
	return r, ""
}

const tabWidth = 4

// ExpandTabs replaces each tab with spaces up to the next tab stop, and other control characters as safe.Text does.
func ExpandTabs(s string) string {
	var b strings.Builder
	column := 0
	for i, part := range strings.Split(s, "\t") {
		if i > 0 {
			n := tabWidth - column%tabWidth
			b.WriteString(strings.Repeat(" ", n))
			column += n
		}
		part = safe.Text(part)
		b.WriteString(part)
		column += Width(part)
	}
	return b.String()
}
