package dsl

import (
	"strings"

	"nines/dsl/syntax"
)

// warnWording warns about valid wording that does not mean what it seems to say. It looks for an `and` that seems to
// combine two items but only separates them.
func (b *builder) warnWording() {
	for _, s := range b.statements {
		if service, ok := s.Statement.(*syntax.Service); ok {
			for _, needs := range syntax.OfType[*syntax.Needs](service.Clauses) {
				b.warnAndAmongChoices(needs.Items)
			}
		}
		syntax.Structures(s.Statement, b.warnAndInAlternatives)
	}
}

// joinedByAnd reports whether the user wrote `and` instead of a comma between two neighbors in a list.
func (b *builder) joinedByAnd(left, right syntax.Node) bool {
	between := syntax.Span{Pos: left.Extent().EndPos, EndPos: right.Extent().Pos}
	return between.Pos.Offset < between.EndPos.Offset && b.sourceOf(between) == "and"
}

// warnAndAmongChoices warns about `needs a and b or c`, which reads like `(a and b) or c` but means `a and (b or c)`.
func (b *builder) warnAndAmongChoices(items []*syntax.Need) {
	isChoice := func(need *syntax.Need) bool {
		m, ok := need.X.(*syntax.Members)
		return ok && m.Form == syntax.Or
	}
	for i := 1; i < len(items); i++ {
		left, right := items[i-1], items[i]
		if (isChoice(left) || isChoice(right)) && b.joinedByAnd(left, right) {
			b.report("W170", syntax.Span{Pos: left.Pos, EndPos: right.EndPos},
				"This requires both `%s` and `%s`, because `and` separates dependencies as a comma does.",
				syntax.Written(left.X), syntax.Written(right.X)).
				help("If that is intended, write a comma. Otherwise add parentheses, as in `(a and b) or c`.")
			return
		}
	}
}

// warnAndInAlternatives warns about `parallel(a and b, c)`, which has three alternatives and not two. It accepts
// `k of (a, b and c)`, which is an ordinary English list.
func (b *builder) warnAndInAlternatives(x syntax.Expr) {
	var items []syntax.Expr
	switch x := x.(type) {
	case *syntax.Parallel:
		items = x.Items
	case *syntax.Members:
		// Boxed means a list in parentheses. Skip its last item, because "a, b and c" is ordinary English.
		if x.Form == syntax.Boxed && x.Word != "all" && len(x.List) > 0 {
			items = x.List[:len(x.List)-1]
		}
	}
	for i := 1; i < len(items); i++ {
		left, right := items[i-1], items[i]
		if b.joinedByAnd(left, right) {
			b.report("W170", syntax.Span{Pos: left.Extent().Pos, EndPos: right.Extent().EndPos},
				"`%s` and `%s` count as separate members, because `and` separates the items of a list.",
				syntax.Written(left), syntax.Written(right)).
				help("If they work only together, write `(%s and %s)`. Otherwise write a comma.",
					syntax.Written(left), syntax.Written(right))
			return
		}
	}
}

// warnSLAOfService warns about a clause c such as `sla 99.9%`, which reads like a target but adds failures. It warns
// only if decl, the statement that contains c, is a service with replicas or dependencies. A clause with a repair time
// clearly describes outages, so it gets no warning.
func (b *builder) warnSLAOfService(c *syntax.Availability, decl syntax.Statement) {
	s, isService := decl.(*syntax.Service)
	if !isService || c.Repair != nil || !strings.HasPrefix(syntax.Written(c), "sla") {
		return
	}
	if !syntax.Has[*syntax.Runs](s.Clauses) && !syntax.Has[*syntax.Needs](s.Clauses) {
		return
	}
	share := syntax.Written(c.Value)
	b.report("W170", c.Span,
		"`sla %s` adds downtime to `%s`: it describes failures of the service itself, and is not a target to check.",
		share, s.Name.Text).
		help("For a target, write `slo %[1]s`. For failures of the service itself, write `availability %[1]s`.", share)
}

// warnRollingDependencies warns if m, a rolling maintenance inside the service decl, also takes out dependencies. For
// example, a service with `runs pod x 3` and `needs db x 2` creates the two databases itself. So its maintenance takes
// out the databases as well as the pods.
func (b *builder) warnRollingDependencies(m *syntax.Maintenance, decl syntax.Statement) {
	s, isService := decl.(*syntax.Service)
	if !isService {
		return
	}
	if inTurn := isRolling(m) || hasBatchSize(m); !inTurn {
		return
	}
	var own, needed []string
	for _, c := range s.Clauses {
		switch c := c.(type) {
		case *syntax.Runs:
			if c.Members.Part != nil {
				own = append(own, s.Name.Text+"."+refText(c.Members.Part))
			}
		case *syntax.Needs, *syntax.Uses, *syntax.Calls:
			syntax.Structures(c, func(x syntax.Expr) {
				if replicas, ok := x.(*syntax.Members); ok && replicas.Size != nil {
					needed = append(needed, refText(replicas.Part))
				}
			})
		}
	}
	if own == nil || needed == nil {
		return
	}
	b.report("W170", m.Span,
		"This maintenance also takes out the replicas of %s, because `%s` creates them for its dependencies.",
		quotedList(needed, 3), s.Name.Text).
		help("To maintain only what the service runs, write `maintenance NAME { takes %s ... }` outside its braces. "+
			"To keep the dependencies in it, list them there too.", strings.Join(own, ", "))
}

// warnWholeDays warns about hours such as `sat, sun 10:00-16:00`, in which the times do not apply to the first day.
func (b *builder) warnWholeDays(h *syntax.Hours) {
	if h == nil || h.WholeDays == "" {
		return
	}
	b.report("W170", h.Span,
		"These hours include all of `%s`, because times apply only to the days directly before them.", h.WholeDays).
		help("Give each item its own times. For the whole day, write `%s 00:00-24:00`.", h.WholeDays)
}
