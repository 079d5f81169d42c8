package model

import (
	"slices"

	"nines/model/dist"
)

// This file describes maintenance that renews components; see Maintenance.Renews.

// RenewsAge reports whether the turn at a position of m.Takes resets an age that matters. A renewal changes nothing about
// a constant failure rate, or about the time to the next strike of a shock.
func (s *System) RenewsAge(m *Maintenance, position int) bool {
	part := m.Takes[position]
	if !m.Renews || part == None {
		return false
	}
	for i := range s.Parts[part].Modes {
		if !dist.Memoryless(s.Parts[part].Modes[i].Every) && s.ShockOf(part, i) == None {
			return true
		}
	}
	return false
}

// Renewed lists the parts whose ages m resets; see RenewsAge.
func (s *System) Renewed(m *Maintenance) (parts []int) {
	for position, part := range m.Takes {
		if s.RenewsAge(m, position) {
			parts = append(parts, part)
		}
	}
	return parts
}

// HasRenewals reports whether some maintenance resets the age of a part. Mean lives then say little about failure rates.
func (s *System) HasRenewals() bool {
	return slices.ContainsFunc(s.Maintenances, func(m Maintenance) bool { return s.Renewed(&m) != nil })
}

// RenewalInterval returns the mean seconds between the scheduled renewals of a part, or 0 if no maintenance resets its age.
func (s *System) RenewalInterval(part int) float64 {
	rate := 0.0
	for k := range s.Maintenances {
		m := &s.Maintenances[k]
		if !m.Renews {
			continue
		}
		if position := slices.Index(m.Takes, part); position >= 0 && s.RenewsAge(m, position) {
			rate += 1 / m.Every
		}
	}
	if rate == 0 {
		return 0
	}
	return 1 / rate
}

// mostLifeGain limits the factor by which MeanTimeToFailure exceeds the mean life. A failure that timely renewals rule out
// can still occur when a round is late.
const mostLifeGain = 1e9

// MeanTimeToFailure estimates the seconds for which a part works per failure with the given life. That is the mean of the
// life, unless the part is renewed. The estimate then assumes a renewal whenever the part reaches the age of its
// RenewalInterval (Barlow and Proschan, Mathematical Theory of Reliability, 1965, ch. 3). It suits plans and error
// estimates, but not results.
func (s *System) MeanTimeToFailure(part int, life dist.Law) float64 {
	interval := s.RenewalInterval(part)
	if interval == 0 || dist.Memoryless(life) {
		return life.Mean()
	}
	working, _ := dist.Integrate(life.Survival, 0, interval, dist.Breaks(life))
	return min(working/life.CDF(interval), mostLifeGain*life.Mean())
}

// WithConstantRates returns a copy of a part whose lives are exponential, with the means that MeanTimeToFailure estimates.
func (s *System) WithConstantRates(part int) *Part {
	p := s.Parts[part]
	p.Modes = slices.Clone(p.Modes)
	for i, m := range p.Modes {
		p.Modes[i].Every = dist.Exponential{MeanTime: s.MeanTimeToFailure(part, m.Every)}
	}
	p.Automaton = NewAutomaton(p.Modes)
	return &p
}

// RenewalMargin is the factor by which the estimate of MeanTimeToFailure is taken to be wrong at most. Renewals follow the
// calendar and not the age, which matters for a part that often fails between two of them.
const RenewalMargin = 2

// ShortestTimeToFailure is like MeanTimeToFailure, but errs on the short side, for limits on errors. Renewals shorten the
// lives of a part that fails young, and those of other parts only lengthen if the rounds are on time.
func (s *System) ShortestTimeToFailure(part int, life dist.Law) float64 {
	if s.RenewalInterval(part) == 0 || dist.Memoryless(life) {
		return life.Mean()
	}
	return min(life.Mean(), s.MeanTimeToFailure(part, life)/RenewalMargin)
}

// KeepsAges reports whether m takes out a part that ages, and does not renew it. It may take out that part directly, or
// with a whole service or failure domain.
func (s *System) KeepsAges(m *Maintenance) bool {
	if m.Renews || m.Inspects {
		return false
	}
	isOut := make([]bool, len(s.Parts))
	for _, part := range m.Takes {
		if part == None {
			continue
		}
		isOut[part] = true
		if p := &s.Parts[part]; p.Kind == ServiceItself && p.Owner != None {
			for _, needed := range s.PartsBehind(p.Owner) {
				isOut[needed] = true
			}
		}
	}
	for part := range s.Parts {
		if !s.Parts[part].Ages() {
			continue
		}
		if slices.ContainsFunc(s.WithEnclosing(part), func(around int) bool { return isOut[around] }) {
			return true
		}
	}
	return false
}
