package montecarlo

import "nines/model"

// value applies the rule of a node to the counts of its children. As long as
// these are not mixed that is mostly all. The shares of things in series are multiplied where they
// depend on different coins; all else goes by what the children answer as functions of the coins.
func (ev *evaluator) value(n int32) value {
	node, s := &ev.g.nodes[n], &ev.nodes[n]
	if node.selects {
		return ev.selected(n)
	}
	if node.timed {
		return ev.shed(n, model.Always(ev.groups[n]))
	}
	switch node.kind {
	case model.Leaf:
		return certain(ev.effective[node.rule.Part].Outcome())
	case model.Series:
		return ev.series(n)
	case model.Service:
		if node.deploys == model.None && !node.loaded {
			return ev.series(n)
		}
		hit := ev.hit(n)
		if hit.None == 0 || ev.tangled(n) {
			return ev.series(n)
		}
		return valueOf(inSeries(ev.series(n).Shares, hit))
	case model.AtLeast:
		return ev.atLeast(n)
	case model.Else:
		return ev.fallback(n)
	case model.Mix:
		return ev.mix(n)
	case model.Cached:
		return ev.cached(n)
	case model.Called:
		return valueOf(inSeries(ev.nodes[node.rule.Children[0]].value.Shares, model.Shares{OK: node.through.P, None: node.through.Q}))
	case model.Tolerant:
		v, spared := ev.nodes[node.rule.Children[0]].value, ev.spared(n)
		return valueOf(model.Shares{OK: v.OK + v.None*spared.P, Wrong: v.Wrong, None: v.None * spared.Q})
	case model.Not:
		v := ev.nodes[node.rule.Children[0]].value
		return valueOf(model.Shares{OK: v.None, Wrong: v.Wrong, None: v.OK})
	}
	if node.unharmed(&s.tally) {
		return certain(model.OK)
	}
	if node.rule.Over != nil {
		s.tally = ev.g.st.System.Tally(node.rule, ev.seen)
	}
	return ev.shed(n, node.rule.Group(s.tally))
}

// unharmed says whether a node is a pool that gives all requests a right answer: the common case,
// without arithmetic.
func (n *node) unharmed(t *model.Tally) bool {
	return n.kind == model.Pool && !n.loaded && t.Lost == 0 && t.Wrong == 0 && t.Up+t.Stale >= n.rule.K
}

// full applies the rule of full to a node whose value is v, with so many full
// children, hard and soft.
func (ev *evaluator) full(n int32, v value, fulls int32) bool {
	node := &ev.g.nodes[n]
	switch node.kind {
	case model.Series, model.Mix, model.Cached, model.Called:
		return int(fulls) == len(node.rule.Children)
	case model.AtLeast:
		return int(fulls) >= node.rule.K
	case model.Else:
		return ev.nodes[node.rule.Children[0]].full
	case model.Service:
		noBadDeploy := node.deploys == model.None || ev.live[node.deploys] == 0
		return int(fulls) == len(node.rule.Children)+len(node.rule.Uses) && noBadDeploy && v.Up(node.rule.UpAt) && !ev.overloaded(n)
	}
	return v.Up(0) && !ev.overloaded(n)
}

// hasCoin says whether a node can leave something to chance by itself.
func hasCoin(n *model.Node) bool {
	switch n.Kind {
	case model.Pool, model.Mix, model.Called, model.Tolerant:
		return true
	case model.Else:
		return n.Covers.P > 0 && n.Covers.Q > 0
	case model.Cached:
		return n.Hit.P > 0 && n.Hit.Q > 0
	case model.Service:
		return n.Deploys != model.None || n.Loads != nil
	}
	return n.Loads != nil
}

// tangled says whether two or more children of a node are mixed and may
// depend on the same coin.
func (ev *evaluator) tangled(n int32) bool {
	return ev.nodes[n].count[mixed] > 1 && !ev.g.nodes[n].apart
}

func (ev *evaluator) series(n int32) value {
	count := &ev.nodes[n].count
	switch {
	case count[model.NoAnswer] > 0:
		return certain(model.NoAnswer)
	case count[mixed] == 0 && count[model.WrongAnswer] > 0:
		return certain(model.WrongAnswer)
	case count[mixed] == 0:
		return certain(model.OK)
	case ev.tangled(n):
		return ev.byCoins(n)
	}
	total := model.Always(model.OK)
	for _, child := range ev.g.nodes[n].rule.Children {
		if v := &ev.nodes[child].value; v.outcome != model.OK {
			total = inSeries(total, v.Shares)
		}
	}
	return valueOf(total)
}

// inSeries: none if any is none, else wrong if any is wrong.
func inSeries(a, b model.Shares) model.Shares {
	return model.Shares{
		OK:    a.OK * b.OK,
		Wrong: a.Wrong*(b.OK+b.Wrong) + a.OK*b.Wrong,
		None:  a.None + (a.OK+a.Wrong)*b.None,
	}
}

func (ev *evaluator) atLeast(n int32) value {
	node, count := &ev.g.nodes[n], &ev.nodes[n].count
	switch {
	case count[model.OK]+count[model.WrongAnswer]+count[mixed] < int32(node.rule.K):
		return certain(model.NoAnswer)
	case count[mixed] == 0 && count[model.WrongAnswer] > 0:
		return certain(model.WrongAnswer)
	case count[mixed] == 0:
		return certain(model.OK)
	}
	return ev.byCoins(n)
}

func (ev *evaluator) fallback(n int32) value {
	if first := &ev.nodes[ev.g.nodes[n].rule.Children[0]].value; first.None == 0 {
		return *first
	}
	return ev.byCoins(n)
}

// cached gives what stands behind a cache that answers nothing.
func (ev *evaluator) cached(n int32) value {
	children := ev.g.nodes[n].rule.Children
	if cache := ev.nodes[children[0]].value.outcome; cache != model.OK && cache != mixed {
		return ev.nodes[children[1]].value
	}
	return ev.byCoins(n)
}

// selected is what all active members of a standby answer.
func (ev *evaluator) selected(n int32) value {
	active := ev.active[n]
	switch {
	case ev.groups[n] == model.WrongAnswer:
		return certain(model.WrongAnswer)
	case len(active) == 0:
		return certain(model.NoAnswer)
	}
	children := ev.g.nodes[n].rule.Children
	if len(active) == 1 {
		return ev.nodes[children[active[0]]].value
	}
	return ev.byCoins(n)
}

func (ev *evaluator) mix(n int32) value {
	children := ev.g.nodes[n].rule.Children
	if first := &ev.nodes[children[0]].value; first.outcome != mixed && int(ev.nodes[n].count[first.outcome]) == len(children) {
		return *first
	}
	return ev.byCoins(n)
}

// hit gives the shares of the requests to a service that its bad deploys and
// its capacity let through and stop.
func (ev *evaluator) hit(n int32) model.Shares {
	if rule := ev.g.nodes[n].rule; rule.Deploys != model.None || rule.Loads != nil {
		return ev.shed(n, ev.deployed(rule)).Shares
	}
	return model.Always(model.OK)
}

// deployed gives the shares that bad deploys let through and stop: with
// Q = 1 - hits and m of them live, Q^m and hits (1 + Q + ... + Q^(m-1)).
func (ev *evaluator) deployed(rule *model.Node) model.Shares {
	s := model.Always(model.OK)
	if rule.Deploys == model.None {
		return s
	}
	hits := ev.g.st.System.Deploys[rule.Deploys].Hits
	for range ev.live[rule.Deploys] {
		s.None += s.OK * hits.P
		s.OK *= hits.Q
	}
	return s
}

// shed is what the capacity of a node leaves of its shares.
func (ev *evaluator) shed(n int32, s model.Shares) value {
	if node := &ev.g.nodes[n]; node.loaded {
		s = s.Shed(ev.g.st.System.Carries(node.rule, ev.seen), ev.g.periods[ev.period].System.Nodes[n].Load(func(cache int) model.Shares { return ev.nodes[cache].value.Shares }))
	}
	return valueOf(s)
}

// overloaded says whether a node sheds requests.
func (ev *evaluator) overloaded(n int32) bool {
	node := &ev.g.nodes[n]
	if !node.loaded {
		return false
	}
	var own model.Shares
	switch {
	case node.timed:
		own = model.Always(ev.groups[n])
	case node.kind == model.Service:
		own = ev.deployed(node.rule)
	default:
		own = node.rule.Group(ev.nodes[n].tally)
	}
	return ev.shed(n, own).Shares != own
}

// seen is the condition of a part as its users see it.
func (ev *evaluator) seen(part int) model.Condition { return ev.effective[part] }
