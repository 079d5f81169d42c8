package chart

import (
	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// A tick is a mark on an axis. Ticks without a label are drawn shorter.
type tick struct {
	Value float64 // the position on a linear scale, such as the logarithm of the value on a log axis
	Label string
	Also  string // the value in other terms, such as the downtime per year; may be ""

	isWholeNines bool
}

// axes describes the two axes of a plot. The x axis is a line with ticks and labels, and is left out if it has no
// ticks. The y axis has only labels.
type axes struct {
	x, y           span // the lowest and highest position on each axis
	xTicks, yTicks []tick
	xTitle         string // written below the x labels
	yTitle         string // written vertically, left of the y labels
}

const (
	tickLength = 4
	axisWidth  = 0.8 // line width
	axisGap    = 4   // space between an axis title and the labels
)

// fraction returns the relative position of coordinate x in the span: 0 at the low end and 1 at the high end.
func (s span) fraction(x float64) float64 { return (x - s.low) / (s.high - s.low) }

// ticker returns the ticks as the marker of an axis.
func ticker(list []tick) plot.Ticker {
	var ticks plot.ConstantTicks
	for _, k := range list {
		ticks = append(ticks, plot.Tick{Value: k.Value, Label: k.Label})
	}
	return ticks
}

// newPlot returns a plot that has the axes and a grid, but no data yet.
func (a *axes) newPlot(t *Theme) *plot.Plot {
	p := plot.New()
	p.BackgroundColor = nil
	font := Font{Size: labelSize}.style().Font
	for _, axis := range []*plot.Axis{&p.X, &p.Y} {
		axis.Label.Padding = axisGap
		axis.Label.TextStyle.Font = font
		axis.Label.TextStyle.Color = t.Ink
		axis.Tick.Label.Font = font
		axis.Tick.Label.Color = t.Muted
	}
	p.HideAxes()

	p.X.Min, p.X.Max = a.x.low, a.x.high
	p.X.Label.Text = a.xTitle
	p.X.Padding = 0
	if len(a.xTicks) > 0 {
		p.X.LineStyle = draw.LineStyle{Color: t.Muted, Width: axisWidth}
		p.X.Tick.LineStyle = p.X.LineStyle
		p.X.Tick.Length = tickLength
		p.X.Tick.Marker = ticker(a.xTicks)
	}

	lines := grid{ticks: labeled(a.yTicks), theme: t}
	p.Y.Min, p.Y.Max = a.y.low, a.y.high
	p.Y.Label.Text = a.yTitle
	p.Y.Padding = axisGap + lines.labelsWidth()
	p.Y.Tick.Marker = ticker(a.yTicks)
	p.Add(lines)
	return p
}

// A grid is a plotter that draws a horizontal line at each tick, and its second label in the padding of the y axis.
type grid struct {
	ticks []tick
	theme *Theme
}

// labelsWidth returns the width of the second labels, with the gap before them.
func (g grid) labelsWidth() vg.Length {
	widest := vg.Length(0)
	for _, k := range g.ticks {
		if k.Also != "" {
			widest = max(widest, labelWidth(k.Also))
		}
	}
	return widest
}

// Plot implements plot.Plotter.
func (g grid) Plot(c draw.Canvas, p *plot.Plot) {
	style := p.Y.Tick.Label
	for _, k := range g.ticks {
		y := c.Y(p.Y.Norm(k.Value))
		c.StrokeLine2(gridStyle(g.theme), c.Min.X, y, c.Max.X, y)
		c.FillText(style, vg.Point{X: c.Min.X - axisGap - style.Width(" "), Y: y + style.FontExtents().Descent}, k.Also)
	}
}
