package sampling

import (
	"slices"

	"nines/model"
	"nines/montecarlo/internal/graph"
	"nines/montecarlo/internal/random"
)

// This file makes rare-event simulation try failures of start dependencies more often. That simulation forces a few
// failures and follows the recovery from them, which is called a branch (see branches.go).
//
// For example, pods need a registry in order to start. While the registry is down, pod failures that are usually short
// pile up. No single failure shows that harm, and the registry may fail far less often than the pods.

// startShare is the share of branches that are set aside to begin with the failure of a start dependency. It was chosen
// by hand, and affects only the width of the confidence intervals.
const startShare = 0.4

// behindStarts reports, by part, whether the part is behind a start dependency, that is, whether a start dependency
// needs it. For example, a registry that pods need in order to start may need a disk. It ignores the start dependencies
// of a model.ColdStart part, which is only the timer of a service's cold start.
func (p *Plan) behindStarts() []bool {
	var nodes []int
	for i := range p.Sys.Parts {
		if part := &p.Sys.Parts[i]; part.Kind != model.ColdStart {
			nodes = append(nodes, part.StartNeeds...)
		}
	}
	behind := make([]bool, len(p.Sys.Parts))
	for _, part := range p.Sys.PartsBehind(nodes...) {
		behind[part] = true
	}
	return behind
}

// favorStartNeeds makes branches begin more often with a failure behind a start dependency. first[i] is the
// probability that a branch begins with the failure p.Initiators[i]. favorStartNeeds moves startShare of the total to
// the failures behind start dependencies, in proportion to the downtime that each causes. It does nothing if there are
// no such failures.
func (p *Plan) favorStartNeeds(first []float64) {
	if !p.Sys.HasStartNeeds() {
		return
	}
	behind := p.behindStarts()
	byDowntime := make([]float64, len(first))
	for i, o := range p.Initiators {
		if o.canBeForced() && o.part != model.None && behind[o.part] {
			byDowntime[i] = o.rate * o.meanRecovery
		}
	}
	total := random.Sum(byDowntime)
	if !(total > 0) {
		return
	}
	for i := range first {
		first[i] = (1-startShare)*first[i] + startShare*byDowntime[i]/total
	}
}

// withStartFailures adds to sizes the numbers of failures that an outage takes if a start dependency fails too. Each
// size is a number of failures that a branch may be forced to have. The result may contain duplicates. It is sizes
// itself if the system has no start dependencies.
func (p *Plan) withStartFailures(sizes []int) []int {
	if !p.Sys.HasStartNeeds() {
		return sizes
	}
	const partAndStartDependency = 2
	all := append(slices.Clone(sizes), partAndStartDependency)
	for _, size := range sizes {
		all = append(all, min(size+1, maxForcedFailures)) // the same failures, and a start dependency
	}
	return all
}

// addStartPartners makes a branch prefer to fail a start dependency after the part that needs it. p.partners lists, for
// each part, the parts that a branch prefers to fail next.
//
// For example, suppose that a pod needs a registry in order to start. The parts behind the registry then become
// partners of the pod. They also become partners of everything that can take the pod down, such as its failure domains.
func (p *Plan) addStartPartners() {
	behind := map[int][]int32{} // by node of a start dependency: the parts behind it that can fail
	for i := range p.Sys.Parts {
		if p.Sys.Parts[i].Kind == model.ColdStart {
			continue
		}
		for _, node := range p.Sys.Parts[i].StartNeeds {
			if behind[node] == nil {
				cannotFail := func(part int) bool { return p.Parts[part].Static || len(p.StatesOf(part)) < 2 }
				behind[node] = graph.Distinct(graph.ToInt32(slices.DeleteFunc(p.Sys.PartsBehind(node), cannotFail)))
			}
			for _, part := range p.Sys.WithSurroundings(i) {
				p.partners[part] = append(p.partners[part], behind[node]...)
			}
		}
	}
}
