package montecarlo

import (
	"context"
	"math"
	"testing"

	"nines/model"
	"nines/model/modeltest"
	"nines/montecarlo/internal/simtest"
)

// pair returns a system of two parts with exponential times. The second part is a fallback that answers the share
// covers of the requests, which is enough for the system to count as up.
func pair(every, repair, covers float64) *model.System {
	b := simtest.NewBuilder()
	b.Sys.Mission = every
	first, second := b.One(simtest.Stop(every, repair)), b.One(simtest.Stop(every, repair))
	b.Target("pair", b.Fallback(first, second, covers))
	b.Sys.Targets[0].UpAt = covers
	return &b.Sys
}

// pairMeasures returns the exact measures of pair. With the rates a = 1/every and m = 1/repair, and q = a/(a+m):
//
//   - The MTTF is (3a + m)/(2a²).
//   - There are 2a(1-q)q outages per second.
//   - The reliability follows from the two negative roots of s² + (3a+m)s + 2a².
func pairMeasures(every, repair, covers float64) map[model.Measure]float64 {
	a, m := 1/every, 1/repair
	q := a / (a + m)
	root := math.Sqrt(a*a + 6*a*m + m*m)
	fast := -(3*a + m + root) / 2
	slow := 2 * a * a / fast
	rate := 2 * a * (1 - q) * q
	failing := q*q + q*(1-q)*(1-covers)
	return map[model.Measure]float64{
		model.Availability: 1 - failing, model.Unavailability: failing, model.Nines: -math.Log10(failing),
		model.TimeUp: 1 - q*q, model.WrongShare: 0, model.Degraded: q * (1 - q),
		model.Downtime: failing * model.Year, model.Outages: rate * model.Year, model.MTBF: 1 / rate,
		model.MeanOutage: q * q / rate, model.MeanUp: (1 - q*q) / rate,
		model.MTTF:        (3*a + m) / (2 * a * a),
		model.Reliability: (slow*math.Exp(fast*every) - fast*math.Exp(slow*every)) / (slow - fast),
	}
}

// simulate calls Simulate and fails the test on an error.
func simulate(t *testing.T, sys *model.System, o Options) *Report {
	t.Helper()
	r, err := Simulate(context.Background(), sys, o)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// TestPair simulates a component with a partial fallback, with the default horizon, a long one and a short one. The
// 99.9% intervals must contain the closed forms of pairMeasures.
func TestPair(t *testing.T) {
	want := pairMeasures(100*hour, 10*hour, 0.6)
	for name, horizon := range map[string]float64{"cycles": 0, "windows": 300 * hour, "short windows": hour} {
		t.Run(name, func(t *testing.T) {
			if horizon > hour {
				modeltest.SkipUnlessLong(t)
			}
			runs := modeltest.Sample(4000, 20_000)
			if horizon == 0 { // a run has hundreds of branches
				runs /= 8
			}
			r := simulate(t, pair(100*hour, 10*hour, 0.6), Options{
				Runs:       runs,
				Confidence: 0.999,
				Seed:       5,
				Horizon:    horizon,
			})
			holds(t, &r.Results[0], want)
		})
	}
}

// TestPublished checks that the simulated intervals for a 1-of-2 and a 2-of-3 system contain their published
// availabilities. Each part has the failure rate 0.001/h, the repair rate 0.1/h and its own repairer.
func TestPublished(t *testing.T) {
	for _, c := range []struct {
		name         string
		k, n         int
		availability float64
	}{
		{"1 of 2", 1, 2, .999901970395059308},
		{"2 of 3", 2, 3, .999707852365473779},
	} {
		t.Run(c.name, func(t *testing.T) {
			b := simtest.NewBuilder()
			sys := b.Target("s", b.AtLeast(c.k, b.Fresh(c.n, simtest.Stop(1000*hour, 10*hour))...))
			r := simulate(t, sys, Options{Until: 0.02, Confidence: 0.999, Seed: 3})
			holds(t, &r.Results[0], map[model.Measure]float64{model.Availability: c.availability})
		})
	}
}

// TestPointAvailability compares the point availability with m/(a+m) + a/(a+m) exp(-(a+m)t), and the interval
// availability with the time average of that, for a = 0.1/h and m = 1/h.
func TestPointAvailability(t *testing.T) {
	for _, c := range []struct{ at, point, interval float64 }{
		{.5, .961540891852772, .979016560267688},
		{1, .939351916699825, .964225530272886},
		{2, .919163923487485, .945834580232961},
		{5, .909462433767133, .925552284769612},
	} {
		b := simtest.NewBuilder()
		sys := b.Target("s", b.One(simtest.Stop(10*hour, hour)))
		r := simulate(t, sys, Options{
			Runs:       modeltest.Sample(5000, 50_000),
			Confidence: 0.999,
			Seed:       3,
			At:         c.at * hour,
			Method:     Plain,
			Horizon:    hour,
		})
		holds(t, &r.Results[0], map[model.Measure]float64{
			model.PointAvailability: c.point, model.IntervalAvailability: c.interval, model.Reliability: math.Exp(-c.at / 10),
		})
	}
}

// TestNeverRepaired simulates a 2-of-3 system without repair. The intervals must contain the closed forms of its
// MTTF, reliability and point availability, and a steady-state availability of 0.
func TestNeverRepaired(t *testing.T) {
	b := simtest.NewBuilder()
	b.Sys.Mission = 500 * hour
	never := model.Mode{Kind: model.FailStop, Every: simtest.Exponential(1000 * hour)}
	sys := b.Target("tmr", b.AtLeast(2, b.Fresh(3, never)...))
	r := simulate(t, sys, Options{Runs: 20000, Confidence: 0.999, Seed: 3})
	holds(t, &r.Results[0], map[model.Measure]float64{
		model.MTTF: 833.3333333333333 * hour, model.Reliability: .657378003217467, model.PointAvailability: .657378003217467,
		model.Availability: 0, model.Unavailability: 1,
	})
}

// TestFirstOfCrews compares the MTTF of two and of three parts that share one repairer with published values. The
// failure rate is 0.001/h and the repair rate is 0.1/h.
func TestFirstOfCrews(t *testing.T) {
	for n, want := range map[int]float64{2: 51500, 3: 17500} {
		b := simtest.NewBuilder()
		sys := b.Target("s", b.AtLeast(n-1, b.Fresh(n, simtest.Stop(1000*hour, 10*hour))...))
		b.Crew(1, []int{0, 1, 2}[:n]...)
		for seed := range uint64(modeltest.Sample(modeltest.Cases(1, 2), 50)) {
			// The confidence is high because there are up to 100 intervals.
			r := simulate(t, sys, Options{Until: 0.012, Confidence: 0.9999, Seed: seed, Measures: []model.Measure{model.MTTF}})
			holds(t, &r.Results[0], map[model.Measure]float64{model.MTTF: want * hour})
		}
	}
}
