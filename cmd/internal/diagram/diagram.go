// Package diagram draws a graph as a picture, or writes it as DOT or Mermaid text.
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

func lineType(c color.Color) chart.Type { return chart.Type{Size: graph.LineSize, Colour: c} }

func measure(text string, size float64, bold bool) float64 {
	return float64(chart.Type{Size: vg.Length(size), Bold: bold}.Width(text))
}

// New lays a graph out, to be drawn below a caption.
func New(g *graph.Graph, caption chart.Caption) (chart.Picture, error) {
	layout, err := g.Place(measure)
	if err != nil {
		return nil, err
	}
	return &drawing{Caption: caption.WithNote(g.Note), Graph: g, layout: layout, inside: g.Inside()}, nil
}

// A drawing is a graph that is laid out.
type drawing struct {
	chart.Caption
	*graph.Graph
	layout *graph.Layout
	inside [][]int
	fills  bool // the graph is magnified to fill a requested size
}

// Size returns what the layout takes, up to a size that programs can show.
func (d *drawing) Size() (width, height vg.Length) {
	const narrowest, widest = 560, 3500.0
	scale := vg.Length(min(1, widest/d.layout.Width, widest/d.layout.Height))
	width = max(narrowest, scale*vg.Length(d.layout.Width)+2*chart.Margin)
	return width, scale*vg.Length(d.layout.Height) + d.FrameHeight(width, d.legend(chart.ThemeOf("light")))
}

// legend explains what the graph has.
func (d *drawing) legend(t *chart.Theme) []chart.Key {
	var list []chart.Key
	add := func(there bool, k chart.Key) {
		if there {
			list = append(list, k)
		}
	}
	has := func(node func(graph.Node) bool) bool { return slices.ContainsFunc(d.Nodes, node) }
	for _, k := range []struct {
		name  string
		share float64
	}{{"causes 5 % of " + d.Caused(), 0.05}, {"30 %", 0.3}, {"100 %", 1}} {
		add(d.Heat, chart.Key{Name: k.name, Colour: heat(t, k.share), Block: true})
	}
	add(!d.Failed && has(func(n graph.Node) bool { return n.Single }),
		chart.Key{Name: "single point of failure", Colour: t.Alarm, Ring: true})
	add(has(func(n graph.Node) bool { return n.State == graph.Down }), chart.Key{Name: "down", Colour: t.Alarm, Block: true})
	add(has(func(n graph.Node) bool { return n.State == graph.Degraded }),
		chart.Key{Name: "up but degraded", Colour: t.Alarm, Ring: true})
	for i, r := range relations {
		shown := r.legend != "" && (!d.Sideways || graph.Relation(i) == graph.Fallback)
		add(shown && slices.ContainsFunc(d.Edges, func(e graph.Edge) bool { return e.Relation == graph.Relation(i) }), chart.Key{Name: r.legend, Colour: t.Muted, Dashes: r.dashes})
	}
	return list
}

// How edges are drawn and written, by Relation.
var relations = [...]struct {
	legend       string // "": the label of the edge tells
	dashes       []vg.Length
	dot, mermaid string
}{
	graph.Needs:    {"hard dependency", nil, "solid", "-->"},
	graph.SomeOf:   {"", nil, "solid", "-->"},
	graph.Fallback: {"fallback", []vg.Length{7, 3, 1.5, 3}, "dashed", "-.->"},
	graph.Uses:     {"soft dependency", []vg.Length{2, 3}, "dotted", "-.->"},
}

// Draw puts the graph on c, as large as there is room.
func (d *drawing) Draw(c draw.Canvas, t *chart.Theme) bool {
	if c.Max.X-c.Min.X == phone && !d.fills {
		if _, height := d.Narrow(); c.Max.Y-c.Min.Y >= height {
			d = d.narrow()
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
		top -= vg.Length(height-scale*d.layout.Height) / 2
	}
	c.Push()
	c.Translate(vg.Point{X: c.Min.X + vg.Length(width-scale*d.layout.Width)/2, Y: top})
	c = chart.Zoom(c, vg.Length(scale))
	for i := range d.Edges {
		d.edge(c, t, i)
	}
	var taken []vg.Rectangle // by nodes and labels
	for _, box := range d.layout.Nodes {
		taken = append(taken, rectangle(box))
	}
	for i := range d.Edges {
		taken = d.label(c, t, i, taken)
	}
	for i := range d.Nodes {
		d.node(c, t, i)
	}
	c.Pop()
	return true
}

// heat returns the colour of a share of the downtime; small ones can be told apart.
func heat(t *chart.Theme, share float64) color.Color { return t.Heat(math.Sqrt(share)) }

// node draws a box and the texts in it.
func (d *drawing) node(c draw.Canvas, t *chart.Theme, i int) {
	n := &d.Nodes[i]
	radius := [...]vg.Length{graph.System: 14, graph.Service: 8, graph.Part: 2, graph.Group: 2, graph.Domain: 2, graph.Junction: 3}[n.Kind]
	r := rectangle(d.layout.Nodes[i])
	if n.Kind == graph.Junction && n.Name == "" {
		chart.Box(c, r, radius, t.Muted)
		return
	}
	fill, edge, text, width := t.Panel, t.Muted, t.Ink, vg.Length(1)
	if d.Heat && n.Share > 0 {
		fill = heat(t, n.Share)
	} else if d.inside[i] != nil && n.Share == 0 {
		fill = t.Paper
	}
	if d.Alarming(n) {
		edge = t.Alarm
	}
	if n.State == graph.Down {
		fill, edge, text = t.Alarm, t.Alarm, t.Paper
		if d.Nested {
			edge = t.Paper
		}
	}
	if edge == t.Alarm || n.Kind == graph.System {
		width = 2
	}
	chart.Box(c, r, radius, fill)
	style := draw.LineStyle{Color: edge, Width: width}
	if n.Kind == graph.Domain {
		style.Dashes = []vg.Length{4, 3}
	}
	c.SetLineStyle(style)
	c.Stroke(chart.Outline(r, radius))
	if n.Kind == graph.Group {
		inner := vg.Rectangle{Min: vg.Point{X: r.Min.X + 3, Y: r.Min.Y + 3}, Max: vg.Point{X: r.Max.X - 3, Y: r.Max.Y - 3}}
		c.SetLineStyle(draw.LineStyle{Color: edge, Width: 0.8})
		c.Stroke(chart.Outline(inner, 1))
	}
	middle, room := (r.Min.X+r.Max.X)/2, r.Max.X-r.Min.X-graph.PadX
	y := r.Max.Y - graph.PadY - graph.NameSize*0.85
	name, line := chart.Type{Size: graph.NameSize, Bold: true, Colour: text}, lineType(text)
	name.Write(c, vg.Point{X: middle, Y: y}, chart.About, name.Fit(chart.Clean(n.Name), room))
	y -= graph.NameSize * 0.25
	for _, l := range n.Lines {
		y -= graph.LineSize * graph.Lead
		line.Write(c, vg.Point{X: middle, Y: y + graph.LineSize*0.1}, chart.About, line.Fit(chart.Clean(l), room))
	}
}

// rectangle returns the area of a node on the canvas.
func rectangle(b graph.Box) vg.Rectangle {
	return vg.Rectangle{
		Min: onCanvas(graph.Point{X: b.X, Y: b.Y + b.Height}),
		Max: onCanvas(graph.Point{X: b.X + b.Width, Y: b.Y}),
	}
}

// onCanvas returns a point in the plane of the canvas, y upwards.
func onCanvas(p graph.Point) vg.Point { return vg.Point{X: vg.Length(p.X), Y: vg.Length(-p.Y)} }

// edge draws the way of an edge, with its head at what is needed.
func (d *drawing) edge(c draw.Canvas, t *chart.Theme, i int) {
	e, path := d.Edges[i], d.layout.Edges[i]
	if path == nil {
		return
	}
	colour := t.Muted
	if d.Nodes[e.To].State == graph.Down {
		colour = t.Alarm
	}
	var line vg.Path
	line.Move(onCanvas(path[0]))
	for i := range len(path) - 1 {
		a, b := onCanvas(path[i]), onCanvas(path[i+1])
		switch {
		case a.X == b.X || a.Y == b.Y:
			line.Line(b)
		case d.layout.Across:
			middle := (a.X + b.X) / 2
			line.CubeTo(vg.Point{X: middle, Y: a.Y}, vg.Point{X: middle, Y: b.Y}, b)
		default:
			middle := (a.Y + b.Y) / 2
			line.CubeTo(vg.Point{X: a.X, Y: middle}, vg.Point{X: b.X, Y: middle}, b)
		}
	}
	c.SetLineStyle(draw.LineStyle{Color: colour, Width: 1.2, Dashes: relations[e.Relation].dashes})
	c.Stroke(line)
	if d.Sideways {
		return // it reads from left to right
	}
	tip, back := onCanvas(path[len(path)-1]), vg.Length(7)
	if d.layout.Reversed[i] {
		tip, back = onCanvas(path[0]), -7
	}
	head := []vg.Point{tip, {X: tip.X - 3.5, Y: tip.Y + back}, {X: tip.X + 3.5, Y: tip.Y + back}}
	if d.layout.Across {
		head = []vg.Point{tip, {X: tip.X - back, Y: tip.Y - 3.5}, {X: tip.X - back, Y: tip.Y + 3.5}}
	}
	c.FillPolygon(colour, head)
}

// label writes the text of an edge on the edge, and adds its area to those that are taken.
func (d *drawing) label(c draw.Canvas, t *chart.Theme, i int, taken []vg.Rectangle) []vg.Rectangle {
	text, path := d.Edges[i].Label, d.layout.Edges[i]
	if text == "" || len(path) < 4 {
		return taken
	}
	kind := lineType(t.Ink)
	r := d.labelArea(path, kind.Width(text)+6, taken)
	chart.Box(c, r, 2, t.Paper)
	kind.Write(c, vg.Point{X: (r.Min.X + r.Max.X) / 2, Y: r.Min.Y + graph.LineSize*0.35}, chart.About, text)
	return append(taken, r)
}

// labelArea finds a free place for a label on a path, as near to its end as possible. If there is none, it returns the
// middle of the last curve.
func (d *drawing) labelArea(path []graph.Point, width vg.Length, taken []vg.Rectangle) vg.Rectangle {
	at := func(end int, share float64) vg.Rectangle {
		a, b := path[end-1], path[end]
		bend := share * share * (3 - 2*share) // approximates the sideways motion of the curve
		middle := onCanvas(graph.Point{X: a.X + bend*(b.X-a.X), Y: a.Y + share*(b.Y-a.Y)})
		if d.layout.Across {
			middle = onCanvas(graph.Point{X: a.X + share*(b.X-a.X), Y: a.Y + bend*(b.Y-a.Y)})
		}
		half := vg.Point{X: width / 2, Y: graph.LineSize * 0.7}
		return vg.Rectangle{Min: middle.Sub(half), Max: middle.Add(half)}
	}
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
