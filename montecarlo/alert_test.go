package montecarlo

import (
	"math"
	"math/rand/v2"
	"testing"

	"nines/model/modeltest"
	"nines/montecarlo/internal/engine"
)

// newHistory returns a history with constant traffic, from pairs of a length and a share of failed requests.
func newHistory(pairs ...float64) (h history) {
	for i := 0; i < len(pairs); i += 2 {
		h = append(h, stretch{Interval: engine.Interval{Begin: h.end(), End: h.end() + pairs[i]}, traffic: 1, failing: pairs[i+1]})
	}
	return h
}

// TestAlertByHand checks single incidents against an SLO of 99.9 %. A rule fires after its long lookback, times its
// threshold, divided by the share of failed requests.
func TestAlertByHand(t *testing.T) {
	for name, test := range map[string]struct {
		h                     history
		pages, delay, unpaged float64
	}{
		"outage":             {h: newHistory(day, 0, 600, 1, day, 0), pages: 1, delay: 51.84},
		"short outage":       {h: newHistory(day, 0, 51, 1, day, 0), unpaged: 51},
		"slow burn":          {h: newHistory(day, 0, 18000, 0.01, day, 0), pages: 1, delay: 12960},
		"too slow":           {h: newHistory(day, 0, 36000, 0.005, day, 0), unpaged: 180},
		"at the threshold":   {h: newHistory(day, 0, 3*day, 0.006, day, 0), unpaged: 3 * day * 0.006},
		"still firing":       {h: newHistory(day, 0, 600, 1, 600, 0, 10, 1, day, 0), pages: 1, delay: 51.84},
		"two that add up":    {h: newHistory(day, 0, 40, 1, 600, 0, 40, 1, day, 0), pages: 1, delay: 11.84, unpaged: 40},
		"after it has reset": {h: newHistory(day, 0, 600, 1, 7200, 0, 20, 1, day, 0), pages: 2, delay: 51.84 + 10.8},
	} {
		got := test.h.page(SLO{Allowed: 0.001, Window: 30 * 24 * 3600}, engine.Interval{End: test.h.end()}, &pageMemory{})
		if got.pages != test.pages || math.Abs(got.delay-test.delay) > 0.01 || math.Abs(got.unpaged-test.unpaged) > 0.01 {
			t.Errorf("%s: got %+v, want %v pages, delay %v, unpaged %v", name, got, test.pages, test.delay, test.unpaged)
		}
	}
}

// pageBySeconds applies the policy once per second. All stretches of h must last whole seconds.
func pageBySeconds(h history, allowed float64) (p paging) {
	failed, requests := []float64{0}, []float64{0} // until each second
	burnRate := func(lookback int) float64 {
		now := len(failed) - 1
		from := max(0, now-lookback)
		return (failed[now] - failed[from]) / (requests[now] - requests[from]) / allowed
	}
	var wasFiring, inIncident, paged bool
	var began, burned float64
	for _, s := range h {
		if inIncident && s.failing <= allowed {
			if !paged {
				p.unpaged += burned
			}
			inIncident = false
		} else if !inIncident && s.failing > allowed {
			inIncident, paged = true, false
			began, burned = s.Begin, 0
		}
		for now := s.Begin + 1; now <= s.End; now++ {
			failed = append(failed, failed[len(failed)-1]+s.traffic*s.failing)
			requests = append(requests, requests[len(requests)-1]+s.traffic)
			firing := burnRate(3600) > 14.4 && burnRate(300) > 14.4 || burnRate(21600) > 6 && burnRate(1800) > 6
			if firing && !wasFiring {
				p.pages++
				p.delay += now - began
			}
			wasFiring = firing
			paged = paged || firing
			if inIncident {
				burned += s.traffic * s.failing
			} else {
				p.unpaged += s.traffic * s.failing
			}
		}
	}
	return p
}

// TestAlertBySeconds compares the exact crossings with a naive evaluation, on random histories with varying traffic.
func TestAlertBySeconds(t *testing.T) {
	const allowed = 0.001
	histories := modeltest.Sample(modeltest.Cases(5, 20), 100)
	pages := 0.0
	for seed := range histories {
		r := rand.New(rand.NewPCG(uint64(seed), 1))
		h := newHistory(longestLookback, 0)
		for range 30 {
			failing := []float64{0, 0, 0, 0.0005, 0.003, 0.011, 0.05, 1}[r.IntN(8)]
			length := float64(10 + r.IntN(int(min(8000, 150/(failing+1e-9)))))
			next := engine.Interval{Begin: h.end(), End: h.end() + length}
			h = append(h, stretch{Interval: next, traffic: float64(1 + r.IntN(3)), failing: failing})
		}
		h = append(h, stretch{Interval: engine.Interval{Begin: h.end(), End: h.end() + longestLookback}, traffic: 1})
		got, want := h.page(SLO{Allowed: allowed, Window: 30 * 24 * 3600}, engine.Interval{End: h.end()}, &pageMemory{}), pageBySeconds(h, allowed)
		// The naive evaluation notices each page up to a second late.
		if got.pages != want.pages || math.Abs(got.delay-want.delay) > want.pages || math.Abs(got.unpaged-want.unpaged) > 1e-3 {
			t.Errorf("seed %d: got %+v, want %+v", seed, got, want)
		}
		pages += want.pages
	}
	if pages < float64(histories) {
		t.Errorf("the histories have only %v pages", pages)
	}
}

// TestPagesForBudgetShare checks that a full outage pages when it has used 2 % of the budget, whatever the window. With
// a window of one day, that would be a burn rate below 1.
func TestPagesForBudgetShare(t *testing.T) {
	const day, allowed = 24 * 3600, 0.001
	h := history{
		{Interval: engine.Interval{End: day}, traffic: 1},
		{Interval: engine.Interval{Begin: day, End: 2 * day}, traffic: 1, failing: 1},
	}
	for _, window := range []float64{day, 7 * day, 30 * day, 90 * day} {
		got := h.page(SLO{Allowed: allowed, Window: window}, engine.Interval{End: h.end()}, &pageMemory{})
		if want := allowed * max(0.02*window, 3600); got.pages != 1 || math.Abs(got.delay/want-1) > 1e-5 {
			t.Errorf("window of %g days: got %+v, want one page after %g s", window/day, got, want)
		}
	}
}
