package graph

import (
	"errors"
	"math"
)

// Letters and boxes of nodes: the name, and below it the lines.
const (
	NameSize = 13.0 // of the letters
	LineSize = 10.5
	Lead     = 1.35 // from line to line, in sizes of letters
	PadX     = 12.0
	PadY     = 8.0
	minWidth = 86.0
	maxWidth = 260.0
)

// A Measure is the width of a text in letters of some size.
type Measure func(text string, size float64, bold bool) float64

// A Point of the plane, y downwards.
type Point struct {
	X float64 `json:"x"`
	Y float64 `json:"y"`
}

// A Box is the place of a node, by its top left corner.
type Box struct {
	X      float64 `json:"x"`
	Y      float64 `json:"y"`
	Width  float64 `json:"width"`
	Height float64 `json:"height"`
}

// A Layout says where everything is.
type Layout struct {
	Width, Height float64
	Nodes         []Box
	Edges         [][]Point // from the bottom of the node that needs to the top of the one that is needed: straight through ranks, curved between them; nil: not drawn
	Reversed      []bool    // edges that lead up, on a cycle: they end at the bottom of the upper node
	Across        bool      // the ranks run from left to right, not from top to bottom
}

// ErrLarge says that a graph has too many nodes and edges to be laid out.
var ErrLarge = errors.New("the graph is too large to draw")

// extent of a node with its texts.
func (n *Node) extent(measure Measure) size {
	if n.Kind == Junction && n.Name == "" {
		return size{6, 6}
	}
	width := measure(n.Name, NameSize, true)
	for _, l := range n.Lines {
		width = max(width, measure(l, LineSize, false))
	}
	height := 2*PadY + NameSize*1.1 + float64(len(n.Lines))*LineSize*Lead
	least := minWidth
	if n.Kind == Junction {
		least = 0
	}
	return size{min(max(width+2*PadX, least), maxWidth), height}
}

// Place lays the graph out.
func (g *Graph) Place(measure Measure) (*Layout, error) {
	if g.Nested {
		return g.nest(measure, math.Inf(1)), nil
	}
	return g.placeLayers(measure, g.Sideways, compact)
}

// placeLayers lays the graph out in ranks, from top to bottom or across.
func (g *Graph) placeLayers(measure Measure, across bool, shape proportion) (*Layout, error) {
	var nodes []size
	for i := range g.Nodes {
		s := g.Nodes[i].extent(measure)
		if across {
			s.width, s.height = s.height, s.width
		}
		nodes = append(nodes, s)
	}
	var links []link
	for _, e := range g.Edges {
		l := link{from: e.From, to: e.To}
		if e.Label != "" && across {
			l.label = measure(e.Label, LineSize, false)
		}
		links = append(links, l)
	}
	l := layered(nodes, links, shape)
	if l == nil {
		return nil, ErrLarge
	}
	l.Across = across
	if across {
		l.Width, l.Height = l.Height, l.Width
		for i, b := range l.Nodes {
			l.Nodes[i] = Box{b.Y, b.X, b.Height, b.Width}
		}
		for _, path := range l.Edges {
			for i, p := range path {
				path[i] = Point{p.Y, p.X}
			}
		}
	}
	return l, nil
}
