package graph

import (
	"cmp"
	"math"
	"slices"
)

// This file implements the layered layout of Sugiyama, Tagawa and Toda ("Methods for visual understanding of
// hierarchical system structures", 1981). It has four steps:
//
//  1. Reverse some links so that there are no cycles.
//  2. Assign each node to a rank (a row), so that all links point down. A link gets a dummy vertex in each rank that it
//     passes through.
//  3. Order the vertices in each rank so that few links cross (crossings.go).
//  4. Position the vertices so that the links are as straight as possible (coordinates.go).
//
// Each connected component is laid out separately. The components are then packed into rows.

// A size is the width and the height of a box.
type size struct{ width, height float64 }

// A link is an edge as the layout sees it. Node from is placed above node to.
type link struct {
	from, to int
	label    float64 // length that the link needs for its label
}

const (
	nodeGap      = 22.0 // between the nodes of a rank
	edgeGap      = 14.0 // between links that pass through a rank
	minRankGap   = 44.0 // between ranks
	maxRankGap   = 120.0
	tightRankGap = 36.0 // between the ranks of a tight layout
	labelMargin  = 24.0 // added to the length of a label
)

// A vertex is a node, or a dummy at the point where a link passes through a rank.
type vertex struct {
	size
	node                bool    // false for a dummy
	x                   float64 // center
	rankTop, rankHeight float64 // the rank may be taller than the vertex
	label               float64 // longest label of an incoming link
	position            int     // index within the rank
	up, down            []int   // linked vertices in the ranks above and below
}

// A layering holds the state of a layered layout while it is being computed.
type layering struct {
	vertices []vertex // the nodes, followed by the dummies
	ranks    [][]int  // the vertices of the current connected component, by rank from the top
}

// maxVertices limits the number of nodes and dummies to what can be laid out in a few seconds.
const maxVertices = 500_000

// layered returns a top-to-bottom layout of nodes with the given sizes, or nil if the graph is too large. A link from
// a node to itself gets no path. shape is the preferred aspect ratio for arranging unconnected subgraphs.
func layered(nodes []size, links []link, shape proportion) *Layout {
	if len(nodes) > maxVertices {
		return nil
	}
	links, reversed, rank := assignRanks(len(nodes), links)
	s := &layering{}
	for _, n := range nodes {
		s.vertices = append(s.vertices, vertex{size: n, node: true})
	}

	// Turn each link into a chain of vertices with one vertex in each rank.
	chains := make([][]int, len(links))
	for i, k := range links {
		if k.from == k.to {
			continue
		}
		if len(s.vertices)+rank[k.to]-rank[k.from] > maxVertices { // its dummies would exceed the limit
			return nil
		}
		chains[i] = []int{k.from}
		for r := rank[k.from] + 1; r < rank[k.to]; r++ {
			chains[i] = append(chains[i], len(s.vertices))
			s.vertices = append(s.vertices, vertex{})
			rank = append(rank, r)
		}
		chains[i] = append(chains[i], k.to)
		for j := 1; j < len(chains[i]); j++ {
			above, below := chains[i][j-1], chains[i][j]
			s.vertices[above].down = append(s.vertices[above].down, below)
			s.vertices[below].up = append(s.vertices[below].up, above)
		}
		s.vertices[k.to].label = max(s.vertices[k.to].label, k.label)
	}

	whole := s.placeComponents(s.components(len(nodes), rank), shape)
	l := &Layout{Width: whole.width, Height: whole.height, Edges: s.paths(chains), Reversed: reversed}
	for _, v := range s.vertices[:len(nodes)] {
		top := v.rankTop + (v.rankHeight-v.height)/2
		l.Nodes = append(l.Nodes, Box{X: v.x - v.width/2, Y: top, Width: v.width, Height: v.height})
	}
	return l
}

// placeComponents lays out each connected component and packs the components into rows, aiming for the aspect ratio in
// shape. components lists the vertices by component and then by rank. It sets the final coordinates of all vertices
// and returns the overall size.
func (s *layering) placeComponents(components [][][]int, shape proportion) size {
	frames := make([]size, len(components)) // with margins
	for i, ranks := range components {
		s.ranks = ranks
		s.reduceCrossings()
		s.assignCoordinates()
		frame := s.assignHeights(shape.tight)
		// Each frame gets a margin on the right and at the bottom, and packRows adds boxGap between frames. So
		// components are 2*nodeGap apart within a row, and the rows are nodeGap+boxGap apart.
		frames[i] = size{width: frame.width + 2*nodeGap - boxGap, height: frame.height + nodeGap}
	}
	corners, whole := packRows(frames, 0, math.Inf(1), shape)
	for i, ranks := range components {
		for _, v := range slices.Concat(ranks...) {
			s.vertices[v].x += corners[i].X
			s.vertices[v].rankTop += corners[i].Y
		}
	}
	// Subtract the margins again at the right and bottom edges, where no component follows.
	return size{width: max(whole.width-2*nodeGap+boxGap, 0), height: max(whole.height-nodeGap, 0)}
}

// paths returns the points through which each link is drawn. A chain lists the vertices of one link, one in each row
// of the layout. The path has two points in each row. It runs from the bottom of the first vertex to the top of the
// last.
func (s *layering) paths(chains [][]int) [][]Point {
	// The links of a node leave it and enter it at different points, which are called ports.
	fromStart := func(chain []int, k int) int { return chain[k] }
	fromEnd := func(chain []int, k int) int { return chain[len(chain)-1-k] }
	startX := s.ports(chains, fromStart)
	endX := s.ports(chains, fromEnd)
	var paths [][]Point
	for i, chain := range chains {
		var path []Point
		for k, j := range chain {
			v := &s.vertices[j]
			top, bottom := v.rankTop, v.rankTop+v.rankHeight
			margin := (v.rankHeight - v.height) / 2 // above and below the vertex, which is centered in its rank
			switch k {
			case 0:
				path = append(path, Point{X: startX[i], Y: bottom - margin}, Point{X: startX[i], Y: bottom})
			case len(chain) - 1:
				path = append(path, Point{X: endX[i], Y: top}, Point{X: endX[i], Y: top + margin})
			default:
				path = append(path, Point{X: v.x, Y: top}, Point{X: v.x, Y: bottom})
			}
		}
		paths = append(paths, path)
	}
	return paths
}

// assignRanks breaks cycles by reversing the back edges of a depth-first search, and then ranks the nodes. It returns
// the resulting links, which of them were reversed, and the rank of each node.
//
// A node's rank is the length of the longest path to it, so rank 0 is at the top. A node without incoming links is an
// exception. It goes one rank above the topmost node that it links to.
func assignRanks(nodes int, links []link) (acyclic []link, reversed []bool, ranks []int) {
	d := cycleBreaker{
		links:    slices.Clone(links),
		out:      make([][]int, nodes),
		seen:     make([]bool, nodes),
		onPath:   make([]bool, nodes),
		reversed: make([]bool, len(links)),
	}
	for i, l := range links {
		d.out[l.from] = append(d.out[l.from], i)
	}
	for node := range nodes {
		d.visit(node)
	}
	below := make([][]int, nodes)
	hasIncoming := make([]bool, nodes)
	for _, l := range d.links {
		if l.from != l.to {
			below[l.from] = append(below[l.from], l.to)
			hasIncoming[l.to] = true
		}
	}
	ranks = make([]int, nodes)
	// Reverse postorder is a topological order, so a node's rank is final before its successors are ranked.
	for _, node := range slices.Backward(d.postorder) {
		for _, b := range below[node] {
			ranks[b] = max(ranks[b], ranks[node]+1)
		}
	}
	// Move each node without incoming links down, to one rank above the topmost node that it links to.
	for node, list := range below {
		if !hasIncoming[node] && len(list) > 0 {
			nearest := math.MaxInt
			for _, b := range list {
				nearest = min(nearest, ranks[b])
			}
			ranks[node] = nearest - 1
		}
	}
	return d.links, d.reversed, ranks
}

// A cycleBreaker is a depth-first search that reverses the links that close a cycle.
type cycleBreaker struct {
	links     []link
	out       [][]int // by node, the indexes of its outgoing links
	seen      []bool
	onPath    []bool // the nodes between the root and the current node
	reversed  []bool // by link
	postorder []int  // finished nodes, each after all its successors
}

// visit searches from node, unless it has been seen, and reverses every link that leads back to the current path.
func (d *cycleBreaker) visit(node int) {
	if d.seen[node] {
		return
	}
	d.seen[node] = true
	d.onPath[node] = true
	for _, i := range d.out[node] {
		l := &d.links[i]
		if d.onPath[l.to] && l.to != node {
			l.from, l.to = l.to, l.from
			d.reversed[i] = true
		} else {
			d.visit(l.to)
		}
	}
	d.onPath[node] = false
	d.postorder = append(d.postorder, node)
}

// components returns the vertices grouped by connected component and then by rank. The components are ordered by their
// first node. Within a rank, the vertices are in depth-first order from the top.
func (s *layering) components(nodes int, rank []int) [][][]int {
	component, count := s.numberComponents(nodes)
	list := make([][][]int, count)

	// Fill the ranks, searching down from each node that has no incoming link.
	seen := make([]bool, len(s.vertices))
	for root := range nodes {
		if len(s.vertices[root].up) > 0 {
			continue
		}
		for stack := []int{root}; len(stack) > 0; {
			v := stack[len(stack)-1]
			stack = stack[:len(stack)-1]
			if seen[v] {
				continue
			}
			seen[v] = true
			ranks := list[component[v]]
			for len(ranks) <= rank[v] {
				ranks = append(ranks, nil)
			}
			ranks[rank[v]] = append(ranks[rank[v]], v)
			list[component[v]] = ranks
			// Push in reverse, so that the first successor is visited first.
			for _, below := range slices.Backward(s.vertices[v].down) {
				stack = append(stack, below)
			}
		}
	}
	return list
}

// numberComponents numbers the connected components from 0, in the order of their first node. It returns the number of
// each vertex's component, and how many components there are. nodes is the number of vertices that are not dummies.
func (s *layering) numberComponents(nodes int) (component []int, count int) {
	component = make([]int, len(s.vertices))
	reached := make([]bool, len(s.vertices))
	for root := range nodes {
		if reached[root] {
			continue
		}
		reached[root] = true
		for stack := []int{root}; len(stack) > 0; {
			i := stack[len(stack)-1]
			stack = stack[:len(stack)-1]
			component[i] = count
			for _, neighbor := range slices.Concat(s.vertices[i].up, s.vertices[i].down) {
				if !reached[neighbor] {
					reached[neighbor] = true
					stack = append(stack, neighbor)
				}
			}
		}
		count++
	}
	return component, count
}

// assignHeights sets the top and height of each rank in the current component, moves the component's left edge to 0,
// and returns its size. Unless tight is set, ranks with long sideways links between them get a larger gap.
func (s *layering) assignHeights(tight bool) size {
	const gapPerWidth = 0.22 // gap between ranks, relative to the widest link between them
	minGap, maxGap := minRankGap, maxRankGap
	if tight {
		minGap, maxGap = tightRankGap, tightRankGap
	}
	left, right := math.Inf(1), math.Inf(-1)
	var top, bottom float64 // of the current rank
	for _, rank := range s.ranks {
		var height, widestLink, label float64
		for _, i := range rank {
			v := &s.vertices[i]
			left = min(left, v.x-v.width/2)
			right = max(right, v.x+v.width/2)
			height = max(height, v.height)
			label = max(label, v.label)
			for _, d := range v.down {
				widestLink = max(widestLink, math.Abs(s.vertices[d].x-v.x))
			}
		}
		// If the labels of the incoming links need more than the minimum gap, move the rank down.
		if label > 0 {
			top += max(0, label+labelMargin-minGap)
		}
		for _, i := range rank {
			s.vertices[i].rankTop = top
			s.vertices[i].rankHeight = height
		}
		bottom = top + height
		top = bottom + min(max(minGap, gapPerWidth*widestLink), maxGap)
	}
	for _, i := range slices.Concat(s.ranks...) {
		s.vertices[i].x -= left
	}
	return size{width: right - left, height: bottom}
}

// ports returns, for each chain, the x coordinate at which one of its ends meets its node. The links of a node are
// spread along its border, ordered so that they do not cross. The vertex function selects the end: it returns the k-th
// vertex of a chain, counted from that end.
func (s *layering) ports(chains [][]int, vertex func(chain []int, k int) int) []float64 {
	chainsAt := map[int][]int{} // by node
	for i, chain := range chains {
		if chain != nil {
			node := vertex(chain, 0)
			chainsAt[node] = append(chainsAt[node], i)
		}
	}
	nextX := func(i int) float64 { return s.vertices[vertex(chains[i], 1)].x }
	ports := make([]float64, len(chains))
	for node, list := range chainsAt {
		slices.SortStableFunc(list, func(a, b int) int { return cmp.Compare(nextX(a), nextX(b)) })
		v := &s.vertices[node]
		// The ports are centered on the node.
		const (
			maxStep       = 18  // between adjacent ports
			maxWidthShare = 0.7 // of the node's width, for all ports together
		)
		step := min(maxStep, maxWidthShare*v.width/float64(max(1, len(list)-1)))
		for k, i := range list {
			ports[i] = v.x + step*(float64(k)-float64(len(list)-1)/2)
		}
	}
	return ports
}
