package report

import (
	"fmt"
	"io"
	"math"
	"strings"

	"github.com/charmbracelet/lipgloss"
	"github.com/muesli/termenv"

	"nines/cmd/internal/output/chart"
	"nines/model"
)

// A Style holds the width and the colors of text output. Without color, all its colors print plain text.
type Style struct {
	Terminal bool // the text goes to a terminal, so long tables may be shortened

	width                           int // in columns
	text, title, head, dim          lipgloss.Style
	bars                            lipgloss.Style // the bars beside a table
	excerptMargin                   lipgloss.Style // the margin of a source excerpt
	success, failure, warning, note lipgloss.Style
}

// Text is laid out for a width between minWidth and maxWidth columns.
const (
	minWidth     = 60
	DefaultWidth = 80
	maxWidth     = 110
)

// NewStyle returns a style for a terminal with the given number of columns, limited to the range from minWidth to
// maxWidth. If color is set, it uses the terminal's 16 standard colors, which suit both light and dark backgrounds.
func NewStyle(columns int, color bool) Style {
	r := lipgloss.NewRenderer(io.Discard)
	r.SetColorProfile(termenv.Ascii)
	if color {
		r.SetColorProfile(termenv.ANSI)
	}
	const red, green, yellow, blue, cyan = "1", "2", "3", "4", "6" // ANSI color numbers
	colored := func(c string) lipgloss.Style { return r.NewStyle().Foreground(lipgloss.Color(c)) }
	return Style{
		width:         min(max(columns, minWidth), maxWidth),
		text:          r.NewStyle(),
		title:         r.NewStyle().Bold(true),
		head:          r.NewStyle().Faint(true),
		dim:           r.NewStyle().Faint(true),
		bars:          colored(cyan),
		excerptMargin: colored(blue),
		success:       colored(green).Bold(true),
		failure:       colored(red).Bold(true),
		warning:       colored(yellow).Bold(true),
		note:          colored(cyan).Bold(true),
	}
}

// heading writes the top of an output to b: the model's title, the words joined with " · ", and a warning such as
// "PARTIAL: interrupted". The title and the caveat may be empty.
func (s Style) heading(b *strings.Builder, title string, words []string, caveat string) {
	if title != "" {
		s.paragraph(b, "", chart.Clean(title), s.title)
	}
	for _, line := range fillLines(words, " · ", s.width) {
		s.paragraph(b, "", line, s.dim)
	}
	if caveat != "" {
		fmt.Fprintln(b, s.warning.Render(caveat))
	}
}

// hanging writes lead and then the wrapped text to b, indenting the later lines by the width of lead.
func (s Style) hanging(b *strings.Builder, lead, text string) {
	indent := textWidth(lead)
	for _, line := range wrap(text, s.width-indent) {
		fmt.Fprintf(b, "%s%s\n", lead, line)
		lead = strings.Repeat(" ", indent)
	}
}

// paragraph writes wrapped text to b in the given color, starting each line with margin.
func (s Style) paragraph(b *strings.Builder, margin, text string, color lipgloss.Style) {
	for _, line := range wrap(text, s.width-len(margin)) {
		fmt.Fprintf(b, "%s%s\n", margin, color.Render(line))
	}
}

// textWidth returns the number of terminal columns that text takes.
func textWidth(text string) int { return lipgloss.Width(text) }

// fillLines joins pieces with a separator into lines of at most width columns. It never breaks a piece.
func fillLines(pieces []string, separator string, width int) []string {
	var lines []string
	line := ""
	for _, piece := range pieces {
		switch {
		case line == "":
			line = piece
		case textWidth(line+separator+piece) > width:
			lines = append(lines, line)
			line = piece
		default:
			line += separator + piece
		}
	}
	return append(lines, line)
}

// padRight appends spaces to s until it is width columns wide.
func padRight(s string, width int) string {
	return s + strings.Repeat(" ", max(0, width-textWidth(s)))
}

// padLeft prepends spaces to s until it is width columns wide.
func padLeft(s string, width int) string {
	return strings.Repeat(" ", max(0, width-textWidth(s))) + s
}

// barText returns block characters that fill a fraction of width columns, to the nearest eighth of a column. Any
// positive fraction gives a visible bar.
func barText(fraction float64, width int) string {
	if !(fraction > 0) || width <= 0 { // unlike fraction <= 0, this is also true for NaN
		return ""
	}
	eighths := max(1, int(math.Round(min(fraction, 1)*float64(8*width))))
	b := strings.Repeat("█", eighths/8)
	if rest := eighths % 8; rest > 0 {
		// These blocks are one to seven eighths of a column wide.
		b += string([]rune("▏▎▍▌▋▊▉")[rest-1])
	}
	return b
}

// statusSymbol returns the symbol for the status of a requirement: "✓", "✗" or "?". It returns "" for an invalid
// status.
func statusSymbol(s model.Status) string {
	return map[model.Status]string{model.Pass: "✓", model.Fail: "✗", model.Undecided: "?"}[s]
}

// symbolColor returns the color for the symbol before a requirement: success for "✓" and "+", failure for "✗", and
// warning for any other.
func (s Style) symbolColor(sign string) lipgloss.Style {
	switch sign {
	case "✓", "+":
		return s.success
	case "✗":
		return s.failure
	}
	return s.warning
}

// A requirementRow is a requirement and its verdict, ready for display in any format.
type requirementRow struct {
	Mark   string // a symbol such as "✓"
	Text   string
	Answer []string // the measured value, followed by lines of details
	Status string
	Line   int // in the model file
}

// measuredValue returns the text that appears beside the requirement.
func (r requirementRow) measuredValue() string { return r.Answer[0] }

// details returns the lines that appear below the requirement.
func (r requirementRow) details() []string { return r.Answer[1:] }

// requirements writes a table of requirements and their measured values to b. Each row starts with margin. Its details
// follow on separate lines, which start with detailMargin.
func (s Style) requirements(b *strings.Builder, margin, detailMargin string, list []requirementRow) {
	t := table{align: "ll"} // two left-aligned columns
	for _, r := range list {
		t.rows = append(t.rows, []string{r.Mark + " " + r.Text, r.measuredValue()})
	}
	t, widths := t.fitted(s.width - len(margin))
	for i, r := range list {
		for _, line := range t.rowLines(t.rows[i], widths) {
			if rest, hasMark := strings.CutPrefix(line, r.Mark); hasMark {
				line = s.symbolColor(r.Mark).Render(r.Mark) + rest
			}
			fmt.Fprintf(b, "%s%s\n", margin, line)
		}
		for _, text := range r.details() {
			s.paragraph(b, detailMargin, text, s.dim)
		}
	}
}

// text returns the document in the text format.
func (d *document) text(style Style) string {
	var b strings.Builder
	style.heading(&b, d.title, d.header, d.caveat)
	for _, t := range d.blocks {
		t.blockText(&b, style)
	}
	return b.String()
}

const (
	gap          = 2     // spaces between the columns of a table
	minTextWidth = 12    // a text column is not narrowed below this width
	margin       = "   " // indentation below a caption
)

// text writes the table to b with its caption, bars and footnotes. A table of numbers that is too wide continues in a
// second table, which repeats the first column.
func (t table) text(b *strings.Builder, style Style) {
	if t.caption == nil && t.rows == nil && t.footnotes == nil {
		return
	}
	b.WriteString("\n")
	indent := " "
	nameColor := style.title
	if t.caption != nil {
		style.caption(b, t.caption)
		indent = margin
		nameColor = style.text
	}
	if t.hideHeadInText {
		t.head = nil // a plain table has no column headings in the text format
	}
	room := style.width - len(indent)
	t, rest := t.splitColumns(room)
	t, widths := t.fitted(room)

	if strings.Join(t.head, "") != "" && len(t.rows) > 0 {
		// Only the first line of headings that wrap is shown.
		fmt.Fprintf(b, "%s%s\n", indent, style.head.Render(t.rowLines(t.head, widths)[0]))
	}
	for i := range t.rows {
		t.writeRow(b, style, i, widths, indent, nameColor)
	}
	for _, text := range t.footnotes {
		style.paragraph(b, indent, text, style.dim)
	}
	if rest != nil {
		rest.text(b, style)
	}
}

// writeRow writes row i of the table and its bar to b, in columns of the given widths. The first cell is the name of
// the row. It gets nameColor, unless it is wrapped or padded on the left.
func (t table) writeRow(b *strings.Builder, style Style, i int, widths []int, indent string, nameColor lipgloss.Style) {
	row := t.rows[i]
	isSubheading := len(row) == 1 && len(widths) > 1
	for k, line := range t.rowLines(row, widths) {
		isFirstLine := k == 0
		afterName, hasName := strings.CutPrefix(line, row[0])
		if isSubheading {
			line = style.head.Render(line)
		} else if isFirstLine && hasName {
			line = nameColor.Render(row[0]) + afterName
		}
		if isFirstLine && t.bars != nil {
			// Bars start after the last column, and end one column before the right edge.
			line = padRight(line, lineWidth(widths)+gap)
			barWidth := style.width - len(indent) - textWidth(line) - 1
			line += style.bars.Render(barText(t.bars[i], barWidth))
		}
		fmt.Fprintf(b, "%s%s\n", indent, strings.TrimRight(line, " "))
	}
}

// splitColumns divides a table of numbers that is wider than room into the columns that fit and the rest. Both keep the
// first column. If t fits, has at most two columns or has an explicit alignment, splitColumns returns t and nil.
func (t table) splitColumns(room int) (first table, rest *table) {
	columns := len(t.head)
	if t.align != "" || columns <= 2 || lineWidth(t.widths()) <= room {
		return t, nil
	}
	n := columns - 1 // the number of columns in the first table, which keeps at least two
	for n > 2 && lineWidth(t.widths()[:n]) > room {
		n--
	}
	more := t.selectColumns(n, columns)
	return t.selectColumns(1, n), &more
}

// selectColumns returns a table with the first column of t, followed by the columns with indexes in [from, to).
func (t table) selectColumns(from, to int) table {
	cut := func(row []string) []string {
		n := len(row) // a subheading has fewer cells than the other rows
		return append([]string{row[0]}, row[min(from, n):min(to, n)]...)
	}
	out := table{head: cut(t.head)}
	for _, row := range t.rows {
		out.rows = append(out.rows, cut(row))
	}
	return out
}

// fitted returns the table and its column widths, adjusted to fit into room terminal columns. Only the left-aligned
// columns, which hold text, give way:
//
//  1. Text columns that are too narrow to wrap, such as "line 12", are dropped from the right, down to two columns.
//  2. If the table is still too wide, the widest text column is narrowed, so that its cells wrap.
func (t table) fitted(room int) (table, []int) {
	t.align = t.alignment()
	widths := t.widths()
	for len(widths) > 2 && lineWidth(widths) > room {
		last := len(widths) - 1
		isNarrowText := t.align[last] == 'l' && widths[last] < minTextWidth
		if !isNarrowText {
			break
		}
		widths = widths[:last]
		t.align = t.align[:last]
	}
	widest := 0
	for i := range widths {
		if t.align[i] == 'l' && widths[i] > widths[widest] {
			widest = i
		}
	}
	if excess := lineWidth(widths) - room; excess > 0 {
		widths[widest] = max(minTextWidth, widths[widest]-excess)
	}
	return t, widths
}

// widths returns the width of the widest cell in each column, including the heading.
func (t table) widths() []int {
	widths := make([]int, len(t.alignment()))
	for _, row := range append([][]string{t.head}, t.rows...) {
		for i, cell := range row {
			widths[i] = max(widths[i], textWidth(cell))
		}
	}
	return widths
}

// lineWidth returns the total width of columns with the given widths, including the gaps between them.
func lineWidth(widths []int) int {
	sum := gap * (len(widths) - 1)
	for _, width := range widths {
		sum += width
	}
	return sum
}

// rowLines aligns the cells of a row in columns of the given widths. It returns several lines if a cell has to wrap.
func (t table) rowLines(row []string, widths []int) []string {
	var lines []string
	start := 0 // where the current column starts
	// A row may have fewer cells than there are columns, or more if fitted has dropped columns.
	for i, width := range widths[:min(len(widths), len(row))] {
		for k, part := range wrapCell(row[i], width) { // part goes on line k of the row
			if k == len(lines) {
				lines = append(lines, "")
			}
			if t.align[i] == 'r' {
				part = padLeft(part, width)
			}
			if i > 0 { // a long word may have overflowed the previous column
				start = max(start, textWidth(lines[k])+gap)
			}
			lines[k] = padRight(lines[k], start) + part
		}
		start += width + gap
	}
	for k := range lines {
		lines[k] = strings.TrimRight(lines[k], " ")
	}
	return lines
}

// clauseSeparator joins the clauses of a cell. It is the best place for a line break.
const clauseSeparator = "; "

// wrapCell breaks a cell that is wider than width into lines. All lines keep the cell's leading spaces, and those after
// the first are indented further.
func wrapCell(cell string, width int) []string {
	if textWidth(cell) <= width {
		return []string{cell}
	}
	if first, second, found := strings.Cut(cell, clauseSeparator); found && max(textWidth(first), textWidth(second)) <= width {
		return []string{first, second}
	}
	indent := strings.TrimSuffix(cell, strings.TrimLeft(cell, " ")) // the leading spaces
	lines := wrap(cell, width-gap-len(indent))
	lines[0] = indent + lines[0]
	for k := 1; k < len(lines); k++ {
		lines[k] = indent + strings.Repeat(" ", gap) + lines[k]
	}
	return lines
}
