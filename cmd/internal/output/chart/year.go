package chart

import (
	"fmt"
	"image/color"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// A Year shows each month as a row of colored days, as a status page does.
type Year struct {
	Caption
	Months []Month
	Legend [NumSeverities]string // a severity without a name is not listed
}

// A Month is a row of a Year.
type Month struct {
	Days   []Severity
	Value  string // follows the days
	Miss   string // follows the value of a missed month, and may be shortened; "" for any other month
	Amount string // follows Miss
}

// A Severity says how bad a day is.
type Severity int

// The severities of a day.
const (
	Calm Severity = iota
	Minor
	Major
	Critical
	Closed // nothing counts on that day
	NumSeverities
)

// dayColors has the colors of the days below Critical in each theme. Their contrast with the paper rises in steps, so
// they can be told apart in gray too.
var dayColors = map[string][Critical]color.Color{
	"light": {hex(0xe2ede6), hex(0xf3cd5a), hex(0xe58a2a)},
	"dark":  {hex(0x22322c), hex(0x5e5420), hex(0xa8701c)},
}

func (s Severity) key(t *Theme) Key {
	switch s {
	case Closed:
		return Key{Color: t.Faint, Ring: true}
	case Critical:
		return Key{Color: t.Alarm, Block: true}
	}
	return Key{Color: dayColors[t.name][s], Block: true}
}

func (g *Year) legend(t *Theme) (keys []Key) {
	for s, name := range g.Legend {
		if name != "" {
			key := Severity(s).key(t)
			key.Name = name
			keys = append(keys, key)
		}
	}
	return keys
}

// The heights of a row.
const (
	monthHeight    = 24
	minMonthHeight = labelSize * leading
)

// Size returns the default size.
func (g *Year) Size() (width, height vg.Length) {
	width = 760
	return width, g.FrameHeight(width, g.legend(anyTheme())) + vg.Length(len(g.Months))*monthHeight
}

// Fits reports whether the rows have room at the given size.
func (g *Year) Fits(width, height vg.Length) bool {
	return height-g.FrameHeight(width, g.legend(anyTheme())) >= vg.Length(len(g.Months))*minMonthHeight
}

// Draw draws the chart on c. It returns false if there is no room for it.
func (g *Year) Draw(c draw.Canvas, t *Theme) bool {
	const (
		maxMissShare = 0.36 // of the width
		minDayWidth  = 2
		dayFill      = 0.84 // the share of a day's place that is colored
		dayRadius    = 2
	)
	c, ok := g.Frame(c, t, g.legend(t))
	height := c.Size().Y / vg.Length(len(g.Months))
	font := Font{Size: min(labelSize, height*dayFill), Color: t.Muted}
	monthName := func(i int) string { return fmt.Sprintf("Month %d", i+1) }
	var valueWidth, missWidth vg.Length
	for _, m := range g.Months {
		valueWidth = max(valueWidth, font.Width(m.Value))
		if m.Miss != "" {
			missWidth = max(missWidth, gap+font.Width(m.Miss)+font.Width(m.Amount)+1)
		}
	}
	missWidth = min(missWidth, maxMissShare*c.Size().X)
	daysLeft := c.Min.X + font.Width(monthName(len(g.Months)-1)) + gap
	valueLeft := c.Max.X - missWidth - valueWidth
	width := (valueLeft - gap - daysLeft) / vg.Length(len(g.Months[0].Days))
	if !ok || width < minDayWidth {
		return false
	}
	for i, m := range g.Months {
		middle := c.Max.Y - (vg.Length(i)+0.5)*height
		for j, s := range m.Days {
			left := daysLeft + vg.Length(j)*width
			day := rectangle(left, middle-dayFill*height/2, left+dayFill*width, middle+dayFill*height/2)
			if key := s.key(t); key.Block {
				Box(c, day, dayRadius, key.Color)
			} else {
				c.SetLineStyle(gridStyle(t))
				c.Stroke(Outline(day, dayRadius))
			}
		}
		baseline := font.baseline(middle)
		font.Write(c, vg.Point{X: c.Min.X, Y: baseline}, Right, monthName(i))
		ink := Font{Size: font.Size, Color: t.Ink}
		if m.Miss != "" {
			ink.Color = t.Alarm
			miss := ink.Fit(m.Miss, missWidth-gap-ink.Width(m.Amount)) + m.Amount
			ink.Write(c, vg.Point{X: valueLeft + valueWidth + gap, Y: baseline}, Right, miss)
		}
		ink.Write(c, vg.Point{X: valueLeft, Y: baseline}, Right, m.Value)
	}
	return true
}
