package graph

import (
	"errors"
	"math"

	"nines/cmd/internal/words/lists"
)

// Dimensions of a node's box, which holds the name and, below it, the lines of details.
const (
	NameSize = 13.0 // font size of the name
	NameLead = 1.1  // distance between the lines of the name, as a multiple of its font size
	LineSize = 10.5 // font size of the details
	Lead     = 1.35 // distance between lines, as a multiple of the font size
	PadX     = 10.0 // padding around the text
	PadY     = 8.0
	dotSize  = 6.0 // of a junction without a label
	minWidth = 70.0
	MaxWidth = 340.0
)

// A Measure returns the width of a text in the given font size and weight.
type Measure func(text string, size float64, bold bool) float64

// nameWidth returns the width of a node's name, which is bold.
func (m Measure) nameWidth(name string) float64 { return m(name, NameSize, true) }

// detailWidth returns the width of a line of details or of an edge's label, which are not bold.
func (m Measure) detailWidth(text string) float64 { return m(text, LineSize, false) }

// A Point is a position in a layout. Y increases downward.
type Point struct {
	X float64 `json:"x"`
	Y float64 `json:"y"`
}

// A Box is the top left corner and the size of a node.
type Box struct {
	X      float64 `json:"x"`
	Y      float64 `json:"y"`
	Width  float64 `json:"width"`
	Height float64 `json:"height"`
}

// grown returns b with a margin on all sides.
func (b Box) grown(margin float64) Box {
	return Box{X: b.X - margin, Y: b.Y - margin, Width: b.Width + 2*margin, Height: b.Height + 2*margin}
}

// union returns the smallest box that contains a and b.
func (b Box) union(a Box) Box {
	x, y := min(a.X, b.X), min(a.Y, b.Y)
	return Box{X: x, Y: y, Width: max(a.X+a.Width, b.X+b.Width) - x, Height: max(a.Y+a.Height, b.Y+b.Height) - y}
}

// overlaps reports whether two boxes share more than a border.
func (b Box) overlaps(a Box) bool {
	return a.X < b.X+b.Width && b.X < a.X+a.Width && a.Y < b.Y+b.Height && b.Y < a.Y+a.Height
}

// A Layout holds the positions of a graph's nodes and edges, in the same order as the graph. Unless the graph is
// nested, its nodes are arranged in rows, which are called ranks.
type Layout struct {
	Width, Height float64
	Nodes         []Box

	// Edges holds the path of each edge from the upper node to the lower one, or nil if the edge is not drawn. A path
	// has two points in each rank. It runs straight through a rank and curves between ranks.
	Edges    [][]Point
	Reversed []bool // the edge is part of a cycle and points up, against its path
	Across   bool   // the ranks run from left to right, not from top to bottom
	Wrapped  bool   // a block diagram continues on further lines
	Labels   []Box  // by edge; empty for an edge without a label

	headings      map[int]Box // by frame
	hasLabelRanks bool        // see style.labelRanks
}

// TextBox returns the box in which the text of a node is centered. For a frame, that is its heading.
func (l *Layout) TextBox(node int) Box {
	if heading, found := l.headings[node]; found {
		return heading
	}
	return l.Nodes[node]
}

// ErrLarge is returned for a graph with too many nodes and edges to lay out.
var ErrLarge = errors.New("the graph is too large to draw")

// extent returns the size of the box that holds the node's text, within minWidth and MaxWidth. A junction may be
// narrower, and is a small dot if it has no name.
func (n *Node) extent(measure Measure) size {
	if n.Kind == Junction && n.Name == "" {
		return size{width: dotSize, height: dotSize}
	}
	width := 0.0
	for _, l := range n.NameLines() {
		width = max(width, measure.nameWidth(l))
	}
	for _, l := range n.Lines {
		width = max(width, measure.detailWidth(l))
	}
	width += 2 * PadX
	if n.Kind != Junction {
		width = max(width, minWidth)
	}
	nameHeight := float64(len(n.NameLines())) * (NameSize * NameLead)
	height := 2*PadY + nameHeight + float64(len(n.Lines))*LineSize*Lead
	return size{width: min(width, MaxWidth), height: height}
}

// maxLine is the width above which a default layout is rearranged.
const maxLine = 1300

// Place returns the default layout of the graph: boxes within boxes if it is nested, and otherwise ranks, which run
// from left to right if g.Sideways is set. It returns ErrLarge if there are too many nodes and edges for ranks.
func (g *Graph) Place(measure Measure) (*Layout, error) {
	if g.Nested {
		return g.nest(measure, math.Inf(1)), nil
	}
	return g.placeLabeled(measure, style{proportion: compact}, func(st style) (*Layout, error) {
		l, err := g.placeLayers(measure, st)
		if err != nil || l.Width <= maxLine {
			return l, err
		}
		// A long block diagram continues on a new line, and a long rank in the next, if that is much narrower.
		const muchNarrower = 0.8
		narrow := l
		if g.Sideways {
			narrow = g.wrap(l, int(math.Ceil(l.Width/maxLine)))
		} else if len(g.Edges) <= maxTraced {
			st.maxRank = max(0.8*pageWidth, l.Width/3)
			narrow, err = g.placeLayers(measure, st)
		}
		if err == nil && narrow.Width < muchNarrower*l.Width {
			return narrow, nil
		}
		return l, nil
	})
}

// PlaceEitherWay is like Place, but lays a wide tree out from left to right. Its leaves then stay side by side.
func (g *Graph) PlaceEitherWay(measure Measure) (*Layout, error) {
	const maxNodes = 40 // More would be taller than a page.
	isTree := len(lists.UniqueBy(g.Edges, func(e Edge) int { return e.To })) == len(g.Edges)
	if g.Nested || g.Sideways || !isTree || len(g.Nodes) > maxNodes {
		return g.Place(measure)
	}
	st := style{proportion: compact}
	if l, err := g.placeLayers(measure, st); err != nil || l.Width <= maxLine {
		return g.Place(measure)
	}
	return g.placeLabeled(measure, st, func(st style) (*Layout, error) {
		st.across = true
		return g.placeLayers(measure, st)
	})
}

// placeLabeled completes the layout from place with its frames and labels. If the labels have no room between the
// ranks, it starts again and gives them ranks of their own.
func (g *Graph) placeLabeled(measure Measure, st style, place func(style) (*Layout, error)) (*Layout, error) {
	st.blocks = g.Sideways
	st.across = g.Sideways
	l, err := place(st)
	if err != nil {
		return nil, err
	}
	l.hasLabelRanks = st.labelRanks
	l.headings = map[int]Box{}
	children := g.Inside()
	g.enclose(l, children, children[len(g.Nodes)])
	allFree, hidesEdges := g.placeLabels(l, measure)
	if !hidesEdges || st.labelRanks || len(g.Edges) > maxTraced {
		return l, nil
	}
	st.labelRanks = true
	roomy, err := g.placeLabeled(measure, st, place)
	if allFree && (err != nil || st.isCramped(roomy, l)) {
		return l, nil
	}
	return roomy, err
}

// isCramped reports whether a layout makes the text on a slide hard to read, and clearly smaller than another does. That
// is worse than a label on a line.
func (st style) isCramped(l, other *Layout) bool {
	const clearlySmaller = 0.9
	scale := l.Scale(st.readable.width, st.readable.height)
	return scale < min(1, clearlySmaller*other.Scale(st.readable.width, st.readable.height))
}

// placeLayers lays the graph out in ranks from top to bottom, or from left to right if st.across is set. For the latter,
// it lays out the transposed boxes and transposes the result. It returns ErrLarge if the graph is too large.
func (g *Graph) placeLayers(measure Measure, st style) (*Layout, error) {
	turned := func(s size) size {
		if st.across {
			s.width, s.height = s.height, s.width
		}
		return s
	}
	if st.across {
		st.aspect = 1 / st.aspect
	}
	st.limit = turned(st.limit)
	var nodes []size
	var parents []int
	for i := range g.Nodes {
		nodes = append(nodes, turned(g.Nodes[i].extent(measure)))
		parents = append(parents, g.Nodes[i].Parent)
	}
	var links []link
	for _, e := range g.Edges {
		links = append(links, link{from: e.From, to: e.To, label: turned(e.labelSize(measure))})
	}
	l := layered(nodes, parents, links, st)
	if l == nil {
		return nil, ErrLarge
	}
	if st.across {
		l.transpose()
	}
	return l, nil
}

// transpose swaps x and y throughout l, so that ranks that ran from top to bottom run from left to right.
func (l *Layout) transpose() {
	l.Across = true
	l.Width, l.Height = l.Height, l.Width
	for i, b := range l.Nodes {
		l.Nodes[i] = Box{X: b.Y, Y: b.X, Width: b.Height, Height: b.Width}
	}
	for _, path := range l.Edges {
		for i, p := range path {
			path[i] = Point{X: p.Y, Y: p.X}
		}
	}
}
