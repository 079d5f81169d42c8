package montecarlo

import (
	"math"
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
func (x *process) timeOfWeek() float64 { return math.Mod(x.startInWeek+x.origin+x.now, model.Week) }

// startPeriod sets x.period to the period of the week that contains the current moment, and sets a timer for its end.
func (x *process) startPeriod() {
	periods := x.p.graph.periods
	// The timer of the previous period may have expired slightly early. Look ahead, so as not to find it again.
	const lookAhead = 2 * weekTolerance
	ahead := math.Mod(x.timeOfWeek()+lookAhead, model.Week)
	x.period = sort.Search(len(periods), func(i int) bool { return periods[i].end > ahead })
	expiry := x.now + periods[x.period].end - ahead + lookAhead
	m := &x.modules[x.p.weekModule]
	m.timers = append(m.timers[:0], timer{expiry: expiry})
}

// A period is an interval of the week in which all loads are constant.
type period struct {
	*model.Structure         // with the loads of this period
	end              float64 // seconds since the start of the week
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

// A ledger keeps the statistics of a target that counts only certain hours or only long outages. The statistics of an
// outage are "open" at first. Once the outage has lasted long enough to count, they are "entered" into the totals.
type ledger struct {
	*model.Target
	targetIndex  int32         // the index of the target
	trafficHours *model.Hours  // the times within both the target's hours and the hours of its Traffic
	was          targetAnswer  // how well the target served requests in the last interval within its hours
	outageLength float64       // the length of the current outage so far, in seconds
	open         vector        // the statistics of that outage that are not entered yet
	entered      vector        // the statistics that count
	requests     float64       // the entered time, weighted by traffic
	charges      ledgerCharges // the failed requests by cause, likewise kept as open and entered
}

// newLedgers returns a ledger for each target of sys that has hours, varying traffic, or a minimum outage length.
func newLedgers(sys *model.System) (all []ledger) {
	for t := range sys.Targets {
		l := ledger{Target: &sys.Targets[t], targetIndex: int32(t)}
		if l.Timeless() {
			continue
		}
		if l.Traffic != nil {
			l.trafficHours = commonHours(l.Hours, l.Traffic.Hours)
		}
		all = append(all, l)
	}
	return all
}

// commonHours returns the times that lie within both a and b. nil means the whole week.
func commonHours(a, b *model.Hours) *model.Hours {
	if a == nil {
		return b
	}
	if b == nil {
		return a
	}
	// Others returns the complement. The intersection is the complement of the union of the complements.
	outsideEither := model.NewHours(slices.Concat(a.Others().Spans, b.Others().Spans)...)
	return outsideEither.Others()
}

// begin starts a run. answer says how well the target serves requests at that moment.
func (l *ledger) begin(answer *targetAnswer) {
	l.dropOpenOutage()
	l.was = *answer
	l.outageLength = math.Inf(1) // an outage that is already under way counts as long enough
}

// dropOpenOutage forgets the length of the current outage, and its statistics and charges that are not entered yet.
func (l *ledger) dropOpenOutage() {
	l.outageLength = 0
	l.open = vector{}
	l.charges.open = l.charges.open[:0]
}

// timeWithin returns how many seconds of an interval lie within h. The interval begins at start, a time of the week,
// and lasts length seconds. A nil h means the whole week.
func timeWithin(h *model.Hours, start, length float64) float64 {
	if h == nil {
		return length
	}
	return h.Until(start+length) - h.Until(start) // Until is the time within h from 0 to its argument
}

// spend records an interval that begins at start, a time of the week, and lasts length seconds. answer says how well
// the target serves requests during the interval. causes says what is to blame for the failed requests, and may be nil.
// spend reports whether the target was down within its hours.
//
// Only time within the target's hours counts, and failed requests are weighted by traffic. If the target has a minimum
// outage length, failures count only once their outage has lasted longer than that.
func (l *ledger) spend(answer *targetAnswer, start, length float64, causes *division) bool {
	time := timeWithin(l.Hours, start, length)
	// An interval outside the hours may overlap them by a rounding error. An overlap counts as real if it is longer
	// than weekTolerance, or if it is more than half of the interval.
	if isOutsideHours := time <= min(weekTolerance, length/2); isOutsideHours {
		return false
	}
	requests := time
	if l.Traffic != nil {
		// Within and Outside are the requests per second within and outside the hours of the traffic.
		busyTime := timeWithin(l.trafficHours, start, length)
		requests = busyTime*l.Traffic.Within + max(0, time-busyTime)*l.Traffic.Outside
	}
	l.entered[simulatedTime] += time
	l.requests += requests
	// If the target was up, no outage is in progress. Drop what is left of one that was too short to count.
	if l.was.up {
		l.dropOpenOutage()
	}
	if l.was.up && !answer.up {
		l.open[outageCount]++
	}
	if !l.was.allFail && answer.allFail {
		l.open[completeOutageCount]++
	}
	// Being down or degraded is weighted by time. Requests that fail are weighted by traffic.
	weights := timeRates{
		downTime:        time,
		degradedTime:    time,
		unservedTime:    requests,
		wrongAnswerTime: requests,
		transitLossTime: requests,
	}
	for f, weight := range weights {
		l.open[f] += weight * answer.rates[f]
	}
	l.charges.add(causes, requests)
	l.was = *answer
	l.outageLength += time
	// Over is the minimum length of an outage that counts, or 0. The factor allows for rounding.
	longEnough := !answer.up && l.outageLength > l.Over*(1+1e-9)
	if l.Over == 0 || longEnough {
		l.entered.add(&l.open, 1)
		l.open = vector{}
		l.charges.enter()
	}
	return !answer.up
}

// close ends a run. It stores the entered statistics in sums, moves the downtime of each cause to causes, and resets
// the totals of l.
//
// Numbers of requests are converted to seconds. For example, if 1% of the requests failed in 1000 seconds of counted
// time, the result is 10 seconds.
func (l *ledger) close(sums *vector, causes *causeLog) {
	if l.requests > 0 {
		l.charges.close(causes, l.entered[simulatedTime]/l.requests)
	}
	// A ledger keeps only the statistics in this range of indexes, which are those that spend sets.
	for f := simulatedTime; f <= completeOutageCount; f++ {
		countsRequests := f == unservedTime || f == wrongAnswerTime || f == transitLossTime
		if countsRequests && l.requests > 0 {
			l.entered[f] *= l.entered[simulatedTime] / l.requests
		}
		sums[f] = l.entered[f]
	}
	l.entered = vector{}
	l.requests = 0
}

// enterStay records the last x.lastStay seconds of the run for each target that counts only certain hours or only long
// outages. at is the time of the week at which that interval began, and causes says what is to blame for its failed
// requests. If such a target was down within its hours for the first time, enterStay records its time to failure.
func (x *process) enterStay(at float64, causes *division) {
	for i := range x.answers.ledgers {
		l := &x.answers.ledgers[i]
		wasDown := l.spend(x.answers.answerIn(x.row, l.targetIndex), at, x.lastStay, causes)
		if wasDown && x.lives[l.targetIndex].alive {
			// The time to failure ends at the first moment of the interval that lies within the target's hours.
			intervalStart := x.elapsed - x.lastStay // in seconds since the start of the run
			x.endLife(l.targetIndex, intervalStart+firstMomentWithin(l.Hours, at)-at)
		}
	}
}

// firstMomentWithin returns the earliest time from t on that lies within h. A nil h means the whole week.
func firstMomentWithin(h *model.Hours, t float64) float64 {
	if h.Open(t) {
		return t
	}
	return h.Next(t)
}
