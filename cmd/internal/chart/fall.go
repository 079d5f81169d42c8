package chart

import (
	"image/color"
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// A Fall is a waterfall chart: an amount that goes down step by step towards a goal.
type Fall struct {
	Caption
	From, To, Goal Bar
	Steps          []Drop
}

// A Drop is one step of a Fall.
type Drop struct {
	Name, Text string
	To         float64 // what is left
	Needed     bool
}

const (
	fallBar   = 15
	fallAbove = 500 // width below which names stand above their bars
)

func (f *Fall) rowHeight(width vg.Length) vg.Length {
	if width < fallAbove {
		return fallBar + spacing + textSize*leading
	}
	return fallBar + spacing
}

func (f *Fall) height(width vg.Length) vg.Length {
	return vg.Length(len(f.Steps)+2)*f.rowHeight(width) + f.FrameHeight(width, f.legend(ThemeOf("light")))
}

// Size grows with the steps.
func (f *Fall) Size() (width, height vg.Length) {
	const wide = 800
	return wide, f.height(wide)
}

// Narrow returns a shape for a phone.
func (f *Fall) Narrow() (width, height vg.Length) { return phoneWidth, f.height(phoneWidth) }

func (f *Fall) legend(t *Theme) []Key {
	list := []Key{{Name: f.Goal.Text, Colour: t.Alarm, Upright: true}}
	if slices.ContainsFunc(f.Steps, func(d Drop) bool { return d.Needed }) {
		list = append(list, Key{Name: "no way around it", Colour: t.Line(0), Block: true})
		if slices.ContainsFunc(f.Steps, func(d Drop) bool { return !d.Needed }) {
			list = append(list, Key{Name: "others could do", Colour: t.Line(2), Block: true})
		}
	}
	return list
}

// Draw puts the chart on c, if there is room for all steps.
func (f *Fall) Draw(c draw.Canvas, t *Theme) bool {
	row := f.rowHeight(c.Max.X - c.Min.X)
	above := c.Max.X-c.Min.X < fallAbove
	c, _ = f.Frame(c, t, f.legend(t))
	if vg.Length(len(f.Steps)+2)*row > c.Max.Y-c.Min.Y+spacing {
		return false
	}
	name, amount := Type{textSize, false, t.Ink}, Type{labelSize, false, t.Muted}
	const first, last = "as it is", "with the changes"
	names := name.Width(last)
	for _, d := range f.Steps {
		names = max(names, name.Width(d.Name))
	}
	names = min(names, maxNameShare*(c.Max.X-c.Min.X))
	left := c.Min.X + names + gap
	if above {
		left, names = c.Min.X, c.Max.X-c.Min.X
	}
	longest := max(f.From.Length, f.Goal.Length)
	x := func(length float64) vg.Length { return left + (c.Max.X-left)*vg.Length(length/longest) }
	goal, y := x(f.Goal.Length), c.Max.Y
	put := func(title, text string, from, to vg.Length, fill color.Color) {
		low := y - row + spacing
		if above {
			name.Write(c, vg.Point{X: left, Y: y - textSize}, Right, name.Fit(title, names))
		} else {
			name.Write(c, vg.Point{X: left - gap, Y: low + fallBar/2 - textSize*0.35}, Left, name.Fit(title, names))
		}
		Box(c, vg.Rectangle{Min: vg.Point{X: from, Y: low + 1}, Max: vg.Point{X: max(to, from+1), Y: low + fallBar - 1}}, 1.5, fill)
		top, bottom := y, y-row
		if above {
			top, bottom = low+fallBar+1, low-1
		}
		c.StrokeLine2(draw.LineStyle{Color: t.Alarm, Width: 1.5}, goal, top, goal, bottom)
		at, wide := vg.Point{X: to + 6, Y: low + fallBar/2 - labelSize*0.35}, amount.Width(text)+6
		if goal > to && goal < at.X+wide {
			at.X = goal + 6
		}
		switch {
		case at.X+wide <= c.Max.X+6:
			amount.Write(c, at, Right, text)
		case from-wide > left && (goal < from-wide || goal > from):
			amount.Write(c, vg.Point{X: from - 6, Y: at.Y}, Left, text)
		default: // on the bar
			Type{labelSize, true, t.Paper}.Write(c, vg.Point{X: to - 6, Y: at.Y}, Left, text)
		}
		y -= row
	}
	put(first, f.From.Text, left, x(f.From.Length), t.Muted)
	before, marked := f.From.Length, len(f.legend(t)) > 1
	for _, d := range f.Steps {
		fill := t.Line(0)
		if marked && !d.Needed {
			fill = t.Line(2)
		}
		put(d.Name, d.Text, x(min(before, d.To)), x(max(before, d.To)), fill)
		before = d.To
	}
	put(last, f.To.Text, left, x(f.To.Length), t.Muted)
	return true
}
