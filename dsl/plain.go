package dsl

import (
	"maps"
	"slices"
	"strings"

	"nines/dsl/syntax"
	"nines/model"
)

// A level is a list of statements as it was written, with the names that they declare: a file, or the inside of a domain.
type level struct {
	around     *level
	path       []string // of the domains that lead to it
	statements []syntax.Statement
	names      map[string]*declared
}

// declared is a statement that declares a name, and what it has to do with others.
type declared struct {
	syntax.Statement
	name   string
	in     *level
	inner  *level      // of a domain
	needs  []*declared // what it needs, and what it makes copies of
	by     []*declared // what needs it, but for those who make copies of it
	copied bool        // something makes copies of it
	places [][]string  // paths of the copies, from the outermost level on; nil: it is where it was written
}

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
	several := func(s syntax.Statement) bool {
		c, ok := s.(*syntax.Component)
		return ok && (c.More != nil || slices.ContainsFunc(c.Inside, func(s syntax.Statement) bool {
			c, ok := s.(*syntax.Component)
			return ok && (c.More != nil || c.Inside != nil)
		}))
	}
	if !slices.ContainsFunc(list, several) {
		return list
	}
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
	plain := make([]syntax.Statement, len(list))
	for i, s := range list {
		plain[i] = syntax.Replace(s, func(n syntax.Node) syntax.Node {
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
	}
	return plain, copied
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

// apart lets a service run each thing of a list by itself, unless it says how many of them are enough.
func apart(list []syntax.Statement) []syntax.Statement {
	var plain []syntax.Statement // nil as long as it is the list
	for i, s := range list {
		if d, ok := s.(*syntax.Component); ok {
			if inside := apart(d.Inside); len(inside) > 0 && &inside[0] != &d.Inside[0] {
				own := *d
				own.Inside, s = inside, &own
			}
		}
		if d, ok := s.(*syntax.Service); ok {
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
				s = &own
			}
		}
		if s != list[i] && plain == nil {
			plain = slices.Clone(list)
		}
		if plain != nil {
			plain[i] = s
		}
	}
	if plain == nil {
		return list
	}
	return plain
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
	like := false
	for _, s := range list {
		if s, ok := s.(*syntax.Service); ok {
			services[s.Name.Text] = s
			like = like || s.Like != nil
		}
	}
	if !like {
		return list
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
	plain := slices.Clone(list)
	for i, s := range list {
		if s, ok := s.(*syntax.Service); ok && s.Like != nil {
			own := *s
			own.Clauses = clauses(s, nil)
			own.Like = nil
			plain[i] = &own
		}
	}
	return plain
}

// instead says if a clause replaces one that a service can say only once.
func instead(own, of syntax.Clause) bool {
	switch of.(type) {
	case *syntax.UpAt:
		_, ok := own.(*syntax.UpAt)
		return ok
	case *syntax.Demand:
		_, ok := own.(*syntax.Demand)
		return ok
	case *syntax.Open:
		_, ok := own.(*syntax.Open)
		return ok
	case *syntax.Errors:
		_, ok := own.(*syntax.Errors)
		return ok
	case *syntax.Capacity:
		_, ok := own.(*syntax.Capacity)
		return ok
	case *syntax.Costs:
		_, ok := own.(*syntax.Costs)
		return ok
	case *syntax.DowntimeCosts:
		_, ok := own.(*syntax.DowntimeCosts)
		return ok
	case *syntax.AnswersIn:
		_, ok := own.(*syntax.AnswersIn)
		return ok
	case *syntax.Deploys:
		_, ok := own.(*syntax.NoDeploys)
		return ok
	}
	return false
}

// hoisted lets what is said inside of a part, and means all its copies, stand by itself at the end of the file.
func (b *builder) hoisted(list []syntax.Statement) []syntax.Statement {
	var out []syntax.Statement
	var repaired []repaired
	b.lone = map[string]bool{}
	b.groups = func(component string) (groups [][]*syntax.Ref) { return b.copiesOf(component, list) }
	for _, s := range list {
		if c, ok := s.(*syntax.Component); ok && c.Kind == "component" {
			b.lone[c.Name.Text] = c.Size == nil
		}
	}
	var visit func(list []syntax.Statement, path []syntax.Segment) []syntax.Statement
	visit = func(list []syntax.Statement, path []syntax.Segment) []syntax.Statement {
		var plain []syntax.Statement // nil as long as it is the list
		for i, s := range list {
			_, name := syntax.Declares(s)
			if name == nil {
				continue
			}
			of := &syntax.Ref{Span: name.Span, Path: append(slices.Clone(path), syntax.Segment{Span: name.Span, Text: name.Text})}
			replaced := s
			switch d := s.(type) {
			case *syntax.Component:
				own := *d
				own.Clauses = b.hoist(d.Clauses, of, d, &out, &repaired)
				own.Inside = visit(d.Inside, of.Path)
				if len(own.Clauses) < len(d.Clauses) || len(own.Inside) > 0 && &own.Inside[0] != &d.Inside[0] {
					replaced = &own
				}
			case *syntax.Service:
				own := *d
				if own.Clauses = b.hoist(d.Clauses, of, d, &out, &repaired); len(own.Clauses) < len(d.Clauses) {
					replaced = &own
				}
			default:
				b.hoist(clausesOf(s), of, s, &out, &repaired)
			}
			if replaced != s {
				if plain == nil {
					plain = slices.Clone(list)
				}
				plain[i] = replaced
			}
		}
		if plain == nil {
			return list
		}
		return plain
	}
	list = visit(list, nil)
	for _, r := range repaired {
		i := slices.IndexFunc(list, func(s syntax.Statement) bool {
			crew, ok := s.(*syntax.Crew)
			return ok && crew.Name.Text == r.crew.Text
		})
		if i < 0 {
			b.report("E021", r.crew.Span, "there is no crew `%s`", r.crew.Text).help("say how many repair at a time: `crew %s x 1`", r.crew.Text)
			continue
		}
		own := *list[i].(*syntax.Crew)
		own.Repairs = append(own.Repairs[:len(own.Repairs):len(own.Repairs)], r.parts...)
		list = slices.Clone(list)
		list[i] = &own
	}
	return append(list[:len(list):len(list)], out...)
}

// repaired are parts that name their crew.
type repaired struct {
	crew  *syntax.Name
	parts []*syntax.Ref
}

// hoist takes out of some clauses those that are statements about what they stand in.
func (b *builder) hoist(clauses []syntax.Clause, of *syntax.Ref, in syntax.Statement, out *[]syntax.Statement, crews *[]repaired) []syntax.Clause {
	var left []syntax.Clause
	for i, c := range clauses {
		switch c := c.(type) {
		case *syntax.Maintenance:
			own := *c
			own.Takes = []*syntax.Ref{of}
			_, part := in.(*syntax.Component)
			own.Whole = !part
			own.Name = &syntax.Name{Span: c.Span, Text: "maintenance of " + refText(of)}
			*out = append(*out, &own)
		case *syntax.CommonCause:
			own := *c
			if part, ok := in.(*syntax.Component); ok && part.Kind == "component" && part.Size == nil {
				if groups := b.groups(part.Name.Text); groups != nil {
					b.report("N308", c.Span, "a common cause takes the copies of `%s` down at once, and each is repaired by itself", part.Name.Text).
						help("where one repair brings all of them back, put them into a domain that fails: `domain site { fails every 20y repair 6h }` and `%s x 2 in site`", part.Name.Text)
					for _, among := range groups {
						one := *c
						one.Among = among
						*out = append(*out, &one)
					}
					continue
				}
			}
			if own.Among = b.instances(of, in, c.Among); own.Among == nil {
				own.Among = c.Among
			}
			*out = append(*out, &own)
		case *syntax.RepairedBy:
			parts := append(b.instances(of, in, nil), b.needed(in)...)
			switch {
			case parts == nil:
				b.report("E056", c.Span, "`%s` runs and needs no component that a crew could repair", refText(of)).help("say it in the components")
			case c.Crew != nil:
				*crews = append(*crews, repaired{c.Crew, parts})
			default:
				crew := &syntax.Crew{Name: &syntax.Name{Span: c.Span, Text: "crew of " + refText(of)}, Size: c.Size, Repairs: parts}
				crew.Span = c.Span
				*out = append(*out, crew)
			}
		default:
			if left != nil {
				left = append(left, c)
			}
			continue
		}
		if left == nil {
			left = append(make([]syntax.Clause, 0, len(clauses)), clauses[:i]...)
		}
	}
	if left == nil {
		return clauses
	}
	return left
}

// copiesOf lists the copies of a component that each service and each group of a list makes.
func (b *builder) copiesOf(component string, list []syntax.Statement) (groups [][]*syntax.Ref) {
	for _, s := range list {
		_, name := syntax.Declares(s)
		if name == nil {
			continue
		}
		of := &syntax.Ref{Span: name.Span, Path: []syntax.Segment{{Span: name.Span, Text: name.Text}}}
		if _, service := s.(*syntax.Service); service {
			if own := b.instances(of, s, []*syntax.Ref{{Path: []syntax.Segment{{Text: component}}}}); own != nil {
				groups = append(groups, own)
			}
		} else if m, _ := syntax.Group(s); m != nil && m.Size != nil && refText(m.Part) == component {
			groups = append(groups, []*syntax.Ref{of})
		}
	}
	return groups
}

// needed lists the components that a service needs by their names, and not as copies of its own.
func (b *builder) needed(in syntax.Statement) (list []*syntax.Ref) {
	s, ok := in.(*syntax.Service)
	if !ok {
		return nil
	}
	for _, clause := range s.Clauses {
		needs, ok := clause.(*syntax.Needs)
		if !ok {
			continue
		}
		syntax.Structures(needs, func(x syntax.Expr) {
			ref, _ := x.(*syntax.Ref)
			if m, ok := x.(*syntax.Members); ok && m.Size == nil {
				ref = m.Part
			}
			if ref == nil || slices.ContainsFunc(list, func(other *syntax.Ref) bool { return refText(other) == refText(ref) }) {
				return
			}
			if _, component := b.lone[refText(ref)]; component {
				list = append(list, ref)
			}
		})
	}
	return list
}

// instances lists what is meant by something said inside of a part: all of a component or the members of a group, and of a
// service what it runs, as far as that is among some if they are said.
func (b *builder) instances(of *syntax.Ref, in syntax.Statement, among []*syntax.Ref) []*syntax.Ref {
	s, service := in.(*syntax.Service)
	if !service {
		return []*syntax.Ref{of}
	}
	var members []*syntax.Members
	for _, clause := range s.Clauses {
		switch c := clause.(type) {
		case *syntax.Runs:
			members = append(members, c.Members)
		case *syntax.Needs:
			for _, need := range c.Items {
				if m, ok := need.X.(*syntax.Members); ok && m.Size != nil {
					members = append(members, m)
				}
			}
		}
	}
	var list []*syntax.Ref
	for _, m := range members {
		part := m.Part
		if part == nil || among != nil && !slices.ContainsFunc(among, func(ref *syntax.Ref) bool { return refText(ref) == refText(part) }) {
			continue
		}
		if m.Size != nil || b.lone[refText(part)] {
			part = &syntax.Ref{Span: part.Span, Path: append(slices.Clone(of.Path), part.Path[len(part.Path)-1])}
		}
		list = append(list, part)
	}
	return list
}
