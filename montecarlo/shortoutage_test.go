package montecarlo

import (
	"testing"

	"nines/model"
	"nines/model/modeltest"
	"nines/montecarlo/internal/simtest"
)

// TestShortOutages checks that outages of a microsecond are measured correctly next to repairs that take years, with
// both methods and inside a standby.
func TestShortOutages(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	const every, short = 2 * day, 1e-6
	for _, c := range []struct {
		slow  model.Mode
		group bool
		want  string
	}{
		{simtest.Stop(33*day, 5*model.Year), false, "plain"},
		{simtest.Stop(33*day, 5*model.Year), true, "plain"},
		{simtest.Stop(50*model.Year, 5*model.Year), false, "excursions"},
		{simtest.Stop(50*model.Year, 10*day), true, "excursions"},
	} {
		b := simtest.NewBuilder()
		often, slow := b.One(simtest.Stop(every, short)), b.One(c.slow)
		if c.group {
			often = b.Standby(atOnce(1), []int{often})
		}
		sys := b.Target("often", b.AtLeast(1, often, b.Series(often, slow)))
		opts := Options{Runs: 150, Confidence: 0.999, Seed: 1}
		if c.want != "plain" {
			opts.Method = Rare
		}
		r := simulate(t, sys, opts)
		if r.Methods[0] != c.want {
			t.Errorf("got %v, want %s", r.Methods, c.want)
		}
		holds(t, &r.Results[0], map[model.Measure]float64{
			model.Outages:        model.Year / (every + short),
			model.MeanOutage:     short,
			model.Unavailability: short / (every + short),
			model.MTTF:           every,
		})
	}
}
