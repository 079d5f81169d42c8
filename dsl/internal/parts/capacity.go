package parts

import (
	"strings"

	"nines/dsl/internal/inspect"
	"nines/dsl/internal/symbols"
	"nines/dsl/internal/units"
	"nines/dsl/syntax"
)

// A CapacityShare is the capacity of one replica as a share of all requests, as in `capacity 60%`.
type CapacityShare struct {
	At   syntax.Quantity
	Used bool   // the capacity limits the group of some `runs` clause
	Runs string // for help texts: "pod" if the capacity is declared in a service with `runs pod`; else ""
}

// IsPercentage reports whether q has a value such as `60%`.
func (b *Builder) IsPercentage(q syntax.Quantity) bool {
	if n, isLiteral := q.(*syntax.Number); isLiteral {
		return strings.HasSuffix(n.Text, "%")
	}
	value := b.Eval(q)
	return value.Valid() && value.Dim == units.NumberDim && value.WrittenAsShare
}

// ReadCapacityShare returns the percentage capacity among the clauses of the named component or service, and records it
// in b.CapacityShares. It returns nil if there is none.
func (b *Builder) ReadCapacityShare(name string, clauses []syntax.Clause) *CapacityShare {
	given := syntax.OfType[*syntax.Capacity](clauses)
	if len(given) == 0 {
		return nil
	}
	n := given[0].Rate
	if !b.IsPercentage(n) {
		return nil
	}
	// The copies of a declaration have the same name and clause, and share one record.
	for _, c := range b.CapacityShares[name] {
		if c.At.Extent() == n.Extent() {
			return c
		}
	}
	c := &CapacityShare{At: n}
	for _, r := range syntax.OfType[*syntax.Runs](clauses) {
		if part := r.Members.Part; part != nil {
			c.Runs = inspect.LastName(part)
		}
	}
	b.CapacityShares[name] = append(b.CapacityShares[name], c)
	return c
}

// ReadCapacity returns the `capacity` among the clauses of s in requests per second, or 0 if there is none. A
// percentage capacity is recorded in b.CapacityShares instead, and also gives 0. It reports a `capacity`
// on a failure domain.
func (b *Builder) ReadCapacity(s Subject, clauses []syntax.Clause) float64 {
	given := syntax.OfType[*syntax.Capacity](clauses)
	if len(given) == 0 {
		return 0
	}
	c := given[0]
	mayBeShare := s.Kind == symbols.ComponentKind || s.Kind == symbols.ServiceKind
	if mayBeShare && b.ReadCapacityShare(s.Name, clauses) != nil {
		return 0
	}
	if s.Kind == symbols.DomainKind {
		b.Report("E043", c.Span,
			"Domain `%s` cannot have a `capacity`: a failure domain does not serve requests.", s.Name).
			Help("Move `capacity` to the components in it.")
		return 0
	}
	return b.EvalPositive(c.Rate, "`capacity`", units.RequestRateDim)
}
