package montecarlo

import (
	"math"
	"reflect"
	"slices"
	"sort"

	"nines/model"
)

// This file handles models that depend on the time of the week or on the length of outages. Rare-event simulation does
// not support them, so all their events are simulated in order.
//
// The time of the week is not stored in the simulated state, because most of its effects can be calculated. The end of
// a repair that depends on working hours is calculated when the repair begins. A target with opening hours counts only
// the part of each interval that falls within them. Only a change of load needs an event of its own.

// weekTolerance is the time, in seconds, within which an event of the week and an event of a maintenance calendar count
// as simultaneous. The two are calculated separately, so rounding can separate them.
const weekTolerance = 1e-3

// planWeek records whether anything in p depends on the time of the week. If the loads vary during the week, it also
// adds a module whose timer expires at each change of load.
func (p *program) planWeek() {
	p.weekly = len(p.sys.Changes()) > 1 // the week has more than one interval in which nothing changes
	p.weekModule = model.None
	if len(p.graph.periods) > 1 {
		p.weekModule = p.addTimers()
		p.minTolerance = weekTolerance
		// Each change of period is an event, so add them to the estimated events per second.
		p.coupledRate += float64(len(p.graph.periods)) / model.Week
	}
}

// meanRepair returns the approximate mean time from a failure until the end of its repair, in seconds. The repair takes
// length seconds of work within the hours of shift, and the failure is equally likely at any time of the week. shift
// may be nil.
func meanRepair(shift *model.Shift, length float64) float64 {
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

// timeOfWeek returns the seconds from the start of the week to the current moment. x.startInWeek is the time of the
// week at which the run began, and x.origin+x.now is the time since then.
func (x *process) timeOfWeek() float64 { return withinWeek(x.startInWeek + x.origin + x.now) }

// withinWeek is math.Mod(t, model.Week), but many times faster for the times of a usual run.
func withinWeek(t float64) float64 {
	const exactBelow = 1 << 53
	if rest := t - math.Floor(t/model.Week)*model.Week; 0 <= t && t < exactBelow && rest >= 0 {
		return rest
	}
	return math.Mod(t, model.Week)
}

// startPeriod sets x.period to the period of the week that contains the current moment, and sets a timer for its end.
func (x *process) startPeriod() {
	periods := x.p.graph.periods
	// The timer of the previous period may have expired slightly early. Look ahead, so as not to find it again.
	const lookAhead = 2 * weekTolerance
	ahead := withinWeek(x.timeOfWeek() + lookAhead)
	x.period = sort.Search(len(periods), func(i int) bool { return periods[i].end > ahead })
	expiry := x.now + periods[x.period].end - ahead + lookAhead
	x.period = periods[x.period].firstAlike // so that equal loads share their cached results
	m := &x.modules[x.p.weekModule]
	m.timers = append(m.timers[:0], timer{expiry: expiry})
}

// A period is an interval of the week in which all loads are constant.
type period struct {
	*model.Structure         // with the loads of this period
	end              float64 // seconds since the start of the week
	firstAlike       int     // the first period with the same loads
}

// newPeriods divides the week into the periods in which the loads of st are constant, and returns them in order. If no
// load varies, there is a single period.
func newPeriods(st *model.Structure) (all []period) {
	begins := []float64{0}
	if st.System.LoadsAt(0) != st.System { // LoadsAt returns the system itself if no load varies
		begins = st.System.Changes()
	}
	for i, end := range append(begins[1:], model.Week) {
		then := *st
		// Take the loads from the middle of the period, away from its boundaries.
		then.System = st.System.LoadsAt((begins[i] + end) / 2)
		all = append(all, period{Structure: &then, end: end})
		all[i].firstAlike = slices.IndexFunc(all, func(p period) bool {
			return slices.EqualFunc(p.System.Nodes, then.System.Nodes, func(a, b model.Node) bool {
				return reflect.DeepEqual(a.Loads, b.Loads)
			})
		})
	}
	return all
}

// setPeriod makes ev use the loads of the given period of the week. It marks the nodes that have loads, so that the
// next call of propagate recalculates them.
func (ev *evaluator) setPeriod(period int) {
	if ev.period != period {
		ev.period = period
		for _, n := range ev.g.nodesWithLoad {
			ev.markDirty(ev.g.nodes[n].component)
		}
	}
}
