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

// reportIfHitsIsDuration reports an error and returns true if the `hits` of a dependency is a duration instead of a
// share of the requests, as in `needs grid else battery for 8h`, where `for` is a synonym of `hits`.
func (b *Builder) reportIfHitsIsDuration(need *syntax.Need) bool {
	if got := b.Eval(need.Hits); got.Invalid() || got.Dim != units.DurationDim {
		return false
	}
	// There is no automatic edit, because `tolerates` is only a guess and would drop a fallback.
	d := b.Report("E031", need.Hits.Extent(), "`%s` takes a share of the requests, but `%s` is a duration.",
		b.TypedKeyword("hits", need.Hits), syntax.Written(need.Hits))
	if fallback, is := need.X.(*syntax.Else); is {
		d.Help("If the fallback runs out after that time, replace it with `needs %s tolerates %s`.",
			syntax.Written(fallback.X), syntax.Written(need.Hits))
	} else {
		d.Help("If shorter outages do no harm, write `needs %s tolerates %s`.",
			syntax.Written(need.X), syntax.Written(need.Hits))
	}
	return true
}

// setTargetHours sets the service hours and the weekly traffic of t, a service or system whose results are reported.
// If t is an alias, such as `system s = shop`, the values come from the node at the end of the chain of aliases.
func (b *Builder) setTargetHours(t *model.Target) {
	for node := range b.AliasChain(t.Node) { // the last node wins
		t.Hours = b.ServiceHours[node]
		t.Traffic = b.Traffic.Weekly[node]
	}
}
