package montecarlo

import (
	"math"
	"reflect"
	"testing"

	"nines/model"
	"nines/model/modeltest"
	"nines/montecarlo/internal/simtest"
)

const replicasWithHours = `component a { fails every 1000h repair 1h }
	service s { needs any of a x 3  hours mon-fri 08:00-18:00 }`

// TestHistoryStandsIn checks models that have no branches, and whose outages are too rare for plain runs.
func TestHistoryStandsIn(t *testing.T) {
	for text, want := range map[string]float64{
		replicasWithHours: math.Pow(downShare(1000*hour, hour), 3),
		`component site { fails every 5000y repair 14d }
		component uplink { fails every 8h repair 0.01s }
		service s { needs site, uplink }`: inSeries(downShare(5000*model.Year, 14*day), downShare(8*hour, 0.01)),
	} {
		if text != replicasWithHours && !modeltest.Long() {
			continue
		}
		sys := simtest.Load(t, text)
		for seed := range uint64(modeltest.Sample(1, 10)) {
			opts := Options{Until: 0.15, Events: 2_400_000, Seed: seed, Confidence: 0.999, Measures: []model.Measure{model.Unavailability}}
			opts.OrHistory = true
			r := simulate(t, sys, opts)
			got, _ := r.Results[0].Find(model.Unavailability)
			if !r.Converged || !contains(got.Bounds(), want) || got.High > 1.4*got.Low || r.Events > opts.Events {
				t.Errorf("seed %d: got %+v after %d events, want %g for\n%s", seed, got.Bounds(), r.Events, want, text)
			}
		}
	}
}

// TestStandInIsReproducible checks that neither the workers nor resuming change the result, and that a history stands
// in only on request.
func TestStandInIsReproducible(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	sys := simtest.Load(t, replicasWithHours)
	opts := Options{Until: 0.2, Events: 600_000, Workers: 1, Measures: []model.Measure{model.Unavailability}}
	if simulate(t, sys, opts).Converged {
		t.Fatal("plain runs have converged")
	}
	opts.OrHistory = true
	var states [][]byte
	opts.Save = func(state []byte) { states = append(states, state) }
	want := simulate(t, sys, opts)
	opts.Save = nil
	opts.Workers = 3
	for t, state := range modeltest.Rows(t, 2, [][]byte{states[0], states[len(states)-1], nil}) {
		opts.Resume = state
		if got := simulate(t, sys, opts); !got.Converged || !reflect.DeepEqual(got, want) {
			t.Errorf("converged is %v; got %+v, want %+v", got.Converged, got.Results[0].Values, want.Results[0].Values)
		}
	}
}

// TestRareOverlapsWidenPlainRuns checks runs that expect about five overlaps of a pair, beside frequent short outages.
// Those that see none or one have almost no variance.
func TestRareOverlapsWidenPlainRuns(t *testing.T) {
	sys := simtest.Load(t, `component db { fails every 1y repair 4h }
		component net { fails every 100d repair 20s }
		service s { needs any of db x 2, net }`)
	want := inSeries(math.Pow(downShare(model.Year, 4*hour), 2), downShare(100*day, 20))
	seeds := modeltest.Cases(8, modeltest.Sample(60, 400))
	misses := 0
	for seed := range uint64(seeds) {
		opts := Options{Method: Plain, Runs: 50, Horizon: 100 * model.Year, Seed: seed, Measures: []model.Measure{model.Unavailability}}
		got, _ := simulate(t, sys, opts).Results[0].Find(model.Unavailability)
		// The overlaps are 8 % of the downtime, and 1.96 / sqrt(4.6) of that is 7.5 %.
		if got.High < 1.05*got.Value {
			t.Errorf("seed %d: %+v is too narrow", seed, got.Bounds())
		}
		if !contains(got.Bounds(), want) {
			misses++
		}
	}
	if expected := 0.05 * float64(seeds); float64(misses) > expected+3*math.Sqrt(expected) {
		t.Errorf("%d of %d intervals miss %g", misses, seeds, want)
	}
}

// TestMissionWithStaticPart checks that a part without a failure rate does not cost a mission its relative goal.
func TestMissionWithStaticPart(t *testing.T) {
	sys := simtest.Load(t, `mission 1y
		component radio { fails every 20y }
		component chute { unavailability 0.05% }
		system probe = series(any of radio x 2, chute)`)
	want := inSeries(math.Pow(-math.Expm1(-1.0/20), 2), 0.0005)
	got, _ := simulate(t, sys, Options{Until: 0.1, Confidence: 0.999}).Results[0].Find(model.Reliability)
	if failure := got.Complement; !contains(failure, want) || failure.High > 3*failure.Low {
		t.Errorf("got %+v, want %g", failure, want)
	}
}
