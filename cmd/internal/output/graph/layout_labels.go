package graph

import (
	"math"
	"slices"
)

// This file finds a place for the label of each edge.

// maxTraced is the most edges that a reader can still follow one by one. Larger graphs get less care.
const maxTraced = 150

// labelSize returns the size of the label of e, which is zero if none is drawn. Start dependencies get none. They
// often form cycles, and the legend explains them.
func (e Edge) labelSize(measure Measure) size {
	const padding = 3
	if e.Label == "" || e.Relation == Starts {
		return size{}
	}
	return size{width: measure.detailWidth(e.Label) + 2*padding, height: LineSize * Lead}
}

// placeLabels sets l.Labels, and reports whether each label has found a free place. A label lies on its edge, where it
// hides the fewest other edges. hidesEdges is set if one still hides any.
func (g *Graph) placeLabels(l *Layout, measure Measure) (allFree, hidesEdges bool) {
	var taken []Box
	for i := range l.Nodes {
		taken = append(taken, l.TextBox(i).grown(arrowLength))
	}
	var traces [][]Box
	l.Labels = make([]Box, len(g.Edges))
	allFree = true
	for i, e := range g.Edges {
		label := e.labelSize(measure)
		if label.width == 0 || l.Edges[i] == nil {
			continue
		}
		if traces == nil && len(g.Edges) <= maxTraced {
			traces = l.traces()
		}
		fewest := math.MaxInt
		for k, center := range l.labelCenters(l.Edges[i], label, g.Sideways) {
			area := Box{X: center.X - label.width/2, Y: center.Y - label.height/2, Width: label.width, Height: label.height}
			area.X = max(0, min(area.X, l.Width-area.Width))
			if k == 0 {
				l.Labels[i] = area
			}
			if fewest == 0 || slices.ContainsFunc(taken, area.overlaps) {
				continue
			}
			hidden := 0
			for other, trace := range traces {
				if other != i && slices.ContainsFunc(trace, area.overlaps) {
					hidden++
				}
			}
			if hidden < fewest {
				fewest = hidden
				l.Labels[i] = area
			}
		}
		allFree = allFree && fewest < math.MaxInt
		hidesEdges = hidesEdges || fewest > 0
		taken = append(taken, l.Labels[i])
	}
	return allFree, hidesEdges
}

// labelCenters returns the points of a path that can have its label, the best first. Those are near its end, unless
// fromStart is set.
func (l *Layout) labelCenters(path []Point, label size, fromStart bool) []Point {
	last := len(path) - 2 // piece k runs from path[k] to path[k+1]
	wraps := l.Wrapped && slices.ContainsFunc(path, func(p Point) bool { return p.X == 0 })
	if l.hasLabelRanks && !wraps {
		return []Point{l.between(path[last-2], path[last-1], 0.5)}
	}
	straight := path[last] // where the piece begins that the layout has reserved for the label
	if fromStart && !wraps {
		straight = path[2]
	}
	if l.Across {
		straight.X += label.width / 2
	} else {
		straight.Y += label.height / 2
	}
	centers := []Point{straight}
	for k := last - 1; k >= 0; k-- {
		for _, share := range []float64{0.5, 0.62, 0.38, 0.74, 0.26, 0.86, 1} {
			centers = append(centers, l.between(path[k], path[k+1], share))
		}
	}
	// A label can also move aside, as long as its edge passes through it.
	const aside = 0.42
	shift := Point{X: aside * label.width}
	if l.Across {
		shift = Point{Y: aside * label.height}
	}
	for _, center := range centers {
		centers = append(centers, center.add(shift), center.add(Point{X: -shift.X, Y: -shift.Y}))
	}
	return centers
}

// traces returns for each edge small boxes that cover its line.
func (l *Layout) traces() [][]Box {
	const steps = 8
	traces := make([][]Box, len(l.Edges))
	for i, path := range l.Edges {
		for k := 1; k < len(path); k++ {
			from := path[k-1]
			for step := 1.0; step <= steps; step++ {
				to := l.between(path[k-1], path[k], step/steps)
				traces[i] = append(traces[i], Box{X: from.X, Y: from.Y}.union(Box{X: to.X, Y: to.Y}))
				from = to
			}
		}
	}
	return traces
}

// between returns the point of the S-curve from a to b at the parameter t, from 0 to 1. It is a cubic Bézier curve
// whose control points lie halfway between the ranks.
func (l *Layout) between(a, b Point, t float64) Point {
	x := t * t * (3 - 2*t)
	y := 1.5*t*(1-t) + t*t*t
	if l.Across {
		x, y = y, x
	}
	return Point{X: a.X + x*(b.X-a.X), Y: a.Y + y*(b.Y-a.Y)}
}
