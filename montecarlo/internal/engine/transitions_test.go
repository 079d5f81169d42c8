package engine

import (
	"math"
	"reflect"
	"slices"
	"testing"

	"nines/model/modeltest"
	"nines/montecarlo/internal/simtest"
)

// TestReusedFailures simulates random models. In each state that a run meets, the transitions that reuse the failures
// of healthy components must equal those that the rule lists clock by clock.
func TestReusedFailures(t *testing.T) {
	texts := []string{fleet, `
component db { fails every 10d repair 2d }
component pump { fails every 10d while running repair 2d }
standby warm { db x 2  detect 1h  switch 1h  warm 30% }
standby pumps { pump x 2  detect 1h  switch 1h }
system s = series(warm, pumps)`}
	for seed := range uint64(modeltest.Sample(12, 200)) {
		texts = append(texts, modeltest.RandomTimed(seed), modeltest.Startups(seed))
	}
	reused := 0
	for _, text := range texts {
		x := compiled(t, simtest.Load(t, text))
		x.BeginRun(FromNewSystem)
		for range 60 {
			x.Advance(math.Inf(1))
			for _, m := range x.Modules {
				table := &x.Tables[m.Rule]
				joint := x.Details[m.State].Joint
				var want draft
				x.addClocks(&want, table, joint, table.Running(joint, nil))
				if got := x.draftState(table, joint); !sameDraft(got, &want) {
					t.Fatalf("in the state %v: got %+v, want %+v, in the model\n%s", joint, *got, want, text)
				}
				for i, special := range table.healthy.nextSpecial {
					if special > i && joint[i] == 0 {
						reused++
					}
				}
			}
		}
	}
	if reused == 0 {
		t.Error("no state reused the failures of a component")
	}
}

// sameDraft reports whether a and b list the same pending transitions and timers of a state, and agree on whether a
// recovery is under way.
func sameDraft(a, b *draft) bool {
	sameTimer := func(x, y StateTimer) bool { return reflect.DeepEqual(x, y) }
	return a.busy == b.busy &&
		slices.Equal(a.failures, b.failures) &&
		slices.Equal(a.recoveries, b.recoveries) &&
		slices.Equal(a.scheduled, b.scheduled) &&
		slices.EqualFunc(a.timers, b.timers, sameTimer)
}

// TestArena checks that the copies from an arena keep their contents, even if one of them is appended to.
func TestArena(t *testing.T) {
	var a arena[int]
	var copies [][]int
	for n := range 100 {
		copies = append(copies, a.clone(slices.Repeat([]int{n}, n)))
	}
	for _, list := range copies {
		_ = append(list, -1)
	}
	for n, got := range copies {
		if want := slices.Repeat([]int{n}, n); !slices.Equal(got, want) {
			t.Errorf("copy %d is %v, want %v", n, got, want)
		}
	}
}
