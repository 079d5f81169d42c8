package reach

import (
	"slices"
	"testing"

	"nines/cmd/internal/analyze/dials"
	"nines/model"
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

// TestRollingMaintenanceFollowsReplicas lists a setting that saves nothing until there is a second replica.
func TestRollingMaintenanceFollowsReplicas(t *testing.T) {
	var want plan
	for _, change := range []model.Change{model.Canary, model.OneMore, model.Singly, model.HalfRepair} {
		want = append(want, step{fix: &model.Improvement{Change: change}})
	}
	for first := range want {
		if got := slices.Concat(want[first:], want[:first]).listed(); !slices.Equal(got, want) {
			t.Errorf("from step %d on, the order is %s, want %s", first, namesOf(got), namesOf(want))
		}
	}
}

func TestGivesSpare(t *testing.T) {
	first := &dials.Dial{Kind: dials.Kind{FirstSpare: true}}
	for name, c := range map[string]struct {
		step step
		want bool
	}{
		"the first spare":        {step: step{dial: first}, want: true},
		"the first two spares":   {step: step{dial: first, rung: 1}},
		"a further spare":        {step: step{dial: &dials.Dial{}}},
		"one more of one":        {step: step{fix: &model.Improvement{Change: model.OneMore, Parts: 1}}, want: true},
		"one more of two":        {step: step{fix: &model.Improvement{Change: model.OneMore, Parts: 2}}},
		"a faster repair of one": {step: step{fix: &model.Improvement{Change: model.HalfRepair, Parts: 1}}},
		"spreading":              {step: step{fix: &model.Improvement{Change: model.SpreadOut}}, want: true},
		"rolling maintenance":    {step: step{fix: &model.Improvement{Change: model.Singly}}, want: true},
	} {
		if got := c.step.givesSpare(); got != c.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestGroupedJoinsAlikeSteps(t *testing.T) {
	s := start(t, optionsForModel(t, plain))
	if got := namesOf(s.steps(t, "a repair 4h, b repair 2h, c repair 4h").grouped()); got != "a repair 4h, c repair 4h, b repair 2h" {
		t.Errorf("got %q", got)
	}
}

func TestIsWithin(t *testing.T) {
	s := start(t, optionsForModel(t, plain))
	for pair, want := range map[string]bool{
		"a x 3, a x 3":             true,
		"a x 3, a x 4":             true,
		"a x 4, a x 3":             false,
		"a x 3, b x 4":             false,
		"a repair 4h, a repair 4h": true,
		"a repair 4h, a repair 2h": false,
	} {
		if steps := s.steps(t, pair); steps[0].isWithin(steps[1]) != want {
			t.Errorf("%s: want %v", pair, want)
		}
	}
}
