package report

import (
	"fmt"
	"io"
	"math"
	"strings"

	"github.com/charmbracelet/lipgloss"
	"github.com/muesli/termenv"

	"nines/cmd/internal/chart"
	"nines/cmd/internal/lists"
	"nines/model"
)

// A Style is how text is shown: how wide, and the colours, which are plain where
// colour is not wanted.
type Style struct {
	Terminal bool // the text goes to a terminal, so long tables may be shortened

	width                             int
	text, title, head, dim, own, link lipgloss.Style
	success, failure, warning, note   lipgloss.Style
}

// Widths between which tables and bars are laid out.
const (
	minWidth     = 60
	DefaultWidth = 80
	maxWidth     = 110
)

// NewStyle makes a style for so many columns. Colours are the terminal's own
// sixteen, so that they fit a light and a dark background without asking the
// terminal which it has.
func NewStyle(columns int, colour bool) Style {
	r := lipgloss.NewRenderer(io.Discard)
	r.SetColorProfile(termenv.Ascii)
	if colour {
		r.SetColorProfile(termenv.ANSI)
	}
	plain := r.NewStyle
	shade := func(c string) lipgloss.Style { return plain().Foreground(lipgloss.Color(c)) }
	return Style{
		width: min(max(columns, minWidth), maxWidth),
		text:  plain(), title: plain().Bold(true), head: plain().Faint(true), dim: plain().Faint(true),
		own: shade("6"), link: shade("4"),
		success: shade("2").Bold(true), failure: shade("1").Bold(true), warning: shade("3").Bold(true), note: shade("6").Bold(true),
	}
}

// heading shows what a result is of: the title of the model, what was read, how
// it was answered, and why that is not all.
func (l Style) heading(b *strings.Builder, title string, words []string, caveat string) {
	if title != "" {
		l.paragraph(b, "", chart.Clean(title), l.title)
	}
	for _, line := range fill(words, " · ", l.width) {
		fmt.Fprintln(b, l.dim.Render(line))
	}
	if caveat != "" {
		fmt.Fprintln(b, l.warning.Render(caveat))
	}
}

// hanging shows text beside its lead.
func (l Style) hanging(b *strings.Builder, lead, text string) {
	indent := lipgloss.Width(lead)
	for _, line := range wrap(text, l.width-indent) {
		fmt.Fprintf(b, "%s%s\n", lead, line)
		lead = strings.Repeat(" ", indent)
	}
}

// paragraph shows text in lines that fit beside a margin.
func (l Style) paragraph(b *strings.Builder, margin, text string, colour lipgloss.Style) {
	for _, line := range wrap(text, l.width-len(margin)) {
		fmt.Fprintf(b, "%s%s\n", margin, colour.Render(line))
	}
}

// textWidth returns the number of terminal columns that text takes.
func textWidth(text string) int { return lipgloss.Width(text) }

// fill joins pieces into lines of at most width columns.
func fill(pieces []string, separator string, width int) []string {
	var lines []string
	line := ""
	for _, piece := range pieces {
		switch {
		case line == "":
			line = piece
		case lipgloss.Width(line+separator+piece) > width:
			lines = append(lines, line)
			line = piece
		default:
			line += separator + piece
		}
	}
	return append(lines, line)
}

func padRight(s string, width int) string {
	return s + strings.Repeat(" ", max(0, width-lipgloss.Width(s)))
}

func padLeft(s string, width int) string {
	return strings.Repeat(" ", max(0, width-lipgloss.Width(s))) + s
}

// bar draws a part of full columns in eighths of a column; what is not zero
// shows.
func bar(part float64, full int) string {
	if !(part > 0) || full <= 0 {
		return ""
	}
	eighths := max(1, int(math.Round(min(part, 1)*float64(8*full))))
	b := strings.Repeat("█", eighths/8)
	if rest := eighths % 8; rest > 0 {
		b += string([]rune("▏▎▍▌▋▊▉")[rest-1])
	}
	return b
}

// sign returns what a requirement is marked with.
func sign(s model.Status) string {
	return map[model.Status]string{model.Pass: "✓", model.Fail: "✗", model.Undecided: "?"}[s]
}

// mark returns how the sign of a requirement is shown.
func (l Style) mark(sign string) lipgloss.Style {
	switch sign {
	case "✓", "+":
		return l.success
	case "✗":
		return l.failure
	}
	return l.warning
}

// A requirementRow is a requirement and how it came out, as all formats show it.
type requirementRow struct {
	Mark, Text string
	Answer     []string // what was measured, then what is to be said of it
	Status     string
	Line       int
}

// requirements shows a table of them, what is to be said of each below it.
func (l Style) requirements(b *strings.Builder, margin, below string, list []requirementRow) {
	p := table{align: "ll", rows: lists.Map(list, func(r requirementRow) []string { return []string{r.Mark + " " + r.Text, r.Answer[0]} })}
	p, widths := p.fitted(l.width - len(margin))
	for i, row := range p.rows {
		for _, line := range p.lines(row, widths) {
			if rest, first := strings.CutPrefix(line, list[i].Mark); first {
				line = l.mark(list[i].Mark).Render(list[i].Mark) + rest
			}
			fmt.Fprintf(b, "%s%s\n", margin, line)
		}
		for _, text := range list[i].Answer[1:] {
			l.paragraph(b, below, text, l.dim)
		}
	}
}

// text writes a document for people.
func (d *document) text(style Style) string {
	var b strings.Builder
	style.heading(&b, d.title, d.about, d.caveat)
	for _, t := range d.tables {
		t.blockText(&b, style)
	}
	return b.String()
}

// Space between columns, and columns of text at least.
const (
	gap       = 2
	leastText = 12
	margin    = "   "
)

// text lays a table out as lines. A table of figures that is too wide is split, and the first column repeated.
func (t table) text(b *strings.Builder, style Style) {
	if t.caption == nil && t.rows == nil && t.after == nil {
		return
	}
	b.WriteString("\n")
	margin, names := margin, style.text
	if t.caption == nil {
		margin, names = " ", style.title
	}
	if t.plain {
		t.head = nil
	}
	if t.caption != nil {
		style.caption(b, t.caption)
	}
	room := style.width - len(margin)
	var rest *table
	if columns := len(t.head); t.align == "" && lineWidth(t.widths()) > room && columns > 2 {
		n := columns - 1
		for n > 2 && lineWidth(t.widths()[:n]) > room {
			n--
		}
		more := t.columns(n, columns)
		rest, t = &more, t.columns(1, n)
	}
	t, widths := t.fitted(room)
	if strings.Join(t.head, "") != "" && len(t.rows) > 0 {
		fmt.Fprintf(b, "%s%s\n", margin, style.head.Render(t.lines(t.head, widths)[0]))
	}
	for i, row := range t.rows {
		if t.remark != "" && i == t.remarkBefore {
			style.paragraph(b, margin, t.remark, style.dim)
		}
		for k, line := range t.lines(row, widths) {
			switch name, first := strings.CutPrefix(line, row[0]); {
			case len(row) == 1 && len(widths) > 1:
				line = style.head.Render(line)
			case k == 0 && first:
				line = names.Render(row[0]) + name
			}
			if k == 0 && t.bars != nil {
				line = padRight(line, lineWidth(widths)+gap)
				line += style.own.Render(bar(t.bars[i], room-1-lipgloss.Width(line)))
			}
			fmt.Fprintf(b, "%s%s\n", margin, strings.TrimRight(line, " "))
		}
	}
	if t.remark != "" && t.remarkBefore == len(t.rows) {
		style.paragraph(b, margin, t.remark, style.dim)
	}
	for _, text := range t.after {
		style.paragraph(b, margin, text, style.dim)
	}
	if rest != nil {
		rest.text(b, style)
	}
}

// columns keeps the first column and those from one to before another.
func (t table) columns(from, to int) table {
	cut := func(row []string) []string {
		return append(row[:1:1], row[min(from, len(row)):min(to, len(row))]...)
	}
	return table{head: cut(t.head), rows: lists.Map(t.rows, cut), remark: t.remark, remarkBefore: t.remarkBefore}
}

// fitted makes a table fit into the room: columns of text at its right are left
// out, then the widest column of text is narrowed. It gives the widths.
func (t table) fitted(room int) (table, []int) {
	t.align = t.aligned()
	widths := t.widths()
	for last := len(widths) - 1; last > 1 && t.align[last] == 'l' && lineWidth(widths) > room && widths[last] < leastText; last-- {
		widths = widths[:last]
		t.align = t.align[:last]
	}
	widest := 0
	for i := range widths {
		if t.align[i] == 'l' && widths[i] > widths[widest] {
			widest = i
		}
	}
	if over := lineWidth(widths) - room; over > 0 {
		widths[widest] = max(leastText, widths[widest]-over)
	}
	return t, widths
}

// widths of the columns.
func (t table) widths() []int {
	widths := make([]int, len(t.aligned()))
	for _, row := range append([][]string{t.head}, t.rows...) {
		for i, cell := range row {
			widths[i] = max(widths[i], lipgloss.Width(cell))
		}
	}
	return widths
}

// lineWidth returns the width of a line.
func lineWidth(widths []int) int {
	sum := gap * (len(widths) - 1)
	for _, width := range widths {
		sum += width
	}
	return sum
}

// lines lays out a row; text that is too wide for its column goes on below.
func (t table) lines(row []string, widths []int) []string {
	var lines []string
	at := 0
	for i, width := range widths[:min(len(widths), len(row))] {
		parts := []string{row[i]}
		indent := strings.TrimSuffix(row[i], strings.TrimLeft(row[i], " "))
		if lipgloss.Width(row[i]) > width {
			parts = wrap(row[i], width-gap-len(indent))
			parts[0] = indent + parts[0]
		}
		for k, part := range parts {
			if k > 0 {
				part = indent + strings.Repeat(" ", gap) + part
			}
			if k == len(lines) {
				lines = append(lines, "")
			}
			if t.align[i] == 'r' {
				part = padLeft(part, width)
			}
			if i > 0 { // a long word stands out of its column
				at = max(at, lipgloss.Width(lines[k])+gap)
			}
			lines[k] = padRight(lines[k], at) + part
		}
		at += width + gap
	}
	for k := range lines {
		lines[k] = strings.TrimRight(lines[k], " ")
	}
	return lines
}
