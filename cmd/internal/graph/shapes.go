package graph

import (
	"math"
	"slices"
)

// Scale returns the factor by which the layout can be magnified to fit an area.
func (l *Layout) Scale(width, height float64) float64 {
	return min(width/l.Width, height/l.Height)
}

// PlaceIn tries several ways to lay out the graph, and returns the one that can be drawn largest in an area. It returns
// ErrLarge if the graph is too large. What it tries depends on the kind of graph:
//
//   - A nested graph has boxes within boxes. It is tried with several aspect ratios.
//   - A sideways graph is a block diagram that reads from left to right. It is tried wrapped into several bands.
//   - Any other graph has its nodes in layers, called ranks. It is tried with the ranks as rows and as columns.
func (g *Graph) PlaceIn(measure Measure, width, height float64) (*Layout, error) {
	// The high weight makes matching the area's aspect ratio more important than a compact layout.
	shape := proportion{aspect: width / height, weight: 3, tight: true}
	if g.Nested {
		best := g.nest(measure, math.Inf(1))
		// Try shapes from tall to wide for the contents of the boxes.
		for _, aspect := range []float64{0.3, 0.6, 1, 1.5, 2.5, 4, 8} {
			inner := proportion{aspect: aspect, weight: shape.weight}
			l := packer{Graph: g, measure: measure, outer: shape, inner: inner}.layout(math.Inf(1))
			if l.Scale(width, height) > best.Scale(width, height) {
				best = l
			}
		}
		return best, nil
	}

	// The graph's usual layout is the most familiar, so another layout has to be larger by a factor of minGain.
	const minGain = 1.1
	usual, err := g.placeLayers(measure, g.Sideways, shape)
	if err != nil {
		return nil, err
	}
	best := usual
	if g.Sideways {
		// Try breaking a block diagram into several bands, one below the other.
		const maxBands = 8
		for bands := 2; bands <= maxBands; bands++ {
			if l := g.wrap(usual, bands); l.Scale(width, height) > minGain*best.Scale(width, height) {
				best = l
			}
		}
		return best, nil
	}
	shape.aspect = height / width                      // the layout is turned afterwards
	across, err := g.placeLayers(measure, true, shape) // from left to right
	if err == nil && across.Scale(width, height) > minGain*best.Scale(width, height) {
		best = across
	}
	g.spread(best, width, height)
	return best, nil
}

// spread moves the nodes of a layered layout apart, so that its shape comes closer to the shape of an area. It changes
// l in place, and stretches only the direction that has room left, at most 2.5 times. The nodes keep their sizes.
func (g *Graph) spread(l *Layout, width, height float64) {
	const maxStretch = 2.5
	scale := l.Scale(width, height)
	// Find the share by which the layout may grow in each direction. It is 0 in the direction that limits the scale.
	extraX := min(width/scale/l.Width, maxStretch) - 1
	extraY := min(height/scale/l.Height, maxStretch) - 1
	shift := func(x, y float64) Point { return Point{X: x * extraX, Y: y * extraY} }
	shifts := make([]Point, len(l.Nodes))
	for i := range l.Nodes {
		b := &l.Nodes[i]
		shifts[i] = shift(b.X+b.Width/2, b.Y+b.Height/2)
		b.X += shifts[i].X
		b.Y += shifts[i].Y
	}
	for i, path := range l.Edges {
		from, to := g.Edges[i].From, g.Edges[i].To
		if l.Reversed[i] {
			from, to = to, from
		}
		for k := 0; k < len(path); k += 2 { // a path has two points in each rank
			// Both points move together. At the two ends of the path, they move with their node.
			by := shift((path[k].X+path[k+1].X)/2, (path[k].Y+path[k+1].Y)/2)
			switch k {
			case 0:
				by = shifts[from]
			case len(path) - 2:
				by = shifts[to]
			}
			path[k] = path[k].add(by)
			path[k+1] = path[k+1].add(by)
		}
	}
	l.Width *= 1 + extraX
	l.Height *= 1 + extraY
}

// add returns p moved by the offset q.
func (p Point) add(q Point) Point { return Point{X: p.X + q.X, Y: p.Y + q.Y} }

// seams returns the x coordinates at which a left-to-right layout can be cut, in ascending order. A seam is a vertical
// line at the right edge of a column of nodes. All edges that cross it must come from the same node.
func (g *Graph) seams(l *Layout) []float64 {
	var list []float64
	for i, path := range l.Edges {
		if path == nil {
			continue
		}
		x := path[1].X // where the edge leaves the rank (column) of its first node
		isSeam := true
		for k, other := range l.Edges {
			crosses := other != nil && other[0].X <= x && x < other[len(other)-1].X
			if crosses && g.Edges[k].From != g.Edges[i].From {
				isSeam = false
				break
			}
		}
		if isSeam {
			list = append(list, x)
		}
	}
	slices.Sort(list)
	return list
}

// bandStarts divides a left-to-right layout at its seams into at most n bands of similar width, and returns the x
// coordinate at which each band starts.
func (g *Graph) bandStarts(l *Layout, n int) []float64 {
	seams := g.seams(l)
	starts := []float64{0}
	for i := 1; i < n && len(seams) > 0; i++ {
		ideal := l.Width * float64(i) / float64(n)
		nearest := seams[0]
		for _, x := range seams {
			if math.Abs(x-ideal) < math.Abs(nearest-ideal) {
				nearest = x
			}
		}
		starts = append(starts, nearest)
	}
	return slices.Compact(starts) // two bands may have picked the same seam
}

// wrap breaks a left-to-right layout into at most n bands below each other, like the lines of a paragraph.
func (g *Graph) wrap(l *Layout, n int) *Layout {
	const (
		bandGap = 36.0
		turn    = 14.0 // how far an edge continues to the right before it turns back
	)
	starts := g.bandStarts(l, n)
	bandOf := func(x float64) int {
		i, _ := slices.BinarySearch(starts, x) // a point on a seam belongs to the band before it
		return max(i-1, 0)
	}

	// Measure the vertical extent of each band, and stack the bands.
	tops := slices.Repeat([]float64{math.Inf(1)}, len(starts))
	bottoms := make([]float64, len(starts))
	include := func(x, top, bottom float64) {
		band := bandOf(x)
		tops[band] = min(tops[band], top)
		bottoms[band] = max(bottoms[band], bottom)
	}
	for _, b := range l.Nodes {
		include(b.X, b.Y, b.Y+b.Height)
	}
	for _, path := range l.Edges {
		for _, p := range path {
			include(p.X, p.Y, p.Y)
		}
	}
	out := &Layout{Reversed: l.Reversed, Across: true, Height: -bandGap} // so that the first band starts at 0
	shifts := make([]Point, len(starts))
	for band, start := range starts {
		shifts[band] = Point{X: -start, Y: out.Height + bandGap - tops[band]}
		out.Height = bottoms[band] + shifts[band].Y
	}

	// Move the nodes and edges with their bands.
	for _, b := range l.Nodes {
		by := shifts[bandOf(b.X)]
		out.Nodes = append(out.Nodes, Box{X: b.X + by.X, Y: b.Y + by.Y, Width: b.Width, Height: b.Height})
		out.Width = max(out.Width, b.X+by.X+b.Width+turn)
	}
	for i, path := range l.Edges {
		var moved []Point
		for k, p := range path {
			band := bandOf(p.X)
			at := p.add(shifts[band])
			if k > 0 && band != bandOf(path[k-1].X) { // The edge crosses a seam into another band.
				// The edges through a seam all come from one node. Draw them as one line, from the middle of that node.
				from := out.Nodes[g.Edges[i].From]
				for j := range moved {
					moved[j].Y = from.Y + from.Height/2
				}
				last := moved[k-1]
				between := tops[band] + shifts[band].Y - bandGap/2 // the middle of the gap above the new band
				// Go right, down into the gap, back to the left edge, and down into the new band.
				moved = append(moved,
					Point{X: last.X + turn, Y: last.Y},
					Point{X: last.X + turn, Y: between},
					Point{X: 0, Y: between},
					Point{X: 0, Y: at.Y})
			}
			moved = append(moved, at)
		}
		out.Edges = append(out.Edges, moved)
	}
	return out
}
