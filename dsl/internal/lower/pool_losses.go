package lower

import (
	"cmp"
	"slices"

	"nines/model"
)

// This file makes the random losses of a call depend on the state of the pools behind it. Each retry goes to another
// member, so a request has fewer useful tries while members are down. If the members have different latencies, it also
// matters which of them answer.
//
// A Called node loses the same share of the requests in every state. So a call gets the smallest loss of any state, and
// further calls in series lose the rest, each only in its own states. They are calls because random losses are no outage.

// maxHiddenPoolStates replaces maxPoolStates if failures can go undetected. Each state then takes nodes for each number
// of tries, and the solver's work grows steeply. With three tries, it takes 0.2 s for 64 states and 1 s for 121.
const maxHiddenPoolStates = 64

// A lossyCall holds the ingredients of a call's loss.
type lossyCall struct {
	own     model.Call // the call without the losses of its callee
	sources requestLoss
}

// addLossTo makes call also fail the requests that loss fails although they can use all their tries.
func (l *Graph) addLossTo(call *model.Call, loss requestLoss) {
	loss = slices.Clone(loss)
	for i, source := range loss {
		if l.averagedErrors[source.node] && l.sys.Nodes[source.node].Kind == model.Standby {
			loss[i].byTries = []model.Call{{Errors: l.usualShare(source.node, call.Retry, l.errorsOf)}}
		}
	}
	l.lossyCalls[call] = lossyCall{own: *call, sources: loss}
	var losses []model.Call
	for _, source := range loss {
		losses = append(losses, source.byTries[len(source.byTries)-1])
	}
	*call = withLosses(*call, losses)
}

// withLosses returns a call that also fails the requests that the losses fail.
func withLosses(call model.Call, losses []model.Call) model.Call {
	for _, loss := range losses {
		addLoss(&call, loss)
	}
	if losses != nil && !losesRequests(call) && call.Timeout == 0 { // a valid call has a way to fail, even if it does not in this state
		call.Timeout = losses[0].Timeout
		call.Late = model.Prob{Q: 1}
		if call.Timeout == 0 { // only other members have errors
			call.Errors = model.Prob{Q: 1}
		}
	}
	return call
}

// HasLossyCallee reports whether the callee of a call has errors or late answers that the call can retry.
func (l *Graph) HasLossyCallee(call *model.Call) bool { return l.lossyCalls[call].sources != nil }

type reachKey struct{ pool, members int }

// ResolveCalls gives each call the losses that depend on the state of its callee. All failure modes must be final.
func (l *Graph) ResolveCalls() {
	l.written = slices.Clone(l.sys.Nodes)
	l.resolveDrops()
	for node, n := range l.written {
		if n.Kind != model.Called || n.Call.Retry > 0 && l.repeatAttempts(node) {
			continue
		}
		c := l.withinStateLimit(l.lossyCalls[n.Call])
		if !slices.ContainsFunc(c.sources, l.varies) {
			continue
		}
		if best := l.leastLoss(c); best != *n.Call { // reports show the original, which has the loss while all members answer
			original := l.add(n, n.Pos)
			n.View = &model.View{Of: original}
			n.Call = &best
		}
		call := l.add(n, n.Pos)
		series := model.NewNode(model.Series, call)
		series.Children = append(series.Children, l.furtherLosses(call, c)...)
		series.Pos = n.Pos
		series.View = &model.View{Of: call} // diagrams show only the call
		l.sys.Nodes[node] = series
	}
}

// varies reports whether the loss of s depends on the state of its members.
func (l *Graph) varies(s lossSource) bool {
	return s.states != nil || l.fewestReached(s) < len(s.byTries)
}

// fewestReached returns the smallest number of answering members that a request can reach, if it gets any answer.
func (l *Graph) fewestReached(s lossSource) int {
	if s.tries == 1 || l.hasHiddenFailures(s.node) {
		return 1
	}
	return min(l.sys.Nodes[s.node].K, len(s.byTries))
}

// hasHiddenFailures reports whether a member of a group of components can fail undetected.
func (l *Graph) hasHiddenFailures(group int) bool {
	return slices.ContainsFunc(l.sys.Nodes[group].Children, l.canFailUndetected)
}

// withinStateLimit returns c without the states of the sources that have too many.
func (l *Graph) withinStateLimit(c lossyCall) lossyCall {
	c.sources = slices.Clone(c.sources)
	for i, source := range c.sources {
		if len(source.states) > maxHiddenPoolStates && l.hasHiddenFailures(source.node) {
			l.warnTooManyStates(source.node)
			c.sources[i].states = nil
		}
	}
	return c
}

// leastLoss returns c with the smallest loss that each of its sources can have.
func (l *Graph) leastLoss(c lossyCall) model.Call {
	var losses []model.Call
	for _, source := range c.sources {
		losses = append(losses, l.leastLossOf(source))
	}
	return withLosses(c.own, losses)
}

// leastLossOf returns the smallest loss that s has in any state.
func (l *Graph) leastLossOf(s lossSource) model.Call {
	least := s.byTries[len(s.byTries)-1]
	for _, state := range s.states {
		loss := state.byTries[len(state.byTries)-1]
		a, b := l.throughAlone(loss), l.throughAlone(least)
		if cmp.Or(cmp.Compare(a.Q, b.Q), cmp.Compare(b.P, a.P)) < 0 {
			least = loss
		}
	}
	return least
}

// throughAlone returns the share of requests that a loss spares.
func (l *Graph) throughAlone(loss model.Call) model.Prob {
	loss.Network = model.None
	return l.sys.Through(&loss)
}

// furtherLosses adds the nodes that lose the difference between leastLoss and the loss of c, and returns them. c must
// have no retries of its own, so that its sources act independently. call is the node of c.
func (l *Graph) furtherLosses(call int, c lossyCall) []int {
	pos := l.sys.Nodes[call].Pos
	var nodes []int
	for _, source := range c.sources {
		least := l.leastLossOf(source)
		if source.states == nil {
			nodes = append(nodes, l.lossesByReach(call, source, least)...)
		}
		for _, state := range source.states {
			inState := source
			inState.byTries = state.byTries
			if !l.hasHiddenFailures(source.node) { // every try reaches an answering member
				inState.byTries = state.byTries[len(state.byTries)-1:]
			}
			if losses := l.lossesByReach(call, inState, least); losses != nil {
				escapes := l.otherStates(source, state)
				escapes = append(escapes, l.add(model.NewNode(model.Series, losses...), pos))
				nodes = append(nodes, l.add(KOfN(1, escapes), pos))
			}
		}
	}
	return nodes
}

// lossesByReach adds a node for each step from the loss least to the loss of a request that reaches the fewest members
// of s, and returns these nodes. Each step spares the requests that reach more members.
func (l *Graph) lossesByReach(call int, s lossSource, least model.Call) []int {
	var steps []int
	if loss := l.lossBetween(least, s.byTries[len(s.byTries)-1]); losesRequests(loss) {
		steps = append(steps, l.addCallLike(call, loss))
	}
	for members := len(s.byTries); members > l.fewestReached(s); members-- {
		if loss := l.lossBetween(s.byTries[members-1], s.byTries[members-2]); losesRequests(loss) {
			escapes := []int{l.addCallLike(call, loss), l.addReach(s, members)}
			steps = append(steps, l.add(KOfN(1, escapes), l.sys.Nodes[call].Pos))
		}
	}
	return steps
}

// lossBetween returns the call that, in series with the loss better, fails as many requests as the loss worse.
func (l *Graph) lossBetween(better, worse model.Call) model.Call {
	return l.lossLike(worse, furtherShare(l.throughAlone(better), l.throughAlone(worse)))
}

// furtherShare returns the share of the requests that get through with the probability better, but not with the
// probability worse. It is the zero Prob if there are none.
func furtherShare(better, worse model.Prob) model.Prob {
	difference := worse.Q - better.Q
	if better.Q > 0.5 { // the complements have the more accurate digits
		difference = better.P - worse.P
	}
	if difference <= 0 {
		return model.Prob{}
	}
	return model.Prob{P: min(1, difference/better.P), Q: worse.P / better.P}
}

// lossLike returns a call that loses the given share of the requests. It divides that share between errors and late
// answers as the loss like does.
func (l *Graph) lossLike(like model.Call, lost model.Prob) model.Call {
	loss := model.Call{Network: model.None}
	like.Network = model.None
	_, lateShare := l.sys.Lost(&like)
	if like.Errors.P == 0 && like.Late.P > 0 {
		lateShare = 1
	}
	late := lost.P * lateShare
	if errorShare := lost.P * (1 - lateShare); errorShare > 0 {
		loss.Errors = model.Prob{P: errorShare, Q: lost.Q + late}
	}
	if late > 0 {
		loss.Late = model.Prob{P: late / (lost.Q + late), Q: lost.Q / (lost.Q + late)}
		loss.Timeout = like.Timeout
	}
	return loss
}

// addCallLike adds a call with the given loss, which reports attribute to the callee of the node call. Its own callee
// is a namesake that never fails.
func (l *Graph) addCallLike(call int, loss model.Call) int {
	callee := l.sys.Nodes[call].Children[0]
	namesake := model.NewNode(model.Series)
	namesake.Name = l.sys.NameOf(callee)
	namesake.View = &model.View{Of: callee}
	n := model.NewNode(model.Called, l.add(namesake, l.sys.Nodes[callee].Pos))
	n.Call = &loss
	n.View = &model.View{Of: call}
	return l.add(n, l.sys.Nodes[call].Pos)
}

// addReach returns a node that tells whether a request can reach the given number of answering members of the pool s.
// It applies to the requests that can reach any. members must be above fewestReached. All callers get the same node,
// until forgetReaches is called.
func (l *Graph) addReach(s lossSource, members int) int {
	key := reachKey{pool: s.node, members: members}
	if made, ok := l.reaches[key]; ok {
		return made
	}
	pool := l.sys.Nodes[s.node]
	further := model.NewNode(model.Pool, slices.Clone(pool.Children)...)
	further.K = members
	further.Retry = pool.Retry // less than tries-1 if hangs use up the deadline
	further.Tries = s.tries
	further.View = &model.View{Of: s.node}
	node := l.add(further, pool.Pos)
	if members > 2 && l.hasHiddenFailures(s.node) {
		node = l.add(model.NewNode(model.Series, l.addReach(s, members-1), node), pool.Pos)
	}
	l.reaches[key] = node
	return node
}

// forgetReaches makes addReach return new nodes, whose random choices are independent of the earlier ones. The result
// restores the earlier nodes.
func (l *Graph) forgetReaches() (restore func()) {
	earlier := l.reaches
	l.reaches = map[reachKey]int{}
	return func() { l.reaches = earlier }
}

// otherStates returns nodes of which at least one is up, unless the pool s is in the given state.
func (l *Graph) otherStates(s lossSource, state poolState) []int {
	var nodes []int
	for class, count := range state.answering {
		if count > 0 {
			nodes = append(nodes, l.answering(s, class, count).fewer)
		}
		if count < len(s.classes[class]) {
			nodes = append(nodes, l.answering(s, class, count+1).atLeast)
		}
	}
	return nodes
}

type countKey struct{ pool, class, count int }

// A countTest holds the nodes that tell whether at least a number of members answer, and whether fewer do.
type countTest struct{ atLeast, fewer int }

// answering returns the test for count members in one class of the group s.
func (l *Graph) answering(s lossSource, class, count int) countTest {
	key := countKey{pool: s.node, class: class, count: count}
	if made, ok := l.countTests[key]; ok {
		return made
	}
	members := s.classes[class]
	pos := l.sys.Nodes[s.node].Pos
	n := model.NewNode(model.Pool, slices.Clone(members)...)
	n.K = count
	n.Tries = len(members) // a request that may try every member reaches all that answer
	n.Retry = len(members) - 1
	n.View = &model.View{Of: s.node}
	atLeast := l.add(n, pos)
	l.countTests[key] = countTest{atLeast: atLeast, fewer: l.add(model.NewNode(model.Not, atLeast), pos)}
	return l.countTests[key]
}
