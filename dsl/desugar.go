package dsl

import (
	"maps"
	"reflect"
	"slices"
	"strings"

	"nines/dsl/syntax"
)

// desugar rewrites the shorthand forms of a file into the core forms that the builder reads: clauses are hoisted, `like`
// is expanded, and copies of services and groups become arrays of domains.
func (b *builder) desugar(file *syntax.File) []syntax.Statement {
	list, copied := resolvePlurals(splitNames(file.Statements), file.Copied)
	statements := b.expandLike(splitRuns(list))
	statements = b.hoisted(statements)
	if !slices.ContainsFunc(statements, func(s syntax.Statement) bool { return mayBeCopied(copied, s) }) {
		return statements
	}
	p := &copier{builder: b, made: map[string]bool{}}
	top := p.level(nil, nil, statements)
	p.link(top)
	return p.redirectLists(top, p.expand(top, nil))
}

// splitNames splits a declaration of several names into one for each.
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
				one = *syntax.CopyMembers(c)
			}
			one.Name, one.More, one.Inside = name, nil, splitNames(one.Inside)
			plain = append(plain, &one)
		}
	}
	return plain
}

// resolvePlurals resolves plurals ("seats" for "seat"), and makes "4 of 5 pod" refer to a declared array of five.
func resolvePlurals(list []syntax.Statement, copied map[string]bool) ([]syntax.Statement, map[string]bool) {
	if len(copied) == 0 {
		return list, copied
	}
	declared, sizes := map[string]bool{}, map[string]string{}
	var declare func(list []syntax.Statement)
	declare = func(list []syntax.Statement) {
		for _, s := range list {
			if _, name := syntax.Declares(s); name != nil {
				declared[name.Text] = true
			}
			if c, ok := s.(*syntax.Component); ok {
				declare(c.Inside)
				if size, literal := c.Size.(*syntax.Number); literal && copied[c.Name.Text] || literal && copied[c.Name.Text+"s"] {
					sizes[c.Name.Text] = size.Text
				}
			}
		}
	}
	declare(list)
	one := map[string]string{}
	for name := range copied {
		if word, plural := strings.CutSuffix(name, "s"); plural && !declared[name] && declared[word] {
			one[name] = word
		}
	}
	if len(one)+len(sizes) == 0 {
		return list, copied
	}
	copied = maps.Clone(copied)
	for _, name := range one {
		copied[name] = true
	}
	return mapStatements(list, func(s syntax.Statement) syntax.Statement {
		return syntax.Replace(s, func(n syntax.Node) syntax.Node {
			m, ok := n.(*syntax.Members)
			if !ok || m.Size == nil || m.Part == nil || len(m.Part.Path) > 1 {
				return n
			}
			name := m.Part.Path[0].Text
			word, plural := one[name]
			if !plural {
				word = name
			}
			size, literal := m.Size.(*syntax.Number)
			members := literal && sizes[word] == size.Text && m.Place == nil && m.Spread == nil && (m.Form == syntax.Sized || m.Form == syntax.Voted)
			if !plural && !members {
				return n
			}
			own, part := *m, *m.Part
			part.Path = slices.Clone(part.Path)
			part.Path[0].Text = word
			if own.Part = &part; members {
				own.Size = nil
			}
			return &own
		})
	}), copied
}

// mayBeCopied reports whether a statement, or one nested in it, declares something that may be copied.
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

// splitRuns splits each `runs a, b` into a clause for each item, unless it says how many of them are enough.
func splitRuns(list []syntax.Statement) []syntax.Statement {
	return mapStatements(list, func(s syntax.Statement) syntax.Statement {
		switch d := s.(type) {
		case *syntax.Component:
			if inside := splitRuns(d.Inside); !slices.Equal(inside, d.Inside) {
				own := *d
				own.Inside = inside
				return &own
			}
		case *syntax.Service:
			own := *d
			own.Clauses = nil
			for _, c := range d.Clauses {
				runs, ok := c.(*syntax.Runs)
				if !ok || runs.Members.Form != syntax.Bare || runs.Switch != nil || runs.Detect != nil {
					own.Clauses = append(own.Clauses, c)
					continue
				}
				for _, members := range splitMembers(runs.Members) {
					one := *runs
					one.Members = members
					own.Clauses = append(own.Clauses, &one)
				}
			}
			if len(own.Clauses) > len(d.Clauses) {
				return &own
			}
		}
		return s
	})
}

// mapStatements returns a list with what f makes of each statement. The tree that was parsed is never changed.
func mapStatements(list []syntax.Statement, f func(syntax.Statement) syntax.Statement) []syntax.Statement {
	out := slices.Clone(list)
	for i, s := range list {
		out[i] = f(s)
	}
	return out
}

// splitMembers splits a list without brackets into groups. A "k of" applies to the copies that follow it, or else to all items
// up to the next number.
func splitMembers(m *syntax.Members) []*syntax.Members {
	counted := func(x syntax.Expr) bool { m, ok := x.(*syntax.Members); return ok && (m.K != nil || m.Word != "") }
	copies, several := m.List[0].(*syntax.Members)
	end := 1
	if !several && (m.K != nil || m.Word != "") {
		for end < len(m.List) && !counted(m.List[end]) {
			end++
		}
	}
	first := *m
	switch ref, named := m.List[0].(*syntax.Ref); {
	case end > 1:
		first.List = m.List[:end]
	case several:
		first = *copies
		if !counted(copies) {
			first.K, first.Word = m.K, m.Word
		}
	case named:
		first = syntax.Members{Span: ref.Span, K: m.K, Word: m.Word, Part: ref}
	default:
		return []*syntax.Members{m} // a structure, which is refused
	}
	if end == len(m.List) {
		return []*syntax.Members{&first}
	}
	rest := *m
	rest.K, rest.Word, rest.List = nil, "", m.List[end:]
	return append([]*syntax.Members{&first}, splitMembers(&rest)...)
}

// expandLike copies into each service the clauses of the service that it is `like`.
func (b *builder) expandLike(list []syntax.Statement) []syntax.Statement {
	services := map[string]*syntax.Service{}

	for _, s := range syntax.OfType[*syntax.Service](list) {
		services[s.Name.Text] = s

	}

	var clauses func(s *syntax.Service, below []*syntax.Service) []syntax.Clause
	clauses = func(s *syntax.Service, below []*syntax.Service) []syntax.Clause {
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
		case t == s || slices.Contains(below, t):
			b.report("E053", s.Like.Span, "`%s` inherits from itself through `like`.", s.Name.Text).
				help("Remove `like` from one of the services in the cycle.")
			return s.Clauses
		}
		var all []syntax.Clause
		for _, c := range clauses(t, append(below, s)) {
			if !slices.ContainsFunc(s.Clauses, func(own syntax.Clause) bool { return overridesClause(own, c) }) {
				all = append(all, syntax.CopyMembers(c))
			}
		}
		return append(all, s.Clauses...)
	}
	return mapStatements(list, func(s syntax.Statement) syntax.Statement {
		service, ok := s.(*syntax.Service)
		if !ok || service.Like == nil {
			return s
		}
		own := *service
		own.Clauses, own.Like = clauses(service, nil), nil
		return &own
	})
}

// overridesClause reports whether the clause own overrides the inherited clause of.
func overridesClause(own, of syntax.Clause) bool {
	switch of.(type) {
	case *syntax.UpAt, *syntax.Demand, *syntax.Open, *syntax.Errors, *syntax.Capacity, *syntax.Costs, *syntax.DowntimeCosts, *syntax.AnswersIn:
		return reflect.TypeOf(own) == reflect.TypeOf(of)
	case *syntax.Deploys:
		_, ok := own.(*syntax.NoDeploys)
		return ok
	}
	return false
}
