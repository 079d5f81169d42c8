package montecarlo

import (
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"gonum.org/v1/gonum/stat/distuv"

	"nines/model"
	"nines/model/modeltest"
	"nines/montecarlo/internal/simtest"
)

// A deepGroup is a model with a flapping link beside a group that takes many failures, and its true values.
type deepGroup struct {
	text                    string
	unavailability, outages float64 // outages is per year, and 0 if there is no formula
}

// randomDeepGroup draws a group of independent members, whose values depend only on their mean times. A hot standby
// without a failover time is such a group too, but the simulator follows the ages of its members.
func randomDeepGroup(r *rand.Rand) deepGroup {
	pick := func(all ...string) string { return all[r.IntN(len(all))] }
	life := 30 * day * math.Pow(30, r.Float64())
	repair := life * 0.003 * math.Pow(5, r.Float64())
	toFail := 3 + r.IntN(3)
	n := toFail + r.IntN(4)
	times := func(form string, mean float64) string {
		return strings.NewReplacer("MEAN", fmt.Sprintf("%fs", mean), "LOW", fmt.Sprintf("%fs", mean/2),
			"HIGH", fmt.Sprintf("%fs", mean*3/2)).Replace(form)
	}
	text := fmt.Sprintf("component p { fails every %s repair %s }\n",
		times(pick("MEAN", "weibull(shape 0.7, mean MEAN)", "weibull(shape 3, mean MEAN)",
			"lognormal(mean MEAN, sigma 0.4)", "uniform(LOW, HIGH)"), life),
		times(pick("MEAN", "fixed(MEAN)", "lognormal(mean MEAN, sigma 1)", "uniform(LOW, HIGH)"), repair))
	text += fmt.Sprintf(pick("pool g { %d of p x %d }\n", "standby g { %d of p x %d  hot }\n"), n-toFail+1, n)

	q := downShare(life, repair)
	var group float64
	for down := toFail; down <= n; down++ {
		group += distuv.Binomial{N: float64(n), P: q}.Prob(float64(down))
	}
	groupRate := distuv.Binomial{N: float64(n), P: q}.Prob(float64(toFail)) * float64(toFail) / repair
	blip := day * group / 2 // so the link causes a third of the downtime
	link := downShare(day, blip)
	hours := pick("", "", "hours mon-fri 08:00-18:00")
	text += fmt.Sprintf("component uplink { fails every 1d repair %.15fs }\nservice s { needs g, uplink  %s }", blip, hours)
	c := deepGroup{text: text, unavailability: inSeries(group, link)}
	if hours == "" {
		c.outages = model.Year * (groupRate*(1-link) + (1-group)/(day+blip))
	}
	return c
}

// TestDeepGroupBesideFlappingLink checks each route against formulas. Plain runs and histories never see the group, and
// must allow for it. The others must go and see it.
func TestDeepGroupBesideFlappingLink(t *testing.T) {
	r := rand.New(rand.NewPCG(161, 0))
	models, precise := modeltest.Cases(2, modeltest.Sample(12, 150)), 0
	for seed := range uint64(models) {
		c := randomDeepGroup(r)
		sys := simtest.Load(t, c.text)
		opts := Options{Events: 50_000, Seed: seed, Confidence: 0.999, Targets: []string{"s"}, NoLives: true, NoMission: true}
		check := func(route string, got model.Estimate, want float64) {
			if want > 0 && !contains(got, want) {
				t.Errorf("%s\n%s: got %+v, want %g", c.text, route, got, want)
			}
		}
		if h, err := Record(t.Context(), sys, nil, opts); err == nil {
			down, _ := h.Value("s", model.Unavailability)
			check("history", down, c.unavailability)
		}
		for _, opts.Method = range []Method{Plain, Auto} {
			result := simulate(t, sys, opts).Results[0]
			down, _ := result.Find(model.Unavailability)
			outages, _ := result.Find(model.Outages)
			check(string(opts.Method), down.Bounds(), c.unavailability)
			check(string(opts.Method), outages.Bounds(), c.outages)
			if opts.Method == Auto && down.High < 3*down.Low {
				precise++
			}
			opts.Events = int64(modeltest.Cases(300_000, 600_000))
		}
	}
	if precise < models/2 {
		t.Errorf("only %d of %d intervals span less than a factor of 3", precise, models)
	}
}

// TestUnseenDegradation checks the degraded time of a service whose deep group and flapping link are not hard dependencies.
func TestUnseenDegradation(t *testing.T) {
	disks, link := flappingDisksDown()
	for _, needs := range []string{
		"needs lb  optional 8 of disk  optional uplink",
		"needs disks else lb  optional uplink",
	} {
		text := strings.Replace(flappingDisks, "needs 8 of disk, uplink", needs, 1) + "\ncomponent lb { never fails }\nlet disks = 8 of disk"
		opts := Options{Events: 50_000, Seed: 1, Targets: []string{"s"}, Measures: []model.Measure{model.Degraded}}
		if got, _ := simulate(t, simtest.Load(t, text), opts).Results[0].Find(model.Degraded); !contains(got.Bounds(), disks+link) {
			t.Errorf("%s: got %s, want %g", needs, modeltest.Text(got), disks+link)
		}
	}
}

const flappingDisks = `
	component disk[12] { fails every 1y repair 4d }
	crew ops x 4 { repairs disk }
	component uplink { fails every 1d repair 0.01s }
	service s { needs 8 of disk, uplink }`

// flappingDisksDown returns the unavailabilities of the disks, from their birth-death chain, and of the link.
func flappingDisksDown() (disks, link float64) {
	share, total := 1.0, 1.0
	for down := 1; down <= 12; down++ {
		share *= float64(13-down) / model.Year * 4 * day / float64(min(down, 4))
		total += share
		if down >= 5 {
			disks += share
		}
	}
	return disks / total, downShare(day, 0.01)
}

// TestSplitBlamesTheGroup checks that the causes of both sides add up to the downtime, in the right proportion.
func TestSplitBlamesTheGroup(t *testing.T) {
	disks, link := flappingDisksDown()
	result := simulateCauses(t, simtest.Load(t, flappingDisks), "s", Options{Until: 0.1, Seed: 1, Confidence: 0.999})
	down, _ := result.Find(model.Unavailability)
	if !contains(down.Bounds(), inSeries(disks, link)) {
		t.Errorf("got %s, want %g", modeltest.Text(down), inSeries(disks, link))
	}
	total := 0.0
	for _, cost := range result.Budget {
		total += cost.Down
		if want := link * model.Year; cost.Name == "uplink" && !(cost.Low <= want && want <= cost.High) {
			t.Errorf("got %+v, want %g s a year", cost, want)
		}
	}
	if math.Abs(total/model.Year/down.Value-1) > 1e-9 || len(result.Budget) < 2 {
		t.Errorf("got the causes %+v for the unavailability %g", result.Budget, down.Value)
	}
}

// TestSplitIsReproducible checks that workers and shards do not change the result of a split study, and that it does not
// continue a state whose runs were not split.
func TestSplitIsReproducible(t *testing.T) {
	sys := simtest.Load(t, flappingDisks)
	opts := Options{Runs: 20, Seed: 1, Workers: 1, NoLives: true, NoMission: true}
	want := simulate(t, sys, opts)
	if !slices.Contains(want.Methods, "excursions") {
		t.Fatalf("got the methods %v, want a split", want.Methods)
	}
	opts.Workers = 3
	var states [][]byte
	for shard := range 2 {
		state, err := Shard(t.Context(), sys, opts, shard, 2)
		if err != nil {
			t.Fatal(err)
		}
		states = append(states, state)
	}
	if got, err := Merge(t.Context(), sys, opts, states); err != nil || !reflect.DeepEqual(got.Results, want.Results) {
		t.Errorf("got %+v and %v, want %+v", got, err, want)
	}

	unsplit := opts
	unsplit.Method = Plain
	unsplit.Save = func(state []byte) { opts.Resume = state }
	simulate(t, sys, unsplit)
	if got := simulate(t, sys, opts); !reflect.DeepEqual(got.Results, want.Results) {
		t.Errorf("got %+v after resuming, want %+v", got, want)
	}
	states[1] = opts.Resume
	if got, err := Merge(t.Context(), sys, opts, states); err != nil || !reflect.DeepEqual(got.Results, want.Results) {
		t.Errorf("got %+v and %v after merging, want %+v", got, err, want)
	}
	opts.Resume[0]++
	if _, err := Simulate(t.Context(), sys, opts); !errors.Is(err, ErrState) {
		t.Errorf("got %v for a damaged state, want %v", err, ErrState)
	}
}

// TestStopsWhenNothingMoreCanBeSeen uses a group that no method can force, because its lives are fixed.
func TestStopsWhenNothingMoreCanBeSeen(t *testing.T) {
	sys := simtest.Load(t, `
		component node { fails every fixed(100d) repair 2h }
		standby quartet { node x 4 }
		component uplink { fails every 1d repair 0.00000004s }
		service s { needs quartet, uplink }
		require s.unavailability <= 7e-13`)
	q := downShare(100*day, 2*hour)
	want := inSeries(q*q*q*q, downShare(day, 4e-8))
	namesGroup := func(d model.Diagnostic) bool {
		return d.Code == CautionCode && strings.Contains(d.Summary, "of quartet")
	}

	r := simulate(t, sys, Options{Until: 0.05, Targets: []string{"s"}, NoLives: true, NoMission: true})
	down, _ := r.Results[0].Find(model.Unavailability)
	if r.Converged || r.Events > 1e6 || !contains(down.Bounds(), want) || !slices.ContainsFunc(r.Diagnostics, namesGroup) {
		t.Errorf("got %s and %+v, want an early end around %g", modeltest.Text(down), r, want)
	}

	verdicts, r, err := Decide(t.Context(), sys, []*model.Requirement{&sys.Requirements[0]}, Options{})
	if err != nil {
		t.Fatal(err)
	}
	v := verdicts[0]
	if v.Status != model.Undecided || r.Events > 1e6 || !strings.Contains(v.Reason, "quartet") ||
		!slices.ContainsFunc(r.Diagnostics, namesGroup) {
		t.Errorf("got %+v and %+v, want an early end without a verdict", v, r)
	}
}

// TestUnseenInMissions checks the availability over a mission, in which components that are never repaired die too
// rarely for any run to show it.
func TestUnseenInMissions(t *testing.T) {
	sys := simtest.Load(t, `
		component cell[4] { fails every weibull(shape 2, scale 4y) no repair }
		component uplink { fails every 10d repair 0.1s }
		system s = series(any of cell, uplink)`)
	const steps = 1000
	want := downShare(10*day, 0.1)
	for i := range steps {
		want += math.Pow(-math.Expm1(-math.Pow((float64(i)+0.5)/steps/4, 2)), 4) / steps
	}
	opts := Options{Runs: 1000, Seed: 1, Measures: []model.Measure{model.IntervalAvailability}}
	got, _ := simulate(t, sys, opts).Results[0].Find(model.IntervalAvailability)
	if !contains(got.Complement, want) || got.Complement.High > 20*want {
		t.Errorf("got %+v, want %g", got.Complement, want)
	}
}

// TestFewRunsThatTie has runs with about one outage each, so all four often have the same number. The pods add many
// harmless events, which are no evidence.
func TestFewRunsThatTie(t *testing.T) {
	sys := simtest.Load(t, `component db { fails every 10d repair fixed(1h) }
		component pod { fails every 1d repair 30s }
		service s { needs db, any of pod x 12 }`)
	const want = model.Year / (241 * 3600)
	misses := 0
	for seed := range uint64(200) {
		opts := Options{Method: Plain, Runs: 4, Horizon: 18 * 86400, Seed: seed, Confidence: 0.999, Workers: 1}
		opts.Measures = []model.Measure{model.Outages}
		if got, _ := simulate(t, sys, opts).Results[0].Find(model.Outages); got.Low > want || got.High < want {
			misses++
		}
	}
	if misses > 1 {
		t.Errorf("%d of 200 intervals miss %g", misses, want)
	}
}
