package montecarlo

import (
	"slices"
	"testing"

	"nines/model"
	"nines/model/dist"
	"nines/model/modeltest"
	"nines/montecarlo/internal/simtest"
)

// TestSeldom uses a pair in which one part fails once in a million years and stays down for weeks. Branches must begin
// with that part's failure, whatever its distribution. The exception is a part with a fixed lifetime in a coupled set,
// which runs have to wait for. Rare-event simulation must then note that the failure was not observed, and the default
// must be plain simulation.
func TestSeldom(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	seldom := 1e6 * model.Year
	for _, every := range []dist.Law{simtest.Sure(dist.NewWeibullMean(2, seldom)), dist.Fixed{Time: seldom}} {
		often := simtest.ByLaw(simtest.Exponential(model.Year), dist.Fixed{Time: hour})
		sys, unavailability, _ := alternatives(often, simtest.ByLaw(every, simtest.Exponential(model.Year/10)))
		r := simulate(t, sys, Options{Runs: 128, Seed: 1, Method: Rare, Confidence: 0.999})
		v, _ := r.Results[0].Find(model.Unavailability)
		if len(r.Diagnostics) > 0 || !(v.Low <= unavailability && unavailability <= v.High && v.High < 2*v.Low) {
			t.Errorf("%v: got %+v, want %g; notes %v", every, v, unavailability, r.Diagnostics)
		}
	}
	b := simtest.NewBuilder()
	for _, every := range []dist.Law{simtest.Sure(dist.NewWeibullMean(2, 30*day)), dist.Fixed{Time: 2000 * model.Year}} {
		b.One(simtest.ByLaw(every, simtest.Exponential(hour)))
	}
	b.Crew(1, 0, 1)
	sys := b.Target("s", b.AtLeast(1, 0, 1))
	r := simulate(t, sys, Options{Runs: 3, Events: 1e6, Seed: 1, Method: Rare})
	if !slices.ContainsFunc(r.Diagnostics, func(d model.Diagnostic) bool { return d.Code == "N223" }) {
		t.Errorf("no note that something was not met: %v", r.Diagnostics)
	}
	if r := simulate(t, sys, Options{Runs: 3, Events: 1e6, Seed: 1}); !slices.Equal(r.Methods, []string{"plain"}) {
		t.Errorf("got %v, want plain simulation", r.Methods)
	}
}

// TestUnmet uses a series of a part with frequent short outages and a part with rare long ones. Plain runs see only the
// first, but the interval must allow for both. It must stay within [0, 1] even if the second part is nearly always
// down.
func TestUnmet(t *testing.T) {
	for _, c := range []struct{ every, repair float64 }{
		{1e4 * model.Year, 200 * day},
		{1e6 * model.Year, 100 * model.Year},
		{1e5 * model.Year, 1e7 * model.Year},
	} {
		b := simtest.NewBuilder()
		sys := b.Target("s", b.Series(b.One(simtest.Stop(day, minute)), b.One(simtest.Stop(c.every, c.repair))))
		up := 1 / (1 + minute/day) / (1 + c.repair/c.every)
		r := simulate(t, sys, Options{Runs: 30, Seed: 1, Method: Plain, Confidence: 0.999})
		modeltest.Sound(t, sys, sys.Mission, r.Results)
		if v, _ := r.Results[0].Find(model.Availability); !(v.Low <= up && up <= v.High) {
			t.Errorf("every %g s for %g s: got %+v, want %g", c.every, c.repair, v, up)
		}
	}
}
