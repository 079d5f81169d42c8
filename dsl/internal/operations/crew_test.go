package operations_test

import (
	"testing"

	"nines/dsl"
	"nines/model/dist"
)

// TestTravelWithFixedRepair checks that a fixed repair time stays fixed when the crew's travel time is added to it.
func TestTravelWithFixedRepair(t *testing.T) {
	const text = `component pump { fails every 100h repair fixed(10h) }
crew ops x 1 { repairs pump  travel 20h }
system line = pump`
	sys, list := dsl.Load("travel.nines", []byte(text), dsl.Options{})
	if sys == nil {
		t.Fatal(list)
	}
	if got, want := sys.Parts[0].Modes[0].Repair, (dist.Fixed{Time: 30 * 3600}); got != dist.Law(want) {
		t.Errorf("the repair time is %v, want %v", got, want)
	}
}
