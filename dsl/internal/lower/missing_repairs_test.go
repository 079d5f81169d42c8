package lower

import (
	"maps"
	"slices"
	"testing"

	"nines/model"
)

// The cases have the ends of the range, and equal ratios from the longest delay down: 1.2, or ten larger ones.
func TestRepairCases(t *testing.T) {
	const fiveMinutes = 300
	for delay, between := range map[float64][]float64{
		0:   nil,
		300: nil,
		301: {301},
		432: {432, 360},
	} {
		want := append([]float64{fiveMinutes, day}, between...)
		if got := RepairCases(delay); !slices.EqualFunc(got, want, isNear) {
			t.Errorf("a delay of %gs: got %v, want %v", delay, got, want)
		}
	}
	got := RepairCases(7 * day)[2:]
	if len(got) != 10 || got[0] != day || !isNear(got[0]/got[1], got[9]/fiveMinutes) {
		t.Errorf("a delay of a week: got %v, want ten equal steps down from a day", got)
	}
}

func TestAssumedRepairKeepsAvailability(t *testing.T) {
	g := newTestGraph()
	listed := g.addLeaf(model.NewStaticPart("listed", model.ProbOf(0.8)))
	other := g.addLeaf(model.NewStaticPart("other", model.ProbOf(0.8)))
	g.Assumed = Assumptions{Unrepaired: map[string]bool{"listed": true}, Repair: 60}
	g.AssumeRepairs()
	if m := g.sys.Parts[listed].Modes; len(m) != 1 || !isNear(m[0].Every.Mean(), 240) || m[0].Repair.Mean() != 60 {
		t.Errorf("got the modes %+v, want 240s up and 60s down", m)
	}
	if g.sys.Parts[other].Static == nil {
		t.Error("a part that is not listed has got a repair time")
	}
}

// Two failovers watch a, which has a common cause with b.
func TestLongestDelayReachesCommonCause(t *testing.T) {
	g := newTestGraph()
	leaf := func(name string) int { return g.addLeaf(model.NewStaticPart(name, model.ProbOf(0.9))) }
	a, b, spare, cause := leaf("a"), leaf("b"), leaf("spare"), leaf("cause")
	g.sys.Parts[cause].Kind = model.CommonCause
	g.sys.Parts[a].Causes = []int{cause}
	g.sys.Parts[b].Causes = []int{cause}
	g.add(FailoverRoute("a", a, spare, 90), model.Pos{})
	g.add(FailoverRoute("a", a, spare, 30), model.Pos{})
	g.needRepairTime(a, g.failoverDelays()[a])
	g.needRepairTime(b, 10)
	if want := map[string]float64{"a": 90, "b": 90}; !maps.Equal(g.Unrepaired, want) {
		t.Errorf("got %v, want %v", g.Unrepaired, want)
	}
}
