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
	label    size // zero if it has none
}

// A style holds the choices for a layered layout.
type style struct {
	proportion
	across     bool    // the layout will be transposed, so labels lie along their links
	blocks     bool    // the graph consists of series and parallel connections
	labelRanks bool    // every other rank is reserved for labels
	maxRank    float64 // nodes move down from a rank that is wider than this; 0 for no limit
	limit      size    // if set, a layout that cannot be this small is not worth completing
	readable   size    // the largest layout that is readable at a requested size; zero without one
}

// A role says where in its frame a vertex belongs. The roles are in order from left to right.
type role int8

const (
	leftBorder role = iota - 2
	heading
	content
	rightBorder
)

const (
	nodeGap      = 16.0 // between the nodes of a rank
	edgeGap      = 10.0 // beside a link that passes through a rank
	minRankGap   = 44.0 // between ranks
	maxRankGap   = 120.0
	tightRankGap = 28.0 // between the ranks of a tight layout
	arrowLength  = 6.0
)

// A vertex is a node, or a dummy at the point where a link passes through a rank.
type vertex struct {
	size
	parent              int // the frame around it, or noParent
	role                role
	isNode              bool    // false for a dummy
	x                   float64 // center
	rankTop, rankHeight float64 // the rank may be taller than the vertex
	labelLength         float64 // longest label of an incoming link
	lead                float64 // how far before its rank the links become straight
	barycenter          float64 // see sortByBarycenter
	position            int     // index within the rank
	above, below        []int   // linked vertices in the ranks above and below
}

// A layering holds the state of a layered layout while it is being computed.
type layering struct {
	style
	frames   map[int]*frame // by node
	vertices []vertex       // the nodes, followed by the dummies
	rankOf   []int          // the rank of each vertex
	ranks    [][]int        // the vertices of the current connected component, by rank from the top
	scratch  []float64      // reused by align
}

// maxVertices limits the number of nodes and dummies to what can be laid out in a few seconds.
const maxVertices = 500_000

// layered returns a top-to-bottom layout of nodes with the given sizes, or nil if the graph is too large. A link from
// a node to itself gets no path. parents has the frame of each node. The box of a frame is only its heading.
func layered(nodes []size, parents []int, links []link, st style) *Layout {
	if len(nodes) > maxVertices {
		return nil
	}
	links, reversed, rank := assignRanks(len(nodes), links, rankFiller(nodes, parents, st.maxRank))
	s := &layering{rankOf: rank, style: st, vertices: make([]vertex, 0, len(nodes)+len(links))}
	for i, n := range nodes {
		s.vertices = append(s.vertices, vertex{size: n, isNode: true, parent: parents[i]})
		if st.labelRanks {
			s.rankOf[i] *= 2
		}
	}
	s.addFrames()
	chains := make([][]int, len(links))
	for i, l := range links {
		if l.from == l.to {
			continue
		}
		if len(s.vertices)+s.rankOf[l.to]-s.rankOf[l.from] > maxVertices { // its dummies would exceed the limit
			return nil
		}
		chains[i] = s.addChain(l)
	}

	components := s.components(len(nodes))
	if st.limit.width > 0 && slices.ContainsFunc(components, s.exceedsLimit) {
		return nil
	}
	whole := s.placeComponents(components)
	l := &Layout{Width: whole.width, Height: whole.height, Edges: s.paths(chains), Reversed: reversed}
	for _, v := range s.vertices[:len(nodes)] {
		top := v.rankTop + (v.rankHeight-v.height)/2
		l.Nodes = append(l.Nodes, Box{X: v.x - v.width/2, Y: top, Width: v.width, Height: v.height})
	}
	return l
}

// exceedsLimit reports whether some ranks are larger than s.limit even with the smallest gaps.
func (s *layering) exceedsLimit(ranks [][]int) bool {
	height := -tightRankGap
	for _, rank := range ranks {
		width := -nodeGap
		for _, i := range rank {
			width += minDistance(&s.vertices[i], &s.vertices[i])
		}
		height += s.measureRank(rank).height + tightRankGap
		if width > s.limit.width || height > s.limit.height {
			return true
		}
	}
	return false
}

// addChain adds a dummy for each rank that l passes through, and links each vertex along l to the next. It returns the
// chain of these vertices, from l.from to l.to.
func (s *layering) addChain(l link) []int {
	chain := []int{l.from}
	for r := s.rankOf[l.from] + 1; r < s.rankOf[l.to]; r++ {
		chain = append(chain, s.addVertex(vertex{parent: s.frameOfDummy(l, r)}, r))
	}
	if s.labelRanks {
		s.vertices[chain[len(chain)-1]].size = l.label
	}
	chain = append(chain, l.to)
	if !s.labelRanks {
		labeled := &s.vertices[l.to]
		if s.blocks { // a branch has its label at its start
			labeled = &s.vertices[chain[1]]
		}
		labeled.labelLength = max(labeled.labelLength, l.label.height)
	}
	s.connect(chain)
	return chain
}

func (s *layering) addVertex(v vertex, rank int) int {
	s.vertices = append(s.vertices, v)
	s.rankOf = append(s.rankOf, rank)
	return len(s.vertices) - 1
}

// connect links each vertex of a chain to the next.
func (s *layering) connect(chain []int) {
	for j := 1; j < len(chain); j++ {
		above, below := chain[j-1], chain[j]
		s.vertices[above].below = append(s.vertices[above].below, below)
		s.vertices[below].above = append(s.vertices[below].above, above)
	}
}

// placeComponents lays out each connected component and packs the components into rows, aiming for the aspect ratio in
// the style. components lists the vertices by component and then by rank. It sets the final coordinates of all vertices
// and returns the overall size.
func (s *layering) placeComponents(components [][][]int) size {
	// The components of a row should be 2*nodeGap apart. packRows leaves only boxGap between frames, so each frame gets
	// the difference as a margin on its right. It also gets a margin of nodeGap at the bottom.
	frames := make([]size, len(components))
	for i, ranks := range components {
		s.ranks = ranks
		if s.blocks {
			s.alignSeries()
		} else {
			s.reduceCrossings()
			s.assignCoordinates()
		}
		frame := s.assignHeights()
		frames[i] = size{width: frame.width + 2*nodeGap - boxGap, height: frame.height + nodeGap}
	}
	const minRowWidth = 0
	corners, whole := packRows(frames, minRowWidth, math.Inf(1), s.proportion)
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
	starts := make([]chainEnd, 0, len(chains))
	ends := make([]chainEnd, 0, len(chains))
	for i, chain := range chains {
		if chain != nil {
			last := len(chain) - 1
			starts = append(starts, chainEnd{chain: i, node: chain[0], next: chain[1]})
			ends = append(ends, chainEnd{chain: i, node: chain[last], next: chain[last-1]})
		}
	}
	startX := s.ports(starts, len(chains))
	endX := s.ports(ends, len(chains))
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
				path = append(path, Point{X: endX[i], Y: top - v.lead}, Point{X: endX[i], Y: top + margin})
			default:
				path = append(path, Point{X: v.x, Y: top - v.lead}, Point{X: v.x, Y: bottom})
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
// Any other node goes to the rank that fill returns, which may be further down.
func assignRanks(nodes int, links []link, fill filler) (acyclic []link, reversed []bool, ranks []int) {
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
	return d.links, d.reversed, longestPathRanks(d.links, d.postorder, fill)
}

// A filler puts a node into the first rank from top that has room for it, and returns that rank.
type filler func(node, top int) int

// rankFiller returns a filler for ranks of about the width maxRank, or of any width for 0. Each frame has its own part
// of that width, so equal frames get equal ranks.
func rankFiller(nodes []size, parents []int, maxRank float64) filler {
	const minPart = 0.3
	total := 0.0
	inFrame := map[int]float64{}
	for i, n := range nodes {
		total += n.width
		inFrame[parents[i]] += n.width
	}
	type row struct{ frame, rank int }
	filled := map[row]float64{}
	return func(node, top int) int {
		r := row{frame: parents[node], rank: top}
		room := maxRank * max(minPart, inFrame[r.frame]/total)
		for room > 0 && filled[r] > 0 && filled[r]+nodes[node].width > room {
			r.rank++
		}
		filled[r] += nodes[node].width + nodeGap
		return r.rank
	}
}

// longestPathRanks returns the rank of each node, as assignRanks describes it. The links must have no cycles, apart
// from links from a node to itself. postorder lists every node after all its successors.
func longestPathRanks(links []link, postorder []int, fill filler) []int {
	below := make([][]int, len(postorder))
	hasIncoming := make([]bool, len(postorder))
	for _, l := range links {
		if l.from != l.to {
			below[l.from] = append(below[l.from], l.to)
			hasIncoming[l.to] = true
		}
	}
	ranks := make([]int, len(postorder))
	// Reverse postorder is a topological order, so a node's rank is final before its successors are ranked.
	// Nodes without successors go last, because they can move down without pushing others.
	order := slices.Clone(postorder)
	slices.Reverse(order)
	slices.SortStableFunc(order, func(a, b int) int { return min(len(below[b]), 1) - min(len(below[a]), 1) })
	for _, node := range order {
		if hasIncoming[node] {
			ranks[node] = fill(node, ranks[node])
		}
		for _, b := range below[node] {
			ranks[b] = max(ranks[b], ranks[node]+1)
		}
	}
	// Move each node without incoming links down, to one rank above the topmost node that it links to.
	for node, successors := range below {
		if !hasIncoming[node] && len(successors) > 0 {
			topmost := math.MaxInt
			for _, b := range successors {
				topmost = min(topmost, ranks[b])
			}
			ranks[node] = topmost - 1
		}
	}
	return ranks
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
// first node. Within a rank, the vertices are in depth-first order from the top. nodes is the number of vertices that
// are not dummies.
func (s *layering) components(nodes int) [][][]int {
	component, count := s.numberComponents(nodes)
	list := make([][][]int, count)

	// Fill the ranks, searching down from each node that has no incoming link.
	seen := make([]bool, len(s.vertices))
	for root := range s.vertices {
		if len(s.vertices[root].above) > 0 {
			continue
		}
		for stack := []int{root}; len(stack) > 0; {
			v := stack[len(stack)-1]
			stack = stack[:len(stack)-1]
			if seen[v] {
				continue
			}
			seen[v] = true
			list[component[v]] = appendToRank(list[component[v]], s.rankOf[v], v)
			// Push in reverse, so that the first successor is visited first.
			for _, below := range slices.Backward(s.vertices[v].below) {
				stack = append(stack, below)
			}
		}
	}
	return list
}

// appendToRank appends vertex v to ranks[r], and returns ranks. It first adds empty ranks if there are too few.
func appendToRank(ranks [][]int, r, v int) [][]int {
	for len(ranks) <= r {
		ranks = append(ranks, nil)
	}
	ranks[r] = append(ranks[r], v)
	return ranks
}

// numberComponents numbers the connected components from 0, in the order of their first node. It returns the number of
// each vertex's component, and how many components there are. nodes is the number of vertices that are not dummies.
func (s *layering) numberComponents(nodes int) (component []int, count int) {
	component = make([]int, len(s.vertices))
	reached := make([]bool, len(s.vertices))
	framed := map[int][]int{} // connects each frame with its contents
	for i, v := range s.vertices {
		if v.parent != noParent {
			framed[i] = append(framed[i], v.parent)
			framed[v.parent] = append(framed[v.parent], i)
		}
	}
	for root := range nodes {
		if reached[root] {
			continue
		}
		reached[root] = true
		for stack := []int{root}; len(stack) > 0; {
			i := stack[len(stack)-1]
			stack = stack[:len(stack)-1]
			component[i] = count
			for _, neighbor := range slices.Concat(s.vertices[i].above, s.vertices[i].below, framed[i]) {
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
// and returns its size. Ranks with long sideways links between them get a larger gap.
func (s *layering) assignHeights() size {
	gapPerWidth := 0.22 // gap between ranks, relative to the widest link between them
	minGap, maxGap := minRankGap, maxRankGap
	if s.tight || s.blocks {
		minGap, maxGap = tightRankGap, 2*tightRankGap
		gapPerWidth = 0.14
	}
	if s.labelRanks {
		minGap, maxGap = 0.7*minGap, 0.7*maxGap
	}
	left, right := math.Inf(1), math.Inf(-1)
	var top, bottom float64 // of the current rank
	for _, rank := range s.ranks {
		needs := s.measureRank(rank)
		begin, end := s.framesAt(rank)
		// Links run straight through the borders of frames and through their labels.
		lead := framePadding * float64(begin)
		if needs.longestLabel > 0 {
			lead = max(lead, arrowLength) + 1 + needs.longestLabel
			top -= minGap / 4
		}
		top += lead
		for _, i := range rank {
			v := &s.vertices[i]
			v.rankTop = top
			v.lead = lead
			v.rankHeight = needs.height
			left = min(left, v.x-v.width/2)
			right = max(right, v.x+v.width/2)
		}
		bottom = top + needs.height + framePadding*float64(end)
		top = bottom + min(max(minGap, gapPerWidth*needs.widestLink), maxGap)
	}
	for _, i := range slices.Concat(s.ranks...) {
		s.vertices[i].x -= left
	}
	return size{width: right - left, height: bottom}
}

// rankNeeds holds the sizes that determine how much height a rank takes up.
type rankNeeds struct {
	height       float64 // of the tallest vertex
	longestLabel float64 // of the links from the rank above
	widestLink   float64 // the largest horizontal distance that a link to the rank below covers
}

// measureRank returns the sizes of a rank whose x coordinates have been assigned.
func (s *layering) measureRank(rank []int) rankNeeds {
	var needs rankNeeds
	for _, i := range rank {
		v := &s.vertices[i]
		needs.height = max(needs.height, v.height)
		needs.longestLabel = max(needs.longestLabel, v.labelLength)
		for _, b := range v.below {
			needs.widestLink = max(needs.widestLink, math.Abs(s.vertices[b].x-v.x))
		}
	}
	return needs
}

// A chainEnd is the first or the last vertex of a chain.
type chainEnd struct {
	chain int // the index of the chain
	node  int // the vertex at this end
	next  int // the vertex next to it in the chain
}

// ports returns the x coordinate at which each of the given ends meets its node. The result is indexed by chain. The
// ends at one node are spread along its border, centered on the node and ordered so that they do not cross.
func (s *layering) ports(ends []chainEnd, chainCount int) []float64 {
	const (
		maxStep       = 40  // between adjacent ports
		maxWidthShare = 0.8 // of the node's width, for all ports together
	)
	endsAt := map[int][]chainEnd{} // by node
	for _, end := range ends {
		endsAt[end.node] = append(endsAt[end.node], end)
	}
	byNextX := func(a, b chainEnd) int { return cmp.Compare(s.vertices[a.next].x, s.vertices[b.next].x) }
	ports := make([]float64, chainCount)
	for node, list := range endsAt {
		slices.SortStableFunc(list, byNextX)
		v := &s.vertices[node]
		step := min(maxStep, maxWidthShare*v.width/float64(max(1, len(list)-1)))
		if v.width <= dotSize {
			step = 0
		}
		middle := float64(len(list)-1) / 2 // the index of a port that would lie at the center of the node
		for k, end := range list {
			ports[end.chain] = v.x + step*(float64(k)-middle)
		}
	}
	return ports
}
