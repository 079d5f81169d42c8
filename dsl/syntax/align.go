package syntax

import (
	"bytes"
	"strings"
	"unicode/utf8"
)

// Text that is wider than these limits, in runes, does not affect the alignment of its neighbors.
const (
	maxHeadWidth = 40 // the first cell of a line
	maxCellWidth = 24 // each later cell
	maxCodeWidth = 80 // all the text before a trailing comment
)

// align returns the final text of the lines. The printer separates the pieces of a line, called cells, with tabs.
// align replaces the tabs with spaces, so that the cells and trailing comments of similar neighboring lines form
// columns.
//
// The field kind of a line is its sort of statement, such as "param", or "{" for any statement with a body. Lines of
// the same kind align their first cells. The field inner is the sort of clause on the line, such as "fails". Lines that
// agree in both fields align all their cells. An empty field matches nothing.
func align(lines []line) []byte {
	rows := make([][]string, len(lines))
	for i, l := range lines {
		rows[i] = l.cells()
	}

	sameKind := func(a, b line) bool { return a.kind != "" && a.kind == b.kind }
	forEachBlock(lines, sameKind, func(start, end int) {
		padColumn(rows[start:end], 0, maxHeadWidth)
	})

	sameColumns := func(a, b line) bool { return a.inner != "" && a.kind == b.kind && a.inner == b.inner }
	forEachBlock(lines, sameColumns, func(start, end int) {
		column := 1
		for padColumn(rows[start:end], column, maxCellWidth) {
			column++
		}
	})

	// To align the comments, treat each line as two cells: the code and the comment.
	for i, l := range lines {
		rows[i] = []string{strings.Join(rows[i], " "), l.comment}
	}
	commented := func(l line) bool { return l.text != "" && l.comment != "" }
	bothCommented := func(a, b line) bool { return commented(a) && commented(b) }
	forEachBlock(lines, bothCommented, func(start, end int) {
		padColumn(rows[start:end], 0, maxCodeWidth)
	})

	var out bytes.Buffer
	for i, l := range lines {
		if l.blank { // a blank line comes before l
			out.WriteString("\n")
		}
		out.WriteString(strings.Repeat(tab, l.indent) + rows[i][0])
		if commented(l) {
			out.WriteString("  ")
		}
		out.WriteString(l.comment + "\n")
	}
	return out.Bytes()
}

// cells splits the text of the line at the tabs that take part in alignment: all tabs if l.inner is set, only the first
// tab if just l.kind is set, and none otherwise. The other tabs become spaces.
func (l line) cells() []string {
	limit := 1 // the largest number of cells
	if l.inner != "" {
		limit = -1 // split at every tab
	} else if l.kind != "" {
		limit = 2 // only the first cell is aligned
	}
	cells := strings.SplitN(l.text, "\t", limit)
	last := len(cells) - 1
	cells[last] = strings.ReplaceAll(cells[last], "\t", " ")
	return cells
}

// forEachBlock divides the lines into blocks, and calls f for each block lines[start:end]. The lines of a block have
// the same indentation and no blank line between them. The function alike must accept each pair of neighbors in it.
func forEachBlock(lines []line, alike func(a, b line) bool, f func(start, end int)) {
	for start := 0; start < len(lines); {
		end := start + 1
		for end < len(lines) {
			next := lines[end]
			if next.blank || next.indent != lines[start].indent || !alike(lines[end-1], next) {
				break
			}
			end++
		}
		f(start, end)
		start = end
	}
}

// padColumn appends spaces to the cells of one column to make them equally wide. It ignores the last
// cell of each row, and cells that are wider than maxWidth. It reports whether any row continues after
// the column.
func padColumn(rows [][]string, column, maxWidth int) bool {
	columnWidth := 0
	found := false
	for _, r := range rows {
		if column < len(r)-1 {
			found = true
			if n := utf8.RuneCountInString(r[column]); n <= maxWidth {
				columnWidth = max(columnWidth, n)
			}
		}
	}
	for _, r := range rows {
		if column < len(r)-1 {
			r[column] += strings.Repeat(" ", max(0, columnWidth-utf8.RuneCountInString(r[column])))
		}
	}
	return found
}
