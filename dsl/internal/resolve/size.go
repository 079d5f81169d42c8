package resolve

import (
	"strconv"

	"nines/dsl/internal/symbols"
	"nines/dsl/syntax"
)

// SymbolNamedBy returns the symbol that the whole path of ref names. It returns nil if ref is nil, or if any segment of
// the path is not a declared name.
func (b *Resolver) SymbolNamedBy(ref *syntax.Ref) *symbols.Symbol {
	if ref == nil {
		return nil
	}
	return b.Here.LookupExact(ref.Path)
}

// IsSingleComponent reports whether ref, which may be nil, names a component that is not an array or a member of one.
// A path such as `zone.vm` is an array.
func (b *Resolver) IsSingleComponent(ref *syntax.Ref) bool {
	if ref == nil {
		return false
	}
	sym := b.Here.LookupExact(ref.Path)
	return sym != nil && sym.Kind == symbols.ComponentKind && !sym.IsArray && !EndsWithIndex(ref) && !b.PassesThroughArray(ref)
}

// NeedsOf returns the items of all `needs` clauses of a component, except its start dependencies.
func NeedsOf(d *syntax.Component) (list []*syntax.Need) {
	for _, needs := range syntax.OfType[*syntax.Needs](d.Clauses) {
		// In `needs 2 of a, b, c to start`, the parser attaches `to start` only to c. It also applies to a and b,
		// unless they have options of their own.
		listIsToStart := needs.Items[len(needs.Items)-1].ToStart != nil
		for _, need := range needs.Items {
			toStart := need.ToStart != nil || (listIsToStart && !HasOptions(need))
			if !toStart {
				list = append(list, need)
			}
		}
	}
	return list
}

// MemberName returns the name of the array member with the zero-based index i: memberName("disk", 2) is "disk[3]".
func MemberName(array string, i int) string { return array + "[" + strconv.Itoa(i+1) + "]" }

// ResolveArraySize returns the number of members of sym, which is 1 unless sym is an array. It returns 0 if the
// declared size is invalid.
//
// A domain that is declared without a size can get one from the clauses that use it. For example, `in 2 zones` and
// `in 3 zones` together make sym an array of 3, the largest size requested.
func (b *Resolver) ResolveArraySize(sym *symbols.Symbol, declared syntax.Count) int {
	count := 1
	if declared != nil {
		count = b.EvalWholeNumber(declared, "The array size", 1, MaxParts)
	}
	for _, request := range sym.RequestedSizes {
		restore := b.EnterNamespace(request.In) // look up names where the clause is written
		count = max(count, b.EvalWholeNumber(request.Size, "The number of domains", 1, MaxParts))
		restore()
		sym.IsArray = true
	}
	return count
}

// A Replication is a `P x n` and its owner, which is the group, system or service that contains it.
type Replication struct {
	Owner   *symbols.Symbol
	Members *syntax.Members
}

// ReplicaCount returns the n of m, which is `P x n` or a single `P in D`. It returns 0 after an error.
func (b *Resolver) ReplicaCount(m *syntax.Members) int {
	if m.Size == nil {
		return 1
	}
	return b.EvalWholeNumber(m.Size, "The number of replicas", 1, MaxParts)
}

// ReportTooManyParts reports that the parts of at exceed maxParts, unless the model is already known to be too large.
func (b *Resolver) ReportTooManyParts(at syntax.Node) {
	if !b.TooLarge {
		b.Report("E048", at.Extent(),
			"The model is too large: it has more than %d components and domains.", MaxParts).
			Help("Model a smaller sample, or let one component represent many.")
	}
	b.TooLarge = true
	b.FailWithoutMessage() // callers must see the failure even if it was reported earlier
}
