package phrase

import (
	"math"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/charmbracelet/lipgloss"

	"nines/cmd/internal/output/layout"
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

// Plural chooses between two texts: one if n is 1, and many otherwise. It replaces any "%d" in the text with n.
func Plural(n int, one, many string) string {
	text := many
	if n == 1 {
		text = one
	}
	return strings.ReplaceAll(text, "%d", strconv.Itoa(n))
}

const tabWidth = 4

// Truncate returns the longest prefix of r that fits into width columns. ellipsis is "…" if that cuts something off,
// and otherwise "".
func Truncate(r []rune, width int) (prefix []rune, ellipsis string) {
	used := 0
	for i, c := range r {
		used += layout.Width(ExpandTabs(string(c)))
		if used > width {
			return r[:i], "…"
		}
	}
	return r, ""
}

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
		column += lipgloss.Width(part)
	}
	return b.String()
}

// WithoutEmpty returns the texts that are not "".
func WithoutEmpty(texts ...string) []string {
	var kept []string
	for _, text := range texts {
		if text != "" {
			kept = append(kept, text)
		}
	}
	return kept
}

// ThreeDigits rounds x, which must not be negative, to three significant digits.
func ThreeDigits(x float64) float64 {
	if x == 0 {
		return 0
	}
	unit := math.Pow(10, math.Floor(math.Log10(x))-2) // the place value of the third digit
	return math.Round(x/unit) * unit
}
