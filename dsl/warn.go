package dsl

import (
	"fmt"

	"nines/dsl/internal/inspect"
	"nines/dsl/internal/lower"
	"nines/dsl/syntax"
	"nines/model"
	"nines/model/dist"
)

// maxGroupWork limits the steps spent on warnings about groups. A larger model gets only some of these warnings.
const maxGroupWork = 4_000_000

// maxTries is the most attempts that nested retries may cause per request without a warning. A single call with
// `retry 3` makes this many attempts.
const maxTries = 4

// addWarnings adds warnings and notes about likely modeling mistakes. The system must have no errors.
func (b *builder) addWarnings() {
	b.byName = make(map[string]*symbol, len(b.symbols))
	for _, sym := range b.symbols {
		b.byName[sym.fullName] = sym
	}
	if len(b.sys.Targets) == 0 {
		b.ReportAt("W125", model.Pos{File: b.root.source.name, Line: 1, Column: 1, EndLine: 1, EndColumn: 1},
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
	b.graph.WarnOverload()
	b.warnRetryStorms()
}

// likelyDependency returns what the first service of a model without targets should need. That is a group or `let` that
// nothing depends on, because its members alone would have no redundancy. Without one, it is the first component.
func (b *builder) likelyDependency() string {
	needed := b.sys.Needed()
	for _, sym := range b.symbols {
		if sym.node != model.None && sym.kind != cacheKind && !needed[sym.servingNode()] {
			return sym.fullName
		}
	}
	for _, sym := range b.symbols {
		if sym.kind == componentKind {
			return sym.asDependency(sym.fullName)
		}
	}
	return "db"
}

// warnUnused warns about declarations that have no effect on the results, and about services that can never fail. It
// also calls noteAbandonedPlace for each component, and noteGroupWithoutCrew for each service.
func (b *builder) warnUnused() {
	for sym := range b.allSymbols() {
		name := sym.name.Text
		switch sym.kind {
		case componentKind:
			// Nothing depends on it, replicates it or is placed in it.
			if !sym.referenced && !sym.replicated && !sym.occupied {
				b.Report("W101", sym.name.Span,
					"Component `%s` has no effect on the results: no service or system depends on it.", name).
					Help("Add `needs %s` to a service, or delete the component.", sym.asDependency(name))
			}
			b.noteAbandonedPlace(sym)
		case domainKind:
			if !sym.referenced && !sym.occupied {
				d := b.Report("W101", sym.name.Span,
					"Domain `%s` has no effect on the results: nothing is placed in it.", name).
					Help("Add `in %s` to the components that fail with it, or delete the domain.", name)
				if outer := sym.space.owner; outer.isDomainArray() {
					d.Help("For one cluster in each `%s`, declare its service inside `%[1]s`, and add `in %s` to its replicas. "+
						"For one cluster over all of them, add `in %s`.", outer.name.Text, name, model.Unindexed(sym.fullName))
				}
			}
		case serviceKind:
			b.noteGroupWithoutCrew(sym)
			if n := &b.sys.Nodes[sym.node]; len(n.Children) == 0 && n.Deploys == model.None {
				b.Report("W127", sym.name.Span,
					"Service `%s` can never fail: it has no instances, failures of its own or hard dependencies.",
					name).
					Help("Add a dependency with `needs NAME`, or a failure such as `fails every 90d repair 1h`.")
			}
		case systemKind, storeKind, crewKind, maintenanceKind: // they have an effect without being referred to
		default:
			// A target, which has results of its own, need not be referred to.
			_, reported := b.targetOfNode[sym.servingNode()]
			if sym.mayBeForgotten {
				b.Report("W122", sym.name.Span,
					"The %s `%s` affects only its own results: nothing refers to it.", sym.kind, name).
					Help("If a service depends on it, add `needs %s` there. Otherwise declare `system NAME = %[1]s`.", name)
			} else if !sym.used && !reported {
				b.Report("W122", sym.name.Span,
					"The %s `%s` has no effect on the results: nothing refers to it.", sym.kind, name).
					Help("%s", useHelp(sym))
			}
		}
	}
}

// warnRetryStorms warns about chains of calls whose retries multiply to more than maxTries attempts per request. At
// least two calls in the chain must have retries, including the last call, at which the warning is placed.
func (b *builder) warnRetryStorms() {
	chains := b.sys.Chains() // for each call, the chain of calls to it that multiplies retries the most
	for i, c := range chains {
		call := &b.sys.Nodes[c.Call]
		callsWithRetries, attempts := c.Retrying, c.Most
		if callsWithRetries > 1 && attempts > maxTries && call.Call.Retry > 0 {
			b.ReportAt("W131", call.Pos,
				"Retries multiply along %s: one request can cause up to %d attempts, which risks a retry storm.",
				b.sys.Route(chains, i), attempts).
				Help("Keep `retry` on only one call in this chain.")
		}
	}
}

// homeOf returns the failure domain in which a node is declared, as an index into System.Parts, or model.None.
func (b *builder) homeOf(node int) int {
	node = b.graph.DeclaredNode(node)
	if node < len(b.nodeNamespaces) {
		return b.nodeNamespaces[node].homeDomain()
	}
	return model.None // a node added for loads, which has no namespace
}

// neverFails reports whether node is a single component that has neither failures nor errors. The failure domains
// around it must have none either.
func (b *builder) neverFails(node int) bool {
	n := &b.sys.Nodes[node]
	if n.Kind != model.Leaf {
		return false
	}
	for _, part := range b.sys.WithEnclosing(n.Part) {
		p := &b.sys.Parts[part]
		hasErrors := b.graph.ErrorRates[p.Template].P > 0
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
func (b *builder) warnFixedTimes() {
	seen := map[string]bool{}
	for i := range b.sys.Parts {
		p := &b.sys.Parts[i]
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
			at = b.Pos(sym.name.Span)
			name = p.Template
		}
		b.ReportAt("W109", at,
			"Results for `%s` assume a random starting point in its failure cycle, "+
				"because all its times are `fixed`.", name).
			Help("If the times vary in practice, write them without `fixed`, such as `repair 1h`.")
	}
}

// useHelp says how to use sym, which nothing refers to.
func useHelp(sym *symbol) string {
	if cache, ok := sym.decl.(*syntax.Cache); ok && cache.Before != nil {
		return fmt.Sprintf("Send requests through it with `needs %s via %s`, or delete it.",
			inspect.RefText(cache.Before), sym.name.Text)
	}
	return fmt.Sprintf("Use `%s` in the model, or delete it.", sym.name.Text)
}
