package lower

import (
	"math"
	"slices"

	"nines/model"
)

// A pool with `eject for` sends a trial request to a failed member after each ejection time. Package detection counts
// the failed trials as part of the fault, which needs its length. That is unknown if the repair waits for something, so
// the pool then loses a share of its requests for as long as the member is down.

// waitsForRepair reports whether a repair of p can wait for working hours, a crew or a start dependency, or never happen.
func waitsForRepair(p *model.Part, crewed bool) bool {
	return slices.ContainsFunc(p.DeclaredModes(), func(m model.Mode) bool {
		waits := m.Repair == nil || m.Shift != nil || crewed && m.NeedsRepairer() || p.StartNeeds != nil && m.Kind != model.FailHang
		return waits && isEjectedFor(m)
	})
}

// isEjectedFor reports whether a failure in mode m fails the trial requests of a pool.
func isEjectedFor(m model.Mode) bool {
	return m.Kind != model.FailByzantine && !IsStartFailure(m) && !m.IsMaintenance()
}

// withTrialsApart returns the settings h, which may be nil, for a part. If its repair can wait, they leave the failed
// trials to CountTrials.
func (l *Graph) withTrialsApart(h *model.Health, part int, crewed bool) *model.Health {
	if h == nil || h.Gap == 0 || !waitsForRepair(&l.sys.Parts[part], crewed) {
		return h
	}
	l.trialsApart[part] = true
	apart := *h
	apart.TrialsApart = true
	return &apart
}

// CountTrials adds the failed trials of withTrialsApart to each pool that does not retry them. Each attempt of a caller
// has its own copy of the pool by now, so that retry helps too.
func (l *Graph) CountTrials() {
	if len(l.trialsApart) == 0 {
		return
	}
	for pool, n := range slices.Clone(l.sys.Nodes) {
		if n.Kind != model.Pool || n.Health == nil || n.Health.Gap == 0 || n.Retry > 0 || len(n.Children) == n.K {
			continue
		}
		trials := l.addTrials(&n)
		if trials == model.None {
			continue
		}
		moved := l.add(n, n.Pos)
		series := model.NewNode(model.Series, moved, trials)
		series.Name = n.Name
		series.Pos = n.Pos
		series.View = &model.View{Of: moved}
		l.sys.Nodes[pool] = series
	}
}

// addTrials adds a node that fails the trial requests of pool, or returns model.None if no trials are apart. A request is
// meant for only one member, so replicas can share the call that decides whether it is a trial.
func (l *Graph) addTrials(pool *model.Node) int {
	type kind struct {
		name  string
		share float64
	}
	calls := map[kind]int{}
	mix := model.NewNode(model.Mix)
	members := l.memberComponents(pool)
	for _, member := range members {
		losses := model.NewNode(model.Series)
		for _, part := range l.sys.WithEnclosing(member) {
			p := &l.sys.Parts[part]
			if !l.trialsApart[part] || pool.Reconnects > 0 && !p.CanHang() {
				continue
			}
			k := kind{name: model.Unindexed(p.Name), share: trialShare(pool.Health, p)}
			if _, exists := calls[k]; !exists {
				namesake := model.NewNode(model.Series)
				namesake.Name = model.Name{Role: "trial requests", Declared: k.name}.String()
				trial := model.NewNode(model.Called, l.add(namesake, pool.Pos))
				trial.Call = &model.Call{Network: model.None, Errors: model.ProbOf(k.share)}
				calls[k] = l.add(trial, pool.Pos)
			}
			losses.Children = append(losses.Children, l.addTrialLoss(calls[k], part))
		}
		mix.Children = append(mix.Children, l.add(losses, pool.Pos))
	}
	if len(calls) == 0 {
		return model.None
	}
	mix.Shares = slices.Repeat([]model.Prob{oneIn(len(members))}, len(members))
	return l.add(mix, pool.Pos)
}

// addTrialLoss adds a node that fails with the call trial while a part is down by a failure of its own.
func (l *Graph) addTrialLoss(trial, part int) int {
	pos := l.sys.Nodes[trial].Pos
	leafOf := func(part int) int {
		leaf := model.NewNode(model.Leaf)
		leaf.Part = part
		return l.add(leaf, pos)
	}
	escapes := []int{leafOf(part), trial}
	p := &l.sys.Parts[part]
	for _, other := range append([]int{p.Place}, p.Causes...) {
		if other != model.None {
			escapes = append(escapes, l.add(model.NewNode(model.Not, leafOf(other)), pos))
		}
	}
	return l.add(KOfN(1, escapes), pos)
}

// trialShare returns the share of its usual requests that a member of a pool with the settings h fails as trials, on
// average while p is down. It is down until the first trial that succeeds.
func trialShare(h *model.Health, p *model.Part) float64 {
	cost := min(h.Gap, h.Eject)
	var trials, seconds float64 // per second
	for _, m := range p.DeclaredModes() {
		if !isEjectedFor(m) {
			continue
		}
		period := h.Eject
		if m.Kind.Hidden() {
			period += h.Timeout
		}
		if m.Repair == nil {
			return cost / period
		}
		failed := 1 / math.Expm1(period/(meanOf(m.Detect)+meanElapsed(m))) // the whole periods in an exponential fault
		trials += failed / m.Every.Mean()
		seconds += (h.Gap + (failed+1)*period) / m.Every.Mean()
	}
	return cost * trials / seconds
}

// meanElapsed estimates the mean seconds of a repair in mode m, including the time outside its working hours.
func meanElapsed(m model.Mode) float64 {
	if m.Shift == nil {
		return m.Repair.Mean()
	}
	const starts = 7 * 24
	total := 0.0
	for i := range starts {
		at := (float64(i) + 0.5) * model.Week / starts
		total += m.Shift.End(at, m.Repair.Mean()) - at
	}
	return total / starts
}
