package dsl

import (
	"maps"
	"reflect"
	"slices"
	"strings"

	"nines/dsl/syntax"
	"nines/model"
)

// plain gives the statements of a file in the forms that are read from here on: what was said inside of a part stands by
// itself, services have the clauses of their templates, and copies of services and groups are what a domain of several
// holds. Where there is nothing of the kind they are those that were read.
func (b *builder) plain(file *syntax.File) []syntax.Statement {
	list, copied := singular(alike(file.Statements), file.Copied)
	statements := b.templated(apart(list))
	statements = b.hoisted(statements)
	if !slices.ContainsFunc(statements, func(s syntax.Statement) bool { return multiplied(copied, s) }) {
		return statements
	}
	p := &copier{builder: b, made: map[string]bool{}}
	top := p.level(nil, nil, statements)
	p.link(top)
	return p.about(top, p.expand(top, nil))
}

// alike declares each of several names by itself.
func alike(list []syntax.Statement) []syntax.Statement {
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
				one = *syntax.Again(c)
			}
			one.Name, one.More, one.Inside = name, nil, alike(one.Inside)
			plain = append(plain, &one)
		}
	}
	return plain
}

// singular lets so many "seats" be those of what is declared as "seat", and "4 of 5 pod" the members of an array of five.
func singular(list []syntax.Statement, copied map[string]bool) ([]syntax.Statement, map[string]bool) {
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

// multiplied says if there may be copies of what a statement declares, or of what is declared in it.
func multiplied(copied map[string]bool, s syntax.Statement) bool {
	_, name := syntax.Declares(s)
	switch s := s.(type) {
	case *syntax.Component:
		return slices.ContainsFunc(s.Inside, func(inner syntax.Statement) bool { return multiplied(copied, inner) })
	case *syntax.Param, *syntax.Use, *syntax.Network, *syntax.Detector, *syntax.Crew, *syntax.Maintenance:
		return false
	}
	return name != nil && (copied[name.Text] || syntax.Typed(s) == "template")
}

// apart splits each `runs a, b` into a clause for each item, unless it says how many of them are enough.
func apart(list []syntax.Statement) []syntax.Statement {
	return mapStatements(list, func(s syntax.Statement) syntax.Statement {
		switch d := s.(type) {
		case *syntax.Component:
			if inside := apart(d.Inside); !slices.Equal(inside, d.Inside) {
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
				for _, members := range each(runs.Members) {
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

// each divides a list without brackets as one reads it: "k of" is about copies that follow, else about all up to the next number.
func each(m *syntax.Members) []*syntax.Members {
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
	return append([]*syntax.Members{&first}, each(&rest)...)
}

// templated gives services the clauses of what they are like.
func (b *builder) templated(list []syntax.Statement) []syntax.Statement {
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
			d := b.report("E021", s.Like.Span, "there is no service or template `%s` beside `%s`", refText(s.Like), s.Name.Text)
			if near := model.Nearest(refText(s.Like), slices.Sorted(maps.Keys(services))); near != "" {
				d.help("did you mean `%s`?", near)
			}
			return s.Clauses
		case t == s || slices.Contains(below, t):
			b.report("E053", s.Like.Span, "`%s` is like itself", s.Name.Text)
			return s.Clauses
		}
		var all []syntax.Clause
		for _, c := range clauses(t, append(below, s)) {
			if !slices.ContainsFunc(s.Clauses, func(own syntax.Clause) bool { return instead(own, c) }) {
				all = append(all, syntax.Again(c))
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

// instead says if a clause replaces one that a service can say only once.
func instead(own, of syntax.Clause) bool {
	switch of.(type) {
	case *syntax.UpAt, *syntax.Demand, *syntax.Open, *syntax.Errors, *syntax.Capacity, *syntax.Costs, *syntax.DowntimeCosts, *syntax.AnswersIn:
		return reflect.TypeOf(own) == reflect.TypeOf(of)
	case *syntax.Deploys:
		_, ok := own.(*syntax.NoDeploys)
		return ok
	}
	return false
}
