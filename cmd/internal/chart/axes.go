package chart

import (
	"math"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// Font.Write places text by a point and a side. Left puts the text to the left of the point, so the text ends there.

// A tick is a mark on an axis. Ticks without a label are drawn shorter.
type tick struct {
	Value float64 // the position on a linear scale, such as the logarithm of the value on a log axis
	Label string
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

// lineMetrics returns the height of a line of text in a font, and the distance from its lower edge to its baseline.
func lineMetrics(t Font) (height, baseline vg.Length) {
	e := t.style().FontExtents()
	// The baseline is about Descent above the lower edge. The small correction Size - Ascent is the one that gonum's
	// text.Plain adds when it draws a line, so labels sit where gonum would put them.
	return e.Ascent + e.Descent, t.Size + e.Descent - e.Ascent
}

// labelWidth returns the width of the widest label on the y axis.
func (a *axes) labelWidth(t Font) vg.Length {
	widest := vg.Length(0)
	for _, k := range a.yTicks {
		widest = max(widest, t.Width(k.Label))
	}
	return widest
}

// inside returns the area of c that remains for the data after the axes, labels and titles have taken their space.
func (a *axes) inside(c draw.Canvas) draw.Canvas {
	t := Font{Size: labelSize}
	height, _ := lineMetrics(t)
	c.Min.X += axisGap
	if a.yTitle != "" {
		c.Min.X += height + t.style().FontExtents().Descent + axisGap // the title is vertical
	}
	if w := a.labelWidth(t); w > 0 {
		c.Min.X += w + t.Width(" ")
	}
	if len(a.xTicks) > 0 {
		c.Min.Y += height + tickLength + axisWidth/2
	}
	if a.xTitle != "" {
		c.Min.Y += height + axisGap
	}

	// Shorten the axes so that no text sticks out on the right or at the top. A title is centered on its axis.
	right := []overhang{{fraction: 0.5, beyond: t.Width(a.xTitle) / 2}}
	for _, k := range a.xTicks {
		right = append(right, overhang{fraction: a.x.fraction(k.Value), beyond: t.Width(k.Label) / 2})
	}
	top := []overhang{{fraction: 0.5, beyond: t.Width(a.yTitle) / 2}}
	for _, k := range a.yTicks {
		if k.Label != "" {
			top = append(top, overhang{fraction: a.y.fraction(k.Value), beyond: height / 2})
		}
	}
	c.Max.X = axisEnd(c.Min.X, c.Max.X, right)
	c.Max.Y = axisEnd(c.Min.Y, c.Max.Y, top)
	return c
}

// An overhang describes how far a centered label extends past the position that it marks.
type overhang struct {
	fraction float64 // position on the axis, from 0 to 1
	beyond   vg.Length
}

// axisEnd returns where an axis that starts at low must end so that its outermost label does not extend past high.
func axisEnd(low, high vg.Length, labels []overhang) vg.Length {
	farthest := high
	end := high
	for _, label := range labels {
		onAxis := label.fraction > 0 && label.fraction <= 1
		edge := low + vg.Length(label.fraction)*(high-low) + label.beyond
		if onAxis && edge > farthest {
			farthest = edge
			// Solve low + fraction*(end-low) + beyond = high for end.
			end = low + (high-label.beyond-low)/vg.Length(label.fraction)
		}
	}
	return end
}

// draw draws both axes with their labels and titles along the bottom and left edges of c.
func (a *axes) draw(c draw.Canvas, theme *Theme) {
	in := a.inside(c)
	ink := Font{Size: labelSize, Color: theme.Ink}
	muted := Font{Size: labelSize, Color: theme.Muted}
	height, baseline := lineMetrics(ink)
	stroke := draw.LineStyle{Color: theme.Muted, Width: axisWidth}

	// The x axis, from the bottom up: title, labels, ticks, line.
	y := c.Min.Y
	if a.xTitle != "" {
		ink.Write(c, vg.Point{X: in.Center().X, Y: y + baseline}, Centered, a.xTitle)
		y += height + axisGap
	}
	for _, k := range a.xTicks {
		if k.Label != "" {
			// in.X and in.Y convert a fraction of the data area to a position on the canvas.
			muted.Write(c, vg.Point{X: in.X(a.x.fraction(k.Value)), Y: y + baseline}, Centered, k.Label)
		}
	}
	y += height
	for _, k := range a.xTicks {
		x := in.X(a.x.fraction(k.Value))
		from := y
		if k.Label == "" {
			from += tickLength / 2
		}
		c.StrokeLine2(stroke, x, from, x, y+tickLength)
	}
	if len(a.xTicks) > 0 {
		c.StrokeLine2(stroke, in.Min.X, y+tickLength, in.Max.X, y+tickLength)
	}

	// The y axis, from left to right: title, labels.
	x := c.Min.X
	if a.yTitle != "" {
		descent := ink.style().FontExtents().Descent
		c.Push()
		c.Rotate(math.Pi / 2)
		// After the quarter turn, X runs up the canvas and Y runs to the left.
		ink.Write(c, vg.Point{X: in.Center().Y, Y: baseline - x - height}, Centered, a.yTitle)
		c.Pop()
		x += height + descent + axisGap
	}
	x += a.labelWidth(muted)
	for _, k := range a.yTicks {
		if k.Label != "" {
			// The label lies to the left of x, and is centered vertically on its tick.
			muted.Write(c, vg.Point{X: x, Y: in.Y(a.y.fraction(k.Value)) + baseline - height/2}, Left, k.Label)
		}
	}
}
