package montecarlo

import (
	"math"
	"strings"
	"testing"

	"nines/model"
	"nines/model/modeltest"
	"nines/montecarlo/internal/simtest"
)

// downShare returns the unavailability of an independent component with the given mean times.
func downShare(life, repair float64) float64 { return repair / (life + repair) }

// inSeries returns the unavailability of independent blocks in series.
func inSeries(down ...float64) (total float64) {
	for _, d := range down {
		total += (1 - total) * d
	}
	return total
}

// busyPods keep a history short, and are down for less than 1e-24 of the time. Traffic that varies changes no share of
// time, but rules out branches.
const busyPods = `
	component pod { fails restart every 10d repair 30s }
	service s { needs core  runs pod x 12  demand 9 rps 08:00-18:00 else 3 rps }`

// An overlapCase is a design in which rare overlaps cause much of the downtime, beside frequent small outages.
type overlapCase struct {
	name, core string
	down       float64 // 0 leaves it to the solver
	isQuiet    bool    // its episodes are too long to be precise beside busy pods
}

var overlapCases = []overlapCase{
	{
		name: "restore",
		core: `component pg { fails every 4y repair 2h loses data }
			standby db { pg x 2  switch 30s  backup every 1d restore 2d }
			component lb { fails every 2y repair 1m }
			service core { needs lb, db }`,
	},
	{
		name: "unequal regions",
		core: `component east { fails every 100y repair 12h }
			component west { fails every 50y repair 3d }
			component lb { fails every 1y repair 1s }
			service core { needs lb, east or west }`,
		down: inSeries(downShare(model.Year, 1), downShare(100*model.Year, 12*hour)*downShare(50*model.Year, 3*day)),
	},
	{
		name: "three dormant backups",
		core: `component main[3] { fails every 30y repair 2d }
			component spare[3] { fails silent every 5y detect 90d repair 1d }
			service core { needs main[1] or spare[1], main[2] or spare[2], main[3] or spare[3] }`,
		down:    1 - math.Pow(1-downShare(30*model.Year, 2*day)*downShare(5*model.Year, 91*day), 3),
		isQuiet: true,
	},
	{
		name: "three replicas",
		core: `component node { fails every 1000h repair 1h }
			component lb { fails every 10y repair 1s }
			service core { needs lb, any of node x 3 }`,
		down: inSeries(downShare(10*model.Year, 1), math.Pow(downShare(1000*hour, hour), 3)),
	},
	{
		name: "wear-out",
		core: `component node { fails every weibull(shape 2.5, mean 1y) repair 1h }
			component lb { fails every 1y repair 1s }
			service core { needs lb, any of node x 2 }`,
		down: inSeries(downShare(model.Year, 1), math.Pow(downShare(model.Year, hour), 2)),
	},
	{
		name: "early failures beside constant ones",
		core: `component old { fails every weibull(shape 0.7, mean 100d) repair 1h }
			component new { fails every 20y repair 3h }
			component lb { fails every 1y repair 1s }
			service core { needs lb, old or new }`,
		down: inSeries(downShare(model.Year, 1), downShare(100*day, hour)*downShare(20*model.Year, 3*hour)),
	},
	{
		name: "frequent and short",
		core: `component node { fails every 5d repair 5s }
			component lb { fails every 10y repair 0.1s }
			service core { needs lb, any of node x 2 }`,
		down: inSeries(downShare(10*model.Year, 0.1), math.Pow(downShare(5*day, 5), 2)),
	},
}

// TestForcedOverlaps checks that histories see rare overlaps, and that their intervals hold the exact downtime.
func TestForcedOverlaps(t *testing.T) {
	var all, missed float64
	for t, c := range modeltest.Rows(t, 3, overlapCases) {
		want := c.down
		if want == 0 {
			want, _ = solved(t, simtest.Load(t, c.core), "core", model.Unavailability)
		}
		pods := busyPods
		if c.isQuiet {
			pods = strings.Replace(pods, "10d", "10y", 1)
		}
		sys := simtest.Load(t, c.core+pods)
		seeds := modeltest.Sample(1, 20)
		var offs, errors float64
		for seed := range seeds {
			opts := Options{Targets: []string{"s"}, Events: int64(modeltest.Cases(150_000, 600_000)), Seed: uint64(seed)}
			h, err := Record(t.Context(), sys, nil, opts)
			if err != nil {
				t.Fatalf("%s: %v", c.name, err)
			}
			got, _ := h.Value("s", model.Unavailability)
			standardError := (got.High - got.Low) / 4
			if math.Abs(got.Value-want) > 4*standardError || got.High > 1.4*got.Low {
				t.Errorf("%s, seed %d: got %+v, want %g", c.name, seed, got, want)
			}
			all++
			if !contains(got, want) {
				missed++
			}
			offs += (got.Value/want - 1) / float64(seeds)
			errors += standardError / want / float64(seeds)
		}
		t.Logf("%s: off by %.2f %% on average, with a standard error of %.2f %% in each", c.name, 100*offs, 100*errors)
		if math.Abs(offs) > 4*errors/math.Sqrt(float64(seeds)) {
			t.Errorf("%s: the estimates are biased", c.name)
		}
	}
	t.Logf("missed %g of %g", missed, all)
	if missed > 0.05*all+3*math.Sqrt(0.05*0.95*all) {
		t.Errorf("%g of %g intervals miss, want about 5 %%", missed, all)
	}
}

// TestOverlapWithBriefMaintenance checks that a history does not stop before it has seen a failure meet maintenance.
// Each overlap leaves a backlog of 8 h, and the maintenance falls into the opening hours.
func TestOverlapWithBriefMaintenance(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	sys := simtest.Load(t, `component node[2] { fails every 90d repair 40s }
		maintenance patch { takes node[1] every 4w for fixed(30s) anyway }
		component edge { fails every 3y repair 1m }
		service s { needs edge  needs (any of node) recovers in 8h  hours 00:00-12:00 }`)
	const life, backlog = 90 * day, 8 * hour
	want := downShare(3*model.Year, minute) + 2*40*backlog/(life*life) + (40+30)/life*backlog/(14*day)
	for seed := range uint64(modeltest.Sample(2, 8)) {
		found, err := Estimate(t.Context(), sys, Options{Until: 0.045, Events: 4e6, Seed: seed, NoLives: true, NoMission: true})
		if err != nil {
			t.Fatal(err)
		}
		got, _ := found.Results[0].Find(model.Unavailability)
		t.Logf("got %+v, want %g", got.Bounds(), want)
		if want > got.Value+2*(got.High-got.Value) || want < got.Value-2*(got.Value-got.Low) {
			t.Errorf("seed %d misses by over four standard errors", seed)
		}
	}
}
