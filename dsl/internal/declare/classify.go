package declare

import (
	"slices"

	"nines/dsl/internal/inspect"
	"nines/dsl/internal/resolve"
	"nines/dsl/internal/symbols"
	"nines/dsl/syntax"
)

// ClassifyComponents scans all declarations to find out which components are replicated, which are referred to
// directly, and which are failure domains. A component becomes a failure domain if something is placed in it.
// ClassifyComponents also collects every request for replicas, such as `pod x 3`, in dc.Replications.
func (dc *Declarer) ClassifyComponents() {
	for owner := range dc.AllSymbols() {
		dc.markEnclosingDomains(owner)
		runs := syntax.OfType[*syntax.Runs](owner.Clauses())
		// Visit every dependency expression in the declaration, including nested ones.
		syntax.Structures(owner.Decl, func(x syntax.Expr) {
			switch x := x.(type) {
			case *syntax.Ref:
				if sym := dc.SymbolNamedBy(x); sym != nil {
					sym.Referenced = true
				}
			case *syntax.Members:
				isRun := slices.ContainsFunc(runs, func(r *syntax.Runs) bool { return r.Members == x })
				dc.classifyMembers(owner, x, isRun)
			}
		})
	}
	for sym := range dc.AllSymbols() {
		if sym.IsDomain {
			sym.Kind = symbols.DomainKind
		}
	}
}

// classifyMembers records whether m, a member list in the declaration of owner, creates replicas of a component or
// refers to it directly. It also marks the failure domains that m names. isRun says whether m is the list of a `runs`
// clause.
func (dc *Declarer) classifyMembers(owner *symbols.Symbol, m *syntax.Members, isRun bool) {
	// In `pod x 3 in zone`, Part is pod and Place is zone. A form such as `in 3 zones` has a Spread instead of a Place.
	dc.markDomain(m.Place)
	dc.markSpread(m.Spread)

	// `runs pod` creates one replica, even without `x` or `in`.
	replicated := inspect.HasSizeOrPlace(m) || (isRun && dc.IsSingleComponent(m.Part))
	if replicated {
		dc.CreatesReplicas[m] = true
		dc.Replications = append(dc.Replications, resolve.Replication{Owner: owner, Members: m})
	}
	sym := dc.SymbolNamedBy(m.Part)
	if sym == nil {
		return
	}
	if replicated {
		sym.Replicated = true
	} else {
		sym.Referenced = true
	}
}

// markEnclosingDomains marks the failure domains that the declaration of owner names. For example,
// `component db in rack { needs power }` makes both rack and power failure domains. The `in` of a `use` statement
// counts too.
func (dc *Declarer) markEnclosingDomains(owner *symbols.Symbol) {
	switch d := owner.Decl.(type) {
	case *syntax.Use:
		dc.markDomain(d.Place)
	case *syntax.Component:
		dc.markDomain(d.Place)
		dc.markSpread(d.Spread)
		for _, need := range inspect.NeedsOf(d) {
			if ref, ok := need.X.(*syntax.Ref); ok {
				dc.markDomain(ref)
			}
		}
	}
}

// markSpread marks each domain in a clause such as `in 3 zones` or `in (a, b)`. If a domain is declared without an
// array size, it also records the size that the clause requests. The clause may be nil.
func (dc *Declarer) markSpread(s *syntax.Spread) {
	if s == nil {
		return
	}
	for _, ref := range s.Places {
		domain := dc.markDomain(ref)
		if domain == nil || s.Size == nil {
			continue
		}
		if declaredSize := domain.Decl.(*syntax.Component).Size; declaredSize == nil {
			domain.RequestedSizes = append(domain.RequestedSizes, symbols.RequestedSize{Size: s.Size, In: dc.Here})
		}
	}
}

// markDomain marks the component that ref names as a failure domain, and returns its symbol. It does nothing and
// returns nil if ref is nil or names anything else.
func (dc *Declarer) markDomain(ref *syntax.Ref) *symbols.Symbol {
	if ref == nil {
		return nil
	}
	sym := dc.SymbolNamedBy(dc.SingularRef(ref)) // `zones` means `zone`
	if sym == nil || (sym.Kind != symbols.ComponentKind && sym.Kind != symbols.DomainKind) {
		return nil
	}
	sym.IsDomain = true
	return sym
}
