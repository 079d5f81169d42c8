package report

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/charmbracelet/lipgloss"

	"nines/cmd/internal/chart"
	"nines/cmd/internal/summary"
	"nines/model"
)

// Source returns the text of a file, nil if it is not available.
type Source func(file string) []byte

// Diagnostics shows each diagnostic beside the source it speaks of, then a
// line that counts them. Nothing is written for an empty list.
func Diagnostics(w io.Writer, list []model.Diagnostic, source Source, style Style) {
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

// countBySeverity says how many there are of each severity.
func countBySeverity(list []model.Diagnostic) string {
	var n [3]int
	for _, d := range list {
		n[d.Severity]++
	}
	var words []string
	for s, k := range n {
		if name := model.Severity(s).String(); k > 0 {
			words = append(words, plural(k, "1 "+name, "%d "+name+"s"))
		}
	}
	return strings.Join(words, ", ")
}

// printer writes diagnostics and keeps the lines of the files they are in.
type printer struct {
	style  Style
	source Source
	lines  map[string][][]rune
	out    strings.Builder
}

// a mark underlines a stretch of one line.
type mark struct {
	pos   model.Pos
	label string
	main  bool
}

func (p *printer) diagnostic(d model.Diagnostic) {
	name := d.Severity.String()
	if d.Code != "" {
		name += "[" + d.Code + "]"
	}
	d = summary.WithHint(d)
	lines := []string{name + ": " + chart.Clean(d.Summary)}
	if p.style.Terminal { // elsewhere one line is easier to search
		lines = wrap(lines[0], p.style.width-2)
	}
	fmt.Fprintf(&p.out, "%s%s\n", p.severity(d.Severity).Render(name+":"), p.style.title.Render(lines[0][len(name)+1:]))
	for _, line := range lines[1:] {
		fmt.Fprintf(&p.out, "  %s\n", p.style.title.Render(line))
	}
	marks := []mark{{d.Pos, "", true}}
	if d.Second.Line > 0 {
		marks = append(marks, mark{d.Second, d.Label, false})
	}
	gutter := len(strconv.Itoa(max(d.Pos.Line, d.Second.Line)))
	if d.Pos.Line == 0 {
		gutter = 1
	} else {
		fmt.Fprintf(&p.out, "%s %s\n", p.edge(gutter, "┌─"), chart.Clean(d.Pos.String()))
		p.excerpt(marks, gutter, p.severity(d.Severity))
	}
	if d.Help != "" {
		p.style.hanging(&p.out, p.edge(gutter, "")+p.style.note.Render("= help: "), chart.Clean(d.Help))
	}
	p.out.WriteString("\n")
}

func (p *printer) severity(s model.Severity) lipgloss.Style {
	return [...]lipgloss.Style{p.style.failure, p.style.warning, p.style.note}[s]
}

// edge returns the start of a line without number.
func (p *printer) edge(gutter int, sign string) string {
	return strings.Repeat(" ", gutter+1) + p.style.link.Render(sign)
}

// excerpt shows the lines of the marks, each with its marks below.
func (p *printer) excerpt(marks []mark, gutter int, main lipgloss.Style) {
	slices.SortStableFunc(marks, func(a, b mark) int { return a.pos.Line - b.pos.Line })
	shown := 0
	for _, m := range marks {
		text, ok := p.line(m.pos)
		if !ok {
			continue
		}
		view := newView(text, m.pos, p.style.width-gutter-3)
		if m.pos.Line != shown {
			number := p.style.link.Render(fmt.Sprintf("%*d │", gutter, m.pos.Line))
			fmt.Fprintln(&p.out, strings.TrimRight(number+" "+view.text, " "))
			shown = m.pos.Line
		}
		colour, sign := main, "^"
		if !m.main {
			colour, sign = p.style.link, "-"
		}
		under := strings.TrimRight(strings.Repeat(sign, view.length)+" "+chart.Clean(m.label), " ")
		fmt.Fprintf(&p.out, "%s %s%s\n", p.edge(gutter, "│"), strings.Repeat(" ", view.offset), colour.Render(under))
	}
}

// line returns the line of a file that pos starts in.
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

// A view is a line of source as it is shown, with the stretch to underline in
// columns of the terminal.
type view struct {
	text           string
	offset, length int
}

const (
	tabWidth    = 4
	leadColumns = 20 // columns kept before the stretch when a long line is cut
)

// newView lays out a line in at most room columns around the stretch pos.
// Tabs become spaces, a stretch that goes on in a later line ends with this one.
func newView(runes []rune, pos model.Pos, room int) view {
	from := min(max(pos.Column-1, 0), len(runes))
	to := len(runes)
	if pos.EndLine <= pos.Line {
		to = min(max(pos.EndColumn-1, from), len(runes))
	}
	before, marked, after := runes[:from], runes[from:to], runes[to:]
	lead, tail := "", ""
	if len(runes) > 10*room || lipgloss.Width(expandTabs(string(runes))) > room {
		keep := min(leadColumns, room/3)
		before = before[max(0, len(before)-keep):]
		for lipgloss.Width(expandTabs(string(before))) > keep { // tabs and wide characters
			before = before[1:]
		}
		if len(before) < from {
			lead = "…"
		}
		marked, tail = truncate(marked, room-lipgloss.Width(expandTabs(string(before)))-2)
		if tail == "" {
			after, tail = truncate(after, room-lipgloss.Width(expandTabs(string(before)+string(marked)))-2)
		} else {
			after = nil
		}
	}
	prefix := lead + expandTabs(string(before))
	through := expandTabs(string(before) + string(marked))
	v := view{offset: lipgloss.Width(prefix), text: strings.TrimRight(lead+expandTabs(string(before)+string(marked)+string(after))+tail, " ")}
	v.length = max(1, lipgloss.Width(lead+through)-v.offset)
	return v
}

// truncate keeps the first runes that fit into width columns.
func truncate(r []rune, width int) ([]rune, string) {
	used := 0
	for i, c := range r {
		if used += lipgloss.Width(expandTabs(string(c))); used > width {
			return r[:i], "…"
		}
	}
	return r, ""
}

// expandTabs makes a line safe and replaces tabs by the spaces up to the next stop.
func expandTabs(s string) string {
	var b strings.Builder
	column := 0
	for i, part := range strings.Split(s, "\t") {
		if i > 0 {
			n := tabWidth - column%tabWidth
			b.WriteString(strings.Repeat(" ", n))
			column += n
		}
		part = chart.Clean(part)
		b.WriteString(part)
		column += lipgloss.Width(part)
	}
	return b.String()
}

// Failure shows an error that has no position, with its help.
func Failure(w io.Writer, summary, help string, style Style) {
	p := printer{style: style}
	p.diagnostic(model.Diagnostic{Summary: summary, Help: help})
	io.WriteString(w, strings.TrimSuffix(p.out.String(), "\n"))
}
