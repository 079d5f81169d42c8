package graph

import (
	"cmp"
	"math"
	"slices"

	"nines/cmd/internal/lists"
)

// The layered layout of Sugiyama, Tagawa and Toda ("Methods for visual
// understanding of hierarchical system structures", 1981): reverse links so that
// there is no cycle, give ranks, order the ranks so that few links cross
// (crossings.go), and place what is in them so that links are straight
// (coordinates.go). Each connected component is laid out by itself, and all are
// put into rows.

// size of a node.
type size struct{ width, height float64 }

// link leads from one node to another, which it stands above, and takes room
// for a label.
type link struct {
	from, to int
	label    float64
}

// Space between things.
const (
	nodeGap      = 22.0 // nodes of a rank
	edgeGap      = 14.0 // links that pass through a rank
	minRankGap   = 44.0 // ranks
	maxRankGap   = 120.0
	tightRankGap = 36.0
	labelMargin  = 24.0 // a label
)

// A vertex is a node, or the place where a link passes through a rank.
type vertex struct {
	size
	node      bool
	x         float64 // of its centre
	top, tall float64 // of its rank, which may be taller than it
	label     float64 // the most room that labels of links to it take
	place     int     // in its rank
	up, down  []int   // vertices linked from above, and to below
}

// A layering is a layout in the making.
type layering struct {
	vertices []vertex // the first are the nodes
	ranks    [][]int  // of the component at hand, from the top
}

// maxVertices is how many nodes, and places where links pass through a rank,
// are laid out within some seconds.
const maxVertices = 500_000

// layered lays out nodes, or gives nil if there are too many. Links from a node
// to itself are left out.
func layered(nodes []size, links []link, shape proportion) *Layout {
	if len(nodes) > maxVertices {
		return nil
	}
	l := &Layout{}
	var rank []int // of the vertices
	links, l.Reversed, rank = ranked(len(nodes), links)
	s := &layering{vertices: lists.Map(nodes, func(n size) vertex { return vertex{size: n, node: true} })}
	chains := make([][]int, len(links)) // the vertices that each link passes
	for i, k := range links {
		if k.from == k.to {
			continue
		}
		chains[i] = []int{k.from}
		if len(s.vertices)+rank[k.to]-rank[k.from] > maxVertices {
			return nil
		}
		for r := rank[k.from] + 1; r < rank[k.to]; r++ {
			chains[i] = append(chains[i], len(s.vertices))
			s.vertices, rank = append(s.vertices, vertex{}), append(rank, r)
		}
		chains[i] = append(chains[i], k.to)
		for j, below := range chains[i][1:] {
			above := chains[i][j]
			s.vertices[above].down = append(s.vertices[above].down, below)
			s.vertices[below].up = append(s.vertices[below].up, above)
		}
		s.vertices[k.to].label = max(s.vertices[k.to].label, k.label)
	}

	components := s.components(len(nodes), rank)
	frames := make([]size, len(components))
	for i, ranks := range components {
		s.ranks = ranks
		s.reduceCrossings()
		s.assignCoordinates()
		frame := s.assignHeights(shape.tight)
		frames[i] = size{frame.width + 2*nodeGap - boxGap, frame.height + nodeGap}
	}
	corners, whole := rows(frames, 0, math.Inf(1), shape)
	l.Width, l.Height = max(whole.width-2*nodeGap+boxGap, 0), max(whole.height-nodeGap, 0)
	for i, ranks := range components {
		for _, v := range slices.Concat(ranks...) {
			v := &s.vertices[v]
			v.x, v.top = v.x+corners[i].X, v.top+corners[i].Y
		}
	}

	for _, v := range s.vertices[:len(nodes)] {
		l.Nodes = append(l.Nodes, Box{v.x - v.width/2, v.top + (v.tall-v.height)/2, v.width, v.height})
	}
	leave := s.ports(chains, func(chain []int, k int) int { return chain[k] })
	arrive := s.ports(chains, func(chain []int, k int) int { return chain[len(chain)-1-k] })
	for i, chain := range chains {
		var path []Point
		for k, j := range chain {
			v := &s.vertices[j]
			switch bottom, margin := v.top+v.tall, (v.tall-v.height)/2; k {
			case 0:
				path = append(path, Point{leave[i], bottom - margin}, Point{leave[i], bottom})
			case len(chain) - 1:
				path = append(path, Point{arrive[i], v.top}, Point{arrive[i], v.top + margin})
			default:
				path = append(path, Point{v.x, v.top}, Point{v.x, bottom})
			}
		}
		l.Edges = append(l.Edges, path)
	}
	return l
}

// ranked reverses links so that there is no cycle: those that lead back to a node
// on the way to which they were found. The rank of a node is the length of the
// longest way to it; those that nothing leads to stand right above what they need.
func ranked(nodes int, links []link) (down []link, reversed []bool, ranks []int) {
	d := depthFirst{links: slices.Clone(links), out: make([][]int, nodes), seen: make([]bool, nodes), open: make([]bool, nodes), reversed: make([]bool, len(links))}
	for i, l := range links {
		d.out[l.from] = append(d.out[l.from], i)
	}
	for node := range nodes {
		d.visit(node)
	}
	below, needed := make([][]int, nodes), make([]bool, nodes)
	for _, l := range d.links {
		if l.from != l.to {
			below[l.from] = append(below[l.from], l.to)
			needed[l.to] = true
		}
	}
	ranks = make([]int, nodes)
	for _, node := range slices.Backward(d.done) {
		for _, b := range below[node] {
			ranks[b] = max(ranks[b], ranks[node]+1)
		}
	}
	for node, list := range below {
		if !needed[node] && len(list) > 0 {
			nearest := math.MaxInt
			for _, b := range list {
				nearest = min(nearest, ranks[b])
			}
			ranks[node] = nearest - 1
		}
	}
	return d.links, d.reversed, ranks
}

// A depthFirst search looks for cycles.
type depthFirst struct {
	links      []link
	out        [][]int // links from each node
	seen, open []bool  // nodes, and those on the way to the one at hand
	reversed   []bool
	done       []int // nodes, each after all that its links lead to
}

func (d *depthFirst) visit(node int) {
	if d.seen[node] {
		return
	}
	d.seen[node], d.open[node] = true, true
	for _, i := range d.out[node] {
		l := &d.links[i]
		if d.open[l.to] && l.to != node {
			l.from, l.to, d.reversed[i] = l.to, l.from, true
		} else {
			d.visit(l.to)
		}
	}
	d.open[node] = false
	d.done = append(d.done, node)
}

// components lists the ranks of each connected component, in the order of their
// first nodes. What is in a rank is in the order in which it is met on the way
// down from the top.
func (s *layering) components(nodes int, rank []int) [][][]int {
	var list [][][]int
	component := make([]int, len(s.vertices)) // from 1
	for root := range nodes {
		if component[root] > 0 {
			continue
		}
		list = append(list, nil)
		component[root] = len(list)
		for stack := []int{root}; len(stack) > 0; {
			v := &s.vertices[stack[len(stack)-1]]
			stack = stack[:len(stack)-1]
			for _, near := range slices.Concat(v.up, v.down) {
				if component[near] == 0 {
					component[near] = len(list)
					stack = append(stack, near)
				}
			}
		}
	}
	met := make([]bool, len(s.vertices))
	for root := range nodes {
		if len(s.vertices[root].up) > 0 {
			continue
		}
		for stack := []int{root}; len(stack) > 0; {
			v := stack[len(stack)-1]
			stack = stack[:len(stack)-1]
			if met[v] {
				continue
			}
			met[v] = true
			ranks := &list[component[v]-1]
			for len(*ranks) <= rank[v] {
				*ranks = append(*ranks, nil)
			}
			(*ranks)[rank[v]] = append((*ranks)[rank[v]], v)
			for _, below := range slices.Backward(s.vertices[v].down) {
				stack = append(stack, below)
			}
		}
	}
	return list
}

// assignHeights returns the ranks their tops and heights; those with long sideways
// links between them are further apart. It returns the size of the component, and
// moves that to the left edge.
func (s *layering) assignHeights(tight bool) size {
	leastGap, mostGap := minRankGap, maxRankGap
	if tight {
		leastGap, mostGap = tightRankGap, tightRankGap
	}
	left, right, y, total := math.Inf(1), math.Inf(-1), 0.0, 0.0
	for _, rank := range s.ranks {
		height, farthest, label := 0.0, 0.0, 0.0
		for _, i := range rank {
			v := &s.vertices[i]
			left, right = min(left, v.x-v.width/2), max(right, v.x+v.width/2)
			height, label = max(height, v.height), max(label, v.label)
			for _, d := range v.down {
				farthest = max(farthest, math.Abs(s.vertices[d].x-v.x))
			}
		}
		if label > 0 {
			y += max(0, label+labelMargin-leastGap)
		}
		for _, i := range rank {
			s.vertices[i].top, s.vertices[i].tall = y, height
		}
		total = y + height
		y = total + min(max(leastGap, 0.22*farthest), mostGap)
	}
	for _, i := range slices.Concat(s.ranks...) {
		s.vertices[i].x -= left
	}
	return size{right - left, total}
}

// ports spreads the ends of links along the edges of nodes, in the order in which
// they lead away. Vertex k of a chain is counted from that end.
func (s *layering) ports(chains [][]int, vertex func(chain []int, k int) int) []float64 {
	ports, links := make([]float64, len(chains)), map[int][]int{}
	for i, chain := range chains {
		if chain != nil {
			links[vertex(chain, 0)] = append(links[vertex(chain, 0)], i)
		}
	}
	next := func(i int) float64 { return s.vertices[vertex(chains[i], 1)].x }
	for node, list := range links {
		slices.SortStableFunc(list, func(a, b int) int { return cmp.Compare(next(a), next(b)) })
		v := &s.vertices[node]
		step := min(18, 0.7*v.width/float64(max(1, len(list)-1)))
		for k, i := range list {
			ports[i] = v.x + step*(float64(k)-float64(len(list)-1)/2)
		}
	}
	return ports
}
