package reading

import (
	"testing"

	"nines/model/dist"
)

// TestDecidingPlaces checks that each target gets the position of a statement that it depends on.
func TestDecidingPlaces(t *testing.T) {
	f := example{}.compile(t, `component a, b { fails every 30d repair 1h }
		service x { runs a  uses b }
		service y { runs a  uses b }
		service top { needs y }`)
	want := map[string]int{"x": 2, "y": 3, "top": 3}
	r := f.sys.Readings[0]
	if len(r.Targets) != len(want) {
		t.Fatalf("got the targets %v", r.Targets)
	}
	for i, target := range r.Targets {
		if name := f.sys.Targets[target].Name; r.At[i].Line != want[name] {
			t.Errorf("%s: got line %d, want %d", name, r.At[i].Line, want[name])
		}
	}
}

// TestOnlyRenewedWearLosesItsAge has a component whose wear-out no other failure resets.
func TestOnlyRenewedWearLosesItsAge(t *testing.T) {
	f := example{}.compile(t, `component alone { fails every weibull(shape 3, mean 4y) repair 1d }
		component rebooted { fails every weibull(shape 3, mean 4y) repair 1d  fails every 60d repair 3m }
		service s { needs alone, rebooted }`)
	for _, p := range f.sys.Readings[0].Compile().Parts {
		if got := dist.Memoryless(p.Modes[0].Every); got != (p.Name == "rebooted") {
			t.Errorf("%s has a constant rate: %t", p.Name, got)
		}
	}
}
