package recovery

import (
	"math"
	"reflect"
	"slices"

	"nines/cmd/internal/words/lists"
	"nines/model"
	"nines/model/logic"
)

// This file tells when the faults of a part occur, and when they count as outages of a target.

// serviceWindows returns the share of the service hours of t in which an outage can begin and exceed t.Over before they
// end. It also returns how often a window that is long enough opens, per second of service.
func serviceWindows(t model.Target) (share, openings float64) {
	if t.Hours == nil || t.Hours.Share() == 1 {
		return 1, 0
	}
	spans := slices.Clone(t.Hours.Spans)
	if last := &spans[len(spans)-1]; spans[0].From == 0 && last.To == model.Week {
		last.To += spans[0].To
		spans = spans[1:]
	}
	open := t.Hours.Until(model.Week)
	for _, s := range spans {
		if room := s.To - s.From - t.Over; room > 0 {
			share += room / open
			openings += 1 / open
		}
	}
	return share, openings
}

// servicePauses returns the times without service that can pass before an outage has lasted for t.Over service hours.
func servicePauses(t model.Target) (pauses []float64) {
	if t.Hours == nil || t.Over == 0 {
		return nil
	}
	for _, s := range t.Hours.Spans {
		for _, start := range []float64{s.From + 1, s.To - 1} {
			if pause := math.Round(t.Hours.After(start, t.Over) - start - t.Over); pause > 0 {
				pauses = append(pauses, pause)
			}
		}
	}
	return lists.Unique(pauses)
}

// A loadLevel is a system with constant loads, and the share of the service hours that have these loads.
type loadLevel struct {
	sys   *model.System
	share float64
}

// loadLevels returns the different loads during the service hours of t.
func loadLevels(sys *model.System, t model.Target) (levels []loadLevel) {
	times := append(sys.Changes(), model.Week)
	for k, from := range times[:len(times)-1] {
		if !t.Hours.Open(from) {
			continue
		}
		loaded := sys.LoadsAt(from)
		i := slices.IndexFunc(levels, func(l loadLevel) bool { return reflect.DeepEqual(l.sys.Nodes, loaded.Nodes) })
		if i < 0 {
			i = len(levels)
			levels = append(levels, loadLevel{sys: loaded})
		}
		levels[i].share += (times[k+1] - from) / t.Hours.Until(model.Week)
	}
	return levels
}

// busyShare returns the time that a part is failed per second that it is up, but at most 1 for a failure without a repair.
// It also returns its failures per second that it is up.
func busyShare(sys *model.System, part int) (busy, rate float64) {
	p := &sys.Parts[part]
	if p.Static != nil {
		return p.Static.Q, 0
	}
	for _, m := range p.Modes {
		if m.Every == nil || m.Starts != nil {
			continue
		}
		every := sys.ShortestTimeToFailure(part, m.Every)
		rate += 1 / every
		if m.Repair == nil {
			busy++
			continue
		}
		for _, s := range stepsOf(m) {
			busy += s.Lasts.Mean() / every
		}
		if m.Resync != nil {
			busy += m.Resync.Mean() / every
		}
	}
	return busy, rate
}

// upShare returns the share of time in which a part and its failure domains are up, in the steady state.
func upShare(sys *model.System, part int) float64 {
	isPermanent := func(m model.Mode) bool { return m.Every != nil && m.Starts == nil && m.Repair == nil }
	up := 1.0
	for _, i := range lists.Unique(sys.WithSurroundings(part)) {
		p := &sys.Parts[i]
		switch {
		case p.Static != nil:
			up *= p.Static.P
		case slices.ContainsFunc(p.Modes, isPermanent):
			return 0
		case sys.RenewalInterval(i) == 0: // a renewed part may be up nearly always
			busy, _ := busyShare(sys, i)
			up /= 1 + busy
		}
	}
	return up
}

// mostStruck returns the largest number of parts that a shock to part can take down.
func mostStruck(sys *model.System, part int) (most int) {
	for _, s := range sys.Shocks {
		if slices.Contains(s.Parts, part) {
			most = max(most, len(s.Parts))
		}
	}
	return most
}

// faultLimits returns, by part, the lengths beyond which its faults count for t. There is one for each combination of
// `tolerates` and `recovers in` on the way to it.
func faultLimits(sys *model.System, t model.Target) map[int][]float64 {
	limits := map[int][]float64{}
	visited := map[int][]float64{} // by node
	var visit func(node int, limit float64)
	visit = func(node int, limit float64) {
		if slices.Contains(visited[node], limit) {
			return
		}
		visited[node] = append(visited[node], limit)
		n := &sys.Nodes[node]
		for _, child := range n.Children {
			visit(child, max(0, limit-n.Recovers)+n.Tolerates)
		}
		if n.Kind != model.Leaf {
			return
		}
		for _, part := range sys.WithSurroundings(n.Part) {
			if !slices.Contains(limits[part], limit) {
				limits[part] = append(limits[part], limit)
			}
		}
	}
	visit(t.Node, t.Over)
	return limits
}

// faultEffects tells what the failure of some parts does to a target, once any failover is complete.
type faultEffects struct {
	settled *model.Structure
	target  model.Target
	healthy *logic.Evaluation
	members []int // the children of the standbys and electing quorums
}

func newFaultEffects(sys *model.System, t model.Target) *faultEffects {
	f := &faultEffects{settled: model.NewStructure(logic.Settled(sys)), target: t}
	f.healthy = f.evaluate(faultStep{})
	for node := range sys.Nodes {
		if sys.Timed(node) {
			f.members = append(f.members, sys.Nodes[node].Children...)
		}
	}
	return f
}

func (f *faultEffects) evaluate(s faultStep, parts ...int) *logic.Evaluation {
	sys := f.settled.System
	state := logic.Snapshot{
		Conditions: make([]model.Condition, len(sys.Parts)),
		Splits:     make([]model.Split, len(sys.Parts)),
		Live:       make([]int, len(sys.Deploys)),
	}
	for _, part := range parts {
		state.Conditions[part] = s.Condition
		state.Splits[part] = s.Split
	}
	return logic.Evaluate(f.settled, state)
}

// stops returns a function that reports whether the target is down while all the parts are in a step of a fault.
func (f *faultEffects) stops(parts ...int) func(faultStep) bool {
	return func(s faultStep) bool {
		up, err := f.evaluate(s, parts...).Up(f.target)
		return err == nil && !up
	}
}

// startsFailover reports whether a member of a standby or quorum fails requests while part is in the condition c.
func (f *faultEffects) startsFailover(part int, c model.Condition) bool {
	if f.members == nil {
		return false
	}
	failed := f.evaluate(faultStep{Condition: c}, part)
	return slices.ContainsFunc(f.members, func(member int) bool {
		now, _ := failed.Shares(member)
		usual, _ := f.healthy.Shares(member)
		return now.OK < usual.OK-model.UpTolerance
	})
}
