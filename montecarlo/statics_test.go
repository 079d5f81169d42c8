package montecarlo

import (
	"fmt"
	"math"
	"reflect"
	"testing"

	"nines/model"
	"nines/model/modeltest"
	"nines/montecarlo/internal/simtest"
	"nines/montecarlo/internal/stats"
)

// TestStratifiedStatics checks that parts with only an availability reach 1 % with little work, and honest intervals.
func TestStratifiedStatics(t *testing.T) {
	const timed = "component web { fails every 30d repair 20m }\n"
	web := downShare(30*day, 20*minute)
	var all, missed float64
	cases := []struct {
		text string
		down float64
	}{
		{"component a { availability 99.999% }\nsystem s = any of a x 2", 1e-10},
		{"component a { availability 99% }\nsystem s = 2 of a x 3", 3e-4 - 2e-6},
		{"component a { availability 30% }\ncomponent b { availability 0% }\nsystem s = a or b", 0.7},
		{timed + "component lb { availability 99.99% }\nsystem s = series(lb, any of web x 2)", inSeries(1e-4, web*web)},
		{timed + "component cloud { availability 99.9% }\nsystem s = web or cloud", 1e-3 * web},
		{
			"component a { availability 99.99% }\ncomponent b { availability 99.5% }\nsystem s = series(all of a x 8, any of b x 2)",
			inSeries(1-math.Pow(0.9999, 8), 25e-6),
		},
	}
	for t, c := range modeltest.Rows(t, 2, cases) {
		sys := simtest.Load(t, c.text)
		for seed := range uint64(modeltest.Sample(1, 40)) {
			r := simulate(t, sys, Options{Seed: seed, Measures: []model.Measure{model.Unavailability}})
			got, _ := r.Results[0].Find(model.Unavailability)
			halfWidth := (got.High - got.Low) / 2
			if halfWidth > defaultGoal*got.Value || math.Abs(got.Value-c.down) > 2*halfWidth || r.Events+4*int64(r.Runs) > 4e6 {
				t.Errorf("seed %d: got %+v after %d events in %d runs, want %g for\n%s", seed, got, r.Events, r.Runs, c.down, c.text)
			}
			all++
			if !contains(got.Bounds(), c.down) {
				missed++
			}
		}
	}
	t.Logf("missed %g of %g", missed, all)
	if missed > 0.05*all+3*math.Sqrt(0.05*0.95*all) {
		t.Errorf("%g of %g intervals miss, want about 5 %%", missed, all)
	}
}

// TestBoundCountsDraws checks that stratified draws give as strong a bound on an unseen outage as the same number of runs.
func TestBoundCountsDraws(t *testing.T) {
	sys := simtest.Load(t, "component a { availability 99.9% }\nsystem s = any of a x 12")
	const draws = 50_000
	stratified := simulate(t, sys, Options{Events: 13 * draws})
	if stratified.Runs > draws/sliceStep {
		t.Fatalf("%d runs are not stratified", stratified.Runs)
	}
	got, _ := stratified.Results[0].Find(model.Unavailability)
	if want := 3.0 / draws; got.Low != 0 || got.High < 0.9*want || got.High > 1.2*want {
		t.Errorf("got %+v, want the bound %g", got, want)
	}
}

// TestResumeSlices checks that a saved state is continued with slices only if its runs have them.
func TestResumeSlices(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	sys := simtest.Load(t, "component a { availability 99% }\nsystem s = 2 of a x 3")
	for _, hasSlices := range []bool{false, true} {
		opts := Options{Until: 0.02}
		s, chosen, err := prepare(t.Context(), sys, opts)
		if err != nil {
			t.Fatal(err)
		}
		steady := s.studies[0]
		if !hasSlices {
			steady.slices = 0
		}
		steady.beginStage(s.planNextStage(steady))
		steady.runStage(t.Context(), steady.stage.batches, s.Seed, func() {})
		opts.Resume = s.encodeState()
		if err := s.work(t.Context()); err != nil {
			t.Fatal(err)
		}
		if got, want := simulate(t, sys, opts), s.conclude(chosen); !reflect.DeepEqual(got, want) {
			t.Errorf("with slices %v: got %+v, want %+v", hasSlices, got, want)
		}
	}
}

// TestFewDrawsOfStatics hides harmful static parts among twenty harmless ones, so that few runs seldom draw them as down.
// The interval must still hold the true value, however the simulation is stopped.
func TestFewDrawsOfStatics(t *testing.T) {
	const ofDatabase = 20.0 / (60*24*60 + 20)
	for needs, loss := range map[string]float64{
		"a":               0.01,
		"any of (a, b)":   0.01 * 0.01,
		"any of (a, own)": 0.01 * 0.1,
	} {
		sys := simtest.Load(t, fmt.Sprintf(`
			component a, b { availability 99%% }  component own { fails every 9h repair 1h }
			component db { fails every 60d repair 20m }  component pod[20] { availability 99.5%% }
			service site { needs %s  needs db, 10 of pod }`, needs))
		want := loss + ofDatabase - loss*ofDatabase
		stops := []Options{{Runs: 64}, {Runs: 64, Method: Plain}, {Events: 20_000}, {Until: 0.5}}
		for _, opts := range stops[:modeltest.Cases(1, len(stops))] {
			opts.Measures = []model.Measure{model.Unavailability}
			opts.Confidence = 0.99
			opts.Workers = 1
			for seed := range modeltest.Sample(4, 12) {
				opts.Seed = uint64(seed)
				if v, _ := simulate(t, sys, opts).Results[0].Find(model.Unavailability); v.Low > want || v.High < want {
					t.Errorf("%s, %+v: got %g to %g, want %g", needs, opts, v.Low, v.High, want)
				}
			}
		}
	}
}

// TestSlicesFollowTheGoal checks that the slices grow with the square of the precision, from 16 to 256, in steps of 8.
func TestSlicesFollowTheGoal(t *testing.T) {
	sys := simtest.Load(t, "component a { availability 99% }\nsystem s = 2 of a x 3")
	for goal, want := range map[float64]int{0.005: 256, 0.01: 256, 0.015: 112, 0.02: 64, 0.5: 16} {
		s, _, err := prepare(t.Context(), sys, Options{Until: goal})
		if err != nil {
			t.Fatal(err)
		}
		if got := s.studies[0].slices; got != want {
			t.Errorf("until %g: got %d slices, want %d", goal, got, want)
		}
	}
}

// TestSlicesCountAsDraws hides a pair among 20 other static parts. A biased quarter of the draws has each down once in 23
// times, so 3.7 draws of the pair take 7,800 draws. Until then the interval allows for the pair.
func TestSlicesCountAsDraws(t *testing.T) {
	sys := simtest.Load(t, `component a[2] { availability 99.99% }  component pod[20] { availability 99.9999% }
		service site { needs any of a, any of pod }`)
	s, _, err := prepare(t.Context(), sys, Options{Runs: 64, Measures: []model.Measure{model.Unavailability}})
	if err != nil {
		t.Fatal(err)
	}
	if err := s.work(t.Context()); err != nil {
		t.Fatal(err)
	}
	steady := s.studies[0]
	for count, want := range map[int]float64{120: 1e-8, 128: 0} {
		steady.slices = count
		found := steady.sample(0, 0.95)
		if got := found.Unseen[stats.DownTime] / found.Mean[stats.SimulatedTime]; math.Abs(got-want) > 1e-11 {
			t.Errorf("64 runs of %d slices: got the allowance %g, want %g", count, got, want)
		}
	}
}

// TestLostZone has a standby whose first member is in a zone that is always down. It has failed over long ago, so it acts
// like its other member alone.
func TestLostZone(t *testing.T) {
	b := simtest.NewBuilder()
	zone := b.Static(model.ProbOf(0))
	first, second := b.Part(zone), b.Part(model.None, simtest.Stop(9*hour, hour))
	b.Sys.Parts[zone].Kind = model.Domain
	b.Sys.Parts[second].Name = "b"
	how := &model.Waiting{Rate: 1, Detect: simtest.Fixed(0), Switch: simtest.Fixed(0.001), Succeeds: model.ProbOf(1)}
	sys := b.Target("s", b.Series(b.Standby(how, []int{b.Leaf(first), b.Leaf(second)})))
	opts := Options{Runs: 16, Seed: 1, Method: Plain, Causes: []string{"s"}, Measures: []model.Measure{model.Unavailability}}
	r := simulate(t, sys, opts).Results[0]
	if got, _ := r.Find(model.Unavailability); math.Abs(got.Value-0.1) > 0.02 {
		t.Errorf("got %s, want 0.1", modeltest.Text(got))
	}
	shares := map[string]float64{}
	for _, cost := range r.Budget {
		shares[cost.Name] += cost.Share
	}
	if math.Abs(shares["b"]-1) > 1e-3 {
		t.Errorf("got the causes %v", shares)
	}
}
