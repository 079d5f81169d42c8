package montecarlo

import (
	"slices"

	"nines/model"
)

// This file makes rare-event simulation (branches.go) try failures of start dependencies more often.
//
// For example, pods need a registry in order to start. While the registry is down, pod failures that are usually short
// pile up. No single failure shows that harm, and the registry may fail far less often than the pods.
//
// A part is "behind" a start dependency if the dependency needs it, as the registry needs its disk. Parts of the kind
// model.ColdStart are skipped, because such a part is only the timer of a service's cold start.

// startShare is the share of branches that begin with a failure behind a start dependency, on top of their usual share.
// It was chosen by hand, and affects only the width of the intervals.
const startShare = 0.4

// behindStarts reports, by part, whether the part is behind some start dependency.
func (p *program) behindStarts() []bool {
	var nodes []int
	for i := range p.sys.Parts {
		if part := &p.sys.Parts[i]; part.Kind != model.ColdStart {
			nodes = append(nodes, part.StartNeeds...)
		}
	}
	behind := make([]bool, len(p.sys.Parts))
	for _, part := range p.sys.PartsBehind(nodes...) {
		behind[part] = true
	}
	return behind
}

// favorStartNeeds makes branches begin more often with a failure behind a start dependency. first[i] is the
// probability that a branch begins with the failure p.initiators[i]. favorStartNeeds moves startShare of the total to
// the failures behind start dependencies, in proportion to the downtime that each causes. It does nothing if there are
// no such failures.
func (p *program) favorStartNeeds(first []float64) {
	if !p.sys.HasStartNeeds() {
		return
	}
	behind := p.behindStarts()
	byDowntime := make([]float64, len(first))
	for i, o := range p.initiators {
		if o.canBeForced() && o.part != model.None && behind[o.part] {
			byDowntime[i] = o.rate * o.meanRecovery
		}
	}
	total := sum(byDowntime)
	if !(total > 0) {
		return
	}
	for i := range first {
		first[i] = (1-startShare)*first[i] + startShare*byDowntime[i]/total
	}
}

// withStartFailures returns sizes with extra entries if the system has start dependencies. Each size is a number of
// failures that a branch may be forced to have. A start dependency takes one more failure, so the extra entries are 2
// and each size plus one, up to maxForcedFailures. For example, [1, 3] becomes [1, 3, 2, 2, 4].
func (p *program) withStartFailures(sizes []int) []int {
	if !p.sys.HasStartNeeds() {
		return sizes
	}
	all := append(slices.Clone(sizes), 2)
	for _, size := range sizes {
		all = append(all, min(size+1, maxForcedFailures))
	}
	return all
}

// addStartPartners makes a branch prefer to fail a start dependency after the part that needs it. For example, if a pod
// needs a registry to start, it adds the parts behind the registry to p.partners of the pod. It also adds them to the
// partners of everything that can take the pod down, such as its failure domains.
func (p *program) addStartPartners() {
	behind := map[int][]int32{} // by node
	for i := range p.sys.Parts {
		if p.sys.Parts[i].Kind == model.ColdStart {
			continue
		}
		for _, node := range p.sys.Parts[i].StartNeeds {
			if behind[node] == nil {
				cannotFail := func(part int) bool { return p.parts[part].static || len(p.statesOf(part)) < 2 }
				behind[node] = distinct(toInt32(slices.DeleteFunc(p.sys.PartsBehind(node), cannotFail)))
			}
			for _, part := range p.sys.WithSurroundings(i) {
				p.partners[part] = append(p.partners[part], behind[node]...)
			}
		}
	}
}
