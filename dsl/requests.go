package dsl

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"nines/dsl/syntax"
	"nines/model"
	"nines/model/dist"
)

// Requests that fail while nothing is down: errors at random, which are calls that get lost, and those that are sent to an instance
// that is leaving, which are bad deploys of some seconds.

// readErrors notes the share of the answers of a component or service that are errors.
func (b *builder) readErrors(sym *symbol, clauses []syntax.Clause) {
	var first *syntax.Errors
	for _, c := range clauses {
		switch c, ok := c.(*syntax.Errors); {
		case !ok:
		case first != nil:
			b.report("E055", c.Span, "%s `%s` has a second `errors`", sym.kind, sym.name.Text).second(b.pos(first.Span), "the first").help("keep one of them")
		default:
			first = c
			if share := b.probability(c.Share, "errors"); share.P > 0 {
				b.errors[sym.full] = share
			}
		}
	}
}

// errorsOf gives the share of the requests to a part, or to a pool or standby of parts, that get an error after all its retries.
func (b *builder) errorsOf(node int) (share model.Prob) {
	n := &b.sys.Nodes[node]
	if n.Kind == model.Leaf && b.sys.Parts[n.Part].Kind != model.ServiceItself {
		return b.errors[b.sys.Parts[n.Part].Template]
	}
	if !n.Kind.IsGroup() && n.Kind != model.Connected || b.sys.Stacked(node) {
		return share
	}
	share = b.errorsOf(n.Children[0])
	unlike := slices.ContainsFunc(n.Children, func(child int) bool { return b.errorsOf(child) != share })
	cache := slices.ContainsFunc(b.symbols, func(sym *symbol) bool { return sym.kind == cacheKind && sym.node == node })
	if unlike || share.P > 0 && (cache || n.Kind != model.Pool && (n.Kind != model.Standby || n.K > 1)) {
		if waits, made := strings.CutPrefix(n.Name, startOf); made {
			b.reportAt("E094", n.Pos, "`%s` starts when the others have failed, and `errors` are understood there only if all have the same", waits).
				help("say `errors` of a service that needs them")
			return model.Prob{}
		}
		b.reportAt("E094", n.Pos, "`errors` are understood of the members of a pool or standby that all have the same, and not of those of `%s`", b.sys.NameOf(node)).
			help("say `errors` of a service that needs it")
		return model.Prob{}
	}
	if tries := float64(min(n.Retry+1, len(n.Children))); share.P > 0 && tries > 1 {
		return model.ProbOf(math.Pow(share.P, tries))
	}
	return share
}

// either is the probability of one of two independent things; the zero Prob is none.
func either(a, b model.Prob) model.Prob {
	if a.P == 0 || b.P == 0 {
		return cmp.Or(a, b)
	}
	return a.Not().And(b.Not()).Not()
}

// spreadErrors lets all that needs something with errors ask it by a call. One that is there already tries again.
func (b *builder) spreadErrors() {
	if len(b.errors) == 0 {
		return
	}
	count := len(b.sys.Nodes)
	shares, behind := make([]model.Prob, count), map[int]int{} // of the nodes with errors; of a service, itself without them
	for node := range count {
		shares[node] = b.errorsOf(node)
	}
	asked := map[int]int{} // the call that all share who make none of their own
	ask := func(node int, share model.Prob) int {
		if _, made := asked[node]; !made {
			n := model.NewNode(model.Called, node)
			n.Call, n.Pos = &model.Call{Network: model.None, Errors: share}, b.sys.Nodes[node].Pos
			asked[node] = b.addLike(n, node)
		}
		return asked[node]
	}
	for sym := range b.all() {
		if sym.kind != serviceKind {
			continue
		}
		retried := slices.ContainsFunc(b.sys.Nodes, func(n model.Node) bool {
			return n.Kind == model.Called && n.Call.Retry > 0 && n.Children[0] == sym.node
		})
		share := b.errors[sym.full]
		if share.P == 0 && !retried {
			continue
		}
		for _, child := range b.sys.Nodes[sym.node].Children {
			if c := &b.sys.Nodes[child]; c.Kind == model.Pool && c.Name == "" {
				share, shares[child] = either(share, shares[child]), model.Prob{}
			}
		}
		if share.P > 0 {
			inner := b.hollow(sym.node)
			call := ask(inner, share)
			behind[sym.node], shares[sym.node], b.sys.Nodes[sym.node].Children = inner, share, []int{call}
		}
	}
	for node := range b.sys.Nodes {
		n := b.sys.Nodes[node]
		if n.Kind.IsGroup() && !b.sys.Stacked(node) || n.Kind == model.Called && node >= count || b.watched[node] {
			continue
		}
		for _, list := range [][]int{n.Children, n.Uses} {
			for i, child := range list {
				inner, service := behind[child]
				switch {
				case child >= count || shares[child].P == 0:
				case n.Kind == model.Called:
					if n.Call.Errors = shares[child]; service {
						list[i] = inner
					}
				case !service:
					list[i] = ask(child, shares[child])
					b.traffic.move(edge{node, child}, edge{node, list[i]})
				}
			}
		}
	}
	for i := range b.sys.Targets {
		if t := &b.sys.Targets[i]; b.sys.Nodes[t.Node].Kind == model.Standby && shares[t.Node].P > 0 {
			t.Node = ask(t.Node, shares[t.Node])
		}
	}
}

// checkCalls refuses those of which no try can be lost.
func (b *builder) checkCalls() {
	if len(b.errors) > 0 && b.failed() { // nobody has looked for errors
		return
	}
	for _, node := range b.bare {
		if n := &b.sys.Nodes[node]; n.Call.Errors.P == 0 {
			b.reportAt("E056", n.Pos, "`calls` without `over`, the network, or `timeout`").help("write `needs` where nothing gets lost")
		}
	}
}

// addLike appends a node that belongs to another.
func (b *builder) addLike(n model.Node, other int) int {
	b.sys.Nodes, b.spaces = append(b.sys.Nodes, n), append(b.spaces, b.spaces[other])
	return len(b.sys.Nodes) - 1
}

// hollow moves all that a service has into a new node, which it gives.
func (b *builder) hollow(service int) int {
	inner := b.addLike(b.sys.Nodes[service], service)
	n, t := &b.sys.Nodes[service], &b.traffic
	if n.Deploys != model.None {
		b.sys.Deploys[n.Deploys].Service = inner
	}
	for _, child := range slices.Concat(n.Children, n.Uses) {
		t.move(edge{service, child}, edge{inner, child})
	}
	for _, rates := range []map[int]float64{t.demand, t.capacity} {
		if rate, said := rates[service]; said {
			rates[inner] = rate
			delete(rates, service)
		}
	}
	if t.weekly[service] != nil {
		t.weekly[inner] = t.weekly[service]
	}
	n.Children, n.Uses, n.Deploys = nil, nil, model.None
	return inner
}

// dropping is a service that nothing harms but that so often a share of its requests gets no answer for some time.
func (b *builder) dropping(name string, rate, time float64, share model.Prob, at syntax.Node) int {
	node := b.add(model.NewNode(model.Service), at)
	d := model.Deploys{Service: node, Rate: rate, Detect: dist.Fixed{Time: time}, Rollback: dist.Fixed{}, Hits: share, Pos: b.pos(at.Extent())}
	if d.MeanLive() > 1 {
		b.report("E034", at.Extent(), "requests are dropped for %s, which is longer than from one time to the next", secondsText(time))
	}
	b.sys.Nodes[node].Name, b.sys.Nodes[node].Deploys = name+": drops", len(b.sys.Deploys)
	b.sys.Deploys = append(b.sys.Deploys, d)
	return node
}

// dropped is the share of the requests that a pool loses while so many of its members are leaving.
func dropped(pool *model.Node, leaving int) model.Prob {
	any := model.Node{Kind: model.Pool, K: 1, Retry: pool.Retry}
	s := any.Group(model.Tally{Up: len(pool.Children) - leaving, Lost: leaving})
	return model.Prob{P: s.None, Q: s.OK}
}

// deployDrops gives what a service loses as deploys replace one instance after the other, or all of it where it runs none.
func (b *builder) deployDrops(sym *symbol, pools []int, d *syntax.Deploys) (nodes []int) {
	if d.Drops == nil {
		return nil
	}
	often, time := b.positive(d.Rate, "deploys", rate), b.positive(d.Drops, "drops", duration)
	if often == 0 || time == 0 {
		return nil
	}
	for _, pool := range pools {
		if n := b.sys.Nodes[pool]; len(n.Children) > 0 && dropped(&n, 1).P > 0 {
			nodes = append(nodes, b.dropping(sym.full, often*float64(len(n.Children)), time, dropped(&n, 1), d.Drops))
		}
	}
	if len(pools) == 0 {
		nodes = append(nodes, b.dropping(sym.full, often, time, model.Prob{P: 1}, d.Drops))
	}
	return nodes
}

// plannedDrops adds what pools lose as planned work takes out their members.
func (b *builder) plannedDrops(m *model.Maintenance, s *syntax.Maintenance) {
	time, found := b.positive(s.Drops, "drops", duration), false
	if m.Announced {
		b.report("E094", s.Drops.Extent(), "what is dropped counts as downtime, got it in `announced` work").help("leave one of the two out")
	}
	if b.failed() {
		return
	}
	for pool := range b.sys.Nodes {
		n := b.sys.Nodes[pool]
		if n.Kind != model.Pool {
			continue
		}
		taken := len(slices.DeleteFunc(slices.Clone(n.Children), func(leaf int) bool { return !slices.Contains(m.Takes, b.sys.Nodes[leaf].Part) }))
		leaving := min(taken, m.Together)
		if found = found || taken > 0; taken == 0 || len(n.Children)-leaving < n.K || dropped(&n, leaving).P == 0 { // down anyway
			continue
		}
		stream := b.dropping(m.Name, float64(taken)/float64(leaving)/m.Every, time, dropped(&n, leaving), s.Drops)
		both := b.add(model.NewNode(model.Series, pool, stream), s.Drops)
		for user := range both {
			u := &b.sys.Nodes[user]
			if i := slices.Index(u.Children, pool); i >= 0 && u.Kind == model.Service {
				u.Children = append(u.Children, stream)
			} else if i >= 0 {
				u.Children[i] = both
			}
			if i := slices.Index(u.Uses, pool); i >= 0 {
				u.Uses[i] = both
			}
		}
	}
	if !found {
		b.report("E094", s.Drops.Extent(), "requests are dropped by the instances of a service or pool, and none is taken out").
			help("in a service say `rolling`; what is taken out as a whole is down for all of the time")
	}
}
