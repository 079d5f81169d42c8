package chart

import (
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// Bars are amounts side by side: where the downtime comes from, or what
// matters most.
type Bars struct {
	Caption
	Groups []string // what is compared, one bar of every row for each
	Alarm  string   // what rows with Alarm have in common
	Calm   string   // and what the others have
	Rows   []Row
}

// A Row of bars belongs to one name.
type Row struct {
	Name  string
	Alarm bool
	Rest  bool  // it stands for several that are not shown, of either kind
	Bars  []Bar // one for each of Groups
}

// A Bar is an amount from 0 on, and what is written at its end.
type Bar struct {
	Length float64
	Text   string
}

const (
	spacing      = 9   // between rows
	maxNameShare = 0.4 // share of the width that names may take
)

// barHeight fits one bar of a row or several.
func (b *Bars) barHeight() vg.Length {
	if len(b.Groups) > 1 {
		return 10
	}
	return 15
}

func (b *Bars) rowHeight() vg.Length { return vg.Length(len(b.Groups))*b.barHeight() + spacing }

// Size grows with the rows.
func (b *Bars) Size() (width, height vg.Length) {
	const wide = 800
	return wide, vg.Length(len(b.Rows))*b.rowHeight() + max(125, b.FrameHeight(wide, b.legend(ThemeOf("light"))))
}

// Narrow returns a shape for a phone.
func (b *Bars) Narrow() (width, height vg.Length) {
	return phoneWidth, vg.Length(len(b.Rows))*b.rowHeight() + b.FrameHeight(phoneWidth, b.legend(ThemeOf("light")))
}

func (b *Bars) legend(t *Theme) []Key {
	alarm := slices.ContainsFunc(b.Rows, func(r Row) bool { return r.Alarm })
	calm := slices.ContainsFunc(b.Rows, func(r Row) bool { return !r.Alarm && !r.Rest })
	list := keysOf(b.Groups, t)
	if len(b.Groups) < 2 && alarm && b.Alarm != "" {
		list = append(list, Key{Name: b.Alarm, Colour: t.Alarm, Block: true})
	}
	if len(b.Groups) < 2 && alarm && calm && b.Calm != "" {
		list = append(list, Key{Name: b.Calm, Colour: t.Line(0), Block: true})
	}
	return list
}

// Draw puts the chart on c. Rows that have no room are left out.
func (b *Bars) Draw(c draw.Canvas, t *Theme) (drawn bool) {
	c, _ = b.Frame(c, t, b.legend(t))
	name, amount := Type{textSize, false, t.Ink}, Type{labelSize, false, t.Muted}
	names, texts, longest := vg.Length(0), vg.Length(0), 0.0
	for _, r := range b.Rows {
		names = max(names, name.Width(r.Name))
		for _, bar := range r.Bars {
			texts, longest = max(texts, amount.Width(bar.Text)), max(longest, bar.Length)
		}
	}
	names = min(names, maxNameShare*(c.Max.X-c.Min.X))
	left, room := c.Min.X+names+gap, c.Max.X-c.Min.X-names-2*gap-texts
	y, height := c.Max.Y, b.barHeight()
	for _, r := range b.Rows {
		if y-b.rowHeight() < c.Min.Y-spacing {
			break
		}
		middle := y - vg.Length(len(r.Bars))*height/2
		name.Write(c, vg.Point{X: c.Min.X + names, Y: middle - textSize*0.35}, Left, name.Fit(r.Name, names))
		for k, bar := range r.Bars {
			end, colour := left, t.Line(k)
			if longest > 0 {
				end += room * vg.Length(bar.Length/longest)
			}
			if r.Alarm && len(b.Groups) == 1 {
				colour = t.Alarm
			} else if r.Rest {
				colour = t.Muted
			}
			low := y - vg.Length(k+1)*height
			if bar.Length > 0 {
				Box(c, vg.Rectangle{Min: vg.Point{X: left, Y: low + 1}, Max: vg.Point{X: max(end, left+1), Y: low + height - 1}}, 1.5, colour)
			}
			amount.Write(c, vg.Point{X: max(end, left) + 6, Y: low + height/2 - labelSize*0.35}, Right, bar.Text)
		}
		y -= b.rowHeight()
		drawn = true
	}
	return drawn
}
