package lower

import (
	"slices"

	"nines/model"
)

// This file completes the routes of a failover between active members. The requests of a member that has failed over go
// to the others, and a health check with `rise` takes a member back only some time after its recovery.

// A Failover is a group of active members that has a failover time.
type Failover struct {
	Node   int   // the series of the group and its routes
	Group  int   // the node over the members
	Routes []int // by member
	Mix    int   // the node that divides the requests equally among the routes; model.None with `hits`

	Check model.HealthCheck // zero unless the members are services with a health check

	removed   []int // by member: up while it has failed over; nil if Mix needs no change
	returning []int // by member: up while it has recovered, but waits for `rise`; nil without `rise`
	isRough   bool  // only the mean share of a member matters, and several are rarely removed at once
}

// failoverAt returns the failover whose series is node, or nil.
func (l *Graph) failoverAt(node int) *Failover {
	if i := slices.IndexFunc(l.Failovers, func(f *Failover) bool { return f.Node == node }); i >= 0 {
		return l.Failovers[i]
	}
	return nil
}

// addReturns sets f.returning. A member is out for the mean time of `rise` after its route has failed back.
func (l *loadBalancer) addReturns(f *Failover) {
	if f.Check.Rise == 0 {
		return
	}
	l.pos = l.graph.sys.Nodes[f.Node].Pos
	for i, member := range l.graph.sys.Nodes[f.Group].Children {
		left := l.addRemoved(f.Routes[i], member)
		if l.answersBelowThreshold(member) {
			left = l.addFailedOver(f.Routes[i], member)
		}
		routed := l.add(model.NewNode(model.Not, left))
		back := model.NewNode(model.Tolerant, routed)
		back.Recovers = meanReadmission(&model.Health{Check: f.Check})
		f.returning = append(f.returning, l.add(model.NewNode(model.Series, routed, l.add(model.NewNode(model.Not, l.add(back))))))
	}
}

// addRemoved adds a node that is up while member answers nothing, and its route has failed over.
func (l *loadBalancer) addRemoved(route, member int) int {
	isDown := l.add(model.NewNode(model.Not, l.condition(member, allOutages)))
	return l.add(model.NewNode(model.Series, route, isDown))
}

// withEnoughReturned returns n, which is the node of f or its replacement, in series with the condition that enough
// members answer and have been taken back.
func (l *loadBalancer) withEnoughReturned(f *Failover, n model.Node) model.Node {
	l.pos = n.Pos
	group := l.graph.sys.Nodes[f.Group]
	var back []int
	for i, member := range group.Children {
		hasReturned := l.add(model.NewNode(model.Not, f.returning[i]))
		back = append(back, l.add(model.NewNode(model.Series, l.condition(member, allOutages), hasReturned)))
	}
	if n.View == nil { // diagrams show the group as it was written
		n.View = &model.View{Of: l.add(n)}
	}
	n.Children = append(slices.Clip(n.Children), l.add(KOfN(group.K, back)))
	return n
}

// findRemoved sets f.removed and f.isRough, if it matters how the remaining members share the requests.
func (l *loadBalancer) findRemoved(f *Failover) {
	group := l.graph.sys.Nodes[f.Group]
	if f.Mix == model.None || len(group.Children) < 3 || group.K == len(group.Children) {
		return
	}
	l.pos = l.graph.sys.Nodes[f.Mix].Pos
	for i, member := range group.Children {
		f.removed = append(f.removed, l.addRemoved(f.Routes[i], member))
	}
	f.isRough = len(group.Children) > 3 && !l.isWeighed[f.Mix] && l.graph.meanFailed(f.Group) < rarelyRemoved
	if len(group.Children) > maxSpreadMembers && !f.isRough {
		l.graph.Take(largeFailover, f.Node, "Describe the delay with a `health check`.")
	}
}

// rarelyRemoved is the mean number of failed parts below which a second removed member changes the mean share of the others
// by under 0.02%.
const rarelyRemoved = 0.03

// meanFailed returns an upper bound on the mean number of parts that are down around a node.
func (l *Graph) meanFailed(node int) (mean float64) {
	for _, part := range slices.Compact(slices.Sorted(slices.Values(l.sys.Around(node)))) {
		if static := l.sys.Parts[part].Static; static != nil {
			mean += static.Q
		}
		for _, m := range l.sys.Parts[part].DeclaredModes() {
			if m.IsSpontaneous() && m.Repair != nil {
				mean += (meanOf(m.Detect) + meanElapsed(m)) / l.sys.ShortestTimeToFailure(part, m.Every)
			} else if m.IsSpontaneous() {
				mean++
			}
		}
	}
	return mean
}

// SpreadOverRemaining makes each failover divide the requests among the members that have not failed over. Each attempt
// of a caller has its own copy of the mix by now.
func (l *Graph) SpreadOverRemaining() {
	byMix := map[int]*Failover{}
	for _, f := range l.Failovers {
		if f.removed != nil {
			byMix[f.Mix] = f
		}
	}
	if len(byMix) == 0 {
		return
	}
	spread := map[int]model.Node{}
	for node, plain := range l.sys.Nodes {
		f := byMix[l.sys.Original(node)]
		if f == nil || plain.Kind != model.Mix {
			continue
		}
		balancer := &loadBalancer{graph: l, pos: plain.Pos}
		n := model.NewNode(model.Series)
		if len(f.Routes) <= maxSpreadMembers && !f.isRough {
			n.Children = []int{balancer.addEvenSpread(plain.Children, f.removed)}
		} else {
			n.Children = []int{balancer.addLargerShares(plain, f)}
		}
		n.Pos = plain.Pos
		n.View = &model.View{Of: balancer.add(plain)}
		spread[node] = n
	}
	for node, n := range spread {
		l.sys.Nodes[node] = n
	}
}

// addLargerShares is a quicker addEvenSpread for the routes of mix. The first two removed members each add a chance to
// take a route, so that the share of one member grows from 1/n to 1/(n-1) and 1/(n-2). In the worst case, a route that is
// down fails all requests once more members are removed.
func (l *loadBalancer) addLargerShares(mix model.Node, f *Failover) int {
	followed := 2
	if f.isRough {
		followed = 1
	}
	removed := f.removed
	size := len(removed)
	always := l.add(model.NewNode(model.Series))
	unlessRemoved := func(count, node int) int {
		fewer := l.add(model.NewNode(model.Not, l.add(KOfN(count, slices.Clone(removed)))))
		return l.add(KOfN(1, []int{fewer, node}))
	}
	first := model.NewNode(model.Mix, mix.Children...)
	first.Shares = mix.Shares
	all := model.NewNode(model.Series, l.add(first))
	for count := 1; count <= followed; count++ {
		each := oneIn((size - count) * (size - count))
		further := model.NewNode(model.Mix, append(slices.Clone(mix.Children), always)...)
		further.Shares = append(slices.Repeat([]model.Prob{each}, size), model.ProbOf(float64(size)*each.P).Not())
		all.Children = append(all.Children, unlessRemoved(count, l.add(further)))
	}
	if l.graph.Assumed.Lean == Worst && !f.isRough {
		everyRoute := l.add(model.NewNode(model.Series, slices.Clone(mix.Children)...))
		all.Children = append(all.Children, unlessRemoved(followed+1, everyRoute))
	}
	return l.add(all)
}
