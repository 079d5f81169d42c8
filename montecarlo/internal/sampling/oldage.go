package sampling

import (
	"math"

	"nines/montecarlo/internal/engine"
)

// A wear-out failure is forced at its mean rate, and a hazard above that rate gives a negative weight; see fireForced.
// During a long recovery a component grows ever older, so the product of such weights would have no finite variance. But
// a failure during such a recovery is not rare. So there, the excess of each hazard over its mean rate fires unforced.

// oldAge says when and how far the excess of the hazards fires unforced.
type oldAge struct {
	minStay   float64 // in states that are expected to last for more than so many seconds; 0 means never
	maxExcess float64 // up to this multiple of the mean rate
}

// planOldAge sets p.oldAge. Its values affect only the variance.
func (p *Plan) planOldAge(x *Sampler) {
	const oldest = 1e-6 // the share of the lives that reach a higher hazard
	shortest := math.Inf(1)
	for i := range p.Parts {
		for _, c := range p.StatesOf(i)[0].Clocks {
			if engine.Memoryless(c.Law) || !x.HasUsableHazard(c.Law) {
				continue
			}
			if excess := c.Law.Hazard(c.Law.SurvivalQuantile(oldest))*c.Law.Mean() - 1; excess > 0 {
				shortest = min(shortest, 2*c.Law.Mean()/excess)
				p.oldAge = oldAge{minStay: shortest, maxExcess: max(p.oldAge.maxExcess, excess)}
			}
		}
	}
}

// unforcedPart returns the part of a hazard that fires unforced in a long state. Both are multiples of the mean rate.
func (o oldAge) unforcedPart(relativeHazard float64) float64 {
	return min(max(0, relativeHazard-1), o.maxExcess)
}

// An oldAgeFailure is the next unforced wear-out failure in a state of a branch.
type oldAgeFailure struct {
	after                float64 // seconds from now; +Inf if there is none
	module, transitionID int32
}

// drawOldAgeFailure draws the first unforced wear-out failure within the given seconds, by thinning (Lewis and Shedler,
// Naval Research Logistics Quarterly 26, 1979).
func (x *Sampler) drawOldAgeFailure(within float64) oldAgeFailure {
	now := x.Now
	defer func() { x.Now = now }()
	plan := x.P.oldAge
	_, rate := x.TotalRates(&x.P.Pools.All)
	for f := (oldAgeFailure{}); rate > 0; {
		f.after += x.Stream.Rng.ExpFloat64() / (plan.maxExcess * rate)
		if f.after >= within {
			break
		}
		x.Now = now + f.after
		f.module, f.transitionID = x.DrawFailure(&x.P.Pools.All, rate)
		t := &x.Transitions[f.transitionID]
		if t.IsWearOut && x.Stream.Float64()*plan.maxExcess < plan.unforcedPart(x.Hazard(f.module, t.Clock)/t.Rate) {
			return f
		}
	}
	return oldAgeFailure{after: math.Inf(1)}
}

// endStay advances by the given seconds to the next timer or to old, whichever comes first, and fires it.
func (x *Sampler) endStay(stay float64, old oldAgeFailure) {
	if stay < old.after {
		x.Now = x.NextExpiry
		x.ExpireTimers()
		return
	}
	x.Now += stay
	x.Fire(old.module, old.transitionID)
	x.ExpireDueTimers()
}
