// Package diagram draws a graph as a picture, or writes it as DOT or Mermaid text.
//
// Package graph decides what a diagram contains and where each node goes. [New] wraps that graph in a [chart.Picture],
// which package chart writes as SVG, PNG or PDF. [DOT] and [Mermaid] leave the layout to other tools.
package diagram

import (
	"image/color"
	"math"
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"nines/cmd/internal/chart"
	"nines/cmd/internal/graph"
)

// detailFont returns the font for edge labels and for the lines below a node's name.
func detailFont(c color.Color) chart.Font { return chart.Font{Size: graph.LineSize, Color: c} }

// measure returns the width of text in the font of the charts. It is a graph.Measure.
func measure(text string, size float64, bold bool) float64 {
	return float64(chart.Font{Size: vg.Length(size), Bold: bold}.Width(text))
}

// New lays out g and returns it as a picture with a caption. It returns an error if the graph is too large.
func New(g *graph.Graph, caption chart.Caption) (chart.Picture, error) {
	layout, err := g.Place(measure)
	if err != nil {
		return nil, err
	}
	return &drawing{Caption: caption.WithNote(g.Note), Graph: g, layout: layout, inside: g.Inside()}, nil
}

// A drawing is a graph with its layout and caption. It implements chart.Picture.
type drawing struct {
	chart.Caption
	*graph.Graph
	layout *graph.Layout
	inside [][]int // for each node, the nodes that are drawn inside it
	fills  bool    // the graph is magnified to fill a requested size
}

// Size returns the size of the layout with its caption. A very large layout is scaled down, so that image viewers can
// show it.
func (d *drawing) Size() (width, height vg.Length) {
	const (
		minWidth = 560
		maxSide  = 3500.0
	)
	scale := vg.Length(min(1, maxSide/d.layout.Width, maxSide/d.layout.Height))
	width = max(minWidth, scale*vg.Length(d.layout.Width)+2*chart.Margin)
	return width, scale*vg.Length(d.layout.Height) + d.FrameHeight(width, d.legend(chart.ThemeOf("light")))
}

// legend returns an entry for each color, outline and line style that the graph uses.
func (d *drawing) legend(t *chart.Theme) []chart.Key {
	var keys []chart.Key
	if d.Heat { // the color of a node shows its share of the downtime
		keys = append(keys,
			chart.Key{Name: "causes 5 % of " + d.Caused(), Color: heat(t, 0.05), Block: true},
			chart.Key{Name: "30 %", Color: heat(t, 0.3), Block: true},
			chart.Key{Name: "100 %", Color: heat(t, 1), Block: true})
	}
	// Single points of failure are marked only if the graph shows no failed components.
	if !d.Failed && slices.ContainsFunc(d.Nodes, func(n graph.Node) bool { return n.Single }) {
		keys = append(keys, chart.Key{Name: "single point of failure", Color: t.Alarm, Ring: true})
	}
	if slices.ContainsFunc(d.Nodes, func(n graph.Node) bool { return n.State == graph.Down }) {
		keys = append(keys, chart.Key{Name: "down", Color: t.Alarm, Block: true})
	}
	if slices.ContainsFunc(d.Nodes, func(n graph.Node) bool { return n.State == graph.Degraded }) {
		keys = append(keys, chart.Key{Name: "up but degraded", Color: t.Alarm, Ring: true})
	}
	for i, style := range relations {
		relation := graph.Relation(i)
		// Of the line styles of a block diagram (Sideways), only the fallback needs explaining.
		needsKey := style.legend != "" && (!d.Sideways || relation == graph.Fallback)
		if needsKey && slices.ContainsFunc(d.Edges, func(e graph.Edge) bool { return e.Relation == relation }) {
			keys = append(keys, chart.Key{Name: style.legend, Color: t.Muted, Dashes: style.dashes})
		}
	}
	return keys
}

// relations holds the edge style for each graph.Relation.
var relations = [...]struct {
	legend       string // "" if the edge's label explains it
	dashes       []vg.Length
	dot, mermaid string // the line style in DOT, and the arrow in Mermaid
}{
	graph.Needs:    {legend: "hard dependency", dot: "solid", mermaid: "-->"},
	graph.SomeOf:   {dot: "solid", mermaid: "-->"},
	graph.Fallback: {legend: "fallback", dashes: []vg.Length{7, 3, 1.5, 3}, dot: "dashed", mermaid: "-.->"},
	graph.Uses:     {legend: "soft dependency", dashes: []vg.Length{2, 3}, dot: "dotted", mermaid: "-.->"},
	graph.Starts:   {legend: "start dependency", dashes: []vg.Length{6, 4}, dot: "dashed", mermaid: "-.->"},
}

// Draw draws the caption and the graph on c, scaling the graph to fit. It returns false if the graph is empty or there
// is no room for it.
func (d *drawing) Draw(c draw.Canvas, t *chart.Theme) bool {
	// Use the layout for phones if the canvas has the phone size (see Narrow), unless the user requested that size.
	if c.Max.X-c.Min.X == phoneWidth && !d.fills {
		if _, height := d.Narrow(); c.Max.Y-c.Min.Y >= height {
			d = d.forPhone()
		}
	}
	c, _ = d.Frame(c, t, d.legend(t))
	if c.Max.X <= c.Min.X || c.Max.Y <= c.Min.Y || d.layout.Width == 0 {
		return false
	}
	width, height := float64(c.Size().X), float64(c.Size().Y)
	scale := min(d.layout.Scale(width, height), 1)
	top := c.Max.Y
	if d.fills {
		scale = min(d.layout.Scale(width, height), maxScale)
		top -= vg.Length(height-scale*d.layout.Height) / 2 // centers the graph vertically
	}
	c.Push()
	// The origin of the layout is its top left corner. Center the graph horizontally.
	c.Translate(vg.Point{X: c.Min.X + vg.Length(width-scale*d.layout.Width)/2, Y: top})
	c = chart.Zoom(c, vg.Length(scale))
	for i := range d.Edges {
		d.drawEdge(c, t, i)
	}
	var taken []vg.Rectangle // the areas that nodes and labels occupy
	for _, box := range d.layout.Nodes {
		taken = append(taken, rectangle(box))
	}
	for i := range d.Edges {
		taken = d.drawLabel(c, t, i, taken)
	}
	for i := range d.Nodes {
		d.drawNode(c, t, i)
	}
	c.Pop()
	return true
}

// heat returns the color for a share of the downtime. It uses a square-root scale, so that small shares are visible.
func heat(t *chart.Theme, share float64) color.Color { return t.Heat(math.Sqrt(share)) }

// cornerRadius holds the corner radius of the box for each kind of node.
var cornerRadius = [...]vg.Length{
	graph.System:   14,
	graph.Service:  8,
	graph.Part:     2,
	graph.Group:    2,
	graph.Domain:   2,
	graph.Junction: 3,
}

// nodeColors returns the colors of the background, border and text of node i. A node that is down is filled with the
// alarm color. In a heat map, a node that causes downtime is filled according to its share. A degraded node or a
// marked single point of failure gets a border in the alarm color.
func (d *drawing) nodeColors(t *chart.Theme, i int) (fill, border, text color.Color) {
	n := &d.Nodes[i]
	if n.State == graph.Down {
		if d.Nested { // a border in the background color sets a box apart from its container, which may be down too
			return t.Alarm, t.Paper, t.Paper
		}
		return t.Alarm, t.Alarm, t.Paper
	}
	fill = t.Panel
	if d.Heat && n.Share > 0 {
		fill = heat(t, n.Share)
	} else if d.inside[i] != nil && n.Share == 0 { // a container that causes no downtime
		fill = t.Paper
	}
	border = t.Muted
	if d.Alarming(n) {
		border = t.Alarm
	}
	return fill, border, t.Ink
}

// drawNode draws the box of node i, in the shape for its kind, with its name and details centered in it. An unnamed
// junction is only a dot.
func (d *drawing) drawNode(c draw.Canvas, t *chart.Theme, i int) {
	n := &d.Nodes[i]
	radius := cornerRadius[n.Kind]
	r := rectangle(d.layout.Nodes[i])
	if n.Kind == graph.Junction && n.Name == "" { // a dot where branches split or join
		chart.Box(c, r, radius, t.Muted)
		return
	}
	fill, border, text := d.nodeColors(t, i)
	chart.Box(c, r, radius, fill)
	style := draw.LineStyle{Color: border, Width: 1}
	if border == t.Alarm || n.Kind == graph.System {
		style.Width = 2
	}
	if n.Kind == graph.Domain {
		style.Dashes = []vg.Length{4, 3}
	}
	c.SetLineStyle(style)
	c.Stroke(chart.Outline(r, radius))
	if n.Kind == graph.Group { // a group has a double border
		inset := vg.Point{X: 3, Y: 3}
		c.SetLineStyle(draw.LineStyle{Color: border, Width: 0.8})
		c.Stroke(chart.Outline(vg.Rectangle{Min: r.Min.Add(inset), Max: r.Max.Sub(inset)}, 1))
	}

	// Write the name, and the details below it. y is a baseline. The name reaches about 0.85 of its font size above its
	// baseline, and 0.25 below it.
	middle := (r.Min.X + r.Max.X) / 2
	room := r.Max.X - r.Min.X - graph.PadX
	y := r.Max.Y - graph.PadY - graph.NameSize*0.85
	name := chart.Font{Size: graph.NameSize, Bold: true, Color: text}
	name.Write(c, vg.Point{X: middle, Y: y}, chart.Centered, name.Fit(chart.Clean(n.Name), room))
	y -= graph.NameSize * 0.25
	detail := detailFont(text)
	for _, l := range n.Lines {
		y -= graph.LineSize * graph.Lead
		at := vg.Point{X: middle, Y: y + graph.LineSize*0.1}
		detail.Write(c, at, chart.Centered, detail.Fit(chart.Clean(l), room))
	}
}

// rectangle returns the area of a node on the canvas.
func rectangle(b graph.Box) vg.Rectangle {
	return vg.Rectangle{
		Min: onCanvas(graph.Point{X: b.X, Y: b.Y + b.Height}),
		Max: onCanvas(graph.Point{X: b.X + b.Width, Y: b.Y}),
	}
}

// onCanvas converts a point of the layout, where y increases downward, to the canvas, where y increases upward.
func onCanvas(p graph.Point) vg.Point { return vg.Point{X: vg.Length(p.X), Y: vg.Length(-p.Y)} }

// drawEdge draws edge i with an arrowhead at the dependency, in the alarm color if the dependency is down. Edges of a
// block diagram have no arrowheads. It does nothing if the layout has no path for the edge.
func (d *drawing) drawEdge(c draw.Canvas, t *chart.Theme, i int) {
	e := d.Edges[i]
	path := d.layout.Edges[i]
	if path == nil {
		return
	}
	ink := t.Muted
	if d.Nodes[e.To].State == graph.Down {
		ink = t.Alarm
	}
	var line vg.Path
	line.Move(onCanvas(path[0]))
	for i := range len(path) - 1 {
		a, b := onCanvas(path[i]), onCanvas(path[i+1])
		// Points that are not in line are joined by an S-curve, which starts and ends in the direction of the layout.
		switch {
		case a.X == b.X || a.Y == b.Y:
			line.Line(b)
		case d.layout.Across: // from left to right
			middle := (a.X + b.X) / 2
			line.CubeTo(vg.Point{X: middle, Y: a.Y}, vg.Point{X: middle, Y: b.Y}, b)
		default:
			middle := (a.Y + b.Y) / 2
			line.CubeTo(vg.Point{X: a.X, Y: middle}, vg.Point{X: b.X, Y: middle}, b)
		}
	}
	c.SetLineStyle(draw.LineStyle{Color: ink, Width: 1.2, Dashes: relations[e.Relation].dashes})
	c.Stroke(line)
	if d.Sideways { // a block diagram
		return
	}
	tip := onCanvas(path[len(path)-1])
	const length, halfWidth = 7, 3.5 // of the arrowhead
	back := vg.Length(length)        // from the tip to the base
	if d.layout.Reversed[i] {        // the edge closes a cycle, and its path starts at the dependency
		tip = onCanvas(path[0])
		back = -back
	}
	// The arrowhead is a triangle. It points down, or to the right if the layout runs across.
	head := []vg.Point{tip, {X: tip.X - halfWidth, Y: tip.Y + back}, {X: tip.X + halfWidth, Y: tip.Y + back}}
	if d.layout.Across {
		head = []vg.Point{tip, {X: tip.X - back, Y: tip.Y - halfWidth}, {X: tip.X - back, Y: tip.Y + halfWidth}}
	}
	c.FillPolygon(ink, head)
}

// drawLabel writes the label of edge i on the edge, avoiding the areas in taken. It returns taken with the label's area
// appended. It writes nothing and returns taken unchanged if the edge has no label, is not drawn, or is a start
// dependency.
func (d *drawing) drawLabel(c draw.Canvas, t *chart.Theme, i int, taken []vg.Rectangle) []vg.Rectangle {
	text := d.Edges[i].Label
	path := d.layout.Edges[i]
	if text == "" || len(path) < 4 { // an edge that is drawn has two points at each of its nodes
		return taken
	}
	// The legend explains start dependencies. They often form cycles, whose labels would overlap.
	if d.Edges[i].Relation == graph.Starts {
		return taken
	}
	font := detailFont(t.Ink)
	r := d.labelArea(path, font.Width(text)+6, taken)
	chart.Box(c, r, 2, t.Paper)
	font.Write(c, vg.Point{X: (r.Min.X + r.Max.X) / 2, Y: r.Min.Y + graph.LineSize*0.35}, chart.Centered, text)
	return append(taken, r)
}

// labelArea finds a free place for a label on a path, as near to its end as possible. If there is none, it returns the
// middle of the last curve.
func (d *drawing) labelArea(path []graph.Point, width vg.Length, taken []vg.Rectangle) vg.Rectangle {
	// at returns the label's area at some share of the way from path[end-1] to path[end].
	at := func(end int, share float64) vg.Rectangle {
		a, b := path[end-1], path[end]
		bend := share * share * (3 - 2*share) // the smoothstep function, which approximates the S-curve of the edge
		middle := onCanvas(graph.Point{X: a.X + bend*(b.X-a.X), Y: a.Y + share*(b.Y-a.Y)})
		if d.layout.Across {
			middle = onCanvas(graph.Point{X: a.X + share*(b.X-a.X), Y: a.Y + bend*(b.Y-a.Y)})
		}
		half := vg.Point{X: width / 2, Y: graph.LineSize * 0.7}
		return vg.Rectangle{Min: middle.Sub(half), Max: middle.Add(half)}
	}
	// The first and last segments only lead into the nodes, so skip them. On each other one, try the middle first.
	for end := len(path) - 2; end > 1; end-- {
		for _, share := range []float64{0.5, 0.7, 0.3, 0.78, 0.22} {
			r := at(end, share)
			overlaps := func(o vg.Rectangle) bool {
				return r.Min.X < o.Max.X && o.Min.X < r.Max.X && r.Min.Y < o.Max.Y && o.Min.Y < r.Max.Y
			}
			if !slices.ContainsFunc(taken, overlaps) {
				return r
			}
		}
	}
	return at(len(path)-2, 0.5)
}
