package chart

import (
	"image/color"
	"slices"
	"sort"
	"strings"
	"unicode"

	stdfont "golang.org/x/image/font"
	"gonum.org/v1/plot"
	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"nines/cmd/internal/words/quantity"
	"nines/cmd/internal/words/safe"
)

// Font sizes.
const (
	headSize  = 17
	textSize  = 12
	labelSize = 11
	noteSize  = 9.5
)

// A Font is a size, weight and color for text. Its methods pass all text through Clean.
type Font struct {
	Size  vg.Length
	Bold  bool
	Color color.Color
}

// style converts the font to gonum's text style.
func (t Font) style() text.Style {
	f := font.Font{Typeface: "Liberation", Variant: "Sans", Size: t.Size}
	if t.Bold {
		f.Weight = stdfont.WeightBold
	}
	return text.Style{Color: t.Color, Font: f, Handler: plot.DefaultTextHandler}
}

// Width returns the width of s in this font.
func (t Font) Width(s string) vg.Length { return t.style().Width(safe.Text(s)) }

// halfCapHeight is half the height of a capital letter or digit, as a multiple of the font size. A line of text looks
// vertically centered on a point if its baseline is this far below the point.
const halfCapHeight = 0.35

// baseline returns the baseline at which a line of text looks vertically centered on middle.
func (t Font) baseline(middle vg.Length) vg.Length { return middle - t.Size*halfCapHeight }

// These constants tell Write on which side of its point to put the text. The names differ from gonum's on purpose: text
// to the right of a point is left-aligned.
const (
	Right    = text.XLeft
	Centered = text.XCenter
	Left     = text.XRight
)

// Write draws one line of text on the given side of p, with its baseline at the height of p.
func (t Font) Write(c draw.Canvas, p vg.Point, side text.XAlignment, s string) {
	switch side {
	case Centered:
		p.X -= t.Width(s) / 2
	case Left:
		p.X -= t.Width(s)
	}
	style := t.style()
	face := style.Handler.Cache().Lookup(style.Font, t.Size)
	c.SetColor(t.Color)
	c.FillString(face, p, safe.Text(s))
}

// Fit returns s, shortened with an ellipsis if it is wider than width.
func (t Font) Fit(s string, width vg.Length) string {
	if t.Width(s) <= width {
		return s
	}
	letters := []rune(s)
	return strings.TrimRight(string(letters[:t.fitting(letters, "…", width)]), " ") + "…"
}

// fitting returns how many of the letters fit into width before a suffix, and at least one.
func (t Font) fitting(letters []rune, suffix string, width vg.Length) int {
	return sort.Search(len(letters), func(last int) bool {
		return last > 0 && t.Width(string(letters[:last+1])+suffix) > width
	})
}

// maxLabelLines is the number of lines beyond which a label is shortened, so that it leaves room for the data.
const maxLabelLines = 4

// WrapLabel is like Wrap, but returns from 1 to maxLabelLines lines. A label that fits stays as it is.
func (t Font) WrapLabel(s string, width vg.Length) []string {
	if t.Width(s) <= width || strings.TrimSpace(s) == "" {
		return []string{s}
	}
	lines := t.Wrap(s, width)
	if len(lines) > maxLabelLines {
		const last = maxLabelLines - 1
		lines = append(lines[:last], t.Fit(lines[last]+"…", width))
	}
	return lines
}

// Wrap breaks s into lines no wider than width: at spaces, and within a word that is too wide.
func (t Font) Wrap(s string, width vg.Length) []string {
	var lines []string
	line := ""
	for _, word := range unbreakable(s) {
		joined := strings.TrimSpace(line + " " + word)
		if t.Width(joined) <= width {
			line = joined
			continue
		}
		if line != "" {
			lines = append(lines, line)
		}
		pieces := t.breakWord(word, width)
		lines = append(lines, pieces[:len(pieces)-1]...)
		line = pieces[len(pieces)-1]
	}
	if line != "" {
		lines = append(lines, line)
	}
	return lines
}

// breakWord divides a word into pieces no wider than width. It prefers the joints of names and paths, as in
// "db.availability" and "eu-west/orders".
func (t Font) breakWord(word string, width vg.Length) (pieces []string) {
	const maxPieces = 8 // A longer word is shortened.
	for len(pieces) < maxPieces-1 && t.Width(word) > width {
		letters := []rune(word)
		end := t.fitting(letters, "", width)
		if end == len(letters) {
			break
		}
		for i := end; i > 1; i-- {
			followsJoint := strings.ContainsRune("._-/", letters[i-1]) && unicode.IsLetter(letters[i])
			if followsJoint || letters[i] == '(' || letters[i] == ' ' {
				end = i
				break
			}
		}
		pieces = append(pieces, string(letters[:end]))
		word = strings.TrimLeft(string(letters[end:]), " ")
	}
	return append(pieces, t.Fit(word, width))
}

// The words that stay on one line with the number before them, and with the number after them.
var (
	unitWords = strings.Fields("% ns µs ms s min h d w mo y h/y nines seconds minutes hours days years")
	signWords = strings.Fields("× < > <= >= = " + quantity.ApproxSign)
)

// unbreakable splits s at the spaces where a line may break.
func unbreakable(s string) []string {
	isDigit := func(c byte) bool { return '0' <= c && c <= '9' }
	var pieces []string
	before := " "
	for word := range strings.FieldsSeq(s) {
		unit := strings.TrimRight(word, ".,;:)”")
		isCurrency := len(unit) >= 3 && strings.Trim(strings.TrimSuffix(unit, "/mo"), "ABCDEFGHIJKLMNOPQRSTUVWXYZ") == ""
		isUnit := isDigit(before[len(before)-1]) && (isCurrency || slices.Contains(unitWords, unit))
		isRelation := pieces != nil && slices.Contains(signWords, word) && strings.HasSuffix(word, "=")
		if isUnit || isRelation || isDigit(word[0]) && slices.Contains(signWords, strings.TrimPrefix(before, "(")) {
			pieces[len(pieces)-1] += " " + word
		} else {
			pieces = append(pieces, word)
		}
		before = word
	}
	return pieces
}
