package graph

import (
	"fmt"

	"nines/model"
)

// Blocks returns the reliability block diagram of target, a service or system of s. The diagram reads from left to
// right. Each named dependency is one block. The target's own redundant groups appear as parallel branches. It returns
// an error if the system cannot be evaluated with the failures in s.Down.
func Blocks(s *Subject, target model.Target) (*Graph, error) {
	b, err := newBuilder(s)
	if err != nil {
		return nil, err
	}
	d := blockDiagram{builder: b, out: *b.graph, blocksByID: map[string][]int{}}
	d.out.Sideways = true
	// The diagram runs from one junction to another. Nothing leads into the first one.
	start := d.junction(noLabel, nil)
	ends := d.expand(target.Node, start)
	d.junction(noLabel, ends)

	d.markRepeatedBlocks()
	d.noteUndrawnCauses(&d.out)
	d.addShareLines(&d.out)
	return &d.out, nil
}

// markRepeatedBlocks adds an asterisk to the blocks that appear more than once, and a note that explains it.
func (d *blockDiagram) markRepeatedBlocks() {
	repeated := false
	for _, blocks := range d.blocksByID {
		if len(blocks) > 1 {
			repeated = true
			for _, i := range blocks {
				d.out.Nodes[i].Name += " *"
			}
		}
	}
	if repeated {
		d.out.addNote("Blocks marked * are the same component or service, drawn more than once.")
	}
}

// A blockDiagram is a reliability block diagram under construction.
//
// The diagram grows from left to right. Each method takes the loose ends of the diagram so far, which are edges without
// a destination. It attaches something to them and returns the new loose ends.
type blockDiagram struct {
	*builder
	out        Graph            // the diagram; the builder's own graph only supplies nodes to copy from
	blocksByID map[string][]int // by node ID, the indexes of the blocks that represent it
}

// add appends node n to the diagram, and connects the loose ends to it. It returns one new loose end that starts at n.
func (d *blockDiagram) add(n Node, ends []Edge) []Edge {
	to := len(d.out.Nodes)
	d.out.Nodes = append(d.out.Nodes, n)
	for _, e := range ends {
		e.To = to
		d.out.Edges = append(d.out.Edges, e)
	}
	return []Edge{{From: to}}
}

// noLabel is the label of a junction that is drawn as a plain dot.
const noLabel = ""

// junction adds a point where branches split or join, with a label or noLabel. It connects the loose ends to that
// point, and returns one new loose end that starts there.
func (d *blockDiagram) junction(label string, ends []Edge) []Edge {
	id := fmt.Sprintf("joint %d", len(d.out.Nodes))
	return d.add(Node{ID: id, Name: label, Kind: Junction, Parent: noParent}, ends)
}

// block adds n to the diagram, connects the loose ends to it, and returns one new loose end that starts at n. If the
// diagram already has a block with the ID of n, the new ID gets a number.
func (d *blockDiagram) block(n Node, ends []Edge) []Edge {
	blocks := append(d.blocksByID[n.ID], len(d.out.Nodes))
	d.blocksByID[n.ID] = blocks
	if len(blocks) > 1 {
		n.ID = fmt.Sprintf("%s, %d", n.ID, len(blocks))
	}
	return d.add(n, ends)
}

// singleBlock adds System.Nodes[node] as a single block, without its contents. It connects the loose ends to the block,
// and returns one new loose end that starts there.
func (d *blockDiagram) singleBlock(node int, ends []Edge) []Edge {
	n := &d.System.Nodes[node]
	if n.Kind != model.Leaf {
		// Build the node as the dependency view would, and copy it into the diagram.
		i := d.addModelNode(node)
		return d.block(d.graph.Nodes[i], ends)
	}
	// A leaf refers to one part, such as a component or a failure domain.
	p := &d.System.Parts[n.Part]
	box := Node{ID: p.Name, Name: p.Name, Kind: Part, Parent: noParent}
	if p.Kind == model.ServiceItself { // the service's own failures, which need an ID other than the service's
		box.ID += " itself"
		box.Name = causeName(p.Name, p.Kind.Cause())
	}
	d.describeParts(&box, []int{n.Part})
	return d.block(box, ends)
}

// attach adds System.Nodes[node] to the diagram, connects the loose ends to it, and returns the new loose ends. A
// service or a named system becomes one block. Any other node is expanded into its children, in series or in parallel.
func (d *blockDiagram) attach(node int, ends []Edge) []Edge {
	node = d.System.Original(node) // a node has a copy for each priority of requests, but is drawn only once
	n := &d.System.Nodes[node]
	if n.Kind == model.Service || (n.Name != "" && !isGroup(n)) {
		return d.singleBlock(node, ends)
	}
	return d.expand(node, ends)
}
