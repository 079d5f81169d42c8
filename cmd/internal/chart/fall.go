package chart

import (
	"fmt"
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
	To         float64 // the amount that is left after the step
	Needed     bool    // the goal cannot be reached without this step
}

const (
	fallBar   = 15  // least height of a bar
	fallAbove = 500 // in a narrower picture, names are written above their bars
)

// rowHeight returns the least height of a row.
func (f *Fall) rowHeight(width vg.Length) vg.Length {
	if width < fallAbove {
		return fallBar + spacing + textSize*leading
	}
	return fallBar + spacing
}

// height returns the least height of the chart with n steps.
func (f *Fall) height(width vg.Length, n int) vg.Length {
	return vg.Length(n+2)*f.rowHeight(width) + f.FrameHeight(width, f.legend(ThemeOf("light")))
}

func (f *Fall) defaultHeight(width vg.Length) vg.Length {
	return f.height(width, min(len(f.Steps), maxRowsHeight/(fallBar+spacing)))
}

// Size grows with the steps, up to a limit.
func (f *Fall) Size() (width, height vg.Length) { return defaultWidth, f.defaultHeight(defaultWidth) }

// Narrow returns a size for a phone.
func (f *Fall) Narrow() (width, height vg.Length) { return phoneWidth, f.defaultHeight(phoneWidth) }

// Fits reports whether there is room for all steps.
func (f *Fall) Fits(width, height vg.Length) bool { return f.height(width, len(f.Steps)) <= height }

// mixed reports whether some steps are needed and others are not.
func (f *Fall) mixed() bool {
	return slices.ContainsFunc(f.Steps, func(d Drop) bool { return d.Needed }) &&
		slices.ContainsFunc(f.Steps, func(d Drop) bool { return !d.Needed })
}

func (f *Fall) legend(t *Theme) []Key {
	list := []Key{{Name: f.Goal.Text, Colour: t.Alarm, Upright: true}}
	if slices.ContainsFunc(f.Steps, func(d Drop) bool { return d.Needed }) {
		list = append(list, Key{Name: "required change", Colour: t.Line(0), Block: true})
	}
	if f.mixed() {
		list = append(list, Key{Name: "has alternatives", Colour: t.Line(2), Block: true})
	}
	return list
}

// Draw puts the chart on c. The steps that have no room are combined into the last one.
func (f *Fall) Draw(c draw.Canvas, t *Theme) bool {
	size := c.Size()
	least := f.rowHeight(size.X)
	n := rowsThatFit(len(f.Steps), least, size.Y, func(n int) vg.Length { return f.height(size.X, n) })
	c, _ = f.Frame(c, t, f.legend(t))
	if vg.Length(n+2)*least > c.Size().Y+spacing {
		return false
	}
	rows := []fallRow{{name: "current", text: f.From.Text, to: f.From.Length, fill: t.Muted}}
	before := f.From.Length
	for i, d := range f.Steps[:n] {
		fill := t.Line(0)
		if f.mixed() && !d.Needed {
			fill = t.Line(2)
		}
		if i == n-1 && n < len(f.Steps) {
			d = Drop{Name: fmt.Sprintf("%d more changes", len(f.Steps)-i), To: f.Steps[len(f.Steps)-1].To}
			fill = t.Muted
		}
		rows = append(rows, fallRow{name: d.Name, text: d.Text, from: min(before, d.To), to: max(before, d.To), fill: fill})
		before = d.To
	}
	rows = append(rows, fallRow{name: "with all changes", text: f.To.Text, to: f.To.Length, fill: t.Muted})
	f.drawRows(c, t, rows, size.X < fallAbove)
	return true
}

// A fallRow is one bar of a Fall, between two amounts.
type fallRow struct {
	name, text string
	from, to   float64
	fill       color.Color
}

// drawRows spreads the rows over c. Their names are to the left of the bars, or above them.
func (f *Fall) drawRows(c draw.Canvas, t *Theme, rows []fallRow, above bool) {
	pitch := c.Size().Y / vg.Length(len(rows))
	name := Type{Size: textSize, Colour: t.Ink}
	amount := Type{Size: labelSize, Colour: t.Ink}
	names, left := c.Size().X, c.Min.X
	nameHeight := vg.Length(textSize * leading)
	if !above {
		amount.Size *= rowGrowth(pitch)
		names, nameHeight = 0, 0
		for _, r := range rows {
			names = max(names, name.Width(r.name))
		}
		growth := max(1, min(rowGrowth(pitch), maxNameShare*c.Size().X/names))
		name.Size *= growth
		names = min(names*growth+1, (maxNameShare+0.1)*c.Size().X)
		left += names + gap
	}
	height := min((pitch-nameHeight)*fallBar/(fallBar+spacing), maxBarHeight)
	longest := max(f.From.Length, f.Goal.Length)
	x := func(length float64) vg.Length { return left + (c.Max.X-left)*vg.Length(length/longest) }
	goal := x(f.Goal.Length)
	for i, r := range rows {
		middle := c.Max.Y - (vg.Length(i)+0.5)*pitch - nameHeight/2
		reach := pitch / 2 // of the goal line, up and down
		if above {
			name.Write(c, vg.Point{X: left, Y: middle + height/2 + 4}, Right, name.Fit(r.name, names))
			reach = height/2 + 1
		} else {
			name.Write(c, vg.Point{X: left - gap, Y: middle - name.Size*0.35}, Left, name.Fit(r.name, names))
		}
		from, to := x(r.from), x(r.to)
		Box(c, vg.Rectangle{
			Min: vg.Point{X: from, Y: middle - height/2 + 1},
			Max: vg.Point{X: max(to, from+1), Y: middle + height/2 - 1},
		}, 1.5, r.fill)
		c.StrokeLine2(draw.LineStyle{Color: t.Alarm, Width: 1.5}, goal, middle+reach, goal, middle-reach)

		// The text goes after the bar, else before it, else on it.
		at := vg.Point{X: to + 6, Y: middle - amount.Size*0.35}
		wide := amount.Width(r.text) + 6
		if goal > to && goal < at.X+wide {
			at.X = goal + 6
		}
		switch {
		case at.X+wide <= c.Max.X+6:
			amount.Write(c, at, Right, r.text)
		case from-wide > left && (goal < from-wide || goal > from):
			amount.Write(c, vg.Point{X: from - 6, Y: at.Y}, Left, r.text)
		default:
			Type{Size: amount.Size, Bold: true, Colour: t.Paper}.Write(c, vg.Point{X: to - 6, Y: at.Y}, Left, r.text)
		}
	}
}
