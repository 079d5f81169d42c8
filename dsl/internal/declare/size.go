package declare

import (
	"nines/dsl/internal/resolve"
	"nines/dsl/syntax"
)

// CheckSize counts the components, domains and replicas before any of them is created, so that a model with too many is
// refused quickly. The few parts that later passes add are checked by addParts.
func (b *Declarer) CheckSize() {
	total := 0
	add := func(count int, at syntax.Node) {
		total += count
		if total > resolve.MaxParts {
			b.ReportTooManyParts(at)
			b.Refused = true
		}
	}
	for sym := range b.AllSymbols() {
		switch d := sym.Decl.(type) {
		case *syntax.Component:
			if count := b.ResolveArraySize(sym, d.Size); !sym.IsTemplate() {
				add(count, sym.Name)
			}
		case *syntax.Use:
			if d.Size != nil {
				add(b.ResolveArraySize(sym, d.Size), sym.Name)
			}
		}
	}
	for _, r := range b.Replications {
		restore := b.EnterNamespace(r.Owner.Space)
		add(b.ReplicaCount(r.Members), r.Members)
		restore()
	}
}
