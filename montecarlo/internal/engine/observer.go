package engine

import (
	"nines/montecarlo/internal/graph"
	"nines/montecarlo/internal/stats"
)

// Weigh multiplies all statistics in sums by weight.
func Weigh(sums []stats.Vector, weight float64) {
	for t := range sums {
		for f := range sums[t] {
			sums[t][f] *= weight
		}
	}
}

// An observer reads from the evaluators whether one target is up or degraded, and what share of its requests fail.
type observer struct {
	TargetAnswer         // the latest reading
	node         int32   // the target's node in the dependency graph
	losslessNode int32   // the copy of node in which no call is lost in transit
	upAt         float64 // the share of requests that must succeed for the target to be up; 0 means all
}

// timeRates holds how fast the statistics from stats.DownTime to stats.TransitLossTime grow in a state, per second. It
// has the same indexes as a vector.
type timeRates [stats.TransitLossTime + 1]float64

// FailingWithLostCalls returns the share of requests that fail for any reason, including calls lost in transit.
func (w *TargetAnswer) FailingWithLostCalls() float64 {
	return w.Rates[stats.UnservedTime] + w.Rates[stats.TransitLossTime]
}

// newObservers returns an observer for each target of p.
func (p *Program) newObservers() []observer {
	all := make([]observer, len(p.Sys.Targets))
	for t, target := range p.Sys.Targets {
		all[t] = observer{
			TargetAnswer: TargetAnswer{Target: int32(t)},
			node:         int32(target.Node),
			losslessNode: p.Graph.Lossless[target.Node],
			upAt:         target.UpAt,
		}
	}
	return all
}

// read updates w.TargetAnswer from the current state of the evaluators. Calls that are lost in transit count as failed
// requests, but do not affect whether the target is up or degraded.
//
// If evs includes the unannouncedEvaluator, w.rates counts only the requests that fail because of announced
// maintenance.
func (w *observer) read(evs []*graph.Evaluator) {
	actual := &evs[MainEvaluator].Nodes[w.node].Value            // the outcomes of the target's requests
	lossless := &evs[MainEvaluator].Nodes[w.losslessNode].Answer // its state if no call were lost in transit
	w.Up = lossless.Value.Up(w.upAt)
	// OK, Wrong and None are the shares of requests with a correct answer, a wrong answer and no answer.
	w.allFail = lossless.Value.OK == 0
	w.FailingShare = lossless.Value.Wrong + lossless.Value.None
	w.Rates = timeRates{stats.UnservedTime: actual.Wrong + actual.None, stats.WrongAnswerTime: actual.Wrong}
	if !w.Up {
		w.Rates[stats.DownTime] = 1
	} else if !lossless.Full { // full means up and not degraded
		w.Rates[stats.DegradedTime] = 1
	}
	// If lost calls are the only reason why requests fail, count these requests as lost in transit.
	onlyLostCalls := w.node != w.losslessNode && lossless.Value.Up(graph.AllRequests)
	if onlyLostCalls {
		w.Rates[stats.TransitLossTime] = w.Rates[stats.UnservedTime]
		w.Rates[stats.UnservedTime] = 0
	}
	if measuresMaintenance := len(evs) > unannouncedEvaluator; measuresMaintenance {
		// Count only the requests that would succeed without announced maintenance. The target counts as down while
		// there are any.
		withoutMaintenance := &evs[unannouncedEvaluator].Nodes[w.node].Value
		w.Rates = timeRates{stats.UnservedTime: max(0, withoutMaintenance.OK-actual.OK)}
		if w.Rates[stats.UnservedTime] > 0 {
			w.Rates[stats.DownTime] = 1
		}
	}
}
