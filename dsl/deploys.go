package dsl

import (
	"slices"

	"nines/dsl/syntax"
	"nines/model"
	"nines/model/dist"
)

// deploys makes the stream of bad deploys, None after a mistake.
func (b *builder) deploys(sym *symbol, node int, d *syntax.Deploys) int {
	if d.Bad == nil || d.Detect == nil || d.Rollback == nil {
		return model.None // a matter of form
	}
	mistakes := b.errorCount
	every := b.want(d.Rate, "`deploys`", rate)
	bad, hits := b.probability(d.Bad, "`bad`"), model.Prob{P: 1}
	detect, _ := b.detect(d.Detect)
	rollback := b.time(d.Rollback, "`rollback`", zeroAllowed)
	if d.Hits != nil {
		hits = b.probability(d.Hits, "`hits`")
	}
	if b.errorCount > mistakes {
		return model.None
	}
	if every.value.Sign() < 0 {
		b.report("E034", d.Rate.Extent(), "The rate of `deploys` cannot be negative, but it is %s.", every).
			help("Write how often you deploy, such as `deploys 5/w`.")
		return model.None
	}
	perSecond := b.real(every, d.Rate)
	if bad.P == 0 || hits.P == 0 || perSecond == 0 {
		b.report("W115", d.Span,
			"Bad deploys of `%s` never cause downtime: the deploy rate, `bad` or `hits` is zero.", sym.name.Text).
			help("Use a value above zero, or remove `deploys`.")
	}
	stream := model.Deploys{Service: node, Rate: perSecond * bad.P, Detect: detect, Rollback: rollback, Hits: hits, Pos: b.pos(d.Span)}
	if live := stream.MeanLive(); live > model.MostLive {
		b.report("E048", d.Span,
			"On average, %.4g bad deploys of `%s` would be live at the same time. The limit is %d.",
			live, sym.name.Text, model.MostLive).
			help("Lower the deploy rate, or shorten `detect` and `rollback`.")
		return model.None
	}
	b.sys.Deploys = append(b.sys.Deploys, stream)
	return len(b.sys.Deploys) - 1
}

// stream builds an additional stream of deploys of a service, as a separate service without dependencies.
func (b *builder) stream(sym *symbol, d *syntax.Deploys) int {
	node := b.add(model.NewNode(model.Service), d)
	index := b.deploys(sym, node, d)
	n := &b.sys.Nodes[node]
	if n.Deploys, n.Name = index, sym.full; d.Label != nil {
		n.Name += ": " + d.Label.Text
	}
	return node
}

// droppingService builds a service without dependencies that, at the given rate, drops a share of its requests for the given
// time.
func (b *builder) droppingService(name string, rate, time float64, share model.Prob, at syntax.Node) int {
	node := b.add(model.NewNode(model.Service), at)
	d := model.Deploys{Service: node, Rate: rate, Detect: dist.Fixed{Time: time}, Rollback: dist.Fixed{}, Hits: share, Pos: b.pos(at.Extent())}
	if d.MeanLive() > 1 {
		b.report("E034", at.Extent(),
			"`drops %s` is too long: the next deploy or maintenance would start before the service has recovered.",
			secondsText(time)).
			help("Write the time for which each one drops requests, such as `drops 5s`.")
	}
	b.sys.Nodes[node].Name, b.sys.Nodes[node].Deploys = name+": drops", len(b.sys.Deploys)
	b.sys.Deploys = append(b.sys.Deploys, d)
	return node
}

// droppedShare returns the share of the requests that a pool loses while so many of its members are leaving.
func droppedShare(pool *model.Node, leaving int) model.Prob {
	any := model.Node{Kind: model.Pool, K: 1, Retry: pool.Retry}
	s := any.Group(model.Tally{Up: len(pool.Children) - leaving, Lost: leaving})
	return model.Prob{P: s.None, Q: s.OK}
}

// deployDrops returns the nodes for the requests that deploys drop: instance by instance, or all at once if the service
// runs none.
func (b *builder) deployDrops(sym *symbol, pools []int, d *syntax.Deploys) (nodes []int) {
	if d.Drops == nil {
		return nil
	}
	often, time := b.positive(d.Rate, "`deploys`", rate), b.positive(d.Drops, "`drops`", duration)
	if often == 0 || time == 0 {
		return nil
	}
	for _, pool := range pools {
		if n := b.sys.Nodes[pool]; len(n.Children) > 0 && droppedShare(&n, 1).P > 0 {
			nodes = append(nodes, b.droppingService(sym.full, often*float64(len(n.Children)), time, droppedShare(&n, 1), d.Drops))
		}
	}
	if len(pools) == 0 {
		nodes = append(nodes, b.droppingService(sym.full, often, time, model.Prob{P: 1}, d.Drops))
	}
	return nodes
}

// plannedDrops adds the requests that pools drop when maintenance takes their members out.
func (b *builder) plannedDrops(m *model.Maintenance, s *syntax.Maintenance) {
	time, found := b.positive(s.Drops, "`drops`", duration), false
	if m.Announced {
		b.report("E094", s.Drops.Extent(),
			"`drops` cannot be combined with `announced`: dropped requests always count as downtime.").
			help("Remove either `drops` or `announced`.")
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
		if found = found || taken > 0; taken == 0 || len(n.Children)-leaving < n.K || droppedShare(&n, leaving).P == 0 { // down anyway
			continue
		}
		stream := b.droppingService(m.Name, float64(taken)/float64(leaving)/m.Every, time, droppedShare(&n, leaving), s.Drops)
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
		b.report("E094", s.Drops.Extent(),
			"`drops` does not apply: this maintenance does not take out individual instances of a service or "+
				"pool.").
			help("Add `rolling` to take out one instance at a time, or remove `drops`.")
	}
}
