package resolve

import (
	"nines/dsl/internal/symbols"
	"nines/dsl/syntax"
)

const (
	MaxParts     = 1_000_000  // limits the parts in a system
	maxListItems = 10_000_000 // limits the total length of all lists of parts and nodes
)

// ArraySize returns the number of members of sym, which is 1 unless sym is an array. It returns 0 if the
// declared size is invalid.
//
// A domain that is declared without a size can get one from the clauses that use it. For example, `in 2 zones` and
// `in 3 zones` together make sym an array of 3, the largest size requested.
func (r *Resolver) ArraySize(sym *symbols.Symbol, declared syntax.Count) int {
	count := 1
	if declared != nil {
		count = r.EvalWholeNumber(declared, "The array size", 1, MaxParts)
	}
	for _, request := range sym.RequestedSizes {
		restore := r.EnterNamespace(request.In) // look up names where the clause is written
		count = max(count, r.EvalWholeNumber(request.Size, "The number of domains", 1, MaxParts))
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
func (r *Resolver) ReplicaCount(m *syntax.Members) int {
	if m.Size == nil {
		return 1
	}
	return r.EvalWholeNumber(m.Size, "The number of replicas", 1, MaxParts)
}

// ReportTooManyParts reports that the parts of at exceed MaxParts, unless the model is already known to be too large.
func (r *Resolver) ReportTooManyParts(at syntax.Node) {
	if !r.TooLarge {
		r.Report("E048", at.Extent(),
			"The model is too large: it has more than %d components and domains.", MaxParts).
			Help("Model a smaller sample, or let one component represent many.")
	}
	r.TooLarge = true
	r.FailWithoutMessage() // callers must see the failure even if it was reported earlier
}

// CountListItems adds n to the total length of all lists of parts and nodes, and reports whether the total is still
// within maxListItems. If it is not, the model gets an error at the given syntax node.
func (r *Resolver) CountListItems(n int, at syntax.Node) bool {
	r.listItems += n
	if r.listItems <= maxListItems {
		return true
	}
	if !r.TooLarge {
		r.Report("E048", at.Extent(),
			"The model is too large: its lists refer to components more than %d times.", maxListItems).
			Help("Put components that are listed repeatedly into one group or service, and refer to that.")
	}
	r.TooLarge = true
	r.FailWithoutMessage()
	return false
}
