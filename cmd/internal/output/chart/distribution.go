package chart

import (
	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// A Distribution is a chart of the distribution of a time: the survival function above, a histogram below.
type Distribution struct {
	Caption
	X       Axis
	Above   []Point // the survival function: Y is the share of the times that exceed X
	Bins    []Bin
	BinNote string  // heading of the histogram
	Limit   float64 // the histogram has the alarm color beyond this time, unless it is 0
	Marks   []Mark  // vertical reference lines
}

// A Bin is one bar of a histogram: the share of the values that lie between From and To.
type Bin struct{ From, To, Share float64 }

// Size returns the default size of the chart, which does not depend on its data.
func (g *Distribution) Size() (width, height vg.Length) { return defaultWidth, 560 }

// Fits reports whether the caption leaves enough of the height for the two plots, the survival curve and the
// histogram.
func (g *Distribution) Fits(width, height vg.Length) bool {
	const plotsHeight = 320
	return g.FrameHeight(width, nil)+plotsHeight <= height
}

// Narrow returns a size for a phone: phoneWidth, and the height of the two plots plus that of the caption.
func (g *Distribution) Narrow() (width, height vg.Length) {
	const plotsHeight = 400
	return phoneWidth, plotsHeight + g.wrappedHeight(phoneWidth-2*Margin) + g.FrameHeight(phoneWidth, nil)
}

// wrappedHeight returns the height that the names of the marks take beyond their first lines.
func (g *Distribution) wrappedHeight(width vg.Length) (height vg.Length) {
	const axisLabels = 40 // the width of "100 %" with its gap
	for _, m := range g.Marks {
		lines := Font{Size: labelSize, Bold: m.Main}.WrapLabel(m.Name, width-axisLabels-2*flagPadding)
		height += vg.Length(len(lines)-1) * flagHeight
	}
	return height
}

// Draw draws the chart on c. It returns false if there is no data or no room for both plots.
func (g *Distribution) Draw(c draw.Canvas, t *Theme) bool {
	const (
		minHeight  = 160  // of both plots together
		upperShare = 0.55 // of the height, for the survival function
	)
	c, ok := g.Frame(c, t, nil)
	width := c.Size().X
	height := c.Size().Y - g.wrappedHeight(width)
	if !ok || height < minHeight || len(g.Above) == 0 {
		return false
	}

	// Both plots borrow their axes from Curves, and share the x range of the survival function.
	var binTops []Point
	for _, b := range g.Bins {
		binTops = append(binTops, Point{X: b.To, Y: b.Share})
	}
	survival := &Curves{X: g.X, Y: Axis{Of: Share}, Lines: []Line{{Points: g.Above}}}
	histogram := &Curves{X: g.X, Y: Axis{Of: Share}, Lines: []Line{{Points: binTops}}}
	x, shares := survival.spans()
	for _, b := range g.Bins {
		x.includeInterval(&g.X, b.From, b.To)
	}
	x.includeMarks(&g.X, g.Marks)
	_, binShares := histogram.spans()
	top := survival.axes(x, span{low: 0, high: shares.high}, width, upperShare*height-flagHeight*vg.Length(len(g.Marks)))
	// Only the lower plot shows the x axis.
	top.xTicks = nil
	top.xTitle = ""
	bottom := histogram.axes(x, span{low: 0, high: binShares.high}, width, (1-upperShare)*height-2*gap)

	split := c.Min.Y + (1-upperShare)*height // the height between the plots, where the histogram's heading goes
	above, below := c, c
	above.Min.Y = split + 2*gap
	below.Max.Y = split - labelSize*leading
	font := Font{Size: textSize, Color: t.Muted}
	for i, line := range font.Wrap(g.BinNote, width) {
		drop := vg.Length(i) * textSize * leading
		font.Write(c, vg.Point{X: c.Min.X, Y: split - 2 - drop}, Right, line)
		below.Max.Y = split - labelSize*leading - drop
	}

	upper, lower := top.newPlot(t), bottom.newPlot(t)
	aligned := plot.Align([][]*plot.Plot{{upper}, {lower}}, draw.Tiles{Rows: 2, Cols: 1}, c)
	above.Min.X, above.Max.X = aligned[0][0].Min.X, aligned[0][0].Max.X
	below.Min.X, below.Max.X = aligned[1][0].Min.X, aligned[1][0].Max.X

	flags, flagsHeight := placeFlags(g.Marks, &g.X, x, upper.DataCanvas(above))
	above.Max.Y -= flagsHeight
	upper.Add(layer{chart: survival, draw: func(p *curvePlot) {
		p.drawLines(t)
		p.drawFlags(t, flags)
	}})
	lower.Add(layer{chart: histogram, draw: func(p *curvePlot) { g.drawBins(p, t) }})
	upper.Draw(above)
	lower.Draw(below)
	return true
}

// drawBins draws the bars of the histogram, with a thin gap between them.
func (g *Distribution) drawBins(p *curvePlot, t *Theme) {
	const halfGap, opacity = 0.5, 0.75
	for _, b := range g.Bins {
		if b.Share == 0 {
			continue
		}
		lowerLeft, _ := p.point(b.From, 0)
		upperRight, _ := p.point(b.To, b.Share)
		left, right := lowerLeft.X+halfGap, upperRight.X-halfGap
		fill := t.Line(0)
		if g.Limit > 0 && (b.From+b.To)/2 > g.Limit {
			fill = t.Alarm
		}
		Box(p.Canvas, rectangle(left, lowerLeft.Y, max(right, left+halfGap), upperRight.Y), squareCorners, translucent(fill, opacity))
	}
}
