package layout

import (
	"fmt"
	"math"
	"strings"

	"github.com/charmbracelet/lipgloss"

	"nines/cmd/internal/words/safe"
	"nines/model"
)

// Text returns the document in the text format.
func (d *Document) Text(style Style) string {
	var b strings.Builder
	style.WriteHeading(&b, d.Title, d.Header, d.Caveat)
	for _, t := range d.Blocks {
		t.WriteText(&b, style)
	}
	return b.String()
}

// Margin is the indentation below a caption.
const Margin = "   "

// WriteText writes a block of any kind to b in the text format.
func (t Block) WriteText(b *strings.Builder, style Style) {
	switch t.Kind {
	case TableKind:
		t.tableText(b, style)
	case InlineKind:
		t.inlineText(b, style)
	case ListKind:
		t.listText(b, style)
	case VerdictsKind:
		b.WriteString("\n")
		style.caption(b, t.Caption)
		style.WriteRequirements(b, Margin, Margin+"    ", t.Verdicts)
		for _, text := range t.Footnotes {
			style.WriteParagraph(b, Margin, text, style.Dim)
		}
	case NotesKind:
		b.WriteString("\n")
		for _, note := range t.Notes {
			style.noteText(b, note)
		}
		for _, text := range t.Footnotes {
			style.WriteParagraph(b, " ", text, style.Dim)
		}
	case LegendKind:
		style.WriteParagraph(b, "", t.Footnotes[0], style.Dim)
	case NextKind, CommandKind:
		b.WriteString("\n")
		if t.Command != "" {
			fmt.Fprintf(b, " %s\n", style.Dim.Render("Next: "+t.Command))
		}
		for _, text := range t.Footnotes {
			style.WriteParagraph(b, " ", text, style.Dim)
		}
	}
}

// tableText writes the table to b with its caption, bars and footnotes. A table of numbers that is too wide continues in a
// second table, which repeats the first column.
func (t Block) tableText(b *strings.Builder, style Style) {
	if t.Caption == nil && t.Rows == nil && t.Footnotes == nil {
		return
	}
	b.WriteString("\n")
	indent := " "
	nameColor := style.Title
	if t.Caption != nil {
		style.caption(b, t.Caption)
		indent = Margin
		nameColor = style.Plain
	}
	if t.HideHeadInText {
		t.Head = nil // a plain table has no column headings in the text format
	}
	room := style.Width - len(indent)
	t, rest := t.splitColumns(room)
	t, widths := t.Fitted(room)

	if strings.Join(t.Head, "") != "" && len(t.Rows) > 0 {
		// Only the first line of headings that wrap is shown.
		fmt.Fprintf(b, "%s%s\n", indent, style.head.Render(t.rowLines(t.Head, widths)[0]))
	}
	for i := range t.Rows {
		t.writeRow(b, style, i, widths, indent, nameColor)
	}
	for _, text := range t.Footnotes {
		style.WriteParagraph(b, indent, text, style.Dim)
	}
	if rest != nil {
		rest.tableText(b, style)
	}
}

// writeRow writes row i of the table and its bar to b, in columns of the given widths. The first cell is the name of
// the row. It gets nameColor, unless it is wrapped or padded on the left.
func (t Block) writeRow(b *strings.Builder, style Style, i int, widths []int, indent string, nameColor lipgloss.Style) {
	row := t.Rows[i]
	isSubheading := len(row) == 1 && len(widths) > 1
	for k, line := range t.rowLines(row, widths) {
		isFirstLine := k == 0
		afterName, hasName := strings.CutPrefix(line, row[0])
		if isSubheading {
			line = style.head.Render(line)
		} else if isFirstLine && hasName {
			line = nameColor.Render(row[0]) + afterName
		}
		if isFirstLine && t.Bars != nil {
			// Bars start after the last column, and end one column before the right edge.
			line = padRight(line, LineWidth(widths)+gap)
			barWidth := style.Width - len(indent) - Width(line) - 1
			line += style.bars.Render(barText(t.Bars[i], barWidth))
		}
		fmt.Fprintf(b, "%s%s\n", indent, strings.TrimRight(line, " "))
	}
}

// maxInlineBar is the length in columns of the longest bar that is drawn beside a row of an InlineKind table.
const maxInlineBar = 20

// inlineText writes a table whose caption shares a line with the headings of the other columns.
func (t Block) inlineText(b *strings.Builder, style Style) {
	caption := strings.Join(t.Caption, " ")
	room := style.Width - 1 // every line starts with a space
	merged, widths := t.withFirstHeading(caption).Fitted(room)
	b.WriteString("\n")
	for i, line := range merged.rowLines(merged.Head, widths) {
		// Style the caption as a title, and the rest of its line as headings. A caption that wraps gets no style.
		if headings, hasWholeCaption := strings.CutPrefix(line, caption); i == 0 && hasWholeCaption {
			line = style.Title.Render(caption) + style.head.Render(headings)
		}
		fmt.Fprintf(b, " %s\n", line)
	}
	barColumn := LineWidth(widths) + gap
	longestBar := min(maxInlineBar, room-barColumn)
	for i, row := range merged.Rows {
		hasBar := t.Bars != nil && t.Bars[i] > 0 && longestBar > 0
		for k, line := range merged.rowLines(row, widths) {
			// A row can wrap onto several lines. The bar goes on the first.
			if k == 0 && hasBar {
				line = padRight(line, barColumn) + style.bars.Render(barText(t.Bars[i], longestBar))
			}
			fmt.Fprintf(b, " %s\n", line)
		}
	}
	for _, text := range t.Footnotes {
		style.WriteParagraph(b, Margin, text, style.Dim)
	}
}

// withFirstHeading returns a table whose first column has the given heading, with its cells indented below it. Only
// the other headings, the rows and the alignment are copied from t.
func (t Block) withFirstHeading(heading string) Block {
	const indent = "  "
	out := Block{Head: append([]string{heading}, t.Head[1:]...), Align: t.Align}
	for _, row := range t.Rows {
		out.Rows = append(out.Rows, append([]string{indent + row[0]}, row[1:]...))
	}
	return out
}

// listText writes a caption, and below it labels with their phrases beside them.
func (t Block) listText(b *strings.Builder, style Style) {
	b.WriteString("\n")
	style.caption(b, t.Caption)
	column := 0 // where the phrases start
	for _, row := range t.Rows {
		column = max(column, Width(row[0])+gap)
	}
	for _, row := range t.Rows {
		label, phrases := row[0], row[1:]
		color := style.Plain
		if label == "" {
			color = style.Dim
		}
		for _, line := range fillPhrases(phrases, style.Width-len(Margin)-column) {
			fmt.Fprintf(b, "%s%s%s\n", Margin, padRight(label, column), color.Render(line))
			label = "" // only the first line shows the label
		}
	}
	for _, text := range t.Footnotes {
		style.WriteParagraph(b, Margin, text, style.Plain)
	}
}

// WriteRequirements writes a table of requirements and their measured values to b. Each row starts with margin. Its details
// follow on separate lines, which start with detailMargin.
func (s Style) WriteRequirements(b *strings.Builder, margin, detailMargin string, list []RequirementRow) {
	t := Block{Align: "ll"} // two left-aligned columns
	for _, r := range list {
		t.Rows = append(t.Rows, []string{r.Mark + " " + r.Text, r.MeasuredValue()})
	}
	t, widths := t.Fitted(s.Width - len(margin))
	for i, r := range list {
		lines := t.rowLines(t.Rows[i], widths)
		if whole := t.Rows[i][0]; Width(whole) > widths[0] && Width(margin+whole) <= s.Width { // Two wrapped texts would mix.
			lines = []string{whole}
			indent := strings.TrimPrefix(detailMargin, margin)
			for _, line := range Wrap(r.MeasuredValue(), s.Width-len(detailMargin)) {
				lines = append(lines, indent+line)
			}
		}
		for _, line := range lines {
			if rest, hasMark := strings.CutPrefix(line, r.Mark); hasMark {
				line = s.SymbolColor(r.Mark, r.AtRisk).Render(r.Mark) + rest
			}
			fmt.Fprintf(b, "%s%s\n", margin, line)
		}
		for _, text := range r.Details() {
			s.WriteParagraph(b, detailMargin, text, s.Dim)
		}
	}
}

// noteText writes a note with its code, and then its action on a line of its own.
func (s Style) noteText(b *strings.Builder, note model.Diagnostic) {
	lead := noteLead(note)
	for i, line := range Wrap(lead+" "+safe.Text(note.Summary), s.Width-len(Margin)) {
		if i == 0 {
			fmt.Fprintf(b, " %s%s\n", s.Note.Render(lead), line[len(lead):])
		} else {
			fmt.Fprintf(b, "%s%s\n", Margin, line)
		}
	}
	if note.Help != "" {
		s.WriteParagraph(b, Margin, safe.Text(note.Help), s.Plain)
	}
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
