package chart

import (
	"cmp"
	"image/color"
	"slices"
	"strings"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// Stacks is a chart of stacked bars on one scale. The longest takes the full width, so each has its text above it.
type Stacks struct {
	Caption
	Series []Series
	Bars   []Stack

	// Shorter returns a version with n bars, which accounts for what it leaves out.
	Shorter func(n int) *Stacks
}

// A Series is a kind of segment, which has one color in all bars.
type Series struct {
	Name   string
	IsRest bool // it adds up minor items, and is gray
}

// A Stack is one bar.
type Stack struct {
	Heading  []Phrase
	Total    float64
	Segments []Segment // by series; nil if the total is not divided
	Limit    Mark      // an upright line, such as an SLO; at 0 for none
}

// A Segment is a part of a bar.
type Segment struct {
	Amount float64
	Text   string
}

// A Phrase is a piece of a line of text.
type Phrase struct {
	Text   string
	Bold   bool
	Missed bool // it has the alarm color
}

const (
	minStackHeight   = 16
	roomyStackHeight = 34 // for two lines of text
	maxStackHeight   = 72
	stackGap         = 5  // below a bar
	headingHeight    = 18 // of a line above a bar, or the name of a limit below it
)

// The colors of the segments and of their text are the same in all themes. Most are from Paul Tol's light scheme.
var (
	segmentColors = []uint32{0x77aadd, 0xeedd88, 0x44bb99, 0xc3a6dd, 0x99ddff, 0xbbcc33, 0xf5c6d6, 0xc9ab8b}
	restColor     = hex(0xd0d3d8)
	segmentInk    = hex(0x111111)
)

func (g *Stacks) color(series int) color.Color {
	if g.Series[series].IsRest {
		return restColor
	}
	return hex(segmentColors[series%len(segmentColors)])
}

func (g *Stacks) legend() []Key {
	var keys []Key
	for i, s := range g.Series {
		if s.IsRest && !g.isVisible(i) {
			continue
		}
		keys = append(keys, Key{Name: s.Name, Color: g.color(i), Block: true})
	}
	return keys
}

// longest returns the amount that takes the full width.
func (g *Stacks) longest() float64 {
	longest := 0.0
	for _, s := range g.Bars {
		longest = max(longest, s.Total, s.Limit.At)
	}
	return longest
}

// isVisible reports whether some segment of a series is wide enough to see.
func (g *Stacks) isVisible(series int) bool {
	const leastShare = 0.002
	least := leastShare * g.longest()
	return slices.ContainsFunc(g.Bars, func(s Stack) bool { return series < len(s.Segments) && s.Segments[series].Amount >= least })
}

// limitLines returns the name of the limit below bar i, or nil. Adjacent bars with the same limit share the name.
func (g *Stacks) limitLines(i int, width vg.Length) []string {
	limit := g.Bars[i].Limit
	if limit.At <= 0 || i+1 < len(g.Bars) && g.Bars[i+1].Limit == limit {
		return nil
	}
	return Font{Size: labelSize, Bold: true}.WrapLabel(limit.Name, width)
}

// headingLines breaks the heading of a bar between its phrases, and within those that are too wide.
func (s *Stack) headingLines(width vg.Length) [][]Phrase {
	var lines [][]Phrase
	var room vg.Length
	for _, p := range s.Heading {
		font := Font{Size: textSize, Bold: p.Bold}
		for _, p.Text = range font.Wrap(p.Text, width) {
			if lines == nil || font.Width(p.Text) > room {
				lines = append(lines, nil)
				room = width
			}
			lines[len(lines)-1] = append(lines[len(lines)-1], p)
			room -= font.Width(p.Text) + phraseGap
		}
	}
	return lines
}

const phraseGap = 1.6 * gap

// height returns the height of the whole chart, if each bar has the given height.
func (g *Stacks) height(width, bar vg.Length) vg.Length {
	height := g.FrameHeight(width, g.legend())
	for i, s := range g.Bars {
		height += vg.Length(len(s.headingLines(width-2*Margin)))*headingHeight + bar + stackGap
		height += vg.Length(len(g.limitLines(i, width-2*Margin))) * headingHeight
	}
	return height
}

// Size returns the default size, which grows with the number of bars.
func (g *Stacks) Size() (width, height vg.Length) {
	return defaultWidth, min(g.height(defaultWidth, roomyStackHeight+gap), maxSide)
}

// Narrow returns the size of the chart on a phone.
func (g *Stacks) Narrow() (width, height vg.Length) {
	return phoneWidth, g.height(phoneWidth, roomyStackHeight)
}

// Fits reports whether all bars have room for the names of their segments.
func (g *Stacks) Fits(width, height vg.Length) bool {
	return !g.barelyWraps(width) && g.height(width, roomyStackHeight) <= height
}

// Draw draws as many bars as fit on c. It returns false if there are none.
func (g *Stacks) Draw(c draw.Canvas, t *Theme) bool {
	size := c.Size()
	for n := min(len(g.Bars), int(size.Y/(minStackHeight+headingHeight))); n > 0 && size.X >= 2*minPlotSide; n-- {
		shown := g
		if n < len(g.Bars) {
			shown = g.Shorter(n)
			shown.Head = g.Head
			shown.SetVerdicts(g.Alert, g.Doubt)
		}
		if room := (size.Y - shown.height(size.X, 0)) / vg.Length(n); room >= minStackHeight {
			area, _ := shown.Frame(c, t, shown.legend())
			shown.drawBars(area, t, room)
			return true
		}
	}
	return false
}

// drawBars draws the bars with their headings and limits. room is the height that each bar may take.
func (g *Stacks) drawBars(c draw.Canvas, t *Theme, room vg.Length) {
	const barShare, overhang = 0.8, 2
	longest := g.longest()
	x := func(amount float64) vg.Length { return c.X(amount / cmp.Or(longest, 1)) }
	height := min(room, max(barShare*room, roomyStackHeight), maxStackHeight)
	top := c.Max.Y
	for i, s := range g.Bars {
		top = s.writeHeading(c, t, top-(room-height)/2)
		bottom := top - height
		if s.Segments == nil {
			Box(c, rectangle(x(0), bottom, x(s.Total), top), squareCorners, restColor)
		}
		limit := x(s.Limit.At)
		sum := 0.0
		for k, segment := range s.Segments {
			if segment.Amount > 0 {
				g.drawSegment(c, k, segment.Text, rectangle(x(sum), bottom, x(sum+segment.Amount), top), limit)
			}
			sum += segment.Amount
		}
		if s.Limit.At > 0 {
			c.StrokeLine2(draw.LineStyle{Color: t.Ink, Width: 2}, limit, bottom-stackGap, limit, top+overhang)
		}
		for _, line := range g.limitLines(i, c.Size().X) {
			bottom -= headingHeight
			font := Font{Size: labelSize, Bold: true, Color: t.Ink}
			width := font.Width(line)
			left := max(c.Min.X, min(limit-width/2, c.Max.X-width))
			font.Write(c, vg.Point{X: left, Y: bottom + overhang}, Right, line)
		}
		top = bottom - stackGap - (room-height)/2
	}
}

// writeHeading writes the heading below the height top, and returns its lower edge.
func (s *Stack) writeHeading(c draw.Canvas, t *Theme, top vg.Length) vg.Length {
	for _, line := range s.headingLines(c.Size().X) {
		at := vg.Point{X: c.Min.X, Y: top - textSize}
		for _, p := range line {
			font := Font{Size: textSize, Bold: p.Bold, Color: t.Ink}
			if p.Missed {
				font.Color = t.Alarm
			}
			font.Write(c, at, Right, p.Text)
			at.X += font.Width(p.Text) + phraseGap
		}
		top -= headingHeight
	}
	return top
}

// drawSegment fills an area, and writes into it as much of the name and the amount as fits beside the line at limit.
func (g *Stacks) drawSegment(c draw.Canvas, series int, amount string, area vg.Rectangle, limit vg.Length) {
	Box(c, area, squareCorners, g.color(series))
	if limit > (area.Min.X+area.Max.X)/2 {
		area.Max.X = min(area.Max.X, limit)
	} else {
		area.Min.X = max(area.Min.X, limit)
	}
	font := Font{Size: labelSize, Color: segmentInk}
	name := g.Series[series].Name
	short, _, _ := strings.Cut(name, " (") // The legend has the details.
	isTooWide := func(line string) bool { return font.Width(line)+amountGap > area.Size().X }
	for _, lines := range [][]string{{name, amount}, {name + ": " + amount}, {short, amount}, {short + ": " + amount}, {amount}} {
		height := vg.Length(len(lines)) * tagLineHeight
		if height > area.Size().Y || slices.ContainsFunc(lines, isTooWide) {
			continue
		}
		at := area.Min.Add(area.Max).Scale(0.5)
		at.Y = font.baseline(at.Y + (height-tagLineHeight)/2)
		for _, line := range lines {
			font.Write(c, at, Centered, line)
			at.Y -= tagLineHeight
		}
		return
	}
}
