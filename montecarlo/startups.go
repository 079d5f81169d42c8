package montecarlo

import (
	"slices"

	"nines/model"
)

// A start dependency is a service that a component needs in order to start again after a failure. While it is down,
// failures that are usually short pile up. No single failure shows that harm, and the dependency may fail far less
// often than the components that wait for it. The parts "behind" a start dependency are those that it depends on.
//
// Rare-event simulation follows branches, which are sequences of forced failures (branches.go). This file steers the
// branches toward failures behind start dependencies. An initiator is a failure that can begin a branch.
//
// A program is a model compiled for simulation, and a part is a component or failure domain. A part of the kind
// model.ColdStart is only the timer of a service's cold start, so this file skips its start dependencies (StartNeeds).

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

// withStartFailures extends sizes, which lists how many failures a branch may be forced to have. If the system has
// start dependencies, it appends 2, and each size plus one more failure for the dependency. For example, [1, 3] becomes
// [1, 3, 2, 2, 4]. No increased size exceeds maxForcedFailures.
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

// addStartPartners makes branches combine the failure of a part with failures behind its start dependencies.
// p.partners[i] lists the parts that a branch prefers to fail next once part i has failed. The parts behind a start
// dependency are added to the list of the dependent part. They are also added to the lists of everything that can take
// that part down, such as its failure domains.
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
