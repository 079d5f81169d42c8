// Package weekly computes the steady-state measures of a service or system that has a weekly cycle. The cycle comes
// from opening hours, from varying traffic, or from components that are repaired only during certain hours.
//
// At any given time of the week the components are independent, even if their repairs wait for the same morning. So
// Solve cuts the week into spans in which no hours begin or end. It advances the Markov chain of each component through
// the spans (part.go), and integrates the measures over the week.
//
// An outage counts if it begins within the opening hours. An outage that begins while the service is closed counts if
// it lasts until the service opens.
//
// METHODS.md in this folder says where the method applies and what its errors are.
package weekly

import (
	"context"
	"math"
	"slices"

	"nines/model"
	"nines/model/analytic/internal/budget"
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
	hourBoundaries  []float64            // the times at which hours begin or end, from 0 to the end of the week
	fastestRate     float64              // upper bound on the rate at which any of parts leaves a state
	subsystemByLoad []*outside.Subsystem // the decision diagram of the target under each of the different loads
	closedFor       float64              // for how many seconds the target has been closed; 0 within its hours

	// parts holds the parts that are repaired only during certain hours. Replicas have the same states in memory, so
	// using the address of the first state as the key gives them a single entry.
	parts map[*model.State]*partRepairedInShifts

	longrun.Sums                 // the weighted totals of the measures so far
	requestWeight  float64       // the open time weighted by traffic; the denominator for shares of requests
	openTime       float64       // the open time in seconds; the denominator for shares of time and for outage rates
	rateError      float64       // estimated error of the number of outages per week
	outagesUnknown bool          // the number of outages cannot be calculated
	tally          *budget.Tally // nil if the causes of downtime are not wanted
}

// Solve returns the steady-state report on t, with the causes of downtime if wantsBudget is set. sys must have no
// tolerance for short outages. limits bounds the size of the calculation. If the method does not apply to t, the error
// comes from structure.Refusef.
func Solve(ctx context.Context, sys *model.System, t model.Target, wantsBudget bool,
	limits structure.Limits) (*result.Report, error) {
	sys = sys.WithoutMaintenances(func(m *model.Maintenance) bool { return endsOutsideHours(sys, m, t) })
	if dependsOnDates := sys.Announced(t); dependsOnDates {
		return nil, structure.Refusef("%s depends on the dates of scheduled maintenance", t.Name)
	}
	w := &week{
		ctx:            ctx,
		sys:            sys,
		limits:         limits,
		target:         t,
		hourBoundaries: append(sys.Changes(), model.Week),
		parts:          map[*model.State]*partRepairedInShifts{},
	}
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

// endsOutsideHours reports whether the maintenance m always begins and ends outside the opening hours of t, and so
// cannot affect t. It returns false for an inspection, for a schedule that does not fit the week, and for work that
// causes a failover. It also returns false if any maintenance waits for other parts to be up, since that work may run
// late.
func endsOutsideHours(sys *model.System, m *model.Maintenance, t model.Target) bool {
	repeatsWeekly := math.Mod(m.Every, model.Week) == 0 || math.Mod(model.Week, m.Every) == 0
	if m.Inspects || t.Hours == nil || !repeatsWeekly {
		return false
	}
	longest, bounded := longestMaintenance(sys)
	if !bounded {
		return false
	}
	// The model represents the work on each component by an artificial part, called a slot. If a slot is among the
	// parts that can affect a group with failovers, the work can make another member active.
	isSlot := func(part int) bool { return slices.Contains(m.Slots, part) }
	for node := range sys.Nodes {
		canFailOver := sys.Timed(node)
		if canFailOver && slices.ContainsFunc(sys.Around(node), isSlot) {
			return false
		}
	}
	openTimeUntil := t.Hours.Until
	shorterThanWeek := longest < model.Week
	for at := m.First; at < m.First+model.Week; at += m.Every {
		if !shorterThanWeek || openTimeUntil(at+longest) > openTimeUntil(at) { // the work overlaps the opening hours
			return false
		}
	}
	return true
}

// longestMaintenance returns the longest time that all maintenance of sys can take, if the parts are worked on one
// after the other. Inspections do not count. ok is false if some work waits for other parts to be up.
func longestMaintenance(sys *model.System) (longest float64, ok bool) {
	for i := range sys.Maintenances {
		m := &sys.Maintenances[i]
		if m.Inspects {
			continue
		}
		waitsForOthers := !m.Anyway && len(m.Takes) > 1
		if waitsForOthers {
			return 0, false
		}
		// A slot is a part that represents the work, and its repair time is the duration.
		duration := sys.Parts[m.Slots[0]].Modes[0].Repair
		longestPerPart := duration.SurvivalQuantile(0) // the time that is exceeded with probability 0
		longest += longestPerPart * float64(len(m.Takes))
	}
	return longest, true
}

// findParts fills w.parts with the parts that are repaired only during certain hours, each with its state distribution
// at the start of a week. It considers only the parts that affect the target, and also sets w.fastestRate. It returns
// an error if such a part has a time that is not exponential, or a failure that is never repaired.
func (w *week) findParts() error {
	for _, part := range w.sys.Relevant([]model.Target{w.target}) {
		p := &w.sys.Parts[part]
		if !p.Weekly() || w.partOf(part) != nil {
			continue
		}
		for _, s := range p.Automaton.States {
			hasMemory := slices.ContainsFunc(s.Laws(), func(l dist.Law) bool { return !dist.Memoryless(l) })
			// A clock is a transition out of the state. Without one, the failure is never repaired.
			if len(s.Clocks) == 0 || hasMemory {
				return structure.Refusef("%s is repaired only during certain hours, "+
					"and some of its times are not exponentially distributed", p.Name)
			}
			for _, l := range s.Laws() {
				// The number of clocks times the fastest of their rates bounds their total rate.
				w.fastestRate = max(w.fastestRate, float64(len(s.Clocks))/l.Mean())
			}
		}
		w.parts[&p.Automaton.States[0]] = &partRepairedInShifts{Automaton: &p.Automaton}
		if err := w.partOf(part).startWeek(w.ctx, w.hourBoundaries); err != nil {
			return err
		}
	}
	return nil
}

// partOf returns the entry of w.parts for part. It returns nil for a part that behaves the same at all times, and for
// model.None.
func (w *week) partOf(part int) *partRepairedInShifts {
	if part == model.None {
		return nil
	}
	return w.parts[&w.sys.Parts[part].Automaton.States[0]]
}

// A span is a stretch of the week in which no hours begin or end. Its times are in seconds.
type span struct {
	from, length float64
	open         bool // the span lies within the target's opening hours
}

// spans divides the week into spans, in order.
func (w *week) spans() []span {
	var all []span
	for k := range len(w.hourBoundaries) - 1 {
		from, to := w.hourBoundaries[k], w.hourBoundaries[k+1]
		all = append(all, span{from: from, length: to - from, open: w.target.Hours.Open(from)})
	}
	return all
}

// integrate accumulates the measures over the target's opening hours in w.Sums, including the outages that are in
// progress at an opening.
func (w *week) integrate() error {
	spans := w.spans()
	// Pass through the week once, only to find the state in which the previous week ends.
	for _, s := range spans {
		w.advanceThrough(s)
	}
	for _, s := range spans {
		if s.open {
			if err := w.accumulate(s); err != nil {
				return err
			}
		}
		w.advanceThrough(s)
	}
	return nil
}

// accumulate adds the measures of the open span s to the totals in w. If the target opens at the start of s, that
// includes the outages that are then in progress.
func (w *week) accumulate(s span) error {
	subsystem, err := w.underLoads(w.sys.LoadsAt(s.from))
	if err != nil {
		return err
	}
	if w.closedFor > 0 {
		w.addOpening(subsystem, s.from, w.closedFor)
	}
	w.addSpan(subsystem, s.from, s.length)
	return subsystem.Err()
}

// advanceThrough moves w.parts and w.closedFor from the start of s to its end.
func (w *week) advanceThrough(s span) {
	for _, p := range w.parts {
		// p.sinceClosing starts as the state distribution at closing time. While the target is closed, it follows only
		// the recoveries, so that addOpening can tell old outages from new ones.
		if wasOpen := w.closedFor == 0; wasOpen {
			p.sinceClosing = p.distribution
		}
		p.distribution = p.advance(p.distribution, s.from, s.length, withFailures)
		if !s.open {
			p.sinceClosing = p.advance(p.sinceClosing, s.from, s.length, withoutFailures)
		}
	}
	if s.open {
		w.closedFor = 0
	} else {
		w.closedFor += s.length
	}
}

// underLoads returns the target's subsystem under the loads of sys, which must differ from w.sys only in its loads.
// Results are cached by load. It returns an error if the subsystem has no exact structure, or if a part that is
// repaired in shifts interacts with other parts. It sets w.outagesUnknown if it meets a second load, or a part that
// has only a failure probability.
func (w *week) underLoads(sys *model.System) (s *outside.Subsystem, err error) {
	timeless := structure.Timeless(sys)
	for _, known := range w.subsystemByLoad {
		if sameLoads(timeless, known.Sys, w.target) {
			return known, nil
		}
	}
	s = new(outside.Subsystem)
	const findDegraded = true
	s.Structure, s.Top, err = structure.BuildExact(w.ctx, timeless, w.target, w.limits, findDegraded)
	if err != nil {
		return nil, err
	}
	for _, b := range s.Blocks {
		for _, part := range b.Parts() {
			if b.Group != nil && sys.Parts[part].Weekly() {
				return nil, structure.Refusef("%s is repaired only during certain hours, "+
					"and other components wait for its repair", sys.Parts[part].Name)
			}
		}
	}
	w.subsystemByLoad = append(w.subsystemByLoad, s)
	// Outages cannot be counted if the load changes during the week, or if a part has only a failure probability.
	if len(w.subsystemByLoad) > 1 || slices.ContainsFunc(s.Blocks, (*structure.Block).IsStatic) {
		w.outagesUnknown = true
	}
	return s, nil
}

// sameLoads reports whether every node that t depends on has the same demand in a and b, which are two versions of one
// system.
func sameLoads(a, b *model.System, t model.Target) bool {
	sameDemand := func(x, y model.Load) bool { return x.Demand == y.Demand }
	for _, node := range structure.Below(a, t.Node, nil) {
		if !slices.EqualFunc(a.Nodes[node].Loads, b.Nodes[node].Loads, sameDemand) {
			return false
		}
	}
	return true
}

// scenario returns the probabilities and transition frequencies of the blocks of s at time t of the week. Only the
// parts that are repaired in shifts get an entry, and distribution(p) supplies their state probabilities. All other
// blocks keep their steady state.
func (w *week) scenario(s *outside.Subsystem, t float64,
	distribution func(*partRepairedInShifts) []float64) *longrun.Scenario {
	now := &longrun.Scenario{Processes: map[*structure.Block]renewal.Process{}}
	processOf := memo.Func(func(p *partRepairedInShifts) renewal.Process { return p.process(t, distribution(p)) })
	for _, b := range s.Blocks {
		if p := w.partOf(b.Part); p != nil {
			// Lump merges the states of the part into the values of its block.
			now.Processes[b] = b.Lump(processOf(p))
		}
	}
	return now
}

// addSpan integrates the measures of s over the span of the week from time from to from+length, and adds them to the
// totals in w. No opening or repair hours may begin or end inside the span.
func (w *week) addSpan(s *outside.Subsystem, from, length float64) {
	// The integral is a weighted sum over the times of a schedule. If no part is repaired in shifts, nothing changes
	// during the span, and one time is enough.
	schedule := renewal.Schedule{Times: []float64{length}, Weights: []float64{1}}
	if len(w.parts) > 0 {
		schedule = renewal.NewSchedule(length, w.fastestRate, renewal.SmoothRatio, nil)
	}
	// The divider attributes the downtime to its causes.
	divider := budget.NewDivider(s.Structure)
	for k, t := range schedule.Times {
		if w.ctx.Err() != nil {
			return
		}
		now := w.scenario(s, from, func(p *partRepairedInShifts) []float64 {
			return p.advance(p.distribution, from, t, withFailures)
		})
		timeWeight := schedule.Weights[k] * length          // the seconds that time t represents
		requestWeight := timeWeight * w.target.Weight(from) // the same, scaled by the traffic during the span
		now.Weight = requestWeight
		// For any Boolean function, probabilities gives its probability at time t, and exitRates the frequency with
		// which it turns false.
		probabilities, exitRates := s.Under(now.Process)
		const allStates = bdd.True
		w.Sums.Add(s.M, s.Top, allStates, probabilities, exitRates, requestWeight, timeWeight)
		w.requestWeight += requestWeight
		w.openTime += timeWeight
		if w.tally != nil && !w.tally.Incomplete {
			failing := probabilities.Prob(s.Top.Right).Q // the share of requests that fail
			divider.Divide([]budget.Share{{Of: s.Top, Down: failing, Tally: w.tally}}, now)
		}
	}
}

// addOpening adds to w the outages that began while the target was closed and are still in progress when it opens. The
// argument at is the time of the week at which it opens. closedFor is how long it was closed, in seconds. If these
// outages cannot be calculated, it sets w.outagesUnknown.
func (w *week) addOpening(s *outside.Subsystem, at, closedFor float64) {
	if w.outagesUnknown || !s.Recovers() { // Recovers requires, for example, that every part is repaired
		w.outagesUnknown = true
		return
	}
	// Compare the actual state with a state in which nothing has failed since the closing. The difference is the
	// outages that began while the target was closed.
	now := w.scenario(s, at, func(p *partRepairedInShifts) []float64 { return p.distribution })
	noNewFailures := w.scenario(s, at, func(p *partRepairedInShifts) []float64 { return p.sinceClosing })
	for _, b := range s.Blocks {
		// A block that is not repaired in shifts is in its steady state at the closing, and then only recovers.
		if w.partOf(b.Part) == nil {
			course, err := s.Recovering(b, []float64{closedFor})
			if err != nil {
				w.outagesUnknown = true
				return
			}
			noNewFailures.Processes[b] = course[0]
		}
	}
	// Any.Share is the probability that some requests fail, and Complete.Share that all do.
	all := s.Given(now.Process)
	fromBeforeClosing := s.Given(noNewFailures.Process)
	begun := all.Any.Share - fromBeforeClosing.Any.Share
	w.Outages += begun
	w.Complete = w.Complete + all.Complete.Share - fromBeforeClosing.Complete.Share
	// The count is an estimate. An outage from before the closing may have been prolonged by a second failure, and it
	// is then counted as new. So each block that can take the target down adds to the error, in proportion to the
	// probability that the block has failed.
	for _, b := range s.Top.Deciding {
		w.rateError += 2 * structure.Failed(now.Pi(b)) * begun
	}
}

// report converts the totals for one week into the report on the target. Shares of time and of requests count only the
// opening hours. The outage measures are estimates, and are left out if w.outagesUnknown is set. The causes of
// downtime are included if w.tally is not nil.
func (w *week) report() *result.Report {
	r := result.New(w.target)
	// In each sum, P belongs to being up or succeeding, and Q to the opposite.
	up := value.Certainly(w.Up.P/w.openTime, w.Up.Q/w.openTime)
	right := value.Certainly(w.Right.P/w.requestWeight, w.Right.Q/w.requestWeight)
	r.AddShares(right, up, value.Exactly(w.Wrong/w.requestWeight))
	r.Add(model.Degraded, value.Exactly(w.Degraded/w.openTime), r.Basis)
	if !w.outagesUnknown {
		rate := func(x float64) value.Interval {
			return value.Bracket(max(0, x-w.rateError)/w.openTime, x/w.openTime, (x+w.rateError)/w.openTime)
		}
		r.Basis = value.Basis{Note: outside.Prolonged, Estimated: true}
		r.AddOutages(rate(w.Outages), rate(w.Complete), up)
		// The rates are per unit of open time, but the target is open for only a share of each year.
		scaleYearlyValues(r.Values, w.target.Hours.Share())
	}
	r.Conclude()
	if w.tally != nil {
		w.tally.Report(r, r.Down*w.target.Year())
	}
	return r
}

// scaleYearlyValues multiplies each of values that is a number per year by factor, together with its bounds.
func scaleYearlyValues(values []model.Value, factor float64) {
	for i := range values {
		if v := &values[i]; v.Measure.Unit() == "1/y" {
			v.Value *= factor
			v.Low *= factor
			v.High *= factor
		}
	}
}
