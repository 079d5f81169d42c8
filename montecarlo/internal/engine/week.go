package engine

import (
	"math"
	"sort"

	"nines/model"
)

// This file handles models that depend on the time of the week or on the length of outages. Rare-event simulation does
// not support them, so all their events are simulated in order.
//
// The time of the week is not stored in the simulated state, because most of its effects can be calculated. The end of
// a repair that depends on working hours is calculated when the repair begins. A target with opening hours counts only
// the part of each interval that falls within them. Only a change of load needs an event of its own.

// WeekTolerance is the time, in seconds, within which an event of the week and an event of a maintenance calendar count
// as simultaneous. The two are calculated separately, so rounding can separate them.
const WeekTolerance = 1e-3

// PlanWeek records whether anything in p depends on the time of the week. If the loads vary during the week, it also
// adds a module whose timer expires at each change of load.
func (p *Program) PlanWeek() {
	p.Weekly = len(p.Sys.Changes()) > 1 // the week has more than one interval in which nothing changes
	p.WeekModule = model.None
	if len(p.Graph.Periods) > 1 {
		p.WeekModule = p.addTimers()
		p.minTolerance = WeekTolerance
		// Each change of period is an event, so add them to the estimated events per second.
		p.coupledRate += float64(len(p.Graph.Periods)) / model.Week
	}
}

// MeanRepair returns the approximate mean time from a failure until the end of its repair, in seconds. The repair takes
// length seconds of work within the hours of shift, and the failure is equally likely at any time of the week. shift
// may be nil.
func MeanRepair(shift *model.Shift, length float64) float64 {
	if shift == nil {
		return length
	}
	const n = 64 // evenly spaced times of failure to average over
	mean := 0.0
	for i := range n {
		at := model.Week * float64(i) / n
		mean += (shift.End(at, length) - at) / n
	}
	return mean
}

// TimeOfWeek returns the seconds from the start of the week to the current moment. x.StartInWeek is the time of the
// week at which the run began, and x.Origin+x.Now is the time since then.
func (x *Process) TimeOfWeek() float64 { return withinWeek(x.StartInWeek + x.Origin + x.Now) }

// withinWeek is math.Mod(t, model.Week), but many times faster for the times of a usual run.
func withinWeek(t float64) float64 {
	const exactBelow = 1 << 53
	if rest := t - math.Floor(t/model.Week)*model.Week; 0 <= t && t < exactBelow && rest >= 0 {
		return rest
	}
	return math.Mod(t, model.Week)
}

// StartPeriod sets x.Period to the period of the week that contains the current moment, and sets a timer for its end.
func (x *Process) StartPeriod() {
	periods := x.P.Graph.Periods
	// The timer of the previous period may have expired slightly early. Look ahead, so as not to find it again.
	const lookAhead = 2 * WeekTolerance
	ahead := withinWeek(x.TimeOfWeek() + lookAhead)
	x.Period = sort.Search(len(periods), func(i int) bool { return periods[i].End > ahead })
	expiry := x.Now + periods[x.Period].End - ahead + lookAhead
	x.Period = periods[x.Period].FirstAlike // so that equal loads share their cached results
	m := &x.Modules[x.P.WeekModule]
	m.Timers = m.Timers[:0]
	m.addTimer().expiry = expiry
}
