package rewrite

import (
	"maps"
	"reflect"
	"slices"

	"nines/dsl/internal/inspect"
	"nines/dsl/syntax"
)

// This file expands `like`, by which a service inherits the clauses of a template or of another service.

// expandLike returns list with the clauses of T copied into each service that is declared `like T`, except for the
// clauses that the service overrides. It does the same inside domains. It reports unknown names and cycles.
//
// outer holds the expanded services of the enclosing domains and file by name. It may be nil.
func (w *rewriter) expandLike(list []syntax.Statement, outer map[string]*syntax.Service) []syntax.Statement {
	services := map[string]*syntax.Service{}
	maps.Copy(services, outer)
	addServices := func() {
		for _, s := range syntax.OfType[*syntax.Service](list) {
			services[s.Name.Text] = s
		}
	}
	addServices()
	list = mapStatements(list, func(s syntax.Statement) syntax.Statement {
		service, ok := s.(*syntax.Service)
		if !ok || service.Like == nil {
			return s
		}
		clone := *service
		clone.Clauses = w.clausesWithInherited(service, services, nil)
		clone.Like = nil
		return &clone
	})
	addServices()
	return mapStatements(list, func(s syntax.Statement) syntax.Statement {
		if domain, ok := s.(*syntax.Component); ok && domain.Inside != nil {
			return WithInside(s, w.expandLike(domain.Inside, services))
		}
		return s
	})
}

// dropTemplates returns list without the templates that nothing depends on or copies. Their clauses have been inherited
// by now, and must not count as a further service, for example as one more user of a dependency.
func (w *rewriter) dropTemplates(list []syntax.Statement) []syntax.Statement {
	for {
		if !slices.ContainsFunc(withNested(list), inspect.IsTemplateService) {
			return list
		}
		c := &copier{Reporter: w.Reporter}
		top := c.newLevel(nil, nil, list)
		c.link(top)
		kept := top.withoutUnusedTemplates()
		if len(withNested(kept)) == len(withNested(list)) {
			return list
		}
		list = kept // a dropped template may have been the only user of another one
	}
}

// withoutUnusedTemplates returns the statements of l without the templates that nothing depends on or copies.
func (l *level) withoutUnusedTemplates() []syntax.Statement {
	kept := []syntax.Statement{} // not nil, so that a domain still counts as having contents
	for _, s := range l.statements {
		if _, name := syntax.Declares(s); name != nil && l.names[name.Text].Statement == s {
			d := l.names[name.Text]
			if inspect.IsTemplateService(s) && d.neededBy == nil && !d.copied {
				continue
			}
			if d.contents != nil {
				s = WithInside(s, d.contents.withoutUnusedTemplates())
			}
		}
		kept = append(kept, s)
	}
	return kept
}

// clausesWithInherited returns the clauses that s inherits through `like`, followed by its own clauses. If the parent
// of s is unknown or closes a cycle, it reports an error and s inherits nothing.
//
// The map services holds the possible parents by name. To detect cycles, heirs lists the services that the recursion
// has passed through on its way to s.
func (w *rewriter) clausesWithInherited(
	s *syntax.Service, services map[string]*syntax.Service, heirs []*syntax.Service,
) []syntax.Clause {
	if s.Like == nil {
		return s.Clauses
	}
	parentName := inspect.RefText(s.Like)
	parent := services[parentName]
	if parent == nil {
		d := w.Report("E021", s.Like.Span,
			"`like` refers to `%s`, but no service or template of that name is declared next to `%s`.",
			parentName, s.Name.Text).
			Help("Declare `%s` in the same domain as `%s`, or at the top level of the same file.", parentName, s.Name.Text)
		w.SuggestName(d, parentName, slices.Sorted(maps.Keys(services)))
		return s.Clauses
	}
	if parent == s || slices.Contains(heirs, parent) {
		w.Report("E053", s.Like.Span, "`%s` inherits from itself through `like`.", s.Name.Text).
			Help("Remove `like` from one of the services in the cycle.")
		return s.Clauses
	}
	w.MarkUsed(s.Like)
	w.MarkUsed(parent.Name)
	var inherited []syntax.Clause
	for _, c := range w.clausesWithInherited(parent, services, append(heirs, s)) {
		overridden := slices.ContainsFunc(s.Clauses, func(own syntax.Clause) bool { return Overrides(own, c) })
		if !overridden {
			inherited = append(inherited, syntax.CopyMembers(c)) // a copy, so that s gets its own replicas
		}
	}
	return append(inherited, s.Clauses...)
}

// Overrides reports whether a clause that a service declares replaces a clause that it inherits through `like`.
// A clause that a service can have only once, such as `up at` or `demand`, is replaced by one of the same type.
// A `common cause` is replaced by one among the same components.
// `no deploys` and `deploys` replace each other. All other inherited clauses are kept.
func Overrides(declared, inherited syntax.Clause) bool {
	switch inherited.(type) {
	// A service can have only one clause of each of these types.
	case *syntax.UpAt, *syntax.Demand, *syntax.Open, *syntax.Errors, *syntax.Capacity,
		*syntax.Costs, *syntax.DowntimeCosts, *syntax.AnswersIn, *syntax.Priority, *syntax.Availability, *syntax.Replicas,
		*syntax.ColdStart, *syntax.RepairedBy:
		return reflect.TypeOf(declared) == reflect.TypeOf(inherited)
	case *syntax.CommonCause:
		own, ok := declared.(*syntax.CommonCause)
		return ok && slices.Equal(sortedNames(own.Among), sortedNames(inherited.(*syntax.CommonCause).Among))
	case *syntax.Deploys: // a service's own `deploys` adds to the inherited ones, and only `no deploys` removes them
		_, ok := declared.(*syntax.NoDeploys)
		return ok
	case *syntax.NoDeploys:
		switch declared.(type) {
		case *syntax.Deploys, *syntax.NoDeploys:
			return true
		}
	}
	return false
}

// sortedNames returns the texts of refs in alphabetical order.
func sortedNames(refs []*syntax.Ref) []string {
	var names []string
	for _, ref := range refs {
		names = append(names, inspect.RefText(ref))
	}
	slices.Sort(names)
	return names
}
