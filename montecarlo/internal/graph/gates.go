package graph

import (
	"slices"

	"nines/model"
)

// value calculates the outcomes of the requests to node n: which share succeeds, which gets a wrong answer, and which
// gets no answer.
//
// Usually all requests to a child have the same outcome, and it is enough to count the children with each outcome.
// Otherwise the children may be correlated. For example, two of them may depend on which pool member gets the request.
// Such a random choice per request is called a coin, and valueByCoins handles these cases with decision diagrams.
func (ev *Evaluator) value(n int32) value {
	node := &ev.G.Nodes[n]
	s := &ev.Nodes[n]
	// A standby of whole services answers as its active members do, except in a split brain or a failover.
	if node.AnswersAsActive {
		switch {
		case ev.groupOutcomes[n] == model.WrongAnswer: // a split brain
			return certain(model.WrongAnswer)
		case len(ev.active[n]) == 0: // a failover is under way
			return certain(model.NoAnswer)
		}
		return ev.valueByCoins(n) // combines the active members
	}
	// The cases overlap, so their order matters. In particular, the general case for groups must come last.
	switch {
	case node.hasOwnState: // a standby of components or an electing quorum, whose outcome the simulation has set
		return ev.Shed(n, model.Always(ev.groupOutcomes[n]))
	case node.kind == model.Leaf:
		return certain(ev.effective[node.Def.Part].Outcome())
	case node.kind == model.Series:
		return ev.atLeast(n, len(node.Def.Children))
	// If no bad deploy or capacity limit stops any request, a service is just its dependencies in series.
	case node.kind == model.Service && ev.admitted(n).None == 0:
		return ev.atLeast(n, len(node.Def.Children))
	case node.kind == model.AtLeast:
		return ev.atLeast(n, node.Def.K)
	// An Else node has a fallback. It does not need the fallback if its first child succeeds.
	case node.kind == model.Else && ev.Nodes[node.Def.Children[0]].Value.common == model.OK:
		return certain(model.OK)
	case node.isHealthyPool(&s.tally):
		return certain(model.OK)
	case node.kind.IsGroup() || node.kind == model.Connected:
		if node.Def.Over != nil { // the members communicate over a network, so the tally depends on its links too
			s.tally = ev.G.Structure.System.Tally(node.Def, ev.condition)
		}
		return ev.Shed(n, node.Def.Group(s.tally))
	}
	return ev.valueByCoins(n)
}

// atLeast calculates the value of node n, which needs answers from at least k of its children. A request gets no answer
// if fewer children answer. Otherwise its answer is wrong if any child's answer is wrong, and correct if none is.
func (ev *Evaluator) atLeast(n int32, k int) value {
	count := &ev.Nodes[n].childOutcomes // count[mixed] is the number of children whose requests differ in outcome
	switch {
	// Too few children can answer at all.
	case count[model.OK]+count[model.WrongAnswer]+count[mixed] < int32(k):
		return certain(model.NoAnswer)
	case count[mixed] == 0 && count[model.WrongAnswer] > 0:
		return certain(model.WrongAnswer)
	case count[mixed] == 0:
		return certain(model.OK)
	}
	node := &ev.G.Nodes[n]
	// If exactly one more answer is needed and only one child may give it, the node has that child's value. The
	// shortcut is not used in a dependency cycle.
	oneChildDecides := count[mixed] == 1 && count[model.OK] == int32(k-1) && count[model.WrongAnswer] == 0
	if oneChildDecides && ev.G.cycles[node.Component] == nil {
		isMixed := func(child int) bool { return ev.Nodes[child].Value.common == mixed }
		children := node.Def.Children
		return ev.Nodes[children[slices.IndexFunc(children, isMixed)]].Value
	}
	return ev.valueByCoins(n)
}

// isHealthyPool reports whether n is a pool without a capacity in which all requests succeed, given the tally t of its
// members. At least K members must be up or stale. None may give wrong answers, or have failed without being detected
// (t.Lost). It is a shortcut for the most common case.
func (n *node) isHealthyPool(t *model.Tally) bool {
	allUsable := t.Lost == 0 && t.Refusing == 0 && t.Wrong == 0
	return n.kind == model.Pool && !n.hasLoad && allUsable && t.Up+t.Stale >= n.Def.K
}

// isFull reports whether node n gives full service, which means that it is up and not degraded. v is its value, and
// fullChildren is the number of its hard and soft dependencies that are full.
//
//   - A series, mix, cache or call is full if all its children are.
//   - An AtLeast node is full if K of its children are.
//   - A node with a fallback is full if its first child is.
//   - A service is full if it is up, all its dependencies are full, and it has no live bad deploy and no overload.
//   - Any other node is full if all its requests succeed and it is not overloaded.
func (ev *Evaluator) isFull(n int32, v value, fullChildren int32) bool {
	node := &ev.G.Nodes[n]
	switch node.kind {
	case model.Series, model.Mix, model.Cached, model.Called:
		return int(fullChildren) == len(node.Def.Children)
	case model.AtLeast:
		return int(fullChildren) >= node.Def.K
	case model.Else:
		return ev.Nodes[node.Def.Children[0]].Full
	case model.Service:
		noBadDeploy := node.deploys == model.None || ev.liveDeploys[node.deploys] == 0
		hard, soft := node.Def.Children, node.Def.Uses
		allFull := int(fullChildren) == len(hard)+len(soft)
		requiredShare := node.Def.UpAt // of the requests that must succeed
		return allFull && noBadDeploy && v.Up(requiredShare) && !ev.Overloaded(n)
	}
	return v.Up(AllRequests) && !ev.Overloaded(n)
}

// AllRequests makes [model.Shares.Up] require that all requests succeed. That method treats a threshold of 0 as 100%.
const AllRequests = 0

// admitted returns the share of requests to service n that pass its bad deploys and its capacity limit (OK), and the
// share that these stop (None).
func (ev *Evaluator) admitted(n int32) model.Shares {
	if rule := ev.G.Nodes[n].Def; rule.Deploys != model.None || rule.Loads != nil {
		return ev.Shed(n, ev.afterDeploys(rule)).Shares
	}
	return model.Always(model.OK)
}

// afterDeploys returns the share of requests to a service that no live bad deploy hits (OK), and the share that is hit
// (None). The deploys hit requests independently. If two are live and each hits 10%, OK is 0.81 and None is 0.19.
func (ev *Evaluator) afterDeploys(rule *model.Node) model.Shares {
	s := model.Always(model.OK)
	if rule.Deploys == model.None {
		return s
	}
	hits := ev.G.Structure.System.Deploys[rule.Deploys].Hits
	for range ev.liveDeploys[rule.Deploys] {
		s.None += s.OK * hits.P
		s.OK *= hits.Q
	}
	return s
}

// Shed returns the value of node n after it has dropped the requests that exceed its capacity. s holds its shares
// without that limit.
func (ev *Evaluator) Shed(n int32, s model.Shares) value {
	if node := &ev.G.Nodes[n]; node.hasLoad {
		// Loads can vary over the week, so use the system of the current period.
		sys := ev.G.Periods[ev.period].System
		capacity := sys.Carries(node.Def, ev.condition)
		// If the capacity depends on which members are active, count only those members.
		if node.Def.CapacityVaries() {
			capacity = sys.ActiveCapacity(node.Def, ev.active[n])
		}
		flow := ev.flow(n)
		s = s.ShedAfter(capacity, flow.Ahead, flow.Own)
	}
	return valueOf(s)
}

// Overloaded reports whether node n drops requests because its load exceeds its capacity.
func (ev *Evaluator) Overloaded(n int32) bool {
	node := &ev.G.Nodes[n]
	if !node.hasLoad {
		return false
	}
	var own model.Shares // the node's shares without its capacity limit
	switch {
	case node.hasOwnState:
		own = model.Always(ev.groupOutcomes[n])
	case node.kind == model.Service:
		own = ev.afterDeploys(node.Def)
	default:
		own = node.Def.Group(ev.Nodes[n].tally)
	}
	return ev.Shed(n, own).Shares != own
}

// condition returns the effective condition of a part, which includes failures of its domains and other causes.
func (ev *Evaluator) condition(part int) model.Condition { return ev.effective[part] }
