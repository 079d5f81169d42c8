package rewrite

import (
	"strings"

	"nines/dsl/internal/diag"
	"nines/dsl/internal/inspect"
	"nines/dsl/syntax"
	"nines/model"
)

// warnSLAOfService warns about a clause c such as `sla 99.9%`, which reads like a target but adds failures. It warns
// only if decl, the statement that contains c, is a service with replicas or dependencies. A clause with a repair time
// clearly describes outages, so it gets no warning.
func (w *rewriter) warnSLAOfService(c *syntax.Availability, decl syntax.Statement) {
	s, isService := decl.(*syntax.Service)
	if !isService || c.Repair != nil || !strings.HasPrefix(syntax.Written(c), "sla") {
		return
	}
	if !syntax.Has[*syntax.Runs](s.Clauses) && !syntax.Has[*syntax.Needs](s.Clauses) {
		return
	}
	share := syntax.Written(c.Value)
	keyword := w.Pos(c.Span)
	keyword.EndLine, keyword.EndColumn = keyword.Line, keyword.Column+len("sla")
	w.Report("W170", c.Span,
		"`sla %s` adds downtime to `%s`: it describes failures of the service itself, and is not a target to check.",
		share, s.Name.Text).
		Help("For a target, write `slo %[1]s`. For failures of the service itself, write `availability %[1]s`.", share).
		MayMean(diag.SLAOfService, model.Edit{At: keyword, Text: "slo"})
}

// warnRollingDependencies warns if m, a rolling maintenance inside the service decl, also takes out dependencies. For
// example, a service with `runs pod x 3` and `needs db x 2` creates the two databases itself. So its maintenance takes
// out the databases as well as the pods.
func (w *rewriter) warnRollingDependencies(m *syntax.Maintenance, decl syntax.Statement) {
	s, isService := decl.(*syntax.Service)
	if !isService {
		return
	}
	if inTurn := inspect.IsRolling(m) || inspect.HasBatchSize(m); !inTurn {
		return
	}
	var own, needed []string
	for _, c := range s.Clauses {
		switch c := c.(type) {
		case *syntax.Runs:
			if c.Members.Part != nil {
				own = append(own, s.Name.Text+"."+inspect.RefText(c.Members.Part))
			}
		case *syntax.Needs, *syntax.Uses, *syntax.Calls:
			syntax.Structures(c, func(x syntax.Expr) {
				if replicas, ok := x.(*syntax.Members); ok && replicas.Size != nil {
					needed = append(needed, inspect.RefText(replicas.Part))
				}
			})
		}
	}
	if own == nil || needed == nil {
		return
	}
	w.Report("W170", m.Span,
		"This maintenance also takes out the replicas of %s, because `%s` creates them for its dependencies.",
		diag.QuotedList(needed, 3), s.Name.Text).
		Help("To maintain only what the service runs, write `maintenance NAME { takes %s ... }` outside its braces. "+
			"To keep the dependencies in it, list them there too.", strings.Join(own, ", "))
}
