package nodes

import (
	"slices"

	"nines/dsl/internal/inspect"
	"nines/dsl/internal/rewrite"
	"nines/dsl/internal/symbols"
	"nines/dsl/syntax"
	"nines/model"
)

// addGroupTargets makes a standby or quorum a target, so that it gets its own results, if nothing refers to it or if it
// has a requirement. In a model without other targets, that applies to each one that nothing depends on. A standby that
// contains services, or has `lag` or `backup`, is always a target. addGroupTargets then sorts all targets back into file
// order.
func (b *Builder) addGroupTargets() {
	required := map[*syntax.Name]bool{} // the declared names that are subjects of requirements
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
	before := len(b.Sys.Targets)
	isNeeded := func(sym *symbols.Symbol) bool {
		needsIt := func(n model.Node) bool { return slices.Contains(n.Children, sym.ServingNode()) }
		return slices.ContainsFunc(b.Sys.Nodes, needsIt)
	}
	for sym := range b.AllSymbols() {
		if sym.Kind != symbols.StandbyKind && sym.Kind != symbols.QuorumKind {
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
