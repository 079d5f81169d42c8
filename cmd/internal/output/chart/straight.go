package chart

import "math"

// MatchScales chooses scales on which a straight line stays straight. The y axis follows the x axis if it can show all
// values. The exception is values that span orders of magnitude, which get the scales that bend the lines least. A
// logarithmic x axis becomes linear if only that makes the lines straight, unless points or lines would then coincide.
func (g *Curves) MatchScales() {
	const (
		manyDecades = 1.3  // a factor of 20
		maxLinear   = 2.5  // decades
		slightly    = 0.03 // of the height
	)
	linear := *g
	linear.X.Log = false
	linear.Y.Log = false
	if g.Y.Of == Down {
		linear.Y.Of = Complement
	}
	mixed := *g
	mixed.Y.Log = g.Y.Of != Down
	logarithmic := mixed
	logarithmic.X.Log = true
	x, y := logarithmic.dataSpans()
	isWide := y.high-y.low > manyDecades
	fitsLinear := x.high-x.low <= maxLinear && (!isWide || len(g.Lines) == 1)
	switch bend := logarithmic.bend(); {
	case g.X.Log && linear.bend() < slightly && (g.Y.Of == Share || math.IsNaN(bend)),
		g.X.Log && linear.bend() < slightly && bend >= slightly && fitsLinear:
		*g = linear
	case g.Y.Of == Share: // It has no logarithmic form.
	case g.X.Log && !math.IsNaN(bend), isWide && x.high-x.low > manyDecades && bend < slightly:
		*g = logarithmic
	case g.X.Log:
	case isWide && mixed.bend() < max(slightly, linear.bend()):
		*g = mixed
	case !isWide || !math.IsNaN(mixed.bend()) || linear.bend() < slightly:
		*g = linear
	}
}

// bend returns the greatest distance of a point from the chord of its line, as a share of the height of all lines. It
// is NaN if the axes cannot show every point.
func (g *Curves) bend() float64 {
	_, y := g.dataSpans()
	y = y.padded(0)
	height := func(p Point) float64 { return y.fraction(g.Y.coordinate(p.Y)) }
	bend := 0.0
	for _, l := range g.Lines {
		for _, p := range l.Points {
			first, last := l.Points[0], l.Points[len(l.Points)-1]
			x := span{low: g.X.coordinate(first.X), high: g.X.coordinate(last.X)}.padded(0)
			onChord := height(first) + x.fraction(g.X.coordinate(p.X))*(height(last)-height(first))
			bend = max(bend, math.Abs(height(p)-onChord))
		}
	}
	return bend
}
