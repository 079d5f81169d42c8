package engine

import (
	"cmp"
	"slices"

	"nines/model"
	"nines/montecarlo/internal/graph"
)

// This file estimates the harm of the static parts that a simulation may never draw as down.

// A StaticHarm is one or two static parts, and the further share of the requests to a target that fails while they are down.
type StaticHarm struct {
	Parts []int
	Loss  float64
}

// maxPairedStatics limits the parts whose pairs are tried, which takes 32,640 evaluations.
const maxPairedStatics = 256

// StaticHarms returns the harmful parts and pairs of each target. It tries pairs of the parts that are most often down.
func (p *Program) StaticHarms() [][]StaticHarm {
	drawn := slices.DeleteFunc(slices.Clone(p.StaticParts), func(part int) bool { return !p.Sys.Parts[part].IsDrawn() })
	slices.SortStableFunc(drawn, func(a, b int) int { return cmp.Compare(p.Sys.Parts[b].Static.Q, p.Sys.Parts[a].Static.Q) })

	ev := p.initialEvaluator(p.Graph)
	observers := p.newObservers()
	// takeDown returns the failing share of each target that changes when the part goes down too.
	takeDown := func(part int) map[int32]float64 {
		ev.Propagate()
		ev.ChangedTargets = ev.ChangedTargets[:0]
		ev.SetPart(part, model.Down)
		ev.Propagate()
		loss := map[int32]float64{}
		for _, t := range ev.ChangedTargets {
			observers[t].read([]*graph.Evaluator{ev})
			loss[t] = observers[t].FailingShare
		}
		return loss
	}
	alone := make([]map[int32]float64, len(drawn))
	harms := make([][]StaticHarm, len(observers))
	for i, part := range drawn {
		alone[i] = takeDown(part)
		for k := 0; k < i && i < maxPairedStatics; k++ {
			for t, loss := range takeDown(drawn[k]) {
				if further := loss - alone[i][t] - alone[k][t]; further > 0 {
					harms[t] = append(harms[t], StaticHarm{Parts: []int{drawn[k], part}, Loss: further})
				}
			}
			ev.SetPart(drawn[k], model.Up)
		}
		ev.SetPart(part, model.Up)
	}
	for t, target := range p.Sys.Targets {
		critical := p.criticality(target.Node)
		for i, part := range drawn {
			if loss := cmp.Or(alone[i][int32(t)], critical[part]); loss > 0 {
				harms[t] = append(harms[t], StaticHarm{Parts: []int{part}, Loss: loss})
			}
		}
	}
	return harms
}

// criticality estimates, by part, the probability that enough other parts are down for its failure to reach root. If a gate
// can lose r members, r of the others must be down. With the sum u of their unavailabilities, that is at most u^r / r!.
func (p *Program) criticality(root int) map[int]float64 {
	sys := p.Sys.Hard()
	down := map[int]float64{} // by node: the sum of the unavailabilities below it
	var sumBelow func(node int) float64
	sumBelow = func(node int) float64 {
		if sum, known := down[node]; known {
			return sum
		}
		down[node] = 0 // for a dependency cycle
		sum := 0.0
		if n := &sys.Nodes[node]; n.Kind == model.Leaf {
			for _, part := range sys.WithSurroundings(n.Part) {
				sum += p.unavailabilityOf(part)
			}
		} else if n.Kind == model.Service && n.Deploys != model.None {
			sum = sys.Deploys[n.Deploys].MeanLive()
		}
		for _, child := range sys.Dependencies(node) {
			sum += sumBelow(child)
		}
		down[node] = min(1, sum)
		return down[node]
	}
	ofPart, ofNode := map[int]float64{}, map[int]float64{}
	var visit func(node int, chance float64)
	visit = func(node int, chance float64) {
		if chance <= ofNode[node] {
			return
		}
		ofNode[node] = chance
		n := &sys.Nodes[node]
		if n.Kind == model.Leaf {
			for _, part := range sys.WithSurroundings(n.Part) {
				ofPart[part] = max(ofPart[part], chance)
			}
		}
		members := 0.0
		for _, child := range n.Children {
			members += sumBelow(child)
		}
		for i, child := range sys.Dependencies(node) {
			othersDown := 1.0
			for r := 1; i < len(n.Children) && r <= spareMembers(n); r++ {
				othersDown *= (members - sumBelow(child)) / float64(r)
			}
			visit(child, chance*min(1, othersDown))
		}
	}
	visit(root, 1)
	return ofPart
}

// spareMembers returns how many children n can lose. It is at most 1 if a capacity may be exceeded earlier.
func spareMembers(n *model.Node) int {
	switch {
	case n.Kind == model.Else:
		return len(n.Children) - 1
	case n.Kind != model.AtLeast && n.Kind != model.Standby && !n.Kind.IsGroup():
		return 0
	case n.Loads != nil:
		return min(1, len(n.Children)-n.K)
	}
	return len(n.Children) - max(1, n.K)
}

// unavailabilityOf returns the probability that a part is not up in the steady state, if it were independent.
func (p *Program) unavailabilityOf(part int) float64 {
	if static := p.Sys.Parts[part].Static; static != nil {
		return static.Q
	}
	sum := 0.0
	for _, share := range p.Parts[part].share[1:] {
		sum += share
	}
	return sum
}
