// Package require compiles requirements.
package require

import "nines/dsl/internal/nodes"

// A Reader holds the state of this stage for one load.
type Reader struct {
	*nodes.Builder
}

// New returns a Reader that builds on the stage below it.
func New(n *nodes.Builder) *Reader {
	return &Reader{Builder: n}
}
