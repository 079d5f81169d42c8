package chart

import (
	"cmp"
	"image/color"
	"math"
	"slices"
	"strings"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// Dots is a dot plot: one row for each item, on a shared axis. If there is no room for all rows, it shows the worst
// ones and says how many are left out.
type Dots struct {
	Caption
	X       Axis
	Groups  []string // what is compared: every row has one dot for each group
	Columns []string // headings of the rows' Texts; may be nil
	Rows    []DotRow
	Sorted  bool                          // the most important rows come first, so the last ones are left out
	More    func(omitted []DotRow) string // the sentence that reports omitted rows; may be nil
}

// A DotRow holds the values of one item.
type DotRow struct {
	Name     string
	Dots     []Dot    // one for each group
	Texts    []string // columns at the end of the row; with several groups, one for each
	Required float64  // highest unavailability that meets the requirements, or 0 if there are none
	Missed   bool     // some dot is known to miss the requirements
	Keep     bool     // the row is shown even if it is not among the worst
	Minor    bool     // the axis does not stretch far to show its dots
}

// Worst returns the highest value among the dots of the row. It ignores NaN, and returns 0 if no value is above 0.
func (r *DotRow) Worst() float64 {
	worst := 0.0
	for _, d := range r.Dots {
		if d.Value > worst {
			worst = d.Value
		}
	}
	return worst
}

// A Dot is a value, with an interval if Low < High. An unknown value is NaN. A value that the axis cannot show, such as
// 100 % on an axis of nines, is written as text at the end of the axis.
type Dot struct{ Value, Low, High float64 }

const (
	minDotRowHeight   = 19 // minimum height of a row
	roomyDotRowHeight = 24 // height of a row at the default size
	axisRoom          = 20 // for the labels of an axis
	headingGap        = 6  // between the top of the plot and the baseline of the text above it
)

// rank returns 0 for a row with Keep set, 1 for a row that misses its requirement, and 2 for any other row. If a chart
// has no room for all rows, it keeps those of the lowest rank.
func (r *DotRow) rank() int {
	switch {
	case r.Keep:
		return 0
	case r.Missed:
		return 1
	}
	return 2
}

// limitRows returns the chart with only n rows: the rows with Keep set, then those that miss a requirement, then the
// worst. A Sorted chart keeps its first n rows. The result is a copy whose subtitle reports the omitted rows, or g
// itself if it has no more than n rows.
func (g *Dots) limitRows(n int) *Dots {
	if n >= len(g.Rows) {
		return g
	}
	rows := slices.Clone(g.Rows)
	if !g.Sorted {
		slices.SortStableFunc(rows, func(r, s DotRow) int {
			return cmp.Or(cmp.Compare(r.rank(), s.rank()), cmp.Compare(s.Worst(), r.Worst()))
		})
	}
	out := *g
	out.Rows = rows[:n]
	if g.More != nil {
		out.Caption = g.WithNote(g.More(rows[n:]))
	} else {
		out.Caption = g.WithNote(notShown(len(rows) - n))
	}
	return &out
}

// noteMissingValues returns the chart with a note on the groups whose text columns have no room in a picture of the
// given width.
func (g *Dots) noteMissingValues(width vg.Length) *Dots {
	shown := len(g.columns(labelSize, width-2*Margin).widths)
	if len(g.Groups) < 2 || shown >= len(g.Groups) || g.columnWidth(shown, Font{Size: labelSize}) == 0 {
		return g
	}
	out := *g
	out.Caption = g.WithNote("There is no room for the values of “" + strings.Join(g.Groups[shown:], "”, “") + "”.")
	return &out
}

// height returns the height of the whole chart if it shows n rows, each of height row.
func (g *Dots) height(width vg.Length, n int, row vg.Length) vg.Length {
	shown := g.limitRows(n).noteMissingValues(width)
	plot := max(2*axisRoom+row*vg.Length(n), minPlotSide+1) // there are labels above and below the rows
	return plot + shown.FrameHeight(width, shown.legend(anyTheme()))
}

// defaultHeight returns the height at which all rows fit, or as many as maxRowsHeight allows.
func (g *Dots) defaultHeight(width vg.Length) vg.Length {
	const maxRows = maxRowsHeight / roomyDotRowHeight
	if len(g.Rows) > maxRows {
		return g.height(width, maxRows, minDotRowHeight)
	}
	return g.height(width, len(g.Rows), roomyDotRowHeight)
}

// Size returns the default size. The height grows with the number of rows, up to a limit.
func (g *Dots) Size() (width, height vg.Length) { return defaultWidth, g.defaultHeight(defaultWidth) }

// Narrow returns the size of the chart on a phone: phoneWidth, and a height that grows with the number of rows, up to
// a limit.
func (g *Dots) Narrow() (width, height vg.Length) { return phoneWidth, g.defaultHeight(phoneWidth) }

// Fits reports whether there is room for all rows and all columns.
func (g *Dots) Fits(width, height vg.Length) bool {
	columns := g.columns(labelSize, width-2*Margin)
	lacksColumns := slices.ContainsFunc(g.Rows, func(r DotRow) bool { return len(r.Texts) > len(columns.widths) })
	return !lacksColumns && g.height(width, len(g.Rows), minDotRowHeight) <= height
}

// legend returns an entry for each group if there are several, and one for the SLO mark if a row has a requirement.
// With a single group, it also explains the alarm color if a dot misses its requirement.
func (g *Dots) legend(t *Theme) []Key {
	var required, missed bool
	for _, r := range g.Rows {
		required = required || r.Required > 0
		missed = missed || r.Missed
	}
	list := keysOf(g.Groups, t)
	if required {
		list = append(list, Key{Name: "required availability (SLO)", Color: t.Ink, Upright: true})
	}
	if missed && len(g.Groups) < 2 {
		list = append(list, missedKey(t))
	}
	return list
}

// textColumns are the columns of text to the right of the dots.
type textColumns struct {
	fontSize vg.Length
	widths   []vg.Length
	total    vg.Length // the sum of the widths
}

// columns returns the text columns that have room beside the dots at a font size. It takes columns from the left until
// the next one would bring their total above 40 % of width. In a wide chart that compares groups, they may take half.
func (g *Dots) columns(fontSize, width vg.Length) textColumns {
	maxShare := vg.Length(0.4)
	if len(g.Groups) > 1 && width >= defaultWidth-2*Margin {
		maxShare = 0.5
	}
	columns := textColumns{fontSize: fontSize}
	for k := 0; ; k++ {
		next := g.columnWidth(k, Font{Size: fontSize})
		if next == 0 || columns.total+next > maxShare*width {
			return columns
		}
		columns.widths = append(columns.widths, next)
		columns.total += next
	}
}

// columnWidth returns the width of text column k with its heading and the gap before it, or 0 if there is no such
// column.
func (g *Dots) columnWidth(k int, font Font) vg.Length {
	const columnGap = 1.4 // as a multiple of the font size
	width := vg.Length(0)
	for _, r := range g.Rows {
		if k < len(r.Texts) {
			width = max(width, font.Width(r.Texts[k])+columnGap*font.Size)
		}
	}
	if k < len(g.Columns) {
		width = max(width, labelWidth(g.Columns[k]))
	}
	return width
}

// farLimit returns the coordinate beyond which the dot of a Minor row becomes an arrow at the end of the axis.
func (g *Dots) farLimit() float64 {
	const reach = 2 // in nines, beyond the other rows
	s := emptySpan()
	for _, r := range g.Rows {
		if r.Minor {
			continue
		}
		for _, d := range r.Dots {
			s.include(&g.X, d.Value)
		}
		if r.Required > 0 {
			s.include(&g.X, r.Required)
		}
	}
	if s.low > s.high {
		return math.Inf(1)
	}
	return s.high + reach
}

// HasArrows reports whether some dot lies beyond the axis.
func (g *Dots) HasArrows() bool {
	s := g.span()
	isBeyond := func(d Dot) bool { return g.X.coordinate(d.Value) > s.high }
	return slices.ContainsFunc(g.Rows, func(r DotRow) bool { return slices.ContainsFunc(r.Dots, isBeyond) })
}

// span returns the coordinate range of the axis. It includes all values, intervals and requirements, and is padded by
// 6 % at each end. On an axis of nines, the coordinate is the number of nines. Such an axis is also widened to about a
// tenth of a nine or more, and never starts below 0.
func (g *Dots) span() span {
	s := emptySpan()
	limit := g.farLimit()
	for _, r := range g.Rows {
		for _, d := range r.Dots {
			if g.X.coordinate(d.Value) > limit {
				continue
			}
			s.include(&g.X, d.Value)
			s.includeInterval(&g.X, d.Low, d.High)
		}
		if r.Required > 0 {
			s.include(&g.X, r.Required)
		}
	}
	const padding = 0.06
	if showsNines := g.X.Of == Down; !showsNines {
		return s.padded(padding)
	}
	if s.low == s.high { // a single value is shown between the whole nines around it
		s = span{low: math.Floor(s.low), high: math.Floor(s.low) + 1}
	}
	s = s.padded(padding)
	const minNines = 0.1 // from end to end, so that nearly equal values do not appear at opposite ends
	extra := max(0, minNines-(s.high-s.low)) / 2
	return span{low: max(s.low-extra, 0), high: s.high + extra}
}

// Draw draws the chart on c, spreading the rows over the available height. It returns false if no dot was drawn.
func (g *Dots) Draw(c draw.Canvas, t *Theme) (drawn bool) {
	size := c.Size()
	heightWith := func(rows int) vg.Length { return g.height(size.X, rows, minDotRowHeight) }
	fitting := rowsThatFit(len(g.Rows), minDotRowHeight, size.Y, heightWith)
	g = g.limitRows(fitting).noteMissingValues(size.X)
	c, ok := g.Frame(c, t, g.legend(t))
	if !ok || len(g.Rows) == 0 {
		return false
	}
	return g.drawRows(c, t)
}

// drawRows fills c with the rows: names on the left, dots in the middle and text columns on the right. It reports
// whether any dot was drawn.
func (g *Dots) drawRows(c draw.Canvas, t *Theme) (drawn bool) {
	pitch := (c.Size().Y - 2*axisRoom) / vg.Length(len(g.Rows))
	textGrowth := rowGrowth(pitch)

	// The text of the columns grows with the rows, unless that leaves room for fewer columns.
	columns := g.columns(labelSize*textGrowth, c.Size().X)
	if normal := g.columns(labelSize, c.Size().X); len(normal.widths) > len(columns.widths) {
		columns = normal
	}
	nameFont := Font{Size: textSize * textGrowth, Color: t.Ink}
	nameWidth := vg.Length(0)
	for _, r := range g.Rows {
		nameWidth = max(nameWidth, nameFont.Width(r.Name))
	}
	nameWidth = min(nameWidth, maxNameShare*c.Size().X)

	// Crop adds its arguments to the left, right, bottom and top edges.
	p := dotPlot{
		Canvas: draw.Crop(c, nameWidth+2*gap, -2*gap-columns.total, axisRoom, -axisRoom),
		chart:  g,
		span:   g.span(),
		pitch:  pitch,
	}
	p.radius, p.stagger = dotLayout(pitch, len(g.Groups))
	p.drawGrid(t, c.Min.X, c.Max.X-columns.total+gap/2)
	p.drawColumns(t, columns)
	for i := range g.Rows {
		r := &g.Rows[i]
		y := p.rowCenter(i)
		nameEnd := vg.Point{X: c.Min.X + nameWidth, Y: nameFont.baseline(y)}
		nameFont.Write(c, nameEnd, Left, nameFont.Fit(r.Name, nameWidth)) // the name lies left of nameEnd
		if p.drawRow(t, r, y) {
			drawn = true
		}
	}
	return drawn
}

// dotLayout returns the radius of a dot, and the vertical distance between the dots of one row. pitch is the height of
// a row, which has one dot for each of the groups.
func dotLayout(pitch vg.Length, groups int) (radius, stagger vg.Length) {
	const minRadius, maxRadius = 4.5, 12
	radius = min(max(pitch/7, minRadius), maxRadius)
	if groups < 2 {
		return radius, 0
	}
	// Several dots in a row are smaller. They spread over at most 80 % of the row's height.
	radius = max(radius*0.7, 4)
	room := max(0, pitch*0.8-2*radius) // between the centers of the first and the last dot
	return radius, min(radius, room/vg.Length(groups-1))
}

// A dotPlot is the area of a Dots chart that holds the dots.
type dotPlot struct {
	draw.Canvas
	chart   *Dots
	span    span
	pitch   vg.Length // distance from row to row
	radius  vg.Length // of a dot
	stagger vg.Length // vertical distance between the dots of a row, so that equal values do not hide each other
}

// rowCenter returns the y coordinate of the center of row i. Row 0 is at the top.
func (p dotPlot) rowCenter(i int) vg.Length { return p.Max.Y - (vg.Length(i)+0.5)*p.pitch }

// drawColumns writes the text columns and their headings to the right of the plot, each aligned to its right edge.
func (p dotPlot) drawColumns(t *Theme, columns textColumns) {
	headingFont := Font{Size: labelSize, Color: t.Muted}
	right := p.Max.X + 2*gap
	for k, width := range columns.widths {
		right += width
		if k < len(p.chart.Columns) {
			headingFont.Write(p.Canvas, vg.Point{X: right, Y: p.Max.Y + headingGap}, Left, p.chart.Columns[k])
		}
		font := Font{Size: columns.fontSize, Color: t.Ink}
		if len(p.chart.Groups) > 1 { // column k belongs to group k
			font.Color = t.Line(k)
		}
		for i, r := range p.chart.Rows {
			if k < len(r.Texts) {
				font.Write(p.Canvas, vg.Point{X: right, Y: font.baseline(p.rowCenter(i))}, Left, r.Texts[k])
			}
		}
	}
}

// x returns the horizontal position of a value on the canvas. A value that the axis cannot show is at its right end.
func (p dotPlot) x(value float64) vg.Length {
	coordinate := p.chart.X.coordinate(value)
	if math.IsNaN(coordinate) {
		return p.Max.X
	}
	return p.X(min(1, p.span.fraction(coordinate)))
}

// drawGrid draws the vertical grid lines and their labels. The labels stay between left and right.
func (p dotPlot) drawGrid(t *Theme, left, right vg.Length) {
	axis := &p.chart.X
	label := Font{Size: labelSize, Color: t.Muted}
	ticks := axis.scale(p.span, ruler{length: p.Size().X, wanted: int(p.Size().X / labelRoom), room: tick.width}).ticks
	// write centers text on x, but shifts it to stay between left and right.
	write := func(x, y vg.Length, text string) {
		half := label.Width(text) / 2
		label.Write(p.Canvas, vg.Point{X: max(min(x, right-half), left+half), Y: y}, Centered, text)
	}
	for _, k := range ticks {
		if k.Label == "" {
			continue
		}
		x := p.X(p.span.fraction(k.Value))
		p.StrokeLine2(gridStyle(t), x, p.Min.Y, x, p.Max.Y)
		write(x, p.Min.Y-labelSize-3, k.Label)
		if axis.PerYear {
			write(x, p.Max.Y+headingGap, k.Also)
		}
	}
}

// drawRow draws the requirement and the dots of one row at height y. It reports whether the row has a known value.
func (p dotPlot) drawRow(t *Theme, r *DotRow, y vg.Length) (drawn bool) {
	p.StrokeLine2(gridStyle(t), p.Min.X, y, p.Max.X, y)
	if r.Required > 0 {
		// The requirement is a vertical stroke that is somewhat taller than a dot.
		x := p.x(r.Required)
		p.StrokeLine2(draw.LineStyle{Color: t.Ink, Width: p.radius * 0.4}, x, y-1.7*p.radius, x, y+1.7*p.radius)
	}
	// Draw backward, so that the first group's dot is on top.
	for k, d := range slices.Backward(r.Dots) {
		if math.IsNaN(d.Value) {
			continue
		}
		drawn = true
		middle := vg.Length(len(r.Dots)-1) / 2 // the index of a dot that would lie on the row's center line
		dotY := y + p.stagger*(middle-vg.Length(k))
		ink := t.Line(k)
		if len(p.chart.Groups) < 2 && r.Missed {
			ink = t.Alarm
		}
		p.drawDot(d, dotY, ink)
	}
	return drawn
}

// drawDot draws a dot with its interval at height y. An axis of nines cannot show an unavailability of 0, so such a
// value becomes the text "100 %" at the end of the axis. Any other value beyond the axis becomes an arrow.
func (p dotPlot) drawDot(d Dot, y vg.Length, ink color.Color) {
	if math.IsNaN(p.chart.X.coordinate(d.Value)) {
		font := Font{Size: labelSize, Bold: true, Color: ink}
		font.Write(p.Canvas, vg.Point{X: p.Max.X, Y: y - labelSize*halfCapHeight}, Left, "100 %")
		return
	}
	if p.chart.X.coordinate(d.Value) > p.span.high {
		base := p.Max.X - 2*p.radius
		p.FillPolygon(ink, []vg.Point{{X: base, Y: y - p.radius}, {X: p.Max.X, Y: y}, {X: base, Y: y + p.radius}})
		return
	}
	if d.Low < d.High {
		p.StrokeLine2(draw.LineStyle{Color: ink, Width: p.radius * 0.55}, p.x(d.Low), y, p.x(d.High), y)
	}
	dot := draw.GlyphStyle{Color: ink, Radius: p.radius, Shape: draw.CircleGlyph{}}
	p.DrawGlyphNoClip(dot, vg.Point{X: p.x(d.Value), Y: y})
}
