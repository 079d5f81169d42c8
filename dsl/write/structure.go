package write

import (
	"slices"

	"nines/dsl/syntax"
	"nines/model"
)

// This file decides which nodes of a system get a statement of their own. Each such node gets a [label], which holds
// the name that the statement declares. All other nodes are written inline, as part of an expression.

// maxNesting limits the depth of an expression. A deeper subexpression is declared with `let`.
const maxNesting = 5

// visit appends node to w.order after its dependencies, and counts the uses of each dependency. It skips nodes that
// are marked in seen, and marks the others.
func (w *writer) visit(node int, seen []bool) {
	if seen[node] {
		return
	}
	seen[node] = true
	n := &w.system.Nodes[node]
	below := slices.Concat(n.Children, n.Uses) // n.Uses holds the soft dependencies
	if n.Waiting != nil {                      // a standby also depends on what its failover needs
		below = append(below, n.Waiting.Needs...)
	}
	for _, child := range below {
		w.visit(child, seen)
		w.useCount[child]++
	}
	w.order = append(w.order, node)
}

// instancePool returns the pool that the service n runs: its first child that is an unnamed pool, has no health
// settings, and is used by nothing else. It returns model.None if there is no such pool or if n is not a service.
func (w *writer) instancePool(n *model.Node) int {
	if n.Kind != model.Service {
		return model.None
	}
	for _, child := range n.Children {
		c := &w.system.Nodes[child]
		isPlainPool := c.Kind == model.Pool && c.Name == "" && c.Health == nil
		if isPlainPool && w.useCount[child] == 1 {
			return child
		}
	}
	return model.None
}

// labelTargets gives the top node of each target a label with the target's name, and returns those labels. It records
// the target in w.definingTarget. If several targets share a node, the first target gets it. A single component or a
// group, such as a pool, gets no label here, because it has a statement of its own.
//
// labelTargets also visits the targets and the named groups, which fills w.order and w.useCount.
func (w *writer) labelTargets() []*label {
	s := w.system
	var labels []*label
	seen := make([]bool, len(s.Nodes))
	for i, t := range s.Targets {
		// A requirement with `counting outages over` creates a copy of its target, which is not written.
		if isCopy := t.Over > 0; isCopy {
			continue
		}
		w.visit(t.Node, seen)
		w.useCount[t.Node]++
		_, taken := w.definingTarget[t.Node]
		if kind := s.Nodes[t.Node].Kind; !taken && kind != model.Leaf && !kind.IsGroup() {
			w.definingTarget[t.Node] = i
			w.nodeLabels[t.Node] = label{original: t.Name, title: t.Title}
			labels = append(labels, &w.nodeLabels[t.Node])
		}
	}
	for node, n := range s.Nodes {
		if n.Kind.IsGroup() && n.Name != "" {
			w.visit(node, seen)
		}
	}
	return labels
}

// labelInnerNodes labels the nodes that need their own statement although they are not targets. These are groups,
// services, and nodes that are used more than once or nested too deeply. It returns the labels, parents first.
func (w *writer) labelInnerNodes() []*label {
	s := w.system
	isInstancePool := make([]bool, len(s.Nodes))
	for _, node := range w.order {
		if pool := w.instancePool(&s.Nodes[node]); pool != model.None {
			isInstancePool[pool] = true
		}
	}
	var labels []*label
	depth := make([]int, len(s.Nodes)) // by node: the depth of its expression; 0 for a name
	for _, node := range w.order {
		n := &s.Nodes[node]
		if n.Kind == model.Leaf {
			continue
		}
		for _, child := range n.Children {
			depth[node] = max(depth[node], depth[child]+1)
		}
		// `calls`, `tolerates`, `runs`, `read` and `write` are written as clauses of their service or store.
		isClause := n.Kind == model.Called || n.Kind == model.Tolerant || isInstancePool[node] || w.isOperation[node]
		if isClause {
			continue
		}
		_, isTarget := w.definingTarget[node]
		needsName := isTarget || n.Kind.IsGroup() || n.Kind == model.Service ||
			w.useCount[node] > 1 || depth[node] >= maxNesting
		if !needsName {
			continue // written inline
		}
		depth[node] = 0 // its parents refer to it by name
		if !isTarget {
			w.nodeLabels[node] = label{original: n.Name, title: n.Title}
			labels = append(labels, &w.nodeLabels[node])
		}
	}
	slices.Reverse(labels) // w.order has children first
	return labels
}

// nameAll chooses a name for everything that gets a statement. If names collide, targets take priority.
func (w *writer) nameAll() {
	s := w.system
	// The two children of a store's node are its operations: first read, then write.
	for i := range s.Stores {
		for _, operation := range s.Nodes[s.Stores[i].Node].Children {
			w.isOperation[operation] = true
		}
	}
	labels := w.labelTargets()
	labels = append(labels, w.labelInnerNodes()...)
	for i := range w.arrays {
		if a := &w.arrays[i]; !isImplicit(s.Parts[a.first].Kind) { // it needs a declaration of its own
			labels = append(labels, &a.label)
		}
	}
	labels = append(labels, w.labelOtherStatements()...)
	w.names.assign(labels)
	w.nameOperations()
}

// labelOtherStatements creates and returns the labels of the crews, maintenances, networks and detectors.
func (w *writer) labelOtherStatements() []*label {
	s := w.system
	for _, c := range s.Crews {
		w.crewLabels = append(w.crewLabels, label{original: c.Name})
	}
	for _, m := range s.Maintenances {
		w.maintenanceLabels = append(w.maintenanceLabels, label{original: m.Name})
	}
	for _, n := range s.Networks {
		w.networkLabels = append(w.networkLabels, label{original: n.Name})
	}
	for _, d := range s.Detectors {
		w.detectorLabels = append(w.detectorLabels, label{original: d.Name})
	}
	var labels []*label
	for _, list := range [][]label{w.crewLabels, w.maintenanceLabels, w.networkLabels, w.detectorLabels} {
		for i := range list {
			labels = append(labels, &list[i])
		}
	}
	return labels
}

// nameOperations names the read and write nodes of each store after the store, as in "orders.read" and "orders.write".
// The stores must already have their names.
func (w *writer) nameOperations() {
	s := w.system
	suffixes := [...]string{".read", ".write"} // in the order of the children of a store's node
	for i := range s.Stores {
		store := s.Stores[i].Node
		for k, operation := range s.Nodes[store].Children {
			w.nodeLabels[operation].name = w.nodeLabels[store].name + suffixes[k]
		}
	}
}

// childExpr returns the expression with which a parent refers to a node: its name if it has one, or else its
// definition. It records an error for a leaf that holds the failures of a whole service (ServiceItself), because a
// model file has no name for it.
func (w *writer) childExpr(node int) syntax.Expr {
	n := &w.system.Nodes[node]
	if w.nodeLabels[node].name != "" {
		return reference(w.nodeLabels[node].name)
	}
	if n.Kind != model.Leaf {
		return w.inlineExpr(node)
	}
	if p := &w.system.Parts[n.Part]; p.Kind == model.ServiceItself {
		w.reportUnwritable(p.Pos,
			"cannot write service %s: something else depends on its own failures alone, "+
				"which a model cannot express", p.Name)
		return reference(p.Name)
	}
	return w.partRef(n.Part)
}

// leadingParts returns the parts of the leaves at the start of nodes. It stops at the first node that is not a leaf, or
// that represents the failures of a whole service.
func (w *writer) leadingParts(nodes []int) []int {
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
