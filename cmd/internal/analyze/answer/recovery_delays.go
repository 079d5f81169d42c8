package answer

import (
	"cmp"
	"math"
	"slices"

	"nines/model"
)

// The steps into which a health check divides a fault have only the right means, so the engines miscount the outages
// that exceed a limit. This file corrects their rate for the faults that come alone, and estimates the remaining error.

// A delayError is the rate of outages per year that the engines lack for a target. It may be negative.
type delayError struct {
	rate   float64
	doubts []delayDoubt
}

// A delayDoubt is an error of unknown sign. It is at most a rate per year, and at most a share of the outages that
// involve its fault.
type delayDoubt struct{ rate, share float64 }

// delayErrorOf returns the error in the outages of t.
func delayErrorOf(sys *model.System, t model.Target) (total delayError) {
	if !slices.ContainsFunc(sys.Parts, func(p model.Part) bool { return isChecked(&p) }) {
		return total
	}
	sys = sys.ObservedBy(t)
	relevant := sys.Relevant([]model.Target{t})
	busy, rate := 0.0, 0.0 // of all parts
	for _, part := range relevant {
		b, r := busyShare(&sys.Parts[part])
		busy += b
		rate += r
	}
	effects := newFaultEffects(sys, t)
	limits := faultLimits(sys, t)
	loadVaries := sys.LoadsAt(0) != sys
	known := faultLengths{}
	for _, part := range relevant {
		p := &sys.Parts[part]
		if !isChecked(p) {
			continue
		}
		ownBusy, ownRate := busyShare(p)
		perYear := t.Year() / (1 + ownBusy) // a part fails only while it is up
		isStruck := slices.ContainsFunc(sys.Shocks, func(s model.Shock) bool { return slices.Contains(s.Parts, part) })
		isUnsure := loadVaries || isStruck || len(limits[part]) > 1
		for _, limit := range limits[part] {
			written, translated := known.ratesOver(sys, part, limit, effects.stops(part))
			lacking := perYear * (written - translated)
			if isUnsure { // anything from none to all of it applies
				lacking /= 2
				total.doubts = append(total.doubts, delayDoubt{rate: math.Abs(lacking), share: math.Inf(1)})
			}
			total.rate += lacking
			if limit == 0 {
				continue
			}

			overlap := busy - ownBusy + limit*(rate-ownRate) // the chance that a fault does not come alone
			if t.Hours != nil {
				const edgesPerWeek = 14 // the hours usually begin and end once a day
				overlap += edgesPerWeek * limit / (t.Hours.Share() * model.Week)
			}
			// Together with another failure or a failover, the undetected time or the whole fault may be the outage.
			for _, c := range []model.Condition{model.Lost, model.Down} {
				chance := min(1, overlap)
				if isUnsure && c == model.Lost || effects.startsFailover(part, c) {
					chance = 1
				}
				isOutage := func(s faultStep) bool { return c == model.Down || s.isUndetected() }
				written, translated := known.ratesOver(sys, part, limit, isOutage)
				// An overlap also depends on the faults that are a little longer.
				writtenLater, translatedLater := known.ratesOver(sys, part, limit+checkInterval(p)/2, isOutage)
				if gap := max(math.Abs(written-translated), math.Abs(writtenLater-translatedLater)); gap > 0 {
					total.doubts = append(total.doubts, delayDoubt{rate: chance * perYear * gap, share: gap / translated})
				}
			}
		}
	}
	return total
}

// doubt returns the sum of e.doubts for a rate of counted outages. Each outage is taken to involve at most two faults.
func (e delayError) doubt(counted float64) (rate float64) {
	faults := 2 * counted
	for _, d := range slices.SortedStableFunc(slices.Values(e.doubts), func(a, b delayDoubt) int {
		return cmp.Compare(b.share, a.share)
	}) {
		if !math.IsInf(d.share, 1) {
			involved := min(faults, d.rate/d.share)
			faults -= involved
			d.rate = involved * d.share
		}
		rate += d.rate
	}
	return rate
}

// corrected returns the rate of outages v without the error e. all is the rate of the outages of any length.
func (e delayError) corrected(v model.Value, all float64) model.Value {
	const (
		precision = 1e-6  // of the integrals; it is beyond the printed digits
		rounding  = 1e-12 // as a share of all outages
	)
	before := v.Bounds()
	doubt := e.doubt(before.High)
	if math.Abs(e.rate)+doubt <= rounding*all {
		return v
	}
	v.Value += e.rate
	if noise := precision * math.Abs(e.rate); v.Value <= noise {
		v.Value = 0
	} else if math.Abs(all-v.Value) <= noise {
		v.Value = all
	}
	if v.Method == model.Exact {
		if doubt <= max(rounding*all, precision*min(v.Value, math.Abs(all-v.Value))) {
			return v
		}
		v.Method = model.Approximate
		v.Bounded = true
		v.Note = "the delays of health checks are approximated where failures overlap"
	}
	if v.Bounded {
		v.Low = min(v.Value, max(0, before.Low+e.rate-doubt))
		v.High = max(v.Value, before.High+e.rate+doubt)
	}
	return v
}

// busyShare returns the time that p is failed per second that it is up, but at most 1 for a failure without a repair.
// It also returns its failures per second that it is up.
func busyShare(p *model.Part) (busy, rate float64) {
	for _, m := range p.Modes {
		switch {
		case m.Every == nil || m.Starts != nil:
			continue
		case m.Repair == nil:
			busy++
		default:
			for _, s := range stepsOf(m) {
				busy += s.Lasts.Mean() / m.Every.Mean()
			}
		}
		rate += 1 / m.Every.Mean()
	}
	return busy, rate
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

// faultEffects tells what the failure of a single part does to a target, once any failover is complete.
type faultEffects struct {
	settled *model.Structure
	target  model.Target
	healthy *model.Evaluation
	members []int // the children of the standbys and electing quorums
}

func newFaultEffects(sys *model.System, t model.Target) *faultEffects {
	f := &faultEffects{settled: model.NewStructure(sys.Settled()), target: t}
	f.healthy = f.evaluate(0, faultStep{})
	for node := range sys.Nodes {
		if sys.Timed(node) {
			f.members = append(f.members, sys.Nodes[node].Children...)
		}
	}
	return f
}

func (f *faultEffects) evaluate(part int, s faultStep) *model.Evaluation {
	sys := f.settled.System
	state := model.Snapshot{
		Conditions: make([]model.Condition, len(sys.Parts)),
		Splits:     make([]model.Split, len(sys.Parts)),
		Live:       make([]int, len(sys.Deploys)),
	}
	state.Conditions[part] = s.Condition
	state.Splits[part] = s.Split
	return f.settled.Evaluate(state)
}

// stops returns a function that reports whether the target is down in a step of a fault of part.
func (f *faultEffects) stops(part int) func(faultStep) bool {
	return func(s faultStep) bool {
		up, err := f.evaluate(part, s).Up(f.target)
		return err == nil && !up
	}
}

// startsFailover reports whether a member of a standby or quorum fails requests while part is in the condition c.
func (f *faultEffects) startsFailover(part int, c model.Condition) bool {
	if f.members == nil {
		return false
	}
	failed := f.evaluate(part, faultStep{Condition: c})
	return slices.ContainsFunc(f.members, func(member int) bool {
		now, _ := failed.Shares(member)
		usual, _ := f.healthy.Shares(member)
		return now.OK < usual.OK-model.UpTolerance
	})
}
