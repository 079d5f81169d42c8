package montecarlo

import (
	"reflect"
	"testing"

	"nines/model"
	"nines/model/modeltest"
	"nines/montecarlo/internal/simtest"
)

// TestLifetimesCalibration asks only for the MTTF of two pairs, of which one lives too long to be followed. The
// intervals must cover the formula as often as they promise, and only the second pair may need the steady state.
func TestLifetimesCalibration(t *testing.T) {
	b := simtest.NewBuilder()
	lifetimes := []float64{100 * hour, 1e6 * hour}
	for i, name := range []string{"frail", "sturdy"} {
		first, second := b.One(simtest.Stop(lifetimes[i], 10*hour)), b.One(simtest.Stop(lifetimes[i], 10*hour))
		b.Target(name, b.Fallback(first, second, 1))
	}
	opts := Options{Measures: []model.Measure{model.MTTF}, Until: 0.045, Targets: []string{"frail"}}
	if r := simulate(t, &b.Sys, opts); r.Methods != nil {
		t.Errorf("the steady state was simulated by %v, although lives are short", r.Methods)
	}
	opts.Targets = nil
	seeds := modeltest.Sample(modeltest.Cases(3, 10), 400)
	covered := make([]int, len(lifetimes))
	for seed := range seeds {
		opts.Seed = uint64(seed)
		r := simulate(t, &b.Sys, opts)
		if !r.Converged {
			t.Fatalf("seed %d has not reached the precision", seed)
		}
		for i, every := range lifetimes {
			want := pairMeasures(every, 10*hour, 1)[model.MTTF]
			if got, _ := r.Results[i].Find(model.MTTF); got.Low <= want && want <= got.High {
				covered[i]++
			}
		}
	}
	for i, n := range covered {
		if !simtest.Calibrated(float64(n)/float64(seeds), seeds) {
			t.Errorf("%d of %d intervals of %s hold the true value", n, seeds, b.Sys.Targets[i].Name)
		}
	}
}

// TestEventsLimitRuns checks that the limit on events holds although more runs are asked for.
func TestEventsLimitRuns(t *testing.T) {
	const events = 50_000
	r := simulate(t, pair(100*hour, 10*hour, 1), Options{Runs: 1_000_000, Events: events})
	if r.Events > 2*events {
		t.Errorf("simulated %d events, with a limit of %d", r.Events, events)
	}
}

// TestNoMission checks that leaving out the missions changes no other value.
func TestNoMission(t *testing.T) {
	b := simtest.NewBuilder()
	b.Target("first", b.One(simtest.Stop(100*hour, hour)))
	b.Target("second", b.One(simtest.Stop(300*hour, hour)))
	all := simulate(t, &b.Sys, Options{Until: 0.05})
	brief := simulate(t, &b.Sys, Options{Until: 0.05, NoMission: true})
	for i, r := range all.Results {
		for _, want := range r.Values {
			got, known := brief.Results[i].Find(want.Measure)
			if known == want.Measure.TakesTime() || known && !reflect.DeepEqual(got, want) {
				t.Errorf("%s of %s is %+v without missions, and %+v with them", want.Measure, r.Target.Name, got, want)
			}
		}
	}
}
