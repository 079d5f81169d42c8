package diagram

import (
	"fmt"
	"strings"

	"nines/cmd/internal/chart"
	"nines/cmd/internal/graph"
)

// A TextFormat writes a graph as source text for another tool, which does the layout.
type TextFormat struct {
	Name string
	Text func(g *graph.Graph, title string) string
}

// TextFormats lists the supported text formats. To add one, write its function and add it here.
var TextFormats = []TextFormat{{Name: "dot", Text: DOT}, {Name: "mermaid", Text: Mermaid}}

// alarm is the color of nodes that are down, degraded or single points of failure.
const alarm = "#c4380d"

// DOT returns the graph in the DOT language of Graphviz, with title as its label. Nodes that contain others become
// clusters. Nodes that are down, degraded or marked as single points of failure get the alarm color.
func DOT(g *graph.Graph, title string) string {
	quoted := func(s string) string {
		return `"` + strings.NewReplacer(`\`, `\\`, "&", "&amp;", `"`, `\"`, "\n", `\n`).Replace(s) + `"`
	}
	var b strings.Builder
	b.WriteString("digraph {\n")
	fmt.Fprintf(&b, "  graph [label=%s, labelloc=t, fontname=Helvetica", quoted(title))
	if g.Sideways {
		b.WriteString(", rankdir=LR")
	}
	b.WriteString("]\n")
	b.WriteString(`  node [shape=box, style="rounded,filled", fontname=Helvetica, fillcolor="#f5f6f8"]` + "\n")
	b.WriteString("  edge [fontname=Helvetica]\n")
	// declare formats one node. A container opens a subgraph, which writeNodes closes with a brace.
	declare := func(i int, isContainer bool) string {
		n := &g.Nodes[i]
		label := quoted(nodeText(n))
		// Single points of failure are marked only if the graph shows no failed components.
		markedAsSingle := n.Single && !g.Failed
		switch {
		case isContainer && (n.State == graph.Down || markedAsSingle):
			return fmt.Sprintf("subgraph %s {\n  label=%s\n  color=%q", quoted("cluster "+n.ID), label, alarm)
		case isContainer:
			return fmt.Sprintf("subgraph %s {\n  label=%s", quoted("cluster "+n.ID), label)
		case n.Kind == graph.Junction && n.Name == "":
			label += `, shape=point`
		case n.State == graph.Down:
			label += fmt.Sprintf(`, fillcolor=%q, fontcolor=white`, alarm)
		case g.Alarming(n): // degraded, or a single point of failure
			label += fmt.Sprintf(`, color=%q, penwidth=2`, alarm)
		}
		return fmt.Sprintf("%s [label=%s]", quoted(n.ID), label)
	}
	writeNodes(g, &b, declare, "}")
	for _, e := range g.Edges {
		var attributes []string
		if e.Relation != graph.Needs { // a hard dependency has the default style
			attributes = append(attributes, "style="+relations[e.Relation].dot)
		}
		if e.Label != "" {
			attributes = append(attributes, "label="+quoted(e.Label))
		}
		style := ""
		if attributes != nil {
			style = " [" + strings.Join(attributes, ", ") + "]"
		}
		fmt.Fprintf(&b, "  %s -> %s%s\n", quoted(g.Nodes[e.From].ID), quoted(g.Nodes[e.To].ID), style)
	}
	b.WriteString("}\n")
	return b.String()
}

// Mermaid returns the graph as a Mermaid flowchart with a title. Nodes that contain others become subgraphs. Nodes
// that are down, degraded or marked as single points of failure get the alarm color.
func Mermaid(g *graph.Graph, title string) string {
	escaped := strings.NewReplacer(
		"&", "&amp;", `"`, "&quot;", "<", "&lt;", ">", "&gt;", "#", "&num;", "\n", "<br/>",
	).Replace
	var b strings.Builder
	direction := "TD"
	if g.Sideways {
		direction = "LR"
	}
	title = strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(title)
	fmt.Fprintf(&b, "---\ntitle: \"%s\"\n---\nflowchart %s\n", title, direction)
	// declare formats one node. In Mermaid, the brackets set the shape: (( )) is a circle, ([ ]) a rounded box
	// and [ ] a rectangle.
	declare := func(i int, isContainer bool) string {
		n := &g.Nodes[i]
		label := escaped(nodeText(n))
		switch {
		case isContainer:
			return fmt.Sprintf(`subgraph n%d["%s"]`, i, label)
		case n.Kind == graph.Junction && n.Name == "":
			return fmt.Sprintf(`n%d(( ))`, i)
		case n.Kind == graph.System:
			return fmt.Sprintf(`n%d(["%s"])`, i, label)
		}
		return fmt.Sprintf(`n%d["%s"]`, i, label)
	}
	writeNodes(g, &b, declare, "end")
	for _, e := range g.Edges {
		label := escaped(e.Label)
		if label == "" && e.Relation == graph.Uses {
			label = "soft dependency"
		}
		if label != "" {
			label = `|"` + label + `"|`
		}
		fmt.Fprintf(&b, "  n%d %s%s n%d\n", e.From, relations[e.Relation].mermaid, label, e.To)
	}
	for i := range g.Nodes {
		if n := &g.Nodes[i]; n.State == graph.Down {
			fmt.Fprintf(&b, "  style n%d fill:%s,color:#fff\n", i, alarm)
		} else if g.Alarming(n) {
			fmt.Fprintf(&b, "  style n%d stroke:%s,stroke-width:2px\n", i, alarm)
		}
	}
	return b.String()
}

// writeNodes writes the declaration of each node to b. The declare function formats one node. A container is followed
// by its indented children and then by the text end.
func writeNodes(g *graph.Graph, b *strings.Builder, declare func(i int, isContainer bool) string, end string) {
	inside := g.Inside()
	var level func(list []int, indent string)
	level = func(list []int, indent string) {
		for _, i := range list {
			declaration := declare(i, inside[i] != nil)
			b.WriteString(indent + strings.ReplaceAll(declaration, "\n", "\n"+indent) + "\n")
			if inside[i] != nil {
				level(inside[i], indent+"  ")
				b.WriteString(indent + end + "\n")
			}
		}
	}
	level(inside[len(g.Nodes)], "  ") // the extra last element lists the top-level nodes
}

// nodeText returns a node's name and its lines of details, separated by newlines.
func nodeText(n *graph.Node) string {
	return strings.Join(append([]string{chart.Clean(n.Name)}, n.Lines...), "\n")
}
