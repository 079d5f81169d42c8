package montecarlo

import (
	"fmt"
	"math"
	"testing"

	"nines/model"
	"nines/model/dist"
	"nines/model/modeltest"
	"nines/montecarlo/internal/simtest"
)

// TestStationary uses runs that may be much shorter than the cycle of a part. They start in the steady state, so
// neither the unavailability nor the failure rate may be biased, whatever the distributions. The true values come from
// renewal theory, with the failure modes as competing risks.
func TestStationary(t *testing.T) {
	weibull := simtest.Sure(dist.NewWeibullMean(3, 100*hour))
	lognormal := simtest.Sure(dist.NewLognormalMean(20*hour, 1))
	for name, modes := range map[string][]model.Mode{
		"fixed":       {simtest.ByLaw(simtest.Fixed(100*hour), simtest.Fixed(20*hour))},
		"weibull":     {simtest.ByLaw(weibull, lognormal)},
		"exponential": {simtest.ByLaw(simtest.Exponential(100*hour), simtest.Fixed(20*hour))},
		"race": {
			simtest.ByLaw(weibull, lognormal),
			simtest.ByLaw(simtest.Exponential(300*hour), simtest.Fixed(10*hour)),
			simtest.ByLaw(simtest.Sure(dist.NewUniform(0, 400*hour)), simtest.Exponential(5*hour)),
			{
				Kind:   model.FailSilent,
				Every:  simtest.Fixed(120 * hour),
				Detect: simtest.Sure(dist.NewUniform(hour, 9*hour)),
				Repair: lognormal,
			},
		},
	} {
		up, down := 0.0, 0.0
		var laws []dist.Law
		for i := range modes {
			laws = append(laws, modes[i].Every)
		}
		race := dist.Race(laws)
		up = race.Mean
		for i, p := range race.Win {
			down += p * modes[i].Repair.Mean()
			if modes[i].Detect != nil {
				down += p * modes[i].Detect.Mean()
			}
		}
		b := simtest.NewBuilder()
		sys := b.Target("part", b.One(modes...))
		for _, horizon := range []float64{hour, 30 * hour, 200 * hour} {
			r := simulate(t, sys, Options{
				Runs:       modeltest.Sample(6000, 300_000),
				Seed:       4,
				Confidence: 0.9999, // because there are 36 intervals
				Horizon:    horizon,
				At:         hour,
			})
			t.Run(fmt.Sprintf("%s %gh", name, horizon/hour), func(t *testing.T) {
				holds(t, &r.Results[0], map[model.Measure]float64{
					model.Unavailability: down / (up + down), model.Outages: model.Year / (up + down), model.MTTF: up,
				})
			})
		}
	}
}

// TestAbsorbed checks that a part with a failure mode that is never repaired is always down in the steady state.
func TestAbsorbed(t *testing.T) {
	b := simtest.NewBuilder()
	part := b.One(
		model.Mode{
			Kind:   model.FailByzantine,
			Every:  simtest.Exponential(300 * hour),
			Detect: simtest.Fixed(hour),
			Repair: simtest.Exponential(hour),
		},
		model.Mode{Kind: model.FailStop, Every: simtest.Fixed(200 * hour)},
	)
	r := simulate(t, b.Target("part", part), Options{Runs: 2000, Horizon: day})
	if v, _ := r.Results[0].Find(model.Unavailability); v.Method != model.Exact || v.Value != 1 {
		t.Errorf("unavailability: got %+v, want exactly 1", v)
	}
	if v, _ := r.Results[0].Find(model.Outages); v.Method != model.Exact || v.Value != 0 {
		t.Errorf("outages: got %+v, want exactly 0", v)
	}
}

// TestDeploysInTheLongRun checks overlapping bad deploys. The number that are live is Poisson distributed with some
// mean m, so the share exp(-m hits) of the requests succeeds, whatever the distributions. Here m is 1, so both none and
// exactly one are live with the probability exp(-1).
func TestDeploysInTheLongRun(t *testing.T) {
	b := simtest.NewBuilder()
	s := b.Service([]int{b.One(simtest.Stop(90*hour, 10*hour))})
	b.Deploys(s, 1/(10*hour), simtest.Fixed(4*hour), simtest.Sure(dist.NewUniform(0, 12*hour)), 0.4)
	b.Target("strict", s)
	sys := b.Target("s", s)
	sys.Targets[1].UpAt = 0.5
	r := simulate(t, sys, Options{Runs: 5000, Seed: 4, Confidence: 0.999, Horizon: hour})
	served, none := 0.9*math.Exp(-0.4), 0.9*math.Exp(-1)
	holds(t, &r.Results[0], map[model.Measure]float64{model.Availability: served, model.TimeUp: none, model.Degraded: 0})
	holds(t, &r.Results[1], map[model.Measure]float64{model.Availability: served, model.TimeUp: 2 * none, model.Degraded: none})
}
