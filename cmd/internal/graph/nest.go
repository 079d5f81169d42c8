package graph

import "math"

const (
	inset  = 12.0 // between a box and the boxes inside it
	boxGap = 10.0 // between adjacent boxes
)

// A proportion is the preferred shape of boxes that are packed into rows.
type proportion struct {
	aspect float64 // width divided by height
	weight float64 // how much the aspect matters, compared with wasted area
	tight  bool    // the rows of a layered layout are close together, to make the nodes larger in a given area
}

// compact is the proportion at the default size.
var compact = proportion{aspect: 1.5, weight: 0.3}

// A packer lays out nodes that contain other nodes.
type packer struct {
	*Graph
	measure      Measure
	outer, inner proportion // of the whole graph, and of the contents of a node
}

// nest returns the layout of a graph whose nodes are drawn inside their parents. It packs the boxes into rows no wider
// than maxRow. At every level of nesting, it prefers an aspect ratio of 1.5.
func (g *Graph) nest(measure Measure, maxRow float64) *Layout {
	return packer{Graph: g, measure: measure, outer: compact, inner: compact}.layout(maxRow)
}

// layout packs the children of each node into it, and the top-level nodes into rows no wider than maxRow.
func (g packer) layout(maxRow float64) *Layout {
	boxes := make([]Box, len(g.Nodes))
	inside := g.Inside()
	root := len(g.Nodes) // an imaginary parent of the top-level nodes
	whole := g.pack(boxes, inside, root, maxRow)
	for _, i := range inside[root] {
		makeAbsolute(boxes, inside, i, Box{})
	}
	return &Layout{Width: whole.width, Height: whole.height, Nodes: boxes}
}

// pack recursively arranges the children of parent in rows below its text, and returns the size of parent, which should
// not exceed the width maxRow. inside lists the children of each node. pack stores their positions in nodes, relative
// to their parent.
func (g packer) pack(nodes []Box, inside [][]int, parent int, maxRow float64) size {
	var text size
	padding := 0.0
	shape := g.outer
	if parent < len(g.Nodes) { // a real node, not the imaginary root
		text = g.Nodes[parent].extent(g.measure)
		padding = inset
		shape = g.inner
	}
	if inside[parent] == nil {
		return text
	}
	widest := 0.0
	for _, i := range inside[parent] {
		child := g.pack(nodes, inside, i, maxRow-2*padding)
		nodes[i].Width, nodes[i].Height = child.width, child.height
		widest = max(widest, child.width)
	}

	// Equal widths look tidier. Widen all plain boxes, and those containers that need little stretching.
	const maxStretch = 1.3
	var boxes []size
	for _, i := range inside[parent] {
		if inside[i] == nil || nodes[i].Width*maxStretch >= widest {
			nodes[i].Width = widest
		}
		boxes = append(boxes, size{width: nodes[i].Width, height: nodes[i].Height})
	}
	corners, contents := packRows(boxes, text.width-2*padding, maxRow-2*padding, shape)
	for k, i := range inside[parent] {
		nodes[i].X = padding + corners[k].X
		nodes[i].Y = text.height + corners[k].Y
	}
	return size{
		width:  max(contents.width, text.width-2*padding) + 2*padding,
		height: text.height + contents.height + padding,
	}
}

// makeAbsolute converts the positions of a node and its descendants from relative to absolute. The position of parent
// must already be absolute.
func makeAbsolute(nodes []Box, inside [][]int, node int, parent Box) {
	nodes[node].X += parent.X
	nodes[node].Y += parent.Y
	for _, i := range inside[node] {
		makeAbsolute(nodes, inside, i, nodes[node])
	}
}

// packRows arranges boxes in rows, and returns their top left corners and the overall size. The row width lies between
// minRow and maxRow, unless a box is wider. It tries ending the first row after each box, and picks the width that
// gives a small area and an aspect ratio close to shape.
func packRows(boxes []size, minRow, maxRow float64, shape proportion) (corners []Point, whole size) {
	corners = make([]Point, len(boxes))
	bestWidth := 0.0
	bestCost := math.Inf(1)
	width := 0.0
	for _, b := range boxes {
		width += b.width
		hasBest := !math.IsInf(bestCost, 1)
		if width > maxRow && hasBest { // the first width is tried even if it is too large
			break
		}
		all := fillRows(boxes, max(width, minRow), corners)
		all.width = max(all.width, minRow)
		// The cost is the area, plus a penalty that is the same for a shape twice too wide or twice too tall.
		distortion := math.Abs(math.Log(all.width / all.height / shape.aspect))
		cost := all.width * all.height * (1 + shape.weight*distortion)
		if cost < bestCost {
			bestWidth = max(width, minRow)
			bestCost = cost
		}
		width += boxGap
	}
	return corners, fillRows(boxes, bestWidth, corners)
}

// fillRows places boxes from left to right, starting a new row when one would exceed rowWidth. It stores their top left
// corners in corners and returns the overall size.
func fillRows(boxes []size, rowWidth float64, corners []Point) size {
	var x, y, rowHeight float64
	var whole size
	for i, b := range boxes {
		if x > 0 && x+b.width > rowWidth+1e-9 {
			x = 0
			y = y + rowHeight + boxGap
			rowHeight = 0
		}
		corners[i] = Point{X: x, Y: y}
		rowHeight = max(rowHeight, b.height)
		whole.width = max(whole.width, x+b.width)
		whole.height = y + rowHeight
		x += b.width + boxGap
	}
	return whole
}
