// Package lint reports mistakes in a system that has been built. It must not change the system.
package lint

import (
	"nines/dsl/internal/nodes"
	"nines/dsl/internal/symbols"
)

// A Checker holds the state of this stage for one load.
type Checker struct {
	*nodes.Builder

	byName map[string]*symbols.Symbol // all symbols by full name; set only for the warnings
}

// New returns a Checker that builds on the stage below it.
func New(n *nodes.Builder) *Checker {
	return &Checker{Builder: n}
}
