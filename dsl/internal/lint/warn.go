package lint

import (
	"fmt"
	"slices"

	"nines/dsl/internal/diag"
	"nines/dsl/internal/inspect"
	"nines/dsl/internal/lower"
	"nines/dsl/internal/nodes"
	"nines/dsl/internal/symbols"
	"nines/dsl/syntax"
	"nines/model"
	"nines/model/dist"
)

// maxGroupWork limits the steps spent on warnings about groups. A larger model gets only some of these warnings.
const maxGroupWork = 4_000_000

// maxTries is the most attempts that nested retries may cause per request without a warning. A single call with
// `retry 3` makes this many attempts.
const maxTries = 4

// AddWarnings adds warnings and notes about likely modeling mistakes. The system must have no errors.
func (b *Checker) AddWarnings() {
	b.byName = make(map[string]*symbols.Symbol, len(b.Symbols))
	for _, sym := range b.Symbols {
		b.byName[sym.FullName] = sym
	}
	if len(b.Sys.Targets) == 0 {
		b.ReportAt("W125", model.Pos{File: b.Root.Source.Name, Line: 1, Column: 1, EndLine: 1, EndColumn: 1},
			"There are no results to report: the model has no service, system or store.").
			Help("Add a service, such as `service shop { needs %s }`.", b.likelyDependency())
	}
	b.warnUnused()
	b.warnWording()
	b.warnRedundancy()
	b.warnFallbacks()
	b.warnSameAlternatives()
	b.warnFixedTimes()
	b.warnDisconnectedNetworks()
	b.Graph.WarnOverload()
	b.warnRetryStorms()
}

// likelyDependency returns what the first service of a model without targets should need. That is a group or `let` that
// nothing depends on, because its members alone would have no redundancy. Without one, it is the first component.
func (b *Checker) likelyDependency() string {
	needed := b.Sys.Needed()
	for _, sym := range b.Symbols {
		if sym.Node != model.None && sym.Kind != symbols.CacheKind && !needed[sym.ServingNode()] {
			return sym.FullName
		}
	}
	for _, sym := range b.Symbols {
		if sym.Kind == symbols.ComponentKind {
			return sym.AsDependency(sym.FullName)
		}
	}
	return "db"
}

// warnUnused warns about declarations that have no effect on the results, and about services that can never fail. It
// also calls noteAbandonedPlace for each component, and noteGroupWithoutCrew for each service.
func (b *Checker) warnUnused() {
	for sym := range b.AllSymbols() {
		name := sym.Name.Text
		switch sym.Kind {
		case symbols.ComponentKind:
			// Nothing depends on it, replicates it or is placed in it.
			if !sym.Referenced && !sym.Replicated && !sym.Occupied {
				b.Report("W101", sym.Name.Span,
					"Component `%s` has no effect on the results: no service or system depends on it.", name).
					Help("Add `needs %s` to a service, or delete the component.", sym.AsDependency(name))
			}
			b.noteAbandonedPlace(sym)
		case symbols.DomainKind:
			if !sym.Referenced && !sym.Occupied {
				d := b.Report("W101", sym.Name.Span,
					"Domain `%s` has no effect on the results: nothing is placed in it.", name).
					Help("Add `in %s` to the components that fail with it, or delete the domain.", name)
				if outer := sym.Space.Owner; outer.IsDomainArray() {
					d.Help("For one cluster in each `%s`, declare its service inside `%[1]s`, and add `in %s` to its replicas. "+
						"For one cluster over all of them, add `in %s`.", outer.Name.Text, name, model.Unindexed(sym.FullName))
				}
			}
		case symbols.ServiceKind:
			b.noteGroupWithoutCrew(sym)
			if n := &b.Sys.Nodes[sym.Node]; len(n.Children) == 0 && n.Deploys == model.None {
				b.Report("W127", sym.Name.Span,
					"Service `%s` can never fail: it has no instances, failures of its own or hard dependencies.",
					name).
					Help("Add a dependency with `needs NAME`, or a failure such as `fails every 90d repair 1h`.")
			}
		case symbols.SystemKind, symbols.StoreKind, symbols.CrewKind, symbols.MaintenanceKind: // they have an effect without being referred to
		default:
			// A target, which has results of its own, need not be referred to.
			_, reported := b.TargetOfNode[sym.ServingNode()]
			if sym.MayBeForgotten {
				b.Report("W122", sym.Name.Span,
					"The %s `%s` affects only its own results: nothing refers to it.", sym.Kind, name).
					Help("If a service depends on it, add `needs %s` there. Otherwise declare `system NAME = %[1]s`.", name)
			} else if !sym.Used && !reported {
				b.Report("W122", sym.Name.Span,
					"The %s `%s` has no effect on the results: nothing refers to it.", sym.Kind, name).
					Help("%s", useHelp(sym))
			}
		}
	}
}

// warnRetryStorms warns about chains of calls whose retries multiply to more than maxTries attempts per request. At
// least two calls in the chain must have retries, including the last call, at which the warning is placed.
func (b *Checker) warnRetryStorms() {
	chains := b.Sys.Chains() // for each call, the chain of calls to it that multiplies retries the most
	for i, c := range chains {
		call := &b.Sys.Nodes[c.Call]
		callsWithRetries, attempts := c.Retrying, c.Most
		if callsWithRetries > 1 && attempts > maxTries && call.Call.Retry > 0 {
			b.ReportAt("W131", call.Pos,
				"Retries multiply along %s: one request can cause up to %d attempts, which risks a retry storm.",
				b.Sys.Route(chains, i), attempts).
				Help("Keep `retry` on only one call in this chain.")
		}
	}
}

// homeOf returns the failure domain in which a node is declared, as an index into System.Parts, or model.None.
func (b *Checker) homeOf(node int) int {
	node = b.Graph.DeclaredNode(node)
	if node < len(b.NodeNamespaces) {
		return b.NodeNamespaces[node].HomeDomain()
	}
	return model.None // a node added for loads, which has no namespace
}

// neverFails reports whether node is a single component that has neither failures nor errors. The failure domains
// around it must have none either.
func (b *Checker) neverFails(node int) bool {
	n := &b.Sys.Nodes[node]
	if n.Kind != model.Leaf {
		return false
	}
	for _, part := range b.Sys.WithEnclosing(n.Part) {
		p := &b.Sys.Parts[part]
		hasErrors := b.Graph.ErrorRates[p.Template].P > 0
		hasPlainDowntime := lower.LacksRepairTime(p) // no failure modes, but an availability below 100%
		if len(p.DeclaredModes()) > 0 || hasErrors || hasPlainDowntime {
			return false
		}
	}
	return true
}

// hasRandomTime reports whether any time in the state machine of p, such as a time to failure or a repair time, has a
// distribution other than a fixed time.
func hasRandomTime(p *model.Part) bool {
	for _, state := range p.Automaton.States {
		for _, clock := range state.Clocks {
			if _, fixed := clock.Law.(dist.Fixed); !fixed {
				return true
			}
		}
	}
	return false
}

// warnFixedTimes warns about repairable components and failure domains whose failure and repair times are all fixed.
// It warns once for each declaration.
func (b *Checker) warnFixedTimes() {
	seen := map[string]bool{}
	for i := range b.Sys.Parts {
		p := &b.Sys.Parts[i]
		if seen[p.Template] {
			continue
		}
		// State 0 is the up state, and its clocks are the times to failure.
		canFail := len(p.Automaton.States) != 1 && len(p.Automaton.States[0].Clocks) > 0
		if !canFail || !p.Automaton.Repairable() || hasRandomTime(p) {
			continue
		}
		seen[p.Template] = true
		at := p.Pos
		name := p.Name
		if sym := b.byName[p.Template]; sym != nil {
			at = b.Pos(sym.Name.Span)
			name = p.Template
		}
		b.ReportAt("W109", at,
			"Results for `%s` assume a random starting point in its failure cycle, "+
				"because all its times are `fixed`.", name).
			Help("If the times vary in practice, write them without `fixed`, such as `repair 1h`.")
	}
}

// useHelp says how to use sym, which nothing refers to.
func useHelp(sym *symbols.Symbol) string {
	if cache, ok := sym.Decl.(*syntax.Cache); ok && cache.Before != nil {
		return fmt.Sprintf("Send requests through it with `needs %s via %s`, or delete it.",
			inspect.RefText(cache.Before), sym.Name.Text)
	}
	return fmt.Sprintf("Use `%s` in the model, or delete it.", sym.Name.Text)
}

// noteGroupWithoutCrew points out that the `crew` clause of a service does not cover groups that are declared
// separately. It adds the note if the service has such a group as a hard dependency, and a member of the group lacks a
// crew. A model gets this note at most once.
func (b *Checker) noteGroupWithoutCrew(service *symbols.Symbol) {
	clauses := syntax.OfType[*syntax.RepairedBy](service.Clauses())
	isThisNote := func(d *diag.Diagnostic) bool { return d.Code == "N317" }
	if service.Kind != symbols.ServiceKind || clauses == nil || slices.ContainsFunc(b.Diagnostics(), isThisNote) {
		return
	}
	lacksCrew := func(member int) bool {
		n := &b.Sys.Nodes[member]
		if n.Kind != model.Leaf || !nodes.NeedsRepairer(&b.Sys.Parts[n.Part]) {
			return false
		}
		return !slices.ContainsFunc(b.Sys.Crews, func(c model.Crew) bool { return slices.Contains(c.Parts, n.Part) })
	}
	for _, need := range b.Sys.Nodes[service.Node].Children {
		n := &b.Sys.Nodes[need]
		if n.Kind.IsGroup() && n.Name != "" && slices.ContainsFunc(n.Children, lacksCrew) {
			b.Report("N317", clauses[0].Span,
				"The crew of `%s` does not repair `%s`, so those repairs never wait for it. "+
					"A service's `crew` does not cover groups that are declared separately.",
				service.Name.Text, n.Name).
				Help("If they share the crew, add the group to the crew's `repairs` list, "+
					"such as `crew NAME x 1 { repairs %s }`.", n.Name)
			return
		}
	}
}

// noteAbandonedPlace adds a note if the `in` in the declaration of a template has no effect, because all replicas of
// the template are placed elsewhere.
func (b *Checker) noteAbandonedPlace(template *symbols.Symbol) {
	if !template.IsTemplate() || len(template.Replicas) == 0 {
		return
	}
	// A domain that something depends on directly still has an effect.
	if template.Place == nil || template.Place.Symbol.Referenced {
		return
	}
	// The domain also has an effect if any part is in it or goes down with it.
	isThatDomain := template.Place.Symbol.Parts.Contains
	for i := range b.Sys.Parts {
		if p := &b.Sys.Parts[i]; isThatDomain(p.Place) || slices.ContainsFunc(p.Causes, isThatDomain) {
			return
		}
	}
	name := template.Name.Text
	domain := template.Place.Symbol.Name.Text
	b.Report("N316", template.Name.Span,
		"Failures of `%s` do not affect `%s`: the `in` of the group that uses `%s` overrides `in %s`.",
		domain, name, name, domain).
		Help("If `%s` takes them down wherever they run, add `needs %s` to the service.", domain, domain)
}
