package nodes

import (
	"nines/dsl/internal/units"
	"nines/dsl/syntax"
	"nines/model"
)

// Two options of a dependency change the length of its outages. `tolerates` ignores short outages, and `recovers in`
// prolongs each outage. Both are represented by a node of kind Tolerant around the dependency.

// withTolerance returns a new node that ignores outages of node up to the `tolerates` time. It returns node itself if
// the time is nil, zero or not a duration.
func (b *Builder) withTolerance(node int, time syntax.Quantity) int {
	if time == nil {
		return node
	}
	if got := b.EvalAs(time, "`tolerates`", units.DurationDim); got.Invalid() || got.Value.Sign() == 0 {
		return node
	}
	n := model.NewNode(model.Tolerant, node)
	n.Tolerates = b.EvalPositive(time, "`tolerates`", units.DurationDim)
	return b.AddNode(n, time)
}

// withRecovery returns a new node that prolongs the outages of node by the `recovers in` time. It returns node itself
// if the time is nil, zero or not a duration.
func (b *Builder) withRecovery(node int, time syntax.Quantity) int {
	if time == nil {
		return node
	}
	if got := b.EvalAs(time, "`recovers in`", units.DurationDim); got.Invalid() || got.Value.Sign() == 0 {
		return node
	}
	n := model.NewNode(model.Tolerant, node)
	n.Recovers = b.EvalPositive(time, "`recovers in`", units.DurationDim)
	return b.AddNode(n, time)
}
