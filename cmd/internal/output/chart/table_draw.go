package chart

import (
	"cmp"
	"image/color"
	"math"
	"slices"

	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// A tablePlot draws the rows of a Table in the area within its frame.
type tablePlot struct {
	draw.Canvas
	*tableLayout
	table *Table
	theme *Theme

	padding     vg.Length // what each row gets beyond its least height
	left, right vg.Length // of the scale; with facets, of the first one
	scale       scale
}

// newPlot chooses the sizes with which the rows fill c. A few rows in a large picture get larger text.
func (g *Table) newPlot(c draw.Canvas, t *Theme) *tablePlot {
	const growth, minPadding = 1.2, 12
	rows := vg.Length(len(g.Rows))
	paddingOf := func(l *tableLayout) vg.Length { return (c.Size().Y - l.above - l.rowsHeight - l.below) / rows }
	l := g.layOut(c.Size().X, growth)
	if !l.isRoomy || paddingOf(l) < minPadding {
		l = g.layOut(c.Size().X, 1)
	}
	p := &tablePlot{Canvas: c, tableLayout: l, table: g, theme: t, padding: paddingOf(l), left: c.Min.X + l.nameWidth}
	p.right = p.left + l.facetWidth
	if g.X != nil {
		p.scaleDots()
	} else {
		p.scaleBars()
	}
	return p
}

func (p *tablePlot) scaleDots() {
	const inset = 22 // for the outer halves of the first and the last label
	p.left += inset
	p.right -= inset
	axis := p.table.X
	length := p.right - p.left
	r := ruler{length: length, wanted: int(length / labelRoom), room: tick.width, encloses: !axis.Whole}
	p.scale = axis.scale(p.table.span(), r)
	if axis.Whole && !p.scale.isDividedBy(p.scale.ticks) { // The labels beside the whole nines have no room.
		p.scale = axis.scale(span{low: math.Floor(p.scale.low), high: math.Ceil(p.scale.high)}, r)
	}
}

// scaleBars gives the bars the width that their texts leave.
func (p *tablePlot) scaleBars() {
	var textWidth vg.Length
	for _, r := range p.table.Rows {
		p.scale.high = max(p.scale.high, r.Limit)
		for _, b := range r.Bars {
			p.scale.high = max(p.scale.high, b.To)
			textWidth = max(textWidth, Font{Size: p.valueSize}.Width(b.Text))
		}
	}
	p.scale.high = cmp.Or(p.scale.high, 1)
	p.right = max(p.left, p.right-textWidth-2*amountGap)
}

// x returns the horizontal position of a value. A value that the axis cannot show is at its right end.
func (p *tablePlot) x(value float64) vg.Length {
	if p.table.X != nil {
		value = p.table.X.coordinate(value)
	}
	if math.IsNaN(value) {
		return p.right
	}
	return p.left + (p.right-p.left)*vg.Length(min(1, max(0, p.scale.fraction(value))))
}

func (p *tablePlot) draw() {
	top := p.Max.Y - p.above
	p.drawHeadings(top)
	for i, r := range p.table.Rows {
		bottom := top - p.heights[i] - p.padding
		font := Font{Size: p.nameSize, Bold: r.Bold || r.Heading, Color: p.theme.Ink}
		lineHeight := p.nameSize * nameLeading
		moreLines := vg.Length(len(p.names[i])-1) * lineHeight
		writeName := func(at vg.Point, side text.XAlignment) {
			for _, line := range p.names[i] {
				font.Write(p.Canvas, at, side, line)
				at.Y -= lineHeight
			}
		}
		switch {
		case r.Heading:
			const descent = 4
			writeName(vg.Point{X: p.Min.X, Y: bottom + descent + moreLines}, Right)
			p.StrokeLine2(gridStyle(p.theme), p.Min.X, bottom, p.Max.X, bottom)
		case p.nameWidth == 0:
			writeName(vg.Point{X: p.Min.X, Y: top - p.nameSize}, Right)
			p.drawValues(&r, bottom, top-p.nameSize*leading-moreLines)
		default:
			writeName(vg.Point{X: p.Min.X + p.nameWidth - gap, Y: font.baseline((top + bottom + moreLines) / 2)}, Left)
			p.drawValues(&r, bottom, top)
		}
		top = bottom
	}
}

// tickX returns the horizontal position of a tick.
func (p *tablePlot) tickX(k tick) vg.Length {
	return p.left + (p.right-p.left)*vg.Length(p.scale.fraction(k.Value))
}

// drawHeadings writes the labels of the axis, the columns and the facets. top is the upper edge of the first row.
func (p *tablePlot) drawHeadings(top vg.Length) {
	const lift = 6 // from the edge below a label to its baseline
	muted := Font{Size: labelSize, Color: p.theme.Muted}
	for _, k := range labeled(p.scale.ticks) {
		muted.Write(p.Canvas, vg.Point{X: p.tickX(k), Y: p.Min.Y + lift/2}, Centered, k.Label)
		if k.Also != "" {
			muted.Write(p.Canvas, vg.Point{X: p.tickX(k), Y: top + lift}, Centered, k.Also)
		}
	}
	p.writeColumns(muted, muted.Color, top+lift, p.table.Columns)
	for i, name := range p.facetNames {
		at := vg.Point{X: p.left + vg.Length(i)*p.facetWidth, Y: top + lift}
		for _, line := range slices.Backward(name) {
			Font{Size: labelSize, Bold: true, Color: p.theme.Ink}.Write(p.Canvas, at, Right, line)
			at.Y += labelSize * leading
		}
		p.StrokeLine2(gridStyle(p.theme), at.X, p.Min.Y, at.X, top)
	}
}

func (p *tablePlot) ink(missed bool) color.Color {
	if missed {
		return p.theme.Alarm
	}
	return p.theme.Ink
}

// writeColumns writes each text at the right edge of its column. The last text has its own color.
func (p *tablePlot) writeColumns(font Font, last color.Color, baseline vg.Length, texts []string) {
	right := p.Min.X + p.nameWidth + p.plotWidth
	for k, width := range p.columns {
		right += width
		if k == len(texts)-1 {
			font.Color = last
		}
		if k < len(texts) && texts[k] != "" {
			font.Write(p.Canvas, vg.Point{X: right, Y: baseline}, Left, texts[k])
		}
	}
}

// drawValues draws everything of a row but its name, between two heights.
func (p *tablePlot) drawValues(r *Row, bottom, top vg.Length) {
	const barShare, maxBarHeight, cornerRadius = 0.66, 44, 1.5
	middle := (bottom + top) / 2
	half := min(barShare*(minRowHeight+p.padding), maxBarHeight) / 2
	for _, k := range labeled(p.scale.ticks) {
		p.StrokeLine2(gridStyle(p.theme), p.tickX(k), bottom, p.tickX(k), top)
	}
	if p.columns != nil { // leads the eye from the name to the columns
		p.StrokeLine2(gridStyle(p.theme), p.left, middle, p.right, middle)
	}
	font := Font{Size: p.valueSize, Color: p.theme.Ink}
	for _, b := range r.Bars {
		shift := vg.Length(b.Facet) * p.facetWidth
		left, right := shift+p.x(b.From), shift+p.x(b.To)
		if b.To > b.From { // A tiny bar is widened, so that it stays visible.
			Box(p.Canvas, rectangle(left, middle-half, max(right, left+1), middle+half), cornerRadius, b.Tone.color(p.theme))
		}
		if b.Text != "" {
			at := vg.Point{X: right + amountGap, Y: font.baseline(middle)}
			font.Write(p.Canvas, at, Right, font.Fit(b.Text, p.facetWidth-amountGap))
		}
	}
	if r.Dot != nil {
		radius := min(max(half/2, 4.5), 8)
		p.drawDot(*r.Dot, middle, radius, r.dotTone().color(p.theme))
		bottom = middle - 1.7*radius
		top = middle + 1.7*radius
	}
	if r.Limit > 0 {
		p.StrokeLine2(draw.LineStyle{Color: p.theme.Ink, Width: 1.6}, p.x(r.Limit), bottom, p.x(r.Limit), top)
	}
	font.Bold = r.Bold
	p.writeColumns(font, p.ink(r.Missed), font.baseline(middle), r.Texts)
}

// drawDot draws a dot with its interval at height y. A value beyond the axis, such as 100 %, becomes an arrow.
func (p *tablePlot) drawDot(d Dot, y, radius vg.Length, ink color.Color) {
	const rounding = 1e-9
	if !(p.table.X.coordinate(d.Value) <= p.scale.high+rounding) {
		p.FillPolygon(ink, []vg.Point{{X: p.right, Y: y - radius}, {X: p.right + 2*radius, Y: y}, {X: p.right, Y: y + radius}})
		return
	}
	if d.Low < d.High {
		p.StrokeLine2(draw.LineStyle{Color: ink, Width: radius * 0.55}, p.x(d.Low), y, p.x(d.High), y)
	}
	p.DrawGlyphNoClip(draw.GlyphStyle{Color: ink, Radius: radius, Shape: draw.CircleGlyph{}}, vg.Point{X: p.x(d.Value), Y: y})
}
