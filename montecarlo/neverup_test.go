package montecarlo

import (
	"testing"

	"nines/model"
	"nines/model/dist"
	"nines/model/modeltest"
	"nines/montecarlo/internal/simtest"
)

// TestNeverUp checks that rounding does not make the availability of a target that is never up negative. Its downtime
// and the total time are summed in different pieces.
func TestNeverUp(t *testing.T) {
	ages := simtest.Sure(dist.NewWeibullMean(2, 20*day))
	for _, mode := range []model.Mode{simtest.Stop(20*day, 7*hour), simtest.ByLaw(ages, simtest.Exponential(7*hour))} {
		b := simtest.NewBuilder()
		first, second := b.One(mode), b.One(mode)
		b.Target("pair", b.AtLeast(1, first, second))
		sys := b.Target("never", b.Series(first, second, b.Node(model.Node{Kind: model.Not, Children: []int{first}})))
		for _, method := range []Method{Plain, Rare} {
			r := simulate(t, sys, Options{Runs: modeltest.Cases(50, 150), Seed: 1, Method: method})
			modeltest.Sound(t, sys, sys.Mission, r.Results)
			if v, _ := r.Results[1].Find(model.Availability); v.Low != 0 || v.High > 0.1 {
				t.Errorf("%v: got %+v, want an upper bound", r.Methods, v)
			}
		}
	}
}
