package chart

import (
	"cmp"
	"image/color"
	"math"
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"nines/cmd/internal/words/safe"
)

// Curves is a line chart of measures over time or over the values of a param.
type Curves struct {
	Caption
	X, Y    Axis
	Lines   []Line
	Ordered bool   // the lines belong to increasing values of a param, and are colored along a gradient
	Dotted  bool   // each point is marked with a dot, unless there are many
	Marks   []Mark // horizontal reference lines, such as an SLO
	XMarks  []Mark // vertical reference lines
}

// A Line is one curve. Its points are sorted by X. A value that the axis cannot show leaves a gap in the line.
type Line struct {
	Name     string
	Points   []Point
	Missed   []Point // the points that miss the SLO
	Cheapest []Point // the cheapest point that meets the SLO, if it is on this line
}

// A Point is one point of a line. If Low < High, they are the bounds of an interval around Y.
type Point struct{ X, Y, Low, High float64 }

// A Mark is a labeled reference value.
type Mark struct {
	Name string
	At   float64
	Main bool // a vertical mark is drawn strongly, and the axis is extended to show it
}

// Size returns the default size of the chart, which does not depend on its data.
func (g *Curves) Size() (width, height vg.Length) { return defaultWidth, 450 }

// Fits reports whether the caption and the legend leave at least half of the height for the curves.
func (g *Curves) Fits(width, height vg.Length) bool {
	return g.FrameHeight(width, g.legend(anyTheme())) <= height/2
}

// Narrow returns a size for a phone: phoneWidth, and the height of the plot plus that of the caption and the legend.
func (g *Curves) Narrow() (width, height vg.Length) {
	const plotHeight = 260
	return phoneWidth, plotHeight + g.FrameHeight(phoneWidth, g.legend(anyTheme()))
}

// style returns the color and the dash pattern of line i. In an Ordered chart with three or more lines, the lines are
// solid and colored along the theme's gradient. Otherwise they take the theme's line colors in turn, and are dashed
// once the colors repeat.
func (g *Curves) style(t *Theme, i int) (color.Color, []vg.Length) {
	if g.Ordered && len(g.Lines) > 2 {
		return blend(t.gradientStart, t.gradientEnd, float64(i)/float64(len(g.Lines)-1)), nil
	}
	// Each time the colors run out, they are used again with the next dash pattern.
	dashes := [][]vg.Length{nil, {6, 3}, {1.5, 2.5}, {8, 3, 1.5, 3}}
	round := i / len(t.lineColors)
	return t.Line(i), dashes[round%len(dashes)]
}

// legend returns an entry for each line if there are several, and for each kind of marked point.
func (g *Curves) legend(t *Theme) []Key {
	var list []Key
	if len(g.Lines) > 1 {
		for i, l := range g.Lines {
			ink, dashes := g.style(t, i)
			list = append(list, Key{Name: l.Name, Color: ink, Dashes: dashes})
		}
	}
	if slices.ContainsFunc(g.Lines, func(l Line) bool { return l.Missed != nil }) {
		list = append(list, missedKey(t))
	}
	if slices.ContainsFunc(g.Lines, func(l Line) bool { return l.Cheapest != nil }) {
		list = append(list, cheapestKey(t))
	}
	return list
}

func missedKey(t *Theme) Key { return Key{Name: "misses its SLO", Color: t.Alarm, Block: true} }

func cheapestKey(t *Theme) Key {
	return Key{Name: "cheapest that meets the SLO", Color: t.Ink, Ring: true}
}

// drawSymbols draws the square of a legend entry on each of the points.
func (p *curvePlot) drawSymbols(k Key, points []Point) {
	for _, v := range points {
		if at, ok := p.point(v.X, p.showableY(v.Y)); ok {
			k.drawSymbol(p.Canvas, at.X-keySquareSide/2, at.Y+1-keySquareSide/2)
		}
	}
}

// Draw draws the chart on c. It returns false if there are no points or no room for them.
func (g *Curves) Draw(c draw.Canvas, t *Theme) bool {
	c, ok := g.Frame(c, t, g.legend(t))
	if !ok || !slices.ContainsFunc(g.Lines, func(l Line) bool { return len(l.Points) > 0 }) {
		return false
	}
	x, y := g.spans()
	a := g.axes(x, y, c.Max.X-c.Min.X, c.Max.Y-c.Min.Y)
	if g.Y.PerYear {
		const room = 62 // for the downtime per year, to the right of an axis of nines
		c.Max.X -= min(room, (c.Max.X-c.Min.X)/3)
	}
	p := g.drawPlot(c, t, a)
	if g.Y.PerYear {
		p.drawYearlyDowntimes(t)
	}
	for i := range g.Lines {
		p.drawBand(t, i)
	}
	for i := range g.Lines {
		p.drawLine(t, i)
	}
	p.drawMarks(t)
	p.drawUprightMarks(t, g.XMarks)
	for _, l := range g.Lines {
		p.drawSymbols(missedKey(t), l.Missed)
		p.drawSymbols(cheapestKey(t), l.Cheapest)
	}
	return true
}

// drawYearlyDowntimes writes the downtime per year to the right of the plot, at each label of an axis of nines.
func (p *curvePlot) drawYearlyDowntimes(t *Theme) {
	const textGap = 8 // between the plot and the text
	font := Font{Size: labelSize, Color: t.Muted}
	for _, k := range p.labeledTicks() {
		tickY := p.Y(p.axes.y.fraction(k.Value))
		at := vg.Point{X: p.Max.X + textGap, Y: tickY - labelSize*halfCapHeight} // centers the text on the tick
		font.Write(p.Canvas, at, Right, downtimePerYear(k))
	}
}

// drawMarks draws a dashed horizontal line for each mark that the y axis can show. Its name goes above its right end,
// or lower down if a curve or the name of a higher mark is in the way.
func (p *curvePlot) drawMarks(t *Theme) {
	const padding, lineGap, opacity = 3, 2, 0.8
	heightOf := func(m Mark) vg.Length { return p.Y(p.axes.y.fraction(p.chart.Y.coordinate(m.At))) }
	marks := slices.DeleteFunc(slices.Clone(p.chart.Marks), func(m Mark) bool { return math.IsNaN(float64(heightOf(m))) })
	slices.SortStableFunc(marks, func(a, b Mark) int { return cmp.Compare(heightOf(b), heightOf(a)) })
	font := Font{Size: labelSize, Color: t.Alarm}
	y := vg.Length(math.Inf(1)) // the lower edge of the latest name
	for _, m := range marks {
		p.StrokeLine2(markStyle(t), p.Min.X, heightOf(m), p.Max.X, heightOf(m))
		y = min(heightOf(m), y-labelSize*leading)
		name := font.Fit(m.Name, p.Max.X-p.Min.X)
		left := p.Max.X - font.Width(name) - padding
		const height = labelSize + 3*lineGap
		if y-height >= p.Min.Y && p.hasCurveIn(left, y, y+height) && !p.hasCurveIn(left, y-height, y) {
			y -= height
		}
		// A patch of the background color keeps the name readable on top of a curve.
		background := rectangle(left, y+lineGap, p.Max.X, y+labelSize+2*lineGap)
		Box(p.Canvas, background, squareCorners, translucent(t.Paper, opacity))
		font.Write(p.Canvas, vg.Point{X: p.Max.X, Y: y + 2*lineGap}, Left, name)
	}
}

// hasCurveIn reports whether a point of some line lies to the right of left, and between bottom and top.
func (p *curvePlot) hasCurveIn(left, bottom, top vg.Length) bool {
	isInside := func(v Point) bool {
		at, ok := p.point(v.X, v.Y)
		return ok && at.X >= left && at.Y >= bottom && at.Y <= top
	}
	return slices.ContainsFunc(p.chart.Lines, func(l Line) bool { return slices.ContainsFunc(l.Points, isInside) })
}

// markStyle returns the style of the dashed line that shows a reference value (a Mark) in a chart.
func markStyle(t *Theme) draw.LineStyle {
	return draw.LineStyle{Color: t.Alarm, Width: 1.2, Dashes: []vg.Length{5, 4}}
}

// spans returns the coordinate ranges of both axes. They include all points, intervals and marks. The y range is
// padded by 6 % at each end, but not into impossible values such as a share above 100 %.
func (g *Curves) spans() (x, y span) {
	x = emptySpan()
	y = emptySpan()
	for _, l := range g.Lines {
		for _, p := range l.Points {
			x.include(&g.X, p.X)
			y.include(&g.Y, p.Y)
			y.includeInterval(&g.Y, p.Low, p.High)
		}
	}
	for _, m := range g.Marks {
		y.include(&g.Y, m.At)
	}
	x.includeMarks(&g.X, g.XMarks)
	const padding = 0.06
	y = g.Y.withoutImpossible(y.padded(padding))
	if x.low >= x.high { // there is at most one x value
		x = x.padded(0) // the result of padded always has a positive length
	}
	return x, y
}

// withoutImpossible cuts off the parts of s that no measure can reach, such as a share above 100 %.
func (a *Axis) withoutImpossible(s span) span {
	showsNines := a.Of == Down // an unavailability is shown as a number of nines, whether or not a.Log is set
	switch {
	case a.Of == Share:
		return span{low: max(s.low, 0), high: min(s.high, 1)}
	case a.Of == Complement: // The axis shows 1 - v for a share v, and the coordinate is -v.
		return span{low: max(s.low, -1), high: min(s.high, 0)}
	case a.Log && !showsNines: // The coordinate is a logarithm, which can be any number.
		return s
	}
	// The coordinate is the value itself or a number of nines. Neither can be negative.
	return span{low: max(s.low, 0), high: s.high}
}

// axes chooses the ticks and titles for a plot of the given size that shows the ranges x and y.
func (g *Curves) axes(x, y span, width, height vg.Length) *axes {
	const lineRoom = 36 // height per label on the y axis
	// On each axis, ask for as many labels as have room, but at least two. Then erase those that overlap.
	xTicks, xUnit := g.X.ticks(x, max(2, int(width/labelRoom)))
	thinLabels(xTicks, x, width-labelRoom, labelWidth)
	yTicks, yUnit := g.Y.ticks(y, max(2, int(height/lineRoom)))
	labelHeight := func(string) vg.Length { return labelSize * leading }
	thinLabels(yTicks, y, max(height-lineRoom, 1), labelHeight)

	if g.X.Log && g.X.Of == Time {
		xUnit = "log scale"
	}
	a := &axes{x: x, y: y, xTicks: xTicks, yTicks: yTicks, yTitle: yUnit}
	if g.X.Label != "" {
		a.xTitle = titleWithUnit(safe.Text(g.X.Label), xUnit)
	}
	if g.Y.Label != "" {
		a.yTitle = titleWithUnit(g.Y.Label, yUnit)
	}
	return a
}

// titleWithUnit returns a title such as "time (hours)", or only the label if unit is "".
func titleWithUnit(label, unit string) string {
	if unit == "" {
		return label
	}
	return label + " (" + unit + ")"
}

// A curvePlot is the area of a Curves chart that holds the data.
type curvePlot struct {
	draw.Canvas
	axes  *axes
	chart *Curves
}

// drawPlot draws the axes and a horizontal grid line at every y label, and returns the area for the data.
func (g *Curves) drawPlot(c draw.Canvas, t *Theme, a *axes) *curvePlot {
	a.draw(c, t)
	p := &curvePlot{Canvas: a.dataArea(c), axes: a, chart: g}
	for _, k := range p.labeledTicks() {
		y := p.Y(a.y.fraction(k.Value))
		p.StrokeLine2(gridStyle(t), p.Min.X, y, p.Max.X, y)
	}
	return p
}

// labeledTicks returns the ticks of the y axis that have a label.
func (p *curvePlot) labeledTicks() []tick {
	var labeled []tick
	for _, k := range p.axes.yTicks {
		if k.Label != "" {
			labeled = append(labeled, k)
		}
	}
	return labeled
}

// point converts data values to a point on the canvas. It returns false if an axis cannot show its value.
func (p *curvePlot) point(x, y float64) (vg.Point, bool) {
	px := p.chart.X.coordinate(x)
	py := p.chart.Y.coordinate(y)
	if math.IsNaN(px) || math.IsNaN(py) {
		return vg.Point{}, false
	}
	return vg.Point{X: p.X(p.axes.x.fraction(px)), Y: p.Y(p.axes.y.fraction(py))}, true
}

// showableY returns y if the y axis can show it. Otherwise it returns the value at the nearest edge of the plot.
func (p *curvePlot) showableY(y float64) float64 {
	if !math.IsNaN(p.chart.Y.coordinate(y)) {
		return y
	}
	if p.chart.Y.Of == Down { // an unavailability of 0 goes to the top of an axis of nines
		return math.Pow(10, -p.axes.y.high)
	}
	return math.Pow(10, p.axes.y.low) // 0 goes to the bottom of a log axis
}

// drawBand shades the intervals around line i. A bound that the axis cannot show, such as 0 on a log scale, is drawn
// at the edge of the plot.
func (p *curvePlot) drawBand(t *Theme, i int) {
	ink, _ := p.chart.style(t, i)
	hasInterval := func(v Point) bool { return v.Low < v.High }
	for _, run := range consecutiveRuns(p.chart.Lines[i].Points, hasInterval) {
		var upper, lower []vg.Point
		for _, v := range run {
			if high, ok := p.point(v.X, p.showableY(v.High)); ok {
				low, _ := p.point(v.X, p.showableY(v.Low))
				upper = append(upper, high)
				lower = append(lower, low)
			}
		}
		slices.Reverse(lower) // the outline runs right along the upper bounds, and back along the lower ones
		p.FillPolygon(translucent(ink, 0.2), p.ClipPolygonXY(append(upper, lower...)))
	}
}

// consecutiveRuns returns the maximal sequences of consecutive points for which keep returns true.
func consecutiveRuns(points []Point, keep func(Point) bool) [][]Point {
	var list [][]Point
	for i, p := range points {
		if !keep(p) {
			continue
		}
		if i == 0 || !keep(points[i-1]) {
			list = append(list, nil)
		}
		last := len(list) - 1
		list[last] = append(list[last], p)
	}
	return list
}

// drawLine draws line i, leaving gaps at values that the axes cannot show. In a Dotted chart it also marks each point,
// unless the line has more than 30.
func (p *curvePlot) drawLine(t *Theme, i int) {
	const maxDots = 30 // a line with more points gets no dots
	ink, dashes := p.chart.style(t, i)
	all := p.chart.Lines[i].Points
	showable := func(v Point) bool {
		_, ok := p.point(v.X, v.Y)
		return ok
	}
	for _, run := range consecutiveRuns(all, showable) {
		var line []vg.Point
		for _, v := range run {
			at, _ := p.point(v.X, v.Y)
			line = append(line, at)
			if p.chart.Dotted && len(all) <= maxDots {
				p.DrawGlyph(draw.GlyphStyle{Color: ink, Radius: 2.6, Shape: draw.CircleGlyph{}}, at)
			}
		}
		p.StrokeLines(draw.LineStyle{Color: ink, Width: 2.25, Dashes: dashes}, p.ClipLinesXY(line)...)
	}
}
