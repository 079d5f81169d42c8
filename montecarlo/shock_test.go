package montecarlo

import (
	"context"
	"testing"

	"nines/model"
	"nines/montecarlo/internal/simtest"
)

// TestShock compares shocks and common causes with closed forms. The pair fails only through shocks, and its parts are
// repaired ten times as fast as shocks occur. Its states with two, one and no parts up then have probabilities in the
// ratio 1 : 0.1 : 0.055. The twins are static parts with a common cause.
func TestShock(t *testing.T) {
	b := simtest.NewBuilder()
	both := []int{b.Part(model.None), b.Part(model.None)}
	b.Shock(100*hour, 10*hour, 1, both...)
	b.Target("pair", b.AtLeast(1, b.Leaf(both[0]), b.Leaf(both[1])))
	alone := b.Part(model.None)
	b.Shock(100*hour, 10*hour, 0.25, alone)
	b.Target("one", b.Leaf(alone))
	cause := b.Static(model.ProbOf(0.8))
	twins := []int{b.Static(model.ProbOf(0.9)), b.Static(model.ProbOf(0.9))}
	for _, i := range twins {
		b.Sys.Parts[i].Causes = []int{cause}
	}
	sys := b.Target("twins", b.AtLeast(1, b.Leaf(twins[0]), b.Leaf(twins[1])))
	r, err := Simulate(context.Background(), sys, Options{Until: 0.02, Confidence: 0.999, Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	want := []map[model.Measure]float64{
		{model.Unavailability: 0.055 / 1.155, model.Outages: 1.1 / 1.155 * model.Year / (100 * hour), model.MTTF: 100 * hour},
		{model.Unavailability: 10 / 410.0, model.Outages: model.Year / (410 * hour), model.MTTF: 400 * hour},
		{model.Unavailability: 1 - 0.8*0.99},
	}
	for i := range r.Results {
		holds(t, &r.Results[i], want[i])
	}
}

// TestShockState checks that a saved state keeps shocks as the causes of outages.
func TestShockState(t *testing.T) {
	b := simtest.NewBuilder()
	both := []int{b.Part(model.None), b.Part(model.None)}
	b.Shock(100*hour, 10*hour, 1, both...)
	sys := b.Target("pair", b.AtLeast(1, b.Leaf(both[0]), b.Leaf(both[1])))
	o := Options{Runs: 200, Windows: []float64{30 * day}, Seed: 1}
	state, err := Shard(context.Background(), sys, o, 0, 1)
	if err != nil {
		t.Fatal(err)
	}
	r, err := Merge(context.Background(), sys, o, [][]byte{state})
	if err != nil {
		t.Fatal(err)
	}
	if causes := r.Results[0].Spread.Causes; len(causes) == 0 || causes[0].Kind != "shock" {
		t.Errorf("got the causes %+v, want the shock first", causes)
	}
}
