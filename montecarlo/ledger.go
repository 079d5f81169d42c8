package montecarlo

import (
	"math"
	"slices"

	"nines/model"
)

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
	weight       float64       // of what is entered now
	saved        savedOutage   // during an injected episode

	ofHours, ofTraffic weekPart
}

// newLedgers returns a ledger for each target of sys that has hours, varying traffic, or a minimum outage length.
func newLedgers(sys *model.System) (all []ledger) {
	for t := range sys.Targets {
		l := ledger{Target: &sys.Targets[t], targetIndex: int32(t), weight: 1}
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

// A weekPart is a part of the week that lies wholly within some hours, or wholly outside them.
type weekPart struct {
	from, to float64
	isWithin bool
}

// timeWithin is like the function of that name. It moves s to the start of the interval, and is much faster if the
// interval ends in s too.
func (s *weekPart) timeWithin(h *model.Hours, start, length float64) float64 {
	if h == nil || len(h.Spans) == 0 {
		return timeWithin(h, start, length)
	}
	if start < s.from || start >= s.to {
		*s = weekPart{from: start, to: h.Next(start), isWithin: h.Open(start)}
	}
	switch {
	case start+length > s.to:
		return timeWithin(h, start, length)
	case s.isWithin:
		return length
	}
	return 0
}

// spend records an interval that begins at start, a time of the week, and lasts length seconds. answer says how well
// the target serves requests during the interval. causes says what is to blame for the failed requests, and may be nil.
// spend reports whether the target was down within its hours.
//
// Only time within the target's hours counts, and failed requests are weighted by traffic. If the target has a minimum
// outage length, failures count only once their outage has lasted longer than that.
func (l *ledger) spend(answer *targetAnswer, start, length float64, causes *division) bool {
	time := l.ofHours.timeWithin(l.Hours, start, length)
	// An interval outside the hours may overlap them by a rounding error. An overlap counts as real if it is longer
	// than weekTolerance, or if it is more than half of the interval.
	if isOutsideHours := time <= min(weekTolerance, length/2); isOutsideHours {
		return false
	}
	requests := time
	if l.Traffic != nil {
		// Within and Outside are the requests per second within and outside the hours of the traffic.
		busyTime := l.ofTraffic.timeWithin(l.trafficHours, start, length)
		requests = busyTime*l.Traffic.Within + max(0, time-busyTime)*l.Traffic.Outside
	}
	l.entered[simulatedTime] += l.weight * time
	l.requests += l.weight * requests
	if l.was.up && answer.up && answer.rates == (timeRates{}) && causes == nil { // by far the most common case
		l.was = *answer
		return false
	}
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
	l.charges.add(causes, l.targetIndex, requests)
	l.was = *answer
	l.outageLength += time
	// Over is the minimum length of an outage that counts, or 0. The factor allows for rounding.
	longEnough := !answer.up && l.outageLength > l.Over*(1+1e-9)
	if l.Over == 0 || longEnough {
		l.entered.add(&l.open, l.weight)
		l.open = vector{}
		l.charges.enter(l.weight)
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
		l.weight = x.weight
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

// A savedOutage is the part of a ledger that belongs to the state of the system.
type savedOutage struct {
	was     targetAnswer
	length  float64
	open    vector
	charges []charge
}

func (l *ledger) saveOutage() {
	l.saved.was = l.was
	l.saved.length = l.outageLength
	l.saved.open = l.open
	l.saved.charges = append(l.saved.charges[:0], l.charges.open...)
}

func (l *ledger) restoreOutage() {
	l.was = l.saved.was
	l.outageLength = l.saved.length
	l.open = l.saved.open
	l.charges.open = append(l.charges.open[:0], l.saved.charges...)
}
