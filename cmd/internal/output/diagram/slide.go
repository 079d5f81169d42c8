package diagram

import (
	"fmt"

	"gonum.org/v1/plot/vg"

	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/output/graph"
)

// Two factors set the size of the graph in a picture of a requested size. The zoom magnifies the whole picture,
// including the caption. The scale then fits the graph alone into the area that the caption leaves.
const (
	maxScale      = 2.2
	readableScale = 0.85 // on a slide of 1280 x 720, the names of the nodes are then 15 pixels high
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

// Arrange returns the most detailed version of the graph that is readable at a requested size. It first drops the
// details of the nodes. If that is not enough, it drops the nodes that matter least, and says so in the subtitle. A
// block diagram keeps all of its nodes, because it would be wrong without them. zoom is the factor by which the caller
// will magnify the picture.
func (d *drawing) Arrange(width, height, zoom vg.Length) chart.Picture {
	// readable is the smallest acceptable scale. The size of text in pixels is proportional to scale times zoom. Above
	// maxReadableZoom, the scale may shrink as the zoom grows, so that the smallest text keeps its size.
	readable := readableScale * float64(min(1, maxReadableZoom/zoom))
	s := layoutSearch{full: d, width: width, height: height, best: d}
	if s.try(d.Graph, readable) {
		return s.best
	}
	const oneLine, noLines = 1, 0 // how many lines of details each node keeps
	if s.try(d.Brief(oneLine), readable) {
		return s.best
	}
	// Without details, the names may shrink to the size that the details would have had.
	const nameShrink = graph.LineSize / graph.NameSize
	if s.try(d.Brief(noLines), readable*nameShrink) {
		return s.best
	}
	if d.Sideways { // a block diagram
		return s.best
	}
	const maxKept, minKept = 200, 4
	// Keep only the n most important nodes. Each round drops an eighth of them.
	for n := min(len(d.Nodes)-1, maxKept); n >= minKept; n = n * 7 / 8 {
		if s.try(d.Worst(n).Brief(oneLine), readable) {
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
}

// try lays out g and, if that succeeds, stores the drawing in s.best. It reports whether the search is done. That is so
// if the drawing fits at a scale of at least minScale, or if there is no room or no node to draw.
func (s *layoutSearch) try(g *graph.Graph, minScale float64) (done bool) {
	next := &drawing{Caption: s.full.Caption, Graph: g, children: g.Inside(), fillsPicture: true}
	if len(g.Nodes) < len(s.full.Nodes) {
		next.Caption = s.full.WithNote(s.full.omissionNote(len(g.Nodes)))
	}
	w, h := next.graphArea(s.width, s.height)
	if w <= 0 || h <= 0 || len(g.Nodes) == 0 {
		return true // Draw reports that there is nothing to show
	}
	layout, err := g.PlaceIn(measure, w, h)
	if err != nil {
		return false
	}
	next.layout = layout
	s.best = next
	return layout.Scale(w, h) >= minScale
}

// omissionNote returns the sentence that says how many of the nodes are drawn.
func (d *drawing) omissionNote(shown int) string {
	const note = "Only %d of %d nodes fit at this size, so the least important ones are left out."
	return fmt.Sprintf(note, shown, len(d.Nodes))
}
