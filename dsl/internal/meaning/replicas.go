package meaning

import (
	"slices"

	"nines/dsl/syntax"
)

// replicas creates the members of `pod x 3 in zone`. owner is the name of the service or group that has the clause.
func (s *scope) replicas(m *syntax.Members, owner string) []*thing {
	if len(m.Part.Path) > 1 {
		panic(refusalOf(m, "replicas of a path"))
	}
	template, home := s.find(m.Part)
	declared := m.Part.Path[0].Text
	var things []*thing
	for i := range count(m.Size, 0) {
		name := indexed(owner+"."+declared, i)
		switch template := template.(type) {
		case *syntax.Component:
			if template.Kind != "component" || template.Size != nil {
				panic(refusalOf(m, "replicas of a domain or an array"))
			}
			domains := home.placement(template.Place, i)
			if m.Place != nil {
				domains = s.placement(m.Place, i)
			}
			things = append(things, s.component(name, template, append(domains, s.placement(nil, i)...)))
		case *syntax.Service:
			if s.parent != nil || m.Place != nil {
				panic(refusalOf(m, "replicas of a service in a domain or in another replica"))
			}
			things = append(things, s.inner(name, nil, s.copiedWith(template)).declare(name, template)...)
		default:
			panic(refusalOf(m, "replicas of this kind"))
		}
	}
	return things
}

// withSize returns the members of a `runs` clause, in which `pod` means `pod x 1` if it is a single component.
func (s *scope) withSize(m *syntax.Members) *syntax.Members {
	if m.Size != nil || m.Part == nil || len(m.Part.Path) > 1 {
		return m
	}
	declaration, _ := s.lookUp(m.Part.Path[0].Text)
	if c, ok := declaration.(*syntax.Component); !ok || c.Size != nil {
		return m
	}
	sized := *m
	sized.Size = &syntax.Number{Text: "1"}
	return &sized
}

// placement returns the domains of the element at a position in an array: the domain of the scope, and one of those
// after `in`, in turn. place can be nil.
func (s *scope) placement(place *syntax.Ref, position int) []*part {
	var domains []*part
	if s.domain != nil {
		domains = append(domains, s.domain)
	}
	if place != nil {
		choices := s.resolve(place)
		chosen := choices[position%len(choices)]
		if chosen.part == nil {
			panic(refusalOf(place, "this as a domain"))
		}
		domains = append(domains, chosen.part)
	}
	return domains
}

// copiedWith returns the declarations of which each replica of a service gets its own copy. These are the service, and
// every direct or indirect dependency that nothing else uses and that is not `external`.
func (s *scope) copiedWith(template *syntax.Service) []syntax.Statement {
	copied := []syntax.Statement{template}
	for grown := true; grown; {
		grown = false
		for _, candidate := range s.statements {
			c, isComponent := candidate.(*syntax.Component)
			isShared := isComponent && (c.Kind != "component" || syntax.Typed(c) == "external")
			if isShared || slices.Contains(copied, candidate) {
				continue
			}
			users := s.usersOf(candidate)
			hasOtherUser := slices.ContainsFunc(users, func(u syntax.Statement) bool { return !slices.Contains(copied, u) })
			if users == nil || hasOtherUser {
				continue
			}
			if isComponent && c.More != nil {
				panic(refusalOf(c, "a declaration of several names as a copied dependency"))
			}
			copied = append(copied, candidate)
			grown = true
		}
	}
	if s.usersOf(template) != nil {
		panic(refusalOf(template, "a service that has both replicas and callers"))
	}
	return copied
}

// usersOf returns the statements that depend on a declaration, other than by creating replicas of it.
func (s *scope) usersOf(declaration syntax.Statement) []syntax.Statement {
	var users []syntax.Statement
	for _, statement := range s.statements {
		used, _ := s.mentions(statement)
		if slices.ContainsFunc(namesOf(declaration), func(name string) bool { return slices.Contains(used, name) }) {
			users = append(users, statement)
		}
	}
	return users
}

// templates returns the names that exist only in the replicas of a service.
func (s *scope) templates() map[string]bool {
	names := map[string]bool{}
	for _, statement := range s.statements {
		_, replicated := s.mentions(statement)
		for _, name := range replicated {
			if template, ok := s.declaration(name).(*syntax.Service); ok {
				for _, copied := range s.copiedWith(template) {
					names[namesOf(copied)[0]] = true
				}
			}
		}
	}
	return names
}

// mentions returns the names that a statement depends on, and the names that it creates replicas of.
func (s *scope) mentions(statement syntax.Statement) (used, replicated []string) {
	if c, ok := statement.(*syntax.Component); ok {
		for _, inner := range c.Inside {
			innerUsed, innerReplicated := s.mentions(inner)
			used = append(used, innerUsed...)
			replicated = append(replicated, innerReplicated...)
		}
	}
	var runs []*syntax.Runs
	if service, ok := statement.(*syntax.Service); ok {
		runs = syntax.OfType[*syntax.Runs](service.Clauses)
		for _, need := range needsOf(service) {
			if need.Via != nil {
				used = append(used, need.Via.Text)
			}
		}
	}
	syntax.Structures(statement, func(x syntax.Expr) {
		switch x := x.(type) {
		case *syntax.Ref:
			used = append(used, x.Path[0].Text)
		case *syntax.Members:
			if slices.ContainsFunc(runs, func(r *syntax.Runs) bool { return r.Members == x }) {
				x = s.withSize(x)
			}
			if x.Size != nil {
				replicated = append(replicated, x.Part.Path[0].Text)
			} else if x.Part != nil {
				used = append(used, x.Part.Path[0].Text)
			}
		}
	})
	return used, replicated
}

// needsOf returns the hard and soft dependencies of a service.
func needsOf(service *syntax.Service) []*syntax.Need {
	var needs []*syntax.Need
	for _, clause := range service.Clauses {
		switch clause := clause.(type) {
		case *syntax.Needs:
			needs = append(needs, clause.Items...)
		case *syntax.Uses:
			needs = append(needs, clause.Items...)
		}
	}
	return needs
}
