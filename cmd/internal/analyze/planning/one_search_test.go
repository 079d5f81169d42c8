package planning

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/input/load"
	"nines/cmd/internal/judge"
	"nines/cmd/internal/summary"
	"nines/model"
	"nines/model/modeltest"
)

const slowDetection = `component dns { availability 99.99% repair 1h }
component pg { fails every 10d repair 1h }
standby db { pg x 2 detect 90s switch 10s }
service shop { needs dns, db }
`

func TestSettingComesBeforeProvider(t *testing.T) {
	const want = "cut the failover detection time of db from 90 s to 45 s"
	for _, found := range []*Result{
		planOf(t, slowDetection+"slo shop 99.981%", Options{Scope: Reachable}),
		planOf(t, slowDetection, Options{Allowed: 0.00019}),
	} {
		if got := actionsOf(found.Whole.Changes); got != want || found.Status != model.Pass {
			t.Errorf("got %q with the status %s, want %q", got, found.Status, want)
		}
	}
}

func TestCheckPrefersSettingToProvider(t *testing.T) {
	text := strings.Replace(slowDetection, "switch 10s", "switch 0s", 1) + "slo shop 99.985%"
	d, err := analyzerOf(t, load.Stdin, text).Decide(t.Context(), analyze.DecideOptions{OneFix: true})
	if err != nil {
		t.Fatal(err)
	}
	if v := d.Verdicts[0]; !v.Enough || v.Remedy.Move == nil || v.Remedy.IsWish() {
		t.Errorf("got %v, which is enough: %t", v.Remedy, v.Enough)
	}
}

// TestTargetIsTheOnlyGoal has a missed SLO that is stricter than the target, and a missed RPO.
func TestTargetIsTheOnlyGoal(t *testing.T) {
	found := planOf(t, weakDB+"slo shop 99.99999%\n"+rareBackup, Options{Allowed: 0.0005, Plans: true})
	saved, _, err := found.Save(load.Stdin, true /* isStream */)
	if got := actionsOf(found.Whole.Changes); got != secondDB || err != nil || strings.Count(string(saved), "slo ") != 2 {
		t.Errorf("got %q, %v and\n%s", got, err, saved)
	}
	if got, want := found.Plans[0].StillMissed, []string{"slo shop 99.99999%", "vault.rpo <= 1h"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// TestUndecidedLimitIsNotBroken has a component without a price, so no plan can show that the limit on the cost is met.
func TestUndecidedLimitIsNotBroken(t *testing.T) {
	const design = `component pg { fails every 90d repair 45m costs 400/mo }
		component lb { availability 99.995% repair 10m }
		service shop { needs lb, pg }
		require shop.cost <= 500/mo
		`
	a := analyzerOf(t, load.Stdin, design)
	nextNine, err := NextNine(t.Context(), a, "shop", false /* quick */)
	if err != nil || nextNine.Cost != 0 || !nextNine.Reached {
		t.Errorf("got %+v and %v", nextNine, err)
	}
	for _, found := range []*Result{
		planOf(t, design+"slo shop 99.97%", Options{Scope: Reachable}),
		planOf(t, design, Options{Allowed: 0.0003}),
	} {
		if added := summary.AddedCost(a.System, found.Whole.System); found.Status != model.Pass || *added != 0 {
			t.Errorf("got %q with the status %s", actionsOf(found.Whole.Changes), found.Status)
		}
	}
}

func TestMovedNumbersKeepTheirKinds(t *testing.T) {
	const never = "component c { fails every 500y repair 1s }\n"
	for text, want := range map[string]model.Change{
		"component c { fails every 9d repair 9h }\nservice s { runs c x 2 }\nslo s 99.9%":                model.OneMore,
		"component c { fails every 9d repair 9h }\nservice s { runs c x 2 }\nslo s 99.999%":              model.TwoMore,
		"service s { fails every 9d repair 1h }\nslo s 99.8%":                                            model.HalfRepair,
		"component c { fails every 9d repair 9h }\nstandby s { c x 3 detect 1s switch 1h }\nslo s 99.9%": model.Automate,
		never + "service s { runs c  deploys 1/d bad 5% detect 1m rollback 1m }\nslo s 99.995%":          model.HalfBad,
		never + "service s { needs c  errors 0.2% }\nslo s 99.85%":                                       model.Moved,
	} {
		steps := planOf(t, text, Options{Scope: Reachable, Plans: true}).Plans[0].Steps
		if len(steps) != 1 || steps[0].Change != want || steps[0].Move == nil {
			t.Errorf("got %v, want one move of the kind %s for\n%s", steps, want, text)
		}
	}
}

func TestNeeded(t *testing.T) {
	// A faster repair can cut the downtime to an eighth, and only a spare can do more.
	for allowed, want := range map[float64]bool{0.0005: false, 0.00005: true} {
		steps := planOf(t, weakDB, Options{Allowed: allowed, Plans: true}).Plans[0].Steps
		if len(steps) != 1 || steps[0].Needed != want {
			t.Errorf("%v: got %+v", allowed, steps)
		}
	}
}

// Only b takes a lower failure rate, and it does not depend on db.
func TestEachGoalIsJudgedByTheFeasibleSteps(t *testing.T) {
	const design = `component db { fails every 120d repair 2h }
		component q { fails every 60d repair 1h }
		service a { needs db }
		service b { needs q }
		slo a 99.95%
		slo b 99.9999%`
	found := planOf(t, design, Options{Scope: Reachable, Plans: true, Effects: true})
	whole := found.Whole
	if !whole.LowersRates() || len(found.Plans) != 2 {
		t.Fatalf("got %q and %d plans", actionsOf(whole.Changes), len(found.Plans))
	}
	for _, plan := range found.Plans {
		if want := plan.Target.Name == "a"; plan.Reached != want || plan.After.Value <= plan.Allowed != want {
			t.Errorf("%s: got the unavailability %v, and reached: %t", plan.Target.Name, plan.After.Value, plan.Reached)
		}
		for _, step := range plan.Steps {
			if step.Needed { // A faster repair would do for a, and these steps do not meet b.
				t.Errorf("%s needs %q", plan.Target.Name, step)
			}
		}
	}
	if len(whole.Remainders) != 1 || whole.Remainders[0].Target.Name != "b" {
		t.Errorf("got the remainders %+v, want only that of b", whole.Remainders)
	}
	if got := unplanned(whole, found.model.System); got != "b" {
		t.Errorf("got no plan for %q, want b", got)
	}
}

func TestGoalIsJudgedByItsWorstRequirement(t *testing.T) {
	const loose = "require shop.availability >= 99%\n"
	for _, text := range []string{loose + weakDB, weakDB + loose} {
		if plan := planOf(t, text, Options{Scope: Reachable, Plans: true}).Plans[0]; len(plan.Steps) != 1 || plan.Proven {
			t.Errorf("got %+v for\n%s", plan.Steps, text)
		}
	}
}

func TestGoalNeedsOnlyItsOwnSteps(t *testing.T) {
	const design = "component x, y { fails every 30d repair 1h }\nservice a { needs x }\nservice b { needs y }\n" +
		"slo a 99.995%\nslo b 99.995%"
	for _, plan := range planOf(t, design, Options{Scope: Reachable, Plans: true}).Plans {
		for _, step := range plan.Steps {
			if want := step.Saved > 1; step.Needed != want {
				t.Errorf("%s: %q is needed: %t", plan.Target.Name, step, step.Needed)
			}
		}
	}
}

// Each step takes a load to describe and another to price, which adds up in a large model.
func TestStepsOutlastTheGrace(t *testing.T) {
	over, cancel := context.WithCancel(t.Context())
	cancel()
	for _, text := range []string{weakDB, strings.Replace(weakDB, "costs 400/mo", "", 1)} {
		p := &planner{analysis: analyzerOf(t, load.Stdin, text), opts: Options{Scope: Reachable}}
		search, err := p.prepare(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		p.rater = &answer.Rater{System: p.rater.System} // It cannot load anything.
		whole, err := p.find(t.Context(), over, search)
		if err != nil || actionsOf(whole.Changes) != secondDB || !whole.IsUnconfirmed || whole.IsFound() || whole.Priced {
			t.Errorf("got %+v and %v", whole, err)
		}
	}
}

func TestGraceStartsWithTheInterrupt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const timeout = time.Minute
		start := time.Now()
		ctx, cancel := context.WithTimeout(t.Context(), timeout)
		defer cancel()
		late, stop := withGrace(ctx)
		defer stop()
		<-late.Done()
		if got := time.Since(start); got != timeout+grace {
			t.Errorf("got %v on the fake clock", got)
		}
	})
}

// A stopper ends a context once a search has tried some combinations.
type stopper struct {
	analyze.Observer
	after  int
	cancel func()
}

func (s stopper) Tried(combinations int, _ float64) {
	if combinations >= s.after {
		s.cancel()
	}
}

func TestInterruptLeavesTheStepsSoFar(t *testing.T) {
	const text = "component a, b, c { fails every 30d repair 1h }\nservice shop { needs a, b, c }\nslo shop 99.99%"
	hasSomeSteps := false
	for after := 1; ; after += 2 {
		ctx, cancel := context.WithCancel(t.Context())
		a := analyzerOf(t, load.Stdin, text)
		a.Observer = stopper{Observer: a.Progress(), after: after, cancel: cancel}
		found, err := Improve(ctx, a, Options{Scope: Reachable, Plans: true})
		isOver := ctx.Err() == nil
		cancel()
		if isOver {
			break
		}
		if err != nil || !found.Interrupted || found.Status != model.Fail || !found.Whole.IsStopped {
			t.Fatalf("after %d combinations, got %+v and %v", after, found, err)
		}
		if plan := found.Plans[0]; !plan.Partial || len(plan.Steps) != len(found.Whole.Changes) {
			t.Fatalf("after %d combinations, got %+v", after, plan)
		}
		hasSomeSteps = hasSomeSteps || len(found.Whole.Changes) == 1
	}
	if !hasSomeSteps {
		t.Error("no interrupted search had just its first step")
	}
}

// TestLargeModel needs a change that is not among the first candidates, because its cause is small.
func TestLargeModel(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	var text strings.Builder
	var names []string
	for i := range 55 {
		fmt.Fprintf(&text, "service s%d { fails every %dd repair 1h }\n", i, 1000+i)
		names = append(names, fmt.Sprint("s", i))
	}
	fmt.Fprintf(&text, "service top { needs %s }\n", strings.Join(names, ", "))
	for subject, keep := range map[string][]string{"s0": nil, "s54": names[:54]} {
		changes := planOf(t, text.String(), Options{Allowed: 0.00222, Keep: keep}).Whole.Changes
		if !slices.ContainsFunc(changes, func(c judge.PlannedChange) bool { return c.Subject.Name == subject }) || len(changes) != 1 {
			t.Errorf("got %q, want a change of %s", actionsOf(changes), subject)
		}
	}
}

// TestManyEqualGroups needs more replicas in each of many groups, which is one change. Each group is down 4.3e-6
// of the time, so a looser target needs only two of them to grow.
func TestManyEqualGroups(t *testing.T) {
	text := "component pod { fails every 20d repair 1h }\nservice s0 { runs pod x 2 }\n"
	for i := 1; i < 14; i++ {
		text += fmt.Sprintf("service s%d { runs pod x 2  needs s%d }\n", i, i-1)
	}
	for allowed, want := range map[float64]int{1e-6: 1, 5.4e-5: 2} {
		if changes := planOf(t, text, Options{Allowed: allowed}).Whole.Changes; len(changes) != want {
			t.Errorf("%g: got %q, want %d changes", allowed, actionsOf(changes), want)
		}
	}
}

// TestSmallGains needs more replicas in each of ten groups, none of which causes 1 % of the downtime.
func TestSmallGains(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	text := `domain zone[3] { fails every 2y repair 2h }
component pod { fails restart every 20d repair 30s }
component db { fails every 120d repair 25m }
service s0 { needs db }
`
	for i := 1; i <= 10; i++ {
		text += fmt.Sprintf("service s%d { runs 2 of pod x 3 in zone  needs s%d }\n", i, i-1)
	}
	if found := planOf(t, text, Options{Allowed: 2.93e-6}); found.Status != model.Pass || len(found.Whole.Changes) != 2 {
		t.Errorf("got %q, want a second db and more replicas in all groups", actionsOf(found.Whole.Changes))
	}
}

// TestLongPlan needs more fixes than a large model is first searched with.
func TestLongPlan(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	text := "service top { needs s0 }\nservice s55 { fails every 1e6d repair 1h }\n"
	for i := range 55 {
		days := 1e6
		if i < 20 {
			days = 100 + float64(i)
		}
		text += fmt.Sprintf("component db%d { fails every %gd repair 1h }\nservice s%[1]d { needs db%[1]d, s%[3]d }\n", i, days, i+1)
	}
	allowed := 0.0 // the downtime of the last six, and half of another
	for days := 114.0; days < 120; days++ {
		allowed += 1 / (24 * days)
	}
	changes := planOf(t, text, Options{Allowed: allowed + 0.5/(24*113)}).Whole.Changes
	if len(changes) != 14 || slices.ContainsFunc(changes, func(c judge.PlannedChange) bool { return c.Change != model.OneMore }) {
		t.Errorf("got %q, want 14 spares", actionsOf(changes))
	}
}
