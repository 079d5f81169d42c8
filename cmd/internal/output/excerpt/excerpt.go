// Package excerpt prints errors, warnings and notes as a compiler does: each with its source line, an underline and the
// suggested action.
package excerpt

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/charmbracelet/lipgloss"

	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/quantity"
	"nines/cmd/internal/words/safe"
	"nines/model"
)

// A Source returns the text of a file, or nil if it is not available.
type Source func(file string) []byte

// Diagnostics writes each diagnostic to w with an excerpt of the source that it refers to, followed by a line that
// counts them. It writes nothing for an empty list.
func Diagnostics(w io.Writer, list []model.Diagnostic, source Source, style layout.Style) {
	if len(list) == 0 {
		return
	}
	p := printer{style: style, source: source, lines: map[string][][]rune{}}
	for _, d := range list {
		p.diagnostic(d)
	}
	fmt.Fprintln(&p.out, countBySeverity(list))
	io.WriteString(w, p.out.String())
}

// countBySeverity returns a summary of the diagnostics, such as "2 errors, 1 warning".
func countBySeverity(list []model.Diagnostic) string {
	var counts [model.Note + 1]int // by severity, of which Note is the last
	for _, d := range list {
		counts[d.Severity]++
	}
	var words []string
	for severity, n := range counts {
		if n > 0 {
			name := model.Severity(severity).String()
			words = append(words, quantity.Plural(n, "1 "+name, "%d "+name+"s"))
		}
	}
	return strings.Join(words, ", ")
}

// A printer formats diagnostics into out.
type printer struct {
	style  layout.Style
	source Source
	lines  map[string][][]rune // cache of the lines of each file
	out    strings.Builder
}

// An underline marks a range in a source excerpt.
type underline struct {
	pos     model.Pos
	label   string
	primary bool // the position of the diagnostic itself, not a related one
}

// diagnostic appends one diagnostic to the output: its summary, position, source excerpt and help.
func (p *printer) diagnostic(d model.Diagnostic) {
	d = summary.WithHint(d) // fills in a missing Help from the code of the diagnostic
	color := p.severityColor(d.Severity)
	p.summaryLines(d, color)

	gutter := 1 // width of the line numbers
	if d.Pos.Line != 0 {
		underlines := []underline{{pos: d.Pos, primary: true}}
		if d.Second.Line > 0 { // a related position, such as an earlier declaration
			underlines = append(underlines, underline{pos: d.Second, label: d.Label})
		}
		gutter = len(strconv.Itoa(max(d.Pos.Line, d.Second.Line)))
		fmt.Fprintf(&p.out, "%s %s\n", p.emptyGutter(gutter, "┌─"), safe.Text(d.Pos.String()))
		p.excerpt(underlines, gutter, color)
	}
	if d.Help != "" {
		p.style.WriteHanging(&p.out, p.emptyGutter(gutter, "")+p.style.Note.Render("= help: "), safe.Text(d.Help))
	}
	p.out.WriteString("\n")
}

// summaryLines appends the top of a diagnostic, as in "error[E101]: unknown name". The part before the message gets the
// given color. Only a terminal gets wrapped lines, because elsewhere a single line is easier to search.
func (p *printer) summaryLines(d model.Diagnostic, color lipgloss.Style) {
	const indent = "  " // of the lines after the first
	lead := d.Severity.String()
	if d.Code != "" {
		lead += "[" + d.Code + "]"
	}
	lead += ":"
	text := lead + " " + safe.Text(d.Summary)
	lines := []string{text}
	if p.style.Terminal {
		lines = layout.Wrap(text, p.style.Width-len(indent))
	}
	afterLead := lines[0][len(lead):]
	fmt.Fprintf(&p.out, "%s%s\n", color.Render(lead), p.style.Title.Render(afterLead))
	for _, line := range lines[1:] {
		fmt.Fprintf(&p.out, "%s%s\n", indent, p.style.Title.Render(line))
	}
}

// severityColor returns the color for errors, warnings or notes.
func (p *printer) severityColor(s model.Severity) lipgloss.Style {
	colors := [...]lipgloss.Style{
		model.Error:   p.style.Failure,
		model.Warning: p.style.Warning,
		model.Note:    p.style.Note,
	}
	return colors[s]
}

// emptyGutter returns the left margin of a line without a line number: blanks, followed by border. gutter is the width
// of the line numbers on the other lines.
func (p *printer) emptyGutter(gutter int, border string) string {
	return strings.Repeat(" ", gutter+1) + p.style.ExcerptMargin.Render(border)
}

// excerpt appends the numbered source lines that the underlines refer to, each followed by its underlines. The line
// numbers are gutter columns wide. The primary underline gets primaryColor.
func (p *printer) excerpt(underlines []underline, gutter int, primaryColor lipgloss.Style) {
	slices.SortStableFunc(underlines, func(a, b underline) int { return a.pos.Line - b.pos.Line })
	lastLine := 0
	for _, u := range underlines {
		text, ok := p.line(u.pos)
		if !ok {
			continue
		}
		const borderWidth = 3 // of " │ "
		view := newSourceView(text, u.pos, p.style.Width-gutter-borderWidth)
		if u.pos.Line != lastLine {
			number := p.style.ExcerptMargin.Render(fmt.Sprintf("%*d │", gutter, u.pos.Line))
			fmt.Fprintln(&p.out, strings.TrimRight(number+" "+view.text, " "))
			lastLine = u.pos.Line
		}
		color := p.style.ExcerptMargin
		symbol := "-"
		if u.primary {
			color = primaryColor
			symbol = "^"
		}
		marker := strings.TrimRight(strings.Repeat(symbol, view.length)+" "+safe.Text(u.label), " ")
		indent := strings.Repeat(" ", view.offset)
		fmt.Fprintf(&p.out, "%s %s%s\n", p.emptyGutter(gutter, "│"), indent, color.Render(marker))
	}
}

// line returns the source line in which pos starts, and whether it is available.
func (p *printer) line(pos model.Pos) ([]rune, bool) {
	lines, seen := p.lines[pos.File]
	if !seen {
		if text := p.source(pos.File); text != nil {
			for line := range strings.SplitSeq(string(text), "\n") {
				lines = append(lines, []rune(strings.TrimSuffix(line, "\r")))
			}
		}
		p.lines[pos.File] = lines
	}
	if pos.Line < 1 || pos.Line > len(lines) {
		return nil, false
	}
	return lines[pos.Line-1], true
}

// A sourceView is a source line prepared for display.
type sourceView struct {
	text           string
	offset, length int // the range to underline, in terminal columns
}

const leadColumns = 20 // columns kept before the underlined range when a long line is cut

// newSourceView prepares a source line for display in at most room columns. It expands tabs, and cuts a long line with
// ellipses so that the range pos stays visible. A range that continues on later lines is underlined to the line's end.
func newSourceView(runes []rune, pos model.Pos, room int) sourceView {
	// from and to are the range as indexes into runes. Columns in pos count from 1.
	from := min(max(pos.Column-1, 0), len(runes))
	to := len(runes)
	if pos.EndLine <= pos.Line {
		to = min(max(pos.EndColumn-1, from), len(runes))
	}
	before, marked, after := runes[:from], runes[from:to], runes[to:]
	var lead, tail string          // ellipses
	isHuge := len(runes) > 10*room // measuring the width of such a line would be slow
	if isHuge || runesWidth(runes) > room {
		before = lastColumns(before, min(leadColumns, room/3))
		if len(before) < from {
			lead = "…"
		}
		const ellipses = 2 // columns for lead and tail
		marked, tail = layout.Truncate(marked, room-runesWidth(before)-ellipses)
		if tail == "" {
			after, tail = layout.Truncate(after, room-runesWidth(before, marked)-ellipses)
		} else { // not even the marked range fits
			after = nil
		}
	}
	text := lead + layout.ExpandTabs(string(slices.Concat(before, marked, after))) + tail
	start := layout.Width(lead + layout.ExpandTabs(string(before)))
	end := layout.Width(lead + layout.ExpandTabs(string(before)+string(marked)))
	return sourceView{text: strings.TrimRight(text, " "), offset: start, length: max(1, end-start)}
}

// runesWidth returns the number of columns that the parts take up when they are joined and their tabs are expanded.
func runesWidth(parts ...[]rune) int {
	return layout.Width(layout.ExpandTabs(string(slices.Concat(parts...))))
}

// lastColumns returns a suffix of r that has at most width runes and fits into width columns.
func lastColumns(r []rune, width int) []rune {
	r = r[max(0, len(r)-width):]
	for runesWidth(r) > width { // tabs and wide characters take several columns
		r = r[1:]
	}
	return r
}

// Failure writes an error that has no source position to w, followed by its help if there is any.
func Failure(w io.Writer, summary, help string, style layout.Style) {
	p := printer{style: style}
	p.diagnostic(model.Diagnostic{Summary: summary, Help: help})
	io.WriteString(w, strings.TrimSuffix(p.out.String(), "\n"))
}
