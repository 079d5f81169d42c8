package nodes

import (
	"slices"

	"nines/dsl/internal/inspect"
	"nines/dsl/internal/rewrite"
	"nines/dsl/internal/symbols"
	"nines/dsl/syntax"
	"nines/model"
)

// requiredNames returns the declared names that are subjects of requirements.
func (b *Builder) requiredNames() map[*syntax.Name]bool {
	required := map[*syntax.Name]bool{}
	for _, s := range b.Statements {
		r, ok := s.Statement.(*syntax.Require)
		if ok && inspect.OmitsMeasure(r) {
			r = rewrite.WithAvailability(r)
		}
		if ok && r.Subject != nil {
			if sym, _ := s.In.LookupPath(r.Subject.Path); sym != nil {
				required[sym.Name] = true
			}
		}
	}
	return required
}

// addGroupTargets makes a standby or quorum a target, so that it gets its own results, if nothing refers to it or if it
// has a requirement. In a model without other targets, that applies to each one that nothing depends on. A standby that
// contains services, or has `lag` or `backup`, is always a target, and a `bft` group only if it has a requirement.
// addGroupTargets then sorts all targets back into file order.
func (b *Builder) addGroupTargets(required map[*syntax.Name]bool) {
	before := len(b.Sys.Targets)
	isNeeded := func(sym *symbols.Symbol) bool {
		needsIt := func(n model.Node) bool { return slices.Contains(n.Children, sym.ServingNode()) }
		return slices.ContainsFunc(b.Sys.Nodes, needsIt)
	}
	for sym := range b.AllSymbols() {
		isRequiredBFT := sym.Kind == symbols.BFTKind && required[sym.Name]
		if sym.Kind != symbols.StandbyKind && sym.Kind != symbols.QuorumKind && !isRequiredBFT {
			continue
		}
		isAsked := required[sym.Name] || inspect.IsProtected(sym.Decl) ||
			(sym.Kind == symbols.StandbyKind && b.Sys.Stacked(sym.Node))
		isAlone := before == 0 && !isNeeded(sym)
		if !isAsked && !isAlone && sym.Used {
			continue
		}
		sym.MayBeForgotten = !isAsked && !isAlone
		b.AddTarget(sym, sym.ServingNode(), sym.FullName, sym.Title())
	}
	if len(b.Sys.Targets) > before {
		b.sortTargets()
	}
}

// addComponentTargets gives results to each component with a requirement, unless it has replicas, or has results already
// because of its `backup`. Each element of an array gets its own.
func (b *Builder) addComponentTargets(required map[*syntax.Name]bool) {
	for sym := range b.AllSymbols() {
		if sym.Kind != symbols.ComponentKind || !required[sym.Name] || sym.Replicated || inspect.IsProtected(sym.Decl) {
			continue
		}
		for _, part := range sym.AllParts() {
			b.TargetOfPart[part] = len(b.Sys.Targets)
			b.addComponentTarget(sym, b.Sys.Parts[part].Name, b.parts.Leaf(part, sym.Name))
		}
	}
}

// addComponentTarget adds a target with the given name for a node of the component sym. Its kind is "standby", because
// a component behaves as a standby with one member.
func (b *Builder) addComponentTarget(sym *symbols.Symbol, name string, node int) {
	// The series lets later passes add the errors and the capacity of the component.
	b.Sys.Targets = append(b.Sys.Targets, model.Target{
		Name:  name,
		Title: sym.Decl.(*syntax.Component).Title.Value(),
		Kind:  model.StandbyTarget,
		Node:  b.AddNode(model.NewNode(model.Series, node), sym.Name),
		Pos:   b.Pos(sym.Name.Span),
	})
	sym.Referenced = sym.Referenced || !sym.Replicated
}

// sortTargets sorts the targets into file order, and updates the target indexes that the Resolver holds.
func (b *Builder) sortTargets() {
	// Nodes are reserved in file order, so their indexes give that order.
	slices.SortStableFunc(b.Sys.Targets, func(t, u model.Target) int { return t.Node - u.Node })
	moved := make([]int, len(b.Sys.Targets)) // the new index of each target, by its old index
	for i, t := range b.Sys.Targets {
		moved[b.TargetOfNode[t.Node]] = i
		b.TargetOfNode[t.Node] = i
	}
	for _, list := range b.TargetsByKind {
		for i, old := range list {
			list[i] = moved[old]
		}
	}
}

// setTargetHours sets the service hours and the weekly traffic of t, a service or system whose results are reported.
// If t is an alias, such as `system s = shop`, the values come from the node at the end of the chain of aliases.
func (b *Builder) setTargetHours(t *model.Target) {
	for node := range b.AliasChain(t.Node) { // the last node wins
		t.Hours = b.ServiceHours[node]
		t.Traffic = b.Traffic.Weekly[node]
	}
}
