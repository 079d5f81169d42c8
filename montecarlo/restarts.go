package montecarlo

import (
	"slices"

	"nines/model"
)

// This file estimates the mean time to failure (MTTF) of a system whose standbys rarely fail over. A new system starts
// with the first member of each standby active. If failovers are about as rare as outages, its MTTF can differ from the
// steady state's time between outages by a large factor.
//
// A choice of active members is called a placement, and a new system is in placement 0. Imagine that every outage
// restarts the system in placement 0. The mean time between outages is then the MTTF.
//
// A study of restarts estimates that time. It forces failures in each placement, and measures the rate of outages and
// the rates of failovers without an outage. treeWeights turns these rates into unbiased weights of the placements.

// restartFlows returns the rates from each placement to each other one, as estimated during planning.
//
// The placements come from one of two sources: the strata by which branches are sampled (leaders.go), or a single
// placementPlan. In the second case, restartFlows also returns that plan. It returns nil if there is no source, or more
// than one.
func (p *program) restartFlows() ([][]float64, *placementPlan) {
	plans := p.placementPlans(steadyBranches)
	strata := &p.branching.strata
	switch {
	case len(plans) == 0 && strata.states != nil:
		return strata.flows, nil
	case len(plans) == 1 && strata.states == nil:
		return plans[0].flows, plans[0]
	}
	return nil, nil
}

// needsRestarts reports whether the time to failure of target needs a study of restarts. It does if the target may fail
// while its active members still depend on how the system started. To be precise, the expected number of outages in
// that period must exceed negligibleStartError. If planning found no outage to judge by, the study is assumed to be
// needed.
//
// It returns false if restartFlows returns nil, if the system has static parts, or if target has no time to failure.
func (p *program) needsRestarts(target int) bool {
	if flows, _ := p.restartFlows(); flows == nil || !p.scopes[target].hasMTTF || len(p.staticParts) > 0 {
		return false
	}
	// The impacts are the results of the failures that planning tried out. They may include no outage.
	steadyRate := p.outageRates(p.impacts[target])[target]
	worstRate := steadyRate * p.maxStartFactor(target) // with the least favorable active members
	return slices.ContainsFunc(p.slowStarts, func(s slowStart) bool {
		expectedOutages := worstRate * s.time // s.time is how long the start still matters
		return worstRate == 0 || expectedOutages > negligibleStartError
	})
}

// planRestarts adds the necessary studies of restarts to s. It considers each steady-state study of branches that may
// have to give the time to failure. It adds one study of restarts for it if needsRestarts is true for any of its
// targets.
func (s *simulation) planRestarts() {
	for _, steady := range slices.Clone(s.studies) {
		// steady.lives simulates a new system until its first outage. The branches are the fallback in case that takes
		// too long.
		mayGiveMTTF := steady.kind == steadyBranches && steady.lives != nil
		if !mayGiveMTTF {
			continue
		}
		for t := range steady.totals {
			if steady.restarts == nil && steady.program.needsRestarts(t) {
				steady.restarts = s.addStudy(restarts, steady.program, steady.processes)
				steady.restarts.steadyState = steady
			}
		}
	}
}

// runRestarts simulates branches from each placement of the active members, and weights them as in a process that
// returns to the first placement after every outage. It leaves the weighted total in x.sums.
func (x *process) runRestarts() {
	b := &x.branches
	idleTime := x.p.branching.idleTime()
	planned, plan := x.p.restartFlows()
	b.discovers = false
	if plan == nil {
		b.strata = &x.p.branching.strata
	} else {
		// The plan was made with a smaller program, and its field aloneStandbys numbers the standbys as nodes of that
		// program. These branches run in the whole program, so use a copy that has the whole program's numbers.
		inWhole := *plan
		inWhole.aloneStandbys = plan.standbys
		b.placements = &inWhole
	}
	sums := make([][]vector, len(planned))
	// survivals[from][t][to] is the weight of the branches that lead from one placement to another without an outage
	// of target t.
	survivals := make([][]flowWeights, len(planned))
	for from := range planned {
		if plan != nil {
			x.startMembers = plan.assignments(x.startMembers[:0], plan.standbys, from)
		}
		survivals[from] = make([]flowWeights, len(x.sums))
		b.survivals = survivals[from]
		x.runBranchesFrom(from)
		sums[from] = slices.Clone(x.sums)
		clear(x.sums)
	}
	b.placements = nil
	b.survivals = nil
	x.startMembers = x.startMembers[:0]

	// The results of treeWeights are only proportional to the steady-state probabilities. Dividing them by
	// plannedTotal brings their sum near 1.
	plannedTotal := sum(treeWeights(planned))
	flows := make([][]float64, len(planned))
	for t := range x.sums {
		for from := range flows {
			flows[from] = survivals[from][t][:]
			if from > 0 { // an outage leads back to placement 0
				flows[from][0] += sums[from][t][firstOutageCount]
			}
			for to, flow := range flows[from] {
				// Convert weights to rates. Branches can have negative weights, so a sum may be below 0.
				flows[from][to] = max(0, flow) / idleTime
			}
		}
		for from, weight := range treeWeights(flows) {
			x.sums[t].add(&sums[from][t], weight/plannedTotal)
		}
	}
}

// restartPrecision returns the relative half-width of the confidence interval of target t's time to failure. s must be
// a study of restarts. The result is 0 if another study gives that time.
func (s *study) restartPrecision(t int, confidence float64) float64 {
	if !s.steadyState.estimatesMTTF(t) || !s.program.needsRestarts(t) {
		return 0
	}
	found := s.sample(t, confidence)
	return found.precision(firstOutageCount, found.rate(firstOutageCount, timeToOutage))
}

// addTimeToFailure adds to f, as measure m, the time to failure that the study of branches s gives for target t. It
// uses the restarts if they apply and have found enough outages, and the steady state's time between outages otherwise.
func (f *finding) addTimeToFailure(s *study, t int, m model.Measure, confidence float64) {
	if s.restarts == nil || s.restarts.runs <= 1 || !s.program.needsRestarts(t) {
		f.addFailureInterval(s.sample(t, confidence), m, s.program, t)
		return
	}
	found := s.restarts.sample(t, confidence)
	e := found.rate(firstOutageCount, timeToOutage).mapDecreasing(inverse)
	if e.side != twoSided || found.effectiveRuns(firstOutageCount) < minFreshRuns { // too few outages
		f.addFailureInterval(s.sample(t, confidence), m, s.program, t)
		return
	}
	// The restarts account for the first active members, but not for the initial ages and calendars. Widen the interval
	// by the time for which those matter (the mixing time), relative to the result.
	widening := 1 + s.program.mixingTimeOf(s.program.branching.sets)/e.value
	e.low /= widening
	e.high *= widening
	f.add(m, e, found)
}
