package graph

import (
	"fmt"

	"nines/model"
)

// Blocks shows what is in series and what in parallel for one target: a
// reliability block diagram, from left to right. What the target needs is one
// block each, its own groups are opened.
func Blocks(s *Subject, target model.Target) (*Graph, error) {
	b, err := newBuilder(s)
	if err != nil {
		return nil, err
	}
	d := diagram{builder: b, out: *b.g, drawn: map[string][]int{}}
	d.out.Sideways = true
	ends := d.open(target.Node, d.junction("", nil))
	d.junction("", ends)
	again := false
	for _, blocks := range d.drawn {
		for _, i := range blocks {
			if len(blocks) > 1 {
				d.out.Nodes[i].Name += " *"
				again = true
			}
		}
	}
	if again {
		d.out.addNote("Blocks marked * are the same component or service, drawn more than once.")
	}
	d.noteHidden(&d.out)
	d.addShareLines(&d.out)
	return &d.out, nil
}

// A diagram is a block diagram being built. Its methods take and return ways: the dangling edges at the end of what is
// drawn so far.
type diagram struct {
	*builder
	out   Graph
	drawn map[string][]int // the blocks of each thing, by its ID
}

// add appends a node, connects all ways to it, and returns its outgoing way.
func (d *diagram) add(n Node, ways []Edge) []Edge {
	to := len(d.out.Nodes)
	d.out.Nodes = append(d.out.Nodes, n)
	for _, e := range ways {
		e.To = to
		d.out.Edges = append(d.out.Edges, e)
	}
	return []Edge{{From: to}}
}

// junction returns where ways meet.
func (d *diagram) junction(name string, ways []Edge) []Edge {
	return d.add(Node{ID: fmt.Sprintf("joint %d", len(d.out.Nodes)), Name: name, Kind: Junction, Parent: -1}, ways)
}

// block draws a thing as one block, which may have been drawn before.
func (d *diagram) block(n Node, ways []Edge) []Edge {
	blocks := append(d.drawn[n.ID], len(d.out.Nodes))
	d.drawn[n.ID] = blocks
	if len(blocks) > 1 {
		n.ID = fmt.Sprintf("%s, %d", n.ID, len(blocks))
	}
	return d.add(n, ways)
}

// single draws a node of the structure as one block.
func (d *diagram) single(node int, ways []Edge) []Edge {
	n := &d.System.Nodes[node]
	if n.Kind != model.Leaf {
		return d.block(d.g.Nodes[d.visit(node)], ways)
	}
	p := &d.System.Parts[n.Part]
	g := Node{ID: p.Name, Name: p.Name, Kind: Part, Parent: -1}
	if p.Kind == model.ServiceItself {
		g.ID += " itself"
		g.Name = causeName(p.Name, p.Kind.Cause())
	}
	d.describe(&g, []int{n.Part})
	return d.block(g, ways)
}

// draw draws a node of the structure: one with a name of its own as one block.
func (d *diagram) draw(node int, ways []Edge) []Edge {
	n := &d.System.Nodes[node]
	if n.Kind == model.Service || n.Name != "" && groupNames[n.Kind] == "" {
		return d.single(node, ways)
	}
	return d.open(node, ways)
}
