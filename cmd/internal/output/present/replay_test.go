package present

import (
	"slices"
	"testing"

	"nines/cmd/internal/analyze/replay"
)

// TestFaultLanesOrder checks that the numbers in the names of lanes are sorted by their value.
func TestFaultLanesOrder(t *testing.T) {
	want := []string{"db", "s2.pod", "s10.pod[9]", "s10.pod[10]"}
	r := &replay.Result{}
	for _, name := range slices.Backward(want) {
		r.Faults = append(r.Faults, replay.Fault{Name: name})
	}
	var got []string
	for _, lane := range faultLanes(r) {
		got = append(got, lane.Name)
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// TestManyMismatches checks that the timeline shades only the largest of many outages, and that its legend says so.
func TestManyMismatches(t *testing.T) {
	var outages []replay.Outage
	for i := range 100 {
		outages = append(outages, replay.Outage{Start: float64(i), End: float64(i), Downtime: float64(i)})
	}
	lane := outageLane("missed", outages)
	if lane.Name != "missed (largest 25 of 100)" || len(lane.Intervals) != 25 || lane.Intervals[0].Start != 75 {
		t.Errorf("got %+v", lane)
	}
}
