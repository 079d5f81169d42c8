package dsl

import (
	"cmp"
	"math/big"

	"nines/dsl/syntax"
	"nines/model"
	"nines/model/dist"
)

// groupNeeds regroups the items of a `needs` or `uses` clause that has a list without parentheses. The parser reads
// `2 of a, b, c` as the three items `2 of a`, `b` and `c`. That is right if `a` is an array or a group. If `a` names
// just one thing, groupNeeds merges the items into `2 of (a, b, c)`. The merged list ends after an item with options,
// or before the next `k of`.
func (b *builder) groupNeeds(items []*syntax.Need) []*syntax.Need {
	var list []*syntax.Need
	for len(items) > 0 {
		need, length := items[0], 1
		if len(items) > 1 && b.startsBareList(need) {
			need, length = mergeBareList(items)
		}
		list = append(list, need)
		items = items[length:]
	}
	return list
}

// hasOptions reports whether a dependency has any option, such as `via`, `tolerates` or `to start`.
func hasOptions(need *syntax.Need) bool { return need.Said() }

// startsBareList reports whether need has the form `k of NAME`, where NAME is a single member. The count must then be
// meant for a list that continues in the following items.
func (b *builder) startsBareList(need *syntax.Need) bool {
	m, isMembers := need.X.(*syntax.Members)
	countsName := isMembers && m.Part != nil && hasCount(m) && !b.createsReplicas[m]
	return countsName && !hasOptions(need) && b.namesOneMember(m.Part)
}

// mergeBareList merges the list at the start of items into one item, and also returns how many items that covers. The
// first item must satisfy startsBareList.
func mergeBareList(items []*syntax.Need) (merged *syntax.Need, length int) {
	first := items[0]
	m := first.X.(*syntax.Members)
	group := &syntax.Members{Span: m.Span, Word: m.Word, K: m.K, List: []syntax.Expr{m.Part}, Form: syntax.Bare}
	last := first
	for _, next := range items[1:] {
		if hasOptions(last) || startsWithCount(next.X) {
			break
		}
		group.List = append(group.List, next.X)
		group.EndPos = next.X.Extent().EndPos
		last = next
	}
	whole := *last // the options of the last item apply to the whole group
	whole.Span.Pos = first.Span.Pos
	whole.X = group
	return &whole, len(group.List)
}

// namesOneMember reports whether ref names one thing, as opposed to an array or a group whose members `k of` can count.
// It returns false if ref cannot be resolved, or if it leads through an array of domains without an index.
func (b *builder) namesOneMember(ref *syntax.Ref) bool {
	sym := b.here.lookupExact(ref.Path)
	if sym == nil {
		return false
	}
	// A path such as `region.db` names several databases if region, or a domain inside it, is an array.
	startsWithUnindexedDomain := len(ref.Path) > 1 && ref.Path[0].Index == nil
	if startsWithUnindexedDomain {
		// Walk outward through the domains around sym, up to the current scope.
		for s := sym.space; s.owner != nil && s != b.here; s = s.parent {
			if s.owner.isArray {
				return false
			}
		}
	}
	wholeArray := sym.isArray && !endsWithIndex(ref)
	return !wholeArray && groupMembers(sym.decl) == nil
}

// buildNeed returns the node for one item in a `needs` or `uses` clause of the service sym. It applies the item's
// options, and records the demand on the dependency. It reports an error if `via` does not name a cache, or is combined
// with `tolerates` or `recovers in`.
func (b *builder) buildNeed(sym *symbol, need *syntax.Need) int {
	node := b.buildChild(need.X)
	hasFailover := need.Switch != nil || need.Detect != nil
	if hasFailover {
		node = b.buildFailover(node, need.X, need.Detect, need.Switch, need.Hits)
	}
	if need.Via != nil && need.Tolerates != nil {
		b.report("E093", need.Tolerates.Extent(), "One dependency cannot have both `via` and `tolerates`.").
			help("Move the dependency with `via` into its own service, then write `needs SERVICE tolerates %s`.",
				syntax.Written(need.Tolerates))
	} else if need.Via != nil && need.Recovers != nil {
		b.report("E093", need.Recovers.Extent(), "One dependency cannot have both `via` and `recovers in`.").
			help("Move the dependency with `via` into its own service, then write `needs SERVICE recovers in %s`.",
				syntax.Written(need.Recovers))
	} else {
		node = b.withTolerance(node, need.Tolerates)
		node = b.withRecovery(node, need.Recovers)
		// With a failover, buildFailover has already applied `hits`.
		if need.Hits != nil && !hasFailover && !b.reportIfHitsIsDuration(need) {
			node = b.buildPartialNeed(node, need.Hits)
		}
	}
	if need.Via != nil {
		node = b.buildCachedNeed(node, need)
	}
	b.recordDemand(edge{service: sym.node, callee: node}, need.Demand)
	return node
}

// buildCachedNeed returns a node for a dependency on node through the cache that need names after `via`. If that name
// is not a cache, it reports an error and returns node itself.
func (b *builder) buildCachedNeed(node int, need *syntax.Need) int {
	via := need.Via
	cache := b.find(via.Text, via.Span, cacheKind)
	if cache == nil { // find has reported it
		return node
	}
	if cache.kind != cacheKind {
		b.report("E022", via.Span, "`%s` is a %s, but `via` takes a cache.", via.Text, cache.kind).
			related(b.declaredAt(cache)).
			help("Declare a `cache` with its hit rate, and name that after `via`.")
		return node
	}
	cached := b.addNode(model.NewNode(model.Cached, cache.node, node), need)
	b.cachedNeeds[cached] = cachedNeed{need: need, cache: cache}
	return cached
}

// buildPartialNeed returns a node for a dependency with the option `hits`. With `hits 30%`, 30% of the requests depend
// on node and the rest do not. It returns node itself if hits is 100% or invalid.
func (b *builder) buildPartialNeed(node int, hits syntax.Quantity) int {
	share := b.evalProbability(hits, "`hits`")
	if share.Q == 0 { // Q is the complement of the share
		return node
	}
	n := model.NewNode(model.Mix, node, b.addAlwaysUp(hits)) // the other requests always succeed
	n.Shares = []model.Prob{share, share.Not()}
	mix := b.addNode(n, hits)
	b.traffic.passesFullLoad[mix] = true // the demand on node is not reduced to its share
	return mix
}

// buildFailover returns a node for a dependency with a failover delay, as in `needs 1 of (a, b) failover 2m`. The
// argument node is the group of active members, and x is that group as written.
//
// When a member fails, its requests fail until it recovers, or until detect and then switchTime have passed. One member
// affects the share hits of all requests. If hits is nil, buildFailover assumes equal shares and reports a note.
//
// If node is not a redundant group, buildFailover reports an error and returns model.None. It returns node itself if
// the delay is zero or an option is invalid.
func (b *builder) buildFailover(node int, x syntax.Expr, detect, switchTime syntax.Time, hits syntax.Quantity) int {
	if !b.isRedundantGroup(node) {
		b.reportNothingToFailOverTo(x, cmp.Or(switchTime, detect))
		return model.None
	}
	errorsBefore := b.errorCount
	delay := b.meanFailoverDelay(detect, switchTime)
	members := b.sys.Nodes[node].Children
	equalShare := quantity{value: big.NewRat(1, int64(max(len(members), 1)))}
	share, _ := equalShare.probability()
	if hits != nil {
		share = b.evalProbability(hits, "`hits`")
	} else if b.errorCount == errorsBefore {
		b.report("N301", x.Extent(),
			"When one of the %d members of `%s` fails, %.3g%% of requests fail for up to %s, "+
				"until the failover is done. This assumes that the members share the traffic equally.",
			len(members), b.sourceOf(x), 100*share.P, secondsText(delay)).
			help("If a failure affects a different share of requests, add it after the failover time, " +
				"such as `hits 50%%`.")
	}
	if b.errorCount > errorsBefore || delay == 0 {
		return node
	}

	// The requests for each member take a route. A route is a standby that fails over from the member to a spare that
	// never fails, so it is down only during the delay. The routes are in series with node, which still decides whether
	// enough members are left.
	alwaysUp := b.addAlwaysUp(x)
	var routes []int // by member: the node for its requests
	for _, member := range members {
		routes = append(routes, b.addFailoverRoute(member, alwaysUp, delay, x))
	}
	unaffected := 1 - share.P*float64(len(members)) // the share of requests that no member affects

	// With three members and `hits 50%`, the shares add up to more than 100%, so they must overlap. A request then
	// depends on each route independently, with the probability share.
	if hits != nil && unaffected < -shareTolerance {
		series := []int{node}
		for _, route := range routes {
			n := model.NewNode(model.Mix, route, alwaysUp)
			n.Shares = []model.Prob{share, share.Not()}
			series = append(series, b.addNode(n, x))
		}
		return b.addNode(model.NewNode(model.Series, series...), x)
	}

	// Otherwise each request takes one route, or none.
	mix := model.NewNode(model.Mix)
	for _, route := range routes {
		mix.Children = append(mix.Children, route)
		mix.Shares = append(mix.Shares, share)
	}
	if hits != nil && unaffected > shareTolerance {
		mix.Children = append(mix.Children, alwaysUp)
		mix.Shares = append(mix.Shares, model.Prob{P: unaffected, Q: 1 - unaffected})
	}
	return b.addNode(model.NewNode(model.Series, node, b.addNode(mix, x)), x)
}

// isRedundantGroup reports whether node, which may be model.None, is a pool or a k-of-n node.
func (b *builder) isRedundantGroup(node int) bool {
	if node == model.None {
		return false
	}
	kind := b.sys.Nodes[node].Kind
	return kind == model.AtLeast || kind == model.Pool
}

// reportNothingToFailOverTo reports that the dependency x has the given failover delay, but is not a redundant group.
func (b *builder) reportNothingToFailOverTo(x syntax.Expr, delay syntax.Time) {
	d := b.report("E056", x.Extent(),
		"There is nothing to fail over to: a failover or detection time needs a group of redundant members.").
		help("List the alternatives, such as `needs 1 of (a, b) failover 2m`.")
	if fallback, ok := x.(*syntax.Else); ok {
		d.help("A fallback with `else` takes over at once. For a delay, declare `standby pair { %s, %s switch %s }` "+
			"and depend on that.", syntax.Written(fallback.X), syntax.Written(fallback.Y), syntax.Written(delay))
	}
}

// meanFailoverDelay returns the sum of the means of both times, in seconds. A nil or invalid time counts as 0.
func (b *builder) meanFailoverDelay(detect, switchTime syntax.Time) float64 {
	delay := 0.0
	for _, t := range []syntax.Time{detect, switchTime} {
		if law := b.evalTime(t, "`switch`", zeroAllowed); law != nil {
			delay += law.Mean()
		}
	}
	return delay
}

// addFailoverRoute adds a standby node for the requests that go to member, and returns it. The standby fails over to
// spare delay seconds after member fails. The expression x is the group as written.
func (b *builder) addFailoverRoute(member, spare int, delay float64, x syntax.Expr) int {
	// A standby takes control of a component that is its direct child. This standby should only watch the component,
	// so put a series between them.
	if b.sys.Nodes[member].Kind == model.Leaf {
		member = b.addNode(model.NewNode(model.Series, member), x)
		b.healthProbes[member] = true // the wrapper only reports the component's health
	}
	route := model.NewNode(model.Standby, member, spare)
	route.Waiting = instantFailover()
	route.Waiting.Detect = dist.Fixed{Time: delay}
	route.Waiting.Returns = true // it fails back as soon as the member is up again
	route.Name = model.RoutingPrefix + b.sys.NameOf(member)
	return b.addNode(route, x)
}
