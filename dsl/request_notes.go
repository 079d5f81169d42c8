package dsl

import (
	"maps"
	"slices"

	"nines/dsl/internal/walk"
	"nines/model"
)

// This file adds notes where random errors follow a rule that the user may not expect. It reads the graph as it was
// written, before PropagateErrors adds its calls.

// noteErrorRules adds the notes.
func (b *builder) noteErrorRules() {
	if len(b.graph.ErrorRates) == 0 {
		return
	}
	for node := range b.sys.Nodes {
		isRetriedNeed := func(need retriedNeed) bool { return need.node == node }
		call := b.sys.Nodes[node].Call
		// A `needs` whose callee has no errors of its own has a warning that says the same; see checkRetriedNeeds.
		if call != nil && call.Retry > 0 &&
			(b.hasOwnErrors(b.sys.Nodes[node].Children[0]) || !slices.ContainsFunc(b.retriedNeeds, isRetriedNeed)) {
			b.noteDeeperErrors(node)
		}
	}
	b.noteSharedErrors()
}

// errorNameOf returns the declared name of the component or service at node, or of the members of a group, if it has
// `errors`. Otherwise it returns "".
func (b *builder) errorNameOf(node int) string {
	n := &b.sys.Nodes[node]
	name := n.Name
	switch {
	case n.Kind == model.Leaf && b.sys.Parts[n.Part].Kind != model.ServiceItself:
		name = b.sys.Parts[n.Part].Template
	case b.graph.IsComponentGroup(node):
		return b.errorNameOf(n.Children[0])
	case n.Kind != model.Service:
		return ""
	}
	if b.graph.ErrorRates[name].P == 0 {
		return ""
	}
	return name
}

// hasOwnErrors reports whether node or its replicas have `errors`.
func (b *builder) hasOwnErrors(node int) bool {
	hasErrors := func(node int) bool { return b.errorNameOf(node) != "" }
	return hasErrors(node) || slices.ContainsFunc(b.latency.Services[node].Replicas, hasErrors)
}

// plainDependencies returns the nodes that every request to node reaches without a call, a fallback or a cache.
func (b *builder) plainDependencies(node int) []int {
	switch n := &b.sys.Nodes[node]; n.Kind {
	case model.Service:
		if service, ok := b.latency.Services[node]; ok {
			return service.Dependencies
		}
		return n.Children
	case model.Series, model.Tolerant:
		return n.Children
	}
	return nil
}

// noteDeeperErrors adds a note if a dependency of the callee fails requests at random, and no retry repeats it.
func (b *builder) noteDeeperErrors(call int) {
	callee := b.sys.Nodes[call].Children[0]
	if b.sys.Nodes[callee].Kind != model.Service {
		return
	}
	unretried := func(node int) []int {
		if n := &b.sys.Nodes[node]; n.Kind == model.Called && n.Call.Retry == 0 {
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
	name := b.sys.NameOf(deeper)
	b.ReportAt("N348", b.sys.Nodes[call].Pos,
		"This `retry` cannot recover from the errors of `%s`, because it does not repeat the dependencies of `%s`.",
		b.errorSource(deeper), b.sys.NameOf(callee)).
		Help("If a retry reaches `%s` again, add `retry` to the clause that names it too.", name)
}

// errorSource returns the name of the declaration whose `errors` a request to node gets without any retry, or "".
func (b *builder) errorSource(node int) string {
	for _, source := range append([]int{node}, b.latency.Services[node].Replicas...) {
		if name := b.errorNameOf(source); name != "" && b.sys.Nodes[source].Retry == 0 {
			return name
		}
	}
	return ""
}

// noteSharedErrors adds a note for each dependency with errors that one request reaches through the `needs` of several
// services. The note is at the innermost service whose requests do that.
func (b *builder) noteSharedErrors() {
	below := map[int]map[int]int{} // by node: from each dependency with errors to a service that needs it directly
	noted := map[int]bool{}
	var visit func(node, service int) map[int]int
	visit = func(node, service int) map[int]int {
		if b.sys.Nodes[node].Kind == model.Service {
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
	for node := range b.sys.Nodes {
		if b.sys.Nodes[node].Kind == model.Service {
			visit(node, node)
		}
	}
}

// noteOneOutcome adds the note that requests to a service get one outcome from a dependency that two users need.
func (b *builder) noteOneOutcome(service, dependency, user, otherUser int) {
	name := b.sys.NameOf(dependency)
	b.ReportAt("N349", b.sys.Nodes[service].Pos,
		"A request to `%s` can get an error from `%s` only once, although both `%s` and `%s` need it.",
		b.sys.NameOf(service), name, b.sys.NameOf(user), b.sys.NameOf(otherUser)).
		Help("If each service sends its own query, write `calls %s` instead of `needs %[1]s`.", name)
}
