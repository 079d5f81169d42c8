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
	Miss   string // follows the value of a missed month, or goes below its days; "" for any other month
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

// maxMissShare is the share of the width that the misses may take beside the days.
const maxMissShare = 0.36

// Size returns the default size.
func (g *Year) Size() (width, height vg.Length) {
	width = 760
	return width, g.height(width, monthHeight)
}

// Narrow returns the size of the chart on a phone.
func (g *Year) Narrow() (width, height vg.Length) {
	return phoneWidth, g.height(phoneWidth, minMonthHeight+2)
}

// height returns the height of the whole chart, if the days of a month have the given height.
func (g *Year) height(width, month vg.Length) vg.Length {
	_, missesHeight := g.missesBelow(width - 2*Margin)
	return g.FrameHeight(width, g.legend(anyTheme())) + vg.Length(len(g.Months))*month + missesHeight
}

// missWidth returns the width that the misses need beside the days.
func (g *Year) missWidth(font Font) (width vg.Length) {
	for _, m := range g.Months {
		if m.Miss != "" {
			width = max(width, gap+font.Width(m.Miss)+font.Width(m.Amount)+1)
		}
	}
	return width
}

// missesBelow returns the lines that go below the days of each month, and their total height. It returns nil if the
// misses have room beside the days.
func (g *Year) missesBelow(width vg.Length) (lines map[int][]string, height vg.Length) {
	font := Font{Size: labelSize}
	if g.missWidth(font) <= maxMissShare*width {
		return nil, 0
	}
	lines = map[int][]string{}
	for i, m := range g.Months {
		if m.Miss != "" {
			lines[i] = font.Wrap(m.Miss+m.Amount, width-g.nameWidth(font))
			height += vg.Length(len(lines[i])) * labelSize * leading
		}
	}
	return lines, height
}

func monthName(i int) string { return fmt.Sprintf("Month %d", i+1) }

// nameWidth returns the width of the names of the months, with the gap after them.
func (g *Year) nameWidth(font Font) vg.Length { return font.Width(monthName(len(g.Months)-1)) + gap }

// Fits reports whether the rows have room at the given size.
func (g *Year) Fits(width, height vg.Length) bool {
	return g.height(width, minMonthHeight) <= height
}

// Draw draws the chart on c. It returns false if there is no room for it.
func (g *Year) Draw(c draw.Canvas, t *Theme) bool {
	const (
		minDayWidth = 2
		dayFill     = 0.84 // the share of a day's place that is colored
		dayRadius   = 2
	)
	c, ok := g.Frame(c, t, g.legend(t))
	months := vg.Length(len(g.Months))
	below, missesHeight := g.missesBelow(c.Size().X)
	if c.Size().Y-missesHeight < months*minMonthHeight { // A low picture has to shorten the misses.
		below, missesHeight = nil, 0
	}
	height := (c.Size().Y - missesHeight) / months
	font := Font{Size: min(labelSize, height*dayFill), Color: t.Muted}
	var valueWidth, missWidth vg.Length
	for _, m := range g.Months {
		valueWidth = max(valueWidth, font.Width(m.Value))
	}
	if below == nil {
		missWidth = min(g.missWidth(font), maxMissShare*c.Size().X)
	}
	daysLeft := c.Min.X + g.nameWidth(font)
	valueLeft := c.Max.X - missWidth - valueWidth
	width := (valueLeft - gap - daysLeft) / vg.Length(len(g.Months[0].Days))
	if !ok || width < minDayWidth {
		return false
	}
	top := c.Max.Y
	for i, m := range g.Months {
		middle := top - height/2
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
		}
		if m.Miss != "" && below == nil {
			miss := ink.Fit(m.Miss, missWidth-gap-ink.Width(m.Amount)) + m.Amount
			ink.Write(c, vg.Point{X: valueLeft + valueWidth + gap, Y: baseline}, Right, miss)
		}
		ink.Write(c, vg.Point{X: valueLeft, Y: baseline}, Right, m.Value)
		top -= height
		for _, line := range below[i] {
			ink.Write(c, vg.Point{X: daysLeft, Y: top - 0.9*labelSize}, Right, line)
			top -= labelSize * leading
		}
	}
	return true
}
