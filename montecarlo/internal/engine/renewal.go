package engine

import (
	"math"
	"slices"

	"nines/model/dynamics"
)

// This file has what the simulator plans for components that maintenance renews. The renewal itself is a restart of their
// timers; see Process.UpdateTimers.

// findRenewals fills r.renewedMeans and r.renewalDates.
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
	r.renewalDates = map[int][]float64{}
	for _, due := range r.Set.Calendar().Dues {
		for _, k := range due.Rounds {
			for _, part := range sys.Renewed(&sys.Maintenances[r.Set.Maintenances[k]]) {
				r.renewalDates[part] = append(r.renewalDates[part], due.At)
			}
		}
	}
}

// sinceRenewal returns the seconds since the last round that renews a part was due, at a date within the period of the
// calendar. It is +Inf if the part is never renewed.
func (r *Rule) sinceRenewal(part int, date float64) float64 {
	dates := r.renewalDates[part]
	if dates == nil {
		return math.Inf(1)
	}
	if next, _ := slices.BinarySearch(dates, date); next > 0 {
		return date - dates[next-1]
	}
	return date + r.Set.Calendar().Period - dates[len(dates)-1]
}

// renewalTime returns the seconds after which each renewed component of set has had its turn, or 0 if it has none. Until
// then, the ages are only guesses, and rounds that should be under way are missing.
func (p *Program) renewalTime(set *dynamics.Coupled) float64 {
	interval := 0.0
	for _, k := range set.Maintenances {
		if m := &p.Sys.Maintenances[k]; p.Sys.Renewed(m) != nil {
			interval = max(interval, m.Every)
		}
	}
	return interval * (1 + p.MaintenanceLoad(set))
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
