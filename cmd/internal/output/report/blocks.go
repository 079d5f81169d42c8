package report

import (
	"fmt"
	"strings"

	"nines/cmd/internal/output/chart"
	"nines/model"
)

// A blockKind says how a block of a document is laid out. Every block is stored in a [table] value, even if it is a
// list or a line of text.
type blockKind uint8

const (
	tableKind    blockKind = iota
	inlineKind             // a table whose caption is the heading of its first column
	listKind               // each row is a label followed by phrases; a row without a label continues the one above
	verdictsKind           // a caption, and requirements with whether they are met
	notesKind              // notes with their codes
	legendKind             // a line that is added to the header of the document
	nextKind               // a suggestion of what to run next
)

// maxInlineBar is the length in columns of the longest bar that is drawn beside a row of an inlineKind table.
const maxInlineBar = 20

// textBlock returns a block that has only some lines of text. They are laid out like the footnotes of a table.
func textBlock(lines ...string) table { return table{footnotes: lines} }

// legendBlock returns a block that adds a line to the header, or an empty block if text is "". It must be the first
// block of its document.
func legendBlock(text string) table {
	if text == "" {
		return table{}
	}
	return table{kind: legendKind, footnotes: []string{text}} // the only footnote holds the line
}

// notesBlock returns a block with all the given notes. The block is empty if there are none.
func notesBlock(notes []model.Diagnostic) table {
	if len(notes) == 0 {
		return table{}
	}
	return table{kind: notesKind, notes: notes}
}

// nextBlock returns the last line of an output, which suggests what to run next.
func nextBlock(text string) table { return table{kind: nextKind, footnotes: []string{"Next: " + text}} }

// blockText writes a block of any kind to b in the text format.
func (t table) blockText(b *strings.Builder, style Style) {
	switch t.kind {
	case tableKind:
		t.text(b, style)
	case inlineKind:
		t.inlineText(b, style)
	case listKind:
		t.listText(b, style)
	case verdictsKind:
		b.WriteString("\n")
		style.caption(b, t.caption)
		style.requirements(b, margin, margin+"    ", t.verdicts)
		for _, text := range t.footnotes {
			style.paragraph(b, margin, text, style.dim)
		}
	case notesKind:
		b.WriteString("\n")
		for _, note := range t.notes {
			style.noteText(b, note)
		}
		for _, text := range t.footnotes {
			style.paragraph(b, " ", text, style.dim)
		}
	case legendKind:
		style.paragraph(b, "", t.footnotes[0], style.dim)
	case nextKind:
		b.WriteString("\n")
		style.paragraph(b, " ", t.footnotes[0], style.dim)
	}
}

// inlineText writes a table whose caption shares a line with the headings of the other columns.
func (t table) inlineText(b *strings.Builder, style Style) {
	caption := strings.Join(t.caption, " ")
	room := style.width - 1 // every line starts with a space
	merged, widths := t.withFirstHeading(caption).fitted(room)
	b.WriteString("\n")
	for i, line := range merged.rowLines(merged.head, widths) {
		// Style the caption as a title, and the rest of its line as headings. A caption that wraps gets no style.
		if headings, hasWholeCaption := strings.CutPrefix(line, caption); i == 0 && hasWholeCaption {
			line = style.title.Render(caption) + style.head.Render(headings)
		}
		fmt.Fprintf(b, " %s\n", line)
	}
	barColumn := lineWidth(widths) + gap
	longestBar := min(maxInlineBar, room-barColumn)
	for i, row := range merged.rows {
		hasBar := t.bars != nil && t.bars[i] > 0 && longestBar > 0
		for k, line := range merged.rowLines(row, widths) {
			// A row can wrap onto several lines. The bar goes on the first.
			if k == 0 && hasBar {
				line = padRight(line, barColumn) + style.bars.Render(barText(t.bars[i], longestBar))
			}
			fmt.Fprintf(b, " %s\n", line)
		}
	}
	for _, text := range t.footnotes {
		style.paragraph(b, margin, text, style.dim)
	}
}

// withFirstHeading returns a table whose first column has the given heading, with its cells indented below it. Only
// the other headings, the rows and the alignment are copied from t.
func (t table) withFirstHeading(heading string) table {
	const indent = "  "
	out := table{head: append([]string{heading}, t.head[1:]...), align: t.align}
	for _, row := range t.rows {
		out.rows = append(out.rows, append([]string{indent + row[0]}, row[1:]...))
	}
	return out
}

// listText writes a caption, and below it labels with their phrases beside them.
func (t table) listText(b *strings.Builder, style Style) {
	b.WriteString("\n")
	style.caption(b, t.caption)
	column := 0 // where the phrases start
	for _, row := range t.rows {
		column = max(column, textWidth(row[0])+gap)
	}
	for _, row := range t.rows {
		label, phrases := row[0], row[1:]
		color := style.text
		if label == "" {
			color = style.dim
		}
		for _, line := range fillPhrases(phrases, style.width-len(margin)-column) {
			fmt.Fprintf(b, "%s%s%s\n", margin, padRight(label, column), color.Render(line))
			label = "" // only the first line shows the label
		}
	}
	for _, text := range t.footnotes {
		style.paragraph(b, margin, text, style.text)
	}
}

// caption writes the heading of a block to b. If it is too long, it wraps between phrases and indents the later lines.
func (s Style) caption(b *strings.Builder, phrases []string) {
	// A single line is indented by one space. If it does not fit, wrap again with room for the wider margin.
	lines := fillPhrases(phrases, s.width-1)
	if len(lines) > 1 {
		lines = fillPhrases(phrases, s.width-len(margin))
	}
	lead := " "
	for _, line := range lines {
		fmt.Fprintf(b, "%s%s\n", lead, s.title.Render(line))
		lead = margin
	}
}

// fillPhrases joins phrases into lines of at most width columns. It breaks a phrase only if it is wider than a line.
func fillPhrases(phrases []string, width int) []string {
	var pieces []string
	for _, phrase := range phrases {
		if textWidth(phrase) > width {
			pieces = append(pieces, strings.Fields(phrase)...)
		} else {
			pieces = append(pieces, phrase)
		}
	}
	return fillLines(pieces, " ", width)
}

// noteLead returns the prefix of a note, such as "note[N201]:".
func noteLead(note model.Diagnostic) string {
	if note.Code == "" {
		return "note:"
	}
	return "note[" + chart.Clean(note.Code) + "]:"
}

// noteText writes a note with its code, and then its action on a line of its own.
func (s Style) noteText(b *strings.Builder, note model.Diagnostic) {
	lead := noteLead(note)
	for i, line := range wrap(lead+" "+chart.Clean(note.Summary), s.width-len(margin)) {
		if i == 0 {
			fmt.Fprintf(b, " %s%s\n", s.note.Render(lead), line[len(lead):])
		} else {
			fmt.Fprintf(b, "%s%s\n", margin, line)
		}
	}
	if note.Help != "" {
		s.paragraph(b, margin, chart.Clean(note.Help), s.text)
	}
}

// blockMarkdown writes a block of any kind as Markdown. It leaves out the next step.
func (t table) blockMarkdown(b *strings.Builder) {
	switch t.kind {
	case listKind:
		fmt.Fprintf(b, "\n**%s**\n", escape(strings.Join(t.caption, " ")))
		for _, row := range t.rows {
			label, phrases := row[0], row[1:]
			if label != "" { // a row without a label continues the item above
				fmt.Fprintf(b, "\n- %s:", escape(label))
			}
			fmt.Fprintf(b, " %s", escape(strings.Join(phrases, " ")))
		}
		b.WriteString("\n")
		for _, text := range t.footnotes {
			fmt.Fprintf(b, "\n%s\n", escape(text))
		}
	case verdictsKind:
		fmt.Fprintf(b, "\n**%s**\n", escape(strings.Join(t.caption, " ")))
		markdownRequirements(b, t.verdicts)
		t.markdownFootnotes(b)
	case notesKind:
		b.WriteString("\n")
		for _, note := range t.notes {
			fmt.Fprintf(b, "- %s\n", escape(noteLead(note)+" "+note.Summary+" "+note.Help))
		}
		t.markdownFootnotes(b)
	case nextKind: // a reader of Markdown is not at a command line
	default:
		t.markdown(b)
	}
}
