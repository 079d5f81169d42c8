package chart

import (
	"math"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// A tick marks a value of an axis; one without a label is shorter.
type tick struct {
	Value float64
	Label string
}

// axes are the frame of a plot: a line with ticks and labels below it, and labels alone on its left. Without x ticks
// nothing is drawn below.
type axes struct {
	x, y           span
	xTicks, yTicks []tick
	label, unit    string // below the labels of x, and turned beside those of y
}

const (
	markLength = 4
	axisWidth  = 0.8
	axisGap    = 4 // between what stands side by side
)

// place returns where a value lies between the ends of a span, as a share.
func (s span) place(x float64) float64 { return (x - s.low) / (s.high - s.low) }

// lineMetrics returns the height of a line of labels, and that of its baseline above its lower edge.
func lineMetrics(t Type) (height, baseline vg.Length) {
	e := t.style().FontExtents()
	return e.Ascent + e.Descent, t.Size + e.Descent - e.Ascent
}

// labelWidth returns the width of the widest label of y.
func (a *axes) labelWidth(t Type) vg.Length {
	widest := vg.Length(0)
	for _, k := range a.yTicks {
		widest = max(widest, t.Width(k.Label))
	}
	return widest
}

// inside returns the part of a canvas that is left for the plot.
func (a *axes) inside(c draw.Canvas) draw.Canvas {
	t := Type{Size: labelSize}
	height, _ := lineMetrics(t)
	c.Min.X += axisGap
	if a.unit != "" {
		c.Min.X += height + t.style().FontExtents().Descent + axisGap
	}
	if w := a.labelWidth(t); w > 0 {
		c.Min.X += w + t.Width(" ")
	}
	if len(a.xTicks) > 0 {
		c.Min.Y += height + markLength + axisWidth/2
	}
	if a.label != "" {
		c.Min.Y += height + axisGap
	}
	right, top := []overhang{{0.5, t.Width(a.label) / 2}}, []overhang{{0.5, t.Width(a.unit) / 2}}
	for _, k := range a.xTicks {
		right = append(right, overhang{a.x.place(k.Value), t.Width(k.Label) / 2})
	}
	for _, k := range a.yTicks {
		if k.Label != "" {
			top = append(top, overhang{a.y.place(k.Value), height / 2})
		}
	}
	c.Max.X, c.Max.Y = axisEnd(c.Min.X, c.Max.X, right), axisEnd(c.Min.Y, c.Max.Y, top)
	return c
}

// An overhang is how far a label extends beyond the place that it marks.
type overhang struct {
	place  float64
	beyond vg.Length
}

// axisEnd returns where an axis from low must end for all labels to end at high.
func axisEnd(low, high vg.Length, labels []overhang) vg.Length {
	farthest, last := high, high
	for _, r := range labels {
		if at := low + vg.Length(r.place)*(high-low) + r.beyond; at > farthest && r.place > 0 && r.place <= 1 {
			farthest, last = at, low+(high-r.beyond-low)/vg.Length(r.place)
		}
	}
	return last
}

// draw writes the axes on a canvas.
func (a *axes) draw(c draw.Canvas, theme *Theme) {
	in := a.inside(c)
	ink, muted := Type{labelSize, false, theme.Ink}, Type{labelSize, false, theme.Muted}
	height, baseline := lineMetrics(ink)
	stroke := draw.LineStyle{Color: theme.Muted, Width: axisWidth}
	y := c.Min.Y
	if a.label != "" {
		ink.Write(c, vg.Point{X: in.Center().X, Y: y + baseline}, About, a.label)
		y += height + axisGap
	}
	for _, k := range a.xTicks {
		if k.Label != "" {
			muted.Write(c, vg.Point{X: in.X(a.x.place(k.Value)), Y: y + baseline}, About, k.Label)
		}
	}
	y += height
	for _, k := range a.xTicks {
		x, from := in.X(a.x.place(k.Value)), y
		if k.Label == "" {
			from += markLength / 2
		}
		c.StrokeLine2(stroke, x, from, x, y+markLength)
	}
	if len(a.xTicks) > 0 {
		c.StrokeLine2(stroke, in.Min.X, y+markLength, in.Max.X, y+markLength)
	}

	x := c.Min.X
	if a.unit != "" {
		descent := ink.style().FontExtents().Descent
		c.Push()
		c.Rotate(math.Pi / 2)
		ink.Write(c, vg.Point{X: in.Center().Y, Y: baseline - x - height}, About, a.unit)
		c.Pop()
		x += height + descent + axisGap
	}
	x += a.labelWidth(muted)
	for _, k := range a.yTicks {
		if k.Label != "" {
			muted.Write(c, vg.Point{X: x, Y: in.Y(a.y.place(k.Value)) + baseline - height/2}, Left, k.Label)
		}
	}
}
