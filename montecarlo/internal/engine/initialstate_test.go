package engine

import (
	"math"
	"testing"

	"nines/model/dist"
	"nines/model/modeltest"
	"nines/montecarlo/internal/random"
	"nines/montecarlo/internal/simtest"
	"nines/montecarlo/internal/stats"
)

// TestAge checks the ages that are drawn for a random instant in the steady state. For a lifetime X, their mean must be
// E(X²)/(2 E(X)) and their mean square must be E(X³)/(3 E(X)).
func TestAge(t *testing.T) {
	for _, c := range []struct {
		law           dist.Law
		first, second float64 // the moments of the age
	}{
		{simtest.Fixed(10), 5, 100.0 / 3},
		{simtest.Sure(dist.NewUniform(2, 6)), (16 + 4.0/3) / 8, (6*6*6*6 - 2*2*2*2) / 16.0 / 12},
		{simtest.Sure(dist.NewWeibull(2, 1)), 1 / math.Sqrt(math.Pi), 0.5},
		{simtest.Sure(dist.NewErlang(3, 3)), 2, 60.0 / 9},
		{dist.Shifted{Law: dist.Exponential{MeanTime: 1}, After: 2}, 10.0 / 6, 38.0 / 9},
		{simtest.Sure(dist.NewNormal(1e-9, 1)), math.Sqrt(math.Pi / 8), 2.0 / 3},
		{simtest.Sure(dist.NewEmpirical([]float64{1, 1, 4})), 18.0 / 3 / 4, 66.0 / 3 / 6},
		{simtest.Sure(dist.NewLognormal(1, 1)), math.Exp(1.5) / 2, math.Exp(4) / 3},
		{simtest.Sure(dist.NewHyperexponential([]dist.Branch{{P: 0.5, MeanTime: 1}, {P: 0.5, MeanTime: 9}})), 82.0 / 10, 2 * 730.0 / 10},
	} {
		ages := newAgeLaw([]dist.Law{c.law})
		var s random.Stream
		s.Start(0, 0, 0)
		s.Start(1, 2, 3)
		var first, second, rest stats.Moments
		for range modeltest.Sample(20_000, 200_000) {
			age := ages.draw(&s)
			left := drawAged(c.law, age, &s)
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
