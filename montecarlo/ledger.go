package montecarlo

import (
	"math"
	"reflect"
	"slices"

	"nines/model"
)

// A ledger keeps the statistics of a target that counts only certain hours or only long outages. The statistics of an
// outage are "open" at first. Once the outage has lasted long enough to count, they are "entered" into the totals.
type ledger struct {
	*model.Target
	targetIndex  int32 // the index of the target
	meter        *meter
	was          targetState   // in the last interval within the target's hours
	outageLength float64       // the length of the current outage so far, in seconds
	open         vector        // the statistics of that outage that are not entered yet
	entered      vector        // the statistics that count
	requests     float64       // the entered time, weighted by traffic
	charges      ledgerCharges // the failed requests by cause, likewise kept as open and entered
	weight       float64       // of what is entered now
	saved        savedOutage   // during an injected episode
}

// A targetState is the part of a targetAnswer that says whether an outage is under way.
type targetState struct{ up, allFail bool }

func (a *targetAnswer) state() targetState { return targetState{up: a.up, allFail: a.allFail} }

func newLedger(sys *model.System, target int) ledger {
	t := &sys.Targets[target]
	return ledger{Target: t, targetIndex: int32(target), meter: newMeter(t), weight: 1}
}

// newLedgers returns a ledger for each target of sys that has hours, varying traffic, or a minimum outage length.
func newLedgers(sys *model.System) (all []ledger) {
	for t := range sys.Targets {
		if sys.Targets[t].Timeless() {
			continue
		}
		l := newLedger(sys, t)
		if i := slices.IndexFunc(all, func(other ledger) bool { return reflect.DeepEqual(other.meter, l.meter) }); i >= 0 {
			l.meter = all[i].meter
		}
		all = append(all, l)
	}
	return all
}

// begin starts a run. answer says how well the target serves requests at that moment.
func (l *ledger) begin(answer *targetAnswer) {
	l.dropOpenOutage()
	l.was = answer.state()
	l.outageLength = math.Inf(1) // an outage that is already under way counts as long enough
}

// dropOpenOutage forgets the length of the current outage, and its statistics and charges that are not entered yet.
func (l *ledger) dropOpenOutage() {
	l.outageLength = 0
	l.open = vector{}
	l.charges.open = l.charges.open[:0]
}

// spend records an interval that begins at start, a time of the week, and lasts length seconds. answer says how well
// the target serves requests during the interval. causes says what is to blame for the failed requests, and may be nil.
// spend reports whether the target was down within its hours.
//
// Only time within the target's hours counts, and failed requests are weighted by traffic. If the target has a minimum
// outage length, failures count only once their outage has lasted longer than that.
func (l *ledger) spend(answer *targetAnswer, start, length float64, causes *division) bool {
	m := l.meter
	if start != m.start || length != m.length {
		m.measure(start, length)
	}
	time := m.time
	if time == 0 {
		return false
	}
	requests := time
	if l.Traffic != nil {
		// Within and Outside are the requests per second within and outside the hours of the traffic.
		requests = m.busyTime * l.Traffic.Within
		if time > m.busyTime {
			requests += (time - m.busyTime) * l.Traffic.Outside
		}
	}
	l.entered[simulatedTime] += l.weight * time
	l.requests += l.weight * requests
	if l.was.up && answer == &healthy && causes == nil { // by far the most common case
		l.was = answer.state()
		return false
	}
	if l.Over == 0 { // Over is the minimum length of an outage that counts.
		l.count(&l.entered, l.weight, answer, time, requests)
		l.charges.add(causes, l.targetIndex, requests)
		l.charges.enter(l.weight)
		return !answer.up
	}
	// If the target was up, no outage is in progress. Drop what is left of one that was too short to count.
	if l.was.up {
		l.dropOpenOutage()
	}
	l.count(&l.open, 1, answer, time, requests)
	l.charges.add(causes, l.targetIndex, requests)
	l.outageLength += time
	if !answer.up && l.outageLength > l.Over*(1+1e-9) { // The factor allows for rounding.
		l.entered.add(&l.open, l.weight)
		l.open = vector{}
		l.charges.enter(l.weight)
	}
	return !answer.up
}

// count adds the weighted statistics of an interval to sums, and updates l.was.
func (l *ledger) count(sums *vector, weight float64, answer *targetAnswer, time, requests float64) {
	if l.was.up && !answer.up {
		sums[outageCount] += weight
	}
	if !l.was.allFail && answer.allFail {
		sums[completeOutageCount] += weight
	}
	l.was = answer.state()
	// Being down or degraded is weighted by time. Requests that fail are weighted by traffic.
	sums[downTime] += weight * (time * answer.rates[downTime])
	sums[degradedTime] += weight * (time * answer.rates[degradedTime])
	sums[unservedTime] += weight * (requests * answer.rates[unservedTime])
	sums[wrongAnswerTime] += weight * (requests * answer.rates[wrongAnswerTime])
	sums[transitLossTime] += weight * (requests * answer.rates[transitLossTime])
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
	harmed := x.answers.rows[x.row].targets // sorted by target, like the ledgers
	for i := range x.answers.ledgers {
		l := &x.answers.ledgers[i]
		for len(harmed) > 0 && harmed[0].target < l.targetIndex {
			harmed = harmed[1:]
		}
		answer := &healthy
		if len(harmed) > 0 && harmed[0].target == l.targetIndex {
			answer = &harmed[0]
		}
		l.weight = x.weight
		wasDown := l.spend(answer, at, x.lastStay, causes)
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

// A savedOutage is the part of a ledger that belongs to the state of the system.
type savedOutage struct {
	was     targetState
	length  float64
	open    vector
	charges []charge
}

func (l *ledger) saveOutage() {
	l.saved.was = l.was
	if l.Over == 0 { // Nothing stays open.
		return
	}
	l.saved.length = l.outageLength
	l.saved.open = l.open
	l.saved.charges = append(l.saved.charges[:0], l.charges.open...)
}

func (l *ledger) restoreOutage() {
	l.was = l.saved.was
	if l.Over == 0 {
		return
	}
	l.outageLength = l.saved.length
	l.open = l.saved.open
	l.charges.open = append(l.charges.open[:0], l.saved.charges...)
}
