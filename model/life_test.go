package model

import (
	"testing"

	"nines/model/dist"
)

func TestMeanLifeLimits(t *testing.T) {
	constant := dist.Exponential{MeanTime: Year}
	aging := dist.Fixed{Time: Year}
	for _, c := range []struct {
		name    string
		mission float64
		modes   []Mode
		measure Measure
		want    bool
	}{
		{"mtbf", Week, []Mode{{Every: constant}}, MTBF, true},
		{"mean up time", Week, []Mode{{Every: constant}}, MeanUp, true},
		{"another measure", Week, []Mode{{Every: constant}}, MeanOutage, false},
		{"no stated mission", Year, []Mode{{Every: constant}}, MTBF, false},
		{"a permanent failure ages", Week, []Mode{{Every: aging}}, MTBF, false},
		{"only a repaired failure ages", Week, []Mode{{Every: aging, Repair: constant}, {Every: constant}}, MTBF, true},
	} {
		leaf := NewNode(Leaf)
		leaf.Part = 0
		sys := &System{
			Mission: c.mission,
			Parts:   []Part{{Place: None, Modes: c.modes, Automaton: NewAutomaton(c.modes)}},
			Nodes:   []Node{leaf},
		}
		if got := sys.MeanLifeLimits(Target{}, c.measure); got != c.want {
			t.Errorf("%s: got %t, want %t", c.name, got, c.want)
		}
	}
}
