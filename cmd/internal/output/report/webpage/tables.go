package webpage

import (
	"math"
	"strconv"
	"strings"

	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/output/report"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/safe"
)

// An htmlTable is a table on the HTML page. The first cell of each row is the name of the row.
type htmlTable struct {
	Caption string

	// Class is the CSS class. With "stacks", a phone shows the cells of each row one below the other. With "chart", the
	// bars get most of the width.
	Class string

	Head       []cell
	Rows       [][]cell
	Conclusion string   // a sentence below the table
	Remark     string   // a further sentence
	Note       string   // small print below that
	After      []string // footnotes
}

// A cell is one cell of an htmlTable.
type cell struct {
	Text  string
	Title string  // small print in the first cell of a row
	Head  string  // the heading of its column
	Class string  // the CSS class: "right", "code", "bar", or "group" for a subheading
	Bar   float64 // the length of its bar, in percent of the longest
	Line  int     // the line of the model that it links to, or 0
}

// barCell returns a cell with a bar whose length is the given share of the longest bar. The share is clamped to the
// range from 0 to 1, and NaN counts as 0.
func barCell(share float64) cell {
	if share <= 0 || math.IsNaN(share) {
		share = 0
	}
	return cell{Class: "bar", Bar: math.Round(1000*min(share, 1)) / 10} // a percentage with one decimal
}

// tableBlocks converts blocks of the text output to blocks of the HTML page. It leaves out empty ones, and the
// suggestion of what to run next.
func tableBlocks(tables ...layout.Block) []block {
	var blocks []block
	for _, t := range tables {
		if t.Kind == layout.NextKind { // the reader of a page is not at a command line
			continue
		}
		caption := strings.Join(t.Caption, " ")
		switch {
		case t.Kind == layout.ListKind: // labeled lines, such as those of a summary
			facts := block{Text: lists.WithoutEmpty(caption), Facts: factsOfRows(t.Rows)}
			blocks = append(blocks, facts, block{Text: t.Footnotes})
		case t.Kind == layout.NotesKind:
			var notes []pageNote
			for _, d := range t.Notes {
				notes = append(notes, newPageNote(d))
			}
			blocks = append(blocks, block{Notes: notes})
		case t.Kind == layout.VerdictsKind:
			blocks = append(blocks, block{Head: caption, Requirements: t.Verdicts})
		case len(t.Rows) > 0:
			blocks = append(blocks, block{Table: newHTMLTable(t)})
		case caption != "" || len(t.Footnotes) > 0:
			blocks = append(blocks, block{Text: lists.WithoutEmpty(append([]string{caption}, t.Footnotes...)...)})
		}
	}
	return blocks
}

// factsOfRows converts the rows of a list in the text output to facts, which are labeled texts on the HTML page. A row
// without a label becomes the definition of the fact above it.
func factsOfRows(rows [][]string) []fact {
	var facts []fact
	for _, row := range rows {
		label, text := row[0], strings.Join(row[1:], " ")
		if label == "" && len(facts) > 0 {
			above := &facts[len(facts)-1]
			above.Definition = strings.TrimSpace(above.Definition + " " + text)
		} else {
			facts = append(facts, fact{Label: label, Text: text})
		}
	}
	return facts
}

// newFact converts a line of a summary to a fact for the page.
func newFact(line summary.Line) fact {
	return fact{
		Label:      line.Label,
		Text:       safe.Text(strings.Join(line.Text, " ")),
		Definition: safe.Text(strings.Join(line.Definitions, " ")),
	}
}

// newHTMLTable converts a table of the text output to a table for the page.
// Bars become a last column, a row with a single cell becomes a subheading, and a cell such as "line 12" becomes a
// link.
func newHTMLTable(t layout.Block) *htmlTable {
	columns := len(t.Alignment())
	out := &htmlTable{Caption: strings.Join(t.Caption, " "), After: lists.WithoutEmpty(t.Footnotes...)}
	if columns > 2 { // too wide for a phone, so stack the cells of each row there
		out.Class = "stacks"
	}
	if strings.Join(t.Head, "") != "" {
		out.Head = htmlCells(t, t.Head)
		if t.Bars != nil {
			out.Head = append(out.Head, cell{})
		}
	}
	for i, row := range t.Rows {
		list := htmlCells(t, row)
		if isSubheading := len(row) == 1 && columns > 1; isSubheading {
			list[0].Class = "group"
		} else if i+1 < len(t.Rows) && isHeadingOf(row, t.Rows[i+1]) {
			list = []cell{{Text: strings.TrimSpace(row[0]), Class: "group"}}
		}
		if t.Bars != nil {
			list = append(list, barCell(t.Bars[i]))
		}
		out.Rows = append(out.Rows, list)
	}
	return out
}

// isHeadingOf reports whether a row has only a label, below which the next row is indented. A browser shows no indent.
func isHeadingOf(row, next []string) bool {
	indent := func(text string) int { return len(text) - len(strings.TrimLeft(text, " ")) }
	return strings.Join(row[1:], "") == "" && indent(next[0]) > indent(row[0])
}

// htmlCells converts a row of t, or its headings, to cells for the page.
func htmlCells(t layout.Block, row []string) []cell {
	align := t.Alignment() // a letter for each column: l (left), r (right) or c (code)
	cells := make([]cell, len(row))
	for i, text := range row {
		c := &cells[i]
		c.Text = strings.ReplaceAll(text, "● ", "●\u00a0") // a no-break space keeps the mark beside its name
		c.Line = lineOfPlace(text)
		switch align[i] {
		case 'r':
			c.Class = "right"
		case 'c':
			c.Class = "code"
		}
		if i < len(t.Head) {
			c.Head = t.Head[i]
		}
	}
	return cells
}

// lineOfPlace returns the number in a cell such as "line 12", which Report.PlaceText writes. It returns 0 for any other
// text. The page has to parse the cell, because a table of the text output holds only strings.
func lineOfPlace(text string) int {
	number, isPlace := strings.CutPrefix(text, report.LinePrefix)
	if !isPlace {
		return 0
	}
	line, _ := strconv.Atoi(number)
	return line
}
