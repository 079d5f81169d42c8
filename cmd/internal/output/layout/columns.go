package layout

import (
	"slices"
	"strings"
)

const (
	gap           = 2  // spaces between the columns of a table
	minTextWidth  = 12 // a text column is not narrowed below this width
	easyTextWidth = 20 // nor below this one, just to keep another column
)

// splitColumns divides a table of numbers that is wider than room into the columns that fit and the rest. Both keep the
// columns that identify a row. If t fits, has only one other column or has an explicit alignment, splitColumns returns
// t and nil.
func (t Block) splitColumns(room int) (first Block, rest *Block) {
	columns := len(t.Head)
	keys := max(t.Keys, 1)
	if t.Align != "" || columns <= keys+1 || LineWidth(t.Widths()) <= room {
		return t, nil
	}
	n := columns - 1 // the number of columns in the first table
	for n > keys+1 && LineWidth(t.Widths()[:n]) > room {
		n--
	}
	more := t.SelectColumns(n, columns)
	more.Footnotes = t.Footnotes
	return t.SelectColumns(keys, n), &more
}

// SelectColumns returns a table with the columns of t that identify a row, followed by those with indexes in [from, to).
func (t Block) SelectColumns(from, to int) Block {
	cut := func(row []string) []string {
		n := len(row) // a subheading has fewer cells than the other rows
		return slices.Concat(row[:min(max(t.Keys, 1), n)], row[min(from, n):min(to, n)])
	}
	out := Block{Head: cut(t.Head), Keys: t.Keys}
	for _, row := range t.Rows {
		out.Rows = append(out.Rows, cut(row))
	}
	return out
}

// Fitted returns the table and its column widths, adjusted to fit into room terminal columns. Only the left-aligned
// columns, which hold text, give way:
//
//  1. Text columns that are too narrow to wrap, such as "line 12", are dropped from the right, down to two columns.
//     With WrapsFirst, they stay as long as the first column has room for a few words.
//  2. If the table is still too wide, the widest text column is narrowed, so that its cells wrap.
func (t Block) Fitted(room int) (Block, []int) {
	t.Align = t.Alignment()
	widths := t.Widths()
	slack := 0
	if t.WrapsFirst {
		slack = max(0, widths[0]-easyTextWidth)
	}
	for len(widths) > 2 && LineWidth(widths)-slack > room {
		last := len(widths) - 1
		isNarrowText := t.Align[last] == 'l' && widths[last] < minTextWidth
		if !isNarrowText {
			break
		}
		widths = widths[:last]
		t.Align = t.Align[:last]
	}
	widest := 0
	for i := range widths {
		if t.Align[i] == 'l' && widths[i] > widths[widest] {
			widest = i
		}
	}
	if excess := LineWidth(widths) - room; excess > 0 {
		widths[widest] = max(minTextWidth, widths[widest]-excess)
	}
	return t, widths
}

// FirstColumnFits reports whether the first column can be wrapped to the given width. A long word cannot.
func (t Block) FirstColumnFits(width int) bool {
	for _, row := range t.Rows {
		if slices.ContainsFunc(wrapCell(row[0], width), func(line string) bool { return Width(line) > width }) {
			return false
		}
	}
	return true
}

// Widths returns the width of the widest cell in each column, including the heading.
func (t Block) Widths() []int {
	widths := make([]int, len(t.Alignment()))
	for _, row := range append([][]string{t.Head}, t.Rows...) {
		for i, cell := range row {
			widths[i] = max(widths[i], Width(cell))
		}
	}
	return widths
}

// LineWidth returns the total width of columns with the given widths, including the gaps between them.
func LineWidth(widths []int) int {
	sum := gap * (len(widths) - 1)
	for _, width := range widths {
		sum += width
	}
	return sum
}

// rowLines aligns the cells of a row in columns of the given widths. It returns several lines if a cell has to wrap.
func (t Block) rowLines(row []string, widths []int) []string {
	var lines []string
	start := 0 // where the current column starts
	// A row may have fewer cells than there are columns, or more if Fitted has dropped columns.
	for i, width := range widths[:min(len(widths), len(row))] {
		for k, part := range wrapCell(row[i], width) { // part goes on line k of the row
			if k == len(lines) {
				lines = append(lines, "")
			}
			if t.Align[i] == 'r' {
				part = PadLeft(part, width)
			}
			if i > 0 { // a long word may have overflowed the previous column
				start = max(start, Width(lines[k])+gap)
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

// ClauseSeparator joins the clauses of a cell. It is the best place for a line break.
const ClauseSeparator = "; "

// wrapCell breaks a cell that is wider than width into lines. All lines keep the cell's leading spaces, and those after
// the first are indented further.
func wrapCell(cell string, width int) []string {
	if Width(cell) <= width {
		return []string{cell}
	}
	if first, second, found := strings.Cut(cell, ClauseSeparator); found && max(Width(first), Width(second)) <= width {
		return []string{first, second}
	}
	indent := strings.TrimSuffix(cell, strings.TrimLeft(cell, " ")) // the leading spaces
	lines := Wrap(cell, width-gap-len(indent))
	lines[0] = indent + lines[0]
	for k := 1; k < len(lines); k++ {
		lines[k] = indent + strings.Repeat(" ", gap) + lines[k]
	}
	return lines
}

// padRight appends spaces to s until it is width columns wide.
func padRight(s string, width int) string {
	return s + strings.Repeat(" ", max(0, width-Width(s)))
}

// PadLeft prepends spaces to s until it is width columns wide.
func PadLeft(s string, width int) string {
	return strings.Repeat(" ", max(0, width-Width(s))) + s
}
