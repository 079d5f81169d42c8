package dsl

import (
	"fmt"
	"slices"

	"nines/dsl/syntax"
	"nines/model"
)

// To hoist a clause is to move it out of its declaration and make it a statement of its own. For example, a
// `maintenance` clause in the service shop becomes a `maintenance` statement that takes out shop.

// hoistClauses returns list with the `maintenance`, `common cause`, `crew` and `require` clauses of all declarations
// turned into top-level statements at its end. There they apply to all replicas and copies of the declaration. It
// reports a `crew` clause that names an undeclared crew.
func (b *builder) hoistClauses(list []syntax.Statement) []syntax.Statement {
	var out hoisted
	if b.crewClauses == nil {
		b.crewClauses = map[syntax.Span]syntax.Span{}
	}
	b.fileStatements = list
	b.topComponents = map[string]*syntax.Component{}
	for _, c := range syntax.OfType[*syntax.Component](list) {
		if c.Kind == "component" { // a domain is a syntax.Component too
			b.topComponents[c.Name.Text] = c
		}
	}
	list = b.hoistFromAll(list, nil, &out)
	b.assignToCrews(list, out.crews)
	return append(list, out.statements...)
}

// hoistFromAll calls hoist for each declaration in list and in its domains. It returns list with the hoisted clauses
// removed from components, domains and services. domains is the path of the domains around list.
func (b *builder) hoistFromAll(list []syntax.Statement, domains []syntax.Segment, out *hoisted) []syntax.Statement {
	return mapStatements(list, func(s syntax.Statement) syntax.Statement {
		_, name := syntax.Declares(s)
		if name == nil {
			return s
		}
		// Build a reference to s from the top level of the file.
		ref := &syntax.Ref{Span: name.Span, Path: slices.Concat(domains, name.Ref().Path)}
		switch d := s.(type) {
		case *syntax.Component:
			clone := *d
			clone.Clauses = b.hoist(d.Clauses, ref, d, out)
			clone.Inside = b.hoistFromAll(d.Inside, ref.Path, out)
			return &clone
		case *syntax.Service:
			clone := *d
			clone.Clauses = b.hoist(d.Clauses, ref, d, out)
			return &clone
		}
		b.hoist(groupClauses(s), ref, s, out) // a group keeps its clauses
		return s
	})
}

// assignToCrews adds the components of each `crew NAME` clause to the `repairs` list of that crew. It replaces the
// crew's declaration in list by a changed copy. It reports a crew that is not declared in list.
func (b *builder) assignToCrews(list []syntax.Statement, assignments []crewParts) {
	for _, a := range assignments {
		name := a.crew.Text
		i := slices.IndexFunc(list, func(s syntax.Statement) bool {
			crew, ok := s.(*syntax.Crew)
			return ok && crew.Name.Text == name
		})
		if i >= 0 {
			b.markUsed(a.crew)
			clone := *list[i].(*syntax.Crew)
			clone.Repairs = append(slices.Clip(clone.Repairs), a.parts...)
			list[i] = &clone
		} else if !b.maybeUnparsed[name] {
			b.report("E021", a.crew.Span, "Crew `%s` is not declared.", name).
				help("Declare it with the number of repairs that it can do at once, such as `crew %s x 1`.", name)
		}
	}
}

// hoisted collects what hoist takes out of declarations.
type hoisted struct {
	statements []syntax.Statement
	crews      []crewParts
}

// crewParts lists the components that one clause `crew NAME` assigns to that crew.
type crewParts struct {
	crew  *syntax.Name
	parts []*syntax.Ref
}

// hoist adds to out a statement or crew assignment for each `maintenance`, `common cause`, `crew` and `require` among
// the clauses of decl, and returns the other clauses. ref refers to decl from the top level of the file. hoist also
// warns about likely mistakes in the clauses.
func (b *builder) hoist(clauses []syntax.Clause, ref *syntax.Ref, decl syntax.Statement, out *hoisted) []syntax.Clause {
	var remaining []syntax.Clause
	schedules := 0 // the number of `maintenance` clauses so far
	for _, c := range b.limitCrewToFailures(clauses) {
		switch c := c.(type) {
		case *syntax.Maintenance:
			clone := *c
			clone.Takes = []*syntax.Ref{ref} // what the maintenance takes out of service
			clone.Whole = !isComponent(decl) // by default, a service or group is taken out as a whole
			clone.Name = &syntax.Name{Span: c.Span, Text: "maintenance of " + refText(ref)}
			schedules++
			if schedules > 1 {
				clone.Name.Text = fmt.Sprintf("maintenance %d of %s", schedules, refText(ref))
			}
			b.warnRollingDependencies(c, decl)
			out.statements = append(out.statements, &clone)
		case *syntax.Availability:
			b.warnSLAOfService(c, decl)
			remaining = append(remaining, c)
		case *syntax.Open: // the service hours
			b.warnWholeDays(c.Hours)
			remaining = append(remaining, c)
		case *syntax.Fails:
			if c.Shift != nil { // the repair hours
				b.warnWholeDays(c.Shift.Hours)
			}
			remaining = append(remaining, c)
		case *syntax.CommonCause:
			b.hoistCommonCause(c, ref, decl, out)
		case *syntax.RepairedBy: // a `crew` clause
			b.hoistCrew(c, ref, decl, out)
		case *syntax.Require:
			if !isTemplateService(decl) { // only the services that inherit the requirement must meet it
				out.statements = append(out.statements, requirementOf(c, ref))
			}
		default:
			remaining = append(remaining, c)
		}
	}
	return remaining
}

// requirementOf returns the statement for a requirement that is written inside the service that ref names. The service
// becomes the subject, unless the requirement names a different subject.
func requirementOf(c *syntax.Require, ref *syntax.Ref) *syntax.Require {
	r := &syntax.Require{Subject: c.Subject, Measure: c.Measure, Survives: c.Survives}
	r.Span = c.Span
	name := lastName(ref)
	if r.Subject != nil && refText(r.Subject) != name {
		return r
	}
	// In `slo shop 99.9%`, the parser reads the name of the service as the measure. The real measure is availability.
	if r.Subject == nil && r.Measure != nil && r.Measure.Name.Text == name {
		measure := *r.Measure
		measure.Name = &syntax.Name{Span: measure.Name.Span, Text: string(model.Availability)}
		r.Measure = &measure
	}
	r.Subject = ref
	return r
}

// SeparateRepairs is the code of a note. It tells the user that after a common cause, each replica is repaired
// separately.
const SeparateRepairs = "N308"

// hoistCommonCause adds to out the statements for a `common cause` clause of decl, which ref names.
//
// If decl is a component with replicas, each service or group that creates replicas gets its own common cause. For
// example, if the services web and api both run `pod x 3`, one statement covers web.pod and another covers api.pod.
// hoistCommonCause then also reports the note SeparateRepairs.
func (b *builder) hoistCommonCause(c *syntax.CommonCause, ref *syntax.Ref, decl syntax.Statement, out *hoisted) {
	var groups [][]*syntax.Ref // one list of components for each common cause to add
	// A component that is not an array may be replicated by services and groups.
	if part, ok := decl.(*syntax.Component); ok && part.Kind == "component" && part.Size == nil {
		groups = b.replicaGroupsOf(part.Name.Text, b.fileStatements)
		if groups != nil {
			b.report(SeparateRepairs, c.Span,
				"A `common cause` takes down all replicas of `%s` at once, "+
					"but each is repaired separately.", part.Name.Text).
				help("If one repair restores them all, declare a `domain` for the shared failure instead, "+
					"and put `%s` in it.", part.Name.Text)
		}
	}
	if groups == nil {
		among := b.instanceRefs(ref, decl, c.Among)
		if among == nil { // no instance of the service matches, so keep the list as written
			among = c.Among
		}
		if among == nil {
			b.usedIf(false, c, reason{
				cause: fmt.Sprintf("`%s` has no replicas of its own, such as `runs pod x 3`", refText(ref)),
				help:  "Move it into the component or group whose replicas fail together.",
			})
			return
		}
		for _, named := range c.Among {
			isNamed := func(instance *syntax.Ref) bool { return lastName(instance) == lastName(named) }
			if slices.ContainsFunc(among, isNamed) {
				b.markUsed(named)
			}
		}
		groups = [][]*syntax.Ref{among}
	}
	b.usedIf(true, c, reason{}) // another service may inherit c and have no replicas
	for _, among := range groups {
		clone := *c
		clone.Among = among
		out.statements = append(out.statements, &clone)
	}
}

// hoistCrew handles a `crew` clause of decl, which ref names. It adds to out either an assignment to a named crew, or
// a new crew. The crew of a service repairs the service's instances and the components that the service needs
// directly. A crew with nothing to repair is an error.
func (b *builder) hoistCrew(c *syntax.RepairedBy, ref *syntax.Ref, decl syntax.Statement, out *hoisted) {
	parts := append(b.instanceRefs(ref, decl, nil), b.neededComponents(decl)...)
	if s, ok := decl.(*syntax.Service); ok {
		b.crewClauses[s.Name.Span] = c.Span
	}
	switch {
	case parts == nil:
		b.report("E056", c.Span,
			"The crew has nothing to repair: `%s` does not run or directly need any component.", refText(ref)).
			help("Move `crew` into the components that it repairs.")
	case c.Crew != nil:
		out.crews = append(out.crews, crewParts{crew: c.Crew, parts: parts})
	default:
		name := &syntax.Name{Span: c.Span, Text: "crew of " + refText(ref)}
		crew := &syntax.Crew{Name: name, Size: c.Size, Repairs: parts}
		crew.Span = c.Span
		out.statements = append(out.statements, crew)
	}
}

// replicaGroupsOf returns references to the replicas of the named component, with one list of references for each
// service or group in list that has such replicas. A service gives references to its instances, such as `web.pod`.
// A group gives one reference to the group itself.
func (b *builder) replicaGroupsOf(component string, list []syntax.Statement) (groups [][]*syntax.Ref) {
	for s, name := range syntax.Named(list) {
		ref := name.Ref()
		if _, service := s.(*syntax.Service); service {
			only := []*syntax.Ref{{Path: []syntax.Segment{{Text: component}}}}
			if instances := b.instanceRefs(ref, s, only); instances != nil {
				groups = append(groups, instances)
			}
		} else if m, _ := syntax.Group(s); m != nil && m.Size != nil && refText(m.Part) == component {
			groups = append(groups, []*syntax.Ref{ref}) // s is a group whose members are `component x n`
		}
	}
	return groups
}

// neededComponents returns the distinct components that a service names in its `needs` clauses without replicating
// them. It returns nil if the statement is not a service.
func (b *builder) neededComponents(in syntax.Statement) (list []*syntax.Ref) {
	s, ok := in.(*syntax.Service)
	if !ok {
		return nil
	}
	for _, needs := range syntax.OfType[*syntax.Needs](s.Clauses) {
		syntax.Structures(needs, func(x syntax.Expr) {
			var ref *syntax.Ref
			switch x := x.(type) {
			case *syntax.Ref: // `db`
				ref = x
			case *syntax.Members:
				if x.Size == nil { // `2 of db`, but not `2 of db x 3`
					ref = x.Part
				}
			}
			if ref != nil && !containsRef(list, ref) && b.topComponents[refText(ref)] != nil {
				list = append(list, ref)
			}
		})
	}
	return list
}

// containsRef reports whether list has a reference with the same text as ref.
func containsRef(list []*syntax.Ref, ref *syntax.Ref) bool {
	return slices.ContainsFunc(list, func(other *syntax.Ref) bool { return refText(other) == refText(ref) })
}

// instanceRefs returns references to the components that a hoisted clause of decl applies to. declRef is the reference
// to decl itself, and is the only result for a component or group. For a service, the results are its instances. If
// among is not nil, only the instances of the components in among are returned.
func (b *builder) instanceRefs(declRef *syntax.Ref, decl syntax.Statement, among []*syntax.Ref) []*syntax.Ref {
	s, service := decl.(*syntax.Service)
	if !service {
		return []*syntax.Ref{declRef}
	}
	var list []*syntax.Ref
	for _, m := range instanceLists(s) {
		part := m.Part
		if part == nil || (among != nil && !containsRef(among, part)) {
			continue
		}
		// `runs pod x 3` creates replicas of pod. So does `runs pod`, unless pod is declared as an array.
		component := b.topComponents[refText(part)]
		isSingleComponent := component != nil && component.Size == nil
		createsReplicas := m.Size != nil || isSingleComponent
		if createsReplicas {
			// The replicas are named after the service, as in `web.pod`.
			componentName := part.Path[len(part.Path)-1]
			part = &syntax.Ref{Span: part.Span, Path: append(slices.Clone(declRef.Path), componentName)}
		}
		list = append(list, part)
	}
	return list
}

// instanceLists returns the member lists that give the instances of a service: those of its `runs` clauses, and hard
// dependencies that create replicas, as in `needs 1 of db x 2`.
func instanceLists(s *syntax.Service) []*syntax.Members {
	var lists []*syntax.Members
	for _, clause := range s.Clauses {
		switch c := clause.(type) {
		case *syntax.Runs:
			lists = append(lists, c.Members)
		case *syntax.Needs:
			for _, need := range c.Items {
				m, ok := need.X.(*syntax.Members)
				createsReplicas := ok && m.Size != nil
				onlyToStart := need.ToStart != nil // a start dependency, not a hard one
				if createsReplicas && !onlyToStart {
					lists = append(lists, m)
				}
			}
		}
	}
	return lists
}
