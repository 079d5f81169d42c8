package edit

import (
	"slices"

	"nines/dsl/internal/rewrite"
	"nines/dsl/syntax"
)

// Inherits reports whether a service takes over a clause of the service that it is like.
func Inherits(heir *syntax.Service, clause syntax.Clause) bool {
	return !slices.ContainsFunc(heir.Clauses, func(own syntax.Clause) bool { return rewrite.Overrides(own, clause) })
}
