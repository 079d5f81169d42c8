package dsl

import (
	"slices"

	"nines/dsl/syntax"
)

// hoisted moves clauses that apply to all copies of a part, such as `maintenance`, out of its body into statements at
// the end of the file.
func (b *builder) hoisted(list []syntax.Statement) []syntax.Statement {
	var out []syntax.Statement
	var repaired []crewParts
	b.lone = map[string]bool{}
	if b.crewed == nil {
		b.crewed = map[syntax.Span]syntax.Span{}
	}
	b.groups = func(component string) (groups [][]*syntax.Ref) { return b.copiesOf(component, list) }
	for _, s := range list {
		if c, ok := s.(*syntax.Component); ok && c.Kind == "component" {
			b.lone[c.Name.Text] = c.Size == nil
		}
	}
	var visit func(list []syntax.Statement, path []syntax.Segment) []syntax.Statement
	visit = func(list []syntax.Statement, path []syntax.Segment) []syntax.Statement {
		return mapStatements(list, func(s syntax.Statement) syntax.Statement {
			_, name := syntax.Declares(s)
			if name == nil {
				return s
			}
			of := &syntax.Ref{Span: name.Span, Path: slices.Concat(path, name.Ref().Path)}
			switch d := s.(type) {
			case *syntax.Component:
				own := *d
				own.Clauses, own.Inside = b.hoist(d.Clauses, of, d, &out, &repaired), visit(d.Inside, of.Path)
				return &own
			case *syntax.Service:
				own := *d
				own.Clauses = b.hoist(d.Clauses, of, d, &out, &repaired)
				return &own
			}
			b.hoist(clausesOf(s), of, s, &out, &repaired)
			return s
		})
	}
	list = visit(list, nil)
	for _, r := range repaired {
		i := slices.IndexFunc(list, func(s syntax.Statement) bool {
			crew, ok := s.(*syntax.Crew)
			return ok && crew.Name.Text == r.crew.Text
		})
		if i < 0 {
			b.report("E021", r.crew.Span, "Crew `%s` is not declared.", r.crew.Text).
				help("Declare it with the number of repairs that it can do at once, such as `crew %s x 1`.",
					r.crew.Text)
			continue
		}
		own := *list[i].(*syntax.Crew)
		own.Repairs = append(own.Repairs[:len(own.Repairs):len(own.Repairs)], r.parts...)

		list[i] = &own
	}
	return append(list, out...)
}

// crewParts lists the parts that name the same crew.
type crewParts struct {
	crew  *syntax.Name
	parts []*syntax.Ref
}

// hoist removes the clauses that become statements, appends those to out or crews, and returns the remaining clauses.
func (b *builder) hoist(clauses []syntax.Clause, of *syntax.Ref, in syntax.Statement, out *[]syntax.Statement, crews *[]crewParts) []syntax.Clause {
	var left []syntax.Clause
	for _, c := range clauses {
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
					b.report("N308", c.Span,
						"A `common cause` takes down all replicas of `%s` at once, "+
							"but each is repaired separately.", part.Name.Text).
						help("If one repair restores them all, use a failure domain instead: "+
							"declare `domain site { fails every 20y repair 6h }` and write `%s x 2 in site`.",
							part.Name.Text)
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
			parts := append(b.instances(of, in, nil), b.neededComponents(in)...)
			if s, ok := in.(*syntax.Service); ok {
				b.crewed[s.Name.Span] = c.Span
			}
			switch {
			case parts == nil:
				b.report("E056", c.Span,
					"The crew has nothing to repair: `%s` does not run or directly need any component.", refText(of)).
					help("Move `crew` into the components that it repairs.")
			case c.Crew != nil:
				*crews = append(*crews, crewParts{c.Crew, parts})
			default:
				crew := &syntax.Crew{Name: &syntax.Name{Span: c.Span, Text: "crew of " + refText(of)}, Size: c.Size, Repairs: parts}
				crew.Span = c.Span
				*out = append(*out, crew)
			}
		default:
			left = append(left, c)
		}
	}
	return left
}

// copiesOf lists the copies of a component that each service and each group of a list makes.
func (b *builder) copiesOf(component string, list []syntax.Statement) (groups [][]*syntax.Ref) {
	for s, name := range syntax.Named(list) {
		of := name.Ref()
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

// neededComponents lists the components that a service depends on by name, as opposed to those it makes copies of.
func (b *builder) neededComponents(in syntax.Statement) (list []*syntax.Ref) {
	s, ok := in.(*syntax.Service)
	if !ok {
		return nil
	}
	for _, needs := range syntax.OfType[*syntax.Needs](s.Clauses) {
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

// instances lists the parts that a hoisted clause applies to: all copies of a component, the members of a group, or the
// instances of a service. A non-empty among narrows the list.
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
