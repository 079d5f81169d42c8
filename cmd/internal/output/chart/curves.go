package chart

import (
	"image/color"
	"math"
	"slices"

	"gonum.org/v1/plot"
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
	Direct  bool   // the lines are named at their right ends, unless the picture is narrow
	Marks   []Mark // horizontal reference lines, such as an SLO
	XMarks  []Mark // vertical reference lines
}

// A Line is one curve. Its points are sorted by X. A value that the axis cannot show leaves a gap in the line.
type Line struct {
	Name      string
	Points    []Point
	Missed    []Point // the points that miss a limit on what is drawn
	Unmet     []Point // the points at which another measure or service misses a requirement
	Undecided []Point // the points without a miss that have an open verdict
	Cheapest  []Point // the cheapest point without a miss, if it is on this line

	Observed *Observed // the data to which the line was fitted, or nil
}

// A Point is one point of a line. If Low < High, they are the bounds of an interval around Y.
type Point struct{ X, Y, Low, High float64 }

// Size returns the default size of the chart, which does not depend on its data.
func (g *Curves) Size() (width, height vg.Length) { return defaultWidth, 450 }

// Fits reports whether the caption and the legend leave at least half of the height for the curves.
func (g *Curves) Fits(width, height vg.Length) bool {
	return g.FrameHeight(width, g.legend(anyTheme(), width)) <= height/2 && !g.barelyWraps(width)
}

// Narrow returns a size for a phone: phoneWidth, and the height of the plot plus that of the caption and the legend.
func (g *Curves) Narrow() (width, height vg.Length) {
	plotHeight := max(260, wrapTags(g.tags(anyTheme(), false), phoneWidth-2*Margin)+gap)
	return phoneWidth, plotHeight + g.FrameHeight(phoneWidth, g.legend(anyTheme(), phoneWidth))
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

// legend returns an entry for each of several lines that are not named at their ends, and for each kind of marked point.
func (g *Curves) legend(t *Theme, width vg.Length) []Key {
	var list []Key
	if len(g.Lines) > 1 && !g.namesEnds(width) {
		for i, l := range g.Lines {
			ink, dashes := g.style(t, i)
			list = append(list, Key{Name: l.Name, Color: ink, Dashes: dashes})
		}
	}
	list = append(list, g.observedKeys(t)...)
	if g.hasMisses() {
		list = append(list, missedKey(t))
	}
	if slices.ContainsFunc(g.Lines, func(l Line) bool { return l.Unmet != nil }) {
		list = append(list, unmetKey(t))
	}
	if slices.ContainsFunc(g.Lines, func(l Line) bool { return l.Undecided != nil }) {
		list = append(list, undecidedKey(t))
	}
	if slices.ContainsFunc(g.Lines, func(l Line) bool { return l.Cheapest != nil }) {
		list = append(list, cheapestKey(t))
	}
	return list
}

func (g *Curves) hasMisses() bool {
	return slices.ContainsFunc(g.Lines, func(l Line) bool { return l.Missed != nil })
}

func missedKey(t *Theme) Key { return Key{Name: "misses its limit", Color: t.Alarm, Block: true} }

func unmetKey(t *Theme) Key {
	return Key{Name: "misses a requirement not drawn", Color: t.Alarm, Ring: true}
}

func undecidedKey(t *Theme) Key { return Key{Name: "undecided", Color: t.Muted, Block: true} }

func cheapestKey(t *Theme) Key {
	return Key{Name: "cheapest without a miss", Color: t.Ink, Ring: true}
}

// drawSymbols draws the square of a legend entry on each of the points.
func (p *curvePlot) drawSymbols(k Key, points []Point) {
	for _, v := range points {
		if at, ok := p.point(v.X, p.showableY(v.Y)); ok {
			k.drawSymbol(p.Canvas, at.X-keySquareSide/2, at.Y+1-keySquareSide/2)
		}
	}
}

// drawMisses marks points with squares that are smaller than in the legend, so that they hide little of the lines.
func (p *curvePlot) drawMisses(t *Theme, points []Point) {
	const half, cornerRadius = 3.6, 1.5
	for _, v := range points {
		if at, ok := p.point(v.X, p.showableY(v.Y)); ok {
			Box(p.Canvas, rectangle(at.X-half, at.Y-half, at.X+half, at.Y+half), cornerRadius, t.Alarm)
		}
	}
}

// Draw draws the chart on c. It returns false if there are no points or no room for them.
func (g *Curves) Draw(c draw.Canvas, t *Theme) bool {
	namesEnds := g.namesEnds(c.Size().X)
	c, ok := g.Frame(c, t, g.legend(t, c.Size().X))
	if !ok || !slices.ContainsFunc(g.Lines, func(l Line) bool { return len(l.Points) > 0 }) {
		return false
	}
	x, y := g.spans()
	tags := g.tags(t, namesEnds)
	c.Max.X -= fitTags(tags, c.Size())
	a := g.axes(x, y, c.Size().X, c.Size().Y)
	whole := a.newPlot(t)
	flags, flagsHeight := placeFlags(g.XMarks, &g.X, a.x, whole.DataCanvas(c))
	c.Max.Y -= flagsHeight
	whole.Add(layer{chart: g, draw: func(p *curvePlot) {
		p.drawLines(t)
		p.drawMarks(t)
		p.drawTags(tags)
		p.drawFlags(t, flags)
		for _, l := range g.Lines {
			p.drawMisses(t, l.Missed)
		}
		for i, l := range g.Lines {
			p.drawDots(t, i)
			p.drawSymbols(unmetKey(t), l.Unmet)
			p.drawSymbols(undecidedKey(t), l.Undecided)
			p.drawSymbols(cheapestKey(t), l.Cheapest)
		}
	}})
	whole.Draw(c)
	return true
}

// dataSpans returns the coordinate ranges of all points and their intervals.
func (g *Curves) dataSpans() (x, y span) {
	x = emptySpan()
	y = emptySpan()
	for _, l := range g.Lines {
		for _, p := range l.Points {
			x.include(&g.X, p.X)
			y.include(&g.Y, p.Y)
			y.includeInterval(&g.Y, p.Low, p.High)
		}
		if l.Observed != nil {
			for _, p := range l.Observed.Steps {
				y.include(&g.Y, p.Y)
			}
		}
	}
	return x, y
}

// spans returns the coordinate ranges of both axes. They include all points, intervals and marks.
func (g *Curves) spans() (x, y span) {
	x, y = g.dataSpans()
	for _, m := range g.Marks {
		y.include(&g.Y, m.At)
	}
	x.includeMarks(&g.X, g.XMarks)
	y = g.Y.withoutImpossible(y.padded(0))
	if g.Dotted {
		const symbolRoom = 0.02 // keeps the first and the last symbol off the labels
		return x.padded(symbolRoom), y
	}
	return x.padded(0), y
}

// Shows reports whether the axis has a place for a value. A log scale has none for 0, for example.
func (a *Axis) Shows(value float64) bool { return !math.IsNaN(a.coordinate(value)) }

// DistanceTo returns how far a value lies above the lines, as a multiple of the height that they cover. It is negative
// below them. It is 0 within their height, and if they are all one level line.
func (g *Curves) DistanceTo(value float64) float64 {
	const rounding = 1e-9
	_, y := g.dataSpans()
	if y.high-y.low <= rounding*math.Abs(y.high) {
		return 0
	}
	at := y.fraction(g.Y.coordinate(value))
	return at - min(max(at, 0), 1)
}

// axes chooses the ticks and titles for a plot of the given size that shows the ranges x and y.
func (g *Curves) axes(x, y span, width, height vg.Length) *axes {
	const lineRoom = 36 // height per label on the y axis
	vertical := g.Y.scale(y, ruler{
		length:   max(height-lineRoom, 1),
		wanted:   int(height / lineRoom),
		room:     func(tick) vg.Length { return labelSize * leading },
		encloses: true,
	})
	a := &axes{x: x, y: vertical.span, yTicks: vertical.ticks, yTitle: vertical.unit}
	if g.Y.Log && g.Y.Of == Time {
		vertical.unit = "log scale"
	}
	if g.Y.Label != "" {
		a.yTitle = titleWithUnit(g.Y.Label, vertical.unit)
	}
	length := a.newPlot(anyTheme()).DataCanvas(draw.Canvas{Rectangle: rectangle(0, 0, width, height)}).Size().X - labelRoom/2
	horizontal := g.X.scale(x, ruler{length: length, wanted: int(width / labelRoom), room: tick.width})
	a.xTicks = horizontal.ticks
	xUnit := horizontal.unit
	if g.X.Log && g.X.Of == Time {
		xUnit = "log scale"
	}
	if g.X.Label != "" {
		a.xTitle = titleWithUnit(safe.Text(g.X.Label), xUnit)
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
	plot  *plot.Plot
	chart *Curves
}

// A layer is a plotter that draws in the units of a chart.
type layer struct {
	chart *Curves
	draw  func(*curvePlot)
}

// Plot implements plot.Plotter.
func (l layer) Plot(c draw.Canvas, p *plot.Plot) {
	l.draw(&curvePlot{Canvas: c, plot: p, chart: l.chart})
}

// drawLines draws all lines on top of their bands.
func (p *curvePlot) drawLines(t *Theme) {
	for i := range p.chart.Lines {
		p.drawBand(t, i)
	}
	for i, l := range p.chart.Lines {
		ink, dashes := p.chart.style(t, i)
		style := draw.LineStyle{Color: ink, Width: lineWidth, Dashes: dashes}
		if l.Observed != nil {
			p.drawFitted(t, l, style)
		} else {
			p.drawLine(l.Points, style)
		}
	}
}

// point converts data values to a point on the canvas. It returns false if an axis cannot show its value.
func (p *curvePlot) point(x, y float64) (vg.Point, bool) {
	px := p.chart.X.coordinate(x)
	py := p.chart.Y.coordinate(y)
	if math.IsNaN(px) || math.IsNaN(py) {
		return vg.Point{}, false
	}
	return vg.Point{X: p.X(p.plot.X.Norm(px)), Y: p.Y(p.plot.Y.Norm(py))}, true
}

// showableY returns y if the y axis can show it. Otherwise it returns the value at the nearest edge of the plot.
func (p *curvePlot) showableY(y float64) float64 {
	if !math.IsNaN(p.chart.Y.coordinate(y)) {
		return y
	}
	if p.chart.Y.Of == Down { // an unavailability of 0 goes to the top of an axis of nines
		return math.Pow(10, -p.plot.Y.Max)
	}
	return math.Pow(10, p.plot.Y.Min) // 0 goes to the bottom of a log axis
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

// drawDots marks the points of line i that miss no limit, if the chart is Dotted. Among misses, a rim sets them off.
func (p *curvePlot) drawDots(t *Theme, i int) {
	const maxDots = 30 // a line with more points gets no dots
	const radius, rim = 2.6, 1
	l := p.chart.Lines[i]
	if !p.chart.Dotted || len(l.Points) > maxDots {
		return
	}
	ink, _ := p.chart.style(t, i)
	for _, v := range l.Points {
		at, ok := p.point(v.X, v.Y)
		if !ok || slices.ContainsFunc(l.Missed, func(miss Point) bool { return miss.X == v.X }) {
			continue
		}
		if p.chart.hasMisses() {
			p.DrawGlyph(draw.GlyphStyle{Color: t.Paper, Radius: radius + rim, Shape: draw.CircleGlyph{}}, at)
		}
		p.DrawGlyph(draw.GlyphStyle{Color: ink, Radius: radius, Shape: draw.CircleGlyph{}}, at)
	}
}

const lineWidth = 2.25

// drawLine joins points, leaving gaps at values that the axes cannot show.
func (p *curvePlot) drawLine(all []Point, style draw.LineStyle) {
	showable := func(v Point) bool {
		_, ok := p.point(v.X, v.Y)
		return ok
	}
	for _, run := range consecutiveRuns(all, showable) {
		var line []vg.Point
		for _, v := range run {
			at, _ := p.point(v.X, v.Y)
			line = append(line, at)
		}
		p.StrokeLines(style, p.ClipLinesXY(line)...)
	}
}
