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
func (b *Checker) NoteErrorRules() {
	if len(b.Graph.ErrorRates) == 0 {
		return
	}
	for node := range b.Sys.Nodes {
		isRetriedNeed := func(need nodes.RetriedNeed) bool { return need.Node == node }
		call := b.Sys.Nodes[node].Call
		// A `needs` whose callee has no errors of its own has a warning that says the same; see checkRetriedNeeds.
		if call != nil && call.Retry > 0 &&
			(b.hasOwnErrors(b.Sys.Nodes[node].Children[0]) || !slices.ContainsFunc(b.RetriedNeeds, isRetriedNeed)) {
			b.noteDeeperErrors(node)
		}
	}
	b.noteSharedErrors()
}

// errorNameOf returns the declared name of the component or service at node, or of the members of a group, if it has
// `errors`. Otherwise it returns "".
func (b *Checker) errorNameOf(node int) string {
	n := &b.Sys.Nodes[node]
	name := n.Name
	switch {
	case n.Kind == model.Leaf && b.Sys.Parts[n.Part].Kind != model.ServiceItself:
		name = b.Sys.Parts[n.Part].Template
	case b.Graph.IsComponentGroup(node):
		return b.errorNameOf(n.Children[0])
	case n.Kind != model.Service:
		return ""
	}
	if b.Graph.ErrorRates[name].P == 0 {
		return ""
	}
	return name
}

// hasOwnErrors reports whether node or its replicas have `errors`.
func (b *Checker) hasOwnErrors(node int) bool {
	hasErrors := func(node int) bool { return b.errorNameOf(node) != "" }
	return hasErrors(node) || slices.ContainsFunc(b.Latency.Services[node].Replicas, hasErrors)
}

// plainDependencies returns the nodes that every request to node reaches without a call, a fallback or a cache.
func (b *Checker) plainDependencies(node int) []int {
	switch n := &b.Sys.Nodes[node]; n.Kind {
	case model.Service:
		if service, ok := b.Latency.Services[node]; ok {
			return service.Dependencies
		}
		return n.Children
	case model.Series, model.Tolerant:
		return n.Children
	}
	return nil
}

// noteDeeperErrors adds a note if a dependency of the callee fails requests at random, and no retry repeats it.
func (b *Checker) noteDeeperErrors(call int) {
	callee := b.Sys.Nodes[call].Children[0]
	if b.Sys.Nodes[callee].Kind != model.Service {
		return
	}
	unretried := func(node int) []int {
		if n := &b.Sys.Nodes[node]; n.Kind == model.Called && n.Call.Retry == 0 {
			return n.Children
		}
		return b.plainDependencies(node)
	}
	deeper := model.None
	for node := range walk.Reachable(b.plainDependencies(callee), unretried) {
		if node != callee && b.errorSource(node) != "" && (deeper == model.None || node < deeper) {
			deeper = node
		}
	}
	if deeper == model.None {
		return
	}
	name := b.Sys.NameOf(deeper)
	b.ReportAt("N348", b.Sys.Nodes[call].Pos,
		"This `retry` cannot recover from the errors of `%s`, because it does not repeat the dependencies of `%s`.",
		b.errorSource(deeper), b.Sys.NameOf(callee)).
		Help("If a retry reaches `%s` again, add `retry` to the clause that names it too.", name)
}

// errorSource returns the name of the declaration whose `errors` a request to node gets without any retry, or "".
func (b *Checker) errorSource(node int) string {
	for _, source := range append([]int{node}, b.Latency.Services[node].Replicas...) {
		if name := b.errorNameOf(source); name != "" && b.Sys.Nodes[source].Retry == 0 {
			return name
		}
	}
	return ""
}

// noteSharedErrors adds a note for each dependency with errors that one request reaches through the `needs` of several
// services. The note is at the innermost service whose requests do that.
func (b *Checker) noteSharedErrors() {
	below := map[int]map[int]int{} // by node: from each dependency with errors to a service that needs it directly
	noted := map[int]bool{}
	var visit func(node, service int) map[int]int
	visit = func(node, service int) map[int]int {
		if b.Sys.Nodes[node].Kind == model.Service {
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
				b.noteOneOutcome(service, dependency, other, user)
			}
			users[dependency] = user
		}
		for _, child := range b.plainDependencies(node) {
			if b.errorSource(child) != "" {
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
	for node := range b.Sys.Nodes {
		if b.Sys.Nodes[node].Kind == model.Service {
			visit(node, node)
		}
	}
}

// noteOneOutcome adds the note that requests to a service get one outcome from a dependency that two users need.
func (b *Checker) noteOneOutcome(service, dependency, user, otherUser int) {
	name := b.Sys.NameOf(dependency)
	b.ReportAt("N349", b.Sys.Nodes[service].Pos,
		"A request to `%s` can get an error from `%s` only once, although both `%s` and `%s` need it.",
		b.Sys.NameOf(service), name, b.Sys.NameOf(user), b.Sys.NameOf(otherUser)).
		Help("If each service sends its own query, write `calls %s` instead of `needs %[1]s`.", name)
}
