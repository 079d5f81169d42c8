package lint

import (
	"maps"
	"slices"

	"nines/dsl/internal/nodes"
	"nines/dsl/internal/walk"
	"nines/model"
)

// This file adds notes where random errors follow a rule that the user may not expect. It reads the graph as it was
// written, before PropagateErrors adds its calls.

// NoteErrorRules adds the notes.
func (ck *Checker) NoteErrorRules() {
	if len(ck.Graph.ErrorRates) == 0 {
		return
	}
	for node := range ck.Sys.Nodes {
		isRetriedNeed := func(need nodes.RetriedNeed) bool { return need.Node == node }
		call := ck.Sys.Nodes[node].Call
		// A `needs` whose callee has no errors of its own has a warning that says the same; see DropUselessRetries.
		if call != nil && call.Retry > 0 && (ck.hasOwnErrors(ck.Sys.Nodes[node].Children[0]) ||
			!slices.ContainsFunc(ck.nodes.RetriedNeeds, isRetriedNeed)) {
			ck.noteDeeperErrors(node)
		}
	}
	ck.noteSharedErrors()
}

// errorNameOf returns the declared name of the component or service at node, or of the members of a group, if it has
// `errors`. Otherwise it returns "".
func (ck *Checker) errorNameOf(node int) string {
	n := &ck.Sys.Nodes[node]
	name := n.Name
	switch {
	case n.Kind == model.Leaf && ck.Sys.Parts[n.Part].Kind != model.ServiceItself:
		name = ck.Sys.Parts[n.Part].Template
	case ck.Graph.IsComponentGroup(node):
		return ck.errorNameOf(n.Children[0])
	case n.Kind != model.Service:
		return ""
	}
	if ck.Graph.ErrorRates[name].P == 0 {
		return ""
	}
	return name
}

// hasOwnErrors reports whether node or its replicas have `errors`.
func (ck *Checker) hasOwnErrors(node int) bool {
	hasErrors := func(node int) bool { return ck.errorNameOf(node) != "" }
	return hasErrors(node) || slices.ContainsFunc(ck.nodes.Latency.Services[node].Replicas, hasErrors)
}

// plainDependencies returns the nodes that every request to node reaches without a call, a fallback or a cache.
func (ck *Checker) plainDependencies(node int) []int {
	switch n := &ck.Sys.Nodes[node]; n.Kind {
	case model.Service:
		if service, ok := ck.nodes.Latency.Services[node]; ok {
			return service.Dependencies
		}
		return n.Children
	case model.Series, model.Tolerant:
		return n.Children
	}
	return nil
}

// noteDeeperErrors adds a note if a dependency of the callee fails requests at random, and no retry repeats it.
func (ck *Checker) noteDeeperErrors(call int) {
	callee := ck.Sys.Nodes[call].Children[0]
	if ck.Sys.Nodes[callee].Kind != model.Service {
		return
	}
	unretried := func(node int) []int {
		if n := &ck.Sys.Nodes[node]; n.Kind == model.Called && n.Call.Retry == 0 {
			return n.Children
		}
		return ck.plainDependencies(node)
	}
	deeper := model.None
	for node := range walk.Reachable(ck.plainDependencies(callee), unretried) {
		if node != callee && ck.errorSource(node) != "" && (deeper == model.None || node < deeper) {
			deeper = node
		}
	}
	if deeper == model.None {
		return
	}
	name := ck.Sys.NameOf(deeper)
	ck.ReportAt("N348", ck.Sys.Nodes[call].Pos,
		"This `retry` cannot recover from the errors of `%s`, because it does not repeat the dependencies of `%s`.",
		ck.errorSource(deeper), ck.Sys.NameOf(callee)).
		Help("If a retry reaches `%s` again, add `retry` to the clause that names it too.", name)
}

// errorSource returns the name of the declaration whose `errors` a request to node gets without any retry, or "".
func (ck *Checker) errorSource(node int) string {
	for _, source := range append([]int{node}, ck.nodes.Latency.Services[node].Replicas...) {
		if name := ck.errorNameOf(source); name != "" && ck.Sys.Nodes[source].Retry == 0 {
			return name
		}
	}
	return ""
}

// noteSharedErrors adds a note for each dependency with errors that one request reaches through the `needs` of several
// services. The note is at the innermost service whose requests do that.
func (ck *Checker) noteSharedErrors() {
	below := map[int]map[int]int{} // by node: from each dependency with errors to a service that needs it directly
	noted := map[int]bool{}
	var visit func(node, service int) map[int]int
	visit = func(node, service int) map[int]int {
		if ck.Sys.Nodes[node].Kind == model.Service {
			if known, ok := below[node]; ok {
				return known
			}
			below[node] = nil // in case of a dependency cycle
			service = node
		}
		users := map[int]int{}
		add := func(dependency, user int) {
			if other, ok := users[dependency]; ok && other != user && !noted[dependency] {
				noted[dependency] = true
				ck.noteOneOutcome(service, dependency, other, user)
			}
			users[dependency] = user
		}
		for _, child := range ck.plainDependencies(node) {
			if ck.errorSource(child) != "" {
				add(child, service)
			}
			inner := visit(child, service)
			for _, dependency := range slices.Sorted(maps.Keys(inner)) {
				add(dependency, inner[dependency])
			}
		}
		if node == service {
			below[node] = users
		}
		return users
	}
	for node := range ck.Sys.Nodes {
		if ck.Sys.Nodes[node].Kind == model.Service {
			visit(node, node)
		}
	}
}

// noteOneOutcome adds the note that requests to a service get one outcome from a dependency that two users need.
func (ck *Checker) noteOneOutcome(service, dependency, user, otherUser int) {
	name := ck.Sys.NameOf(dependency)
	ck.ReportAt("N349", ck.Sys.Nodes[service].Pos,
		"A request to `%s` can get an error from `%s` only once, although both `%s` and `%s` need it.",
		ck.Sys.NameOf(service), name, ck.Sys.NameOf(user), ck.Sys.NameOf(otherUser)).
		Help("If each service sends its own query, write `calls %s` instead of `needs %[1]s`.", name)
}
