package chart

import (
	"strings"

	"gonum.org/v1/plot/vg"
)

const (
	minRowHeight = 18
	axisRoom     = 18  // for a line of labels above or below the rows
	amountGap    = 5   // between a bar and its text
	nameLeading  = 1.1 // of a name on two lines

	minFacetWidth  = 100
	maxFacetsShare = 0.8 // of the width

	rowNameLines = 2 // the most lines of a name in a roomy layout
)

// A tableLayout divides the width of a Table among its names, its plot and its columns.
type tableLayout struct {
	nameSize, valueSize vg.Length // of the fonts

	names      [][]string // the lines of each row's name
	nameWidth  vg.Length  // with the gap after the names; 0 if they are above their rows
	columns    []vg.Length
	plotWidth  vg.Length
	facetWidth vg.Length
	facetNames [][]string

	heights      []vg.Length // the least of each row
	rowsHeight   vg.Length   // their sum
	above, below vg.Length   // the room for headings and axes

	isRoomy bool // nothing is left out or cut, and the plot is wide
}

// layOut measures g for an area of the given width, with the text of its rows enlarged by growth.
func (g *Table) layOut(width, growth vg.Length) *tableLayout {
	const maxColumnsShare, minPlotShare, roomyPlotShare = 0.55, 0.25, 0.35
	l := &tableLayout{nameSize: textSize * growth, valueSize: labelSize * growth, plotWidth: width, isRoomy: true}
	for k := range g.Columns {
		column := g.columnWidth(k, l.valueSize)
		if l.plotWidth-column < (1-maxColumnsShare)*width {
			l.isRoomy = false
			break
		}
		l.columns = append(l.columns, column)
		l.plotWidth -= column
	}

	namesAbove := width < narrowWidth-2*Margin
	leastPlot := max(minPlotShare*width, min(minFacetWidth*vg.Length(len(g.Facets)), maxFacetsShare*width))
	widestName := min(maxNameShare*width, l.plotWidth-leastPlot)
	nameRoom := widestName
	const fewRows, minNameShare = 8, 0.24
	if len(g.Rows) <= fewRows { // There is room to wrap the names, which widens the plot.
		nameRoom = min(nameRoom, max(minNameShare*width, l.plotWidth-roomyPlotShare*width-gap))
		for _, r := range g.Rows { // but not to cut them
			font := Font{Size: l.nameSize, Bold: r.Bold}
			if lines := font.Wrap(r.Name, nameRoom); len(lines) > rowNameLines || strings.Join(lines, " ") != r.Name {
				nameRoom = widestName
			}
		}
	}
	for _, r := range g.Rows {
		font := Font{Size: l.nameSize, Bold: r.Bold || r.Heading}
		height := minRowHeight * growth
		var lines []string
		switch {
		case r.Heading:
			lines = font.WrapLabel(r.Name, width)
		case namesAbove:
			lines = font.WrapLabel(r.Name, width)
			height += l.nameSize * leading
		default:
			lines = l.wrap(font, r.Name, nameRoom, rowNameLines)
			for _, line := range lines {
				l.nameWidth = max(l.nameWidth, font.Width(line)+gap)
			}
		}
		height += vg.Length(len(lines)-1) * l.nameSize * nameLeading
		l.names = append(l.names, lines)
		l.heights = append(l.heights, height)
		l.rowsHeight += height
	}
	l.plotWidth -= l.nameWidth
	l.isRoomy = l.isRoomy && l.plotWidth >= roomyPlotShare*width

	if g.X != nil {
		l.below = axisRoom
	}
	if g.X != nil || l.columns != nil {
		l.above = axisRoom
	}
	l.facetWidth = l.plotWidth / vg.Length(max(1, len(g.Facets)))
	for _, f := range g.Facets {
		name := l.wrap(Font{Size: labelSize, Bold: true}, f, l.facetWidth-gap, maxLabelLines)
		l.facetNames = append(l.facetNames, name)
		l.above = max(l.above, vg.Length(len(name))*labelSize*leading+gap/2)
	}
	return l
}

// wrap breaks a name into lines. It clears l.isRoomy if that takes more than n lines, or breaks a word.
func (l *tableLayout) wrap(font Font, name string, width vg.Length, n int) []string {
	lines := font.WrapLabel(name, width)
	l.isRoomy = l.isRoomy && len(lines) <= n && strings.Join(lines, " ") == name
	return lines
}

// columnWidth returns the width of text column k with its heading and the gap before it.
func (g *Table) columnWidth(k int, size vg.Length) vg.Length {
	const columnGap = 1.3 // as a multiple of the font size
	width := Font{Size: labelSize}.Width(g.Columns[k])
	for _, r := range g.Rows {
		if k < len(r.Texts) {
			width = max(width, Font{Size: size, Bold: r.Bold}.Width(r.Texts[k]))
		}
	}
	return width + columnGap*size
}
