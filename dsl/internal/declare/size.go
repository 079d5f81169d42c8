package declare

import (
	"nines/dsl/internal/resolve"
	"nines/dsl/internal/rewrite"
	"nines/dsl/internal/symbols"
	"nines/dsl/syntax"
)

// CheckSize counts the components, domains and replicas before any of them is created, so that a model with too many is
// refused quickly. The few parts that later passes add are checked by AddParts.
func (dc *Declarer) CheckSize() {
	total := 0
	add := func(count int, at syntax.Node) {
		total += count
		if total > resolve.MaxParts {
			dc.ReportTooManyParts(at)
			dc.Refused = true
		}
	}
	for sym := range dc.AllSymbols() {
		switch d := sym.Decl.(type) {
		case *syntax.Component:
			if count := dc.ArraySize(sym, d.Size); !sym.IsTemplate() {
				add(count, sym.Name)
			}
		case *syntax.Use:
			if d.Size != nil {
				add(dc.ArraySize(sym, d.Size), sym.Name)
			}
		}
	}
	for _, r := range dc.Replications {
		restore := dc.EnterNamespace(r.Owner.Space)
		add(dc.ReplicaCount(r.Members), r.Members)
		restore()
	}
}

// countCopiedStatements adds the copies of the domain or used file sym to the size of the model, and reports whether
// the size is still within MaxCopiedStatements. If it is not, the model gets an error.
func (dc *Declarer) countCopiedStatements(sym *symbols.Symbol, copies, statementsPerCopy int) bool {
	dc.innerStatements += copies * (1 + statementsPerCopy) // the copy itself counts as one statement
	if dc.innerStatements <= rewrite.MaxCopiedStatements {
		return true
	}
	if !dc.TooLarge {
		dc.Report("E048", sym.Name.Span,
			"The model is too large: the copies of its domains and files contain more than %d statements.",
			rewrite.MaxCopiedStatements).
			Help("Make the array `%s` smaller, and model only a sample.", sym.Name.Text)
	}
	dc.TooLarge = true
	dc.FailWithoutMessage() // callers must see the failure even if it was reported earlier
	return false
}
