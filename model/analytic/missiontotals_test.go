package analytic_test

import (
	"math"
	"testing"

	"nines/model/analytic"
)

// TestMissionTotals compares a housing that begins new, and a pump in its steady state, with their formula. A housing
// that also wears and is repaired has no exact result, because that failure mode would begin too young.
func TestMissionTotals(t *testing.T) {
	totals := func(housing string) (outages, upTime float64, known bool) {
		sys := parse(t, "component housing { "+housing+" }\ncomponent pump { fails every 9h repair 1h }\nsystem s = housing and pump")
		return analytic.MissionTotals(t.Context(), sys, analytic.Options{Targets: []string{"s"}, At: 50 * hour})
	}
	outages, upTime, known := totals("fails every 100h no repair")
	wantUp := -0.9 * 100 * hour * math.Expm1(-0.5)
	wantOutages := wantUp * (1/(100*hour) + 1/(9*hour))
	if !known || !near(upTime, wantUp, 1e-6) || !near(outages, wantOutages, 1e-6) {
		t.Errorf("got %g outages in %g s (%v), want %g in %g s", outages, upTime, known, wantOutages, wantUp)
	}
	if _, _, known := totals("fails crack every 100h no repair  fails leak every weibull(shape 2, mean 20h) repair 1h"); known {
		t.Error("a repaired failure mode that ages has exact totals")
	}
}
