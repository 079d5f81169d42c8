package montecarlo

// These constants index a vector, which holds the statistics that a run collects for one target. The statistics are
// integrals and counts over the time that the run represents. All times are in seconds.
const (
	simulatedTime = iota // the time of the run
	downTime             // the time in which the target is down

	// Time weighted by the share of requests that fail is split between unservedTime and transitLossTime. A period
	// counts as transitLossTime if requests fail only because calls are lost in transit. Such a call fails at random,
	// although the service that it calls is up. Every other period counts as unservedTime.
	unservedTime
	wrongAnswerTime     // time weighted by the share of requests that get a wrong answer
	degradedTime        // the time in which the target is up but degraded
	transitLossTime     // see unservedTime
	outageCount         // transitions from up to down
	completeOutageCount // transitions to a state in which all requests fail

	// The next two statistics are used to estimate the mean time to failure.
	timeToOutage     // the time until the target's first outage, or the whole run if it has no outage
	firstOutageCount // the number of first outages; in a plain run, 1 if the target has had an outage and otherwise 0

	// The next two statistics describe the last moment of a run. If 20% of the requests fail at that moment, one of
	// them is 0.2 * simulatedTime and the other is 0.
	unservedAtEnd    // used unless lost calls are the only cause
	transitLossAtEnd // used if lost calls are the only cause

	failoverCount // failovers of the target's standby
	neverFails    // 1 if the target has not failed and no further event is possible, so it can never fail
	numStatistics // the number of statistics

	// idleSeconds is the time in which no recovery is under way. Only rare-event runs record it (see runBranchesFrom).
	// They do not use the statistic unservedAtEnd, so idleSeconds reuses its index.
	idleSeconds = unservedAtEnd
)

// A vector holds the statistics of one run for one target, indexed by the constants above.
type vector [numStatistics]float64

// downtime returns the request-weighted downtime of the run, in seconds. For example, 10 seconds in which half of the
// requests fail count as 5 seconds.
func (v *vector) downtime() float64 { return v[unservedTime] + v[transitLossTime] }

// add adds other, multiplied by times, to v.
func (v *vector) add(other *vector, times float64) {
	for f := range v {
		v[f] += times * other[f]
	}
}

// weigh multiplies all statistics in sums by weight.
func weigh(sums []vector, weight float64) {
	for t := range sums {
		for f := range sums[t] {
			sums[t][f] *= weight
		}
	}
}

// An observer reads from the evaluators whether one target is up or degraded, and what share of its requests fail.
type observer struct {
	targetAnswer         // the latest reading
	node         int32   // the target's node in the dependency graph
	losslessNode int32   // the copy of node in which no call is lost in transit
	upAt         float64 // the share of requests that must succeed for the target to be up; 0 means all
}

// timeRates holds how fast the statistics from downTime to transitLossTime grow in a state, per second. It has the same
// indexes as a vector.
type timeRates [transitLossTime + 1]float64

// failingWithLostCalls returns the share of requests that fail for any reason, including calls lost in transit.
func (w *targetAnswer) failingWithLostCalls() float64 {
	return w.rates[unservedTime] + w.rates[transitLossTime]
}

// newObservers returns an observer for each target of p.
func (p *program) newObservers() []observer {
	all := make([]observer, len(p.sys.Targets))
	for t, target := range p.sys.Targets {
		all[t] = observer{
			targetAnswer: targetAnswer{target: int32(t)},
			node:         int32(target.Node),
			losslessNode: p.graph.lossless[target.Node],
			upAt:         target.UpAt,
		}
	}
	return all
}

// read updates w.targetAnswer from the current state of the evaluators. Calls that are lost in transit count as failed
// requests, but do not affect whether the target is up or degraded.
//
// If evs includes the unannouncedEvaluator, w.rates counts only the requests that fail because of announced
// maintenance.
func (w *observer) read(evs []*evaluator) {
	actual := &evs[mainEvaluator].nodes[w.node].value            // the outcomes of the target's requests
	lossless := &evs[mainEvaluator].nodes[w.losslessNode].answer // its state if no call were lost in transit
	w.up = lossless.value.Up(w.upAt)
	// OK, Wrong and None are the shares of requests with a correct answer, a wrong answer and no answer.
	w.allFail = lossless.value.OK == 0
	w.failingShare = lossless.value.Wrong + lossless.value.None
	w.rates = timeRates{unservedTime: actual.Wrong + actual.None, wrongAnswerTime: actual.Wrong}
	if !w.up {
		w.rates[downTime] = 1
	} else if !lossless.full { // full means up and not degraded
		w.rates[degradedTime] = 1
	}
	// If lost calls are the only reason why requests fail, count these requests as lost in transit.
	onlyLostCalls := w.node != w.losslessNode && lossless.value.Up(allRequests)
	if onlyLostCalls {
		w.rates[transitLossTime] = w.rates[unservedTime]
		w.rates[unservedTime] = 0
	}
	if measuresMaintenance := len(evs) > unannouncedEvaluator; measuresMaintenance {
		// Count only the requests that would succeed without announced maintenance. The target counts as down while
		// there are any.
		withoutMaintenance := &evs[unannouncedEvaluator].nodes[w.node].value
		w.rates = timeRates{unservedTime: max(0, withoutMaintenance.OK-actual.OK)}
		if w.rates[unservedTime] > 0 {
			w.rates[downTime] = 1
		}
	}
}
