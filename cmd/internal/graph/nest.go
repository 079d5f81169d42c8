package graph

import "math"

// Space in a box of nodes.
const (
	inset  = 12.0
	boxGap = 10.0
)

// A proportion is the preferred shape of boxes that are packed into rows.
type proportion struct {
	aspect float64 // width divided by height
	weight float64 // how much the aspect matters, compared with wasted area
	tight  bool    // ranks are close together, to make the nodes larger in a given area
}

// compact is the proportion at the default size.
var compact = proportion{aspect: 1.5, weight: 0.3}

// A packer lays out nodes that contain other nodes.
type packer struct {
	*Graph
	measure      Measure
	outer, inner proportion // of the whole graph, and of the contents of a node
}

// nest lays out nested nodes in rows that are at most as wide as most.
func (g *Graph) nest(measure Measure, most float64) *Layout {
	return packer{Graph: g, measure: measure, outer: compact, inner: compact}.layout(most)
}

func (g packer) layout(most float64) *Layout {
	boxes := make([]Box, len(g.Nodes))
	inside := g.Inside()
	all := g.pack(boxes, inside, len(g.Nodes), most)
	for _, i := range inside[len(g.Nodes)] {
		shift(boxes, inside, i, Box{})
	}
	return &Layout{Width: all.width, Height: all.height, Nodes: boxes}
}

// pack lays out the children of a node in rows below its text, at positions relative to it, and returns its size. Most
// is the width not to exceed.
func (g packer) pack(nodes []Box, inside [][]int, parent int, most float64) size {
	own, edge := size{}, 0.0
	shape := g.outer
	if parent < len(g.Nodes) {
		own = g.Nodes[parent].extent(g.measure)
		edge = inset
		shape = g.inner
	}
	if inside[parent] == nil {
		return own
	}
	widest := 0.0
	for _, i := range inside[parent] {
		one := g.pack(nodes, inside, i, most-2*edge)
		nodes[i].Width, nodes[i].Height = one.width, one.height
		widest = max(widest, one.width)
	}
	var boxes []size
	for _, i := range inside[parent] {
		const alike = 1.3 // boxes become as wide as the widest if that is so much wider at most
		if inside[i] == nil || nodes[i].Width*alike >= widest {
			nodes[i].Width = widest
		}
		boxes = append(boxes, size{nodes[i].Width, nodes[i].Height})
	}
	corners, all := rows(boxes, own.width-2*edge, most-2*edge, shape)
	for k, i := range inside[parent] {
		nodes[i].X, nodes[i].Y = edge+corners[k].X, own.height+corners[k].Y
	}
	return size{max(all.width, own.width-2*edge) + 2*edge, own.height + all.height + edge}
}

// shift moves a node with all that stands in it.
func shift(nodes []Box, inside [][]int, node int, by Box) {
	nodes[node].X, nodes[node].Y = nodes[node].X+by.X, nodes[node].Y+by.Y
	for _, i := range inside[node] {
		shift(nodes, inside, i, nodes[node])
	}
}

// rows packs boxes into rows whose width lies between least and most, unless a box is wider. It tries ending the first
// row after each box, and keeps the width with the least area at a good aspect ratio.
func rows(boxes []size, least, most float64, shape proportion) (corners []Point, whole size) {
	corners = make([]Point, len(boxes))
	room, cost, width := 0.0, math.Inf(1), 0.0
	for _, b := range boxes {
		if width += b.width; width > most && !math.IsInf(cost, 1) {
			break
		}
		all := fill(boxes, max(width, least), corners)
		all.width = max(all.width, least)
		misshapen := math.Abs(math.Log(all.width / all.height / shape.aspect))
		if c := all.width * all.height * (1 + shape.weight*misshapen); c < cost {
			room, cost = max(width, least), c
		}
		width += boxGap
	}
	return corners, fill(boxes, room, corners)
}

// fill puts boxes into rows of a width and gives the size of all.
func fill(boxes []size, room float64, corners []Point) size {
	x, y, height, all := 0.0, 0.0, 0.0, size{}
	for i, b := range boxes {
		if x > 0 && x+b.width > room+1e-9 {
			x, y, height = 0, y+height+boxGap, 0
		}
		corners[i] = Point{x, y}
		height = max(height, b.height)
		all.width, all.height = max(all.width, x+b.width), y+height
		x += b.width + boxGap
	}
	return all
}
