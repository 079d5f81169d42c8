package chart

import (
	"math"
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// Dots are the values of many things on one axis, and of several groups side
// by side where they are compared.
type Dots struct {
	Caption
	X      Axis
	Groups []string // what is compared, one dot of every row for each
	Rows   []DotRow
}

// A DotRow holds the values of one thing.
type DotRow struct {
	Name     string
	Dots     []Dot    // one for each of the groups
	Texts    []string // at the end of the row, in columns; with several groups one for each
	Required float64  // the most that the values may be on an axis of Down, 0 if nothing is required
}

// fails reports whether a value is not as good as required, rounding errors allowed for.
func (r *DotRow) fails(d Dot) bool { return r.Required > 0 && d.Value > r.Required*(1+1e-9) }

// A Dot is a value, with its interval where there is one: then Low < High. One
// that is not known is NaN; one that has no place on the axis, as 100 % on an
// axis of nines, is written at its end.
type Dot struct{ Value, Low, High float64 }

const (
	dotRow   = 22 // height of a row
	axisRoom = 20 // for the labels of an axis
)

// Size grows with the rows.
func (g *Dots) Size() (width, height vg.Length) {
	const wide = 800
	return wide, max(170+dotRow*vg.Length(len(g.Rows)), g.room(wide))
}

// Narrow returns a shape for a phone.
func (g *Dots) Narrow() (width, height vg.Length) {
	return phoneWidth, g.room(phoneWidth)
}

// room returns the height that is needed at a width; a single row has that of two, or
// Frame would find it too small.
func (g *Dots) room(width vg.Length) vg.Length {
	return 2*axisRoom + dotRow*vg.Length(max(2, len(g.Rows))) + g.FrameHeight(width, g.legend(ThemeOf("light")))
}

// legend tells the groups apart, and says what is required.
func (g *Dots) legend(t *Theme) []Key {
	list := keysOf(g.Groups, t)
	if slices.ContainsFunc(g.Rows, func(r DotRow) bool { return r.Required > 0 }) {
		list = append(list, Key{Name: "required", Colour: t.Ink, Upright: true})
	}
	if len(g.Groups) < 2 && slices.ContainsFunc(g.Rows, func(r DotRow) bool { return slices.ContainsFunc(r.Dots, r.fails) }) {
		list = append(list, Key{Name: "less than required", Colour: t.Alarm, Block: true})
	}
	return list
}

// columns returns the widths of the texts at the ends of the rows, as far as there is room
// for them beside the dots.
func (g *Dots) columns(width vg.Length) (widths []vg.Length, all vg.Length) {
	for k := 0; ; k++ {
		column := vg.Length(0)
		for _, r := range g.Rows {
			if k < len(r.Texts) {
				column = max(column, Type{labelSize, false, nil}.Width(r.Texts[k])+gap)
			}
		}
		const most = 0.35 // of the width
		if column == 0 || all+column > most*width {
			return widths, all
		}
		widths, all = append(widths, column), all+column
	}
}

// Draw puts the chart on c.
func (g *Dots) Draw(c draw.Canvas, t *Theme) (drawn bool) {
	c, ok := g.Frame(c, t, g.legend(t))
	if !ok {
		return false
	}
	name, label := Type{textSize, false, t.Ink}, Type{labelSize, false, t.Muted}
	names, s := vg.Length(0), emptySpan()
	for _, r := range g.Rows {
		names = max(names, name.Width(r.Name))
		for _, d := range r.Dots {
			s.include(&g.X, d.Value, d.Low, d.High)
		}
		if r.Required > 0 {
			s.include(&g.X, r.Required, 0, 0)
		}
	}
	names = min(names, maxNameShare*(c.Max.X-c.Min.X))
	columns, texts := g.columns(c.Max.X - c.Min.X)
	area := draw.Crop(c, names+2*gap, -2*gap-texts, axisRoom, 0)
	if g.X.PerYear {
		area.Max.Y -= axisRoom
	}
	s = s.padded(0.06)
	if g.X.Of == Down {
		const least = 0.1 // nines from end to end, or what is as good as equal stands at opposite ends
		more := max(0, least-(s.high-s.low)) / 2
		s.low, s.high = max(s.low-more, 0), s.high+more
	}
	at := func(x float64) vg.Length {
		return area.Min.X + vg.Length((x-s.low)/(s.high-s.low))*(area.Max.X-area.Min.X)
	}

	width := area.Max.X - area.Min.X
	list, _ := g.X.ticks(s, max(2, int(width/labelRoom)))
	thinLabels(list, s, width, labelWidth)
	for _, tick := range list {
		if tick.Label == "" {
			continue
		}
		x := at(tick.Value)
		c.StrokeLine2(draw.LineStyle{Color: t.Faint, Width: 0.8}, x, area.Min.Y, x, area.Max.Y)
		label.Write(c, vg.Point{X: x, Y: area.Min.Y - labelSize - 3}, About, tick.Label)
		if g.X.PerYear { // the top says what nines mean in time
			label.Write(c, vg.Point{X: x, Y: area.Max.Y + 6}, About, perYear(tick))
		}
	}

	height := (area.Max.Y - area.Min.Y) / vg.Length(max(1, len(g.Rows)))
	for i, r := range g.Rows {
		y := area.Max.Y - (vg.Length(i)+0.5)*height
		name.Write(c, vg.Point{X: c.Min.X + names, Y: y - textSize*0.35}, Left, name.Fit(r.Name, names))
		c.StrokeLine2(draw.LineStyle{Color: t.Faint, Width: 0.8}, area.Min.X, y, area.Max.X, y)
		end := area.Max.X + 2*gap
		for k, width := range columns {
			colour := t.Ink
			if len(g.Groups) > 1 {
				colour = t.Line(k)
			}
			end += width
			if k < len(r.Texts) {
				Type{labelSize, false, colour}.Write(c, vg.Point{X: end, Y: y - labelSize*0.35}, Left, r.Texts[k])
			}
		}
		if r.Required > 0 {
			x := at(g.X.place(r.Required))
			c.StrokeLine2(draw.LineStyle{Color: t.Ink, Width: 2}, x, y-dotRow*0.35, x, y+dotRow*0.35)
		}
		for k, d := range slices.Backward(r.Dots) {
			colour := t.Line(k)
			if len(g.Groups) < 2 && r.fails(d) {
				colour = t.Alarm
			}
			edge := func(x float64) vg.Length {
				if p := g.X.place(x); !math.IsNaN(p) {
					return at(p)
				}
				return area.Max.X
			}
			switch {
			case math.IsNaN(d.Value):
				continue
			case math.IsNaN(g.X.place(d.Value)):
				drawn = true
				Type{labelSize, true, t.Line(k)}.Write(c, vg.Point{X: area.Max.X, Y: y - labelSize*0.35}, Left, "100 %")
				continue
			case d.Low < d.High:
				c.StrokeLine2(draw.LineStyle{Color: colour, Width: 2.5}, edge(d.Low), y, edge(d.High), y)
			}
			c.DrawGlyph(draw.GlyphStyle{Color: colour, Radius: 4.5, Shape: draw.CircleGlyph{}}, vg.Point{X: at(g.X.place(d.Value)), Y: y})
			drawn = true
		}
	}
	return drawn
}
