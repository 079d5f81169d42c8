package chart

import (
	"image/color"
	"math"
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"nines/cmd/internal/lists"
)

// Curves are measures over time or over a param.
type Curves struct {
	Caption
	X, Y    Axis
	Lines   []Line
	Ordered bool   // the lines are those of a rising quantity, and so are their colours
	Dotted  bool   // few points, each of which counts, are shown
	Marks   []Mark // levels to hold the lines against
}

// A Line is one curve. Points rise in X; a value that has no place on the axis
// breaks the line.
type Line struct {
	Name   string
	Points []Point
}

// A Point of a line, with the interval of Y where there is one: then Low < High.
type Point struct{ X, Y, Low, High float64 }

// A Mark is a value with a name.
type Mark struct {
	Name string
	At   float64
}

// Size returns the default size.
func (g *Curves) Size() (width, height vg.Length) { return defaultWidth, 450 }

// Fits reports whether the caption and the legend leave at least half of the height for the curves.
func (g *Curves) Fits(width, height vg.Length) bool {
	return g.FrameHeight(width, g.legend(ThemeOf("light"))) <= height/2
}

// Narrow returns a shape for a phone.
func (g *Curves) Narrow() (width, height vg.Length) {
	return phoneWidth, 260 + g.FrameHeight(phoneWidth, g.legend(ThemeOf("light")))
}

// style of line i.
func (g *Curves) style(t *Theme, i int) (color.Color, []vg.Length) {
	if g.Ordered && len(g.Lines) > 2 {
		return mixed(t.first, t.last, float64(i)/float64(len(g.Lines)-1)), nil
	}
	dashes := [][]vg.Length{nil, {6, 3}, {1.5, 2.5}, {8, 3, 1.5, 3}} // for each time that the colours are used
	return t.Line(i), dashes[i/len(t.lines)%len(dashes)]
}

func (g *Curves) legend(t *Theme) []Key {
	if len(g.Lines) < 2 {
		return nil
	}
	var list []Key
	for i, l := range g.Lines {
		c, d := g.style(t, i)
		list = append(list, Key{Name: l.Name, Colour: c, Dashes: d})
	}
	return list
}

// Draw puts the chart on c.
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
	n := g.plane(c, t, a)
	if g.Y.PerYear {
		for _, k := range n.labels() {
			Type{labelSize, false, t.Muted}.Write(n.Canvas, vg.Point{X: n.Max.X + 8, Y: n.Y(a.y.place(k.Value)) - labelSize*0.35}, Right, perYear(k))
		}
	}
	for i := range g.Lines {
		n.band(t, i)
	}
	for i := range g.Lines {
		n.line(t, i)
	}
	for _, m := range g.Marks {
		at, ok := n.at(g.Lines[0].Points[0].X, m.At)
		if !ok {
			continue
		}
		n.StrokeLine2(draw.LineStyle{Color: t.Alarm, Width: 1.2, Dashes: []vg.Length{5, 4}}, n.Min.X, at.Y, n.Max.X, at.Y)
		kind := Type{Size: labelSize, Colour: t.Alarm}
		name := kind.Fit(m.Name, n.Max.X-n.Min.X)
		behind := vg.Rectangle{
			Min: vg.Point{X: n.Max.X - kind.Width(name) - 3, Y: at.Y + 2},
			Max: vg.Point{X: n.Max.X, Y: at.Y + labelSize + 4},
		}
		Box(n.Canvas, behind, 0, faded(t.Paper, 0.8))
		kind.Write(n.Canvas, vg.Point{X: n.Max.X, Y: at.Y + 4}, Left, name)
	}
	return true
}

// spans returns the stretches of both axes that are shown.
func (g *Curves) spans() (x, y span) {
	x, y = emptySpan(), emptySpan()
	for _, l := range g.Lines {
		for _, p := range l.Points {
			x.include(&g.X, p.X, 0, 0)
			y.include(&g.Y, p.Y, p.Low, p.High)
		}
	}
	for _, m := range g.Marks {
		y.include(&g.Y, m.At, 0, 0)
	}
	y = y.padded(0.06)
	if x.low >= x.high {
		x = x.padded(0)
	}
	switch {
	case g.Y.Of == Share:
		y = span{max(y.low, 0), min(y.high, 1)}
	case g.Y.Of == Complement:
		y = span{max(y.low, -1), min(y.high, 0)}
	case g.Y.Of == Down || !g.Y.Log:
		y.low = max(y.low, 0)
	}
	return x, y
}

// axes returns the axes of a plot of the given size.
func (g *Curves) axes(x, y span, width, height vg.Length) *axes {
	const lineRoom = 36 // for each label of Y
	across, unit := g.X.ticks(x, max(2, int(width/labelRoom)))
	thinLabels(across, x, width-labelRoom, labelWidth)
	a := &axes{x: x, y: y, xTicks: across, label: Clean(g.X.Label)}
	if unit != "" && g.X.Label != "" {
		a.label += " (" + unit + ")"
	}
	a.yTicks, a.unit = g.Y.ticks(y, max(2, int(height/lineRoom)))
	if g.Y.Label != "" && a.unit != "" {
		a.unit = g.Y.Label + " (" + a.unit + ")"
	} else if g.Y.Label != "" {
		a.unit = g.Y.Label
	}
	thinLabels(a.yTicks, y, max(height-lineRoom, 1), func(string) vg.Length { return labelSize * leading })
	return a
}

// A plane is the inside of a plot.
type plane struct {
	draw.Canvas
	axes *axes
	g    *Curves
}

// plane draws the axes of a plot, and a faint line at every label of Y.
func (g *Curves) plane(c draw.Canvas, t *Theme, a *axes) *plane {
	a.draw(c, t)
	n := &plane{a.inside(c), a, g}
	for _, k := range n.labels() {
		y := n.Y(a.y.place(k.Value))
		n.StrokeLine2(draw.LineStyle{Color: t.Faint, Width: 0.8}, n.Min.X, y, n.Max.X, y)
	}
	return n
}

// labels returns the ticks of Y that have one.
func (n *plane) labels() []tick {
	return lists.Filter(n.axes.yTicks, func(k tick) bool { return k.Label != "" })
}

// at returns the point of the canvas for a value, and whether there is one.
func (n *plane) at(x, y float64) (vg.Point, bool) {
	px, py := n.g.X.place(x), n.g.Y.place(y)
	if math.IsNaN(px) || math.IsNaN(py) {
		return vg.Point{}, false
	}
	return vg.Point{X: n.X(n.axes.x.place(px)), Y: n.Y(n.axes.y.place(py))}, true
}

// band fills the intervals of a line. An end that has no place, an unavailability
// of 0 or less than nothing on a scale of ratios, is at the edge of the plot.
func (n *plane) band(t *Theme, i int) {
	c, _ := n.g.style(t, i)
	inside := func(y float64) float64 {
		switch {
		case !math.IsNaN(n.g.Y.place(y)):
			return y
		case n.g.Y.Of == Down:
			return math.Pow(10, -n.axes.y.high)
		}
		return math.Pow(10, n.axes.y.low)
	}
	for _, points := range runs(n.g.Lines[i].Points, func(p Point) bool { return p.Low < p.High }) {
		var upper, lower []vg.Point
		for _, p := range points {
			if high, ok := n.at(p.X, inside(p.High)); ok {
				low, _ := n.at(p.X, inside(p.Low))
				upper, lower = append(upper, high), append(lower, low)
			}
		}
		slices.Reverse(lower)
		n.FillPolygon(faded(c, 0.2), n.ClipPolygonXY(append(upper, lower...)))
	}
}

// runs splits points into the longest runs for which keep holds.
func runs(points []Point, keep func(Point) bool) [][]Point {
	var list [][]Point
	for i, p := range points {
		switch {
		case !keep(p):
		case i == 0 || !keep(points[i-1]):
			list = append(list, []Point{p})
		default:
			list[len(list)-1] = append(list[len(list)-1], p)
		}
	}
	return list
}

func (n *plane) line(t *Theme, i int) {
	const few = 30 // so many can be shown one by one
	c, d := n.g.style(t, i)
	all := n.g.Lines[i].Points
	placed := func(p Point) bool { _, ok := n.at(p.X, p.Y); return ok }
	for _, points := range runs(all, placed) {
		var line []vg.Point
		for _, p := range points {
			q, _ := n.at(p.X, p.Y)
			line = append(line, q)
			if n.g.Dotted && len(all) <= few {
				n.DrawGlyph(draw.GlyphStyle{Color: c, Radius: 2.6, Shape: draw.CircleGlyph{}}, q)
			}
		}
		n.StrokeLines(draw.LineStyle{Color: c, Width: 2.25, Dashes: d}, n.ClipLinesXY(line)...)
	}
}
