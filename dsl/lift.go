package dsl

import (
	"slices"

	"nines/dsl/syntax"
)

// liftDeclarations returns list with the statements inside each service moved out to just after that service. They
// mean the same in both places. It also turns the `in` after the name of a service into a dependency. Statements that
// do not change are not copied.
func liftDeclarations(list []syntax.Statement) []syntax.Statement {
	var lifted []syntax.Statement
	for _, s := range list {
		lifted = append(lifted, s)
		switch d := s.(type) {
		case *syntax.Component: // a domain is a Component with statements in Inside
			if inside := liftDeclarations(d.Inside); !slices.Equal(inside, d.Inside) {
				clone := *d
				clone.Inside = inside
				lifted[len(lifted)-1] = &clone
			}
		case *syntax.Service:
			if d.Inside != nil || d.Place != nil {
				clone := *d
				clone.Inside = nil
				clone.Place = nil
				clone.Clauses = withPlace(d.Clauses, d.Place)
				lifted[len(lifted)-1] = &clone
				lifted = append(lifted, liftDeclarations(d.Inside)...)
			}
		}
	}
	return lifted
}

// withPlace returns the clauses of a service with a hard dependency on its failure domain added, if it has one.
func withPlace(clauses []syntax.Clause, place *syntax.Ref) []syntax.Clause {
	if place == nil {
		return clauses
	}
	needs := &syntax.Needs{Items: []*syntax.Need{{Span: place.Span, X: place}}}
	needs.Span = place.Span
	return slices.Concat([]syntax.Clause{needs}, clauses)
}
