// Package typed relates a model as it was typed in an editor to the text that the compiler reads. That text has no
// invisible characters, and has ordinary spaces, dashes and composed accents. The columns of a diagnostic refer to it,
// while an editor's positions refer to what was typed.
package typed

import (
	"iter"
	"strings"
	"unicode/utf16"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"nines/model/encoding/textfile"
)

// Normalized returns the text that the commands would compile for a model file with the given content.
func Normalized(content []byte) []byte {
	text, _ := textfile.Read(content)
	return textfile.Dashes(text)
}

// lineEnds replaces every kind of line end with "\n".
var lineEnds = strings.NewReplacer("\r\n", "\n", "\r", "\n")

// Lines splits a text into lines without their ends.
func Lines(text string) []string { return strings.Split(lineEnds.Replace(text), "\n") }

// LineEnd returns the line end that most lines of a text have.
func LineEnd(text string) string {
	_, end := textfile.Read([]byte(text))
	return end
}

// Characters yields the size of each character of a line with its accents: first in UTF-16 code units as it was typed,
// and then in columns of the normalized text.
func Characters(line string) iter.Seq2[int, int] {
	return func(yield func(units, columns int) bool) {
		for line != "" {
			character := line[:max(1, norm.NFC.NextBoundaryInString(line, true))]
			line = line[len(character):]
			units, columns := 1, 1
			if isPlain := len(character) == 1 && character[0] >= ' '; !isPlain {
				units = len(utf16.Encode([]rune(character)))
				text, _ := textfile.Read([]byte(character))
				columns = utf8.RuneCount(text)
			}
			if !yield(units, columns) {
				return
			}
		}
	}
}
