package sampling

import (
	"slices"

	"nines/montecarlo/internal/random"
	"nines/montecarlo/internal/stats"
)

// A slowStart describes how much a new system can differ from the steady state because its standbys rarely fail over.
//
// A new system has the first member of each standby active. In the steady state, other members are sometimes active
// too, and may have a different outage rate. If failures are very rare, the time to failure and the results of missions
// are derived from the steady state, so this difference becomes an error in them.
type slowStart struct {
	time   float64   // roughly how many seconds it takes until the active members no longer depend on the start
	ratios []float64 // by target: the largest factor by which other active members change the outage rate
}

// newSlowStart returns a slowStart for a system that moves between two or more choices of active members, such as
// "db1 is active" and "db2 is active". flows[i][j] is the rate per second from choice i to choice j. All ratios of the
// result are 1 until compare is called.
func (p *Plan) newSlowStart(flows [][]float64) slowStart {
	var exitRates []float64
	for _, from := range flows {
		exitRates = append(exitRates, random.Sum(from))
	}
	slices.Sort(exitRates)
	// Suppose that db1 stays active for a year on average, and db2 for a day. After a few days, db1 is almost surely
	// active, whichever was active at the start. So the time is that of the second longest-lasting choice.
	secondLongestStay := 1 / exitRates[1]
	return slowStart{time: secondLongestStay, ratios: slices.Repeat([]float64{1}, len(p.Sys.Targets))}
}

// compare records the effect of one choice of active members in s.ratios. atStart holds each target's outage rate with
// the first members active, and other holds its rate with that choice. A target's ratio grows to the larger rate
// divided by the smaller, but not beyond maxSpread.
func (s *slowStart) compare(atStart, other []float64) {
	for t := range s.ratios {
		if atStart[t] != other[t] {
			s.ratios[t] = min(maxSpread, max(s.ratios[t], atStart[t]/other[t], other[t]/atStart[t]))
		}
	}
}

// OutageRates returns the outages per second of each target, summed over impacts.
func (p *Plan) OutageRates(impacts []impact) []float64 {
	rates := make([]float64, len(p.Sys.Targets))
	for _, found := range impacts {
		if found.Stat == stats.OutageCount {
			rates[found.Target] += found.Harm
		}
	}
	return rates
}

// MaxStartFactor returns the largest result of StartFactor for target, which applies right at the start.
func (p *Plan) MaxStartFactor(target int) float64 { return p.StartFactor(target, 0) }

// StartFactor returns the factor by which the mean outage rate of target may differ from its steady-state rate, during
// the first period seconds of a new system. A period of 0 gives the largest factor. The factor is 1 if p has no
// slowStarts.
func (p *Plan) StartFactor(target int, period float64) float64 {
	factor := 1.0
	for _, s := range p.slowStarts {
		// The rate differs by the ratio for the first s.time seconds, and not at all afterward. Average that over the
		// period. For example, a ratio of 3 during a tenth of the period gives 1.2.
		affectedShare := min(1, s.time/period)
		factor *= 1 + (s.ratios[target]-1)*affectedShare
	}
	return factor
}
