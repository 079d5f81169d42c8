package graph

import (
	"cmp"
	"math"
	"slices"

	"nines/cmd/internal/words/lists"
)

const (
	inset  = 12.0 // between a box and the boxes inside it
	boxGap = 10.0 // between adjacent boxes
)

// A proportion is the preferred shape of boxes that are packed into rows.
type proportion struct {
	aspect float64 // width divided by height
	weight float64 // how much the aspect matters, compared with wasted area
	tight  bool    // for layered layouts only: use small gaps between the ranks, which leaves more room for the nodes
}

// compact is the proportion at the default size.
var compact = proportion{aspect: 1.5, weight: 0.3}

// A packer lays out nodes that contain other nodes.
type packer struct {
	*Graph
	measure      Measure
	outer, inner proportion // of the whole graph, and of the contents of a node

	children [][]int // the result of Graph.Inside
	boxes    []Box   // the result so far, by node
}

// nest returns the layout of a graph whose nodes are drawn inside their parents. It packs the boxes into rows no wider
// than maxRow. At every level of nesting, it prefers an aspect ratio of 1.5.
func (g *Graph) nest(measure Measure, maxRow float64) *Layout {
	return packer{Graph: g, measure: measure, outer: compact, inner: compact}.layout(maxRow)
}

// layout packs the children of each node into it, and the top-level nodes into rows no wider than maxRow.
func (p packer) layout(maxRow float64) *Layout {
	p.boxes = make([]Box, len(p.Nodes))
	p.children = p.Inside()
	root := len(p.Nodes) // an imaginary parent of the top-level nodes
	whole := p.pack(root, maxRow)
	for _, i := range p.children[root] {
		p.makeAbsolute(i, Box{})
	}
	headings := map[int]Box{}
	for i, box := range p.boxes {
		if p.children[i] != nil {
			box.Height = p.Nodes[i].extent(p.measure).height
			headings[i] = box
		}
	}
	return &Layout{Width: whole.width, Height: whole.height, Nodes: p.boxes, headings: headings}
}

// pack recursively arranges the children of parent in rows below its text, and stores their boxes with positions
// relative to parent. It returns the size of parent, and tries to keep it within the width maxRow.
func (p packer) pack(parent int, maxRow float64) size {
	var text size
	padding := 0.0
	shape := p.outer
	if parent < len(p.Nodes) { // a real node, not the imaginary root
		text = p.Nodes[parent].extent(p.measure)
		padding = inset
		shape = p.inner
	}
	children := p.children[parent]
	if children == nil {
		return text
	}
	minInside := text.width - 2*padding
	maxInside := maxRow - 2*padding
	for _, i := range children {
		child := p.pack(i, maxInside)
		p.boxes[i].Width, p.boxes[i].Height = child.width, child.height
	}
	p.equalizeWidths(children)

	var sizes []size
	for _, i := range children {
		sizes = append(sizes, size{width: p.boxes[i].Width, height: p.boxes[i].Height})
	}
	corners, contents := packRows(sizes, minInside, maxInside, shape)
	for k, i := range children {
		p.boxes[i].X = padding + corners[k].X + max(0, minInside-contents.width)/2
		p.boxes[i].Y = text.height + corners[k].Y
	}
	return size{
		width:  max(contents.width, minInside) + 2*padding,
		height: text.height + contents.height + padding,
	}
}

// equalizeWidths stretches the plain boxes among some siblings to the widest of them, because equal widths look tidier.
// No box grows to more than twice its width.
func (p packer) equalizeWidths(siblings []int) {
	const maxStretch = 2
	plain := lists.Filter(siblings, func(i int) bool { return p.children[i] == nil })
	slices.SortFunc(plain, func(i, j int) int { return cmp.Compare(p.boxes[j].Width, p.boxes[i].Width) })
	for k := 1; k < len(plain); k++ {
		if box, wider := &p.boxes[plain[k]], p.boxes[plain[k-1]]; box.Width*maxStretch >= wider.Width {
			box.Width = wider.Width
		}
	}
}

// makeAbsolute converts the positions of a node and its descendants from relative to absolute. The position of parent
// must already be absolute.
func (p packer) makeAbsolute(node int, parent Box) {
	p.boxes[node].X += parent.X
	p.boxes[node].Y += parent.Y
	for _, i := range p.children[node] {
		p.makeAbsolute(i, p.boxes[node])
	}
}

// packRows arranges boxes in rows, and returns their top left corners and the overall size. It chooses the row width
// with the lowest shape.cost. That width lies between minRow and maxRow, unless a box is wider.
func packRows(boxes []size, minRow, maxRow float64, shape proportion) (corners []Point, whole size) {
	corners = make([]Point, len(boxes))
	bestWidth := 0.0
	bestCost := math.Inf(1)
	// Try the widths that fit exactly one box into the first row, then two boxes, and so on.
	firstRow := 0.0
	for _, b := range boxes {
		firstRow += b.width
		hasBest := !math.IsInf(bestCost, 1)
		if firstRow > maxRow && hasBest { // the first width is tried even if it is too large
			break
		}
		rowWidth := max(firstRow, minRow)
		all := fillRows(boxes, rowWidth, corners)
		all.width = max(all.width, minRow)
		if cost := shape.cost(all); cost < bestCost {
			bestWidth = rowWidth
			bestCost = cost
		}
		firstRow += boxGap
	}
	return corners, fillRows(boxes, bestWidth, corners)
}

// cost rates an arrangement of size s, where lower is better. It is the area, plus a penalty for missing the aspect
// ratio. The penalty is the same for a shape that is twice too wide and for one that is twice too tall.
func (shape proportion) cost(s size) float64 {
	distortion := math.Abs(math.Log(s.width / s.height / shape.aspect))
	return s.width * s.height * (1 + shape.weight*distortion)
}

// fillRows places boxes from left to right, starting a new row when one would exceed rowWidth. It stores their top left
// corners in corners and returns the overall size.
func fillRows(boxes []size, rowWidth float64, corners []Point) size {
	const slack = 1e-9 // for rounding errors
	var x, y, rowHeight float64
	var whole size
	for i, b := range boxes {
		if i > 0 { // Beside a tall box, there may be room below the previous one.
			below := Point{X: corners[i-1].X, Y: corners[i-1].Y + boxes[i-1].height + boxGap}
			if below.Y+b.height <= y+rowHeight+slack && below.X+b.width+boxGap <= x+slack {
				corners[i] = below
				continue
			}
		}
		if x > 0 && x+b.width > rowWidth+slack {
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
