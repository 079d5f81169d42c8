package write

import (
	"slices"

	"nines/dsl/syntax"
	"nines/model"
)

// maxNesting is how deep a structure is nested before a part of it gets a name
// of its own.
const maxNesting = 5

// visit appends a node to the order, after what it needs.
func (w *writer) visit(node int, seen []bool) {
	if seen[node] {
		return
	}
	seen[node] = true
	n := &w.system.Nodes[node]
	below := slices.Concat(n.Children, n.Uses)
	if n.Waiting != nil {
		below = append(below, n.Waiting.Needs...)
	}
	for _, child := range below {
		w.visit(child, seen)
		w.uses[child]++
	}
	w.order = append(w.order, node)
}

// instances returns the pool of a service's own instances, or None.
func (w *writer) instances(n *model.Node) int {
	for _, child := range n.Children {
		if c := &w.system.Nodes[child]; n.Kind == model.Service && c.Kind == model.Pool && c.Name == "" && w.uses[child] == 1 {
			return child
		}
	}
	return model.None
}

// nameAll names everything that gets a statement. That includes the nodes that are targets, are used more than once, or
// are nested too deeply to read.
func (w *writer) nameAll() {
	s := w.system
	var labels []*label
	seen := make([]bool, len(s.Nodes))
	for i, t := range s.Targets {
		if t.Over > 0 {
			continue
		}
		w.visit(t.Node, seen)
		w.uses[t.Node]++
		if _, taken := w.owner[t.Node]; !taken && s.Nodes[t.Node].Kind != model.Leaf && !s.Nodes[t.Node].Kind.IsGroup() {
			w.owner[t.Node] = i
			w.nodes[t.Node] = label{was: t.Name, title: t.Title}
			labels = append(labels, &w.nodes[t.Node])
		}
	}
	for node, n := range s.Nodes {
		if n.Kind.IsGroup() && n.Name != "" {
			w.visit(node, seen)
		}
	}
	for i := range s.Stores {
		for _, half := range s.Nodes[s.Stores[i].Node].Children {
			w.half[half] = true
		}
	}
	own := make([]bool, len(s.Nodes)) // pools that services run themselves
	for _, node := range w.order {
		if pool := w.instances(&s.Nodes[node]); pool != model.None {
			own[pool] = true
		}
	}
	var others []*label
	depth := make([]int, len(s.Nodes)) // of the structure that would stand in the place of a node
	for _, node := range w.order {
		n := &s.Nodes[node]
		for _, child := range n.Children {
			depth[node] = max(depth[node], depth[child]+1)
		}
		_, target := w.owner[node]
		inline := n.Kind == model.Called || n.Kind == model.Tolerant || own[node] || w.half[node] ||
			!target && !n.Kind.IsGroup() && n.Kind != model.Service && w.uses[node] <= 1 && depth[node] < maxNesting
		if n.Kind != model.Leaf && inline {
			continue
		}
		if depth[node] = 0; n.Kind != model.Leaf && !target {
			w.nodes[node] = label{was: n.Name, title: n.Title}
			others = append(others, &w.nodes[node])
		}
	}
	slices.Reverse(others)
	labels = append(labels, others...)
	for i := range w.arrays {
		if a := &w.arrays[i]; !unnamed(s.Parts[a.first].Kind) {
			labels = append(labels, &a.label)
		}
	}
	for _, c := range s.Crews {
		w.crews = append(w.crews, label{was: c.Name})
	}
	for _, m := range s.Maintenances {
		w.planned = append(w.planned, label{was: m.Name})
	}
	for _, n := range s.Networks {
		w.networks = append(w.networks, label{was: n.Name})
	}
	for _, d := range s.Detectors {
		w.detectors = append(w.detectors, label{was: d.Name})
	}
	for _, list := range [][]label{w.crews, w.planned, w.networks, w.detectors} {
		for i := range list {
			labels = append(labels, &list[i])
		}
	}
	w.names.give(labels)
	for i := range s.Stores {
		store := s.Stores[i].Node
		for k, half := range s.Nodes[store].Children {
			w.nodes[half].name = w.nodes[store].name + [...]string{".read", ".write"}[k]
		}
	}
}

// expression returns the structure of a node where another needs it.
func (w *writer) expression(node int) syntax.Expr {
	n := &w.system.Nodes[node]
	if w.nodes[node].name != "" {
		return reference(w.nodes[node].name)
	}
	if n.Kind != model.Leaf {
		return w.structure(node)
	}
	if p := &w.system.Parts[n.Part]; p.Kind == model.ServiceItself {
		w.refuse(p.Pos,
			"cannot write service %s: something else depends on its own failures alone, "+
				"which a model cannot express", p.Name)
		return reference(p.Name)
	}
	return w.part(n.Part)
}

// leaves lists the parts of the leaves that nodes start with.
func (w *writer) leaves(nodes []int) []int {
	var parts []int
	for _, node := range nodes {
		n := &w.system.Nodes[node]
		if n.Kind != model.Leaf || w.system.Parts[n.Part].Kind == model.ServiceItself {
			break
		}
		parts = append(parts, n.Part)
	}
	return parts
}
