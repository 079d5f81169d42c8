package present

import (
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/analyze/replay"
	"nines/cmd/internal/input/compiled"
	"nines/cmd/internal/output/report/events"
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

// TestTimelineAdmitsUpperBound checks that the caption says so if, and only if, the prediction is an upper bound.
func TestTimelineAdmitsUpperBound(t *testing.T) {
	a := &analyze.Analyzer{Model: &compiled.Model{}}
	for _, isUpperBound := range []bool{false, true} {
		r := &replay.Result{Length: 7200, Predicted: replay.Totals{Profile: []float64{0, 1}}, IsUpperBound: isUpperBound}
		below := ReplayTimeline(a, r).Below
		if !strings.HasPrefix(below, "The rows show") || strings.HasSuffix(below, ". "+events.UpperBoundRemark) != isUpperBound {
			t.Errorf("upper bound: %v: got %q", isUpperBound, below)
		}
	}
}
