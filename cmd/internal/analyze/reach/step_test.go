package reach

import (
	"slices"
	"testing"

	"nines/cmd/internal/analyze/dials"
)

// TestListedPutsGoalsLast lists the steps of a plan from each starting order.
func TestListedPutsGoalsLast(t *testing.T) {
	var want plan
	for _, rank := range []int{dials.Goal - 1, dials.Goal, dials.FailureRate} {
		want = append(want, step{dial: &dials.Dial{Kind: dials.Kind{Rank: rank}, Rungs: make([]dials.Rung, 1)}})
	}
	for first := range want {
		if got := slices.Concat(want[first:], want[:first]).listed(); !slices.Equal(got, want) {
			t.Errorf("from step %d on, the order is %v, want %v", first, got, want)
		}
	}
}
