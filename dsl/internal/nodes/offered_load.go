package nodes

import (
	"cmp"
	"math"
	"slices"

	"nines/dsl/internal/latency"
	"nines/dsl/internal/lower"
	"nines/dsl/internal/resolve"
	"nines/dsl/internal/symbols"
	"nines/dsl/syntax"
	"nines/model"
)

// This file calculates the offered load: the requests that callers send to each node once it answers too slowly. Every
// try then times out, so every retry is made. The results depend only on its usual rates; see traffic.go.

// A retryPolicy says how a caller or a load balancer treats a dependency that is slow.
type retryPolicy struct {
	tries   float64
	timeout float64 // in seconds; +Inf if it waits forever
}

// singleTry is the policy of a plain dependency.
func singleTry() retryPolicy { return retryPolicy{tries: 1, timeout: math.Inf(1)} }

// policyOf returns the policy of a call or a pool, or singleTry for any other node.
func policyOf(n *model.Node) retryPolicy {
	switch n.Kind {
	case model.Called:
		return retryPolicy{tries: float64(n.Call.Retry + 1), timeout: cmp.Or(n.Call.Timeout, math.Inf(1))}
	case model.Pool:
		retries := min(n.Health.RetriesInTime(n.Retry), len(n.Children)-1) // each retry goes to another member
		p := retryPolicy{tries: float64(retries + 1), timeout: math.Inf(1)}
		if n.Health != nil && n.Health.Wait() > 0 {
			p.timeout = n.Health.Wait()
		}
		return p
	}
	return singleTry()
}

// A stream is a flow of requests whose callers have the same combined policy.
type stream struct {
	retryPolicy         // the product of the tries along the way, and the shortest timeout
	usual       float64 // requests per second, with working caches and no retries
	uncached    float64 // the same with empty caches
}

// offered returns the requests per second of s if caches are empty and the receiver is slow. Callers without a timeout
// wait for a slow answer, and so do not retry.
func (s stream) offered() float64 {
	if math.IsInf(s.timeout, 1) {
		return s.uncached
	}
	return s.uncached * s.tries
}

// An offer holds all requests that reach a node.
type offer struct {
	streams []stream // from callers with a known demand

	// unknown is one request per second from the most persistent caller that has no known demand. It applies to the part
	// of a declared demand that the streams do not explain.
	unknown stream
}

// maxStreams limits the streams of an offer. Nested calls could otherwise make their number grow exponentially.
const maxStreams = 64

// add merges other into o.
func (o *offer) add(other offer) {
	for _, s := range other.streams {
		i := slices.IndexFunc(o.streams, func(have stream) bool { return have.retryPolicy == s.retryPolicy })
		if i < 0 && len(o.streams) < maxStreams {
			o.streams = append(o.streams, s)
			continue
		}
		merged := &o.streams[max(i, 0)]
		merged.tries = max(merged.tries, s.tries)
		merged.timeout = min(merged.timeout, s.timeout)
		merged.usual += s.usual
		merged.uncached += s.uncached
	}
	if cmp.Or(
		cmp.Compare(other.unknown.offered(), o.unknown.offered()),
		cmp.Compare(other.unknown.tries, o.unknown.tries),
		cmp.Compare(o.unknown.timeout, other.unknown.timeout),
	) > 0 {
		o.unknown = other.unknown
	}
}

// through returns the requests of o after they have passed a caller or load balancer with the policy p.
func (o offer) through(p retryPolicy) offer {
	apply := func(s *stream) {
		s.tries *= p.tries
		s.timeout = min(s.timeout, p.timeout)
	}
	o.streams = slices.Clone(o.streams)
	for i := range o.streams {
		apply(&o.streams[i])
	}
	if o.unknown.usual > 0 {
		apply(&o.unknown)
	}
	return o
}

// scaled returns o with the usual and the uncached rate of each stream multiplied by the given factors.
func (o offer) scaled(usual, uncached float64) offer {
	o.streams = slices.Clone(o.streams)
	for i := range o.streams {
		o.streams[i].usual *= usual
		o.streams[i].uncached *= uncached
	}
	return o
}

// total returns the sums of the usual and of the offered requests per second.
func (o offer) total() (usual, offered float64) {
	for _, s := range o.streams {
		usual += s.usual
		offered += s.offered()
	}
	return usual, offered
}

// toppedUp returns o with a usual load of rate, which a `demand` declares for all callers together.
func (o offer) toppedUp(rate float64) offer {
	usual, _ := o.total()
	if usual > 0 && usual >= rate {
		return offer{streams: o.scaled(rate/usual, rate/usual).streams}
	}
	rest := stream{retryPolicy: singleTry(), usual: rate - usual, uncached: rate - usual}
	if o.unknown.usual > 0 {
		rest.retryPolicy = o.unknown.retryPolicy
	}
	return offer{streams: append(slices.Clone(o.streams), rest)}
}

// resized returns the same mix of callers as in o, with a usual load of rate.
func (o offer) resized(rate float64) offer {
	if usual, _ := o.total(); usual > 0 {
		return offer{streams: o.scaled(rate/usual, rate/usual).streams}
	}
	return o.toppedUp(rate)
}

// A runsBalancer is the load balancer of a `runs` clause.
type runsBalancer struct {
	retryPolicy
	group    int     // the pool or the rotation of its members; model.None if it has neither
	capacity float64 // the share of the service's requests that the members can serve; 0 unless they have a percentage
}

// An offerGraph is the dependency graph as written, before any pass has added nodes for errors or loads.
type offerGraph struct {
	sys         *model.System
	traffic     *lower.Traffic
	graph       *lower.Graph
	services    map[int]latency.Service
	balancers   map[int][]runsBalancer     // by service node: one for each of latency.Service.Replicas
	memberships map[int][]lower.Membership // by service whose demand counts only while a member of a standby is active
	order       []int                      // all nodes, callers first
}

func (b *Builder) newOfferGraph() *offerGraph {
	g := &offerGraph{
		sys:         b.Sys,
		traffic:     b.Traffic,
		graph:       b.Graph,
		services:    b.Latency.Services,
		balancers:   map[int][]runsBalancer{},
		memberships: b.Graph.IdleDemands(),
	}
	for sym := range b.AllSymbols() {
		if sym.Kind != symbols.ServiceKind {
			continue
		}
		for i, r := range syntax.OfType[*syntax.Runs](sym.Clauses()) {
			balancer := b.runsBalancerOf(sym, r, g.services[sym.Node].Replicas[i])
			g.balancers[sym.Node] = append(g.balancers[sym.Node], balancer)
		}
	}
	// Search depth first. In a dependency cycle, the edge back to the first service is then the one that is lost.
	seen := make([]bool, len(b.Sys.Nodes))
	var visit func(node int)
	visit = func(node int) {
		if seen[node] {
			return
		}
		seen[node] = true
		for _, child := range lower.DependenciesOf(&b.Sys.Nodes[node]) {
			visit(child)
		}
		g.order = append(g.order, node)
	}
	for node := range b.Sys.Nodes {
		if b.Traffic.Demand[node] > 0 {
			visit(node)
		}
	}
	for node := range b.Sys.Nodes {
		visit(node)
	}
	slices.Reverse(g.order)
	return g
}

// runsBalancerOf describes the clause r of the service sym, which was built as node.
func (b *Builder) runsBalancerOf(sym *symbols.Symbol, r *syntax.Runs, node int) runsBalancer {
	defer b.EnterNamespace(sym.Space)()
	for range b.Sys.Nodes { // at most one step per node, so that a cycle ends
		n := &b.Sys.Nodes[node]
		if n.Kind == model.Pool || b.Traffic.Rotations[node] != nil {
			balancer := runsBalancer{retryPolicy: policyOf(n), group: node}
			if n.Kind != model.Pool && r.Retry != nil {
				retries := b.EvalWholeNumber(r.Retry, "`retry`", 0, resolve.MaxParts)
				balancer.tries = float64(min(retries+1, len(n.Children)))
			}
			if b.declaredShares(r.Members) != nil {
				balancer.capacity = b.totalShare(node)
			}
			return balancer
		}
		isWrapper := n.Kind == model.Series || n.Kind == model.Tolerant || n.Kind == model.Mix
		if !isWrapper || len(n.Children) == 0 {
			break
		}
		node = n.Children[0]
	}
	return runsBalancer{retryPolicy: singleTry(), group: model.None}
}

// An offerFlow holds the requests that reach each node in one situation.
type offerFlow struct {
	*offerGraph
	time       float64 // in seconds since the start of the week
	failedOver bool    // requests go to fallbacks and to spare services, instead of the primaries
	offers     []offer // by node
	limits     []offeredCapacity
}

// An offeredCapacity is a capacity with the requests that it is offered.
type offeredCapacity struct {
	offer
	node     int
	capacity float64 // in requests per second, or as a share of the usual load if isShare
	isShare  bool
}

// flowAt returns the requests to every node and capacity at the given time of the week.
func (g *offerGraph) flowAt(time float64, failedOver bool) *offerFlow {
	f := &offerFlow{offerGraph: g, time: time, failedOver: failedOver, offers: make([]offer, len(g.sys.Nodes))}
	for _, node := range g.order {
		if g.sys.Nodes[node].Kind == model.Service {
			f.passService(node)
		} else {
			f.passNode(node)
		}
	}
	return f
}

// passService passes the requests of a service on to its replicas and dependencies. A try that its load balancer repeats
// reaches the dependencies again, through another replica.
func (f *offerFlow) passService(service int) {
	in := f.offers[service]
	if w := f.traffic.Weekly[service]; w != nil && !w.Hours.Open(f.time) {
		in = in.toppedUp(w.Outside)
	} else if rate := f.traffic.Demand[service]; rate > 0 {
		in = in.toppedUp(rate)
	} else if in.streams == nil && in.unknown.usual == 0 {
		in.unknown = stream{retryPolicy: singleTry(), usual: 1, uncached: 1}
	}
	f.offers[service] = in
	if slices.ContainsFunc(f.memberships[service], f.isIdle) {
		return
	}
	written := f.services[service]
	front := singleTry() // the most tries and the shortest timeout among its load balancers
	for i, balancer := range f.balancers[service] {
		front.tries = max(front.tries, balancer.tries)
		front.timeout = min(front.timeout, balancer.timeout)
		tried := in.through(balancer.retryPolicy)
		if balancer.capacity > 0 {
			limit := offeredCapacity{offer: tried.resized(1), node: balancer.group, capacity: balancer.capacity, isShare: true}
			f.limits = append(f.limits, limit)
		}
		if balancer.group != model.None && f.sys.Nodes[balancer.group].Kind == model.Pool {
			tried = in // passNode applies the policy of a pool
		}
		f.offers[written.Replicas[i]].add(tried)
	}
	in = in.through(front)
	f.addLimit(service, in, f.traffic.Capacity[service])

	listings := map[int]int{} // by dependency: how often the service has listed it so far
	called := map[int]bool{}
	for _, child := range slices.Concat(written.Dependencies, f.sys.Nodes[service].Uses) {
		declared := f.traffic.EdgeDemands[lower.Edge{Service: service, Callee: child}]
		listing := listings[child]
		listings[child]++
		if listing < len(declared) && declared[listing].Rate > 0 {
			f.offers[child].add(in.resized(declared[listing].Rate))
		} else if callee := f.graph.WithoutTimeOptions(child); !called[callee] {
			called[callee] = true
			f.offers[child].add(in)
		}
	}
}

// passNode passes on the requests of any node but a service.
func (f *offerFlow) passNode(node int) {
	n := &f.sys.Nodes[node]
	in := f.offers[node].through(policyOf(n))
	switch {
	case n.Kind == model.Connected || n.IsRoute(): // they only watch their children
	case n.Kind == model.Leaf || f.graph.IsComponentGroup(node):
		f.addLimit(node, in, f.fullCapacity(node))
	case n.Kind == model.Standby:
		share := 1 / float64(lower.ActiveCount(n))
		for position, member := range n.Children {
			if !f.isIdle(lower.Membership{Standby: node, Position: position}) {
				f.offers[member].add(in.scaled(share, share))
			}
		}
	case n.Kind == model.Else && f.failedOver:
		f.offers[n.Children[1]].add(in.scaled(n.Covers.P, n.Covers.P))
	case n.Kind == model.Else, f.traffic.Portioned[node]:
		f.offers[n.Children[0]].add(in)
	case n.Kind == model.Cached:
		f.offers[n.Children[0]].add(in)
		f.offers[n.Children[1]].add(in.scaled(n.Hit.Q, 1))
	default:
		for i, child := range n.Children {
			share := 1.0
			if n.Kind == model.Mix && !f.traffic.PassesFullLoad[node] {
				share = n.Shares[i].P
			} else if f.traffic.Rotations[node] != nil || f.traffic.Balanced[node] {
				share = 1 / float64(len(n.Children))
			}
			f.offers[child].add(in.scaled(share, share))
		}
	}
}

// isIdle reports whether a member of a standby gets no requests. After a failover, the last members are active.
func (f *offerFlow) isIdle(m lower.Membership) bool {
	n := &f.sys.Nodes[m.Standby]
	if f.failedOver {
		return m.Position < len(n.Children)-lower.ActiveCount(n)
	}
	return m.Position >= lower.ActiveCount(n)
}

// fullCapacity returns the requests per second that a component or a group of components can serve while all is up. It
// returns 0 or +Inf if there is no limit.
func (f *offerFlow) fullCapacity(node int) float64 {
	switch n := &f.sys.Nodes[node]; n.Kind {
	case model.Pool:
		return f.sys.Carries(n, func(int) model.Condition { return model.Up })
	case model.Standby:
		return f.sys.ActiveCapacity(n, nil)
	}
	return f.graph.CapacityOf(node)
}

func (f *offerFlow) addLimit(node int, in offer, capacity float64) {
	if capacity > 0 && in.streams != nil {
		f.limits = append(f.limits, offeredCapacity{offer: in, node: node, capacity: capacity})
	}
}
