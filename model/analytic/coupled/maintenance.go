package coupled

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"nines/model/analytic/internal/lists"

	"nines/model"
	"nines/model/dist"
	"nines/model/markov"
)

// Between two events of the calendar, maintained parts form an ordinary Markov chain whose states also record which
// part is out and which is next. At each event the chain jumps ("is shifted") to other states. If planned work has a
// fixed duration and never waits for a repair, its ends are events too.

// A calendarEvent is a time at which rounds of planned work fall due or, if rounds is nil, the planned work in progress
// ends.
type calendarEvent struct {
	at     float64 // s
	rounds []int
}

// Maintain builds the chain of parts with periodic planned work or inspections. It sets Period, and sets Shifts to the jumps between states
// that happen at fixed times in each period.
func Maintain(c *model.Coupled, opts markov.Options) (*Chain, error) {
	chain, err := newChain(c, nil, false, opts.Context)
	if err != nil {
		return nil, err
	}
	calendar := c.Calendar()
	events := lists.Map(calendar.Dues, func(due model.Due) calendarEvent { return calendarEvent{due.At, due.Rounds} })
	if hasFixedEnds(c) {
		if all := chain.addEndEvents(events, calendar.Period); all != nil {
			events = all
			if chain, err = newChain(c, nil, true, opts.Context); err != nil {
				return nil, err
			}
		}
	}
	jumps := lists.Map(events, func(e calendarEvent) markov.Jump[string] {
		return markov.Jump[string]{At: e.at, Kind: fmt.Sprint(e.rounds), Next: func(name string, emit func(string, float64)) {
			chain.afterCalendarEvent(decodeState(name, nil), e.rounds, emit)
		}}
	})
	chain.Period = calendar.Period
	chain.Space, chain.Shifts, err = markov.ExplorePeriodic(chain.startName, chain.transitions, jumps, opts)
	return chain, err
}

// OnlyBegins reports whether every entry of c.Shifts starts planned work, so that none is an inspection or the end of planned work.
func (c *Chain) OnlyBegins() bool {
	return !c.workEndsAtDates && !slices.ContainsFunc(c.Maintenances, func(k int) bool { return c.System.Maintenances[k].Inspects })
}

// Dates returns the times from 0 to end, in seconds, at which c.Shifts occur when they are repeated every c.Period.
func (c *Chain) Dates(end float64) []float64 { return Dates(c.Shifts, c.Period, end) }

// Dates returns the times from 0 to end at which shifts occur when they are repeated every period.
func Dates(shifts []markov.Shift, period, end float64) (dates []float64) {
	for begin := 0.0; begin < end; begin += period {
		for _, shift := range shifts {
			if begin+shift.At <= end {
				dates = append(dates, begin+shift.At)
			}
		}
	}
	return dates
}

// afterCalendarEvent calls visit with the name and probability of each state that a calendar event leads to from s. The event starts the given
// rounds of planned work or, if rounds is nil, ends the work in progress. s may be overwritten.
func (c *Chain) afterCalendarEvent(s model.Joint, rounds []int, visit func(next string, p float64)) {
	encode := func(s model.Joint, p float64) { visit(c.encodeState(s), p) }
	if rounds == nil {
		c.endPlannedWork(s, c.plannedClocks(s), 1, encode)
		return
	}
	here, running := slices.Clone(s), c.Running(s, nil)
	c.Begin(s, rounds)
	c.resetPhases(here, s, running, model.None)
	c.skipInstantStates(s, 1, encode)
}

// endPlannedWork fires all of clocks, which time planned work, at the same moment in state s. It calls visit for each resulting state, with
// weight times the probability of that state.
func (c *Chain) endPlannedWork(s model.Joint, clocks []int, weight float64, visit func(s model.Joint, weight float64)) {
	running := c.Running(s, nil)
	var back func(weight float64, next model.Joint, left []int)
	back = func(weight float64, next model.Joint, left []int) {
		if len(left) == 0 {
			c.resetPhases(s, next, running, model.None)
			c.skipInstantStates(next, weight, visit)
			return
		}
		c.Fire(next, left[0], func(p float64, next model.Joint) { back(weight*p, next, left[1:]) })
	}
	back(weight, slices.Clone(s), clocks)
}

// synchronousClocks lists the clocks that pass through their phases together with the given one, including itself.
// Planned work of a fixed duration that began at the same moment must also end at the same moment.
func (c *Chain) synchronousClocks(s model.Joint, clock model.Running) []int {
	if _, fixed := clock.Law.(dist.Fixed); !fixed || !c.isPlanned(clock.Clock) {
		return []int{clock.Clock}
	}
	phase := s[c.phaseIndex(clock.Clock)] // all work in progress belongs to one round
	return lists.Filter(c.plannedClocks(s), func(other int) bool { return s[c.phaseIndex(other)] == phase })
}

// plannedClocks lists the clocks of the planned work in progress in s.
func (c *Chain) plannedClocks(s model.Joint) []int {
	return lists.Filter(lists.Map(c.Running(s, nil), func(r model.Running) int { return r.Clock }), c.isPlanned)
}

func (c *Chain) isPlanned(clock int) bool {
	part, _, _ := c.Owner(clock)
	return part != model.None && c.System.Parts[c.Parts[part]].Kind == model.PlannedWork
}

// hasFixedEnds reports whether all planned work of c ends at known times: its duration is fixed, and no round waits for
// parts that are down.
func hasFixedEnds(c *model.Coupled) bool {
	for _, m := range c.System.Maintenances {
		for _, slot := range m.Slots {
			if m.Inspects || c.Local(slot) == model.None {
				continue
			}
			if _, fixed := c.System.Parts[slot].Modes[0].Repair.(dist.Fixed); !fixed || !m.Anyway && len(m.Slots) > 1 {
				return false
			}
		}
	}
	return true
}

// addEndEvents returns dues, the events at which planned work falls due, merged in time order with the events at which it ends. It returns nil
// if a round is not over before the first round of the next period, or if there are more than model.MostDues events.
func (c *Chain) addEndEvents(dues []calendarEvent, period float64) []calendarEvent {
	s, moments, end := c.Start(), slices.Clone(dues), 0.0
	for k := 0; ; {
		out := c.plannedClocks(s)
		now := end
		switch {
		case len(out) == 0 && k == len(dues):
			slices.SortStableFunc(moments, func(a, b calendarEvent) int { return cmp.Or(cmp.Compare(a.at, b.at), len(a.rounds)-len(b.rounds)) })
			return moments
		case len(out) == 0 || k < len(dues) && dues[k].at < end:
			now = dues[k].at
			c.Begin(s, dues[k].rounds)
			if k++; len(out) > 0 {
				continue
			}
		case end > period+dues[0].at || len(moments) > model.MostDues:
			return nil
		default:
			moments = append(moments, calendarEvent{at: math.Mod(end, period)})
			for _, clock := range out {
				c.Fire(s, clock, func(_ float64, next model.Joint) { s = next })
			}
		}
		if out = c.plannedClocks(s); len(out) > 0 {
			part, _, _ := c.Owner(out[0])
			end = now + c.System.Parts[c.Parts[part]].Modes[0].Repair.Mean()
		}
	}
}
