package montecarlo

// A target is a system or service whose results are reported. An evaluator calculates how well each node of the
// dependency graph serves requests. A call is lost in transit if it fails at random, although the service that it calls
// is up.

// The figures are the statistics that a run collects for each target. These constants are their indexes in a vector.
// The figures are integrals and counts over the time that the run represents. All times are in seconds.
const (
	length            = iota // the time of the run
	downTime                 // the time in which the target is down
	unserved                 // time weighted by the share of requests that fail, except for transitLoss
	wronged                  // time weighted by the share of requests that get a wrong answer
	degraded                 // the time in which it is up but degraded
	transitLoss              // like unserved, for the time in which requests fail only because calls are lost in transit
	outages                  // transitions from up to down
	completeOutages          // transitions to a state in which all requests fail
	span                     // the time until the first outage, or until the end
	failures                 // first outages: 0 or 1 for each start
	ending                   // length times the share of requests that fail at the end, except for transitLoss
	endingTransitLoss        // the same for the requests that fail only because calls are lost in transit
	failoverCount            // failovers of the target's standby
	endless                  // 1 if the target has not failed and nothing more can happen
	figures                  // the number of figures

	idleSeconds = ending // rare-event runs have no end state, so this entry holds their time with no recovery under way
)

// A vector holds the statistics of one run for one target, indexed by the figures above.
type vector [figures]float64

// downtime returns the request-weighted downtime of the run, in seconds. For example, 10 seconds in which half of the
// requests fail count as 5 seconds.
func (v *vector) downtime() float64 { return v[unserved] + v[transitLoss] }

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
	delivered    int32   // the copy of node in which no call is lost in transit
	upAt         float64 // the share of requests that must succeed for the target to be up; 0 means all
}

// timeRates holds how fast the figures from downTime to transitLoss grow in a state, per second. It has the same
// indexes as a vector.
type timeRates [transitLoss + 1]float64

// newObservers returns an observer for each target of p.
func (p *program) newObservers() []observer {
	all := make([]observer, len(p.sys.Targets))
	for t, target := range p.sys.Targets {
		all[t] = observer{
			targetAnswer: targetAnswer{target: int32(t)},
			node:         int32(target.Node),
			delivered:    p.graph.delivered[target.Node],
			upAt:         target.UpAt,
		}
	}
	return all
}

// read sets w.targetAnswer to what the target delivers in the current state of the evaluators. Calls that are lost in
// transit do not affect whether the target is up or degraded. The requests that they fail count as transitLoss if no
// request fails for another reason, and as unserved otherwise.
//
// With a second evaluator, which ignores announced maintenance, the rates count only the requests that fail because of
// that maintenance.
func (w *observer) read(evs []*evaluator) {
	actual := &evs[0].nodes[w.node].value
	lossless := &evs[0].nodes[w.delivered].answer
	w.up = lossless.value.Up(w.upAt)
	// OK, Wrong and None are the shares of requests with a correct answer, a wrong answer and no answer.
	w.dead = lossless.value.OK == 0
	w.fails = lossless.value.Wrong + lossless.value.None
	w.rates = timeRates{unserved: actual.Wrong + actual.None, wronged: actual.Wrong}
	if !w.up {
		w.rates[downTime] = 1
	} else if !lossless.full { // full means up and not degraded
		w.rates[degraded] = 1
	}
	// If lost calls are the only reason why requests fail, count these requests as lost in transit.
	onlyLostCalls := w.node != w.delivered && lossless.value.Up(0) // Up(0): all requests succeed
	if onlyLostCalls {
		w.rates[transitLoss] = w.rates[unserved]
		w.rates[unserved] = 0
	}
	if len(evs) > 1 {
		w.rates = timeRates{unserved: max(0, evs[1].nodes[w.node].value.OK-actual.OK)}
		if w.rates[unserved] > 0 {
			w.rates[downTime] = 1
		}
	}
}
