package nodes

import (
	"slices"

	"nines/dsl/internal/eval"
	"nines/dsl/internal/inspect"
	"nines/dsl/internal/resolve"
	"nines/dsl/internal/symbols"
	"nines/dsl/syntax"
	"nines/model"
)

// This file builds start dependencies and cold starts. A component with `needs X to start` keeps running without X,
// but can come back from an outage only while X is up. A `cold start` is the time that operators need to start a
// service without its start dependencies. The Builder adds an extra part to the system as a timer for it.
//
// startup_checks.go refuses the cases that the engines cannot calculate.

// addStartups attaches each start dependency, such as `needs registry to start`, to the parts that must wait for it.
// It also adds a timer for each service with `cold start`. All other nodes must have been built.
func (b *Builder) addStartups() {
	for sym := range b.AllSymbols() {
		for _, needs := range syntax.OfType[*syntax.Needs](sym.Clauses()) {
			b.addStartNeeds(sym, needs)
		}
	}
	var structure *model.Structure // the graph of hard dependencies; built only if there is a cold start
	for sym := range symbols.DeclaredAs[*syntax.Service](b.Scope) {
		cold := resolve.AtMostOne[*syntax.ColdStart](b.Resolver, sym, "cold start")
		if cold == nil || b.ErrorCount() > 0 {
			continue
		}
		if structure == nil {
			structure = model.NewStructure(b.Sys.Hard())
		}
		b.addColdStart(sym, cold, structure)
	}
}

// addStartNeeds attaches the start dependencies in one `needs` clause to the parts of sym, a component or service.
func (b *Builder) addStartNeeds(sym *symbols.Symbol, needs *syntax.Needs) {
	if !slices.ContainsFunc(needs.Items, func(need *syntax.Need) bool { return need.ToStart != nil }) {
		return
	}
	items := b.groupNeeds(needs.Items)
	for k, need := range items {
		if need.ToStart == nil || !b.checkStartNeedForm(items, k) {
			continue
		}
		b.MarkUsed(need.ToStart)
		node := b.buildChild(need.X)
		parts := b.waitingParts(sym)
		isComplete := b.ErrorCount() == 0 && !b.HasSyntaxError(sym.Decl.Extent()) // or else `runs` may be missing
		if sym.Kind == symbols.ServiceKind && parts == nil && isComplete {
			b.Report("E095", need.Span,
				"`%s` has nothing to start: it runs no instances and has no failures of its own.", sym.Name.Text).
				Help("Move `needs %s to start` into the component that restarts.", syntax.Written(need.X))
		}
		if node != model.None {
			b.attachStartNeed(sym, parts, node, need)
		}
	}
}

// checkStartNeedForm reports whether the start dependency items[k] is unambiguous. It reports an error if the
// dependency has other options, or if `to start` may also be meant for the item before it.
func (b *Builder) checkStartNeedForm(items []*syntax.Need, k int) bool {
	need := items[k]
	name := syntax.Written(need.X)
	withoutToStart := *need
	withoutToStart.ToStart = nil
	if inspect.HasOptions(&withoutToStart) {
		b.Report("E095", need.Span, "A dependency with `to start` cannot have other options.").
			Help("Write `needs %s to start` by itself. If requests need `%[1]s` too, add a second `needs`.", name)
		return false
	}
	if k > 0 && !inspect.HasOptions(items[k-1]) { // as in `needs a, b to start`
		before := syntax.Written(items[k-1].X)
		b.Report("E095", need.ToStart.Span, "It is not clear whether `to start` also applies to `%s`.", before).
			Help("If it does, write `needs %s to start, %s to start`. Otherwise give `%[1]s` a `needs` of its own.",
				before, name)
		return false
	}
	return true
}

// waitingParts returns the parts that a start dependency in the declaration of sym applies to. For a service, these are
// the instances of everything that it runs, and the parts for the own failures of these services.
func (b *Builder) waitingParts(sym *symbols.Symbol) []int {
	if sym.Kind != symbols.ServiceKind {
		return sym.AllParts()
	}
	_, parts := b.runBy(sym)
	return parts
}

// attachStartNeed makes node a start dependency of parts. at is the clause of sym that asks for it. If sym is a
// service, the waits of parts that are not its own instances are recorded in b.inheritedWaits.
func (b *Builder) attachStartNeed(sym *symbols.Symbol, parts []int, node int, at syntax.Node) {
	// A later pass may replace node, as attachDrops replaces a pool. Such a pass updates Node.Children, but not
	// Part.StartNeeds. So the parts refer to a series that has node as its only child.
	n := model.NewNode(model.Series, node)
	n.UpAt = b.upAtOf(node)
	series := b.AddNode(n, at)
	for _, part := range parts {
		p := &b.Sys.Parts[part]
		if !slices.Contains(p.StartNeeds, series) {
			p.StartNeeds = append(slices.Clip(p.StartNeeds), series)
		}
		if sym.Kind == symbols.ServiceKind && !slices.Contains(sym.Members, part) {
			b.inheritedWaits = append(b.inheritedWaits, startWait{part: part, need: series})
		}
	}
}

// addColdStart applies the `cold start` clause of the service sym. structure is the graph of hard dependencies.
//
// If a hard dependency of the service, or of a service that it runs, is in a cycle with it, addColdStart makes it a
// start dependency too. It then adds the timer for the cold start, and attaches the timer to each instance that has
// start dependencies.
//
// It reports an error if the service has no instances, or nothing to wait for.
func (b *Builder) addColdStart(sym *symbols.Symbol, cold *syntax.ColdStart, structure *model.Structure) {
	takes := b.EvalTime(cold.Takes, "`cold start`", eval.NonZero)
	if takes == nil {
		return
	}
	name := sym.Name.Text
	started, parts := b.runBy(sym)
	if parts == nil && b.HasSyntaxError(sym.Decl.Extent()) { // its `runs` clause may have the error
		b.FailWithoutMessage()
		return
	}
	if parts == nil {
		b.Report("E095", cold.Span,
			"`%s` has nothing to start: it runs no instances and has no failures of its own.", name).
			Help("Move `cold start` to a service on the cycle that has `runs` or `fails`.")
		return
	}
	cycleOf := structure.Component // by node: its strongly connected component
	for _, service := range started {
		if service.Kind != symbols.ServiceKind {
			continue
		}
		runs := len(syntax.OfType[*syntax.Runs](service.Clauses())) // the nodes of these clauses come first
		for i, child := range b.Sys.Nodes[service.Node].Children {
			switch {
			case cycleOf[child] != cycleOf[sym.Node]:
			case i < runs: // what it runs does not wait for itself
				b.attachStartNeed(sym, service.Members, child, cold)
			default:
				b.attachStartNeed(sym, b.waitingParts(service), child, cold)
			}
		}
	}
	canWait := func(part int) bool { return b.Sys.Parts[part].StartNeeds != nil }
	if !slices.ContainsFunc(parts, canWait) {
		b.Report("E095", cold.Span,
			"`cold start` has no effect: `%s` has no start dependency and is not in a dependency cycle.", name).
			Help("Add what it waits for, as in `needs registry to start`. For a slow restart, lengthen its `repair` time.")
		return
	}
	timer := model.NewColdStart("cold start of "+sym.FullName, sym.Node, takes, b.Pos(cold.Span))
	timer.Title = sym.Title()
	added := b.parts.AddParts(&timer, 1, cold)
	for _, part := range parts {
		if p := &b.Sys.Parts[part]; added.Count > 0 && canWait(part) {
			p.ColdStarts = append(slices.Clip(p.ColdStarts), added.First)
		}
	}
}
