package dsl

import (
	"context"
	"fmt"
	"math/big"
	"slices"

	"nines/dsl/syntax"
	"nines/model"
	"nines/model/dist"
)

// service builds the node of a service: the series of its own instances, its
// own failures and what it needs.
func (b *builder) service(sym *symbol, s *syntax.Service) model.Node {
	n := model.NewNode(model.Service)
	n.Title = s.Title.Value()
	once := map[string]syntax.Clause{} // clauses that a service has only once
	var streams []*syntax.Deploys
	var pools []int // of its instances
	for _, c := range s.Clauses {
		word, help := "", "Keep only one of them."
		switch c := c.(type) {
		case *syntax.Runs:
			node, pool := b.runs(sym, c)
			if n.Children = append(n.Children, node); pool != model.None {
				pools = append(pools, pool)
			}
			continue
		case *syntax.NoDeploys:
			word, help = "deploys", "Keep either `deploys` or `no deploys`."
		case *syntax.Deploys:
			if _, no := once["deploys"].(*syntax.NoDeploys); !no {
				streams = append(streams, c)
				continue
			}
			word, help = "deploys", "Keep either `deploys` or `no deploys`."
		case *syntax.UpAt:
			word = "up at"
		case *syntax.Demand:
			word = "demand"
		case *syntax.Open:
			word = "hours"
		case *syntax.Capacity:
			word = "capacity"
		default:
			continue
		}
		if first := once[word]; first != nil || word == "deploys" && streams != nil {
			if first == nil {
				first = streams[0]
			}
			b.report("E055", c.Extent(), "Service `%s` has more than one `%s` setting.", s.Name.Text, word).
				related(b.pos(first.Extent()), "the first one is here").
				help("%s", help)
			continue
		}
		once[word] = c
	}
	self := subject{serviceKind, s.Name.Text, s.Name.Span, s.Span}
	if part := b.behaviour(self, s.Clauses); len(part.Modes) > 0 || part.Static != nil {
		part.Name, part.Title, part.Template, part.Kind = sym.full, n.Title, sym.full, model.ServiceItself
		part.Owner, part.Pos = sym.node, b.pos(s.Name.Span)
		if parts := b.addParts(part, 1, s.Name); parts.count > 0 {
			sym.members = append(sym.members, parts.first)
			n.Children = append(n.Children, b.leaf(parts.first, s.Name))
		}
	}
	for _, c := range s.Clauses {
		switch c := c.(type) {
		case *syntax.Needs:
			for _, need := range b.groupNeeds(c.Items) {
				if node := b.need(sym, need); need.Optional != nil {
					n.Uses = append(n.Uses, node)
				} else {
					n.Children = append(n.Children, node)
				}
			}
		case *syntax.Uses:
			for _, need := range b.groupNeeds(c.Items) {
				n.Uses = append(n.Uses, b.need(sym, need))
			}
		case *syntax.Calls:
			n.Children = append(n.Children, b.call(sym, c))
		}
	}
	if streams != nil {
		n.Deploys = b.deploys(sym, sym.node, streams[0])
		for _, d := range streams[1:] {
			if d.Bad != nil {
				n.Children = append(n.Children, b.stream(sym, d))
			}
		}
		for _, d := range streams {
			n.Children = append(n.Children, b.deployDrops(sym, pools, d)...)
		}
	} else if file := sym.space.file(); once["deploys"] == nil && file.deploys != nil {
		restore := b.within(file)
		n.Deploys = b.deploys(sym, sym.node, file.deploys)
		n.Children = append(n.Children, b.deployDrops(sym, pools, file.deploys)...)
		restore()
	}
	if up, ok := once["up at"].(*syntax.UpAt); ok {
		n.UpAt = b.upAt(up.Share)
	} else {
		n.UpAt = b.defaultUpAt(sym.node)
	}
	if d, ok := once["demand"].(*syntax.Demand); ok {
		b.serviceDemand(sym.node, d)
	}
	if open, ok := once["hours"].(*syntax.Open); ok {
		b.hours[sym.node] = hoursOf(open.Hours)
	}
	b.readErrors(sym)
	b.answersIn(sym)
	if rate := b.capacity(self, s.Clauses); rate > 0 {
		b.traffic.capacity[sym.node] = rate
	}
	return n
}

// runs builds what a service runs itself, and gives the pool in it. What is no component is needed, and has none.
func (b *builder) runs(sym *symbol, r *syntax.Runs) (node, pool int) {
	m, pool := r.Members, model.None
	if b.isNeed(m) {
		if m.K == nil {
			need := *m
			need.Word, m = "any", &need
		}
		if m.List == nil && !b.copied[r.Members] && b.isOne(m.Part) {
			node = b.one(m.Part)
		} else {
			node = b.add(b.expression(m), r)
		}
	} else {
		pool = b.add(b.pool(sym, m, r.Retry), r)
		node = b.applyCapacityShare(pool, m)
	}
	if r.Switch != nil || r.Detect != nil {
		return b.failoverNeed(node, m, r.Detect, r.Switch, r.Hits), pool
	}
	return node, pool
}

// isNeed reports whether something else than components is among what a service runs.
func (b *builder) isNeed(m *syntax.Members) bool {
	if m.List != nil {
		return slices.ContainsFunc(m.List, func(x syntax.Expr) bool {
			switch x := unparen(x).(type) {
			case *syntax.Ref:
				return b.isNeed(&syntax.Members{Part: x})
			case *syntax.Members:
				return x.K != nil || x.Word != "" || b.isNeed(x)
			}
			return true
		})
	}
	sym, rest := b.here.declaration(m.Part.Path)
	return sym != nil && len(rest) == 1 && sym.node != model.None
}

// upAt returns the share of right answers from which something counts as up.
func (b *builder) upAt(share syntax.Quantity) float64 {
	p := b.probability(share, "`up at`")
	if p == (model.Prob{Q: 1}) {
		b.report("E034", share.Extent(),
			"`up at` must be above 0%%. Otherwise the service would count as up even when every request fails.").
			help("Give the share of requests that must succeed, such as `up at 95%%`, or remove `up at`.")
	}
	return p.P
}

// groupNeeds returns the needs of a clause. If "k of a" names a single thing, the following items up to the next option
// join its list.
func (b *builder) groupNeeds(items []*syntax.Need) []*syntax.Need {
	var list []*syntax.Need
	for i := 0; i < len(items); i++ {
		need := items[i]
		m, counted := need.X.(*syntax.Members)
		if !counted || m.Part == nil || m.K == nil && m.Word == "" || b.copied[m] || i+1 == len(items) || need.Said() || !b.isOne(m.Part) {
			list = append(list, need)
			continue
		}
		all := &syntax.Members{Span: m.Span, Word: m.Word, K: m.K, List: []syntax.Expr{m.Part}, Form: syntax.Bare}
		joined := *need
		for i+1 < len(items) && !joined.Said() {
			next := items[i+1]
			if other, ok := next.X.(*syntax.Members); ok && (other.K != nil || other.Word != "") {
				break
			}
			all.List = append(all.List, next.X)
			at := joined.Span
			joined = *next
			joined.Span.Pos, all.EndPos = at.Pos, next.X.Extent().EndPos
			i++
		}
		joined.X = all
		list = append(list, &joined)
	}
	return list
}

// isOne reports whether a reference names one thing with no members to count.
func (b *builder) isOne(ref *syntax.Ref) bool {
	sym, rest := b.here.declaration(ref.Path)
	if sym == nil || len(rest) != 1 {
		return false
	}
	for s := sym.space; s.of != nil && s != b.here; s = s.around {
		if s.of.array && len(ref.Path) > 1 && ref.Path[0].Index == nil {
			return false // one in each of an array
		}
	}
	return (!sym.array || rest[0].Index != nil) && groupMembers(sym.decl) == nil
}

// need builds one thing that a service needs or uses, behind a cache where it says so.
func (b *builder) need(sym *symbol, need *syntax.Need) int {
	node := b.child(need.X)
	switched := need.Switch != nil || need.Detect != nil
	if switched {
		node = b.failoverNeed(node, need.X, need.Detect, need.Switch, need.Hits)
	}
	if need.Via != nil && need.Tolerates != nil {
		b.report("E093", need.Tolerates.Extent(), "One dependency cannot have both `via` and `tolerates`.").
			help("Move the dependency with `via` into its own service, then write `needs SERVICE tolerates %s`.",
				syntax.Written(need.Tolerates))
	} else if node = b.tolerated(node, need.Tolerates); need.Hits != nil && !switched && !b.refuseLength(need) {
		node = b.partialNeed(node, need.Hits)
	}
	if via := need.Via; via != nil {
		switch cache := b.find(via.Text, via.Span, cacheKind); {
		case cache == nil:
		case cache.kind != cacheKind:
			b.report("E022", via.Span, "`%s` is a %s, but `via` takes a cache.", via.Text, cache.kind).
				related(b.declared(cache)).
				help("Declare a `cache` with its hit rate, and name that after `via`.")
		default:
			node = b.add(model.NewNode(model.Cached, cache.node, node), need)
			b.cached[node] = cachedNeed{need, cache}
		}
	}
	e := edge{sym.node, node}
	b.traffic.needs[e] = append(b.traffic.needs[e], b.demand(need.Demand))
	return node
}

// partialNeed builds a dependency that only a share of the requests has.
func (b *builder) partialNeed(node int, hits syntax.Quantity) int {
	share := b.probability(hits, "`hits`")
	if share.Q == 0 {
		return node
	}
	n := model.NewNode(model.Mix, node, b.add(model.NewNode(model.Series), hits))
	n.Shares = []model.Prob{share, share.Not()}
	mix := b.add(n, hits)
	b.traffic.whole[mix] = true
	return mix
}

// failoverNeed builds a dependency on several active members that share the requests. The requests of a failed member are
// lost until it is detected and switched over, or recovers. Each member is modelled as a standby with a perfect spare;
// the original node still decides whether enough members are left.
func (b *builder) failoverNeed(node int, x syntax.Expr, detect, change syntax.Time, hits syntax.Quantity) int {
	if node == model.None || b.sys.Nodes[node].Kind != model.AtLeast && b.sys.Nodes[node].Kind != model.Pool {
		b.report("E056", x.Extent(),
			"There is nothing to fail over to: a failover or detection time needs a group of redundant members.").
			help("List the alternatives, such as `needs 1 of (a, b) failover 2m`.")
		return model.None
	}
	mistakes, late := b.errorCount, 0.0
	for _, t := range []syntax.Time{detect, change} {
		if law := b.time(t, "`switch`", zeroAllowed); law != nil {
			late += law.Mean()
		}
	}
	members := b.sys.Nodes[node].Children
	one := quantity{value: big.NewRat(1, int64(max(len(members), 1)))}
	share, _ := one.probability()
	if hits != nil {
		share = b.probability(hits, "`hits`")
	} else if b.errorCount == mistakes {
		b.report("N301", x.Extent(),
			"When one of the %d members of `%s` fails, %.3g%% of requests fail for up to %s, "+
				"until the failover is done. This assumes that the members share the traffic equally.",
			len(members), b.sourceOf(x), 100*share.P, secondsText(late)).
			help("If a failure affects a different share of requests, add it after the failover time, " +
				"such as `hits 50%%`.")
	}
	if b.errorCount > mistakes || late == 0 {
		return node
	}
	sure := b.add(model.NewNode(model.Series), x)
	all := []int{node}
	mix := model.NewNode(model.Mix)
	for _, member := range members {
		if b.sys.Nodes[member].Kind == model.Leaf {
			member = b.add(model.NewNode(model.Series, member), x)
			b.watched[member] = true
		}
		home := model.NewNode(model.Standby, member, sure)
		home.Waiting = &model.Waiting{Returns: true, Rate: 1, Detect: dist.Fixed{Time: late}, Switch: dist.Fixed{}, Succeeds: model.Prob{P: 1}}
		home.Name = model.RoutingPrefix + b.sys.NameOf(member)
		mix.Children, mix.Shares = append(mix.Children, b.add(home, x)), append(mix.Shares, share)
	}
	if rest := 1 - share.P*float64(len(members)); hits != nil && rest > 1e-9 {
		mix.Children, mix.Shares = append(mix.Children, sure), append(mix.Shares, model.Prob{P: rest, Q: 1 - rest})
	} else if hits != nil && rest < -1e-9 { // more than all of them: each hurts by itself
		for i, home := range mix.Children {
			n := model.NewNode(model.Mix, home, sure)
			n.Shares = []model.Prob{mix.Shares[i], mix.Shares[i].Not()}
			all = append(all, b.add(n, x))
		}
		return b.add(model.NewNode(model.Series, all...), x)
	}
	return b.add(model.NewNode(model.Series, append(all, b.add(mix, x))...), x)
}

// answersIn records the response time of a component or service.
func (b *builder) answersIn(sym *symbol) {
	c := atMostOne[*syntax.AnswersIn](b, sym, "answers in")
	if c == nil {
		return
	}
	if law := b.time(c.Law, "The latency (`answers in`)", nonZero); law != nil {
		if b.sys.Answers == nil {
			b.sys.Answers = map[string]dist.Law{}
		}
		b.sys.Answers[sym.full] = law
	}
}

// timedCall is a call with a time-out.
type timedCall struct {
	node int
	*syntax.Calls
}

// readTimeouts works out for each time-out the share of the answers that come
// after it, once for each of equal ones.
func (b *builder) readTimeouts(ctx context.Context) {
	known := map[string]model.Prob{}
	for _, c := range b.timed {
		if ctx != nil && ctx.Err() != nil {
			return
		}
		n := &b.sys.Nodes[c.node]
		laws := b.sys.RoundTrip(c.node)
		if len(laws) == 0 {
			b.report("E091", c.Timeout.Extent(),
				"The `timeout` cannot be evaluated: the latency of `%s` is unknown.", b.sys.NameOf(n.Children[0])).
				help("Add its latency, such as `answers in lognormal(median 80ms, p99 400ms)`, " +
					"or give the network a `delay`.")
			continue
		}
		key := fmt.Sprint(n.Call.Timeout)
		for _, l := range laws {
			if e, ok := l.(dist.Empirical); ok {
				key += fmt.Sprintf(" %p", e.Samples)
			} else {
				key += fmt.Sprintf(" %#v", l)
			}
		}
		late, ok := known[key]
		if !ok {
			var err error
			if late.Q, late.P, err = dist.SumAt(laws, n.Call.Timeout); err != nil {
				b.report("E091", c.Timeout.Extent(),
					"The share of requests that time out cannot be calculated: %s.", err).
					help("Use a simpler distribution for the latency and the network delay, such as `lognormal`.")
				continue
			}
			known[key] = late
		}
		n.Call.Late = late
	}
}

// call builds a `calls` dependency, whose messages can be lost or late.
func (b *builder) call(sym *symbol, c *syntax.Calls) int {
	mistakes := b.errorCount
	n := model.NewNode(model.Called, b.tolerated(b.child(c.X), c.Tolerates))
	n.Call = &model.Call{Network: model.None}
	if c.Timeout != nil {
		n.Call.Timeout = b.positive(c.Timeout, "`timeout`", duration)
	}
	if c.Retry != nil {
		n.Call.Retry = b.whole(c.Retry, "`retry`", 0, maxParts)
	}
	rate := b.demand(c.Demand)
	if c.Over != nil {
		if _, net := b.network(c.Over); net != nil {
			n.Call.Network = net.index
		}
	}
	if b.errorCount > mistakes {
		return model.None
	}
	node := b.add(n, c)
	if c.Timeout != nil {
		b.timed = append(b.timed, timedCall{node, c})
	} else if c.Over == nil {
		b.bareCalls = append(b.bareCalls, node)
	}
	e := edge{sym.node, node}
	b.traffic.needs[e] = append(b.traffic.needs[e], rate)
	return node
}

// atMostOne returns the first clause of the type T of a component or service, nil for none, and reports any further one.
func atMostOne[T syntax.Clause](b *builder, sym *symbol, keyword string) (first T) {
	for i, c := range syntax.OfType[T](sym.clauses()) {
		if i == 0 {
			first = c
			continue
		}
		b.report("E055", c.Extent(), "The %s `%s` has more than one `%s` setting.", sym.kind, sym.name.Text, keyword).
			related(b.pos(first.Extent()), "the first one is here").
			help("Keep only one of them.")
	}
	return first
}
