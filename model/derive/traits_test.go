package derive

import (
	"slices"
	"testing"

	"nines/model"
	"nines/model/dist"
	"nines/model/internal/sketch"
)

func TestIsLimitedByMeanLife(t *testing.T) {
	constant := dist.Exponential{MeanTime: model.Year}
	aging := dist.Fixed{Time: model.Year}
	for _, c := range []struct {
		name    string
		mission float64
		modes   []model.Mode
		measure model.Measure
		want    bool
	}{
		{"mtbf", model.Week, []model.Mode{{Every: constant}}, model.MTBF, true},
		{"mean up time", model.Week, []model.Mode{{Every: constant}}, model.MeanUp, true},
		{"another measure", model.Week, []model.Mode{{Every: constant}}, model.MeanOutage, false},
		{"no stated mission", model.Year, []model.Mode{{Every: constant}}, model.MTBF, false},
		{"a permanent failure ages", model.Week, []model.Mode{{Every: aging}}, model.MTBF, false},
		{"only a repaired failure ages", model.Week, []model.Mode{{Every: aging, Repair: constant}, {Every: constant}}, model.MTBF, true},
	} {
		leaf := model.NewNode(model.Leaf)
		leaf.Part = 0
		sys := &model.System{
			Mission: c.mission,
			Parts:   []model.Part{{Place: model.None, Modes: c.modes, Automaton: model.NewAutomaton(c.modes)}},
			Nodes:   []model.Node{leaf},
		}
		if got := IsLimitedByMeanLife(sys, model.Target{}, c.measure); got != c.want {
			t.Errorf("%s: got %t, want %t", c.name, got, c.want)
		}
	}
}

func TestComponentsWithoutRepairTime(t *testing.T) {
	b := &sketch.Builder{}
	shared := b.Static("shared", 0.1)
	b.Parts[shared].Kind = model.CommonCause
	b.Target("all", b.Series(b.Leaves(shared, b.Static("lb[1]", 0.1), b.Static("lb[2]", 0.1), b.Static("sure", 0),
		b.Static("lost", 1), b.Part("db", sketch.Stop(100, 1)))...))
	if got := ComponentsWithoutRepairTime(&b.System, b.Targets[0]); !slices.Equal(got, []string{"lb"}) {
		t.Errorf("got %v, want only lb", got)
	}
}
