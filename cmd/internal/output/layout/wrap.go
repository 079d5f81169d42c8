package layout

import (
	"slices"
	"strings"

	"github.com/charmbracelet/lipgloss"

	"nines/cmd/internal/words/quantity"
)

// Width returns the number of terminal columns that text takes.
func Width(text string) int { return lipgloss.Width(text) }

// FillLines joins pieces with a separator into lines of at most width columns. It never breaks a piece.
func FillLines(pieces []string, separator string, width int) []string {
	var lines []string
	line := ""
	for _, piece := range pieces {
		switch {
		case line == "":
			line = piece
		case Width(line+separator+piece) > width:
			lines = append(lines, line)
			line = piece
		default:
			line += separator + piece
		}
	}
	return append(lines, line)
}

// fillPhrases joins phrases into lines of at most width columns. It breaks a phrase only if it is wider than a line.
func fillPhrases(phrases []string, width int) []string {
	var pieces []string
	for _, phrase := range phrases {
		if Width(phrase) > width {
			pieces = append(pieces, strings.Fields(phrase)...)
		} else {
			pieces = append(pieces, phrase)
		}
	}
	return FillLines(pieces, " ", width)
}

// Wrap breaks text at spaces into lines of at most width columns. It keeps a number with its unit. It also keeps text
// in backticks together, because the user may want to paste it. Both are broken only if they do not fit on a line.
func Wrap(text string, width int) []string {
	var phrases []string
	for words := strings.Fields(text); len(words) > 0; {
		// Count the words of the next phrase. A phrase of more than width words cannot fit on a line anyway.
		n := 1
		for n < len(words) && n <= width && belongTogether(words, n) {
			n++
		}
		phrases = append(phrases, strings.Join(words[:n], " "))
		words = words[n:]
	}
	return fillPhrases(phrases, width)
}

// belongTogether reports whether words[n] should stay on the line of the words before it. It keeps together text in
// backticks, and quantities such as "5 %", "≈ 3", "3 ± 1" and "4.42 h".
func belongTogether(words []string, n int) bool {
	before := words[n-1]
	insideCode := strings.Count(strings.Join(words[:n], ""), "`")%2 == 1 // a backtick is still open
	besideMark := slices.Contains(prefixSigns, before) || slices.Contains(infixSigns, before) || slices.Contains(infixSigns, words[n])
	unitOfNumber := endsInDigit(before) && isUnit(words[n])
	isLineNumber := strings.TrimPrefix(before, "(") == "line"
	return isLineNumber || insideCode || besideMark || unitOfNumber
}

// A prefix sign stays on the line of the word after it, and an infix sign with the words on both sides.
var (
	prefixSigns = []string{quantity.ApproxSign, "<", ">", "≤"}
	infixSigns  = []string{quantity.SimulatedSign, "–", "×"}
)

// units lists the words that stay on the line of the number before them.
var units = []string{"%", "y", "mo", "d", "h", "min", "s", "ms", "µs", "ns"}

// isUnit reports whether word is a unit of time or "%", ignoring punctuation after it.
func isUnit(word string) bool { return slices.Contains(units, strings.TrimRight(word, ".,:;)")) }

// endsInDigit reports whether the last character of word, which must not be empty, is a digit.
func endsInDigit(word string) bool { return strings.ContainsAny(word[len(word)-1:], "0123456789") }

// Indented returns text as a paragraph of help: indented by two spaces, and wrapped to DefaultWidth.
func Indented(text string) string {
	const indent = "  "
	var b strings.Builder
	for _, line := range Wrap(text, DefaultWidth-len(indent)) {
		b.WriteString(indent + line + "\n")
	}
	return b.String()
}
