package layout

import (
	"fmt"
	"io"
	"strings"

	"github.com/charmbracelet/lipgloss"
	"github.com/muesli/termenv"

	"nines/cmd/internal/words/safe"
)

// A Style holds the width and the colors of text output. Without color, all its colors print plain text.
type Style struct {
	Terminal bool // the text goes to a terminal, so long tables may be shortened

	Width                           int // in columns
	Plain, Title, head, Dim         lipgloss.Style
	bars                            lipgloss.Style // the bars beside a table
	ExcerptMargin                   lipgloss.Style // the margin of a source excerpt
	Success, Failure, Warning, Note lipgloss.Style
}

// Text is laid out for a width between minWidth and MaxWidth columns.
const (
	minWidth     = 60
	DefaultWidth = 80
	MaxWidth     = 110
)

// NewStyle returns a style for a terminal with the given number of columns, limited to the range from minWidth to
// MaxWidth. If color is set, it uses the terminal's 16 standard colors, which suit both light and dark backgrounds.
func NewStyle(columns int, color bool) Style {
	r := lipgloss.NewRenderer(io.Discard)
	r.SetColorProfile(termenv.Ascii)
	if color {
		r.SetColorProfile(termenv.ANSI)
	}
	const red, green, yellow, blue, cyan = "1", "2", "3", "4", "6" // ANSI color numbers
	colored := func(c string) lipgloss.Style { return r.NewStyle().Foreground(lipgloss.Color(c)) }
	return Style{
		Width:         min(max(columns, minWidth), MaxWidth),
		Plain:         r.NewStyle(),
		Title:         r.NewStyle().Bold(true),
		head:          r.NewStyle().Faint(true),
		Dim:           r.NewStyle().Faint(true),
		bars:          colored(cyan),
		ExcerptMargin: colored(blue),
		Success:       colored(green).Bold(true),
		Failure:       colored(red).Bold(true),
		Warning:       colored(yellow).Bold(true),
		Note:          colored(cyan).Bold(true),
	}
}

// SymbolColor returns the color for the symbol before a requirement: success for "✓" and "+", failure for "✗", and
// warning for any other, and for a requirement that is at risk.
func (s Style) SymbolColor(sign string, atRisk bool) lipgloss.Style {
	switch {
	case sign == "✗":
		return s.Failure
	case (sign == "✓" || sign == "+") && !atRisk:
		return s.Success
	}
	return s.Warning
}

// WriteHeading writes the top of an output to b: the model's title, the words joined with " · ", and a warning such as
// "PARTIAL: interrupted". The title and the caveat may be empty.
func (s Style) WriteHeading(b *strings.Builder, title string, words []string, caveat string) {
	if title != "" {
		s.WriteParagraph(b, "", safe.Text(title), s.Title)
	}
	for _, line := range FillLines(words, " · ", s.Width) {
		s.WriteParagraph(b, "", line, s.Dim)
	}
	if caveat != "" {
		fmt.Fprintln(b, s.Warning.Render(caveat))
	}
}

// caption writes the heading of a block to b. If it is too long, it wraps between phrases and indents the later lines.
func (s Style) caption(b *strings.Builder, phrases []string) {
	// A single line is indented by one space. If it does not fit, wrap again with room for the wider margin.
	lines := fillPhrases(phrases, s.Width-1)
	if len(lines) > 1 {
		lines = fillPhrases(phrases, s.Width-len(Margin))
	}
	lead := " "
	for _, line := range lines {
		fmt.Fprintf(b, "%s%s\n", lead, s.Title.Render(line))
		lead = Margin
	}
}

// WriteHanging writes lead and then the wrapped text to b, indenting the later lines by the width of lead.
func (s Style) WriteHanging(b *strings.Builder, lead, text string) {
	indent := Width(lead)
	for _, line := range Wrap(text, s.Width-indent) {
		fmt.Fprintf(b, "%s%s\n", lead, line)
		lead = strings.Repeat(" ", indent)
	}
}

// WriteParagraph writes wrapped text to b in the given color, starting each line with margin.
func (s Style) WriteParagraph(b *strings.Builder, margin, text string, color lipgloss.Style) {
	for _, line := range Wrap(text, s.Width-len(margin)) {
		fmt.Fprintf(b, "%s%s\n", margin, color.Render(line))
	}
}

// WriteSignedLine writes one line of a diff to b: the indent, the sign ("+", "-" or "~") in its color, and the text.
// A long text continues on further lines.
func (s Style) WriteSignedLine(b *strings.Builder, indent, sign, text string) {
	const continuation = "    "
	lines := Wrap(safe.Text(text), s.Width-len(indent)-len(sign)-1)
	if len(lines) > 1 { // wrap again, to leave room for the deeper indent of the later lines
		lines = Wrap(safe.Text(text), s.Width-len(indent)-len(continuation))
	}
	colors := map[string]lipgloss.Style{"+": s.Success, "-": s.Failure, "~": s.Warning}
	lead := colors[sign].Render(sign) + " "
	for _, line := range lines {
		fmt.Fprintf(b, "%s%s%s\n", indent, lead, line)
		lead = continuation
	}
}
