package dsl

import (
	"slices"

	"nines/dsl/syntax"
)

// A symbol is a declared name, and b.here is the namespace in which names are looked up. A failure domain, such as a
// zone, takes down everything in it. Any component becomes one if something is placed in it.

// requestedSize is the size that a reference such as `in 3 zones` requests for an array of domains.
type requestedSize struct {
	size syntax.Count
	in   *namespace // where the reference is written, and so where size is evaluated
}

// classifyComponents scans all declarations to find out which components are replicated, which are referred to
// directly, and which are failure domains. It also collects in b.replications every `P x n`, the syntax for n replicas
// of a component P.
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
	b.markDomain(m.Place, nil)
	b.markSpread(m.Spread)

	// `runs pod` creates one replica, even without `x` or `in`.
	replicated := hasSizeOrPlace(m) || (isRun && b.isSingleComponent(m.Part))
	if replicated {
		b.replicated[m] = true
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
	sym, rest := b.here.lookupPath(ref.Path)
	if len(rest) != 1 { // rest begins with the segment that names sym
		return nil
	}
	return sym
}

// isSingleComponent reports whether ref, which may be nil, names a component that is not an array or a member of one.
func (b *builder) isSingleComponent(ref *syntax.Ref) bool {
	if ref == nil {
		return false
	}
	sym, rest := b.here.lookupPath(ref.Path)
	// rest is the path from the segment that names sym onward, so this excludes `sym.inner` and `sym[1]`.
	return sym != nil && len(rest) == 1 && rest[0].Index == nil && sym.kind == componentKind && !sym.array
}

// markEnclosingDomains marks as failure domains the components that a component or `use` names after `in`, and those
// that a component names after `needs`.
func (b *builder) markEnclosingDomains(owner *symbol) {
	switch d := owner.decl.(type) {
	case *syntax.Use:
		b.markDomain(d.Place, nil)
	case *syntax.Component:
		b.markDomain(d.Place, nil)
		b.markSpread(d.Spread)
		for _, need := range needsOf(d) {
			if ref, ok := need.X.(*syntax.Ref); ok {
				b.markDomain(ref, nil)
			}
		}
	}
}

// needsOf returns the items of all `needs` clauses of a component, except its start dependencies.
func needsOf(d *syntax.Component) (list []*syntax.Need) {
	for _, needs := range syntax.OfType[*syntax.Needs](d.Clauses) {
		// In `needs 2 of a, b, c to start`, the parser attaches `to start` to the last item, but it applies to the
		// whole list. It does not apply to an item that has options of its own, which the method Said reports.
		listIsToStart := needs.Items[len(needs.Items)-1].ToStart != nil
		for _, need := range needs.Items {
			toStart := need.ToStart != nil || (listIsToStart && !need.Said())
			if !toStart {
				list = append(list, need)
			}
		}
	}
	return list
}

// markSpread calls markDomain for each domain in a clause such as `in 3 zones` or `in (a, b)`. The clause may be nil.
func (b *builder) markSpread(s *syntax.Spread) {
	if s == nil {
		return
	}
	for _, ref := range s.Places {
		b.markDomain(ref, s.Size)
	}
}

// markDomain marks the component that ref names as a failure domain. If the domain is declared without an array size,
// it also records the requested size. It does nothing if ref names anything else. Both arguments may be nil.
func (b *builder) markDomain(ref *syntax.Ref, size syntax.Count) {
	if ref == nil {
		return
	}
	sym := b.symbolNamedBy(b.singular(ref)) // singular turns `zones` into `zone`
	if sym == nil || (sym.kind != componentKind && sym.kind != domainKind) {
		return
	}
	sym.isDomain = true
	if size != nil && sym.decl.(*syntax.Component).Size == nil {
		sym.sizes = append(sym.sizes, requestedSize{size: size, in: b.here})
	}
}
