package diagram

import (
	"slices"

	"gonum.org/v1/plot/vg"

	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/output/graph"
)

// Two factors set the size of the graph in a picture of a requested size. The zoom magnifies the whole picture,
// including the caption. The scale then fits the graph alone into the area that the caption leaves.
const (
	maxScale      = 2.2
	readableScale = 0.85 // on a slide of 1280 x 720, the names of the nodes are then 15 pixels high
	leastScale    = 0.75 // smaller text is accepted to keep the numbers, or to keep blocks open
	// maxReadableZoom is the zoom of a slide of 1920 x 1080. Larger pictures get more detail, not larger text.
	maxReadableZoom = 2.1
)

// graphArea returns the size that the caption and the legend leave for the graph.
func (d *drawing) graphArea(width, height vg.Length) (graphWidth, graphHeight float64) {
	return float64(width - 2*chart.Margin), float64(height - d.frameHeight(width))
}

// Fits reports whether the graph has room at a scale of at least 1, at which its text matches that of the caption.
func (d *drawing) Fits(width, height vg.Length) bool {
	return d.layout.Scale(d.graphArea(width, height)) >= 1
}

// Arrange returns the most detailed version of the graph that is readable at a requested size. It first closes the
// frames that repeat another, and then drops the details of the nodes and the edges to shared dependencies. If that is
// not enough, it drops the nodes that matter least, and says so in a footnote. A block diagram would be wrong without
// them, so it closes blocks instead. zoom is the factor by which the caller will magnify the picture.
func (d *drawing) Arrange(width, height, zoom vg.Length) chart.Picture {
	// readable is the smallest acceptable scale. The size of text in pixels is proportional to scale times zoom. Above
	// maxReadableZoom, the scale may shrink as the zoom grows, so that the smallest text keeps its size.
	readable := readableScale * float64(min(1, maxReadableZoom/zoom))
	// Without details, the names may shrink to the size that the details would have had.
	const nameShrink = graph.LineSize / graph.NameSize
	return d.newSearch(width, height).simplify(readable, readable*leastScale/readableScale, readable*nameShrink)
}

// simplify tries the versions that Arrange describes. It accepts the full graph at the scale readable, boxes with one
// detail at least, and boxes without details at bareScale.
func (s *layoutSearch) simplify(readable, least, bareScale float64) *drawing {
	whole := s.full.unwrapped
	const oneLine, noLines = 1, 0 // how many lines of details each node keeps
	if whole.Sideways {           // a block diagram
		g := whole
		for !s.tryNarrowed(g, least) {
			if g.Outline == nil {
				if !s.tryNarrowed(g.Brief(oneLine), least) {
					s.tryNarrowed(g.Brief(noLines), least)
				}
				break
			}
			g = g.Outline
		}
		return s.best
	}
	closed := whole.WithCopiesClosed()
	if len(closed.Nodes) < len(whole.Nodes) && s.tryNarrowed(whole, readable) {
		return s.best
	}
	if s.tryNarrowed(closed, readable) || s.tryNarrowed(closed.Brief(oneLine), least) {
		return s.best
	}
	bare := closed.Brief(noLines)
	if sparse := bare.WithFewerEdges(); len(sparse.Edges) < len(bare.Edges) && s.tryNarrowed(sparse, bareScale) {
		return s.best
	}
	if s.tryNarrowed(bare, bareScale) {
		return s.best
	}
	const maxKept, minKept = 200, 4
	// Keep only the n most important nodes. Each round drops an eighth of them.
	for n := min(len(closed.Nodes)-1, maxKept); n >= minKept; n = n * 7 / 8 {
		if s.tryNarrowed(closed.Worst(n).Brief(oneLine), least) {
			break
		}
	}
	return s.best
}

// A layoutSearch tries ever simpler versions of a drawing in a picture of a given size.
type layoutSearch struct {
	full          *drawing // with all nodes and details
	width, height vg.Length
	best          *drawing // the last version that could be laid out, or else full
	area          float64  // that the caption of full leaves
	measure       graph.Measure
}

func (d *drawing) newSearch(width, height vg.Length) *layoutSearch {
	w, h := d.graphArea(width, height)
	return &layoutSearch{full: d, width: width, height: height, best: d, area: w * h, measure: cachedMeasure()}
}

// try lays out g and, if that succeeds, stores the drawing in s.best. It reports whether the search is done. That is so
// if the drawing fits at a scale of at least minScale, or if there is no room or no node to draw.
func (s *layoutSearch) try(g *graph.Graph, minScale float64) (done bool) {
	g = wrapped(g, graph.MaxWidth)
	next := &drawing{Caption: s.full.Caption, Graph: g, children: g.Inside(), fillsPicture: true}
	w, h := next.graphArea(s.width, s.height)
	if w <= 0 || h <= 0 || len(g.Nodes) == 0 {
		return true // Draw reports that there is nothing to show
	}
	layout, err := g.PlaceIn(s.measure, w, h, minScale)
	if err != nil {
		return false
	}
	next.layout = layout
	s.best = next
	return layout.Scale(w, h) >= minScale
}

// tryNarrowed is like try, but also tries narrower boxes.
func (s *layoutSearch) tryNarrowed(g *graph.Graph, minScale float64) (done bool) {
	if g.Overfills(s.measure, s.area/minScale/minScale) {
		return false
	}
	if s.try(g, minScale) {
		return true
	}
	narrow := g.Narrowed(s.measure)
	isSame := func(a, b graph.Node) bool { return len(a.Lines) == len(b.Lines) }
	return !slices.EqualFunc(g.Nodes, narrow.Nodes, isSame) && s.try(narrow, minScale)
}

// cachedMeasure returns a function like measure that measures each text only once.
func cachedMeasure() graph.Measure {
	type key struct {
		text string
		size float64
		bold bool
	}
	widths := map[key]float64{}
	return func(text string, size float64, bold bool) float64 {
		k := key{text: text, size: size, bold: bold}
		if _, known := widths[k]; !known {
			widths[k] = measure(text, size, bold)
		}
		return widths[k]
	}
}
