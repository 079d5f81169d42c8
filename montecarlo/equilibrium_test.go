package montecarlo

import (
	"fmt"
	"math"
	"testing"

	"nines/model"
	"nines/model/dist"
	"nines/model/modeltest"
	"nines/montecarlo/internal/engine"
	"nines/montecarlo/internal/random"
	"nines/montecarlo/internal/stats"
)

// TestAge checks the ages that are drawn for a random instant in the steady state. For a lifetime X, their mean must be
// E(X²)/(2 E(X)) and their mean square must be E(X³)/(3 E(X)).
func TestAge(t *testing.T) {
	for _, c := range []struct {
		law           dist.Law
		first, second float64 // the moments of the age
	}{
		{fixed(10), 5, 100.0 / 3},
		{sure(dist.NewUniform(2, 6)), (16 + 4.0/3) / 8, (6*6*6*6 - 2*2*2*2) / 16.0 / 12},
		{sure(dist.NewWeibull(2, 1)), 1 / math.Sqrt(math.Pi), 0.5},
		{sure(dist.NewErlang(3, 3)), 2, 60.0 / 9},
		{dist.Shifted{Law: dist.Exponential{MeanTime: 1}, After: 2}, 10.0 / 6, 38.0 / 9},
		{sure(dist.NewNormal(1e-9, 1)), math.Sqrt(math.Pi / 8), 2.0 / 3},
		{sure(dist.NewEmpirical([]float64{1, 1, 4})), 18.0 / 3 / 4, 66.0 / 3 / 6},
		{sure(dist.NewLognormal(1, 1)), math.Exp(1.5) / 2, math.Exp(4) / 3},
		{sure(dist.NewHyperexponential([]dist.Branch{{P: 0.5, MeanTime: 1}, {P: 0.5, MeanTime: 9}})), 82.0 / 10, 2 * 730.0 / 10},
	} {
		ages := engine.NewAgeLaw([]dist.Law{c.law})
		var s random.Stream
		s.Start(0, 0, 0)
		s.Start(1, 2, 3)
		var first, second, rest stats.Moments
		for range modeltest.Cases(20_000, 200_000) {
			age := ages.Draw(&s)
			left := engine.DrawAged(c.law, age, &s)
			first.Add(&stats.Vector{age})
			second.Add(&stats.Vector{age * age})
			rest.Add(&stats.Vector{left}) // the residual life has the same distribution as the age
		}
		for what, x := range map[string]struct {
			m    *stats.Moments
			want float64
		}{"age": {&first, c.first}, "age²": {&second, c.second}, "rest": {&rest, c.first}} {
			one := stats.UnitVector(0)
			if sd := math.Sqrt(x.m.Variance(&one)); math.Abs(x.m.Mean[0]-x.want) > 4*sd {
				t.Errorf("%T %s: got %g ± %g, want %g", c.law, what, x.m.Mean[0], sd, x.want)
			}
		}
	}
}

// TestStationary uses runs that may be much shorter than the cycle of a part. They start in the steady state, so
// neither the unavailability nor the failure rate may be biased, whatever the distributions. The true values come from
// renewal theory, with the failure modes as competing risks.
func TestStationary(t *testing.T) {
	weibull := sure(dist.NewWeibullMean(3, 100*hour))
	lognormal := sure(dist.NewLognormalMean(20*hour, 1))
	for name, modes := range map[string][]model.Mode{
		"fixed":       {byLaw(fixed(100*hour), fixed(20*hour))},
		"weibull":     {byLaw(weibull, lognormal)},
		"exponential": {byLaw(exponential(100*hour), fixed(20*hour))},
		"race": {
			byLaw(weibull, lognormal),
			byLaw(exponential(300*hour), fixed(10*hour)),
			byLaw(sure(dist.NewUniform(0, 400*hour)), exponential(5*hour)),
			{Kind: model.FailSilent, Every: fixed(120 * hour), Detect: sure(dist.NewUniform(hour, 9*hour)), Repair: lognormal},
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
		b := newBuilder()
		sys := b.target("part", b.one(modes...))
		for _, horizon := range []float64{hour, 30 * hour, 200 * hour} {
			r := simulate(t, sys, Options{
				Runs:       modeltest.Cases(6000, 300_000),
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
	b := newBuilder()
	part := b.one(
		model.Mode{Kind: model.FailByzantine, Every: exponential(300 * hour), Detect: fixed(hour), Repair: exponential(hour)},
		model.Mode{Kind: model.FailStop, Every: fixed(200 * hour)},
	)
	r := simulate(t, b.target("part", part), Options{Runs: 2000, Horizon: day})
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
	b := newBuilder()
	s := b.service([]int{b.one(stop(90*hour, 10*hour))})
	b.deploys(s, 1/(10*hour), fixed(4*hour), sure(dist.NewUniform(0, 12*hour)), 0.4)
	b.target("strict", s)
	sys := b.target("s", s)
	sys.Targets[1].UpAt = 0.5
	r := simulate(t, sys, Options{Runs: 5000, Seed: 4, Confidence: 0.999, Horizon: hour})
	served, none := 0.9*math.Exp(-0.4), 0.9*math.Exp(-1)
	holds(t, &r.Results[0], map[model.Measure]float64{model.Availability: served, model.TimeUp: none, model.Degraded: 0})
	holds(t, &r.Results[1], map[model.Measure]float64{model.Availability: served, model.TimeUp: 2 * none, model.Degraded: none})
}
