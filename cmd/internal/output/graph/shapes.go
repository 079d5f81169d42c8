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
//
// It breaks lines and ranks only as far as it must to reach the scale enough.
func (g *Graph) PlaceIn(measure Measure, width, height, enough float64) (*Layout, error) {
	// The high weight makes matching the area's aspect ratio more important than a compact layout.
	shape := proportion{aspect: width / height, weight: 3, tight: true}
	if g.Nested {
		return g.nestIn(measure, shape, width, height), nil
	}
	readable := size{width: width / enough, height: height / enough}
	return g.placeLabeled(measure, style{proportion: shape, readable: readable}, func(st style) (*Layout, error) {
		if g.Sideways {
			return g.wrapIn(measure, st, width, height, enough)
		}
		return g.layerIn(measure, st, width, height, enough)
	})
}

// Overfills reports whether the boxes of a dependency graph take up too much of an area to leave room for its edges.
// That is much quicker to find out than a layout.
func (g *Graph) Overfills(measure Measure, area float64) bool {
	const maxFilled = 0.33 // layouts of more than a few boxes seldom reach this
	const few = 12
	if g.Nested || g.Sideways || len(g.Nodes) <= few {
		return false
	}
	filled := 0.0
	for i := range g.Nodes {
		box := g.Nodes[i].extent(measure)
		filled += box.width * box.height
	}
	return filled > maxFilled*area
}

// isBetter reports whether a layout with the given scale should replace a more usual one, which readers know better.
func isBetter(scale, usual, enough float64) bool {
	const minGain = 1.1
	return scale > minGain*usual || scale >= enough && usual < enough
}

// nestIn implements PlaceIn for a nested graph. It tries shapes from tall to wide for the contents of the boxes.
func (g *Graph) nestIn(measure Measure, shape proportion, width, height float64) *Layout {
	anyWidth := math.Inf(1)
	best := g.nest(measure, anyWidth)
	for _, aspect := range []float64{0.3, 0.6, 1, 1.5, 2.5, 4, 8} {
		inner := proportion{aspect: aspect, weight: shape.weight}
		l := packer{Graph: g, measure: measure, outer: shape, inner: inner}.layout(anyWidth)
		if l.Scale(width, height) > best.Scale(width, height) {
			best = l
		}
	}
	return best
}

// wrapIn implements PlaceIn for a block diagram. It tries breaking the diagram into bands, one below the other.
func (g *Graph) wrapIn(measure Measure, st style, width, height, enough float64) (*Layout, error) {
	const maxBands = 8
	unbroken, err := g.placeLayers(measure, st)
	if err != nil {
		return nil, err
	}
	best := unbroken
	for bands := 2; bands <= maxBands && best.Scale(width, height) < max(enough, 1); bands++ {
		if l := g.wrap(unbroken, bands); isBetter(l.Scale(width, height), best.Scale(width, height), enough) {
			best = l
		}
	}
	return best, nil
}

// layerIn implements PlaceIn for any other graph. It tries both directions, and spreads the better layout over the
// area.
func (g *Graph) layerIn(measure Measure, st style, width, height, enough float64) (*Layout, error) {
	var best *Layout
	for _, filled := range []float64{0, 1.1, 0.85, 0.65} { // the share of a rank that its nodes may fill; 0 for no limit
		for _, st.across = range []bool{false, true} {
			st.maxRank = filled * width / enough
			if st.across {
				st.maxRank = filled * height / enough
			}
			l, err := g.placeLayers(measure, st)
			if err != nil && best == nil {
				return nil, err
			}
			if best == nil || err == nil && isBetter(l.Scale(width, height), best.Scale(width, height), enough) {
				best = l
			}
		}
		st.limit = st.readable
		if scale := best.Scale(width, height); scale >= enough || scale < enough/3 { // the latter is hopeless
			break
		}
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
		// Each pair of points is where the edge enters and leaves one rank (a row or column of nodes). A pair moves as
		// a whole. The first and the last pair move with their nodes.
		for k := 0; k < len(path); k += 2 {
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
	incoming := make([]int, len(g.Nodes))
	for _, e := range g.Edges {
		incoming[e.To]++
	}
	for i, path := range l.Edges {
		from := g.Edges[i].From
		if path == nil || g.Nodes[from].Kind == Junction && incoming[from] <= 1 { // a split stays with its branches
			continue
		}
		x := path[1].X // where the edge leaves the rank (column) of its first node
		if g.onlyEdgesFrom(from, l, x) {
			list = append(list, x)
		}
	}
	slices.Sort(list)
	return list
}

// onlyEdgesFrom reports whether all edges that cross the vertical line at x in layout l come from the given node.
func (g *Graph) onlyEdgesFrom(node int, l *Layout, x float64) bool {
	for i, path := range l.Edges {
		crosses := path != nil && path[0].X <= x && x < path[len(path)-1].X
		if crosses && g.Edges[i].From != node {
			return false
		}
	}
	return true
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

const (
	bandGap    = 36.0 // between the bands of a wrapped layout
	turnLength = 14.0 // how far an edge continues to the right before it turns back to the next band
)

// A band is a vertical slice of a left-to-right layout. Wrapping moves each band below the one before it.
type band struct {
	top, bottom float64 // the extent of its nodes and edges before the move
	shift       Point   // the move
}

// A wrapping is the division of a left-to-right layout into bands.
type wrapping struct {
	starts []float64 // the x coordinate at which each band starts
	bands  []band
}

// bandAt returns the band that contains the coordinate x. A point on a seam belongs to the band before it.
func (w *wrapping) bandAt(x float64) *band {
	i, _ := slices.BinarySearch(w.starts, x)
	return &w.bands[max(i-1, 0)]
}

// include extends the band vertically to cover the range from top to bottom.
func (b *band) include(top, bottom float64) {
	b.top = min(b.top, top)
	b.bottom = max(b.bottom, bottom)
}

// newWrapping measures the bands of l that begin at starts, and stacks them. It also returns their total height.
func newWrapping(l *Layout, starts []float64) (w *wrapping, height float64) {
	w = &wrapping{starts: starts, bands: slices.Repeat([]band{{top: math.Inf(1)}}, len(starts))}
	for _, box := range l.Nodes {
		w.bandAt(box.X).include(box.Y, box.Y+box.Height)
	}
	for _, path := range l.Edges {
		for _, p := range path {
			w.bandAt(p.X).include(p.Y, p.Y)
		}
	}
	nextTop := 0.0
	for i, start := range starts {
		b := &w.bands[i]
		b.shift = Point{X: -start, Y: nextTop - b.top}
		height = b.bottom + b.shift.Y
		nextTop = height + bandGap
	}
	return w, height
}

// wrap breaks a left-to-right layout into at most n bands below each other, like the lines of a paragraph.
func (g *Graph) wrap(l *Layout, n int) *Layout {
	w, height := newWrapping(l, g.bandStarts(l, n))
	out := &Layout{Reversed: l.Reversed, Across: true, Wrapped: len(w.bands) > 1, Height: height}
	for _, box := range l.Nodes {
		shift := w.bandAt(box.X).shift
		box.X += shift.X
		box.Y += shift.Y
		out.Nodes = append(out.Nodes, box)
		out.Width = max(out.Width, box.X+box.Width+turnLength)
	}
	for i, path := range l.Edges {
		out.Edges = append(out.Edges, w.movePath(path, out.Nodes[g.Edges[i].From]))
	}
	return out
}

// movePath moves each point of an edge's path with its band, and adds a detour where the path enters another band. from
// is the moved box at which the edge starts.
func (w *wrapping) movePath(path []Point, from Box) []Point {
	var moved []Point
	for k, p := range path {
		b := w.bandAt(p.X)
		at := p.add(b.shift)
		if k > 0 && b != w.bandAt(path[k-1].X) {
			// The edges through a seam all come from one node. Draw them as one line, from the middle of that node.
			for j := range moved {
				moved[j].Y = from.Y + from.Height/2
			}
			last := moved[k-1]
			gapY := b.top + b.shift.Y - bandGap/2 // the middle of the gap above the new band
			// Go right, down into the gap, back to the left edge, and down into the new band.
			moved = append(moved,
				Point{X: last.X + turnLength, Y: last.Y},
				Point{X: last.X + turnLength, Y: gapY},
				Point{X: 0, Y: gapY},
				Point{X: 0, Y: at.Y})
		}
		moved = append(moved, at)
	}
	return moved
}
