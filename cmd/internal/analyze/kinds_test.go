package analyze

import (
	"math"
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/input/load"
	"nines/model"
	"nines/model/modeltest"
)

const designs = "../../../testdata/designs/"

// TestFixesOfEachKind checks the wording and the edits of fixes, and that the edits give the promised saving.
func TestFixesOfEachKind(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	const zones = "domain zone[3] { fails every 1y repair 4h }\n"
	const pod = "component pod { fails every 2d repair 30m }\n"
	const silentPod = "component pod { fails silent every 30d detect 20m repair 5m }\n"
	const deploys = "deploys 1/w bad 5% detect 10m rollback 10m"
	cases := []struct{ model, fix, edited string }{
		{
			"service a { " + deploys + " }\nservice s { needs a " + deploys + " hits 50% }",
			"release s to 10 % of traffic first (canary)", "rollback 10m hits 10% }",
		},
		{
			"service a { " + deploys + " }\nservice s { needs a " + deploys + " }",
			"release a and s to 10 % of traffic first (canary)", "hits 10% }\nservice s",
		},
		{
			pod + "param page = 20m\nstandby s { pod x 2 detect page switch 2m }\nsystem all = s",
			"automate the failover of s", "detect 1m switch 2m",
		},
		{
			pod + "standby a { pod x 2 switch 1m }\nstandby b { pod x 2 switch 1m }\nservice s { needs a, b }",
			"halve the failover time of a and b", "b { pod x 2 switch 30s }",
		},
		{
			zones + pod + "service s { runs pod x 1 in zone[2] }",
			"add a second s.pod, in zone[1]", "pod x 2 in zone }",
		},
		{
			"domain a, b { fails every 1y repair 4h }\ncomponent db in a { fails every 1y repair 1h }\nservice s { needs db }",
			"add a second db, in b", "db x 2 in (a, b)",
		},
		{
			zones + "component db in zone[1] { availability 99.5% repair 1h }\nservice s { needs db }",
			"add a second db, in zone[2]", "db x 2 in zone",
		},
		{
			zones + pod + "template t { runs 2 of pod x 2 in zone }\nservice a like t\nservice s like t { needs a }",
			"add one more pod (3 instead of 2), in zone[3] for each of a and s, so that 2 of 3 are enough", "pod x 3",
		},
		{
			pod + "service a { runs 2 of pod x 2 }\nservice s { runs 2 of pod x 2 needs a }",
			"add one more pod (3 instead of 2), in each of a and s, so that 2 of 3 are enough", "x 3 }\nservice s { runs 2 of pod x 3",
		},
		{
			silentPod + "service s { runs pod x 3 }",
			"add a health check to s", "pod x 3 health check every 10s timeout 1s fall 3 }",
		},
		{
			silentPod + "service a { runs pod x 3 }\nservice s { runs pod x 3 needs a }",
			"add one retry on another replica of a and s", "retry 1 }\nservice s { runs pod x 3 retry 1",
		},
		{
			silentPod + "template t { runs pod x 3 health check every 10s fall 3 }\nservice a like t\nservice s like t { needs a }",
			"halve the health check interval of a and s", "every 5s",
		},
	}
	for _, c := range cases {
		a := analyzerOf(t, load.Stdin, c.model)
		x := adviceOf(t, a, false)
		listed := listedFixes(x)
		i := slices.IndexFunc(listed, func(fix model.Improvement) bool { return fix.String() == c.fix })
		if i < 0 {
			t.Errorf("%s\nwant %q, got:\n%s", c.model, c.fix, describeFixes(x))
			continue
		}
		for _, text := range a.Editable(t.Context()).Apply(listed[i].Edits) {
			if !strings.Contains(string(text), c.edited) {
				t.Errorf("%q gives\n%s\nwant %q in it", c.fix, text, c.edited)
			}
		}
		for _, fix := range listed {
			checkPromise(t, a, x, fix)
		}
	}
}

// TestCanaryFormula compares the saving of a canary with a formula. A bad deploy is live with the probability
// 1 - exp(-m), where m is the mean number of live ones. With a canary, a request fails with 1 - exp(-m / 10).
func TestCanaryFormula(t *testing.T) {
	a := analyzerOf(t, load.Stdin, "service s { deploys 1/d bad 10% detect 1h rollback 2h }")
	fix := listedFixes(adviceOf(t, a, false))[0]
	const live = 0.1 * 3 / 24
	if want := -math.Expm1(-live / 10); fix.Change != model.Canary || math.Abs(fix.Unavailability/want-1) > 1e-9 {
		t.Errorf("got %q with %g, want a canary with %g", fix, fix.Unavailability, want)
	}
}

// changesOf returns the changes of a plan, and checks that it reaches its goal and has them in the order of their kinds.
func changesOf(t *testing.T, a *Analyzer, opts ImproveOptions) (*model.Plan, []model.Change) {
	t.Helper()
	improved, err := a.Improve(t.Context(), opts)
	if err != nil {
		t.Fatal(err)
	}
	plan := &improved.Plans[0]
	var changes []model.Change
	for _, step := range plan.Steps {
		changes = append(changes, step.Change)
	}
	inOrder := slices.IsSortedFunc(changes, func(a, b model.Change) int { return int(a.Kind() - b.Kind()) })
	if !plan.Reached || !inOrder {
		t.Errorf("got the changes %v and reached = %v, want a plan in the order of its kinds", changes, plan.Reached)
	}
	return plan, changes
}

// TestVendorComesLast checks that a plan takes more changes rather than a second vendor, until they are not enough.
func TestVendorComesLast(t *testing.T) {
	const text = `component psp { availability 99.9% repair 1h }
component a, b { fails every 2000h repair 1h }
service s { needs psp, a, b }`
	plan, changes := changesOf(t, analyzerOf(t, load.Stdin, text), ImproveOptions{Allowed: 0.0011})
	if slices.Contains(changes, model.Fallback) || plan.WithoutVendor != nil {
		t.Errorf("got %v, want no second vendor", changes)
	}
	plan, changes = changesOf(t, analyzerOf(t, load.Stdin, text), ImproveOptions{Allowed: 0.0009})
	if !slices.Contains(changes, model.Fallback) || plan.WithoutVendor == nil {
		t.Fatalf("got %v, want a second vendor and the result without it", changes)
	}
	if got := plan.WithoutVendor.Value; got < 0.001 || got > 0.00102 {
		t.Errorf("without a second vendor, got the unavailability %g, want little more than that of psp", got)
	}
}

// TestPlanAddsReplicaInRegions checks a count that is a param of each region, in a pool with a percentage capacity.
func TestPlanAddsReplicaInRegions(t *testing.T) {
	plan, _ := changesOf(t, analyzerOf(t, designs+"improve-misses-replica.nines", ""), ImproveOptions{Allowed: 0.0015})
	if !slices.ContainsFunc(plan.Edits(), func(e model.Edit) bool { return e.Text == "ceil(pods + 1)" }) {
		t.Errorf("got the edits %v, want one more pod", plan.Edits())
	}
}

// TestPlanForWindows checks a plan for a share of good windows against a formula. Each outage of db spoils its window,
// so exp(-30/100) = 74 % of the windows are good. Halving the repair time spoils as many.
func TestPlanForWindows(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	const text = `component db { fails every 100d repair fixed(4h) }
service s { needs db }
require s.availability >= 99.9% in 30d with 90%`
	plan, changes := changesOf(t, analyzerOf(t, load.Stdin, text), ImproveOptions{})
	if !slices.Equal(changes, []model.Change{model.OneMore}) {
		t.Errorf("got %v, want only a second db", changes)
	}
	if before, want := plan.Windows.Before, math.Exp(-0.3); before.Low > want || before.High < want {
		t.Errorf("got %g to %g good windows before, want %g", before.Low, before.High, want)
	}
}

// TestStoreAdvice checks the advice for an ordinary shop, and that its plans do not depend on the number of cores.
func TestStoreAdvice(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	a := analyzerOf(t, designs+"store.nines", "")
	if first := listedFixes(adviceOf(t, a, false))[0]; first.Change != model.Canary {
		t.Errorf("the first fix is %q, want a canary", first)
	}
	soften := []Softening{{Name: "stripe", Tolerates: 7200, Written: "2h"}, {Name: "sqs"}}
	if _, changes := changesOf(t, a, ImproveOptions{Soften: soften}); slices.Contains(changes, model.Fallback) {
		t.Errorf("got %v, want no second vendor", changes)
	}

	// The load balancer has no second vendor, and its outages keep the monthly SLO out of reach.
	monthly, err := analyzerOf(t, designs+"store-monthly-slo.nines", "").Improve(t.Context(), ImproveOptions{})
	if err != nil {
		t.Fatal(err)
	}
	p := monthly.Plans[0]
	isAboutALB := func(s model.Step) bool { return s.Subject.Name == "alb" }
	if p.Reached || p.Steps[0].Change != model.Canary || slices.ContainsFunc(p.Steps, isAboutALB) {
		t.Errorf("got %v and reached = %v, want a canary first, no change to alb, and no success", p.Steps, p.Reached)
	}
	if before, after := p.Windows.Before, p.Windows.After; after.Low < 3*before.High {
		t.Errorf("the share of good windows goes from %g to %g, want it to triple", before.Value, after.Value)
	}

	var plans []*model.Plan
	for _, workers := range []int{1, 3} {
		a := analyzerOf(t, designs+"store.nines", "")
		a.Workers = workers
		plan, _ := changesOf(t, a, ImproveOptions{})
		plans = append(plans, plan)
	}
	one, many := plans[0], plans[1]
	if !slices.Equal(one.Edits(), many.Edits()) || one.After.Value != many.After.Value || one.Proven != many.Proven {
		t.Errorf("got %v with one core, and %v with three", one.Steps, many.Steps)
	}
}
