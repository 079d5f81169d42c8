package lint

import (
	"fmt"
	"slices"

	"nines/dsl/internal/diag"
	"nines/dsl/internal/lower"
	"nines/dsl/internal/parts"
	"nines/dsl/internal/symbols"
	"nines/dsl/syntax"
	"nines/model"
)

// This file finds each `capacity`, `demand` and `priority` that has no effect. See internal/diag/settings.go.

// CheckCapacityEffects examines each `capacity` that is a request rate. It acts only if some demand reaches it. The
// loads must have been assigned.
func (ck *Checker) CheckCapacityEffects() {
	loaded := map[string]bool{} // the full names of the declarations that some demand reaches
	needed := ck.Sys.Needed()
	for i := range ck.Sys.Nodes {
		n := &ck.Sys.Nodes[i]
		isOrphan := n.Name == "" && !needed[i] // an unnamed node that nothing depends on
		if n.Loads == nil || isOrphan {
			continue
		}
		loaded[n.Name] = true
		if n.Kind == model.Service { // its own capacity says nothing about its dependencies
			continue
		}
		for _, child := range n.Children {
			if leaf := &ck.Sys.Nodes[child]; leaf.Kind == model.Leaf {
				loaded[ck.Sys.Parts[leaf.Part].Template] = true
			}
		}
	}
	for _, sym := range ck.Symbols {
		given := syntax.OfType[*syntax.Capacity](sym.Clauses())
		isShare := func(c *parts.CapacityShare) bool { return c.At.Extent() == given[0].Rate.Extent() }
		if given == nil || slices.ContainsFunc(ck.parts.CapacityShares[sym.Name.Text], isShare) {
			continue
		}
		where := "a service that depends on it"
		if sym.Kind == symbols.ServiceKind {
			where = "this service"
		}
		ck.UsedIf(loaded[sym.FullName], given[0], diag.Reason{
			Cause: fmt.Sprintf("no `demand` reaches `%s`", sym.Name.Text),
			Help:  fmt.Sprintf("Add the request rate to %s, such as `demand 300 rps`.", where),
			Alias: diag.IgnoreAlias{Code: "W128", At: ck.Pos(sym.Name.Span)},
		})
	}
}

// CheckDemandEffects examines each `demand`. It acts if its requests reach a capacity, or a pool that ejects a member
// when a request fails. A demand that varies over the week always acts, because it weights the results.
func (ck *Checker) CheckDemandEffects(effects lower.DemandEffects) {
	why := diag.Reason{
		Cause: "these requests reach no `capacity`",
		Help: "Add a limit to the components that serve them, such as `capacity 100 rps`. " +
			"Requests stop at a service that declares its own `demand`.",
		Alias: diag.IgnoreAlias{Code: "W129", At: ck.Pos(ck.nodes.Demands[0].Extent())},
	}
	for _, demand := range ck.nodes.Demands {
		if acts, isOption := effects.Options[ck.PosOf(demand)]; isOption {
			ck.UsedIf(acts, demand, why)
		}
	}
	for _, sym := range ck.Symbols {
		for _, c := range syntax.OfType[*syntax.Demand](sym.Clauses()) {
			ck.UsedIf(effects.Services[sym.FullName] || ck.nodes.Traffic.Weekly[sym.Node] != nil, c, why)
		}
	}
}

// checkSoftHitsEffects examines the `hits` of each soft dependency. A service is degraded however few of its requests
// use the dependency, so the share matters only for the load.
func (ck *Checker) checkSoftHitsEffects() {
	check := func(need *syntax.Need) {
		if need.Hits != nil && need.Detect == nil && need.Switch == nil {
			ck.UsedIf(ck.nodes.Traffic.HasDemand, need.Hits, diag.Reason{
				Cause: "a service is degraded while a soft dependency is down, however few requests use it",
				Help:  "If these requests fail without the dependency, list it after `needs` and without `optional`.",
			})
		}
	}
	for _, s := range symbols.DeclaredAs[*syntax.Service](ck.Scope) {
		for _, uses := range syntax.OfType[*syntax.Uses](s.Clauses) {
			for _, need := range uses.Items {
				check(need)
			}
		}
		for _, needs := range syntax.OfType[*syntax.Needs](s.Clauses) {
			for _, need := range needs.Items {
				if need.Optional != nil {
					check(need)
				}
			}
		}
	}
}

// CheckPriorityEffects examines each `priority`. It acts only if the service depends on one of the contested nodes,
// which have a capacity and get requests of several priorities.
func (ck *Checker) CheckPriorityEffects(contested []int) {
	for _, sym := range ck.Symbols {
		for _, c := range syntax.OfType[*syntax.Priority](sym.Clauses()) {
			below := ck.Sys.Below(sym.Node)
			ck.MarkUsed(c)
			ck.UsedIf(slices.ContainsFunc(contested, func(node int) bool { return below[node] }), c, diag.Reason{
				Cause: "these requests share no `capacity` with requests of another priority",
				Help:  "Give a shared dependency a `capacity`, and give its callers different priorities.",
				Alias: diag.IgnoreAlias{Code: "W171", At: ck.Pos(c.Span)},
			})
		}
	}
}
