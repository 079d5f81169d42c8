package montecarlo

import (
	"cmp"
	"slices"

	"nines/montecarlo/internal/engine"
)

// This file applies the paging policy of the Site Reliability Workbook (Beyer et al. 2018, chapter 5, table 5-8) to the
// history of one service. The burn rate is the share of failed requests divided by the share that the SLO allows.

// An alertRule is true while the burn rate exceeds burnRate over both the last long and the last short seconds.
type alertRule struct{ burnRate, long, short float64 }

// pagingRules are the rules of the alert, which fires while any of them is true. Their burn rates are for a window of
// 30 days.
var pagingRules = [...]alertRule{
	{burnRate: 14.4, long: 3600, short: 300},
	{burnRate: slowestPagedBurn, long: longestLookback, short: 1800},
}

const (
	slowestPagedBurn = 6
	longestLookback  = 6 * 3600

	// burnTolerance keeps rounding errors from deciding whether a burn rate exceeds a threshold that it equals.
	burnTolerance = 1e-7
)

// scaledBurn converts a burn rate of pagingRules to an SLO with the given window in seconds. A rule then pages for the
// same share of the error budget, as in Sloth. It never pages for a burn rate that the budget can sustain.
func scaledBurn(burnRate, window float64) float64 { return max(1, burnRate*(window/(30*24*3600))) }

// A stretch is an interval in which the traffic and the share of failed requests are constant.
type stretch struct {
	engine.Interval
	traffic float64 // requests per second, in any unit; above 0
	failing float64 // the share of them that fail
}

// A history is a series of stretches without gaps, the first of which starts at 0.
type history []stretch

// end returns the time at which h ends.
func (h history) end() float64 {
	if len(h) == 0 {
		return 0
	}
	return h[len(h)-1].End
}

// exceeds returns the intervals in which more than the given share of the requests of the last lookback seconds have
// failed. There are no requests before the time 0.
//
// The failed requests in excess of that share are a piecewise linear function of the time. Its slope changes whenever
// the present or the start of the lookback reaches another stretch, so the crossings of 0 are found exactly.
func (h history) exceeds(share, lookback float64, memory []engine.Interval) []engine.Interval {
	found := memory[:0]
	share *= 1 + burnTolerance
	slopeOf := func(i int) float64 { return (h[i].failing - share) * h[i].traffic }
	now, excess := 0.0, 0.0
	oldest := -1 // the stretch in which the lookback starts; -1 before the time 0
	for newest := 0; newest < len(h); {
		slope := slopeOf(newest)
		oldestLeaves := lookback
		if oldest >= 0 {
			slope -= slopeOf(oldest)
			oldestLeaves += h[oldest].End
		}
		if oldest == newest { // start afresh, so that rounding errors do not add up
			excess = slopeOf(newest) * lookback
		}
		next := min(h[newest].End, oldestLeaves)
		after := excess + slope*(next-now)
		switch {
		case excess > 0 && after > 0:
			found = appendJoined(found, engine.Interval{Begin: now, End: next})
		case excess > 0:
			found = appendJoined(found, engine.Interval{Begin: now, End: now - excess/slope})
		case after > 0:
			found = appendJoined(found, engine.Interval{Begin: now - excess/slope, End: next})
		}
		if next == h[newest].End {
			newest++
		}
		if next == oldestLeaves {
			oldest++
		}
		now = next
		excess = after
	}
	return found
}

// appendJoined appends next to list, or extends the last interval if next begins within it. next must not start before
// that interval.
func appendJoined(list []engine.Interval, next engine.Interval) []engine.Interval {
	if last := len(list) - 1; last >= 0 && next.Begin <= list[last].End {
		list[last].End = max(list[last].End, next.End)
		return list
	}
	return append(list, next)
}

// appendCommon appends the times that lie in both a and b to list. a and b must be sorted and disjoint.
func appendCommon(list, a, b []engine.Interval) []engine.Interval {
	for len(a) > 0 && len(b) > 0 {
		both := engine.Interval{Begin: max(a[0].Begin, b[0].Begin), End: min(a[0].End, b[0].End)}
		if both.Begin < both.End {
			list = append(list, both)
		}
		if a[0].End < b[0].End {
			a = a[1:]
		} else {
			b = b[1:]
		}
	}
	return list
}

// pageMemory holds the lists of history.page, so that the next call can overwrite them.
type pageMemory struct{ long, short, byRule, incidents []engine.Interval }

// firing returns the intervals in which the alert of slo fires.
func (h history) firing(slo SLO, m *pageMemory) []engine.Interval {
	m.byRule = m.byRule[:0]
	for _, rule := range pagingRules {
		share := scaledBurn(rule.burnRate, slo.Window) * slo.Allowed
		m.long = h.exceeds(share, rule.long, m.long)
		m.short = h.exceeds(share, rule.short, m.short)
		m.byRule = appendCommon(m.byRule, m.long, m.short)
	}
	slices.SortFunc(m.byRule, func(a, b engine.Interval) int { return cmp.Compare(a.Begin, b.Begin) })
	joined := m.byRule[:0]
	for _, next := range m.byRule {
		joined = appendJoined(joined, next)
	}
	return joined
}

// incidents returns the unbroken intervals with a burn rate above 1.
func (h history) incidents(allowed float64, m *pageMemory) []engine.Interval {
	m.incidents = m.incidents[:0]
	for _, s := range h {
		if s.failing > allowed*(1+burnTolerance) {
			m.incidents = appendJoined(m.incidents, s.Interval)
		}
	}
	return m.incidents
}

// paging holds what the alert did in one interval of a history.
type paging struct {
	pages    float64 // how often it started to fire
	delay    float64 // the sum of the seconds from the start of the latest incident to each page
	undated  float64 // the pages of an incident that began before the history, and so has no known start
	requests float64
	unpaged  float64 // the failed requests, except those of an incident during which the alert fired
}

// page applies the alert to h, and returns what it did within counted. counted must not divide a stretch.
func (h history) page(slo SLO, counted engine.Interval, m *pageMemory) (p paging) {
	firing := h.firing(slo, m)
	incidents := h.incidents(slo.Allowed, m)
	latest := 0
	for _, alert := range firing {
		if alert.Begin < counted.Begin || alert.Begin >= counted.End {
			continue
		}
		for latest+1 < len(incidents) && incidents[latest+1].Begin <= alert.Begin {
			latest++
		}
		p.pages++
		p.delay += max(0, alert.Begin-incidents[latest].Begin)
		if incidents[latest].Begin == 0 {
			p.undated++
		}
	}
	paged := incidents[:0] // the incidents during which the alert fired
	for _, incident := range incidents {
		for len(firing) > 0 && firing[0].End <= incident.Begin {
			firing = firing[1:]
		}
		if len(firing) > 0 && firing[0].Begin < incident.End {
			paged = append(paged, incident)
		}
	}
	for _, s := range h {
		if s.Begin < counted.Begin || s.Begin >= counted.End {
			continue
		}
		for len(paged) > 0 && paged[0].End <= s.Begin {
			paged = paged[1:]
		}
		requests := s.traffic * (s.End - s.Begin)
		p.requests += requests
		if len(paged) == 0 || s.Begin < paged[0].Begin {
			p.unpaged += requests * s.failing
		}
	}
	return p
}
