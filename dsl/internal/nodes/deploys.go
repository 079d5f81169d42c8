package nodes

import (
	"cmp"
	"maps"
	"slices"

	"nines/dsl/internal/diag"
	"nines/dsl/internal/eval"
	"nines/dsl/internal/lower"
	"nines/dsl/internal/symbols"
	"nines/dsl/internal/units"
	"nines/dsl/syntax"
	"nines/model"
	"nines/model/dist"
)

// addDeploys adds the bad deploys in d to b.Sys.Deploys for the given service node, and returns their index. sym is
// the service to name in messages. It returns model.None if d describes no bad deploys, or after an error such as a
// negative rate or too many bad deploys at once. It warns if the bad deploys can never cause downtime.
func (b *Builder) addDeploys(sym *symbols.Symbol, node int, d *syntax.Deploys) int {
	if d.Bad == nil || d.Detect == nil || d.Rollback == nil {
		return model.None // only `drops` or `downtime`, or an incomplete clause that the parser has reported
	}
	errorsBefore := b.ErrorCount()
	deployRate := b.EvalAs(d.Rate, "`deploys`", units.RateDim)
	bad := b.EvalProbability(d.Bad, "`bad`") // the share of deploys that are bad
	hits := model.Prob{P: 1}                 // the share of requests that a bad deploy fails
	detect, _ := b.parts.ReadDetection(d.Detect)
	rollback := b.EvalTime(d.Rollback, "`rollback`", eval.ZeroAllowed)
	if d.Hits != nil {
		hits = b.EvalProbability(d.Hits, "`hits`")
	}
	if b.ErrorCount() > errorsBefore {
		return model.None
	}
	if deployRate.Value.Sign() < 0 {
		b.Report("E034", d.Rate.Extent(), "The rate of `deploys` cannot be negative, but it is %s.", deployRate).
			Help("Write how often you deploy, such as `deploys 5/w`.")
		return model.None
	}
	perSecond := b.ToFloat(deployRate, d.Rate) * b.deployFactor(d)
	if bad.P == 0 || hits.P == 0 || perSecond == 0 {
		b.Report("W115", d.Span,
			"Bad deploys of `%s` never cause downtime: the deploy rate, `bad` or `hits` is zero.", sym.Name.Text).
			Help("Use a value above zero, or remove `deploys`.")
	}
	stream := model.Deploys{
		Service:  node,
		Rate:     perSecond * bad.P,
		Detect:   detect,
		Rollback: rollback,
		Hits:     hits,
		Title:    deploysTitle(sym, d),
		Pos:      b.Pos(d.Span),
	}
	// A bad deploy is live from its start until it has been rolled back.
	if live := stream.MeanLive(); live > model.MostLive {
		b.Report("E048", d.Span,
			"On average, %.4g bad deploys of `%s` would be live at the same time. The limit is %d.",
			live, sym.Name.Text, model.MostLive).
			Help("Lower the deploy rate, or shorten `detect` and `rollback`.")
		return model.None
	}
	b.Sys.Deploys = append(b.Sys.Deploys, stream)
	return len(b.Sys.Deploys) - 1
}

// deployFactor returns the factor for the rate of d in this reading of the model.
func (b *Builder) deployFactor(d *syntax.Deploys) float64 {
	return cmp.Or(b.Timing.DeployFactors[b.Pos(d.Span)], 1)
}

// hasFactor reports whether a rate is multiplied by a plain number, as in `5/w * 3.36`. It has then been adjusted for the
// service hours, if need be. A param, as in `2/w * teams`, may mean something else.
func (b *Builder) hasFactor(rate syntax.Quantity) (found bool) {
	syntax.Replace(rate, func(n syntax.Node) syntax.Node {
		if product, ok := n.(*syntax.Binary); ok && product.Op == "*" {
			found = found || b.isPlainNumber(product.X) || b.isPlainNumber(product.Y)
		}
		return n
	})
	return found
}

// isPlainNumber reports whether q has neither a name nor a unit.
func (b *Builder) isPlainNumber(q syntax.Quantity) bool {
	hasName := false
	syntax.Replace(q, func(n syntax.Node) syntax.Node {
		_, isName := n.(*syntax.Name)
		hasName = hasName || isName
		return n
	})
	return !hasName && b.Eval(q).Dim == units.NumberDim
}

// deploysTitle returns what reports call the deploys d of a service: its title, with the label of d if there is one.
func deploysTitle(sym *symbols.Symbol, d *syntax.Deploys) string {
	if d.Label == nil {
		return sym.Title()
	}
	return cmp.Or(sym.Title(), sym.FullName) + model.ModeSeparator + d.Label.String()
}

// addRollout adds the nodes for the `drops` and the `downtime` of d, and returns them. bad is the result of addDeploys.
func (b *Builder) addRollout(sym *symbols.Symbol, balanced []*balancedReplicas, d *syntax.Deploys, bad int) []int {
	if !b.hasFactor(d.Rate) {
		b.UntimedDeploys[sym.Node] = append(b.UntimedDeploys[sym.Node], b.Pos(d.Span))
	}
	nodes, dropped := b.deployDrops(sym, balanced, d)
	nodes = append(nodes, b.deployDowntime(sym, d, dropped)...)
	rollout := lower.Rollout{Bad: model.None, Pos: b.Pos(d.Span)}
	if bad != model.None && b.Sys.Deploys[bad].MeanLive()*b.Sys.Deploys[bad].Hits.P > 0 {
		rollout.Bad = bad
	}
	for _, node := range nodes {
		stream := b.Sys.Nodes[node].Deploys
		b.Sys.Deploys[stream].Title = deploysTitle(sym, d)
		rollout.Routine = append(rollout.Routine, stream)
	}
	if len(nodes) > 1 || len(nodes) == 1 && rollout.Bad != model.None {
		b.Graph.Rollouts = append(b.Graph.Rollouts, rollout)
	}
	return nodes
}

// addDeployService adds a service node whose only failures are the bad deploys in d, and returns it. A node can hold
// only one `deploys` clause. So each further clause of a service gets such a node, as a dependency of the service.
func (b *Builder) addDeployService(sym *symbols.Symbol, d *syntax.Deploys) int {
	node := b.AddNode(model.NewNode(model.Service), d)
	index := b.addDeploys(sym, node, d)
	n := &b.Sys.Nodes[node]
	n.Deploys = index
	n.Name = sym.FullName
	if d.Label != nil {
		n.Name = model.Name{Declared: sym.FullName, Label: d.Label.Text}.String()
	}
	return node
}

// addDroppingService adds a service node that drops a share of its requests from time to time, and returns it. The
// node has no dependencies. rate is the number of such events per second, and duration is the length of each in
// seconds. It reports an error if the events last longer than the mean time between them.
func (b *Builder) addDroppingService(name string, rate, duration float64, share model.Prob, at syntax.Quantity) int {
	node := b.AddNode(model.NewNode(model.Service), at)
	// Model each event as a bad deploy that is detected after exactly that duration and rolled back at once.
	d := model.Deploys{
		Service:  node,
		Rate:     rate,
		Detect:   dist.Fixed{Time: duration},
		Rollback: dist.Fixed{},
		Hits:     share,
		Pos:      b.Pos(at.Extent()),
	}
	if d.MeanLive() > 1 { // the mean number of events in progress
		b.Report("E034", at.Extent(),
			"`drops %s` is too long: the next deploy or maintenance would start before the service has recovered.",
			syntax.Written(at)).
			Help("Write the time for which each one drops requests, such as `drops 5s`.")
	}
	b.Sys.Nodes[node].Name = model.Name{Declared: name, Drops: true}.String()
	b.Sys.Nodes[node].Deploys = len(b.Sys.Deploys)
	b.Sys.Deploys = append(b.Sys.Deploys, d)
	return node
}

// addDrops is addDroppingService for the stopping members of a load balancer that has the given retries. It returns
// model.None if they cost no request.
func (b *Builder) addDrops(name string, d lower.PoolDrop, retry int, rate, duration float64, at syntax.Quantity) int {
	share := lower.DroppedShare(len(b.Sys.Nodes[d.Pool].Children), d.Stopping, retry)
	if !b.HasErrors() && b.Graph.RetriesLosses(d.Pool) {
		share = model.Prob{P: 1} // package lower spares most of them
	}
	if share.P == 0 {
		return model.None
	}
	node := b.addDroppingService(name, rate, duration, share, at)
	if b.Sys.Nodes[d.Pool].Kind == model.Pool {
		b.Graph.PoolDrops[node] = d
	}
	return node
}

// deployDrops adds nodes for the `drops` option of a `deploys` clause, and returns them. The option says how long a
// restarting instance still gets requests and fails them.
//
// A deploy restarts the members behind each load balancer one at a time. If the service has no load balancer, a deploy
// drops all its requests. With `downtime`, they all stop together. There are then no nodes, and dropped is the further
// downtime in seconds that loses as many requests.
func (b *Builder) deployDrops(
	sym *symbols.Symbol, balanced []*balancedReplicas, d *syntax.Deploys,
) (nodes []int, dropped float64) {
	if d.Drops == nil {
		return nil, 0
	}
	deployRate := b.EvalPositive(d.Rate, "`deploys`", units.RateDim) * b.deployFactor(d)
	time := b.EvalPositive(d.Drops, "`drops`", units.DurationDim)
	if deployRate == 0 || time == 0 {
		return nil, 0
	}
	if len(balanced) == 0 {
		if d.Downtime != nil {
			return nil, time
		}
		return []int{b.addDroppingService(sym.FullName, deployRate, time, model.Prob{P: 1}, d.Drops)}, 0
	}
	for _, replicas := range balanced {
		size := len(b.Sys.Nodes[replicas.group].Children)
		if size == 0 {
			continue
		}
		b.Graph.DroppingPools[replicas.group] = true
		if retry := replicas.clause.Retry; retry != nil {
			b.UsedIf(true, retry, diag.Reason{})
		}
		restarts := float64(size) * time // each deploy restarts every member once
		if d.Downtime != nil {
			dropped += restarts * lower.DroppedShare(size, 1, replicas.retry).P
			continue
		}
		drop := lower.PoolDrop{Pool: replicas.group, Stopping: 1}
		if node := b.addDrops(sym.FullName, drop, replicas.retry, deployRate, restarts, d.Drops); node != model.None {
			nodes = append(nodes, node)
		}
	}
	return nodes, dropped
}

// deployDowntime returns a new node for the `downtime` option of a `deploys` clause. Every deploy takes the whole
// service sym down for that time plus dropped seconds. It returns nil if the clause has no such option, or after an
// error, such as a downtime that is longer than the time between deploys.
func (b *Builder) deployDowntime(sym *symbols.Symbol, d *syntax.Deploys, dropped float64) []int {
	if d.Downtime == nil {
		return nil
	}
	deployRate := b.EvalPositive(d.Rate, "`deploys`", units.RateDim) * b.deployFactor(d)
	time := b.EvalPositive(d.Downtime, "`downtime`", units.DurationDim)
	if deployRate == 0 || time == 0 {
		return nil
	}
	if deployRate*(time+dropped) > 1 {
		b.Report("E034", d.Downtime.Extent(),
			"`downtime %s` is too long: the next deploy would start before the service has recovered.",
			diag.SecondsText(time)).
			Help("Write the downtime of one deploy, such as `downtime 20s`.")
		return nil
	}
	node := b.addDroppingService(sym.FullName, deployRate, time+dropped, model.Prob{P: 1}, d.Downtime)
	b.Graph.DeployDowntimes[node] = true
	return []int{node}
}

// AddMaintenanceDrops applies the `drops` option of a maintenance. Each pool with members in the maintenance drops some
// requests whenever a batch of them is taken out. It reports an error if there is no such pool, or if the maintenance
// is `announced`. It adds nothing if the model has errors.
func (b *Builder) AddMaintenanceDrops(m *model.Maintenance, s *syntax.Maintenance) {
	time := b.EvalPositive(s.Drops, "`drops`", units.DurationDim)
	if m.Announced {
		b.Report("E094", s.Drops.Extent(),
			"`drops` cannot be combined with `announced`: dropped requests always count as downtime.").
			Help("Remove either `drops` or `announced`.")
	}
	if b.HasErrors() {
		return
	}
	found := false // some pool has members in the maintenance
	for pool := range b.Sys.Nodes {
		n := b.Sys.Nodes[pool]
		if n.Kind != model.Pool {
			continue
		}
		slots := b.slotsOfMembers(&n, m)
		if slots == nil {
			continue
		}
		found = true
		b.Graph.DroppingPools[pool] = true
		batches := map[int][]int{} // by their size: the first work part of each; only the last one can be smaller
		for batch := range slices.Chunk(slots, m.Together) {
			batches[len(batch)] = append(batches[len(batch)], batch[0])
		}
		for _, size := range slices.Sorted(maps.Keys(batches)) {
			if len(n.Children)-size < n.K { // the pool is down during the work anyway
				continue
			}
			rate := float64(len(batches[size])) / m.Every
			drop := lower.PoolDrop{Pool: pool, Stopping: size}
			if node := b.addDrops(m.Name, drop, n.Retry+n.Reconnects, rate, time, s.Drops); node != model.None {
				b.Sys.Deploys[b.Sys.Nodes[node].Deploys].During = &model.Turns{Slots: batches[size]}
				b.attachDrops(pool, node, s.Drops)
			}
		}
	}
	if !found {
		b.Report("E094", s.Drops.Extent(),
			"`drops` does not apply: this maintenance does not take out individual instances of a service or "+
				"pool.").
			Help("Write it in a `rolling` maintenance of a service that runs components, or remove `drops`.")
	}
}

// slotsOfMembers returns the work parts with which m takes out members of pool, in the order of their turns.
func (b *Builder) slotsOfMembers(pool *model.Node, m *model.Maintenance) (slots []int) {
	for i, part := range m.Takes {
		if slices.ContainsFunc(pool.Children, func(leaf int) bool { return b.Sys.Nodes[leaf].Part == part }) {
			slots = append(slots, m.Slots[i])
		}
	}
	return slots
}

// attachDrops makes every node that depends on pool depend on the node drops too. A service with a hard dependency on
// the pool gets drops as one more hard dependency. Everywhere else, a new series of both nodes replaces the pool.
func (b *Builder) attachDrops(pool, drops int, at syntax.Node) {
	poolWithDrops := b.AddNode(model.NewNode(model.Series, pool, drops), at)
	for user := range b.Sys.Nodes[:poolWithDrops] { // every node but the new one
		u := &b.Sys.Nodes[user]
		if i := slices.Index(u.Children, pool); i >= 0 {
			if u.Kind == model.Service {
				u.Children = append(u.Children, drops)
			} else {
				u.Children[i] = poolWithDrops
			}
		}
		if i := slices.Index(u.Uses, pool); i >= 0 { // its soft dependencies
			u.Uses[i] = poolWithDrops
		}
	}
}
