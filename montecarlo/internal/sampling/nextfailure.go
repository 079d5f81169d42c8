package sampling

import (
	"math"

	"nines/model"
	"nines/montecarlo/internal/engine"
	"nines/montecarlo/internal/random"
)

// Rare-event simulation forces a failure and simulates the recovery from it. Such a detour is called a branch (see
// branches.go). This file chooses and fires the further failures that a branch forces before the system has recovered.

// The next failure of a branch is drawn from a mixture of three distributions (failure biasing). These constants are
// the shares of the first two. The remaining draws use Plan.byImpact, which favors harmful failures.
const (
	fullBiasByRate    = 0.3 // by the true rates, which bounds the likelihood ratio by 3.3
	fullBiasByPartner = 0.6 // among the parts that back up the failed components, called their partners
)

// countRelevantFailures returns the number of current failures that may contribute to an outage.
//
// It looks at x.Perturbed, the modules that are recovering or have a changed failure rate. A module with several parts,
// some of which have failed, counts once for each failed part that has a partner. Any other module counts once.
func (x *Sampler) countRelevantFailures() (n int) {
	for _, a := range x.Perturbed {
		isSinglePart := x.P.Modules[a.Module].Part != model.None
		if isSinglePart || len(x.FailedParts(a.Module)) == 0 {
			n++
			continue
		}
		for _, part := range x.FailedParts(a.Module) {
			if len(x.P.partners[part]) > 0 {
				n++
			}
		}
	}
	return n
}

// failNext forces one more failure in the current branch, and returns its likelihood ratio. bias is the strength of the
// failure biasing, from 0 to 1. The result is 0 if the drawn component cannot fail now, which ends the branch.
//
// The failure is drawn from a mixture of three distributions: by the true rates, among the partners of the failed
// components, and by impact. With a bias of 0, only the true rates are used.
func (x *Sampler) failNext(bias float64) float64 {
	p := x.P
	b := &x.branches
	b.parts = x.appendAllFailedParts(b.parts[:0])
	b.partners.reset(p, b.parts)
	rates := x.failureRates()
	bias *= x.nextBiasFactor() // lowers the bias after several biased draws in one branch
	hasPartners := len(b.partners.members) > 0
	mixture := newFailureMixture(bias, hasPartners)

	var module, transitionID int32
	switch u := x.Stream.Float64(); {
	case u < mixture.byRate:
		module, transitionID = x.drawByRate(rates)
	case u < mixture.byRate+mixture.byPartner:
		module, transitionID = x.drawPartnerFailure()
	default:
		initiator := &p.Initiators[p.byImpact.at(x.Stream.Float64())]
		module = initiator.module
		transitionID = x.FailureByClock(x.Modules[module].Rule, x.Modules[module].State, initiator.clock)
	}
	if transitionID == engine.NoTransition { // the component has failed already
		return 0
	}
	trueChance := x.forcingRate(module, transitionID) / (rates.constant + rates.hazards)
	if !(trueChance > 0) { // it cannot fail at its age
		return 0
	}
	drawnChance := x.chanceInMixture(mixture, module, transitionID, trueChance)
	firingRatio := x.fireForced(module, transitionID, bias)
	return trueChance / drawnChance * firingRatio
}

// appendAllFailedParts appends to dst the parts that have failed in the current state of any module.
func (x *Sampler) appendAllFailedParts(dst []int32) []int32 {
	for i := range x.Perturbed {
		module := x.Perturbed[i].Module
		if part := x.P.Modules[module].Part; part != model.None {
			// Identical components share their states, so FailedParts may name another one of them.
			dst = append(dst, part)
		} else {
			dst = append(dst, x.FailedParts(module)...)
		}
	}
	return dst
}

// A failureMixture holds the shares of the three distributions that failNext draws from. They add up to 1.
type failureMixture struct{ byRate, byPartner, byImpact float64 }

// newFailureMixture returns the mixture for a bias between 0 and 1. At a bias of 0, all draws are by rate. At a bias of
// 1, the shares are fullBiasByRate and fullBiasByPartner.
func newFailureMixture(bias float64, hasPartners bool) failureMixture {
	m := failureMixture{byRate: 1 - (1-fullBiasByRate)*bias, byPartner: fullBiasByPartner * bias}
	if !hasPartners { // divide their share equally between the other two distributions
		m.byRate += m.byPartner / 2
		m.byPartner = 0
	}
	m.byImpact = 1 - m.byRate - m.byPartner
	return m
}

// drawPartnerFailure draws one of x.branches.partners, and then one of its failure modes by the downtime that each
// causes. The transition is engine.NoTransition if that partner cannot fail now.
func (x *Sampler) drawPartnerFailure() (module, transitionID int32) {
	part := x.branches.partners.draw(x.P, &x.Stream)
	module = x.P.ModuleOf[part]
	first, count := x.failuresOf(module, part)
	if count <= 0 {
		return module, engine.NoTransition
	}
	weight := func(i int) float64 { return x.downShare(module, first+int32(i), 1) }
	u := x.Stream.Float64() * x.downShare(module, first, count)
	return module, first + int32(random.DrawBy(int(count), u, weight))
}

// chanceInMixture returns the probability that failNext draws the failure x.Transitions[transitionID] of a module from
// the mixture m. trueChance is its share in the rate of all failures that can occur now.
func (x *Sampler) chanceInMixture(m failureMixture, module, transitionID int32, trueChance float64) float64 {
	partners := &x.branches.partners
	failure := x.Transitions[transitionID]
	// Each of the three distributions may draw this failure, so add up their chances.
	chance := m.byRate * trueChance
	part := x.PartOf(module, failure.Clock)
	if part != model.None && m.byPartner > 0 && partners.has(part) {
		// drawPartnerFailure first draws the part, and then one of its failures in proportion to downShare.
		first, count := x.failuresOf(module, part)
		chanceOfPart := m.byPartner * partners.share(x.P, part)
		chance += chanceOfPart * x.downShare(module, transitionID, 1) / x.downShare(module, first, count)
	}
	if i := x.P.InitiatorOf(module, failure.Clock); i != noInitiator {
		chance += m.byImpact * x.P.byImpact.share[i]
	}
	return chance
}

// A young component, such as one in a new system, has a tiny hazard and would hardly ever fail in a branch. So
// fireForced raises the probability of its failure.
const (
	youngHazard   = 0.05 // a component is young if its hazard is below this multiple of its mean rate
	youngFailures = 0.5  // the probability that a young component fails when it is drawn, at full bias
)

// fireForced fires the failure x.Transitions[transitionID] of a module. The caller must have drawn the failure at its
// forcingRate, and must multiply the likelihood ratio of that draw by the result. bias is as for failNext.
//
// A wear-out failure that was drawn at its mean rate is fired only with a probability that depends on its current
// hazard. If it is not fired, the state stays the same and the ratio may be negative.
func (x *Sampler) fireForced(module, transitionID int32, bias float64) float64 {
	b := &x.branches
	weight := 1.0
	if failure := x.Transitions[transitionID]; failure.IsWearOut && !x.isConditioned(module, transitionID) {
		// The failure was drawn at its mean rate, but its true rate is relativeHazard times that. To correct for this,
		// split the draw into two outcomes. Firing the failure has the weight relativeHazard. Doing nothing has the
		// weight 1-relativeHazard, which may be negative. Choose an outcome in proportion to the absolute weights, and
		// return its weight divided by the probability of choosing it.
		//
		// For example, at twice the mean rate the weights are 2 and -1. The failure is fired two times in three, with
		// the result 3. Otherwise the result is -3.
		relativeHazard := x.Hazard(module, failure.Clock) / failure.Rate
		fireChance := relativeHazard / (relativeHazard + math.Abs(1-relativeHazard))
		if 0 < relativeHazard && relativeHazard < youngHazard {
			fireChance = max(fireChance, youngFailures*bias)
		}
		if x.Stream.Float64() >= fireChance {
			return (1 - relativeHazard) / (1 - fireChance)
		}
		weight = relativeHazard / fireChance
	}
	// Firing may make biased draws of its own, such as a recovery time. Collect their ratios in b.likelihoodRatio.
	b.likelihoodRatio = 1
	x.Fire(module, transitionID)
	x.ExpireDueTimers()
	return weight * b.likelihoodRatio
}

// failuresOf returns the range of x.Transitions that holds the failures of part in the current state of its module.
func (x *Sampler) failuresOf(module, part int32) (first, count int32) {
	m := &x.P.Modules[module]
	first, all := x.FailuresNow(module)
	if m.Part != model.None || x.P.Rules[m.Rule].Counted != nil { // PartOf gives the same part for all clocks
		return first, all
	}
	// The clocks of the part are numbered from low to low+engine.ClocksPerPart-1, and the failures are sorted by clock.
	low := int32(x.P.Rules[m.Rule].Set.Local(int(part))) * engine.ClocksPerPart
	end := first + all
	for first < end && x.Transitions[first].Clock < low {
		first++
	}
	for first+count < end && x.Transitions[first+count].Clock < low+engine.ClocksPerPart {
		count++
	}
	return first, count
}

// downShare estimates the share of time for which the failures x.Transitions[first:first+count] keep a module failed.
// That is the sum of each rate times its mean recovery time. The recovery time is known only for an [initiator], and is
// taken as 0 for other failures. A millisecond is added to every recovery time, so the result is positive.
func (x *Sampler) downShare(module, first, count int32) float64 {
	const minRecovery = 1e-3 // seconds
	total := 0.0
	for _, failure := range x.Transitions[first : first+count] {
		total += failure.Rate * minRecovery
		if i := x.P.InitiatorOf(module, failure.Clock); i != noInitiator {
			total += failure.Rate * x.P.Initiators[i].meanRecovery
		}
	}
	return total
}
