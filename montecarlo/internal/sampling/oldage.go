package sampling

import (
	"cmp"
	"math"

	"nines/montecarlo/internal/engine"
)

// A wear-out failure is forced at its mean rate, and a hazard above that rate gives a negative weight; see fireForced.
// During a long recovery a component grows ever older, so the product of such weights would have no finite variance. But
// a failure during such a recovery is not rare. So there, the excess of each hazard over its mean rate fires unforced.

// oldExcess is the excess hazard, as a multiple of the mean rate, above which a branch gets only one negative weight.
const oldExcess = 2

// oldAge says when and how far the excess of the hazards fires unforced.
type oldAge struct {
	life      float64 // the shortest mean life of the wear-out failures, in seconds; 0 if there are none
	maxExcess float64 // the most that fires unforced, as a multiple of the mean rate
}

// planOldAge sets p.oldAge. Its values affect only the variance.
func (p *Plan) planOldAge(x *Sampler) {
	o := &p.oldAge
	for i := range p.Parts {
		for _, c := range p.StatesOf(i)[0].Clocks {
			if engine.Memoryless(c.Law) || !x.HasUsableHazard(c.Law) {
				continue
			}
			mean := c.Law.Mean()
			o.life = min(cmp.Or(o.life, mean), mean)
			for _, surviving := range []float64{0.999, 0.5, 1e-6} { // The hazard can peak at any age.
				o.maxExcess = max(o.maxExcess, c.Law.Hazard(c.Law.SurvivalQuantile(surviving))*mean-1)
			}
		}
	}
}

// isLong reports whether a state has unforced wear-out. It begins at start within its branch, and ends by a timer after
// toExpiry or at the given rate. The components must have time to age, and their failures in the state must not be rare.
func (o oldAge) isLong(start, toExpiry, rate float64) bool {
	const longStay = 5 // times the mean, which under 1 % of the exponential times exceed
	return o.maxExcess > 0 && start+min(toExpiry, longStay/rate) > o.life/2 && min(toExpiry, 1/rate) > o.life/16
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
