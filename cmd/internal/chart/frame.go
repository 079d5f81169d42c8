package chart

import (
	"image/color"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// A Caption is the text around a chart.
type Caption struct {
	Head   string // title
	Below  string // subtitle, in full sentences; may be ""
	Source string // last line: the model file and the method
}

// Title returns the title without control characters.
func (k Caption) Title() string { return Clean(k.Head) }

// Margin is the space around the frame of a picture, which consists of its caption and legend.
const Margin = 18

// minPlotSide is the minimum width and height of an area in which something can be plotted.
const minPlotSide = 80

const (
	leading = 1.35 // distance between lines of text, as a multiple of the font size
	gap     = 10   // standard space between the elements of a chart
)

// A Key is one entry of a legend.
type Key struct {
	Name    string
	Color   color.Color
	Dashes  []vg.Length
	Block   bool // show a filled square instead of a horizontal line
	Ring    bool // show an outlined square
	Upright bool // show a short vertical line
}

// Frame draws the title, subtitle and legend at the top of c and the source line at the bottom. It returns the area
// between them, and whether that area is large enough for a plot.
func (k Caption) Frame(c draw.Canvas, t *Theme, legend []Key) (inner draw.Canvas, ok bool) {
	c = draw.Crop(c, Margin, -Margin, Margin, -Margin)
	width := c.Max.X - c.Min.X
	y := c.Max.Y
	// paragraph writes wrapped text below y, and moves y down past it. With Right, each line starts at the given point.
	paragraph := func(font Font, s string) {
		for _, line := range font.Wrap(s, width) {
			y -= font.Size * leading
			font.Write(c, vg.Point{X: c.Min.X, Y: y + font.Size*(leading-1)}, Right, line)
		}
	}
	paragraph(Font{Size: headSize, Bold: true, Color: t.Ink}, k.Head)
	if k.Below != "" {
		y -= 2
		paragraph(Font{Size: textSize, Color: t.Muted}, k.Below)
	}
	if len(legend) > 0 {
		y = drawLegend(c, t, legend, y-gap/2)
	}
	note := Font{Size: noteSize, Color: t.Muted}
	lines := note.Wrap(k.Source, width)
	bottom := c.Min.Y + vg.Length(len(lines))*noteSize*leading // where the plot area ends and the source begins
	for i, line := range lines {
		note.Write(c, vg.Point{X: c.Min.X, Y: bottom - vg.Length(i+1)*noteSize*leading + 2}, Right, line)
	}
	c.Min.Y = bottom + gap
	c.Max.Y = y - gap - 4
	return c, c.Size().X >= minPlotSide && c.Size().Y >= minPlotSide
}

// FrameHeight returns the height that the caption, legend and margins take up in a picture of the given width.
func (k Caption) FrameHeight(width vg.Length, legend []Key) vg.Length {
	// Measure the frame by drawing it on a scratch canvas.
	const tall = 10 * maxSide // far more than any frame needs
	inner, _ := k.Frame(draw.New(newSVG(width, tall, "")), ThemeOf("light"), legend)
	return tall - (inner.Max.Y - inner.Min.Y)
}

// keysOf returns a legend with a colored square for each name, or nil if there are fewer than two names.
func keysOf(names []string, t *Theme) []Key {
	if len(names) < 2 {
		return nil
	}
	var list []Key
	for i, name := range names {
		list = append(list, Key{Name: name, Color: t.Line(i), Block: true})
	}
	return list
}

// drawLegend draws the legend below height y, wrapping it into rows. It returns the baseline of the last row.
func drawLegend(c draw.Canvas, t *Theme, legend []Key, y vg.Length) vg.Length {
	const (
		sample  = 22 // length of the line before a name
		swatch  = 10 // side of the square before a name
		nameGap = 6  // between that line or square and the name
	)
	font := Font{Size: labelSize, Color: t.Ink}
	x := c.Min.X
	y -= labelSize * leading
	for _, k := range legend {
		mark := vg.Length(sample)
		if k.Block || k.Ring || k.Upright {
			mark = swatch
		}
		name := font.Fit(k.Name, c.Max.X-c.Min.X-mark-2*gap)
		width := mark + nameGap + font.Width(name)
		if x > c.Min.X && x+width > c.Max.X {
			x = c.Min.X
			y -= labelSize * leading
		}
		square := rectangle(x, y-1, x+swatch, y-1+swatch)
		middle := y + labelSize*0.34 // half way up the letters
		switch {
		case k.Block:
			Box(c, square, 2, k.Color)
		case k.Ring:
			c.SetLineStyle(draw.LineStyle{Color: k.Color, Width: 2})
			c.Stroke(Outline(square, 2))
		case k.Upright:
			c.StrokeLine2(draw.LineStyle{Color: k.Color, Width: 2}, x+swatch/2, y-2, x+swatch/2, y+swatch)
		default:
			c.StrokeLine2(draw.LineStyle{Color: k.Color, Width: 2.25, Dashes: k.Dashes}, x, middle, x+sample, middle)
		}
		font.Write(c, vg.Point{X: x + mark + nameGap, Y: y}, Right, name)
		x += width + 2*gap
	}
	return y
}

// rectangle returns the rectangle with the given edges.
func rectangle(left, bottom, right, top vg.Length) vg.Rectangle {
	return vg.Rectangle{Min: vg.Point{X: left, Y: bottom}, Max: vg.Point{X: right, Y: top}}
}

// Box fills a rectangle whose corners are rounded with the given radius.
func Box(c draw.Canvas, r vg.Rectangle, radius vg.Length, fill color.Color) {
	c.SetColor(fill)
	c.Fill(Outline(r, radius))
}

// Outline returns the path around a rectangle whose corners are rounded with the given radius.
func Outline(r vg.Rectangle, radius vg.Length) vg.Path {
	if radius == 0 {
		return r.Path()
	}
	radius = min(radius, (r.Max.X-r.Min.X)/2, (r.Max.Y-r.Min.Y)/2)
	// A cubic curve approximates a quarter circle if its control points are k radii from the corner.
	const k = 0.44771525 // 1 - 4/3 (sqrt 2 - 1)
	var p vg.Path
	// corner adds the curve around one corner. The unit vectors in and out point from the corner along the edge on
	// which the path arrives, and the edge on which it leaves.
	corner := func(at, in, out vg.Point) {
		from := vg.Point{X: at.X + in.X*radius, Y: at.Y + in.Y*radius}
		to := vg.Point{X: at.X + out.X*radius, Y: at.Y + out.Y*radius}
		if len(p) == 0 {
			p.Move(from)
		} else {
			p.Line(from)
		}
		control1 := vg.Point{X: at.X + k*in.X*radius, Y: at.Y + k*in.Y*radius}
		control2 := vg.Point{X: at.X + k*out.X*radius, Y: at.Y + k*out.Y*radius}
		p.CubeTo(control1, control2, to)
	}
	left, right, down, up := vg.Point{X: -1}, vg.Point{X: 1}, vg.Point{Y: -1}, vg.Point{Y: 1}
	// Go counterclockwise from the lower right corner.
	corner(vg.Point{X: r.Max.X, Y: r.Min.Y}, left, up)
	corner(r.Max, down, left)
	corner(vg.Point{X: r.Min.X, Y: r.Max.Y}, right, down)
	corner(r.Min, up, right)
	p.Close()
	return p
}
