package lint

import (
	"nines/dsl/internal/lower"
	"nines/dsl/internal/symbols"
	"nines/dsl/syntax"
)

// CheckFailedFailovers reports the standbys with several active members whose failover can fail, but that give no time
// for a manual failover. With one active member, the standby waits for the repair instead.
func (ck *Checker) CheckFailedFailovers() {
	for sym, s := range symbols.DeclaredAs[*syntax.Standby](ck.Scope) {
		n := &ck.Sys.Nodes[sym.Node]
		w := n.Waiting
		// Skip standbys whose failovers always succeed, or that have a time for the manual failover (Else).
		if w == nil || w.Succeeds.Q == 0 || w.Else != nil || lower.ActiveCount(n) == 1 {
			continue
		}
		if s.Succeeds != nil {
			setting := ck.TypedKeyword("succeeds", s.Succeeds) + " " + syntax.Written(s.Succeeds)
			ck.Report("E057", s.Succeeds.Extent(), "`%s` does not say what happens when the failover fails.", setting).
				Help("Add the time that a manual failover takes, such as `%s else 30m`.", setting)
		}
		for _, t := range s.Clauses {
			if t.Share != nil {
				ck.Report("E057", t.Span,
					"`fails %s` does not say what happens when the failover fails.", syntax.Written(t.Share)).
					Help("Add the time that a manual failover takes, such as `fails %s repair 30m`.",
						syntax.Written(t.Share))
			}
		}
	}
}
