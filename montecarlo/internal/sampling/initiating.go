package sampling

import (
	"math"
	"sort"

	"nines/model"
	"nines/model/dist"
	"nines/montecarlo/internal/engine"
)

// Rare-event simulation forces a failure and follows the recovery from it, in a so-called branch (see branches.go).
// This file chooses the failure that begins a branch. Drawing it by rate alone would not do, because a rare failure may
// cause most of the downtime.

// An initiator is a failure that can occur while the system is idle, that is, while no recovery is under way.
//
// The simulator divides the system into state machines, called modules. Each possible event of a module has a number,
// called its clock.
type initiator struct {
	module         int32    // the state machine in which it occurs
	clock          int32    // identifies the failure within that module
	part           int32    // the part that fails, or model.None
	kind           int32    // shared by replicas (see engine.Program.Kinds); unique if there is no part
	rate           float64  // the mean rate, per second
	meanRecovery   float64  // the mean time until the system is idle again, in seconds
	life           dist.Law // the distribution of the time to failure
	unforceableLaw dist.Law // the same; set only if canBeForced is false
	evaluations    float64  // the mean number of nodes evaluated for each event that follows it

	// isUneven is set if the age of the component is known, and few of its ages have a high hazard rate. Evenly spaced
	// moments would miss these ages, so the failure begins branches only when it occurs on the idle path.
	isUneven bool
}

// canBeForced reports whether a branch can force o. That requires a hazard rate, which a
// fixed lifetime, for example, does not have.
func (o *initiator) canBeForced() bool { return o.unforceableLaw == nil }

// listInitiators fills p.Initiators, sorted by module and clock, and p.firstInitiator. The initiators are the failures
// of each module's initial state that have a positive, finite rate. They include failures that are paused in that
// state, such as those of a cold spare.
func (p *Plan) listInitiators(x *Sampler) {
	// Kinds of parts are numbered below len(p.parts), so the numbers from there on are free.
	nextKind := int32(len(p.Parts))
	for i := range x.Modules {
		m := &x.Modules[i]
		p.firstInitiator = append(p.firstInitiator, int32(len(p.Initiators)))
		initialState := x.Details[m.Initial].Joint
		r := p.Rules[m.Rule] // the states and transitions of m
		// The list also has the clocks that are paused. They may run while another member of a standby is active.
		for _, c := range r.Running(initialState, nil) {
			// Skip recoveries, calendar dates, and the failures of shared domains, which have modules of their own.
			if !r.IsFailure(initialState, c.Clock) || r.IsCalendarClock(c.Clock) || r.IsSharedClock(c.Clock) {
				continue
			}
			o := initiator{module: int32(i), clock: int32(c.Clock), life: c.Law, rate: 1 / r.MeanTimeToFailure(&c)}
			if !(o.rate > 0) || math.IsInf(o.rate, 1) {
				continue
			}
			if transitionID := x.FailureByClock(m.Rule, m.Initial, o.clock); transitionID != engine.NoTransition {
				// The failure has a rate in the initial state, so use that instead of the mean rate.
				o.rate = x.Transitions[transitionID].Rate
			} else if !engine.HasDensity(c.Law) {
				o.unforceableLaw = c.Law
			}
			o.isUneven = !r.IsIndependentComponent() && !engine.Memoryless(c.Law) && !x.HasUsableHazard(c.Law)
			o.part = x.PartOf(o.module, o.clock)
			if o.part != model.None {
				o.isUneven = o.isUneven && !p.isCutShort(o.part, c.Law)
				o.kind = p.Kinds[o.part]
			} else {
				o.kind = nextKind
				nextKind++
			}
			p.Initiators = append(p.Initiators, o)
		}
	}
	p.firstInitiator = append(p.firstInitiator, int32(len(p.Initiators)))
}

// isCutShort reports whether a part is usually renewed before a life with a hazard rate ends. The idle path may then never
// see that failure, and the part seldom reaches the ages at which its hazard rate is uneven.
func (p *Plan) isCutShort(part int32, life dist.Law) bool {
	interval := p.Sys.RenewalInterval(int(part))
	return interval > 0 && engine.HasDensity(life) && life.CDF(interval) < 0.5
}

// noInitiator is the result of InitiatorOf for a clock that is not an initiator.
const noInitiator = -1

// isInitiator reports whether a module's clock is among p.Initiators, the failures that a branch can begin with.
func (p *Plan) isInitiator(module, clock int32) bool {
	return p.InitiatorOf(module, clock) != noInitiator
}

// beginsEvenly reports whether a module's clock is among the failures with which the evenly spaced branches begin.
func (p *Plan) beginsEvenly(module, clock int32) bool {
	i := p.InitiatorOf(module, clock)
	return i != noInitiator && !p.Initiators[i].isUneven
}

// InitiatorOf returns the index in p.Initiators of a module's clock, or noInitiator.
func (p *Plan) InitiatorOf(module, clock int32) int32 {
	all := p.Initiators[p.firstInitiator[module]:p.firstInitiator[module+1]]
	i := sort.Search(len(all), func(i int) bool { return all[i].clock >= clock })
	if i == len(all) || all[i].clock != clock {
		return noInitiator
	}
	return p.firstInitiator[module] + int32(i)
}

// MeanRecoveryOf returns the mean seconds for which a failure keeps its module busy, or 0 if it is no initiator.
func (p *Plan) MeanRecoveryOf(module, clock int32) float64 {
	if i := p.InitiatorOf(module, clock); i != noInitiator {
		return p.Initiators[i].meanRecovery
	}
	return 0
}

// ForcibleRate returns the mean rate of a failure, or 0 unless it is an initiator that can be forced.
func (p *Plan) ForcibleRate(module, clock int32) float64 {
	if i := p.InitiatorOf(module, clock); i != noInitiator && p.Initiators[i].canBeForced() {
		return p.Initiators[i].rate
	}
	return 0
}

// An initiatorSampler is a proposal distribution over the initiators, for importance sampling.
type initiatorSampler struct {
	share []float64 // by initiator: its probability
	upTo  []float64 // the cumulative sums of share
}

// newInitiatorSampler returns a sampler that draws initiator i with a probability proportional to weights[i]. The
// sampler takes ownership of weights.
func newInitiatorSampler(weights []float64) initiatorSampler {
	o := initiatorSampler{share: engine.Normalize(weights)}
	total := 0.0
	for _, share := range o.share {
		total += share
		o.upTo = append(o.upTo, total)
	}
	return o
}

// at returns the index of the initiator at the quantile u of the distribution. A uniform u gives a random initiator.
func (o *initiatorSampler) at(u float64) int {
	i := sort.Search(len(o.upTo)-1, func(i int) bool { return u < o.upTo[i] })
	for o.share[i] == 0 { // rounding can lead past the last initiator that may be drawn
		i--
	}
	return i
}

// chooseInitiators lists the initiators, tries them out in x, and sets up two mixture distributions over them.
//
// p.byImpact favors harmful failures and rare kinds of component:
//
//	1/2  in proportion to the harm that the failure does on its own
//	1/2  equally for each kind of component
//
// p.Branching.firstFailure draws the first failure of a branch:
//
//	1/2  in proportion to the rate, which keeps the likelihood ratio at most 2
//	1/6  in proportion to the rate times the recovery time
//	1/3  like p.byImpact
//
// chooseInitiators also estimates the cost of events and of branches. If no initiator can be forced, it leaves the
// distributions and these estimates unset.
func (p *Plan) chooseInitiators(x *Sampler) {
	p.Impacts = make([][]impact, len(p.Sys.Targets))
	p.listInitiators(x)
	p.planAging(x)
	harmShares := p.singleImpacts(x)     // by initiator: its share of the harm that single failures do
	kindRelevance := map[int32]float64{} // by kind: the total relevance of its initiators that can be forced
	p.shortestRecovery = math.Inf(1)
	for _, o := range p.Initiators {
		p.failureRate += o.rate
		p.LongestMeanRecovery = max(p.LongestMeanRecovery, o.meanRecovery)
		if o.canBeForced() {
			kindRelevance[o.kind] += p.relevance(&o)
		}
		if o.canBeForced() && o.meanRecovery > 0 {
			p.shortestRecovery = min(p.shortestRecovery, o.meanRecovery)
		}
	}
	kinds := len(kindRelevance)
	if kinds == 0 {
		return
	}

	n := len(p.Initiators)
	byImpact := make([]float64, n)
	byRate := make([]float64, n)
	byDowntime := make([]float64, n)
	for i, o := range p.Initiators {
		if o.canBeForced() {
			// Every kind gets the same total, which is divided among its initiators by relevance.
			byKind := p.relevance(&o) / kindRelevance[o.kind] / float64(kinds)
			byImpact[i] = (byKind + harmShares[i]) / 2
			byRate[i] = o.rate
			byDowntime[i] = o.rate * o.meanRecovery
		}
	}
	byImpact = engine.Normalize(byImpact)
	byRate = engine.Normalize(byRate)
	byDowntime = engine.Normalize(byDowntime)

	first := make([]float64, n)
	for i, o := range p.Initiators {
		if o.canBeForced() {
			first[i] = byRate[i]/2 + byDowntime[i]/6 + byImpact[i]/3
		}
	}
	p.estimateCosts(first)
	p.favorStartNeeds(first) // moves some draws to the components that others need in order to start
	p.byImpact = newInitiatorSampler(byImpact)
	p.Branching.firstFailure = newInitiatorSampler(first)
}

// estimateCosts sets the expected number of events in a branch, and adds to p.EventCost, the relative cost of an event.
// Both are averages over the first failure of a branch, which is initiator i with the probability first[i].
func (p *Plan) estimateCosts(first []float64) {
	p.Branching.EventsPerBranch = minBranchEvents
	for i, o := range p.Initiators {
		// During the recovery, about meanRecovery*failureRate other failures occur. Each adds two events, the failure
		// and its repair.
		p.Branching.EventsPerBranch += 2 * first[i] * o.meanRecovery * p.failureRate

		// An event costs time to evaluate the nodes above it. In a complex module, it also costs time in the module.
		p.EventCost += first[i] * o.evaluations / evaluationsPerEvent
		if r := p.Rules[p.Modules[o.module].Rule]; r.Set != nil {
			p.EventCost += first[i] * r.ExtraCost()
		} else if r.Counted != nil { // a large standby, whose state only counts its members
			member := p.Parts[r.Counted.Members[0]]
			p.EventCost += first[i] * r.Counted.ExtraCost(member.Equilibrium)
		}
	}
}

// relevance returns the weight of o among the initiators of its kind. The weight is normally 1, but is small for a
// component without a backup. Its failure contributes to a multiple failure only by keeping a repair crew busy.
func (p *Plan) relevance(o *initiator) float64 {
	lacksBackup := o.part != model.None && len(p.partners[o.part]) == 0
	if lacksBackup {
		return 0.05
	}
	return 1
}

// evaluationsPerEvent is the number of node evaluations that take as long as one event of a small system.
const evaluationsPerEvent = 4
