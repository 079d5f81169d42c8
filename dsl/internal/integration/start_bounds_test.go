package integration

import (
	"math"
	"slices"
	"testing"

	"nines/model"
)

// In the best case the spare never fails. In the worst it never starts, so s is down whenever its primaries are.
func TestCasesOfBoundedStarts(t *testing.T) {
	const parts = `component grid, ups, own, own2 { fails every 99h repair 1h }
		component a, b { fails to start 10% }  service x { needs a }  standby pair { own, own2 }  system s = g and pair
	`
	const pair = 0.01 * 0.01
	for text, worst := range map[string]float64{
		"pool g { grid, a }": 0.01,
		"system g = grid else a else b  common cause 10% among a, b": 0.01,
	} {
		sys, err := compile(parts + text)
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		var got []float64
		for _, c := range sys.CasesOf(slices.IndexFunc(sys.Targets, func(t model.Target) bool { return t.Name == "s" })) {
			v, _ := new(solve(t, c.System)).Find(model.Unavailability)
			got = append(got, v.Value)
		}
		if want := []float64{pair, pair + worst - pair*worst}; got == nil || !areClose([]float64{slices.Min(got), slices.Max(got)}, want) {
			t.Errorf("%s: got %g, want %g", text, got, want)
		}
	}
}

// A spare that two choices list beside their primary takes no risk for its maintenance.
func TestSharedSpareIsHandedOver(t *testing.T) {
	got := solveStarts(t, `component grid { fails every 10y repair 3h  maintenance every 30d for 2h }
		component a { fails to start 10% }
		system s = grid else a  system r = grid else a`, model.Unavailability)[0]
	if want := 0.1 * 3 * 3600 / (10 * model.Year); math.Abs(got/want-1) > 0.01 {
		t.Errorf("got %g, want %g", got, want)
	}
}
