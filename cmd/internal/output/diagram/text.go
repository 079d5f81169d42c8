package diagram

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"

	"nines/cmd/internal/output/graph"
	"nines/cmd/internal/words/safe"
)

// A TextFormat writes a graph as source text for another tool, which does the layout.
type TextFormat struct {
	Name string
	Text func(g *graph.Graph, title string) string
}

// TextFormats lists the supported text formats. To add one, write its function and add it here.
var TextFormats = []TextFormat{{Name: "dot", Text: DOT}, {Name: "mermaid", Text: Mermaid}}

const (
	alarmColor  = "#c4380d" // of nodes that are down
	markedColor = "#f9c48f" // of the largest causes of downtime, and of nodes that fail some requests
)

// DOT returns the graph in the DOT language of Graphviz, with title as its label. Nodes that contain others become
// clusters. Nodes that are down or marked get a color.
func DOT(g *graph.Graph, title string) string {
	g = cmp.Or(g.AsText, g)
	var b strings.Builder
	b.WriteString("digraph {\n")
	fmt.Fprintf(&b, "  graph [label=%s, labelloc=t, fontname=Helvetica", quoteDOT(title))
	if g.Sideways {
		b.WriteString(", rankdir=LR")
	}
	b.WriteString("]\n")
	b.WriteString(`  node [shape=box, style="rounded,filled", fontname=Helvetica, fillcolor="#f5f6f8"]` + "\n")
	b.WriteString("  edge [fontname=Helvetica]\n")
	w := nodeWriter{out: &b, graph: g, declare: declareDOTNode, closeContainer: "}"}
	w.writeAll()
	for _, e := range g.Edges {
		from, to := quoteDOT(g.Nodes[e.From].ID), quoteDOT(g.Nodes[e.To].ID)
		fmt.Fprintf(&b, "  %s -> %s%s\n", from, to, dotEdgeAttributes(e))
	}
	b.WriteString("}\n")
	return b.String()
}

// quoteDOT returns s as a quoted string of the DOT language.
func quoteDOT(s string) string {
	return `"` + strings.NewReplacer(`\`, `\\`, "&", "&amp;", `"`, `\"`, "\n", `\n`).Replace(s) + `"`
}

// declareDOTNode returns the DOT statement for node i of g. For a container, it returns the opening lines of a cluster.
func declareDOTNode(g *graph.Graph, i int, isContainer bool) string {
	n := &g.Nodes[i]
	label := quoteDOT(nodeText(n))
	if isContainer {
		opening := fmt.Sprintf("subgraph %s {\n  label=%s", quoteDOT("cluster "+n.ID), label)
		if n.State == graph.Down {
			opening += fmt.Sprintf("\n  color=%q", alarmColor)
		} else if n.Marked {
			opening += fmt.Sprintf("\n  bgcolor=%q", markedColor)
		}
		return opening
	}
	attributes := "label=" + label
	switch {
	case isDot(n): // an unnamed junction
		attributes += ", shape=point"
	case n.State == graph.Down && !n.Partial:
		attributes += fmt.Sprintf(", fillcolor=%q, fontcolor=white", alarmColor)
	case n.Marked || n.Partial:
		attributes += fmt.Sprintf(", fillcolor=%q", markedColor)
	}
	return fmt.Sprintf("%s [%s]", quoteDOT(n.ID), attributes)
}

// dotEdgeAttributes returns the style and label of e, such as ` [style=dashed, label="fallback"]`. It returns "" for a
// hard dependency without a label.
func dotEdgeAttributes(e graph.Edge) string {
	var attributes []string
	if e.Relation != graph.Needs { // a hard dependency has the default style
		attributes = append(attributes, "style="+styleOf(e).dot)
	}
	if e.ToCause {
		e.Label = causeStyle.legend
	}
	if e.Label != "" {
		attributes = append(attributes, "label="+quoteDOT(e.Label))
	}
	if attributes == nil {
		return ""
	}
	return " [" + strings.Join(attributes, ", ") + "]"
}

// Mermaid returns the graph as a Mermaid flowchart with a title. Nodes that contain others become subgraphs. Nodes
// that are down or marked get a color.
func Mermaid(g *graph.Graph, title string) string {
	g = cmp.Or(g.AsText, g)
	var b strings.Builder
	direction := "TD" // top down
	if g.Sideways {
		direction = "LR" // left to right
	}
	yamlTitle := strings.NewReplacer(
		"&", "&amp;", "<", "&lt;", `\`, "&bsol;", `"`, `\"`, "\n", `\n`, "%%", `\x25\x25`,
	).Replace(title)
	fmt.Fprintf(&b, "---\ntitle: \"%s\"\n---\nflowchart %s\n", yamlTitle, direction)
	w := nodeWriter{out: &b, graph: g, declare: declareMermaidNode, closeContainer: "end"}
	w.writeAll()
	for _, e := range g.Edges {
		fmt.Fprintf(&b, "  n%d %s n%d\n", e.From, mermaidArrow(e), e.To)
	}
	for i := range g.Nodes {
		if n := &g.Nodes[i]; n.State == graph.Down && !n.Partial {
			fmt.Fprintf(&b, "  style n%d fill:%s,color:#fff\n", i, alarmColor)
		} else if n.Marked || n.Partial {
			fmt.Fprintf(&b, "  style n%d fill:%s,color:#000\n", i, markedColor)
		}
	}
	return b.String()
}

// escapeMermaid escapes s for use between double quotes in Mermaid. Even there, "%%{" starts a directive, "$$" a
// formula, "fa:fa-" an icon, and a backquote or an asterisk Markdown. A line with "direction LR" anywhere is a statement.
func escapeMermaid(s string) string {
	s = strings.NewReplacer(
		"&", "&amp;", `"`, "&quot;", "<", "&lt;", ">", "&gt;", "#", "&num;", "\n", "<br/>", `\`, "&bsol;",
		"%%", "&percnt;&percnt;", "$$", "&dollar;&dollar;", "`", "&grave;",
		"*", "&ast;", ":fa-", "&colon;fa-",
	).Replace(s)
	return mermaidDirection.ReplaceAllString(s, "direction&nbsp;$1")
}

var mermaidDirection = regexp.MustCompile(`direction[\s\pZ\x{FEFF}]+([A-Z]{2})`)

// declareMermaidNode returns the Mermaid statement for node i of g, whose ID is "n" followed by i. For a container, it
// returns the opening line of a subgraph.
func declareMermaidNode(g *graph.Graph, i int, isContainer bool) string {
	n := &g.Nodes[i]
	label := escapeMermaid(nodeText(n))
	switch {
	case isContainer:
		return fmt.Sprintf(`subgraph n%d["%s"]`, i, label)
	case isDot(n):
		return fmt.Sprintf(`n%d(( ))`, i) // a circle
	case n.Kind == graph.System:
		return fmt.Sprintf(`n%d(["%s"])`, i, label) // a rounded box
	}
	return fmt.Sprintf(`n%d["%s"]`, i, label) // a rectangle
}

// mermaidArrow returns the arrow for e with any label, such as `-.->|"fallback"|`.
func mermaidArrow(e graph.Edge) string {
	arrow := styleOf(e).mermaid
	label := escapeMermaid(e.Label)
	if label == "" && (e.Relation == graph.Uses || e.ToCause) {
		label = styleOf(e).legend
	}
	if label == "" {
		return arrow
	}
	return arrow + `|"` + label + `"|`
}

// A nodeWriter writes the declarations of a graph's nodes in a text format. A container, which is a node with others
// inside it, is followed by its indented children and a closing line.
type nodeWriter struct {
	out            *strings.Builder
	graph          *graph.Graph
	declare        func(g *graph.Graph, i int, isContainer bool) string // formats node i
	closeContainer string
}

// writeAll writes all nodes of the graph.
func (w nodeWriter) writeAll() {
	children := w.graph.Inside()
	topLevel := children[len(w.graph.Nodes)] // the last element lists the nodes that are in no container
	w.write(topLevel, children, "  ")
}

// write writes the given nodes and everything inside them. children lists the nodes inside each node.
func (w nodeWriter) write(nodes []int, children [][]int, indent string) {
	for _, i := range nodes {
		isContainer := children[i] != nil
		declaration := w.declare(w.graph, i, isContainer)
		w.out.WriteString(indent + strings.ReplaceAll(declaration, "\n", "\n"+indent) + "\n")
		if isContainer {
			w.write(children[i], children, indent+"  ")
			w.out.WriteString(indent + w.closeContainer + "\n")
		}
	}
}

// nodeText returns a node's name and its lines of details, separated by newlines.
func nodeText(n *graph.Node) string {
	return strings.Join(append([]string{safe.Text(n.Name)}, n.UncaptionedLines()...), "\n")
}
