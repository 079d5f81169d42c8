package chart

import (
	"cmp"
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"nines/cmd/internal/lists"
)

// A Distribution is a chart of the distribution of a time: the survival function above, a histogram below.
type Distribution struct {
	Caption
	Finding string // a sentence about this data, shown after the subtitle; may be ""
	X       Axis
	Above   []Point // Y is the share that exceeds X
	Bins    []Bin
	BinNote string // what the bins are shares of
	Marks   []Mark // of X
}

// A Bin is the share between two values.
type Bin struct{ From, To, Share float64 }

// Size returns the default size.
func (g *Distribution) Size() (width, height vg.Length) { return defaultWidth, 560 }

// Fits reports whether there is enough height for both plots.
func (g *Distribution) Fits(width, height vg.Length) bool {
	const plots = 320
	return g.WithNote(g.Finding).FrameHeight(width, nil)+plots <= height
}

// Narrow returns a shape for a phone.
func (g *Distribution) Narrow() (width, height vg.Length) {
	return phoneWidth, 400 + g.WithNote(g.Finding).FrameHeight(phoneWidth, nil)
}

// Draw puts the chart on c.
func (g *Distribution) Draw(c draw.Canvas, t *Theme) bool {
	c, ok := g.WithNote(g.Finding).Frame(c, t, nil)
	const least = 160 // height of two plots
	if !ok || c.Max.Y-c.Min.Y < least || len(g.Above) == 0 {
		return false
	}
	curves := &Curves{X: g.X, Y: Axis{Of: Share}, Lines: []Line{{Points: g.Above}}}
	bins := &Curves{X: curves.X, Y: curves.Y, Lines: []Line{{Points: lists.Map(g.Bins, func(b Bin) Point { return Point{X: b.To, Y: b.Share} })}}}
	x, _ := curves.spans()
	_, mass := bins.spans()
	const upper = 0.6 // share of the height that the shares above take
	width, height := c.Max.X-c.Min.X, c.Max.Y-c.Min.Y
	top, bottom := curves.axes(x, span{0, 1}, width, upper*height), bins.axes(x, span{0, mass.high}, width, (1-upper)*height)
	top.xTicks, top.label = nil, ""
	split := c.Min.Y + (1-upper)*height
	above, below := c, c
	above.Min.Y, below.Max.Y = split+2*gap, split-labelSize*leading
	Type{Size: textSize, Colour: t.Muted}.Write(c, vg.Point{X: c.Min.X, Y: split - 2}, Right, g.BinNote)
	one, other := top.inside(above), bottom.inside(below) // are as wide, one above the other
	left, right := max(one.Min.X, other.Min.X), min(one.Max.X, other.Max.X)
	above.Min.X, below.Min.X = above.Min.X+left-one.Min.X, below.Min.X+left-other.Min.X
	above.Max.X, below.Max.X = above.Max.X+right-top.inside(above).Max.X, below.Max.X+right-bottom.inside(below).Max.X
	n, m := curves.plane(above, t, top), bins.plane(below, t, bottom)
	n.band(t, 0)
	n.line(t, 0)
	for _, b := range g.Bins { // with a hair between them
		from, _ := m.at(b.From, 0)
		to, _ := m.at(b.To, b.Share)
		Box(m.Canvas, vg.Rectangle{Min: vg.Point{X: from.X + 0.5, Y: from.Y}, Max: vg.Point{X: to.X - 0.5, Y: to.Y}}, 0, faded(t.Line(0), 0.75))
	}

	g.drawMarks(n, t)
	return true
}

// drawMarks draws the marks as steps that go down from left to right, so that no line crosses a label.
func (g *Distribution) drawMarks(n *plane, t *Theme) {
	marks := slices.Clone(g.Marks)
	slices.SortStableFunc(marks, func(a, b Mark) int { return cmp.Compare(a.At, b.At) })
	kind := Type{Size: labelSize, Colour: t.Alarm}
	dashed := draw.LineStyle{Color: t.Alarm, Width: 1.2, Dashes: []vg.Length{5, 4}}
	y := n.Max.Y
	for _, mark := range marks {
		at, _ := n.at(mark.At, 0)
		if at.X < n.Min.X || at.X > n.Max.X {
			continue
		}
		y -= labelSize * leading
		n.StrokeLine2(dashed, at.X, n.Min.Y, at.X, y+labelSize)
		name := kind.Fit(mark.Name, n.Size().X-6)
		width := kind.Width(name) + 6
		x := at.X + 2
		if x+width > n.Max.X {
			x = max(x-width-4, n.Min.X)
		}
		Box(n.Canvas, vg.Rectangle{Min: vg.Point{X: x, Y: y - 2}, Max: vg.Point{X: x + width, Y: y + labelSize}}, 0, t.Paper)
		kind.Write(n.Canvas, vg.Point{X: x + 3, Y: y}, Right, name)
	}
}
