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

	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/output/graph"
	"nines/cmd/internal/words/safe"
)

// detailFont returns the font for edge labels and for the lines below a node's name.
func detailFont(c color.Color) chart.Font { return chart.Font{Size: graph.LineSize, Color: c} }

// measure returns the width of text in the font of the charts. It is a graph.Measure.
func measure(text string, size float64, bold bool) float64 {
	return float64(chart.Font{Size: vg.Length(size), Bold: bold}.Width(text))
}

// New lays out g and returns it as a picture with a caption. It returns an error if the graph is too large.
func New(g *graph.Graph, caption chart.Caption) (chart.Picture, error) {
	shown := wrapped(g, graph.MaxWidth)
	layout, err := shown.PlaceEitherWay(measure)
	if err != nil {
		return nil, err
	}
	const widestPage = 1700 // A branch cannot continue on another line.
	if g.Outline != nil && layout.Width > widestPage {
		return New(g.Outline, caption)
	}
	return &drawing{Caption: caption, Graph: shown, unwrapped: g, layout: layout, children: g.Inside()}, nil
}

// wrapped returns a copy of g whose names and details are broken into lines that fit into boxes of the given width.
func wrapped(g *graph.Graph, boxWidth vg.Length) *graph.Graph {
	wrap := func(font chart.Font, text string) []string {
		if font.Width(text) <= boxWidth-graph.PadX { // Text may take up half of the padding.
			return []string{text}
		}
		return font.WrapLabel(safe.Text(text), boxWidth-2*graph.PadX)
	}
	out := *g
	out.Nodes = slices.Clone(g.Nodes)
	for i, n := range g.Nodes {
		box := &out.Nodes[i]
		box.Heading = wrap(chart.Font{Size: graph.NameSize, Bold: true}, n.Name)
		box.Lines = nil
		for _, line := range n.Lines {
			pieces := wrap(detailFont(nil), line)
			if line == n.Loss {
				box.Loss = pieces[0]
			}
			box.Lines = append(box.Lines, pieces...)
		}
	}
	return &out
}

// A drawing is a graph with its layout and caption. It implements chart.Picture.
type drawing struct {
	chart.Caption
	*graph.Graph
	unwrapped    *graph.Graph // the source of other layouts; only New sets it
	layout       *graph.Layout
	children     [][]int // for each node, the nodes that are drawn inside it
	fillsPicture bool    // the graph is magnified to fill a requested size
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
	return width, scale*vg.Length(d.layout.Height) + d.frameHeight(width)
}

// frameHeight returns the height that the caption, the legend and the margins take up in a picture of the given width.
func (d *drawing) frameHeight(width vg.Length) vg.Length {
	return d.captioned().FrameHeight(width, d.legend(chart.ThemeOf("light"))) // the height is the same in every theme
}

// captioned returns the caption with the note of the graph.
func (d *drawing) captioned() chart.Caption { return d.WithNote(d.Note) }

// legend returns an entry for each color and line style that the graph uses.
func (d *drawing) legend(t *chart.Theme) []chart.Key {
	var keys []chart.Key
	if slices.ContainsFunc(d.Nodes, func(n graph.Node) bool { return n.State == graph.Down && !n.Partial }) {
		keys = append(keys, chart.Key{Name: "down", Color: t.Alarm, Block: true})
	}
	if slices.ContainsFunc(d.Nodes, func(n graph.Node) bool { return n.Partial }) {
		keys = append(keys, chart.Key{Name: "down for some requests", Color: t.Heat(1), Block: true})
	}
	return append(keys, d.edgeKeys(t)...)
}

// edgeKeys returns a legend entry for each line style that the graph uses and that needs explaining.
func (d *drawing) edgeKeys(t *chart.Theme) []chart.Key {
	if d.Sideways { // The branches of a block diagram have labels.
		return nil
	}
	var keys []chart.Key
	for i, style := range edgeStyles {
		relation := graph.Relation(i)
		needsKey := style.legend != ""
		if relation == graph.Needs && slices.ContainsFunc(d.Edges, func(e graph.Edge) bool { return e.Weighted }) {
			style.legend += " (with its share of requests)"
		}
		if needsKey && slices.ContainsFunc(d.Edges, func(e graph.Edge) bool { return e.Relation == relation && !e.ToCache }) {
			keys = append(keys, chart.Key{Name: style.legend, Color: t.Muted, Dashes: style.dashes})
		}
	}
	if slices.ContainsFunc(d.Edges, func(e graph.Edge) bool { return e.ToCache }) {
		keys = append(keys, chart.Key{Name: cacheStyle.legend, Color: t.Muted, Dashes: cacheStyle.dashes})
	}
	if slices.ContainsFunc(d.Edges, func(e graph.Edge) bool { return e.ToCause }) {
		keys = append(keys, chart.Key{Name: causeStyle.legend, Color: t.Alarm, Dashes: causeStyle.dashes})
	}
	return keys
}

type edgeStyle struct {
	legend       string // "" if the edge's label explains it
	dashes       []vg.Length
	dot, mermaid string // the line style in DOT, and the arrow in Mermaid
}

func styleOf(e graph.Edge) edgeStyle {
	if e.ToCause {
		return causeStyle
	}
	if e.ToCache {
		return cacheStyle
	}
	return edgeStyles[e.Relation]
}

var cacheStyle = edgeStyle{legend: "cache", dashes: []vg.Length{4, 2}, dot: "dashed", mermaid: "-.->"}

var causeStyle = edgeStyle{legend: "affected by", dashes: []vg.Length{4, 3}, dot: "dashed", mermaid: "-.->"}

// edgeStyles holds the edge style for each graph.Relation.
var edgeStyles = [...]edgeStyle{
	graph.Needs:    {legend: "hard dependency", dot: "solid", mermaid: "-->"},
	graph.SomeOf:   {dot: "solid", mermaid: "-->"},
	graph.Fallback: {legend: "fallback", dashes: []vg.Length{7, 3, 1.5, 3}, dot: "dashed", mermaid: "-.->"},
	graph.Uses:     {legend: "soft dependency", dashes: []vg.Length{2, 3}, dot: "dotted", mermaid: "-.->"},
	graph.Starts:   {legend: "start dependency", dashes: []vg.Length{6, 4}, dot: "dashed", mermaid: "-.->"},
}

// Draw draws the caption and the graph on c, scaling the graph to fit. It returns false if the graph is empty or there
// is no room for it.
func (d *drawing) Draw(c draw.Canvas, t *chart.Theme) bool {
	if d.isPhoneCanvas(c) {
		d = d.forPhone()
	}
	c, _ = d.captioned().Frame(c, t, d.legend(t))
	if c.Max.X <= c.Min.X || c.Max.Y <= c.Min.Y || d.layout.Width == 0 {
		return false
	}
	width, height := float64(c.Size().X), float64(c.Size().Y)
	scale := min(d.layout.Scale(width, height), 1)
	top := c.Max.Y
	if d.fillsPicture {
		scale = min(d.layout.Scale(width, height), maxScale)
		top -= vg.Length(height-scale*d.layout.Height) / 2 // centers the graph vertically
	}
	left := c.Min.X + vg.Length(width-scale*d.layout.Width)/2 // centers the graph horizontally
	c.Push()
	c.Translate(vg.Point{X: left, Y: top})
	d.drawGraph(chart.Zoom(c, vg.Length(scale)), t)
	c.Pop()
	return true
}

// isPhoneCanvas reports whether c has the size that Narrow returns, or is taller. A size that the user requested never
// counts as a phone.
func (d *drawing) isPhoneCanvas(c draw.Canvas) bool {
	if d.fillsPicture || c.Size().X != phoneWidth {
		return false
	}
	_, height := d.Narrow()
	return c.Size().Y >= height
}

// drawGraph draws the frames, edges, labels and boxes. The top left corner of the layout is at the origin of c.
func (d *drawing) drawGraph(c draw.Canvas, t *chart.Theme) {
	d.drawFrames(c, t, len(d.Nodes))
	for i := range d.Edges {
		d.drawEdge(c, t, i)
	}
	for i, area := range d.layout.Labels {
		if area.Width > 0 {
			drawLabel(c, t, d.Edges[i].Label, rectangle(area))
		}
	}
	for i := range d.Nodes {
		if d.children[i] == nil {
			d.drawNode(c, t, i)
		}
	}
}

// drawFrames draws the frames inside a node, each before those that it contains.
func (d *drawing) drawFrames(c draw.Canvas, t *chart.Theme, parent int) {
	for _, i := range d.children[parent] {
		if d.children[i] != nil {
			d.drawNode(c, t, i)
			d.drawFrames(c, t, i)
		}
	}
}

// heatColor returns the color for a share of the downtime. It uses a square-root scale, so that the smaller of the marked
// shares stand out too.
func heatColor(t *chart.Theme, share float64) color.Color { return t.Heat(math.Sqrt(share)) }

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
// alarm color. A marked node is filled according to its share of the downtime.
func (d *drawing) nodeColors(t *chart.Theme, i int) (fill, border, text color.Color) {
	n := &d.Nodes[i]
	if n.Partial {
		return t.Heat(1), t.Alarm, t.Ink
	}
	if n.State == graph.Down {
		if d.Nested { // a border in the background color sets a box apart from its container, which may be down too
			return t.Alarm, t.Paper, t.Paper
		}
		if d.children[i] != nil { // a fill would hide the edges in the frame
			return t.Paper, t.Alarm, t.Alarm
		}
		return t.Alarm, t.Alarm, t.Paper
	}
	fill = t.Panel
	if d.children[i] != nil { // a frame
		fill = t.Paper
	} else if n.Marked {
		fill = heatColor(t, n.Share)
	}
	return fill, t.Muted, t.Ink
}

// drawNode draws the box of node i, in the shape for its kind, with its name and details centered in it. An unnamed
// junction is only a dot.
func (d *drawing) drawNode(c draw.Canvas, t *chart.Theme, i int) {
	n := &d.Nodes[i]
	radius := cornerRadius[n.Kind]
	r := rectangle(d.layout.Nodes[i])
	if isDot(n) {
		chart.Box(c, r, radius, t.Muted)
		return
	}
	fill, border, text := d.nodeColors(t, i)
	chart.Box(c, r, radius, fill)
	heading := rectangle(d.layout.TextBox(i))
	if n.Marked && d.children[i] != nil { // the color is not about its contents
		inset := vg.Point{X: 3, Y: 3}
		chart.Box(c, vg.Rectangle{Min: heading.Min.Add(inset), Max: heading.Max.Sub(inset)}, radius, heatColor(t, n.Share))
	}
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
	writeNodeText(c, n, heading, text, t.Alarm)
}

// isDot reports whether n is an unnamed junction, which is only a dot where branches split or join.
func isDot(n *graph.Node) bool { return n.Kind == graph.Junction && n.Name == "" }

// writeNodeText writes the name of n at the top of its box and the details below it, all centered horizontally.
func writeNodeText(c draw.Canvas, n *graph.Node, box vg.Rectangle, ink, alarm color.Color) {
	// The extent of a line of text above and below its baseline, as multiples of its font size.
	const nameAscent, nameDescent, detailDescent = 0.85, 0.25, 0.1

	center := (box.Min.X + box.Max.X) / 2
	room := box.Max.X - box.Min.X - graph.PadX
	nameFont := chart.Font{Size: graph.NameSize, Bold: true, Color: ink}
	var nameBaseline vg.Length
	for i, line := range n.NameLines() {
		nameBaseline = box.Max.Y - graph.PadY - graph.NameSize*(nameAscent+vg.Length(i)*graph.NameLead)
		nameFont.Write(c, vg.Point{X: center, Y: nameBaseline}, chart.Centered, nameFont.Fit(safe.Text(line), room))
	}

	lineBottom := nameBaseline - graph.NameSize*nameDescent
	for _, line := range n.Lines {
		font := detailFont(ink)
		if line == n.Loss && !n.Fails() {
			font.Color = alarm
		}
		lineBottom -= graph.LineSize * graph.Lead
		at := vg.Point{X: center, Y: lineBottom + graph.LineSize*detailDescent}
		font.Write(c, at, chart.Centered, font.Fit(safe.Text(line), room))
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

// drawEdge draws edge i with an arrowhead at the dependency, in the alarm color if it passes a failure on. Edges of a
// block diagram have no arrowheads. It does nothing if the layout has no path for the edge.
func (d *drawing) drawEdge(c draw.Canvas, t *chart.Theme, i int) {
	e := d.Edges[i]
	path := d.layout.Edges[i]
	if path == nil {
		return
	}
	ink := t.Muted
	passesFailures := (e.Relation < graph.Uses || e.ToCache) && !e.Covered
	if e.ToCause || passesFailures && d.Nodes[e.To].Fails() && d.Nodes[e.From].Fails() {
		ink = t.Alarm
	}
	c.SetLineStyle(draw.LineStyle{Color: ink, Width: 1.2, Dashes: styleOf(e).dashes})
	c.Stroke(d.curveThrough(path))
	if !d.Sideways { // not a block diagram
		c.FillPolygon(ink, d.arrowhead(i))
	}
}

// curveThrough returns a line on the canvas through the points of path. Points that are neither level nor straight
// above each other are joined by an S-curve, which starts and ends in the direction of the layout.
func (d *drawing) curveThrough(path []graph.Point) vg.Path {
	const rounding = 1e-9 // in points; it differs between processors
	var line vg.Path
	line.Move(onCanvas(path[0]))
	for i := range len(path) - 1 {
		a, b := onCanvas(path[i]), onCanvas(path[i+1])
		switch {
		case math.Abs(float64(a.X-b.X)) < rounding || math.Abs(float64(a.Y-b.Y)) < rounding:
			line.Line(b)
		case d.layout.Across: // from left to right
			middle := (a.X + b.X) / 2
			line.CubeTo(vg.Point{X: middle, Y: a.Y}, vg.Point{X: middle, Y: b.Y}, b)
		default:
			middle := (a.Y + b.Y) / 2
			line.CubeTo(vg.Point{X: a.X, Y: middle}, vg.Point{X: b.X, Y: middle}, b)
		}
	}
	return line
}

// arrowhead returns the triangle at which edge i meets its dependency. It points down, or to the right if the layout
// runs across. It points the other way if the edge closes a cycle, because the path then starts at the dependency.
func (d *drawing) arrowhead(i int) []vg.Point {
	const length, halfWidth = 7, 3.5
	path := d.layout.Edges[i]
	tip := onCanvas(path[len(path)-1])
	toBase := vg.Length(length)
	if d.layout.Reversed[i] {
		tip = onCanvas(path[0])
		toBase = -toBase
	}
	if d.layout.Across {
		baseX := tip.X - toBase
		return []vg.Point{tip, {X: baseX, Y: tip.Y - halfWidth}, {X: baseX, Y: tip.Y + halfWidth}}
	}
	baseY := tip.Y + toBase
	return []vg.Point{tip, {X: tip.X - halfWidth, Y: baseY}, {X: tip.X + halfWidth, Y: baseY}}
}

// drawLabel writes the label of an edge into its area.
func drawLabel(c draw.Canvas, t *chart.Theme, text string, area vg.Rectangle) {
	const radius = 2
	chart.Box(c, area, radius, t.Paper)
	at := vg.Point{X: (area.Min.X + area.Max.X) / 2, Y: area.Min.Y + graph.LineSize*0.35}
	detailFont(t.Ink).Write(c, at, chart.Centered, text)
}
