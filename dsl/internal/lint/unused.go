package lint

import (
	"fmt"
	"slices"
	"sync"

	"nines/dsl/internal/diag"
	"nines/dsl/internal/inspect"
	"nines/dsl/internal/symbols"
	"nines/dsl/syntax"
	"nines/model"
)

// warnUnused warns about declarations that have no effect on the results, and about services that can never fail. It
// also calls noteAbandonedPlace for each component, and noteGroupWithoutCrew for each service.
func (ck *Checker) warnUnused() {
	relevant := sync.OnceValue(func() map[int]bool { return relevantParts(ck.Sys) })
	for sym := range ck.AllSymbols() {
		name := sym.Name.Text
		switch sym.Kind {
		case symbols.ComponentKind:
			// Nothing depends on it, replicates it or is placed in it, and it delays no repair that matters.
			if !sym.Referenced && !sym.Replicated && !sym.Occupied && !ck.delaysRepairs(sym, relevant()) {
				ck.Report("W101", sym.Name.Span,
					"Component `%s` has no effect on the results: no service or system depends on it.", name).
					Help("Add `needs %s` to a service, or delete the component.", sym.AsDependency(name))
			}
			ck.noteAbandonedPlace(sym)
		case symbols.DomainKind:
			if !sym.Referenced && !sym.Occupied && !ck.delaysRepairs(sym, relevant()) {
				d := ck.Report("W101", sym.Name.Span,
					"Domain `%s` has no effect on the results: nothing is placed in it.", name).
					Help("Add `in %s` to the components that fail with it, or delete the domain.", name)
				if outer := sym.Space.Owner; outer.IsDomainArray() {
					d.Help("For one cluster in each `%s`, declare its service inside `%[1]s`, and add `in %s` to its replicas. "+
						"For one cluster over all of them, add `in %s`.",
						outer.Name.Text, name, model.Unindexed(sym.FullName))
				}
			}
		case symbols.ServiceKind:
			ck.noteGroupWithoutCrew(sym)
			if n := &ck.Sys.Nodes[sym.Node]; len(n.Children) == 0 && n.Deploys == model.None {
				ck.Report("W127", sym.Name.Span,
					"Service `%s` can never fail: it has no instances, failures of its own or hard dependencies.",
					name).
					Help("Add a dependency with `needs NAME`, or a failure such as `fails every 90d repair 1h`.")
			}
		case symbols.SystemKind, symbols.StoreKind, symbols.CrewKind, symbols.MaintenanceKind:
			// They have an effect without being referred to.
		default:
			// A target, which has results of its own, need not be referred to.
			_, reported := ck.TargetOfNode[sym.ServingNode()]
			if sym.MayBeForgotten {
				ck.Report("W122", sym.Name.Span,
					"The %s `%s` affects only its own results: nothing refers to it.", sym.Kind, name).
					Help("If a service depends on it, add `needs %s` there. Otherwise declare `system NAME = %[1]s`.", name)
			} else if !sym.Used && !reported {
				ck.Report("W122", sym.Name.Span,
					"The %s `%s` has no effect on the results: nothing refers to it.", sym.Kind, name).
					Help("%s", useHelp(sym))
			}
		}
	}
}

// delaysRepairs reports whether sym can keep a crew from repairing one of the relevant parts.
func (ck *Checker) delaysRepairs(sym *symbols.Symbol, relevant map[int]bool) bool {
	for crew := range ck.Sys.Crews {
		queue := ck.Sys.Queue(crew)
		if anyIn(relevant, queue) && slices.ContainsFunc(queue, sym.Parts.Contains) {
			return true
		}
	}
	return false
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
func (ck *Checker) noteGroupWithoutCrew(service *symbols.Symbol) {
	clauses := syntax.OfType[*syntax.RepairedBy](service.Clauses())
	isThisNote := func(d *diag.Diagnostic) bool { return d.Code == "N317" }
	if service.Kind != symbols.ServiceKind || clauses == nil || slices.ContainsFunc(ck.Diagnostics(), isThisNote) {
		return
	}
	lacksCrew := func(member int) bool {
		n := &ck.Sys.Nodes[member]
		if n.Kind != model.Leaf || !ck.parts.NeedsRepairer(n.Part) {
			return false
		}
		return !slices.ContainsFunc(ck.Sys.Crews, func(c model.Crew) bool { return slices.Contains(c.Parts, n.Part) })
	}
	for _, need := range ck.Sys.Nodes[service.Node].Children {
		n := &ck.Sys.Nodes[need]
		if n.Kind.IsGroup() && n.Name != "" && slices.ContainsFunc(n.Children, lacksCrew) {
			ck.Report("N317", clauses[0].Span,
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
func (ck *Checker) noteAbandonedPlace(template *symbols.Symbol) {
	if !template.IsTemplate() || len(template.Replicas) == 0 {
		return
	}
	// A domain that something depends on directly still has an effect.
	if template.Place == nil || template.Place.Symbol.Referenced {
		return
	}
	// The domain also has an effect if any part is in it or goes down with it.
	isThatDomain := template.Place.Symbol.Parts.Contains
	for i := range ck.Sys.Parts {
		if p := &ck.Sys.Parts[i]; isThatDomain(p.Place) || slices.ContainsFunc(p.Causes, isThatDomain) {
			return
		}
	}
	name := template.Name.Text
	domain := template.Place.Symbol.Name.Text
	ck.Report("N316", template.Name.Span,
		"Failures of `%s` do not affect `%s`: the `in` of the group that uses `%s` overrides `in %s`.",
		domain, name, name, domain).
		Help("If `%s` takes them down wherever they run, add `needs %s` to the service.", domain, domain)
}
