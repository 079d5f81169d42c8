package nodes

import (
	"nines/dsl/internal/eval"
	"nines/dsl/internal/lower"
	"nines/dsl/internal/symbols"
	"nines/dsl/syntax"
	"nines/model"
)

// AddReducedService applies each `serves` clause to its standby. With `serves 50% for 10m`, a standby serves only half
// of its requests for ten minutes after a failover. That period is modeled by a timer, an auxiliary component that goes
// down at the failover and comes back up ten minutes later.
//
// Call it after PropagateErrors, so that a call can still retry the errors of the standby, and before PropagateDemand.
func (b *Builder) AddReducedService() {
	for sym, s := range symbols.DeclaredAs[*syntax.Standby](b.Scope) {
		if s.Serves == nil {
			continue
		}
		errorsBefore := b.ErrorCount()
		share := b.EvalProbability(s.Serves.Share, "`serves`")
		lasts := b.EvalTime(s.Serves.For, "`for`", eval.ZeroAllowed)
		if active := b.Sys.Nodes[sym.Node].K; active > 1 {
			b.Report("E173", s.Serves.Span,
				"`serves` needs a standby with one active member, but `%s` has %d.", sym.Name.Text, active).
				Help("Remove `serves`, and add the time to reach full service to `switch`.")
		}
		// A period of no length, or a share of 100%, means full service at once.
		if b.ErrorCount() > errorsBefore || lasts.Mean() == 0 || share.Q == 0 {
			continue
		}
		timer := model.NewReducedService(sym.FullName, lasts, b.Pos(s.Serves.Span))
		timer.Title = sym.Title()
		if added := b.parts.AddParts(&timer, 1, s.Serves); added.Count > 0 {
			b.reduceService(sym, added.First, share, s.Serves)
		}
	}
}

// reduceService makes the standby sym serve only a share of its requests while b.Sys.Parts[timer] is down. It wraps the
// standby in a new node, and redirects the callers of the standby and b.Sys.Targets to that node. at is the `serves`
// clause.
func (b *Builder) reduceService(sym *symbols.Symbol, timer int, share model.Prob, at syntax.Node) {
	standby := sym.Node
	b.Sys.Nodes[standby].Waiting.Reduced = &model.Reduced{Timer: timer}

	// A request must get past both the standby and a throttle. The throttle is "timer else alwaysUp". While the timer
	// is up, every request passes. While it is down, requests go to the fallback alwaysUp, which covers only the share.
	alwaysUp := b.addAlwaysUp(at)
	throttle := model.NewNode(model.Else, b.parts.Leaf(timer, at), alwaysUp)
	throttle.Covers = share
	wrapper := model.NewNode(model.Series, standby, b.AddNode(throttle, at))
	wrapper.Name = sym.FullName
	wrapper.Pos = b.Sys.Nodes[standby].Pos
	node := b.Graph.AddBeside(wrapper, standby)

	for caller := range node { // every node but the wrapper, which is the last
		lists := lower.DependencyLists(&b.Sys.Nodes[caller])
		if w := b.Sys.Nodes[caller].Waiting; w != nil {
			lists = append(lists, w.Needs)
		}
		for _, callees := range lists {
			for i := range callees {
				if callees[i] == standby {
					callees[i] = node
				}
			}
		}
		b.Traffic.MoveDemand(lower.Edge{Service: caller, Callee: standby}, lower.Edge{Service: caller, Callee: node})
	}
	for i := range b.Sys.Targets {
		if t := &b.Sys.Targets[i]; t.Node == standby {
			t.Node = node
		}
	}
}
