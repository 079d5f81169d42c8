package diagram

import (
	"fmt"
	"strings"

	"nines/cmd/internal/chart"
	"nines/cmd/internal/graph"
)

// A TextFormat leaves the layout to others.
type TextFormat struct {
	Name string
	Text func(g *graph.Graph, title string) string
}

// TextFormats are all of them. To add one, write its function and add it here.
var TextFormats = []TextFormat{{"dot", DOT}, {"mermaid", Mermaid}}

// alarm is the colour of what is down, or is to be looked at.
const alarm = "#c4380d"

// DOT writes the graph in the language of Graphviz.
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
	b.WriteString("]\n  node [shape=box, style=\"rounded,filled\", fontname=Helvetica, fillcolor=\"#f5f6f8\"]\n  edge [fontname=Helvetica]\n")
	nodes(g, &b, func(i int, holds bool) string {
		n := &g.Nodes[i]
		label := quoted(text(n))
		switch {
		case holds && (n.State == graph.Down || n.Single && !g.Failed):
			return fmt.Sprintf("subgraph %s {\n  label=%s\n  color=%q", quoted("cluster "+n.ID), label, alarm)
		case holds:
			return fmt.Sprintf("subgraph %s {\n  label=%s", quoted("cluster "+n.ID), label)
		case n.Kind == graph.Junction && n.Name == "":
			label += `, shape=point`
		case n.State == graph.Down:
			label += fmt.Sprintf(`, fillcolor=%q, fontcolor=white`, alarm)
		case g.Alarming(n):
			label += fmt.Sprintf(`, color=%q, penwidth=2`, alarm)
		}
		return fmt.Sprintf("%s [label=%s]", quoted(n.ID), label)
	}, "}")
	for _, e := range g.Edges {
		var marks []string
		if e.Relation != graph.Needs {
			marks = append(marks, "style="+relations[e.Relation].dot)
		}
		if e.Label != "" {
			marks = append(marks, "label="+quoted(e.Label))
		}
		style := ""
		if marks != nil {
			style = " [" + strings.Join(marks, ", ") + "]"
		}
		fmt.Fprintf(&b, "  %s -> %s%s\n", quoted(g.Nodes[e.From].ID), quoted(g.Nodes[e.To].ID), style)
	}
	b.WriteString("}\n")
	return b.String()
}

// Mermaid writes the graph as a flowchart of Mermaid.
func Mermaid(g *graph.Graph, title string) string {
	escaped := strings.NewReplacer("&", "&amp;", `"`, "&quot;", "<", "&lt;", ">", "&gt;", "#", "&num;", "\n", "<br/>").Replace
	var b strings.Builder
	direction := "TD"
	if g.Sideways {
		direction = "LR"
	}
	title = strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(title)
	fmt.Fprintf(&b, "---\ntitle: \"%s\"\n---\nflowchart %s\n", title, direction)
	nodes(g, &b, func(i int, holds bool) string {
		n := &g.Nodes[i]
		label := escaped(text(n))
		switch {
		case holds:
			return fmt.Sprintf(`subgraph n%d["%s"]`, i, label)
		case n.Kind == graph.Junction && n.Name == "":
			return fmt.Sprintf(`n%d(( ))`, i)
		case n.Kind == graph.System:
			return fmt.Sprintf(`n%d(["%s"])`, i, label)
		}
		return fmt.Sprintf(`n%d["%s"]`, i, label)
	}, "end")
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

// nodes writes the nodes, each as the function says, which is told whether others
// stand in it: these follow, and then the end.
func nodes(g *graph.Graph, b *strings.Builder, write func(i int, holds bool) string, end string) {
	inside := g.Inside()
	var level func(list []int, indent string)
	level = func(list []int, indent string) {
		for _, i := range list {
			b.WriteString(indent + strings.ReplaceAll(write(i, inside[i] != nil), "\n", "\n"+indent) + "\n")
			if inside[i] != nil {
				level(inside[i], indent+"  ")
				b.WriteString(indent + end + "\n")
			}
		}
	}
	level(inside[len(g.Nodes)], "  ")
}

// text of a node, its lines put together.
func text(n *graph.Node) string {
	return chart.Clean(n.Name) + strings.Join(append([]string{""}, n.Lines...), "\n")
}
