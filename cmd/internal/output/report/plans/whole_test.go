package plans

import (
	"strings"
	"testing"

	"nines/cmd/internal/judge"
	"nines/model"
)

// The headline of a plan that meets its goals does not say that the search was cut short, so the summary must.
func TestStoppedPlanSaysSo(t *testing.T) {
	for _, isStopped := range []bool{false, true} {
		r := unreached()
		r.Whole = &judge.WholePlan{System: r.System, Status: model.Pass, MeetsGoals: true, IsStopped: isStopped}
		if got := strings.Join(r.wholeSummary(), " "); strings.Contains(got, "a better plan may exist") != isStopped {
			t.Errorf("stopped: %v: got %q", isStopped, got)
		}
	}
}

func TestStoppedSearchRulesOutNoPlan(t *testing.T) {
	for _, changes := range [][]judge.PlannedChange{nil, {{}}} {
		r := unreached()
		r.Whole = &judge.WholePlan{System: r.System, Status: model.Fail, Changes: changes, IsStopped: true}
		if got := r.wholeOutcome(); !strings.HasPrefix(got, "the search was stopped") {
			t.Errorf("with %d changes: got %q", len(changes), got)
		}
	}
}

func TestStoppedSearchAdvisesGoingOn(t *testing.T) {
	for _, changes := range [][]judge.PlannedChange{nil, {{}}} {
		for _, isStopped := range []bool{false, true} {
			r := unreached()
			r.Whole = &judge.WholePlan{System: r.System, Status: model.Fail, Changes: changes, IsStopped: isStopped}
			next := r.nextAfterWhole().Footnotes[0]
			if strings.Contains(next, "run the command again") != isStopped || strings.Contains(next, "relax") == isStopped {
				t.Errorf("stopped: %v, with %d changes: got %q", isStopped, len(changes), next)
			}
		}
	}
}

func TestStateOfSearch(t *testing.T) {
	lower := []judge.PlannedChange{{Step: model.Step{Improvement: model.Improvement{Move: &model.Move{LowersRate: true}}}}}
	for name, c := range map[string]struct {
		plan                          judge.WholePlan
		isUnfinished, needsLowerRates bool
	}{
		"finished":              {},
		"stopped":               {plan: judge.WholePlan{IsStopped: true}, isUnfinished: true},
		"stopped at the goal":   {plan: judge.WholePlan{IsStopped: true, MeetsGoals: true}},
		"unconfirmed":           {plan: judge.WholePlan{IsUnconfirmed: true, MeetsGoals: true}, isUnfinished: true},
		"lower rates":           {plan: judge.WholePlan{Changes: lower}, needsLowerRates: true},
		"lower rates that miss": {plan: judge.WholePlan{Changes: lower, After: []model.Verdict{{Status: model.Fail}}}},
	} {
		if r := (Improved{Whole: &c.plan}); r.IsUnfinished() != c.isUnfinished || r.NeedsLowerRates() != c.needsLowerRates {
			t.Errorf("%s: unfinished: %v, needs lower rates: %v", name, r.IsUnfinished(), r.NeedsLowerRates())
		}
	}
}

func TestUndecidedTargetMayNeedNoChange(t *testing.T) {
	for before, want := range map[model.Status]string{model.Undecided: "no change may be needed", model.Fail: "meeting the target"} {
		r := unreached()
		r.HasTarget = true
		verdicts := []model.Verdict{{Requirement: new(model.Requirement), Status: before}}
		r.Whole = &judge.WholePlan{System: r.System, Status: model.Pass, Changes: []judge.PlannedChange{{}}, Before: verdicts}
		if got := r.wholeOutcome(); !strings.HasPrefix(got, want) {
			t.Errorf("%s before: got %q", before, got)
		}
	}
}
