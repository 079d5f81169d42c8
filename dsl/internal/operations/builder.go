// Package operations adds shocks, crews, maintenance and costs to the parts and nodes.
package operations

import "nines/dsl/internal/nodes"

// A Builder holds the state of this stage for one load.
type Builder struct {
	*nodes.Builder

	inList []bool  // by part: scratch space for distinctParts
	shocks []shock // shocks and common causes, until applyShocks
}

// New returns a Builder that builds on the stage below it.
func New(n *nodes.Builder) *Builder {
	return &Builder{Builder: n}
}
