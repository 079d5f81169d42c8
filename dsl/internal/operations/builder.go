// Package operations adds what acts on many parts at once: common causes, shocks, repair crews, maintenance and costs.
// The parts and nodes must already exist.
package operations

import (
	"nines/dsl/internal/nodes"
	"nines/dsl/internal/parts"
	"nines/dsl/internal/resolve"
	"nines/model"
)

// A Builder collects the shocks and common causes of a model, so that ApplyShocks can apply them together.
type Builder struct {
	*resolve.Resolver
	parts *parts.Builder
	nodes *nodes.Builder

	Untimed []model.Pos // of each maintenance without a day, a time or `from`

	inList []bool  // by part: scratch space for distinctParts
	shocks []shock // shocks and common causes, until ApplyShocks
}

// New returns a Builder that acts on the parts of p and the nodes of n.
func New(p *parts.Builder, n *nodes.Builder) *Builder {
	return &Builder{Resolver: n.Resolver, parts: p, nodes: n}
}
