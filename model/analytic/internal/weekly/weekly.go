// Package weekly computes the long-run measures of a target with a weekly cycle: it has opening hours or varying traffic, or its parts are
// repaired only in certain hours.
//
// At any given time of the week the parts are independent, even if their repairs wait for the same morning. So the figures are integrals over the
// week. An outage counts if it begins within the target's hours, or if it is under way at an opening and was not at the previous closing.
// METHODS.md in this folder says where the method applies and what its errors are.
package weekly

import (
	"context"
	"math"
	"slices"

	"nines/model"
	"nines/model/analytic/internal/budget"
	"nines/model/analytic/internal/lists"
	"nines/model/analytic/internal/longrun"
	"nines/model/analytic/internal/memo"
	"nines/model/analytic/internal/outside"
	"nines/model/analytic/internal/result"
	"nines/model/analytic/internal/structure"
	"nines/model/analytic/internal/value"
	"nines/model/analytic/renewal"
	"nines/model/bdd"
	"nines/model/dist"
)

// A week accumulates the measures of a target over one week.
type week struct {
	ctx             context.Context
	sys             *model.System
	limits          structure.Limits
	target          model.Target
	hourBoundaries  []float64                              // the times at which hours begin or end, from 0 to the end of the week
	parts           map[*model.State]*partRepairedInShifts // keyed by the automaton's first state, so that copies of a part share one entry
	fastestRate     float64                                // upper bound on the rate at which any of parts leaves a state
	subsystemByLoad []*outside.Subsystem                   // the target under each of the different loads

	longrun.Sums
	requestWeight, openTime float64       // the totals that Sums is divided by: traffic-weighted time, and open time
	rateError               float64       // estimated error of the number of outages per week
	outagesUnknown          bool          // the outages are not known
	tally                   *budget.Tally // nil: no budget is wanted
}

// Solve returns the long-run report on t, with a down time budget if wantsBudget is set. sys must have no tolerance for short outages. If the
// method does not apply to t, the error is a refusal, see structure.Refusef.
func Solve(ctx context.Context, sys *model.System, t model.Target, wantsBudget bool, limits structure.Limits) (*result.Report, error) {
	sys = sys.WithoutMaintenances(func(m *model.Maintenance) bool { return endsOutsideHours(sys, m, t) })
	if sys.Announced(t) {
		return nil, structure.Refusef("%s depends on the dates of scheduled maintenance", t.Name)
	}
	w := &week{ctx: ctx, sys: sys, limits: limits, target: t, hourBoundaries: append(sys.Changes(), model.Week), parts: map[*model.State]*partRepairedInShifts{}}
	if wantsBudget {
		w.tally = budget.NewTally(sys, t)
	}
	if err := w.findParts(); err != nil {
		return nil, err
	}
	if err := w.integrate(); err != nil {
		return nil, err
	}
	return w.report(), nil
}

// endsOutsideHours reports whether the planned work m always begins and ends outside the hours of t, and so cannot affect t. Work that waits for
// other parts to be up may run late, so it gives false.
func endsOutsideHours(sys *model.System, m *model.Maintenance, t model.Target) bool {
	if m.Inspects || t.Hours == nil || math.Mod(m.Every, model.Week) != 0 && math.Mod(model.Week, m.Every) != 0 {
		return false
	}
	longest := 0.0 // all rounds one after the other
	for i := range sys.Maintenances {
		if other := &sys.Maintenances[i]; !other.Inspects {
			if !other.Anyway && len(other.Takes) > 1 {
				return false
			}
			longest += sys.Parts[other.Slots[0]].Modes[0].Repair.SurvivalQuantile(0) * float64(len(other.Takes))
		}
	}
	for node := range sys.Nodes {
		if sys.Timed(node) && slices.ContainsFunc(sys.Around(node), func(p int) bool { return slices.Contains(m.Slots, p) }) {
			return false // another member is active afterwards
		}
	}
	for at := m.First; at < m.First+model.Week; at += m.Every {
		if !(longest < model.Week) || t.Hours.Until(at+longest) > t.Hours.Until(at) {
			return false
		}
	}
	return true
}

// findParts fills w.parts with the parts that are repaired only in certain hours, each with its state distribution at the start of a week. It
// refuses such a part if any of its times is not exponential.
func (w *week) findParts() error {
	for _, part := range w.sys.Relevant([]model.Target{w.target}) {
		p := &w.sys.Parts[part]
		if !p.Weekly() || w.partOf(part) != nil {
			continue
		}
		for _, s := range p.Automaton.States {
			if len(s.Clocks) == 0 || slices.ContainsFunc(s.Laws(), func(l dist.Law) bool { return !dist.Memoryless(l) }) {
				return structure.Refusef("%s is repaired only during certain hours, and some of its times are not exponentially distributed", p.Name)
			}
			w.fastestRate = max(w.fastestRate, lists.Max(s.Laws(), func(l dist.Law) float64 { return float64(len(s.Clocks)) / l.Mean() }))
		}
		w.parts[&p.Automaton.States[0]] = &partRepairedInShifts{Automaton: &p.Automaton}
		if err := w.partOf(part).startWeek(w.ctx, w.hourBoundaries); err != nil {
			return err
		}
	}
	return nil
}

// partOf returns the entry of w.parts for part. It returns nil for a part that behaves the same at all times, and for model.None.
func (w *week) partOf(part int) *partRepairedInShifts {
	if part == model.None {
		return nil
	}
	return w.parts[&w.sys.Parts[part].Automaton.States[0]]
}

// integrate accumulates the measures over the week. It makes two passes; the first only finds the state in which the previous week ends.
func (w *week) integrate() error {
	night := 0.0 // how long the target has been closed; 0 within its hours
	for round := range 2 {
		for k, from := range w.hourBoundaries[:len(w.hourBoundaries)-1] {
			length, open := w.hourBoundaries[k+1]-from, w.target.Hours.Open(from)
			if open && round == 1 {
				s, err := w.underLoads(w.sys.LoadsAt(from))
				if err != nil {
					return err
				}
				if night > 0 {
					w.addOpening(s, from, night)
				}
				if w.addSpan(s, from, length); s.Err() != nil {
					return s.Err()
				}
			}
			for _, p := range w.parts {
				if night == 0 {
					p.sinceClosing = p.distribution
				}
				if p.distribution = p.advance(p.distribution, from, length, false); !open {
					p.sinceClosing = p.advance(p.sinceClosing, from, length, true)
				}
			}
			if night += length; open {
				night = 0
			}
		}
	}
	return nil
}

// underLoads returns the target's subsystem under the loads of sys, which must differ from w.sys only in its loads. Results are cached by load.
func (w *week) underLoads(sys *model.System) (s *outside.Subsystem, err error) {
	timeless := structure.Timeless(sys)
	if i := slices.IndexFunc(w.subsystemByLoad, func(other *outside.Subsystem) bool { return sameLoads(timeless, other.Sys, w.target) }); i >= 0 {
		return w.subsystemByLoad[i], nil
	}
	s = new(outside.Subsystem)
	if s.Structure, s.Top, err = structure.BuildExact(w.ctx, timeless, w.target, w.limits, true); err != nil {
		return nil, err
	}
	for _, b := range s.Blocks {
		if i := slices.IndexFunc(b.Parts(), func(part int) bool { return sys.Parts[part].Weekly() }); i >= 0 && b.Group != nil {
			return nil, structure.Refusef("%s is repaired only during certain hours, and other components wait for its repair", sys.Parts[b.Parts()[i]].Name)
		}
	}
	w.subsystemByLoad = append(w.subsystemByLoad, s)
	w.outagesUnknown = w.outagesUnknown || len(w.subsystemByLoad) > 1 || slices.ContainsFunc(s.Blocks, (*structure.Block).IsStatic)
	return s, nil
}

func sameLoads(a, b *model.System, t model.Target) bool {
	return !slices.ContainsFunc(structure.Below(a, t.Node, nil), func(node int) bool {
		return !slices.EqualFunc(a.Nodes[node].Loads, b.Nodes[node].Loads, func(x, y model.Load) bool { return x.Demand == y.Demand })
	})
}

// scenario returns the processes of the blocks of s at time t of the week. distribution gives the state probabilities of each part that is
// repaired in shifts.
func (w *week) scenario(s *outside.Subsystem, t float64, distribution func(*partRepairedInShifts) []float64) *longrun.Scenario {
	now := &longrun.Scenario{Processes: map[*structure.Block]renewal.Process{}}
	processOf := memo.Func(func(p *partRepairedInShifts) renewal.Process { return p.process(t, distribution(p)) })
	for _, b := range s.Blocks {
		if p := w.partOf(b.Part); p != nil {
			now.Processes[b] = b.Lump(processOf(p))
		}
	}
	return now
}

// addSpan adds to the sums the interval of the given length that starts at from. No opening or repair hours may begin or end inside it.
func (w *week) addSpan(s *outside.Subsystem, from, length float64) {
	schedule := renewal.Schedule{Times: []float64{length}, Weights: []float64{1}}
	if len(w.parts) > 0 {
		schedule = renewal.NewSchedule(length, w.fastestRate, renewal.SmoothRatio, nil)
	}
	divider := budget.NewDivider(s.Structure)
	for k, t := range schedule.Times {
		now, time := w.scenario(s, from, func(p *partRepairedInShifts) []float64 { return p.advance(p.distribution, from, t, false) }), schedule.Weights[k]*length
		now.Weight = time * w.target.Weight(from)
		weights, exits := s.Under(now.Process)
		w.Add(s.M, s.Top, bdd.True, weights, exits, now.Weight, time)
		if w.requestWeight, w.openTime = w.requestWeight+now.Weight, w.openTime+time; w.tally != nil && !w.tally.Incomplete {
			divider.Divide([]budget.Share{{Of: s.Top, Down: weights.Prob(s.Top.Right).Q, Tally: w.tally}}, now)
		}
	}
}

// addOpening counts the outages that began while the target was closed and still last when it opens at time at. night is how long it was closed.
func (w *week) addOpening(s *outside.Subsystem, at, night float64) {
	if w.outagesUnknown = w.outagesUnknown || !s.Recovers(); w.outagesUnknown {
		return
	}
	now, old := w.scenario(s, at, func(p *partRepairedInShifts) []float64 { return p.distribution }), w.scenario(s, at, func(p *partRepairedInShifts) []float64 { return p.sinceClosing })
	for _, b := range s.Blocks {
		if w.partOf(b.Part) == nil {
			course, err := s.Recovering(b, []float64{night})
			if w.outagesUnknown = err != nil; w.outagesUnknown {
				return
			}
			old.Processes[b] = course[0]
		}
	}
	all, older := s.Given(now.Process), s.Given(old.Process)
	begun := all.Any.Share - older.Any.Share
	w.Outages, w.Complete = w.Outages+begun, w.Complete+all.Complete.Share-older.Complete.Share
	for _, b := range s.Top.Deciding { // an outage that would have ended in the night can go on because of another failure
		w.rateError += 2 * structure.Failed(now.Pi(b)) * begun
	}
}

func (w *week) report() *result.Report {
	r, up := result.New(w.target), value.Certainly(w.Up.P/w.openTime, w.Up.Q/w.openTime)
	r.AddShares(value.Certainly(w.Right.P/w.requestWeight, w.Right.Q/w.requestWeight), up, value.Exactly(w.Wrong/w.requestWeight))
	r.Add(model.Degraded, value.Exactly(w.Degraded/w.openTime), r.Basis)
	if !w.outagesUnknown {
		rate := func(x float64) value.Interval {
			return value.Bracket(max(0, x-w.rateError)/w.openTime, x/w.openTime, (x+w.rateError)/w.openTime)
		}
		r.Basis = value.Basis{Note: outside.Prolonged, Estimated: true}
		r.AddOutages(rate(w.Outages), rate(w.Complete), up)
		for i := range r.Values {
			if v, open := &r.Values[i], w.target.Hours.Share(); v.Measure.Unit() == "1/y" { // only a part of a year is within the hours
				v.Value, v.Low, v.High = open*v.Value, open*v.Low, open*v.High
			}
		}
	}
	if r.Conclude(); w.tally != nil {
		w.tally.Report(r, r.Down*w.target.Year())
	}
	return r
}
