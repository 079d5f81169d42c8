package chart

import (
	"image/color"
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"nines/cmd/internal/words/lists"
)

// Observed holds the data to which a Line was fitted. The line is dotted outside the data, and should have a point at
// both From and To.
type Observed struct {
	From, To float64 // on the x axis
	Steps    []Point // sorted by X; each Y holds until the next point, and the last until To
}

var extrapolatedDashes = []vg.Length{2, 3.5}

// observedKeys explains the three kinds of lines, if the chart has observations.
func (g *Curves) observedKeys(t *Theme) []Key {
	if !slices.ContainsFunc(g.Lines, func(l Line) bool { return l.Observed != nil }) {
		return nil
	}
	if len(g.Lines) > 1 { // The steps have the colors of their lines.
		return []Key{{Name: "beyond the data", Color: t.Muted, Dashes: extrapolatedDashes}}
	}
	return []Key{
		{Name: "observed", Color: t.Ink},
		{Name: "fitted", Color: t.Line(0)},
		{Name: "beyond the data", Color: t.Line(0), Dashes: extrapolatedDashes},
	}
}

// stepColor returns the color of the steps that belong to a line of some color.
func (g *Curves) stepColor(t *Theme, line color.Color) color.Color {
	if len(g.Lines) > 1 {
		return line
	}
	return t.Ink
}

// drawFitted draws a line that has observations, and their steps.
func (p *curvePlot) drawFitted(t *Theme, l Line, style draw.LineStyle) {
	o := l.Observed
	p.drawLine(lists.Filter(l.Points, func(v Point) bool { return o.From <= v.X && v.X <= o.To }), style)
	style.Dashes = extrapolatedDashes
	p.drawLine(lists.Filter(l.Points, func(v Point) bool { return v.X <= o.From }), style)
	p.drawLine(lists.Filter(l.Points, func(v Point) bool { return v.X >= o.To }), style)

	var corners []Point
	for i, step := range o.Steps {
		end := o.To
		if i+1 < len(o.Steps) {
			end = o.Steps[i+1].X
		}
		corners = append(corners, step, Point{X: end, Y: step.Y})
	}
	p.drawLine(corners, draw.LineStyle{Color: p.chart.stepColor(t, style.Color), Width: 1.2})
}
