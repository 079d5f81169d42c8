package engine

import (
	"slices"

	"nines/model/dynamics"
)

// This file has what the simulator plans for components that maintenance renews. The renewal itself is a restart of their
// timers; see Process.UpdateTimers.

// findRenewals fills r.renewedMeans.
func (r *Rule) findRenewals() {
	if r.Set == nil || !r.Set.HasRenewals() {
		return
	}
	sys := r.Set.System
	r.renewedMeans = map[int]float64{}
	for i, part := range r.Set.Parts {
		if sys.RenewalInterval(part) == 0 {
			continue
		}
		for _, c := range r.Set.AppendPartClocks(nil, r.Start(), i) {
			r.renewedMeans[c.Clock] = sys.MeanTimeToFailure(part, c.Law)
		}
	}
}

// Renews reports whether maintenance resets the age of some component of r.
func (r *Rule) Renews() bool { return r.renewedMeans != nil }

// MeanTimeToFailure returns the mean time to the failure c. If maintenance renews its component, that is an estimate which
// may be far from the mean of c.Law. It decides how often the failure is forced and expected, but not its weight.
func (r *Rule) MeanTimeToFailure(c *dynamics.Running) float64 {
	if mean, isRenewed := r.renewedMeans[c.Clock]; isRenewed {
		return mean
	}
	return c.Law.Mean()
}

// lifeGain returns the largest factor by which renewals make a failure of a part rarer, and at least 1.
func (p *Program) lifeGain(part int) float64 {
	gain := 1.0
	if p.Sys.RenewalInterval(part) == 0 {
		return gain
	}
	for _, life := range p.StatesOf(part)[0].Laws() {
		gain = max(gain, p.Sys.MeanTimeToFailure(part, life)/life.Mean())
	}
	return gain
}

// renewsMortal reports whether maintenance renews a component that can fail for good.
func (p *Program) renewsMortal() bool {
	isRenewedMortal := func(part int) bool { return p.failsForGood(part) && p.Sys.RenewalInterval(part) > 0 }
	return slices.ContainsFunc(p.Sets, func(set *dynamics.Coupled) bool {
		return slices.ContainsFunc(set.Parts, isRenewedMortal)
	})
}
