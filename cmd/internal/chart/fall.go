package chart

import (
	"fmt"
	"image/color"
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// Font.Write places text by a point and a side. Left and Right name the side of the point on which the text goes.

// A Fall is a waterfall chart: an amount that goes down step by step towards a goal.
type Fall struct {
	Caption
	From, To, Goal Bar // the amounts before and after all steps, and the amount to reach; each is the bar's Length
	Steps          []Drop
}

// A Drop is one step of a Fall.
type Drop struct {
	Name, Text string
	To         float64 // the amount that is left after the step
	Needed     bool    // the goal cannot be reached without this step
}

const (
	fallBarHeight   = 15  // minimum height of a bar
	fallNarrowWidth = 500 // in a narrower picture, names are written above their bars
)

// rowHeight returns the minimum height of a row in a picture of the given width. Below fallNarrowWidth, that includes
// a line for the name above the bar.
func (f *Fall) rowHeight(width vg.Length) vg.Length {
	if width < fallNarrowWidth {
		return fallBarHeight + spacing + textSize*leading
	}
	return fallBarHeight + spacing
}

// height returns the minimum height of the waterfall chart with n steps. That includes the caption, the legend, and
// two rows for the amounts before and after all steps.
func (f *Fall) height(width vg.Length, n int) vg.Length {
	return vg.Length(n+2)*f.rowHeight(width) + f.FrameHeight(width, f.legend(ThemeOf("light")))
}

// defaultHeight returns the height at which all steps fit, or as many as maxRowsHeight allows.
func (f *Fall) defaultHeight(width vg.Length) vg.Length {
	return f.height(width, min(len(f.Steps), maxRowsHeight/(fallBarHeight+spacing)))
}

// Size returns the default size. The height grows with the number of steps, up to a limit.
func (f *Fall) Size() (width, height vg.Length) { return defaultWidth, f.defaultHeight(defaultWidth) }

// Narrow returns the size of the chart on a phone: phoneWidth, and a height that grows with the number of steps, up to
// a limit.
func (f *Fall) Narrow() (width, height vg.Length) { return phoneWidth, f.defaultHeight(phoneWidth) }

// Fits reports whether there is room for all steps.
func (f *Fall) Fits(width, height vg.Length) bool { return f.height(width, len(f.Steps)) <= height }

// hasMixedSteps reports whether the waterfall chart has both kinds of step: those without which its goal cannot be
// reached (Needed), and others.
func (f *Fall) hasMixedSteps() bool {
	return slices.ContainsFunc(f.Steps, func(d Drop) bool { return d.Needed }) &&
		slices.ContainsFunc(f.Steps, func(d Drop) bool { return !d.Needed })
}

// legend returns an entry for the goal line. If the goal cannot be reached without some steps (Needed), it adds
// "required change" for their color. If there are other steps too, it also adds "has alternatives".
func (f *Fall) legend(t *Theme) []Key {
	list := []Key{{Name: f.Goal.Text, Color: t.Alarm, Upright: true}}
	if slices.ContainsFunc(f.Steps, func(d Drop) bool { return d.Needed }) {
		list = append(list, Key{Name: "required change", Color: t.Line(0), Block: true})
	}
	if f.hasMixedSteps() {
		list = append(list, Key{Name: "has alternatives", Color: t.Line(2), Block: true})
	}
	return list
}

// Draw draws the chart on c, and reports whether there was room for it. Steps that do not fit are combined into the
// last row.
func (f *Fall) Draw(c draw.Canvas, t *Theme) bool {
	size := c.Size()
	rowHeight := f.rowHeight(size.X)
	n := rowsThatFit(len(f.Steps), rowHeight, size.Y, func(n int) vg.Length { return f.height(size.X, n) })
	c, _ = f.Frame(c, t, f.legend(t))
	// There are rows for n steps, From and To. The last row needs no spacing.
	if vg.Length(n+2)*rowHeight > c.Size().Y+spacing {
		return false
	}
	rows := []fallRow{{name: "current", text: f.From.Text, to: f.From.Length, fill: t.Muted}}
	before := f.From.Length
	for i, d := range f.Steps[:n] {
		fill := t.Line(0) // the same colors as in the legend
		if f.hasMixedSteps() && !d.Needed {
			fill = t.Line(2)
		}
		if i == n-1 && n < len(f.Steps) { // the last row also represents the steps that do not fit
			d = Drop{Name: fmt.Sprintf("%d more changes", len(f.Steps)-i), To: f.Steps[len(f.Steps)-1].To}
			fill = t.Muted
		}
		rows = append(rows, fallRow{
			name: d.Name,
			text: d.Text,
			from: min(before, d.To),
			to:   max(before, d.To),
			fill: fill,
		})
		before = d.To
	}
	rows = append(rows, fallRow{name: "with all changes", text: f.To.Text, to: f.To.Length, fill: t.Muted})
	f.drawRows(c, t, rows, size.X < fallNarrowWidth)
	return true
}

// A fallRow is one bar of a Fall, between two amounts.
type fallRow struct {
	name, text string
	from, to   float64
	fill       color.Color
}

// drawRows spreads the rows over c and draws the goal line across them. It writes the names above the bars if above is
// true, and otherwise to their left.
func (f *Fall) drawRows(c draw.Canvas, t *Theme, rows []fallRow, above bool) {
	pitch := c.Size().Y / vg.Length(len(rows)) // distance from row to row
	name := Font{Size: textSize, Color: t.Ink}
	amount := Font{Size: labelSize, Color: t.Ink}
	left := c.Min.X // where the bars start
	var nameWidth, nameHeight vg.Length
	if above {
		nameWidth = c.Size().X
		nameHeight = textSize * leading
	} else {
		amount.Size *= rowGrowth(pitch)
		for _, r := range rows {
			nameWidth = max(nameWidth, name.Width(r.name))
		}
		// Enlarge the names with the rows, but only as far as they stay within their share of the width.
		growth := max(1, min(rowGrowth(pitch), maxNameShare*c.Size().X/nameWidth))
		name.Size *= growth
		// Names that are too long even at the normal size may take another tenth of the width. The added 1 keeps a
		// rounding error from shortening the longest name.
		nameWidth = min(nameWidth*growth+1, (maxNameShare+0.1)*c.Size().X)
		left += nameWidth + gap
	}
	// A bar and its spacing grow in proportion to fill the row.
	height := min((pitch-nameHeight)*fallBarHeight/(fallBarHeight+spacing), maxBarHeight)
	longest := max(f.From.Length, f.Goal.Length)
	// x returns the horizontal position of an amount.
	x := func(length float64) vg.Length { return left + (c.Max.X-left)*vg.Length(length/longest) }
	goal := x(f.Goal.Length)
	for i, r := range rows {
		middle := c.Max.Y - (vg.Length(i)+0.5)*pitch - nameHeight/2
		reach := pitch / 2 // how far the goal line extends above and below the middle of the row
		if above {
			name.Write(c, vg.Point{X: left, Y: middle + height/2 + 4}, Right, name.Fit(r.name, nameWidth))
			reach = height/2 + 1
		} else {
			name.Write(c, vg.Point{X: left - gap, Y: name.baseline(middle)}, Left, name.Fit(r.name, nameWidth))
		}
		from, to := x(r.from), x(r.to)
		// Leave a thin gap between bars, and keep a tiny bar visible.
		const cornerRadius = 1.5
		Box(c, rectangle(from, middle-height/2+1, max(to, from+1), middle+height/2-1), cornerRadius, r.fill)
		c.StrokeLine2(draw.LineStyle{Color: t.Alarm, Width: 1.5}, goal, middle+reach, goal, middle-reach)

		// Write the text after the bar if there is room, else before it, else on it. Avoid the goal line.
		const clearance = 6 // between the text and the bar or the goal line
		at := vg.Point{X: to + clearance, Y: amount.baseline(middle)}
		textWidth := amount.Width(r.text) + clearance
		if goal > to && goal < at.X+textWidth { // The goal line would cross the text.
			at.X = goal + clearance
		}
		fitsAfter := at.X+textWidth <= c.Max.X+clearance
		start := from - textWidth // of a text before the bar
		fitsBefore := start > left && (goal < start || goal > from)
		switch {
		case fitsAfter:
			amount.Write(c, at, Right, r.text)
		case fitsBefore:
			amount.Write(c, vg.Point{X: from - clearance, Y: at.Y}, Left, r.text)
		default:
			inverted := Font{Size: amount.Size, Bold: true, Color: t.Paper}
			inverted.Write(c, vg.Point{X: to - clearance, Y: at.Y}, Left, r.text)
		}
	}
}
