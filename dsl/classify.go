package dsl

import (
	"slices"

	"nines/dsl/internal/inspect"
	"nines/dsl/syntax"
)

// requestedSize is the size that a reference such as `in 3 zones` requests for an array of domains.
type requestedSize struct {
	size syntax.Count
	in   *namespace // where the reference is written, and so where size is evaluated
}

// classifyComponents scans all declarations to find out which components are replicated, which are referred to
// directly, and which are failure domains. A component becomes a failure domain if something is placed in it.
// classifyComponents also collects every request for replicas, such as `pod x 3`, in b.replications.
func (b *builder) classifyComponents() {
	for owner := range b.allSymbols() {
		b.markEnclosingDomains(owner)
		runs := syntax.OfType[*syntax.Runs](owner.clauses())
		// Visit every dependency expression in the declaration, including nested ones.
		syntax.Structures(owner.decl, func(x syntax.Expr) {
			switch x := x.(type) {
			case *syntax.Ref:
				if sym := b.symbolNamedBy(x); sym != nil {
					sym.referenced = true
				}
			case *syntax.Members:
				isRun := slices.ContainsFunc(runs, func(r *syntax.Runs) bool { return r.Members == x })
				b.classifyMembers(owner, x, isRun)
			}
		})
	}
	for sym := range b.allSymbols() {
		if sym.isDomain {
			sym.kind = domainKind
		}
	}
}

// classifyMembers records whether m, a member list in the declaration of owner, creates replicas of a component or
// refers to it directly. It also marks the failure domains that m names. isRun says whether m is the list of a `runs`
// clause.
func (b *builder) classifyMembers(owner *symbol, m *syntax.Members, isRun bool) {
	// In `pod x 3 in zone`, Part is pod and Place is zone. A form such as `in 3 zones` has a Spread instead of a Place.
	b.markDomain(m.Place)
	b.markSpread(m.Spread)

	// `runs pod` creates one replica, even without `x` or `in`.
	replicated := inspect.HasSizeOrPlace(m) || (isRun && b.isSingleComponent(m.Part))
	if replicated {
		b.createsReplicas[m] = true
		b.replications = append(b.replications, replication{owner: owner, members: m})
	}
	sym := b.symbolNamedBy(m.Part)
	if sym == nil {
		return
	}
	if replicated {
		sym.replicated = true
	} else {
		sym.referenced = true
	}
}

// symbolNamedBy returns the symbol that the whole path of ref names. It returns nil if ref is nil, or if any segment of
// the path is not a declared name.
func (b *builder) symbolNamedBy(ref *syntax.Ref) *symbol {
	if ref == nil {
		return nil
	}
	return b.here.lookupExact(ref.Path)
}

// isSingleComponent reports whether ref, which may be nil, names a component that is not an array or a member of one.
// A path such as `zone.vm` is an array.
func (b *builder) isSingleComponent(ref *syntax.Ref) bool {
	if ref == nil {
		return false
	}
	sym := b.here.lookupExact(ref.Path)
	return sym != nil && sym.kind == componentKind && !sym.isArray && !endsWithIndex(ref) && !b.passesThroughArray(ref)
}

// markEnclosingDomains marks the failure domains that the declaration of owner names. For example,
// `component db in rack { needs power }` makes both rack and power failure domains. The `in` of a `use` statement
// counts too.
func (b *builder) markEnclosingDomains(owner *symbol) {
	switch d := owner.decl.(type) {
	case *syntax.Use:
		b.markDomain(d.Place)
	case *syntax.Component:
		b.markDomain(d.Place)
		b.markSpread(d.Spread)
		for _, need := range needsOf(d) {
			if ref, ok := need.X.(*syntax.Ref); ok {
				b.markDomain(ref)
			}
		}
	}
}

// needsOf returns the items of all `needs` clauses of a component, except its start dependencies.
func needsOf(d *syntax.Component) (list []*syntax.Need) {
	for _, needs := range syntax.OfType[*syntax.Needs](d.Clauses) {
		// In `needs 2 of a, b, c to start`, the parser attaches `to start` only to c. It also applies to a and b,
		// unless they have options of their own.
		listIsToStart := needs.Items[len(needs.Items)-1].ToStart != nil
		for _, need := range needs.Items {
			toStart := need.ToStart != nil || (listIsToStart && !hasOptions(need))
			if !toStart {
				list = append(list, need)
			}
		}
	}
	return list
}

// markSpread marks each domain in a clause such as `in 3 zones` or `in (a, b)`. If a domain is declared without an
// array size, it also records the size that the clause requests. The clause may be nil.
func (b *builder) markSpread(s *syntax.Spread) {
	if s == nil {
		return
	}
	for _, ref := range s.Places {
		domain := b.markDomain(ref)
		if domain == nil || s.Size == nil {
			continue
		}
		if declaredSize := domain.decl.(*syntax.Component).Size; declaredSize == nil {
			domain.requestedSizes = append(domain.requestedSizes, requestedSize{size: s.Size, in: b.here})
		}
	}
}

// markDomain marks the component that ref names as a failure domain, and returns its symbol. It does nothing and
// returns nil if ref is nil or names anything else.
func (b *builder) markDomain(ref *syntax.Ref) *symbol {
	if ref == nil {
		return nil
	}
	sym := b.symbolNamedBy(b.singularRef(ref)) // `zones` means `zone`
	if sym == nil || (sym.kind != componentKind && sym.kind != domainKind) {
		return nil
	}
	sym.isDomain = true
	return sym
}
