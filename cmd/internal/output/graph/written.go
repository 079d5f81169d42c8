package graph

import (
	"slices"
	"strings"

	"nines/cmd/internal/judge"
	"nines/model"
)

// The compiler turns one declaration into several nodes, and adds nodes for timers, deploys and routing. This file
// recovers the structure that the user wrote. The views draw that structure, and use the compiled nodes only to find
// out what is down.

// written holds the nodes of a system as the user wrote them.
type written struct {
	// nodes has the same indexes as System.Nodes. No node depends on a generated one, and every name is the name of
	// a declaration.
	nodes []model.Node

	declared   map[string][]int // by the name of a declaration: its nodes
	operations map[int]string   // by node: "read" or "write", if it is an operation of a store
	limitedBy  map[int]int      // by part: the generated pool that holds the load of a single component
	sharesLoad map[int]bool     // by node: it is a group whose K follows from percentage capacities
}

func asWritten(sys *model.System) written {
	w := written{
		nodes:      slices.Clone(sys.Nodes),
		declared:   map[string][]int{},
		operations: map[int]string{},
		limitedBy:  map[int]int{},
		sharesLoad: map[int]bool{},
	}
	generated := map[int]bool{}
	for node := range w.nodes {
		n := &w.nodes[node]
		n.Uses = originals(sys, n.Uses)
		n.Children = nil
		needsAll := n.Kind == model.Series || n.Kind == model.Service
		for _, child := range originals(sys, sys.Nodes[node].Children) {
			if !needsAll || child != node && !isGenerated(sys, child, generated) {
				n.Children = append(n.Children, child)
			}
		}
		w.restoreGroup(sys, node)
		if n.Kind == model.Else && isAlwaysUp(&sys.Nodes[n.Children[1]]) { // `a else 80%` is drawn like `a hits 20%`
			n.Kind = model.Mix
			n.Shares = []model.Prob{n.Covers.Not(), n.Covers}
		}
	}
	w.findDeclarations(sys)
	return w
}

// originals replaces each copy of a node, such as the copy for one priority of requests, by its original.
func originals(sys *model.System, nodes []int) []int {
	var list []int
	for _, node := range nodes {
		list = append(list, sys.Original(node))
	}
	return list
}

// isGenerated reports whether a node only implements a setting, such as a backup or a failover time. It caches its
// results for operators in known.
func isGenerated(sys *model.System, node int, known map[int]bool) bool {
	n := &sys.Nodes[node]
	switch {
	case n.Kind == model.Leaf:
		kind := sys.Parts[n.Part].Kind
		return kind == model.Restore || kind == model.ReducedService || kind == model.BadDeploy
	case n.Kind == model.Service:
		return isClause(n.Name)
	case !isInline(n):
		return n.Kind == model.Standby && n.IsRoute()
	}
	if _, found := known[node]; !found {
		known[node] = false
		for _, child := range n.Children {
			if isAlwaysUp(&sys.Nodes[child]) {
				continue
			}
			known[node] = isGenerated(sys, child, known)
			if !known[node] {
				break
			}
		}
	}
	return known[node]
}

// isClause reports whether a name belongs to one clause of a declaration, as "shop: drops" does.
func isClause(name string) bool { return model.ParseName(name).Owner() != name }

// isAlwaysUp reports whether n is the branch for the requests that skip a dependency.
func isAlwaysUp(n *model.Node) bool {
	return n.Kind == model.Series && n.Name == "" && len(n.Children) == 0
}

// restoreGroup undoes the changes by which the compiler makes a node a group, or replaces a group by operators.
func (w *written) restoreGroup(sys *model.System, node int) {
	n := &w.nodes[node]
	switch {
	case n.Kind == model.Pool && n.Name == "" && len(n.Children) == 1:
		if part := sys.Nodes[n.Children[0]].Part; sys.Parts[part].Group == "" {
			w.limitedBy[part] = sys.Original(node)
			n.Kind = model.Series
		}
	case n.Kind == model.Standby:
		if name, _ := sys.FailoverEvent(node).NameAndKind(); name != n.Name { // a fallback with `fails to start`
			*n = model.NewNode(model.AtLeast, n.Children...)
			n.K = 1
			if len(n.Children) == 2 {
				n.Kind = model.Else
				n.Covers = model.ProbOf(1)
			}
		}
	case isLimitedGroup(sys, n):
		full := &sys.Nodes[n.Children[len(n.Children)-1]] // it is up while the members can serve all requests
		n.Kind = model.Pool
		n.Children = originals(sys, full.Children)
		n.K = full.K
		if full.Kind == model.Series {
			n.K = len(n.Children)
		}
		if slices.ContainsFunc(n.Children, func(c int) bool { return sys.Nodes[c].Kind != model.Leaf }) {
			n.Kind = model.AtLeast
		}
		w.sharesLoad[node] = true
	}
}

// isLimitedGroup reports whether n represents replicas with percentage capacities. That is a mix of k-of-n gates over
// the same members, which all come from the same place in the model file.
func isLimitedGroup(sys *model.System, n *model.Node) bool {
	if n.Kind != model.Mix || n.Name != "" || n.Pos.Line == 0 {
		return false
	}
	members := sys.Nodes[n.Children[0]].Children
	for _, child := range n.Children {
		gate := &sys.Nodes[child]
		counts := gate.Kind == model.AtLeast || gate.Kind == model.Series
		if !counts || gate.Name != "" || gate.Pos != n.Pos || !slices.Equal(gate.Children, members) {
			return false
		}
	}
	return len(members) > 0
}

// findDeclarations fills w.declared and w.operations. It names the operations of a store after the store.
func (w *written) findDeclarations(sys *model.System) {
	storeOf := map[string]string{} // by the name of an operation
	for _, t := range sys.Targets {
		if t.Over > 0 {
			continue
		}
		if n := &w.nodes[sys.Original(t.Node)]; isInline(n) {
			n.Name = t.Name
		}
		storeOf[t.Name] = judge.ViewOf(sys, t)
	}
	for node := range w.nodes {
		n := &w.nodes[node]
		if n.Name == "" || n.Kind == model.Leaf || sys.Original(node) != node {
			continue
		}
		if store := storeOf[n.Name]; store != "" {
			w.operations[node] = strings.TrimPrefix(n.Name, store+".")
			n.Name = store
		}
		others := w.declared[n.Name]
		if others != nil && n.Kind == model.Service && n.Pos != w.nodes[others[0]].Pos {
			continue // a load balancer elsewhere uses this copy to check the health of the service
		}
		w.declared[n.Name] = append(others, node)
	}
}
