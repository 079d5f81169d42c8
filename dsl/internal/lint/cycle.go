package lint

import (
	"slices"
	"strings"

	"nines/dsl/internal/lower"
	"nines/model"
)

// CheckCycles reports dependency cycles. The system must have no other errors.
//
//   - A cycle that passes through no service is an error.
//   - A cycle that passes through a `not` is an error, because it has no consistent state.
//   - Any other cycle of hard dependencies gets a warning, unless one of its services has a `cold start`. Such a
//     service can be started without its dependencies.
func (ck *Checker) CheckCycles() {
	// A Structure holds the strongly connected components of the dependency graph.
	if model.NewStructure(ck.Sys).Cycles() == nil {
		return
	}
	// Remove the dependencies of all services, which breaks every cycle through a service.
	st := model.NewStructure(lower.HardDependencies(ck.Sys, func(n *model.Node) bool { return n.Kind != model.Service }))
	definitionCycles := st.Cycles() // the cycles that pass through no service
	for _, nodes := range definitionCycles {
		path := lower.CycleThrough(st, nodes[0])
		first := ck.Sys.Nodes[path[0]]
		ck.ReportAt("E053", first.Pos, "`%s` is defined in terms of itself: %s.", first.Name, ck.Graph.CycleText(path)).
			Help("Remove one of these references. Only services can depend on each other in a cycle.")
	}
	if definitionCycles != nil {
		return
	}
	st = model.NewStructure(ck.Sys.Hard()) // all hard dependencies, including those of services
	for _, nodes := range st.Cycles() {
		if not := ck.firstOfKind(nodes, model.Not); not != model.None {
			ck.ReportAt("E054", ck.Sys.Nodes[not].Pos,
				"`not` is part of a dependency cycle, so the model has no consistent state.").
				Help("Remove the `not`, or break the cycle.")
			continue
		}
		if service := ck.firstOfKind(nodes, model.Service); service != model.None && !ck.hasColdStart(nodes) {
			ck.warnCycle(lower.CycleThrough(st, service))
		}
	}
}

// firstOfKind returns the first of nodes that has the given kind, or model.None if there is none.
func (ck *Checker) firstOfKind(nodes []int, kind model.NodeKind) int {
	for _, node := range nodes {
		if ck.Sys.Nodes[node].Kind == kind {
			return node
		}
	}
	return model.None
}

// warnCycle warns that the results omit the risk that the services of a dependency cycle cannot restart. It suggests a
// `cold start` or an optional dependency. path lists the nodes of the cycle, and the first must be a service.
func (ck *Checker) warnCycle(path []int) {
	first := &ck.Sys.Nodes[path[0]]
	d := ck.ReportAt("W104", first.Pos,
		"Dependency cycle: %s. If these services all go down, none can start first, "+
			"and the results do not include that risk.", ck.Graph.CycleText(path))
	d.Help("To include the risk, add `cold start 3h` to `%s`, with the time needed to start it by hand. "+
		"If a service can work without its dependency, make that `optional` instead.", first.Name)
	// If the cycle is closed by another service, name that dependency. This help replaces the general one.
	if last := &ck.Sys.Nodes[path[len(path)-1]]; last.Kind == model.Service && last.Name != first.Name {
		dependency := nameFrom(last.Name, first.Name)
		d.Help("To include the risk, add `cold start 3h` to `%s`, with the time needed to start it by hand. "+
			"If it can work without `%s`, write `optional %s` instead.", last.Name, dependency, dependency)
	}
}

// nameFrom returns the name by which one declaration refers to another. The arguments from and to are their full names.
// For example, "eu.shop" refers to "eu.db" as "db".
func nameFrom(from, to string) string {
	domain := from[:strings.LastIndex(from, ".")+1] // with its final dot; "" at the top level
	return strings.TrimPrefix(to, domain)
}

// hasColdStart reports whether any of the nodes is a service with a cold start.
func (ck *Checker) hasColdStart(nodes []int) bool {
	for i := range ck.Sys.Parts {
		if p := &ck.Sys.Parts[i]; p.Kind == model.ColdStart && slices.Contains(nodes, p.Owner) {
			return true
		}
	}
	return false
}
