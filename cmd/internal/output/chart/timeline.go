package chart

import (
	"cmp"
	"image/color"
	"math"
	"slices"
	"time"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"nines/model"
)

// A Timeline shows lanes of intervals above panels of bars, all on one time axis.
type Timeline struct {
	Caption
	Start  time.Time
	Dated  bool    // the axis shows dates; otherwise it shows the time since the start of 1970
	Length float64 // seconds
	Lanes  []Lane
	Panels []Panel // they share one scale
	Shades []Lane  // intervals that are shaded over the whole height, with their names in the legend
}

// A Lane is a named list of intervals.
type Lane struct {
	Name      string
	Intervals []Interval
}

// An Interval is a span of a Timeline, in seconds since its start.
type Interval struct{ Start, End float64 }

// A Panel is a bar chart that divides a Timeline into periods of equal length, with one bar for each period.
type Panel struct {
	Name   string
	Shares []float64 // from 0 to 1
}

// The default heights of the rows of a Timeline.
const (
	laneHeight     = 17
	panelHeight    = 96
	panelGap       = 24 // above each panel, for its name
	timeAxisHeight = 20
)

// Size returns the default size of the chart.
func (l *Timeline) Size() (width, height vg.Length) {
	frame := l.FrameHeight(defaultWidth, l.legend(anyTheme()))
	return defaultWidth, frame + l.rowsHeight() + l.fixedHeight()
}

// rowsHeight returns the default height of all lanes and panels.
func (l *Timeline) rowsHeight() vg.Length {
	return vg.Length(len(l.Lanes)*laneHeight + len(l.Panels)*panelHeight)
}

// fixedHeight returns the height of the gaps and the time axis, which does not grow with the picture.
func (l *Timeline) fixedHeight() vg.Length { return vg.Length(len(l.Panels)*panelGap + timeAxisHeight) }

// shadeColor returns the translucent color of Timeline.Shades[i]. The first line color is taken by the panels' bars.
func shadeColor(t *Theme, i int) color.Color {
	const opacity = 0.35
	return translucent(t.Line(1+i), opacity)
}

// legend returns a key with the name and color of each kind of shaded interval in l.Shades.
func (l *Timeline) legend(t *Theme) []Key {
	var keys []Key
	for i, shade := range l.Shades {
		keys = append(keys, Key{Name: shade.Name, Color: shadeColor(t, i), Block: true})
	}
	return keys
}

// Draw draws the chart on c. It returns false if there is no room for it.
func (l *Timeline) Draw(c draw.Canvas, t *Theme) bool {
	c, ok := l.Frame(c, t, l.legend(t))
	// scale stretches or shrinks the rows from their default heights, so that they fill the canvas.
	scale := (c.Size().Y - l.fixedHeight()) / l.rowsHeight()
	if !ok || scale*laneHeight < noteSize { // a lane must have room for its name in the smallest font
		return false
	}
	names := Font{Size: min(labelSize, scale*laneHeight), Color: t.Ink}
	// The left margin must fit the names of the lanes and the label of the highest percentage.
	shares := l.shareTicks()
	nameWidth := names.Width(shares[len(shares)-1].Label)
	for _, lane := range l.Lanes {
		nameWidth = max(nameWidth, names.Width(lane.Name))
	}
	nameWidth = min(nameWidth, maxNameShare*c.Size().X)
	// Crop adds its arguments to the left, right, bottom and top edges.
	plot := draw.Crop(c, nameWidth+gap, -1.5*gap, timeAxisHeight, 0)

	l.drawTimeAxis(plot, t)
	const (
		minIntervalWidth = 1.5
		minShadeWidth    = 6 // wider, so that a shade stays visible behind the thinnest interval
	)
	for i, shade := range l.Shades {
		l.drawIntervals(plot, shade.Intervals, minShadeWidth, shadeColor(t, i))
	}
	row := plot // the rectangle of the current lane or panel; it moves from the top down
	for _, lane := range l.Lanes {
		row.Min.Y = row.Max.Y - scale*laneHeight
		middle := row.Center().Y
		c.StrokeLine2(timelineGridStyle(t), row.Min.X, middle, row.Max.X, middle)
		nameEnd := vg.Point{X: row.Min.X - gap, Y: names.baseline(middle)}
		names.Write(c, nameEnd, Left, names.Fit(lane.Name, nameWidth))
		inset := scale * laneHeight / 6 // so that the intervals fill the middle two thirds of the lane
		l.drawIntervals(draw.Crop(row, 0, 0, inset, -inset), lane.Intervals, minIntervalWidth, t.Ink)
		row.Max.Y = row.Min.Y
	}
	for _, panel := range l.Panels {
		row.Max.Y -= panelGap
		row.Min.Y = row.Max.Y - scale*panelHeight
		panel.draw(row, t, shares)
		row.Max.Y = row.Min.Y
	}
	return true
}

// timelineGridStyle returns the style of the grid lines of a Timeline.
func timelineGridStyle(t *Theme) draw.LineStyle { return draw.LineStyle{Color: t.Faint, Width: 0.75} }

// x returns the horizontal position of a time within c. Times outside the timeline are moved to its ends.
func (l *Timeline) x(c draw.Canvas, seconds float64) vg.Length {
	return c.X(min(max(seconds/l.Length, 0), 1))
}

// drawIntervals fills the whole height of c during each interval. It widens narrow intervals to minWidth, and joins
// those that then touch.
func (l *Timeline) drawIntervals(c draw.Canvas, intervals []Interval, minWidth vg.Length, fill color.Color) {
	var boxes []vg.Rectangle
	byStart := func(a, b Interval) int { return cmp.Compare(a.Start, b.Start) }
	for _, interval := range slices.SortedFunc(slices.Values(intervals), byStart) {
		left, right := l.x(c, interval.Start), l.x(c, interval.End)
		extra := max(0, minWidth-(right-left)) / 2 // on each side
		box := rectangle(left-extra, c.Min.Y, right+extra, c.Max.Y)
		last := len(boxes) - 1
		if touchesLast := last >= 0 && box.Min.X <= boxes[last].Max.X; touchesLast {
			boxes[last].Max.X = max(boxes[last].Max.X, box.Max.X)
		} else {
			boxes = append(boxes, box)
		}
	}
	for _, box := range boxes {
		Box(c, box, squareCorners, fill)
	}
}

// shareTicks returns round percentages from 0 up to at least the largest bar of all panels.
func (l *Timeline) shareTicks() []tick {
	largest := 0.0
	for _, panel := range l.Panels {
		largest = max(largest, slices.Max(panel.Shares))
	}
	if largest == 0 { // Without any bars, the axis goes up to 100 %.
		largest = 1
	}
	const rounding = 1e-9 // keeps a rounding error in largest from adding a tick
	percent := 100 * largest * (1 - rounding)
	step, _ := niceStep(percent, 2) // a round step that gives at most 2 intervals
	var ticks []tick
	intervals := int(math.Ceil(percent / step))
	for i := range intervals + 1 {
		at := float64(i) * step // in percent
		ticks = append(ticks, tick{Value: at / 100, Label: formatShort(at) + " %"})
	}
	return ticks
}

// draw draws the bars of the panel in c, with its name above c and the labels of the ticks to the left of c.
func (p *Panel) draw(c draw.Canvas, t *Theme, ticks []tick) {
	top := ticks[len(ticks)-1].Value
	labels := Font{Size: noteSize, Color: t.Muted}
	for _, k := range ticks {
		y := c.Y(k.Value / top)
		c.StrokeLine2(timelineGridStyle(t), c.Min.X, y, c.Max.X, y)
		labels.Write(c, vg.Point{X: c.Min.X - gap, Y: labels.baseline(y)}, Left, k.Label)
	}
	Font{Size: labelSize, Bold: true, Color: t.Ink}.Write(c, vg.Point{X: c.Min.X, Y: c.Max.Y + 5}, Right, p.Name)
	n := float64(len(p.Shares))
	for i, share := range p.Shares {
		if share > 0 {
			left, right := c.X(float64(i)/n), c.X(float64(i+1)/n)
			Box(c, rectangle(left, c.Min.Y, right, c.Y(share/top)), squareCorners, t.Line(0))
		}
	}
}

// drawTimeAxis draws a grid line over the height of c for each tick of the time axis, and its label below c.
func (l *Timeline) drawTimeAxis(c draw.Canvas, t *Theme) {
	const tickRoom = 80 // the least distance between two ticks
	labels := Font{Size: labelSize, Color: t.Muted}
	for _, k := range l.timeTicks(max(2, int(c.Size().X/tickRoom))) {
		x := l.x(c, k.Value)
		c.StrokeLine2(timelineGridStyle(t), x, c.Min.Y-3, x, c.Max.Y)
		labels.Write(c, vg.Point{X: x, Y: c.Min.Y - timeAxisHeight + 4}, Centered, k.Label)
	}
}

// A dateSteps lists tick distances for a date axis that all use the same label format.
type dateSteps struct {
	layout  string // as for time.Time.Format
	months  bool   // the lengths are months, and not seconds
	lengths []int  // each divides a day or a year, or is a whole number of them
}

// allDateSteps lists the distances between the ticks of an axis with dates, in ascending order.
var allDateSteps = []dateSteps{
	{layout: "15:04:05", lengths: []int{1, 2, 5, 10, 15, 30}},
	{layout: "15:04", lengths: []int{60, 120, 300, 600, 900, 1800, 3600}},
	{layout: "Jan 2 15:04", lengths: []int{2 * 3600, 3 * 3600, 6 * 3600, 12 * 3600}},
	{layout: "Jan 2", lengths: []int{86400, 2 * 86400, 7 * 86400, 14 * 86400}},
	{layout: "Jan 2006", months: true, lengths: []int{1, 2, 3, 6}},
	{layout: "2006", months: true, lengths: []int{12, 24, 60, 120, 600, 1200, 2400}},
}

// timeTicks returns about wanted ticks at round times. Their values are seconds since l.Start. For dates, it uses the
// shortest of allDateSteps that is long enough, and returns nil if there is none.
func (l *Timeline) timeTicks(wanted int) []tick {
	if !l.Dated {
		origin := l.Start.Sub(time.Unix(0, 0)).Seconds()
		// The ticks are at round numbers of seconds since 1970.
		ticks := stepTicks(span{low: origin, high: origin + l.Length}, wanted, tickUnit{size: 1, suffix: " s"})
		for i := range ticks {
			ticks[i].Value -= origin
		}
		return ticks
	}
	for _, steps := range allDateSteps {
		for _, length := range steps.lengths {
			seconds := float64(length)
			if steps.months {
				seconds *= model.Year / 12
			}
			if l.Length <= float64(wanted)*seconds {
				return l.dateTicks(steps, length)
			}
		}
	}
	return nil
}

// dateTicks returns evenly spaced ticks within the timeline. Their distance is length, an element of steps.lengths.
func (l *Timeline) dateTicks(steps dateSteps, length int) []tick {
	var ticks []tick
	for offset := 0; ; offset += length {
		at := steps.dateAt(l.Start, offset)
		seconds := at.Sub(l.Start).Seconds()
		if seconds > l.Length {
			return ticks
		}
		if seconds >= 0 {
			ticks = append(ticks, tick{Value: seconds, Label: at.Format(steps.layout)})
		}
	}
}

// dateAt returns the time that is offset seconds after the midnight before start. For steps in months, it returns the
// time that is offset months after the January 1 before start.
func (s dateSteps) dateAt(start time.Time, offset int) time.Time {
	year, month, day := start.Date()
	// time.Date carries excess months and seconds over into the larger units.
	if s.months {
		return time.Date(year, time.January+time.Month(offset), 1, 0, 0, 0, 0, start.Location())
	}
	return time.Date(year, month, day, 0, 0, offset, 0, start.Location())
}
