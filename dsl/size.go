package dsl

import "nines/dsl/syntax"

// checkSize counts the components, domains and replicas before any of them is created, so that a model with too many is
// refused quickly. The few parts that later passes add are checked by addParts.
func (b *builder) checkSize() {
	total := 0
	add := func(count int, at syntax.Node) {
		total += count
		if total > maxParts {
			b.reportTooManyParts(at)
			b.refused = true
		}
	}
	for sym := range b.allSymbols() {
		switch d := sym.decl.(type) {
		case *syntax.Component:
			if count := b.resolveArraySize(sym, d.Size); !sym.isTemplate() {
				add(count, sym.name)
			}
		case *syntax.Use:
			if d.Size != nil {
				add(b.resolveArraySize(sym, d.Size), sym.name)
			}
		}
	}
	for _, r := range b.replications {
		restore := b.enterNamespace(r.owner.space)
		add(b.replicaCount(r.members), r.members)
		restore()
	}
}

// reportTooManyParts reports that the parts of at exceed maxParts, unless the model is already known to be too large.
func (b *builder) reportTooManyParts(at syntax.Node) {
	if !b.tooLarge {
		b.Report("E048", at.Extent(),
			"The model is too large: it has more than %d components and domains.", maxParts).
			Help("Model a smaller sample, or let one component represent many.")
	}
	b.tooLarge = true
	b.FailWithoutMessage() // callers must see the failure even if it was reported earlier
}
