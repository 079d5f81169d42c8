package montecarlo

import (
	"context"
	"slices"

	"nines/model"
)

// A standby is a group whose spares take over from its active members. Some standbys fail over too rarely for a warm-up
// to reach their steady state. A placement says which members are active in such standbys of one set. Runs of the
// steady state begin in a placement that is drawn from the steady-state distribution.
//
// That distribution follows from the rates at which one placement changes into another, by the Markov chain tree
// theorem (see leaders.go). Each run estimates these rates anew with branches in a model of the standbys alone, so
// their sampling error is part of the confidence interval.
//
// A branch is a forced failure and the recovery from it. A set is a group of components that interact in time.
// A program is a compiled system, and a process is the state of one simulation of it. A program's planner is the
// process that was used to plan it. A study is a number of independent runs of one kind. A target is a system or
// service whose results are reported.

// An assignment names the active members of a standby.
type assignment struct {
	standby
	holders []int // the active members, one for each active position of the standby
}

// A placementPlan holds what is needed to draw the placements of one set.
type placementPlan struct {
	set           int // an index of program.sets
	standbys      []standby
	placements    [][][]int   // by placement and standby: the active members
	flows         [][]float64 // per second, from one placement to another, as estimated during planning
	alone         *program    // simulates only the standbys and what they depend on, to estimate the flows
	aloneStandbys []standby   // the same standbys, located in that program
}

const (
	// placementsPerRun is how many placements a run combines when warm-ups are short. They are spread evenly over the
	// distribution, which removes most of the variance that the choice adds.
	placementsPerRun = 4

	planningRuns   = 4    // the runs of branches from each placement that estimate placementPlan.flows
	aloneWarmUp    = 1024 // the most events in a warm-up of the program placementPlan.alone
	forgottenCycle = 2    // lifetimes of a component after which its initial age counts as forgotten
)

// planPlacements finds the placements of a set. slow lists the standbys of that set that rarely fail over. It returns
// nil if there are too many placements, if the ages of components decide them, or if branches cannot estimate the rates
// between them. It returns an error if the standbys cannot be compiled by themselves.
func (p *program) planPlacements(ctx context.Context, set int, slow []standby) (*placementPlan, error) {
	alone, err := p.compileAlone(ctx, slow)
	if err != nil {
		return nil, err
	}
	if alone.planner == nil { // a trial met a dependency cycle without a stable state
		return nil, nil
	}
	if !alone.mostlyIdle() || alone.failuresPerRecovery() > maxFailuresPerRecovery { // too busy for branches
		return nil, nil
	}
	plan := &placementPlan{set: set, standbys: slow, alone: alone}
	var first [][]int // the placement of a new system
	for i, s := range slow {
		plan.aloneStandbys = append(plan.aloneStandbys, alone.findStandby(alone.sys.Targets[i].Node))
		coupled := p.setOf(s)
		first = append(first, coupled.AppendHolders(nil, coupled.Start(), s.group))
	}
	// Try the usual number of branches in a run, and then the largest.
	for _, count := range []int{usualBranches, maxBranches} {
		alone.branching.branchesPerRun = count
		plan.placements = [][][]int{first}
		enough := plan.discover(alone.planner)
		if len(plan.placements) > maxStrata || p.ageDecides(plan) {
			return nil, nil
		}
		if enough {
			// Doing this before discover would change the plan, and so invalidate saved states.
			alone.forceOnlyFailovers()
			return plan, nil
		}
	}
	return nil, nil
}

// compileAlone returns the program of some standbys and what they depend on. It has no bad deploys, which never cause
// a failover.
func (p *program) compileAlone(ctx context.Context, standbys []standby) (*program, error) {
	sys := *p.sys
	sys.Targets = nil
	sys.Requirements = nil
	sys.Deploys = slices.Clone(sys.Deploys)
	for i := range sys.Deploys {
		sys.Deploys[i].Rate = 0
	}
	var targets []int
	for i, s := range standbys {
		sys.Targets = append(sys.Targets, model.Target{Name: sys.Nodes[s.node].Name, Node: s.node})
		targets = append(targets, i)
	}
	piece := extract(&sys, targets)
	piece.ratesOnly = true
	piece.subsystems = p.subsystems
	// The effort is divided among the warm-ups of warmRuns runs, so each gets aloneWarmUp events.
	piece.effort = aloneWarmUp * warmRuns
	return compile(ctx, piece)
}

// discover extends plan.placements and fills plan.flows, by simulating branches from each placement. Its argument is a
// process of the program plan.alone. discover stops early if there are more than maxStrata placements.
//
// It reports whether a single run can estimate the rates. That requires at least two placements. Also, at least
// minHandovers branches per run must leave each placement, with at most one exception.
func (plan *placementPlan) discover(alone *process) bool {
	plan.flows = nil
	alone.branches.discovers = true
	defer func() { alone.branches.discovers = false }()
	seldom := 0 // the number of placements that too few branches leave
	for from := 0; from < len(plan.placements) && len(plan.placements) <= maxStrata; from++ {
		mean := make([]float64, maxStrata+1)
		// A handover is a branch that ends in another placement.
		handovers := 0
		for range planningRuns {
			for to, flow := range plan.flowsFrom(alone, from) {
				mean[to] += flow / planningRuns
			}
			handovers += alone.branches.handovers
		}
		plan.flows = append(plan.flows, mean)
		if handovers < planningRuns*minHandovers {
			seldom++
		}
	}
	return len(plan.placements) > 1 && seldom <= 1
}

// ageDecides reports whether a component that ages, and outlives the warm-up, takes a standby down by itself. The
// active member then depends on the ages, and rates between placements do not describe that.
func (p *program) ageDecides(plan *placementPlan) bool {
	for k, s := range plan.standbys {
		set := p.setOf(s)
		for i, part := range set.Parts {
			forgotten := forgottenCycle*p.parts[part].cycle <= p.warmUps[plan.set].time
			if forgotten || !anyHasMemory(p.statesOf(part)[0].Laws()...) {
				continue
			}
			for _, placement := range plan.placements {
				if p.wearOutStops(s, placement[k], i) {
					return true
				}
			}
		}
	}
	return false
}

// wearOutStops reports whether a single failure of a part, with a time that is not exponential, makes the standby s
// stop answering while holders are its active members. local is the part's index in the standby's set.
func (p *program) wearOutStops(s standby, holders []int, local int) bool {
	set := p.setOf(s)
	state := set.WithHolders(set.Start(), s.group, holders)
	for _, failure := range p.statesOf(set.Parts[local])[0].Clocks {
		state[local] = uint16(failure.To)
		if !memoryless(failure.Law) && set.Outcome(state, s.group) == model.NoAnswer {
			return true
		}
	}
	return false
}

// addImpactsOfPlacements adds to p.impacts the harm, such as downtime, that failures do in each placement but the
// first. The harm is weighted by the placement's steady-state probability. p.impacts lists the harm that plain runs may
// miss, and horizon is the length of such a run.
//
// It also appends an entry to p.slowStarts, which records how much the outage rates of the placements differ. atStart
// holds each target's outage rate in the first placement.
func (p *program) addImpactsOfPlacements(x *process, plan *placementPlan, horizon float64, atStart []float64) {
	share := normalize(treeWeights(plan.flows)) // the steady-state probabilities
	start := p.newSlowStart(plan.flows)
	for i := 1; i < len(plan.placements); i++ {
		// A visit ends with a failover, or with the end of the run.
		visits := sum(plan.flows[i]) + 1/horizon // per second spent in the placement
		impacts := p.impactsWith(x, plan.assignments(nil, plan.standbys, i))
		start.compare(atStart, p.outageRates(impacts))
		for _, found := range impacts {
			found.harm *= share[i]
			found.rate = share[i] * min(found.rate, visits)
			p.addImpact(found)
		}
	}
	p.slowStarts = append(p.slowStarts, start)
}

// assignments appends to dst the active members that the placement with the given index gives to each of standbys.
// standbys must be plan.standbys or plan.aloneStandbys.
func (plan *placementPlan) assignments(dst []assignment, standbys []standby, placement int) []assignment {
	for k, s := range standbys {
		dst = append(dst, assignment{standby: s, holders: plan.placements[placement][k]})
	}
	return dst
}

// flowsFrom estimates the rates per second at which failovers leave the placement with the index from. The result is
// indexed by the placement that they lead to. A placement is a choice of the active members of the plan's standbys.
//
// flowsFrom does one run of rare-event simulation in the given process, which must belong to the program plan.alone.
func (plan *placementPlan) flowsFrom(alone *process, from int) []float64 {
	alone.branches.placements = plan
	alone.startMembers = plan.assignments(alone.startMembers[:0], plan.aloneStandbys, from)
	clear(alone.sums)
	alone.runBranchesFrom(from)
	flows := slices.Clone(alone.branches.flows[:])
	for to := range flows {
		// Convert the weighted counts to rates. Branches can have negative weights, so a count may be below 0.
		flows[to] = max(0, flows[to]) / plan.alone.branching.idleTime()
	}
	return flows
}

// currentPlacement returns the index of the placement, or choice of active standby members, in which a branch of
// rare-event simulation has ended. During planning it adds a new placement if necessary. Otherwise an unknown placement
// counts as the placement in which the branch began. So does an unfinished failover.
func (x *process) currentPlacement() int {
	b := &x.branches
	plan := b.placements
	var now [][]int
	for _, s := range plan.aloneStandbys {
		holders := x.appendHolders(nil, s)
		if holders == nil {
			return b.from
		}
		now = append(now, holders)
	}
	for i, known := range plan.placements {
		if slices.EqualFunc(now, known, slices.Equal) {
			return i
		}
	}
	if !b.discovers || len(plan.placements) > maxStrata {
		return b.from
	}
	plan.placements = append(plan.placements, now)
	return len(plan.placements) - 1
}

// sampleWeights returns a weight for each placement of plan, which is a choice of the active members of standbys. It
// estimates the rates between the placements by a new simulation. The weights are unbiased estimates of numbers that
// are proportional to the steady-state probabilities of the placements. They add up to about 1.
func (x *process) sampleWeights(plan *placementPlan) []float64 {
	alone := x.flowProcessFor(plan)
	alone.ctx = x.ctx
	alone.stopped = x.stopped
	alone.events = 0
	alone.nextCheck = 0
	alone.stream.state = x.stream.Uint64()
	var flows [][]float64
	for from := range plan.placements {
		flows = append(flows, plan.flowsFrom(alone, from))
	}
	x.events += alone.events
	x.stopped = x.stopped || alone.stopped
	weights := treeWeights(flows)
	// Dividing by the planned total, a constant, brings the sum near 1 without adding bias.
	plannedTotal := sum(treeWeights(plan.flows))
	for i := range weights {
		weights[i] /= plannedTotal
	}
	return weights
}

// flowProcessFor returns the process in which x estimates the rates between the placements of plan. It creates that
// process on first use.
func (x *process) flowProcessFor(plan *placementPlan) *process {
	if known := x.flowProcesses[plan]; known != nil {
		return known
	}
	if x.flowProcesses == nil {
		x.flowProcesses = map[*placementPlan]*process{}
	}
	if x == x.p.planner { // the tables of the planner already hold the common states
		x.flowProcesses[plan] = plan.alone.planner
	} else {
		x.flowProcesses[plan] = newProcess(plan.alone)
	}
	return x.flowProcesses[plan]
}

// placementPlans returns the plans that a study of kind k uses. A study of branches leaves out the stratified sets, in
// which every choice of active members already gets branches of its own (see leaders.go).
func (p *program) placementPlans(k kind) []*placementPlan {
	var plans []*placementPlan
	for _, plan := range p.placements {
		stratified := k == steadyBranches && slices.Contains(p.branching.strata.sets, plan.set)
		if !stratified {
			plans = append(plans, plan)
		}
	}
	return plans
}

// placementCost returns how many placements (choices of active members) a run of kind k combines, and about how many
// events it spends on their weights. count is placementsPerRun, or 1 if there is no placement plan or that many
// warm-ups would cost too much.
func (p *program) placementCost(k kind) (count int, events float64) {
	plans := p.placementPlans(k)
	for _, plan := range plans {
		b := &plan.alone.branching
		events += float64(len(plan.placements)) * (b.warmUpEvents + b.eventsPerBranch*float64(b.branchesPerRun))
	}
	warm := p.warmUpEvents
	if k == steadyBranches {
		warm = p.branching.warmUpEvents
	}
	// Each placement needs a warm-up of its own, so use only one if several are too expensive.
	if len(plans) == 0 || placementsPerRun*warm*p.eventCost > p.effort/warmRuns {
		return 1, events
	}
	return placementsPerRun, events
}

// overPlacements draws a few placements for a study of kind k, and calls run in each of them. run must fill x.sums.
// overPlacements leaves the weighted total in x.sums. Without placement plans it calls run once.
func (x *process) overPlacements(k kind, run func()) {
	plans := x.p.placementPlans(k)
	if len(plans) == 0 {
		run()
		return
	}
	// A run of branches stays in its placement, so some runs must begin in the rare placements too. evenShare is
	// the share of the draws that treat all placements as equally likely.
	evenShare := 0.0
	if k == steadyBranches {
		evenShare = 0.5 / float64(len(plans))
	}
	samplers := make([]placementSampler, len(plans))
	for i, plan := range plans {
		samplers[i] = x.newPlacementSampler(plan, evenShare)
	}
	count, _ := x.p.placementCost(k)
	total := make([]vector, len(x.sums))
	for n := range count {
		weight := 1.0
		for i, plan := range plans {
			placement, ratio := samplers[i].nth(n, count)
			weight *= ratio
			x.startMembers = plan.assignments(x.startMembers, plan.standbys, placement)
		}
		clear(x.sums)
		// The causes of downtime that run logs after this mark get the same weight as its statistics.
		first := x.answers.causes.mark()
		run()
		x.answers.causes.weighSince(first, weight)
		x.startMembers = x.startMembers[:0]
		for t := range total {
			total[t].add(&x.sums[t], weight)
		}
	}
	copy(x.sums, total)
}

// A placementSampler draws the placements of one plan for one run.
type placementSampler struct {
	weights []float64 // by placement: the result of sampleWeights
	chances []float64 // by placement: the probability of drawing it
	offset  float64   // the quantile of the first draw
}

// newPlacementSampler returns a sampler that draws the placements of plan by newly estimated weights. The share
// evenShare of its draws treats all placements as equally likely instead.
func (x *process) newPlacementSampler(plan *placementPlan, evenShare float64) placementSampler {
	s := placementSampler{weights: x.sampleWeights(plan)}
	for _, share := range normalize(slices.Clone(s.weights)) {
		s.chances = append(s.chances, (1-evenShare)*share+evenShare/float64(len(s.weights)))
	}
	s.offset = x.stream.Float64()
	return s
}

// nth returns the nth of count placements, and its weight divided by the probability of drawing it. It uses systematic
// sampling: the quantiles of the draws are evenly spaced from s.offset on, and wrap around at 1.
func (s *placementSampler) nth(n, count int) (placement int, weight float64) {
	u := s.offset + float64(n)/float64(count)
	if u >= 1 {
		u--
	}
	placement = drawBy(len(s.chances), u, func(i int) float64 { return s.chances[i] })
	return placement, s.weights[placement] / s.chances[placement]
}

// drawPlacements draws one placement (a choice of active members) for each plan, and appends it to x.startMembers. It
// uses the steady-state probabilities that were found during planning, and is for runs that cannot be weighted.
func (x *process) drawPlacements() {
	for _, plan := range x.p.placements {
		share := normalize(treeWeights(plan.flows))
		drawn := drawBy(len(share), x.stream.Float64(), func(i int) float64 { return share[i] })
		x.startMembers = plan.assignments(x.startMembers, plan.standbys, drawn)
	}
}

// appendHolders appends the active members of a standby to dst. It appends nothing during a failover.
func (x *process) appendHolders(dst []int, s standby) []int {
	return x.p.setOf(s).AppendHolders(dst, x.details[x.modules[s.module].state].joint, s.group)
}

// assign makes the members of an assignment active, unless their standby is in the middle of a failover.
func (x *process) assign(a assignment) {
	var room [4]int // avoids an allocation for the usual numbers of active members
	now := x.appendHolders(room[:0], a.standby)
	if len(now) == 0 || slices.Equal(now, a.holders) {
		return
	}
	m := &x.modules[a.module]
	from := m.state
	joint := x.p.setOf(a.standby).WithHolders(x.details[from].joint, a.group, a.holders)
	x.goTo(a.module, x.stateID(m.rule, joint))
	if m.timed {
		x.updateTimers(a.module, from, m.state, noClock)
	}
}
