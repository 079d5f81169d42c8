package integration

import (
	"math"
	"slices"
	"testing"

	"nines/model"
	"nines/model/dist"
	"nines/model/internal/sketch"
)

var wearOut = dist.Weibull{Shape: 2, Scale: 100}

func failsAfter(life dist.Law) model.Mode {
	return model.Mode{Kind: model.FailStop, Every: life, Repair: sketch.Exp(1)}
}

func TestRenewalInterval(t *testing.T) {
	const aging, constant, mixed, struck, kept = 0, 1, 2, 3, 4
	b := &sketch.Builder{}
	b.Part("aging", failsAfter(wearOut))
	b.Part("constant", sketch.Stop(100, 1))
	b.Part("mixed", sketch.Stop(100, 1), failsAfter(wearOut))
	b.Part("struck", failsAfter(wearOut))
	b.Part("kept", failsAfter(wearOut))
	b.Shocks = []model.Shock{{Parts: []int{struck}, Strikes: []model.Strike{{Every: wearOut, Modes: []int{0}}}}}
	b.Maintenances = []model.Maintenance{
		{Every: 10, Takes: []int{aging, kept}},
		{Every: 20, Takes: []int{constant, struck, model.None}, Renews: true},
		{Every: 30, Takes: []int{aging, constant, mixed}, Renews: true},
		{Every: 60, Takes: []int{aging}, Renews: true},
	}
	for part, want := range []float64{aging: 20, constant: 0, mixed: 30, struck: 0, kept: 0} {
		if got := b.RenewalInterval(part); !(math.Abs(got-want) < 1e-9) {
			t.Errorf("%s: got %g, want %g", b.Parts[part].Name, got, want)
		}
	}
	for k, want := range [][]int{nil, nil, {aging, mixed}, {aging}} {
		only := b.System
		only.Maintenances = b.Maintenances[k : k+1]
		if got := b.Renewed(&b.Maintenances[k]); !slices.Equal(got, want) || only.HasRenewals() != (want != nil) {
			t.Errorf("maintenance %d renews %v, want %v; HasRenewals is %t", k, got, want, only.HasRenewals())
		}
	}
}

// TestTimesToFailure renews a part at the age 25. It works for the integral of S up to that age, per F(25) failures.
func TestTimesToFailure(t *testing.T) {
	meanLife := 50 * math.Sqrt(math.Pi)
	worn := meanLife * math.Erf(0.25) / -math.Expm1(-0.25*0.25)
	young := 200 * (1 - 1.5*math.Exp(-0.5)) / -math.Expm1(-0.5)
	for _, c := range []struct {
		life           dist.Law
		renews         bool
		mean, shortest float64
	}{
		{wearOut, false, meanLife, meanLife},
		{wearOut, true, worn, meanLife},
		{dist.Weibull{Shape: 0.5, Scale: 100}, true, young, young / 2},
		{sketch.Exp(100), true, 100, 100},
		{dist.Fixed{Time: 100}, true, 100e9, 100},
	} {
		s := &model.System{
			Parts:        []model.Part{model.NewPart("pump", failsAfter(c.life), failsAfter(wearOut))},
			Maintenances: []model.Maintenance{{Every: 25, Takes: []int{0}, Renews: c.renews}},
		}
		constant := s.WithConstantRates(0)
		got := []float64{s.MeanTimeToFailure(0, c.life), constant.Modes[0].Every.Mean(), s.ShortestTimeToFailure(0, c.life)}
		for i, want := range []float64{c.mean, c.mean, c.shortest} {
			if !(math.Abs(got[i]/want-1) < 1e-6) {
				t.Errorf("%+v: got %v", c, got)
			}
		}
		if constant.Ages() || s.Parts[0].Modes[0].Every != c.life {
			t.Errorf("%+v: the copy ages, or the original has changed", c)
		}
	}
}

func TestKeepsAges(t *testing.T) {
	b := &sketch.Builder{}
	zone := b.Part("zone", sketch.Stop(100, 1))
	aging := b.In(zone, "aging", failsAfter(wearOut))
	constant := b.Part("constant", sketch.Stop(100, 1))
	itself := func(needs int) int {
		leaf := b.OwnFailures(b.Service("shop", 0, b.Leaf(needs)), sketch.Stop(100, 1))
		return b.Nodes[leaf].Part
	}
	ownerless := itself(aging)
	b.Parts[ownerless].Owner = model.None
	sibling := itself(aging)
	b.Parts[sibling].Kind = model.Component
	for name, c := range map[string]struct {
		work model.Maintenance
		want bool
	}{
		"an aging part":             {model.Maintenance{Takes: []int{model.None, aging}}, true},
		"its domain":                {model.Maintenance{Takes: []int{zone}}, true},
		"its service":               {model.Maintenance{Takes: []int{itself(aging)}}, true},
		"another part":              {model.Maintenance{Takes: []int{constant}}, false},
		"another service":           {model.Maintenance{Takes: []int{itself(constant)}}, false},
		"a service that is cut off": {model.Maintenance{Takes: []int{ownerless}}, false},
		"a part of its service":     {model.Maintenance{Takes: []int{sibling}}, false},
		"a renewal":                 {model.Maintenance{Takes: []int{aging}, Renews: true}, false},
		"an inspection":             {model.Maintenance{Takes: []int{aging}, Inspects: true}, false},
	} {
		if got := b.KeepsAges(&c.work); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
