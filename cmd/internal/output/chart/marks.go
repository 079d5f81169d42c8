package chart

import (
	"cmp"
	"image/color"
	"math"
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// This file draws reference lines, and writes their names and those of curves outside the plot, where they hide no data.

// A Mark is a labeled reference value.
type Mark struct {
	Name string
	At   float64
	Main bool   // a vertical mark is drawn strongly, and the axis is extended to show it
	Line string // the name of the only line to which a horizontal mark applies, or ""
}

// markColor returns the color of the line to which m belongs, if that tells it from others.
func (g *Curves) markColor(t *Theme, m Mark) color.Color {
	i := slices.IndexFunc(g.Lines, func(l Line) bool { return l.Name == m.Line })
	if i < 0 || len(g.Lines) == 1 || g.Ordered {
		return t.Ink
	}
	ink, _ := g.style(t, i)
	return ink
}

// includeMarks widens the span to cover the Main marks, with a little room beside them.
func (s *span) includeMarks(a *Axis, marks []Mark) {
	const room = 1.05
	for _, m := range marks {
		if m.Main {
			s.includeInterval(a, m.At/room, m.At*room)
		}
	}
}

// markStyle returns the style of the line of a Mark.
func markStyle(t *Theme) draw.LineStyle {
	return draw.LineStyle{Color: t.Ink, Width: 1.1, Dashes: []vg.Length{5, 4}}
}

// drawMarks draws a horizontal line for each mark that the y axis can show.
func (p *curvePlot) drawMarks(t *Theme) {
	for _, m := range p.chart.Marks {
		if at := p.chart.Y.coordinate(m.At); !math.IsNaN(at) {
			y := p.Y(p.plot.Y.Norm(at))
			style := markStyle(t)
			style.Color = p.chart.markColor(t, m)
			p.StrokeLine2(style, p.Min.X, y, p.Max.X, y)
		}
	}
}

// A tag names a curve or a horizontal mark in the right margin of a plot.
type tag struct {
	name  string
	at    float64 // the coordinate on the y axis
	font  Font
	lines []string // the wrapped name
}

const (
	tagIndent     = 18 // from the plot to the text, for the line that joins them
	tagLineHeight = 1.2 * labelSize
)

func (k tag) height() vg.Length { return vg.Length(len(k.lines))*tagLineHeight + 2 }

// namesEnds reports whether the lines get tags in a picture of the given width. Each must end within the plot.
func (g *Curves) namesEnds(width vg.Length) bool {
	lacksEnd := func(l Line) bool {
		return len(l.Points) == 0 || math.IsNaN(g.Y.coordinate(l.Points[len(l.Points)-1].Y))
	}
	return g.Direct && len(g.Lines) > 1 && width >= narrowWidth && !slices.ContainsFunc(g.Lines, lacksEnd)
}

// tags returns the tags of the marks, and of the lines if withLines is set, from the top down.
func (g *Curves) tags(t *Theme, withLines bool) []tag {
	var tags []tag
	for _, m := range g.Marks {
		if at := g.Y.coordinate(m.At); !math.IsNaN(at) {
			tags = append(tags, tag{name: m.Name, at: at, font: Font{Size: labelSize, Color: g.markColor(t, m)}})
		}
	}
	if withLines {
		for i, l := range g.Lines {
			ink, _ := g.style(t, i)
			if g.Ordered && len(g.Lines) > 2 { // One end of the gradient is too faint for text.
				ink = t.Ink
			}
			at := g.Y.coordinate(l.Points[len(l.Points)-1].Y)
			tags = append(tags, tag{name: l.Name, at: at, font: Font{Size: labelSize, Bold: true, Color: ink}})
		}
	}
	slices.SortStableFunc(tags, func(a, b tag) int { return cmp.Compare(b.at, a.at) })
	return tags
}

// wrapTags breaks the names of the tags into lines, and returns the least height of an area that has room for them.
func wrapTags(tags []tag, areaWidth vg.Length) (areaHeight vg.Length) {
	const widthShare, heightShare = 0.25, 0.85
	for i, k := range tags {
		tags[i].lines = k.font.Wrap(k.name, widthShare*areaWidth)
		areaHeight += tags[i].height() / heightShare
	}
	return areaHeight
}

// fitTags wraps the tags, and returns the width of the margin that they take from an area. If they would be too tall,
// each gets one line.
func fitTags(tags []tag, area vg.Point) (margin vg.Length) {
	areTooTall := wrapTags(tags, area.X) > area.Y
	for i, k := range tags {
		if areTooTall {
			tags[i].lines = []string{k.font.Fit(k.name, maxNameShare*area.X)}
		}
		for _, line := range tags[i].lines {
			margin = max(margin, tagIndent+k.font.Width(line))
		}
	}
	return margin
}

// drawTags writes each tag as near to its height as the others allow, and joins it to that height with a thin line.
func (p *curvePlot) drawTags(tags []tag) {
	heightOf := func(k tag) vg.Length { return p.Y(p.plot.Y.Norm(k.at)) }
	// Push the tags down where they overlap, and then up again where they leave the plot.
	tops := make([]vg.Length, len(tags))
	ceiling := p.Max.Y + tagLineHeight/2
	for i, k := range tags {
		tops[i] = min(heightOf(k)+tagLineHeight/2, ceiling)
		ceiling = tops[i] - k.height()
	}
	floor := p.Min.Y - tickLength
	for i, k := range slices.Backward(tags) {
		tops[i] = max(tops[i], floor+k.height())
		floor = tops[i]
	}
	const clearance = 3
	left := p.Max.X + tagIndent
	for i, k := range tags {
		middle := tops[i] - tagLineHeight/2
		p.StrokeLine2(draw.LineStyle{Color: k.font.Color, Width: 0.6}, p.Max.X+clearance, heightOf(k), left-clearance, middle)
		for _, line := range k.lines {
			k.font.Write(p.Canvas, vg.Point{X: left, Y: k.font.baseline(middle)}, Right, line)
			middle -= tagLineHeight
		}
	}
}

// A flag is a vertical mark with its name, which is in one of the rows above the plot.
type flag struct {
	Mark
	lines       []string  // the wrapped name, which takes a row for each line
	x           vg.Length // of the line
	left, right vg.Length // of the name, with its padding
	row         int       // of the last line, counted upward from 0
}

func (f flag) rowAbove() int { return f.row + len(f.lines) }

const (
	flagHeight  = labelSize * leading
	flagPadding = 4
)

// placeFlags returns a flag for each mark within the span s of the axis, and the height of their rows. A name goes above
// the names that it would overlap.
func placeFlags(marks []Mark, axis *Axis, s span, plot draw.Canvas) (flags []flag, height vg.Length) {
	fromRight := func(a, b Mark) int { return cmp.Compare(b.At, a.At) }
	for _, m := range slices.SortedStableFunc(slices.Values(marks), fromRight) {
		at := s.fraction(axis.coordinate(m.At))
		if !(at >= 0 && at <= 1) {
			continue
		}
		font := Font{Size: labelSize, Bold: m.Main}
		f := flag{Mark: m, lines: font.WrapLabel(m.Name, plot.Size().X-2*flagPadding), x: plot.X(at)}
		var width vg.Length
		for _, line := range f.lines {
			width = max(width, font.Width(line)+2*flagPadding)
		}
		f.left = f.x
		if f.x+width > plot.Max.X {
			f.left = max(f.x-width, plot.Min.X)
		}
		f.right = f.left + width
		for _, other := range flags {
			if f.left < other.right && other.left < f.right {
				f.row = max(f.row, other.rowAbove())
			}
		}
		flags = append(flags, f)
		height = max(height, vg.Length(f.rowAbove())*flagHeight)
	}
	return flags, height
}

// drawFlags draws vertical marks. A line reaches up to its name, unless it would cross a name on the way.
func (p *curvePlot) drawFlags(t *Theme, flags []flag) {
	bottomOf := func(row int) vg.Length { return p.Max.Y + 2 + vg.Length(row)*flagHeight }
	for _, f := range flags {
		style := markStyle(t)
		if f.Main {
			style = draw.LineStyle{Color: t.Ink, Width: 1.6}
		}
		top := bottomOf(f.rowAbove())
		for _, other := range flags {
			if other.left+1 < f.x && f.x < other.right-1 {
				top = min(top, bottomOf(other.row))
			}
		}
		p.StrokeLine2(style, f.x, p.Min.Y, f.x, top)
		font := Font{Size: labelSize, Bold: f.Main, Color: t.Ink}
		at := vg.Point{X: f.left + flagPadding, Y: font.baseline(bottomOf(f.row) + flagHeight/2)}
		for _, line := range slices.Backward(f.lines) {
			font.Write(p.Canvas, at, Right, line)
			at.Y += flagHeight
		}
	}
}
