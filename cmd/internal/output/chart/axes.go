package chart

import (
	"math"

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

// textLine holds the vertical measurements of one line of text.
type textLine struct {
	height   vg.Length
	baseline vg.Length // measured from the lower edge
	descent  vg.Length // how far letters such as g reach below the baseline
}

// lineMetrics measures a line of text in a font.
func lineMetrics(font Font) textLine {
	e := font.style().FontExtents()
	return textLine{
		height: e.Ascent + e.Descent,
		// The baseline is about Descent above the lower edge. The small correction Size - Ascent is the one that
		// gonum's text.Plain adds when it draws a line, so labels sit where gonum would put them.
		baseline: font.Size + e.Descent - e.Ascent,
		descent:  e.Descent,
	}
}

// yTitleWidth returns the width that the vertical title of the y axis takes up, including the gap after it.
func yTitleWidth(line textLine) vg.Length { return line.height + line.descent + axisGap }

// widestYLabel returns the width of the widest label on the y axis.
func (a *axes) widestYLabel(font Font) vg.Length {
	widest := vg.Length(0)
	for _, k := range a.yTicks {
		widest = max(widest, font.Width(k.Label))
	}
	return widest
}

// alsoWidth returns the width of the second column of labels on the y axis, with the gap before it.
func (a *axes) alsoWidth(font Font) vg.Length {
	widest := vg.Length(0)
	for _, k := range a.yTicks {
		if k.Also != "" {
			widest = max(widest, gap+font.Width(k.Also))
		}
	}
	return widest
}

// dataArea returns the area of c that remains for the data after the axes, labels and titles have taken their space.
func (a *axes) dataArea(c draw.Canvas) draw.Canvas {
	font := Font{Size: labelSize}
	line := lineMetrics(font)
	c.Min.X += axisGap
	if a.yTitle != "" {
		c.Min.X += yTitleWidth(line)
	}
	if w := a.widestYLabel(font); w > 0 {
		c.Min.X += w + a.alsoWidth(font) + font.Width(" ")
	}
	if len(a.xTicks) > 0 {
		c.Min.Y += line.height + tickLength + axisWidth/2
	}
	if a.xTitle != "" {
		c.Min.Y += line.height + axisGap
	}

	// Shorten the axes so that no text sticks out on the right or at the top. A title is centered on its axis.
	right := []overhang{{fraction: 0.5, beyond: font.Width(a.xTitle) / 2}}
	for _, k := range a.xTicks {
		right = append(right, overhang{fraction: a.x.fraction(k.Value), beyond: font.Width(k.Label) / 2})
	}
	top := []overhang{{fraction: 0.5, beyond: font.Width(a.yTitle) / 2}}
	for _, k := range a.yTicks {
		if k.Label != "" {
			top = append(top, overhang{fraction: a.y.fraction(k.Value), beyond: line.height / 2})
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

// axisEnd returns the end of an axis that starts at low. That is high, unless a label would then stick out past high.
// In that case the axis is shortened until the label that stuck out farthest ends at high.
func axisEnd(low, high vg.Length, labels []overhang) vg.Length {
	end := high
	farthestEdge := high
	for _, label := range labels {
		onAxis := label.fraction > 0 && label.fraction <= 1
		edge := low + vg.Length(label.fraction)*(high-low) + label.beyond // where the label ends on the full axis
		if onAxis && edge > farthestEdge {
			farthestEdge = edge
			// Solve low + fraction*(end-low) + beyond = high for end.
			end = low + (high-label.beyond-low)/vg.Length(label.fraction)
		}
	}
	return end
}

// draw draws both axes with their labels and titles along the bottom and left edges of c.
func (a *axes) draw(c draw.Canvas, theme *Theme) {
	data := a.dataArea(c)
	a.drawXAxis(c, data, theme)
	a.drawYAxis(c, data, theme)
}

// drawXAxis draws the x axis from the bottom of c up: title, labels, ticks and line. data is the area for the data.
func (a *axes) drawXAxis(c, data draw.Canvas, theme *Theme) {
	titleFont := Font{Size: labelSize, Color: theme.Ink}
	labelFont := Font{Size: labelSize, Color: theme.Muted}
	line := lineMetrics(titleFont)
	stroke := draw.LineStyle{Color: theme.Muted, Width: axisWidth}
	xOf := func(k tick) vg.Length { return data.X(a.x.fraction(k.Value)) }

	y := c.Min.Y
	if a.xTitle != "" {
		titleFont.Write(c, vg.Point{X: data.Center().X, Y: y + line.baseline}, Centered, a.xTitle)
		y += line.height + axisGap
	}
	for _, k := range a.xTicks {
		if k.Label != "" {
			labelFont.Write(c, vg.Point{X: xOf(k), Y: y + line.baseline}, Centered, k.Label)
		}
	}
	y += line.height
	axisY := y + tickLength
	for _, k := range a.xTicks {
		tickBottom := y
		if k.Label == "" {
			tickBottom += tickLength / 2
		}
		c.StrokeLine2(stroke, xOf(k), tickBottom, xOf(k), axisY)
	}
	if len(a.xTicks) > 0 {
		c.StrokeLine2(stroke, data.Min.X, axisY, data.Max.X, axisY)
	}
}

// drawYAxis draws the title of the y axis at the left edge of c, and the labels next to it. data is the area for the
// data.
func (a *axes) drawYAxis(c, data draw.Canvas, theme *Theme) {
	titleFont := Font{Size: labelSize, Color: theme.Ink}
	labelFont := Font{Size: labelSize, Color: theme.Muted}
	line := lineMetrics(titleFont)

	x := c.Min.X
	if a.yTitle != "" {
		c.Push()
		c.Rotate(math.Pi / 2)
		// After the quarter turn, X runs up the canvas and Y runs to the left. The title fills the strip from x to
		// x + height, so its lower edge is at Y = -x - height.
		titleFont.Write(c, vg.Point{X: data.Center().Y, Y: line.baseline - x - line.height}, Centered, a.yTitle)
		c.Pop()
		x += yTitleWidth(line)
	}
	labelsEnd := x + a.widestYLabel(labelFont)
	for _, k := range a.yTicks {
		if k.Label != "" {
			tickY := data.Y(a.y.fraction(k.Value))
			baseline := tickY + line.baseline - line.height/2 // centers the label on its tick

			labelFont.Write(c, vg.Point{X: labelsEnd, Y: baseline}, Left, k.Label) // the label ends at labelsEnd
			if k.Also != "" {
				labelFont.Write(c, vg.Point{X: labelsEnd + a.alsoWidth(labelFont), Y: baseline}, Left, k.Also)
			}
		}
	}
}
