package live

import (
	"context"
	"strings"

	"nines/cmd/internal/graph"
	"nines/model"
	"nines/model/analytic"
)

// A Graph shows who needs whom, laid out: the page only has to draw it.
type Graph struct {
	Of     string  `json:"of"` // the target whose downtime gives the colours
	Width  float64 `json:"width"`
	Height float64 `json:"height"`
	Nodes  []Node  `json:"nodes"`
	Edges  []Edge  `json:"edges"`
}

// A Node is a box with its texts.
type Node struct {
	graph.Box
	Name   string   `json:"name"`
	Lines  []string `json:"lines"`
	Kind   string   `json:"kind"`
	Share  float64  `json:"share"`  // of the downtime
	Single bool     `json:"single"` // it makes requests fail by itself
}

// An Edge leads through points from what needs to what is needed.
type Edge struct {
	Points   []graph.Point `json:"points"`
	Relation string        `json:"relation"`
	Reversed bool          `json:"reversed"`
}

var (
	kinds     = [...]string{graph.System: "system", graph.Service: "service", graph.Part: "part", graph.Group: "group", graph.Domain: "domain", graph.Junction: "junction"}
	relations = [...]string{graph.Needs: "needs", graph.SomeOf: "needs", graph.Fallback: "fallback", graph.Uses: "uses"}
)

// maxGraphNodes is how many boxes still tell something.
const maxGraphNodes = 150

// layOut returns the graph of a system with its results; nil if there is none.
func layOut(ctx context.Context, sys *model.System, results []model.Result, options analytic.Options) *Graph {
	if len(results) == 0 {
		return nil
	}
	options.Targets, options.LongRun, options.Measures = []string{results[0].Target.Name}, true, nil
	explained, _, err := analytic.Explain(ctx, sys, analytic.ExplainOptions{Options: options, Order: 1})
	if err != nil || len(explained) == 0 {
		explained = []model.Explanation{{Result: results[0]}}
	}
	g, err := graph.Depends(&graph.Subject{
		System: sys, Targets: sys.Targets, Results: results, Explanations: explained,
		Own: func(part int) (float64, bool) { return analytic.Down(&sys.Parts[part]), explained[0].At == 0 }, // of a mission it says nothing
	})
	if err != nil || len(g.Nodes) > maxGraphNodes {
		return nil
	}
	layout, err := g.Place(textWidth)
	if err != nil {
		return nil
	}
	out := &Graph{Of: results[0].Target.Name, Width: layout.Width, Height: layout.Height}
	for i, n := range g.Nodes {
		out.Nodes = append(out.Nodes, Node{layout.Nodes[i], n.Name, append([]string{}, n.Lines...), kinds[n.Kind], n.Share, n.Single})
	}
	for i, e := range g.Edges {
		if layout.Edges[i] != nil {
			out.Edges = append(out.Edges, Edge{layout.Edges[i], relations[e.Relation], layout.Reversed[i]})
		}
	}
	return out
}

// textWidth estimates the width of a text in Helvetica, rather too high than too low. A font would be larger than
// everything else that the page loads.
func textWidth(text string, size float64, bold bool) float64 {
	ems := 0.0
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
