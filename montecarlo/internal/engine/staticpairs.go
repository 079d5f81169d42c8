package engine

import (
	"cmp"
	"slices"

	"nines/model"
	"nines/montecarlo/internal/graph"
)

// A StaticPair is two static parts that fail more requests to a target together than they do apart.
type StaticPair struct {
	Parts [2]int
	Loss  float64 // the further share of the requests that fails
}

// maxPairedStatics limits the parts whose pairs are tried, which takes 32,640 evaluations.
const maxPairedStatics = 256

// StaticPairs returns the harmful pairs of each target, while all parts that fail over time are up. It tries only the
// parts that are most often down.
func (p *Program) StaticPairs() [][]StaticPair {
	ev := p.newEvaluator(p.Graph)
	var drawn []int
	for _, part := range p.StaticParts {
		if p.Sys.Parts[part].IsDrawn() {
			drawn = append(drawn, part)
		} else if p.Sys.Parts[part].IsAlwaysDown() {
			ev.SetPart(part, model.Down)
		}
	}
	slices.SortStableFunc(drawn, func(a, b int) int { return cmp.Compare(p.Sys.Parts[b].Static.Q, p.Sys.Parts[a].Static.Q) })
	drawn = drawn[:min(len(drawn), maxPairedStatics)]

	observers := p.newObservers()
	evaluators := []*graph.Evaluator{ev}
	// lossWith returns the failing share of each target that changes when the part goes down too.
	lossWith := func(part int) map[int32]float64 {
		ev.Propagate()
		ev.ChangedTargets = ev.ChangedTargets[:0]
		ev.SetPart(part, model.Down)
		ev.Propagate()
		loss := map[int32]float64{}
		for _, t := range ev.ChangedTargets {
			observers[t].read(evaluators)
			loss[t] = observers[t].FailingShare
		}
		return loss
	}
	alone := make([]map[int32]float64, len(drawn))
	pairs := make([][]StaticPair, len(observers))
	for i, part := range drawn {
		alone[i] = lossWith(part)
		for k, other := range drawn[:i] {
			for t, loss := range lossWith(other) {
				if loss -= alone[i][t] + alone[k][t]; loss > 0 {
					pairs[t] = append(pairs[t], StaticPair{Parts: [2]int{other, part}, Loss: loss})
				}
			}
			ev.SetPart(other, model.Up)
		}
		ev.SetPart(part, model.Up)
	}
	return pairs
}
