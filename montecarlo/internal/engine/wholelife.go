package engine

import (
	"math"

	"nines/model"
	"nines/montecarlo/internal/stats"
)

// This file runs a new system with one target until that target is down for good.

// FinalOutage returns the length in seconds beyond which an outage counts as permanent. An exponential recovery takes 20
// times its mean once in 500 million. Four weeks allow for working hours, failovers and rollbacks.
func (p *Program) FinalOutage() float64 {
	longest := 0.0
	for i := range p.Sys.Parts {
		a := &p.Sys.Parts[i].Automaton
		for _, failure := range a.States[0].Clocks {
			longest = max(longest, meanRecoveryTime(a, failure.To))
		}
	}
	return 20*longest + 4*model.Week + p.Sys.Targets[0].Over/p.Sys.Targets[0].Hours.Share()
}

// A life that has lasted for both LongLife and longLifeEvents is cut short. No system stays in service for that long.
const (
	LongLife       = 100 * model.Year
	longLifeEvents = 1 << 20
)

// RunWholeLife does a plain run of a new system until its target has not worked for finalOutage seconds, and reports
// whether that happened within maxEvents, or else whether the life was cut short. The SimulatedTime in x.Sums ends when
// the target last worked. It works while it is up or, with anyRequest, while any request succeeds.
func (x *Process) RunWholeLife(anyRequest bool, finalOutage float64, maxEvents int64) (hasEnded, isCut bool) {
	clear(x.Sums)
	x.BeginRun(FromNewSystem)
	life := 0.0
	for first := x.Events; !hasEnded && !isCut && x.Events-first < maxEvents; {
		works := x.works(anyRequest)
		wait := math.Inf(1)
		if !works {
			wait = max(0, life+finalOutage-x.Elapsed)
		}
		hasEnded = !x.Advance(wait)
		inServiceHours := x.Answers.Ledgers == nil || x.Answers.Ledgers[0].Meter.time > 0
		if works && inServiceHours {
			life = x.Elapsed
		}
		isCut = life > LongLife && x.Events-first > longLifeEvents
	}
	x.FinishRun()
	x.Sums[0][stats.SimulatedTime] = life * x.P.Sys.Targets[0].Hours.Share()
	return hasEnded, isCut
}

func (x *Process) works(anyRequest bool) bool {
	if x.P.MeasuresPlannedDowntime() { // The rows hold only the harm that the maintenance adds.
		x.syncStructure()
		x.Answers.refresh()
		return x.Answers.Evaluators[MainEvaluator].Nodes[x.P.Sys.Targets[0].Node].Value.OK > 0
	}
	answer := x.Answers.AnswerIn(x.Row, 0)
	return answer.Up || anyRequest && !answer.allFail
}
