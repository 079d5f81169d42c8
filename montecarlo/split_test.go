package montecarlo

import (
	"math"
	"testing"

	"nines/model"
	"nines/montecarlo/internal/stats"
)

// TestBothSides compares the product of two sides with the sum over all pairs of their states.
func TestBothSides(t *testing.T) {
	// A state has its seconds, and the share of its requests that fail.
	type state struct {
		seconds, unserved  float64
		isDown, isDegraded bool
	}
	record := func(v *stats.Vector, s state) {
		v[stats.SimulatedTime] += s.seconds
		v[stats.UnservedTime] += s.seconds * s.unserved
		if s.isDown {
			v[stats.DownTime] += s.seconds
		} else if s.isDegraded {
			v[stats.DegradedTime] += s.seconds
		}
	}
	groupStates := []state{{seconds: 5}, {seconds: 2, isDegraded: true}, {seconds: 3, unserved: 0.4, isDown: true}}
	restStates := []state{{seconds: 11}, {seconds: 7, isDegraded: true}, {seconds: 2, unserved: 1, isDown: true}}
	var group, rest, want stats.Vector
	for _, g := range groupStates {
		record(&group, g)
		for _, r := range restStates {
			record(&want, state{
				seconds:    g.seconds * r.seconds,
				unserved:   1 - (1-g.unserved)*(1-r.unserved),
				isDown:     g.isDown || r.isDown,
				isDegraded: g.isDegraded || r.isDegraded,
			})
		}
	}
	for _, r := range restStates {
		record(&rest, r)
	}
	// An outage of one side begins an outage of the target only while the other side is up. A failover always counts.
	for _, stat := range []int{stats.OutageCount, stats.FirstOutageCount, stats.FailoverCount} {
		group[stat] = 3
		rest[stat] = 5
		want[stat] = 3*18 + 5*7
	}
	want[stats.FailoverCount] = 3*20 + 5*10
	// Each side loses a tenth of the requests that it serves in transit.
	group[stats.TransitLossTime] = 0.1 * 8.8
	rest[stats.TransitLossTime] = 0.1 * 18
	want[stats.TransitLossTime] = (1 - 0.9*0.9) * 8.8 * 18
	// Some failed requests get a wrong answer. The target gives one if both sides answer, but not both rightly.
	group[stats.WrongAnswerTime] = 0.5
	rest[stats.WrongAnswerTime] = 0.25
	want[stats.WrongAnswerTime] = (0.9*8.8+0.5)*(0.9*18+0.25) - 0.9*8.8*0.9*18

	for _, got := range []stats.Vector{bothSides(&group, &rest, nil), bothSides(&rest, &group, nil)} {
		for stat := range want {
			if math.Abs(got[stat]-want[stat]) > 1e-12*want[stat] {
				t.Errorf("statistic %d: got %g, want %g", stat, got[stat], want[stat])
			}
		}
	}
}

// TestOutagesAtOpening checks the two limits. Short outages are under way at an opening as often as at any time. Outages
// that outlast the night count if they begin in it.
func TestOutagesAtOpening(t *testing.T) {
	hours := &model.Hours{Spans: []model.Span{{From: 9 * hour, To: 17 * hour}, {From: 33 * hour, To: 41 * hour}}}
	const open = 16 * hour // the group has run for one week of opening hours
	for _, c := range []struct{ down, outages, want float64 }{
		{down: 60, outages: 60, want: 2 * 60 / open},
		{down: 60, outages: 1e-12, want: 1e-12 * (model.Week - open) / open},
		{},
	} {
		var group stats.Vector
		group[stats.DownTime] = c.down
		group[stats.OutageCount] = c.outages
		if got := outagesAtOpening(&group, hours); !(math.Abs(got-c.want) <= 1e-6*c.want) {
			t.Errorf("got %g, want %+v", got, c)
		}
	}
}
