package rewrite

import (
	"fmt"
	"slices"

	"nines/dsl/internal/inspect"
	"nines/dsl/syntax"
	"nines/model"
)

// To hoist a clause is to move it out of its declaration and make it a statement of its own. For example, a
// `maintenance` clause in the service shop becomes a `maintenance` statement that takes out shop.

// hoistClauses returns list with the `maintenance` and `require` clauses of all declarations turned into top-level
// statements at its end. There they apply to all replicas and copies of the declaration.
func (w *rewriter) hoistClauses(list []syntax.Statement) []syntax.Statement {
	var out hoisted
	list = w.hoistFromAll(list, nil, &out)
	return append(list, out.statements...)
}

// hoistFromAll calls hoist for each declaration in list and in its domains. It returns list with the hoisted clauses
// removed from components, domains and services. domains is the path of the domains around list.
func (w *rewriter) hoistFromAll(list []syntax.Statement, domains []syntax.Segment, out *hoisted) []syntax.Statement {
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
			clone.Clauses = w.hoist(d.Clauses, ref, d, out)
			clone.Inside = w.hoistFromAll(d.Inside, ref.Path, out)
			return &clone
		case *syntax.Service:
			clone := *d
			clone.Clauses = w.hoist(d.Clauses, ref, d, out)
			return &clone
		}
		w.hoist(inspect.GroupClauses(s), ref, s, out) // a group keeps its clauses
		return s
	})
}

// hoisted collects what hoist takes out of declarations.
type hoisted struct {
	statements []syntax.Statement
}

// hoist adds to out a statement for each `maintenance` and `require` among the clauses of decl, and returns the other
// clauses. ref refers to decl from the top level of the file. hoist also warns about likely mistakes in the clauses.
func (w *rewriter) hoist(clauses []syntax.Clause, ref *syntax.Ref, decl syntax.Statement, out *hoisted) []syntax.Clause {
	var remaining []syntax.Clause
	schedules := 0 // the number of `maintenance` clauses so far
	for _, c := range w.limitCrewToFailures(clauses) {
		switch c := c.(type) {
		case *syntax.Maintenance:
			clone := *c
			clone.Takes = []*syntax.Ref{ref}         // what the maintenance takes out of service
			clone.Whole = !inspect.IsComponent(decl) // by default, a service or group is taken out as a whole
			clone.Name = &syntax.Name{Span: c.Span, Text: "maintenance of " + inspect.RefText(ref)}
			schedules++
			if schedules > 1 {
				clone.Name.Text = fmt.Sprintf("maintenance %d of %s", schedules, inspect.RefText(ref))
			}
			w.warnRollingDependencies(c, decl)
			out.statements = append(out.statements, &clone)
		case *syntax.Availability:
			w.warnSLAOfService(c, decl)
			remaining = append(remaining, c)
		case *syntax.Require:
			if !inspect.IsTemplateService(decl) { // only the services that inherit the requirement must meet it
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
	r := &syntax.Require{Subject: c.Subject, Measure: c.Measure, Survives: c.Survives, Within: c.Within}
	r.Span = c.Span
	name := inspect.LastName(ref)
	if r.Subject != nil && inspect.RefText(r.Subject) != name {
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

// limitCrewToFailures handles a component with several failures, of which only some name a crew, as in
// `repair 3h by ops`. It returns clauses in which the other failures do not wait for that crew.
//
// In the model, a crew is assigned to a whole component, and every failure except a restart waits for it. So the way to
// exempt a failure is to rewrite it as `fails restart`. It is an error if that failure has a mode or an option that a
// restart cannot have.
func (w *rewriter) limitCrewToFailures(clauses []syntax.Clause) []syntax.Clause {
	isBy := func(c syntax.Clause) bool { // a `by CREW` after one failure
		by, ok := c.(*syntax.RepairedBy)
		return ok && by.OneFailure
	}
	first := slices.IndexFunc(clauses, isBy)
	if first < 0 || len(syntax.OfType[*syntax.Fails](clauses)) < 2 {
		return clauses
	}
	limited := slices.Clone(clauses)
	for i, c := range clauses {
		f, ok := c.(*syntax.Fails)
		namesCrew := i+1 < len(clauses) && isBy(clauses[i+1]) // `by CREW` is parsed as the next clause
		if !ok || f.Mode == "restart" || namesCrew {
			continue
		}
		canBecomeRestart := f.Mode == "" && f.Detect == nil && f.Start == nil && f.Shift == nil
		if !canBecomeRestart {
			by := clauses[first].(*syntax.RepairedBy)
			w.Report("E043", f.Span, "This failure would also wait for `%s`, which repairs the whole component.",
				by.Crew.Text).
				Help("Add `by %s` to it, or move it to a separate component.", by.Crew.Text)
			continue
		}
		restart := *f
		restart.Mode = "restart"
		limited[i] = &restart
	}
	return limited
}

// WithAvailability returns the full form of a requirement that omits its measure.
func WithAvailability(r *syntax.Require) *syntax.Require {
	m := r.Measure
	measure := *m
	measure.Name = &syntax.Name{Span: m.Name.Span, Text: string(model.Availability)}
	expanded := *r
	expanded.Subject = m.Name.Ref()
	expanded.Measure = &measure
	return &expanded
}
