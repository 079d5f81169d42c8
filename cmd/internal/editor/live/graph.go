package live

import (
	"context"
	"fmt"
	"strings"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/output/graph"
	"nines/cmd/internal/summary"
	"nines/model"
)

// A Graph is the dependency diagram on the page of `nines watch`. It is already laid out, so the page only draws it.
type Graph struct {
	Of     string  `json:"of"`     // the service that determines the colors
	Caused string  `json:"caused"` // what the shares are of, such as "downtime"
	Width  float64 `json:"width"`
	Height float64 `json:"height"`
	Nodes  []Node  `json:"nodes"`
	Edges  []Edge  `json:"edges"`

	Accuracy string `json:"accuracy"` // of the simulated availabilities in the boxes, or ""

	Narrow *Graph `json:"narrow,omitempty"` // the same boxes in one column, if the diagram is too wide for a phone
}

// A Node is a box with its texts.
type Node struct {
	graph.Box
	Text  graph.Box `json:"text"`  // the texts are centered at its top
	Frame bool      `json:"frame"` // it contains other nodes
	Name  string    `json:"name"`
	Lines []string  `json:"lines"`
	Kind  string    `json:"kind"`
	Share float64   `json:"share"` // 0 unless the node is one of the largest causes
}

// An Edge is a line from a service to one of its dependencies.
type Edge struct {
	Points   []graph.Point `json:"points"`
	Relation string        `json:"relation"`
	Reversed bool          `json:"reversed"`
	Label    string        `json:"label"`
	LabelBox graph.Box     `json:"labelBox"` // empty if the label is not drawn
}

// The names of the kinds of boxes and lines, as the page's style sheet knows them.
var (
	kinds = [...]string{
		graph.System:   "system",
		graph.Service:  "service",
		graph.Part:     "part",
		graph.Group:    "group",
		graph.Domain:   "domain",
		graph.Junction: "junction",
	}
	relations = [...]string{
		graph.Needs:    "needs",
		graph.SomeOf:   "needs",
		graph.Fallback: "fallback",
		graph.Uses:     "uses",
		graph.Starts:   "uses", // a start dependency is drawn like a soft one, but has a label
	}
)

// maxGraphNodes is the size above which a diagram is too crowded to read.
const maxGraphNodes = 150

// layOut returns the dependency diagram, colored for the shown service, or else the reason why there is none.
func (e *evaluation) layOut(ctx context.Context) (diagram *Graph, reason string) {
	explained, err := e.analysis.Overview(ctx, []string{e.shown.Target.Name})
	if err != nil || len(explained) == 0 { // the causes are unknown, so show only the result
		explained = []model.Explanation{{Result: *e.shown}}
	}
	// Label each component with its own steady-state unavailability, unless the explanation is about a mission.
	missionTime := explained[0].At
	steadyState := missionTime == 0
	ownUnavailability := func(part int) (down float64, applies bool) {
		return analyze.OwnUnavailability(&e.sys.Parts[part]), steadyState && e.sys.RenewalInterval(part) == 0
	}
	subject := &graph.Subject{
		System:       e.sys,
		Targets:      e.sys.Targets,
		Results:      e.results,
		Explanations: explained,
		Own:          ownUnavailability,
	}
	if x, _ := e.analysis.Focused(ctx, e.shown.Target.Name); x != nil { // The summary reports any error.
		mission := summary.MissionOf(e.sys, x, e.analysis.At)
		subject.Refocus(x, mission, analyze.OwnFailure(e.sys, mission))
	}
	g, err := graph.Depends(subject)
	if err != nil {
		return nil, "The diagram cannot be drawn: " + err.Error() + "."
	}
	if len(g.Nodes) < 2 {
		return nil, "There are no dependencies to draw."
	}
	if len(g.Nodes) > maxGraphNodes {
		return nil, fmt.Sprintf("The diagram has %d boxes, and this page draws at most %d. Run `nines graph` in a terminal.",
			len(g.Nodes), maxGraphNodes)
	}
	layout, err := g.Place(textWidth)
	if err != nil {
		return nil, "The diagram cannot be drawn: " + err.Error() + "."
	}
	service := summary.NamesIn(e.sys).Label(e.shown.Target.Name)
	out := newGraph(service, g, layout)
	var availabilities []model.Value
	for _, r := range e.results {
		availability, _ := r.Find(model.Availability)
		availabilities = append(availabilities, availability)
	}
	out.Accuracy = simulatedAccuracy(availabilities...)
	if layout.Width*minPhoneScale > phoneWidth {
		column, columnLayout := g.Column(layout, textWidth, wrapDetails, phoneWidth)
		out.Narrow = newGraph(service, column, columnLayout)
	}
	return out, ""
}

const (
	phoneWidth    = 354 // the room for a diagram on a screen of 390 pixels
	minPhoneScale = 0.8 // Smaller text is hard to read.
)

// wrapDetails breaks the details of a box into lines of at most the given width.
func wrapDetails(text string, width float64) (lines []string) {
	for word := range strings.FieldsSeq(text) {
		if last := len(lines) - 1; last >= 0 && textWidth(lines[last]+" "+word, graph.LineSize, false /* bold */) <= width {
			lines[last] += " " + word
		} else {
			lines = append(lines, word)
		}
	}
	return lines
}

// newGraph converts a graph and its layout for the page. Its colors show the causes of the given service.
// Edges without a path are left out.
func newGraph(service string, g *graph.Graph, layout *graph.Layout) *Graph {
	out := &Graph{Of: service, Caused: g.Caused, Width: layout.Width, Height: layout.Height}
	children := g.Inside()
	for i, n := range g.Nodes {
		if !n.Marked {
			n.Share = 0
		}
		out.Nodes = append(out.Nodes, Node{
			Box:   layout.Nodes[i],
			Text:  layout.TextBox(i),
			Frame: children[i] != nil,
			Name:  n.Name,
			Lines: append([]string{}, n.Lines...), // never null in JSON
			Kind:  kinds[n.Kind],
			Share: n.Share,
		})
	}
	for i, edge := range g.Edges {
		if layout.Edges[i] != nil {
			out.Edges = append(out.Edges, Edge{
				Points:   layout.Edges[i],
				Relation: relations[edge.Relation],
				Reversed: layout.Reversed[i],
				Label:    edge.Label,
				LabelBox: layout.Labels[i],
			})
		}
	}
	return out
}

// textWidth estimates the width of a text in Helvetica, erring on the wide side. Measuring it would need a font, which
// is larger than everything else that the page loads.
func textWidth(text string, size float64, bold bool) float64 {
	ems := 0.0 // the width in multiples of the font size
	for _, r := range text {
		switch {
		case strings.ContainsRune("ijl.,:;'|!", r):
			ems += 0.3
		case strings.ContainsRune(" ftr()[]-·I/", r):
			ems += 0.36
		case strings.ContainsRune("mwMW%@", r):
			ems += 0.9
		case r >= 'A' && r <= 'Z':
			ems += 0.72
		default:
			ems += 0.56
		}
	}
	if bold {
		ems *= 1.06
	}
	return size * ems
}
