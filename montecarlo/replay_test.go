package montecarlo_test

import (
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"nines/dsl"
	"nines/model"
	"nines/model/modeltest"
	"nines/montecarlo"
	"nines/montecarlo/internal/simtest"
)

// TestReplayer checks the spans of a script against times that follow from the fixed durations of a model: a failover,
// a failure of the cold spare while it waits, and an outage that is tolerated for a while.
func TestReplayer(t *testing.T) {
	const source = `
		component pg, queue { fails every 1e30y repair 1e30y }
		standby db { pg x 2 cold detect fixed(2s) switch fixed(3s) }
		service shop { needs db, queue tolerates 10s }`
	sys, problems := dsl.Load("", []byte(source), dsl.Options{})
	if sys == nil {
		t.Fatal(problems)
	}
	sys.Targets = sys.Targets[len(sys.Targets)-1:]
	parts := map[string]int{}
	for i, p := range sys.Parts {
		parts[p.Name] = i
	}
	var steps []montecarlo.Step
	for _, fault := range []struct {
		name       string
		start, end float64
	}{{"db.pg[2]", 10, 20}, {"db.pg[1]", 100, 200}, {"queue", 300, 305}, {"queue", 400, 430}} {
		steps = append(steps,
			montecarlo.Step{Time: fault.start, Part: parts[fault.name], Condition: model.Down},
			montecarlo.Step{Time: fault.end, Part: parts[fault.name], Condition: model.Up})
	}
	want := []montecarlo.Span{
		{Start: 100, End: 105, Failing: 1, ByFaults: 1},
		{Start: 410, End: 430, Failing: 1, ByFaults: 1},
	}
	r, err := montecarlo.NewReplayer(sys)
	if err != nil {
		t.Fatal(err)
	}
	for run := range 2 { // the second run must begin on the first member again
		r.Seed(1, run)
		got, err := r.Run(t.Context(), steps, 0, 1000, nil)
		if err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("run %d: got %v, %v, want %v", run, got, err, want)
		}
	}
}

// TestUnsuitableSteps checks the error for each kind of step that a system cannot take.
func TestUnsuitableSteps(t *testing.T) {
	sys := simtest.Load(t, `
		component fuse { fails every 1e30y }
		component vendor { availability 99% }
		service shop { needs fuse, vendor  deploys 1/w bad 1% detect 1m rollback 1m }`)
	r, err := montecarlo.NewReplayer(sys)
	if err != nil {
		t.Fatal(err)
	}
	const fuse, vendor = 0, 1
	blown := montecarlo.Step{Time: 5, Part: fuse, Condition: model.Down}
	deploy := montecarlo.Step{Part: model.None, Condition: model.Down}
	for want, steps := range map[string][]montecarlo.Step{
		"not a number":                    {{Time: math.NaN()}},
		"before that of the previous":     {blown, {Time: 1}},
		"no part with the index 2":        {{Part: 2}},
		"fuse has no failure mode":        {{Part: fuse, Mode: 1}},
		"vendor has no failure mode":      {{Part: vendor}},
		"never repaired":                  {blown, {Time: 9, Part: fuse, Condition: model.Up}},
		"no bad deploys with the index 1": {{Part: model.None, Deploys: 1}},
		"no bad deploy is live":           {{Part: model.None, Condition: model.Up}},
		"rolled back by itself":           {deploy, {Part: model.None, Condition: model.Up}},
	} {
		if _, err := r.Run(t.Context(), steps, 0, 10, nil); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: got the error %v, want %q", steps, err, want)
		}
	}
	got, err := r.Run(t.Context(), []montecarlo.Step{blown}, 0, 10, nil)
	if want := []montecarlo.Span{{Start: 5, End: 10, Failing: 1, ByFaults: 1}}; err != nil || !slices.Equal(got, want) {
		t.Errorf("after the errors: got %v, %v, want %v", got, err, want)
	}
}

// TestRandomScripts runs random scripts on systems that were not prepared for a replay. Each must end with an error or
// with spans that lie within the run.
func TestRandomScripts(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	conditions := []model.Condition{model.Up, model.Lost, model.Down}
	ran := 0
	for seed := range uint64(modeltest.Sample(20, 300)) {
		for _, text := range []string{modeltest.RandomTimed(seed), modeltest.Design(seed), modeltest.Startups(seed)} {
			sys := simtest.Load(t, text)
			r, err := montecarlo.NewReplayer(sys)
			if err != nil {
				t.Fatal(err)
			}
			for run := range 10 {
				var steps []montecarlo.Step
				for i := range 4 {
					steps = append(steps, montecarlo.Step{
						Time:      float64(600 * i),
						Part:      random.IntN(len(sys.Parts)+1) - 1,
						Mode:      random.IntN(5) / 4,
						Condition: conditions[random.IntN(len(conditions))],
						Active:    random.IntN(2) == 0,
						Restarted: random.IntN(4) == 0,
					})
				}
				r.Seed(seed, run)
				spans, err := r.Run(t.Context(), steps, 0, 3600, nil)
				if err != nil {
					continue
				}
				ran++
				for _, s := range spans {
					if !(0 <= s.Start && s.Start < s.End && s.End <= 3600) {
						t.Fatalf("got %+v for %+v in\n%s", s, steps, text)
					}
				}
			}
		}
	}
	if ran < 100 {
		t.Errorf("only %d scripts ran", ran)
	}
}

// TestUnsuitableDrills checks that Drill returns an error for a requirement that it cannot decide.
func TestUnsuitableDrills(t *testing.T) {
	sys := simtest.Load(t, "component a { fails every 1y repair 1h }\nsystem s = a\nrequire s.availability >= 99%")
	for name, q := range map[string]*model.Requirement{
		"none":           nil,
		"availability":   &sys.Requirements[0],
		"unknown target": {Target: 7, Within: 60, Survives: &model.Survival{Count: 1, Parts: []int{0}}},
		"unknown part":   {Within: 60, Survives: &model.Survival{Count: 1, Parts: []int{7}}},
		"too many":       {Within: 60, Survives: &model.Survival{Count: 2, Parts: []int{0}}},
	} {
		if _, err := montecarlo.Drill(t.Context(), sys, q, montecarlo.Options{}); err == nil {
			t.Errorf("%s: got no error", name)
		}
	}
}
