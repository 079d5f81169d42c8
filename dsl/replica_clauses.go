package dsl

import (
	"fmt"
	"slices"
	"strings"

	"nines/dsl/internal/diag"
	"nines/dsl/internal/inspect"
	"nines/dsl/syntax"
	"nines/model"
)

// This file reads the `common cause` and `crew` clauses. Unlike the statements of the same names, they list no
// components, but apply to those of their declaration. They are read once for each symbol, so each copy of a
// declaration gets its own common cause or crew.

// clausesOf returns the clauses of type T in the component, domain, service or group sym.
func clausesOf[T syntax.Clause](sym *symbol) []T {
	return syntax.OfType[T](slices.Concat(sym.clauses(), inspect.GroupClauses(sym.decl)))
}

// A namedParts is a set of components, with the name that reports use for it.
type namedParts struct {
	name  string
	parts []int
}

// SeparateRepairs is the code of a note. It tells the user that after a common cause, each replica is repaired
// separately.
const SeparateRepairs = "N308"

// readCommonCauseClauses adds the common causes of all `common cause` clauses.
func (b *builder) readCommonCauseClauses() {
	// A set with one component cannot have a common cause by itself, so it joins the other such sets of its clause.
	type clauseKey struct{ declaration, clause model.Pos }
	type joined struct {
		namedParts
		clause *syntax.CommonCause
		share  model.Prob
	}
	var singles []*joined
	singlesOf := map[clauseKey]*joined{}
	for sym := range b.allSymbols() {
		for _, c := range clausesOf[*syntax.CommonCause](sym) {
			errorsBefore := b.ErrorCount()
			sets := b.commonCauseSets(sym, c)
			share := b.evalProbability(c.Share, "`common cause`")
			if b.ErrorCount() > errorsBefore {
				continue
			}
			b.UsedIf(sets != nil, c, diag.Reason{
				Cause: fmt.Sprintf("`%s` has no replicas of its own, such as `runs pod x 3`", sym.name.Text),
				Help:  "Move it into the component or group whose replicas fail together.",
			})
			for _, set := range sets {
				if len(set.parts) != 1 {
					b.checkCommonCause(c, share, set)
					continue
				}
				key := clauseKey{declaration: b.Pos(sym.name.Span), clause: b.Pos(c.Span)}
				if singlesOf[key] == nil {
					singlesOf[key] = &joined{namedParts: namedParts{name: sym.name.Text}, clause: c, share: share}
					singles = append(singles, singlesOf[key])
				}
				singlesOf[key].parts = append(singlesOf[key].parts, set.parts...)
			}
		}
	}
	for _, s := range singles {
		b.checkCommonCause(s.clause, s.share, s.namedParts)
	}
}

// commonCauseSets returns the sets of components that fail together because of the clause c of sym. A replicated
// component has one set for each declaration that creates replicas of it. Any other declaration has one set.
func (b *builder) commonCauseSets(sym *symbol, c *syntax.CommonCause) []namedParts {
	if sym.kind == serviceKind {
		if set := b.commonInstances(sym, c); set.parts != nil {
			return []namedParts{set}
		}
		return nil
	}
	if sym.replicas == nil {
		return []namedParts{{name: sym.fullName, parts: b.partsOf(sym.name.Ref())}}
	}
	b.Report(SeparateRepairs, c.Span,
		"A `common cause` takes down all replicas of `%s` at once, but each is repaired separately.", sym.name.Text).
		Help("If one repair restores them all, declare a `domain` for the shared failure instead, "+
			"and put `%s` in it.", sym.name.Text)
	var sets []namedParts
	for _, replicas := range sym.replicas {
		owner := b.sys.Parts[replicas.first].Group
		name := owner + "." + sym.name.Text
		if n := len(sets); n > 0 && sets[n-1].name == name { // the replicas of one owner are created together
			sets[n-1].parts = replicas.appendTo(sets[n-1].parts)
		} else {
			sets = append(sets, namedParts{name: name, parts: replicas.appendTo(nil)})
		}
	}
	return sets
}

// commonInstances returns the instances of the service sym that its clause c applies to. If c has a list after `among`,
// the list selects some of the instances. If it selects none, the result is the list itself.
func (b *builder) commonInstances(sym *symbol, c *syntax.CommonCause) namedParts {
	var names []string
	var parts []int
	for _, set := range b.instanceSets(sym) {
		isSelected := c.Among == nil
		for _, ref := range c.Among {
			if set.name == inspect.LastName(ref) || strings.HasSuffix(set.name, "."+inspect.LastName(ref)) {
				b.MarkUsed(ref)
				isSelected = true
			}
		}
		if isSelected {
			names = append(names, set.name)
			parts = append(parts, set.parts...)
		}
	}
	if names == nil && c.Among != nil {
		return namedParts{name: listText(c.Among), parts: b.distinctParts(c.Among)}
	}
	return namedParts{name: strings.Join(slices.Compact(names), ", "), parts: withoutRepeats(parts)}
}

// instanceSets returns the instances of the service sym, with one set for each name in its `runs` clauses. It adds the
// replicas and copies that the hard dependencies of sym create, as in `needs 1 of db x 2`.
func (b *builder) instanceSets(sym *symbol) []namedParts {
	var sets []namedParts
	add := func(x syntax.Expr, isRun bool) {
		ref, _ := x.(*syntax.Ref)
		m, isMembers := x.(*syntax.Members)
		if isMembers {
			ref = m.Part
		}
		switch {
		case ref == nil:
		case isMembers && b.createsReplicas[m]:
			sets = append(sets, namedParts{name: sym.fullName + "." + inspect.LastName(ref), parts: b.replicasOf(m)})
		case isRun || strings.HasPrefix(ref.Path[0].Text, sym.name.Text+"."): // the copier names its domains so
			sets = append(sets, namedParts{name: inspect.RefText(ref), parts: b.partsOf(ref)})
		}
	}
	for _, clause := range sym.clauses() {
		switch c := clause.(type) {
		case *syntax.Runs:
			syntax.Structures(c, func(x syntax.Expr) { add(x, true) })
		case *syntax.Needs:
			for _, need := range c.Items {
				if need.ToStart == nil {
					syntax.Structures(need, func(x syntax.Expr) { add(x, false) })
				}
			}
		}
	}
	return sets
}

// withoutRepeats returns parts with only the first occurrence of each part.
func withoutRepeats(parts []int) []int {
	seen := map[int]bool{}
	return slices.DeleteFunc(parts, func(part int) bool {
		isRepeat := seen[part]
		seen[part] = true
		return isRepeat
	})
}

// A crewTask is a set of components that a crew repairs, and the text that says so.
type crewTask struct {
	parts  []int
	remote []int // dependencies in other domains, which the crew repairs unless they have a crew there
	at     syntax.Node
}

// An unnamedCrew is the crew of a clause such as `crew 2`.
type unnamedCrew struct {
	sym  *symbol // it is not in any namespace
	size int
}

// readCrewClauses returns the tasks that `crew` clauses give to each crew, and the crews that these clauses create.
// It reports a crew that is not declared, or that has nothing to repair.
func (b *builder) readCrewClauses() (tasks map[*symbol][]crewTask, unnamed []unnamedCrew) {
	tasks = map[*symbol][]crewTask{}
	for sym := range b.allSymbols() {
		for _, c := range clausesOf[*syntax.RepairedBy](sym) {
			errorsBefore := b.ErrorCount()
			task := b.crewTaskOf(sym, c)
			var crew *symbol
			if c.Crew != nil {
				crew = b.here.lookup(c.Crew.Text)
			}
			switch {
			case b.ErrorCount() > errorsBefore:
			case task.parts == nil && task.remote == nil:
				b.Report("E056", c.Span,
					"The crew has nothing to repair: `%s` does not run or directly need any component.", sym.name.Text).
					Help("Move `crew` into the components that it repairs.")
			case c.Crew == nil:
				name := &syntax.Name{Span: c.Span, Text: "crew of " + sym.fullName}
				crew = &symbol{kind: crewKind, name: name, fullName: name.Text}
				unnamed = append(unnamed, unnamedCrew{sym: crew, size: b.evalWholeNumber(c.Size, "The crew size", 1, maxParts)})
				tasks[crew] = []crewTask{task}
			case crew != nil && crew.kind == crewKind:
				b.MarkUsed(c.Crew)
				tasks[crew] = append(tasks[crew], task)
			case !b.maybeUnparsed[c.Crew.Text]:
				b.Report("E021", c.Crew.Span, "Crew `%s` is not declared.", c.Crew.Text).
					Help("Declare it with the number of repairs that it can do at once, such as `crew %s x 1`.", c.Crew.Text)
			}
		}
	}
	return tasks, unnamed
}

// crewTaskOf returns the parts that the clause c of sym assigns to a crew. For a service, these are its instances
// and the components that it needs directly. A crew that each copy of a service has for itself leaves out the
// components that the copies share.
func (b *builder) crewTaskOf(sym *symbol, c *syntax.RepairedBy) crewTask {
	if sym.kind != serviceKind {
		return crewTask{parts: b.partsOf(sym.name.Ref()), at: sym.name}
	}
	task := crewTask{at: sym.name}
	for _, set := range b.instanceSets(sym) {
		task.parts = append(task.parts, set.parts...)
	}
	for _, needs := range syntax.OfType[*syntax.Needs](sym.clauses()) {
		syntax.Structures(needs, func(x syntax.Expr) {
			ref, _ := x.(*syntax.Ref)
			if m, ok := x.(*syntax.Members); ok && !b.createsReplicas[m] {
				ref = m.Part
			}
			needed := b.symbolNamedBy(ref)
			if needed == nil || needed.space.file() != sym.space.file() {
				return
			}
			d, ok := needed.decl.(*syntax.Component)
			switch {
			case !ok || d.Kind != "component":
			case c.Crew == nil && isSharedByCopies(b.here.lookup(ref.Path[0].Text), sym):
			case len(ref.Path) > 1:
				task.remote = append(task.remote, b.partsOf(ref)...)
			default:
				task.parts = append(task.parts, b.partsOf(ref)...)
			}
		})
	}
	return task
}

// isSharedByCopies reports whether needed is declared outside an array of domains in which user is declared.
func isSharedByCopies(needed, user *symbol) bool {
	for s := user.space; s != needed.space && s.owner != nil; s = s.parent {
		if s.owner.isArray {
			return true
		}
	}
	return false
}
