package montecarlo

import (
	"slices"

	"nines/model"
)

// This file stratifies rare-event simulation by the active members of standbys.
//
// That is needed if the members of a standby differ. One member may hardly ever be active, and yet cause half of the
// outages. Or the active member may change too rarely for any warm-up. Waiting for failovers to occur by themselves
// would miss both effects. So each choice of active members becomes a stratum, and every run forces failures in every
// stratum. The same branches also estimate the failover rates between the strata.
//
// The results of the strata are then weighted by their steady-state probabilities. By the Markov chain tree theorem,
// these are proportional to a sum over spanning trees (Leighton and Rivest, IEEE Transactions on Information Theory 32,
// 1986; see treeWeights). The estimate of that sum is unbiased, because a tree uses at most one rate from each stratum,
// and the strata are simulated independently.

// strata lists the choices of active members in some sets of interacting components. For each choice, or stratum, it
// holds the state of these sets while no recovery is under way.
type strata struct {
	sets    []int           // indexes of program.sets
	modules []int32         // all modules of these sets
	states  [][]model.Joint // by stratum and module
	flows   [][]float64     // the rates from one stratum to another, per second, as estimated during planning
}

const (
	maxStrata     = 8
	maxStrataSets = 4       // the most sets that are tried
	strataEvents  = 1 << 18 // the most events for trying one stratum

	// minHandovers is the least number of trial branches that must end in another stratum. With fewer, most runs would
	// estimate the rates as 0.
	minHandovers = 8
)

// chooseStrata returns the strata for the branches of p, using x for trials. A set is a candidate if it has a standby
// whose members differ, and no timer in its initial state. chooseStrata tries up to maxStrataSets candidates, and keeps
// each one that adds usable strata. The result is empty if it keeps none, or if p does not suit stratified branches.
func (p *program) chooseStrata(x *process) (chosen strata) {
	// Skip a program that only estimates failover rates, and one whose branches are so long that few fit into a trial.
	const minTrialBranches = 16
	if p.ratesOnly || !p.branchesApply() || p.failuresPerRecovery() > strataEvents/minTrialBranches {
		return chosen
	}
	tried := 0
	for i, set := range p.sets {
		modules := p.branching.setPools[i].modules
		// A stratum cannot store how long a timer has been running.
		hasTimers := slices.ContainsFunc(modules, func(m int32) bool {
			return len(x.details[x.modules[m].initial].timers) > 0
		})
		if hasTimers || tried == maxStrataSets || !slices.ContainsFunc(set.Groups, p.isMixedStandby) {
			continue
		}
		tried++
		more := strata{sets: append(slices.Clone(chosen.sets), i), modules: slices.Concat(chosen.modules, modules)}
		// Keep the set only if it adds strata.
		if x.tryStrata(&more) && len(more.states) > max(1, len(chosen.states)) {
			chosen = more
		}
	}
	return chosen
}

// isMixedStandby reports whether a node is a standby whose members, or the domains around them, may behave differently.
// A member that is more than a single part always counts as different.
func (p *program) isMixedStandby(node int) bool {
	n := &p.sys.Nodes[node]
	return n.Kind == model.Standby && slices.ContainsFunc(n.Children, func(child int) bool {
		first := &p.sys.Nodes[n.Children[0]]
		member := &p.sys.Nodes[child]
		// A member that is more than a single part is assumed to differ.
		if first.Kind != model.Leaf || member.Kind != model.Leaf {
			return true
		}
		// firstAlike is the index of the first part that behaves identically.
		alike := func(a, b int) bool { return a == b || p.parts[a].firstAlike == p.parts[b].firstAlike }
		return !slices.EqualFunc(p.sys.WithEnclosing(first.Part), p.sys.WithEnclosing(member.Part), alike)
	})
}

// tryStrata fills s.states and s.flows by simulating branches from each stratum that it finds. It reports whether the
// strata are usable, which requires all of the following:
//
//   - There are at most maxStrata of them, and none has a timer.
//   - Every failure in them is an initiator, which is a failure that a branch can begin with.
//   - Trial branches often fail over to another stratum (see minHandovers). One stratum may be an exception.
func (x *process) tryStrata(s *strata) bool {
	plan := &x.p.branching
	b := &x.branches
	defer func() { b.strata = nil }()
	x.reset()
	b.strata = s
	b.discovers = true
	x.currentStratum() // adds the initial state
	seldom := 0        // the number of strata that too few branches leave
	// s.states grows during the loop, as branches discover new strata.
	for i := 0; i < len(s.states); i++ {
		x.reset()
		x.enterStratum(s, i)
		if !x.suitsStratum(s.modules) {
			return false
		}
		row := x.currentRow() // identifies how well the targets serve requests in the idle state
		end := x.events + strataEvents
		n := 0
		const offset = 0.5 // not random, since a trial need not be unbiased
		for ; n < 2*plan.branchesPerRun && x.events < end; n++ {
			x.nthBranch(row, n, offset, offset)
		}
		x.discardRecorded()
		if b.handovers < minHandovers { // too few branches have ended in another stratum
			seldom++
		}
		if len(s.states) > maxStrata || seldom > 1 {
			return false
		}
		flows := slices.Clone(b.flows[:])
		for to := range flows {
			// Each of the n branches represents plan.interval seconds, so this converts weighted counts to rates.
			flows[to] /= float64(n) * plan.interval
		}
		s.flows = append(s.flows, flows)
	}
	return true
}

// suitsStratum reports whether the current states of modules can form a stratum. They must have no timers, and a branch
// must be able to begin with each of their failures.
func (x *process) suitsStratum(modules []int32) bool {
	for _, module := range modules {
		first, count := x.failuresNow(module)
		if len(x.details[x.modules[module].state].timers) > 0 {
			return false
		}
		for _, failure := range x.transitions[first : first+count] {
			if !x.p.isInitiator(module, failure.clock) {
				return false
			}
		}
	}
	return true
}

// enterStratum puts the modules of s into their states for stratum i. It records i as the start of the next branches,
// and resets the counts of the branches that end in another stratum.
func (x *process) enterStratum(s *strata, i int) {
	for k, module := range s.modules {
		x.goTo(module, x.stateID(x.modules[module].rule, s.states[i][k]))
	}
	x.branches.from = i
	x.branches.flows = flowWeights{}
	x.branches.handovers = 0
}

// currentStratum returns the index of the stratum that matches the current state of x. If none matches during planning,
// it adds a stratum, unless there are already more than maxStrata. In all other cases without a match, it returns the
// stratum in which the current branch began.
func (x *process) currentStratum() int {
	b := &x.branches
	isInState := func(module int32, s model.Joint) bool {
		return slices.Equal(x.details[x.modules[module].state].joint, s)
	}
	for i, states := range b.strata.states {
		if slices.EqualFunc(b.strata.modules, states, isInState) {
			return i
		}
	}
	if !b.discovers || len(b.strata.states) > maxStrata {
		return b.from
	}
	var states []model.Joint
	for _, module := range b.strata.modules {
		states = append(states, x.details[x.modules[module].state].joint)
	}
	b.strata.states = append(b.strata.states, states)
	return len(b.strata.states) - 1
}

// runBranches does one run of rare-event simulation of the steady state, and leaves its statistics in x.sums. For slow
// standbys that have no strata, overPlacements first draws the active members.
func (x *process) runBranches() { x.overPlacements(steadyBranches, x.runStrata) }

// runStrata simulates branches from each stratum, and leaves their weighted total in x.sums. The weights are
// proportional to the steady-state probabilities of the strata, as estimated from the same branches. Without strata it
// simulates a single set of branches.
func (x *process) runStrata() {
	plan := &x.p.branching
	b := &x.branches
	if plan.strata.states == nil {
		const onlyStratum = 0
		x.runBranchesFrom(onlyStratum)
		return
	}
	b.strata = &plan.strata
	b.discovers = false
	n := len(plan.strata.states)
	flows := make([][]float64, n)
	sums := make([][]vector, n)
	// The causes of downtime that stratum i logs lie between marks[i] and marks[i+1].
	marks := []int{x.answers.causes.mark()}
	for i := range n {
		x.runBranchesFrom(i)
		marks = append(marks, x.answers.causes.mark())
		sums[i] = slices.Clone(x.sums)
		flows[i] = slices.Clone(b.flows[:])
		clear(x.sums)
		for to := range flows[i] {
			flows[i][to] /= plan.idleTime()
		}
	}
	plannedTotal := sum(treeWeights(plan.strata.flows)) // a constant that brings the total weight near 1
	for i, weight := range treeWeights(flows) {
		for t := range x.sums {
			x.sums[t].add(&sums[i][t], weight/plannedTotal)
		}
		x.answers.causes.weigh(marks[i], marks[i+1], weight/plannedTotal)
	}
}

// minFlow is added to every rate, per second, because the elimination cannot handle a state that is never left.
const minFlow = 1e-35

// treeWeights returns numbers that are proportional to the steady-state probabilities of the Markov chain with the
// given rates. Each is the sum, over the spanning trees that lead to its state, of the product of the tree's rates.
func treeWeights(rates [][]float64) []float64 {
	chain := make([][]float64, len(rates))
	for i := range chain {
		for _, rate := range rates[i][:len(rates)] { // a row may have spare elements at its end
			chain[i] = append(chain[i], rate+minFlow)
		}
	}
	weights := stationary(chain)
	// stationary gives state 0 the weight 1. Rescale, so that state 0 gets its sum over spanning trees instead. That
	// sum is the product of the pivots of the elimination. stationary has overwritten chain, and the pivot of state k
	// is now the sum of chain[k][:k].
	pivots := 1.0
	for k := 1; k < len(chain); k++ {
		pivots *= sum(chain[k][:k])
	}
	for i := range weights {
		weights[i] *= pivots
	}
	return weights
}

// addImpactsOfStrata tries out failures in each stratum except the first, and adds their impacts to p.impacts. Each
// impact is weighted by the steady-state probability of its stratum.
//
// It also appends to p.slowStarts a record of how much the outage rates differ between the strata. atStart holds each
// target's outage rate in the first stratum.
func (p *program) addImpactsOfStrata(x *process, atStart []float64) {
	s := &p.branching.strata
	initiators := slices.Clone(p.initiators) // the trials overwrite their mean recovery times
	start := p.newSlowStart(s.flows)
	for i := 1; i < len(s.states); i++ {
		x.reset()
		x.enterStratum(s, i)
		share := normalize(treeWeights(s.flows))[i]
		impacts := p.tryInitiators(x)
		start.compare(atStart, p.outageRates(impacts))
		for _, impact := range impacts {
			impact.harm *= share
			// A rare impact is limited by its own rate, and a frequent one by the rate of visits to the stratum.
			impact.rate = share * min(impact.rate, sum(s.flows[i]))
			p.addImpact(impact)
		}
	}
	p.initiators = initiators
	p.slowStarts = append(p.slowStarts, start)
}
