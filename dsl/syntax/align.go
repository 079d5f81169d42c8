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
// For example, these lines agree in statementKind and clauseKind, so all their cells are aligned:
//
//	component db    { fails every 90d repair 1h }
//	component cache { fails every 7d  repair 5m }
//
// Lines that agree only in statementKind align only their first cells. A line with an empty kind is not aligned.
func align(lines []line) []byte {
	rows := make([][]string, len(lines))
	for i, l := range lines {
		rows[i] = l.cells()
	}

	sameKind := func(a, b line) bool { return a.statementKind != "" && a.statementKind == b.statementKind }
	forEachBlock(lines, sameKind, func(start, end int) {
		padColumn(rows[start:end], 0, maxHeadWidth)
	})

	sameColumns := func(a, b line) bool {
		return a.clauseKind != "" && a.statementKind == b.statementKind && a.clauseKind == b.clauseKind
	}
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
		if l.blankBefore {
			out.WriteString("\n")
		}
		code := rows[i][0]
		out.WriteString(strings.Repeat(indentUnit, l.indent) + code)
		if commented(l) {
			out.WriteString("  ")
		}
		out.WriteString(l.comment + "\n")
	}
	return out.Bytes()
}

// cells splits the text of the line into the pieces that are aligned. A tab that does not separate two such pieces
// becomes a space.
func (l line) cells() []string {
	if l.clauseKind != "" { // every piece is aligned
		return strings.Split(l.text, "\t")
	}
	head, rest, hasTab := strings.Cut(l.text, "\t")
	if l.statementKind != "" && hasTab { // only the first piece is aligned
		return []string{head, strings.ReplaceAll(rest, "\t", " ")}
	}
	return []string{strings.ReplaceAll(l.text, "\t", " ")}
}

// forEachBlock divides the lines into blocks, and calls f for each block lines[start:end]. A block ends at a blank
// line, at a change of indentation, or between two lines for which alike returns false.
func forEachBlock(lines []line, alike func(a, b line) bool, f func(start, end int)) {
	for start := 0; start < len(lines); {
		end := start + 1
		for end < len(lines) {
			next := lines[end]
			if next.blankBefore || next.indent != lines[start].indent || !alike(lines[end-1], next) {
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
	anyRowContinues := false
	for _, r := range rows {
		if column < len(r)-1 {
			anyRowContinues = true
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
	return anyRowContinues
}
