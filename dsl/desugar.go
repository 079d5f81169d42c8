package dsl

import (
	"maps"
	"reflect"
	"slices"
	"strings"

	"nines/dsl/syntax"
)

// desugar returns the statements of a file with shorthand rewritten into the core forms that the builder reads:
//
//   - A list such as `component a, b` or `runs a, b` is split.
//   - A service that is declared `like T` gets the clauses of T.
//   - Clauses such as `maintenance` are moved out of their declarations.
//   - Copies of a service or group, as in `web x 2`, become an array of domains.
//
// The parsed tree is never changed, because a Source can be loaded again.
func (b *builder) desugar(file *syntax.File) []syntax.Statement {
	copied := map[string]bool{} // the names that are replicated, as in `web x 2`
	maps.Copy(copied, file.Copied)
	// liftDeclarations moves the statements that are nested in a service out of it.
	list := b.applyReplicaCounts(splitNames(liftDeclarations(file.Statements)), copied)
	list, copied = resolvePlurals(list, copied)
	statements := b.expandLike(splitRuns(list))
	statements = b.hoistClauses(statements)
	hasCopies := slices.ContainsFunc(statements, func(s syntax.Statement) bool { return mayBeCopied(copied, s) })
	if !hasCopies {
		return statements
	}
	// Index the declarations, find the dependencies between them, make the copies, and update references to them.
	p := &copier{builder: b, copyDomains: map[string]bool{}}
	top := p.newLevel(nil, nil, statements)
	p.link(top)
	return p.redirectLists(top, p.expand(top, nil))
}

// splitNames returns list with each declaration such as `component a, b` split into one declaration for each name.
func splitNames(list []syntax.Statement) []syntax.Statement {
	var plain []syntax.Statement
	for _, s := range list {
		c, ok := s.(*syntax.Component)
		if !ok {
			plain = append(plain, s)
			continue
		}
		for i, name := range append([]*syntax.Name{c.Name}, c.More...) {
			one := *c
			if i > 0 {
				one = *syntax.CopyMembers(c) // so that each declaration creates its own replicas
			}
			one.Name = name
			one.More = nil
			one.Inside = splitNames(one.Inside)
			plain = append(plain, &one)
		}
	}
	return plain
}

// resolvePlurals rewrites a plural such as `3 seats` to the declared name `seat`. If pod is declared as an array of 5,
// it also makes `4 of 5 pod` refer to that array, not to 5 new replicas. The set copied holds the names that the file
// replicates. resolvePlurals returns the rewritten statements, and that set with the singular names added.
func resolvePlurals(list []syntax.Statement, copied map[string]bool) ([]syntax.Statement, map[string]bool) {
	if len(copied) == 0 {
		return list, copied
	}
	declared := map[string]bool{}
	sizes := map[string]string{} // by name of a replicated array: its size as written
	var declare func(list []syntax.Statement)
	declare = func(list []syntax.Statement) {
		for _, s := range list {
			if _, name := syntax.Declares(s); name != nil {
				declared[name.Text] = true
			}
			if c, ok := s.(*syntax.Component); ok {
				declare(c.Inside)
				size, literal := c.Size.(*syntax.Number)
				if literal && (copied[c.Name.Text] || copied[c.Name.Text+"s"]) {
					sizes[c.Name.Text] = size.Text
				}
			}
		}
	}
	declare(list)
	singulars := map[string]string{} // by plural
	for name := range copied {
		if word, plural := strings.CutSuffix(name, "s"); plural && !declared[name] && declared[word] {
			singulars[name] = word
		}
	}
	if len(singulars) == 0 && len(sizes) == 0 {
		return list, copied
	}
	copied = maps.Clone(copied)
	for _, name := range singulars {
		copied[name] = true
	}
	rewrite := func(n syntax.Node) syntax.Node {
		if m, ok := n.(*syntax.Members); ok {
			return resolvePlural(m, singulars, sizes)
		}
		return n
	}
	return mapStatements(list, func(s syntax.Statement) syntax.Statement { return syntax.Replace(s, rewrite) }), copied
}

// resolvePlural applies the rewriting of resolvePlurals to one member list, and returns m itself if nothing changes.
// The map singulars gives the declared name for each plural, and sizes gives the size of each array as written.
func resolvePlural(m *syntax.Members, singulars, sizes map[string]string) *syntax.Members {
	// Only a size with a simple name qualifies. In `pod x 3`, Part is pod and Size is 3.
	if m.Size == nil || m.Part == nil || len(m.Part.Path) > 1 {
		return m
	}
	name := m.Part.Path[0].Text
	singular, isPlural := singulars[name]
	if isPlural {
		name = singular
	}
	size, literal := m.Size.(*syntax.Number)
	sameSize := literal && sizes[name] == size.Text
	unplaced := m.Place == nil && m.Spread == nil // there is no `in`
	// Sized is the form `4 of 5 pod`, and Voted is the form `4oo5 pod`.
	namesArray := sameSize && unplaced && (m.Form == syntax.Sized || m.Form == syntax.Voted)
	if !isPlural && !namesArray {
		return m
	}
	part := *m.Part
	part.Path = slices.Clone(part.Path)
	part.Path[0].Text = name
	rewritten := *m
	rewritten.Part = &part
	if namesArray {
		rewritten.Size = nil // without a size, Part names an existing array
	}
	return &rewritten
}

// mayBeCopied reports whether s, or a statement nested in it, is a template or declares a service, group or system
// whose name is in copied.
func mayBeCopied(copied map[string]bool, s syntax.Statement) bool {
	_, name := syntax.Declares(s)
	switch s := s.(type) {
	case *syntax.Component:
		return slices.ContainsFunc(s.Inside, func(inner syntax.Statement) bool { return mayBeCopied(copied, inner) })
	case *syntax.Param, *syntax.Use, *syntax.Network, *syntax.Detector, *syntax.Crew, *syntax.Maintenance:
		return false
	}
	return name != nil && (copied[name.Text] || syntax.Typed(s) == "template")
}

// splitRuns returns list with each `runs a, b` split into one clause for each group; see splitMembers. A clause with
// parentheses, a failover time or a detection time is not split.
func splitRuns(list []syntax.Statement) []syntax.Statement {
	return mapStatements(list, func(s syntax.Statement) syntax.Statement {
		switch d := s.(type) {
		case *syntax.Component:
			if inside := splitRuns(d.Inside); !slices.Equal(inside, d.Inside) {
				clone := *d
				clone.Inside = inside
				return &clone
			}
		case *syntax.Service:
			clone := *d
			clone.Clauses = nil
			for _, c := range d.Clauses {
				runs, ok := c.(*syntax.Runs)
				// Bare is a list without parentheses, and Switch is the failover time.
				if !ok || runs.Members.Form != syntax.Bare || runs.Switch != nil || runs.Detect != nil {
					clone.Clauses = append(clone.Clauses, c)
					continue
				}
				for _, members := range splitMembers(runs.Members) {
					one := *runs
					one.Members = members
					clone.Clauses = append(clone.Clauses, &one)
				}
			}
			if len(clone.Clauses) > len(d.Clauses) {
				return &clone
			}
		}
		return s
	})
}

// mapStatements returns a new list with the result of f for each statement.
func mapStatements(list []syntax.Statement, f func(syntax.Statement) syntax.Statement) []syntax.Statement {
	out := slices.Clone(list)
	for i, s := range list {
		out[i] = f(s)
	}
	return out
}

// splitMembers splits the list of a `runs` clause without parentheses into separate groups. For example,
// `2 of pod x 3, db` gives `2 of pod x 3` and `db`, but `2 of a, b, c` stays one group.
//
// A `k of` before replicas, such as `pod x 3`, applies only to them. Before a plain name, it applies to all items up to
// the next `k of`.
func splitMembers(m *syntax.Members) []*syntax.Members {
	// startsWithCount reports whether x starts with `k of`, `any of` or `all of`. A Members holds those in K and Word.
	startsWithCount := func(x syntax.Expr) bool {
		item, ok := x.(*syntax.Members)
		return ok && hasCount(item)
	}
	copies, startsWithReplicas := m.List[0].(*syntax.Members)
	end := 1 // the first group is m.List[:end]
	if !startsWithReplicas && hasCount(m) {
		for end < len(m.List) && !startsWithCount(m.List[end]) {
			end++
		}
	}
	first := *m
	ref, named := m.List[0].(*syntax.Ref)
	switch {
	case end > 1:
		first.List = m.List[:end]
	case startsWithReplicas:
		first = *copies
		if !startsWithCount(copies) { // the count before the list belongs to these replicas
			first.K, first.Word = m.K, m.Word
		}
	case named:
		first = syntax.Members{Span: ref.Span, K: m.K, Word: m.Word, Part: ref}
	default:
		return []*syntax.Members{m} // an expression, which the builder checks later
	}
	if end == len(m.List) {
		return []*syntax.Members{&first}
	}
	// The first group has used up the count before the list.
	rest := *m
	rest.K = nil
	rest.Word = ""
	rest.List = m.List[end:]
	return append([]*syntax.Members{&first}, splitMembers(&rest)...)
}

// expandLike returns list with the clauses of T copied into each service that is declared `like T`, except for the
// clauses that the service overrides. It reports unknown names and cycles.
func (b *builder) expandLike(list []syntax.Statement) []syntax.Statement {
	services := map[string]*syntax.Service{}
	for _, s := range syntax.OfType[*syntax.Service](list) {
		services[s.Name.Text] = s
	}
	// clauses returns the clauses that s inherits, followed by those that it declares. heirs holds the services that
	// inherit from s on the way here, to detect cycles.
	var clauses func(s *syntax.Service, heirs []*syntax.Service) []syntax.Clause
	clauses = func(s *syntax.Service, heirs []*syntax.Service) []syntax.Clause {
		if s.Like == nil {
			return s.Clauses
		}
		t := services[refText(s.Like)]
		switch {
		case t == nil:
			d := b.report("E021", s.Like.Span,
				"`like` refers to `%s`, but no service or template of that name is declared next to `%s`.",
				refText(s.Like), s.Name.Text).
				help("Declare `%s` in the same file and domain as `%s`.", refText(s.Like), s.Name.Text)
			b.suggestName(d, refText(s.Like), slices.Sorted(maps.Keys(services)))
			return s.Clauses
		case t == s || slices.Contains(heirs, t):
			b.report("E053", s.Like.Span, "`%s` inherits from itself through `like`.", s.Name.Text).
				help("Remove `like` from one of the services in the cycle.")
			return s.Clauses
		}
		var all []syntax.Clause
		for _, c := range clauses(t, append(heirs, s)) {
			if !slices.ContainsFunc(s.Clauses, func(own syntax.Clause) bool { return overridesClause(own, c) }) {
				all = append(all, syntax.CopyMembers(c)) // a copy, so that s gets its own replicas
			}
		}
		return append(all, s.Clauses...)
	}
	return mapStatements(list, func(s syntax.Statement) syntax.Statement {
		service, ok := s.(*syntax.Service)
		if !ok || service.Like == nil {
			return s
		}
		clone := *service
		clone.Clauses = clauses(service, nil)
		clone.Like = nil
		return &clone
	})
}

// overridesClause reports whether a clause that a service declares replaces a clause that it inherits through `like`.
// A clause that a service can have only once, such as `up at` or `demand`, is replaced by one of the same type.
// `no deploys` replaces `deploys`. All other inherited clauses are kept.
func overridesClause(declared, inherited syntax.Clause) bool {
	switch inherited.(type) {
	// A service can have only one clause of each of these types.
	case *syntax.UpAt, *syntax.Demand, *syntax.Open, *syntax.Errors, *syntax.Capacity,
		*syntax.Costs, *syntax.DowntimeCosts, *syntax.AnswersIn, *syntax.Priority:
		return reflect.TypeOf(declared) == reflect.TypeOf(inherited)
	case *syntax.Deploys: // a service's own `deploys` adds to the inherited ones, and only `no deploys` removes them
		_, ok := declared.(*syntax.NoDeploys)
		return ok
	}
	return false
}
