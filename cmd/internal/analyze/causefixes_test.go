package analyze

import (
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/input/load"
	"nines/cmd/internal/judge"
	"nines/cmd/internal/summary"
	"nines/model"
	"nines/model/modeltest"
)

// randomShop returns the text of a small random design. Each of its dependencies comes in forms that call for
// different fixes, and some have no fix at all.
func randomShop(seed uint64) string {
	r := rand.New(rand.NewPCG(seed, 74))
	oneOf := func(choices ...string) string { return choices[r.IntN(len(choices))] }
	between := func(low, high float64) float64 { return math.Round(low * math.Pow(high/low, r.Float64())) }
	fails := func() string { return fmt.Sprintf("fails every %gd repair %gm", between(40, 400), between(10, 120)) }
	const deploys = "  deploys 2/w bad 3% detect 10m rollback 15m"
	sites := oneOf("dc1", "(dc1, dc2)", "zone", "zone[1]")
	lines := []string{
		fmt.Sprintf("domain dc1, dc2 { fails every %gd repair 3h }", between(300, 3000)),
		fmt.Sprintf("domain zone[%s] { fails every %gd repair 2h }", oneOf("2", "3"), between(300, 3000)),
		fmt.Sprintf("component vm { %s%s }", fails(), oneOf("", "", " oncall 07:00-23:00", " capacity 60 rps")),
		fmt.Sprintf("component node { %s }", fails()),
		fmt.Sprintf("component psp { availability 99.9%g%% repair 30m }", between(1, 9)),
		fmt.Sprintf("component reserve { %s capacity %g rps }", fails(), between(10, 80)),
		fmt.Sprintf("service login { availability 99.9%g%% repair 20m }", between(5, 9)),
		oneOf(
			"quorum db { node x 3 in "+sites+" }",
			"standby db { node x 2 in "+sites+" switch "+oneOf("1m", "20m")+" }",
			"component db in "+oneOf("dc1", "zone[1]")+" { "+fails()+" }"),
		"service shop {",
		"  demand 100 rps",
		"  runs vm x " + oneOf("1", "2", "3") + " in " + oneOf(sites, "zone"),
		"  needs db" + oneOf("", ", login") + oneOf("", ", psp", ", psp tolerates 10m", ", psp else reserve"),
		oneOf("", deploys, deploys+" downtime 40s", "  deploys 5/w downtime 20s"),
		"}",
	}
	return strings.Join(lines, "\n")
}

// evaluateWith applies a fix to the text of the model, and evaluates the target of x with its causes of downtime.
func evaluateWith(t *testing.T, a *Analyzer, x *model.Explanation, fix model.Improvement) *model.Result {
	t.Helper()
	text := a.Editable(t.Context()).Apply(fix.Edits)[a.Paths[0]]
	changed := analyzerOf(t, load.Stdin, string(text))
	found, err := changed.Results(t.Context(), Question{Targets: []string{x.Target.Name}, LongRun: true, Causes: true})
	if err != nil {
		t.Fatal(err)
	}
	return &found.Results[0]
}

// downtimeFrom returns the seconds per year that the causes in the row c have in r, with any of their replicas.
func downtimeFrom(r *model.Result, c judge.Cause) (seconds float64) {
	for _, cost := range r.Budget {
		isInRow := func(e model.Cost) bool {
			return e.Cause == cost.Cause && model.Unindexed(e.Name) == model.Unindexed(cost.Name)
		}
		if slices.ContainsFunc(c.Entries, isInRow) {
			seconds += cost.Down
		}
	}
	return seconds
}

// TestLargeCausesGetFixes checks the advice on random designs, solved and simulated. It writes each listed fix into the
// model, and evaluates that from scratch. The fix must give the promised saving. Each cause with 10 % of the downtime
// must become smaller through one of the fixes, or else have a reason.
func TestLargeCausesGetFixes(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	fixed, excused := 0, 0
	for seed := range uint64(modeltest.Sample(12, 120)) {
		text := randomShop(seed)
		ctx := t.Context()
		if seed%6 == 5 {
			ctx = answer.WithoutSolver(ctx)
		}
		a := analyzerOf(t, load.Stdin, text)
		x := explainShop(ctx, t, a)
		listed := listedFixes(x)
		var results []*model.Result
		for _, fix := range listed {
			r := evaluateWith(t, a, x, fix)
			results = append(results, r)
			before, _ := x.Find(model.Unavailability)
			after, _ := r.Find(model.Unavailability)
			// Twice the half-width of a 95 % interval is about four standard errors.
			tolerance := 1e-3*x.Down + (fix.SavedHigh-fix.SavedLow)/x.Target.Year() + widthOf(before) + widthOf(after)
			if saved := x.Down - after.Value; math.Abs(saved-fix.Saved/x.Target.Year()) > tolerance {
				t.Errorf("%s\n%q promises to save %g, but saves %g", text, fix, fix.Saved/x.Target.Year(), saved)
			}
		}
		unfixed := summary.UnfixedCauses(a.System, x, listed, false)
		rows, _ := judge.Causes(x.Budget, false)
		for _, c := range rows {
			shrinks := func(r *model.Result) bool { return downtimeFrom(r, c) < 0.95*downtimeFrom(&x.Result, c) }
			hasReason := func(u summary.Unfixed) bool { return u.Label() == c.Label() && u.Reason != "" }
			switch {
			case c.Share < 0.1:
			case slices.ContainsFunc(unfixed, hasReason):
				excused++
			case slices.ContainsFunc(results, shrinks):
				fixed++
			default:
				t.Errorf("%s\n%s has %.2f of the downtime, but neither a fix nor a reason:\n%s",
					text, c.Label(), c.Share, describeFixes(x))
			}
		}
	}
	if excused == 0 || fixed < 2*excused {
		t.Errorf("%d large causes have a fix and %d a reason, want some reasons and far more fixes", fixed, excused)
	}
}

// widthOf returns the width of the bounds of v, or 0 if it has none.
func widthOf(v model.Value) float64 {
	if !v.Bounded {
		return 0
	}
	return v.High - v.Low
}

// explainShop returns the usual advice for the service shop.
func explainShop(ctx context.Context, t *testing.T, a *Analyzer) *model.Explanation {
	t.Helper()
	e, err := a.Causes(ctx, ExplainOptions{Targets: []string{"shop"}, HeadlineOnly: true})
	if err != nil {
		t.Fatal(err)
	}
	return &e.Explanations[0]
}

// TestThingsToDo checks the wording and the edits of some fixes, on solved and on simulated models.
func TestThingsToDo(t *testing.T) {
	const sites = "domain dc1, dc2 { fails every 1y repair 4h }\n"
	const node = "component node { fails every 90d repair 1h }\n"
	cases := []struct{ model, fix, edited string }{
		{
			"component vm { fails every 60d repair 20m oncall 08:00-22:00 }\nservice shop { needs vm }",
			"cover nights and weekends for vm (24/7 on-call)", "repair 20m }",
		},
		{
			node + "crew ops x 1 { repairs node hours mon-fri 09:00-17:00 }\nservice shop { needs node }",
			"cover nights and weekends for node (24/7 on-call)", "{ repairs node }",
		},
		{
			"service shop { deploys 5/w downtime 30s bad 1% detect 5m rollback 5m }",
			"deploy shop without downtime", "deploys 5/w bad 1%",
		},
		{
			node + "service shop { runs node x 3  deploys 5/w drops 10s }",
			"drain connections during deploys of shop", "runs node x 3   }",
		},
		{
			node + "component quota { fails every 5d repair 1h capacity 20 rps }\n" +
				"service shop { demand 80 rps 09:00-19:00 else 40 rps  needs node else quota }",
			"raise the capacity of quota to 80 rps", "capacity 80 rps",
		},
		{
			sites + "component pod { fails every 1y repair 1m capacity 30 rps }\n" +
				"service shop { demand 100 rps  runs pod x 4 in (dc1, dc2) }",
			"raise the capacity of pod x 4 to 50 rps each", "capacity 50 rps",
		},
		{
			node + "store db \"Orders\" { node x 1 read 1 write 1 }\nservice shop { needs db }",
			"add a second db.node", `standby db "Orders" { node x 2 hot switch 30s }`,
		},
		{
			node + "service db { runs node x 1 }\nservice shop { needs db }\n# [import-settings: db; required 1; stateful]\n",
			"add a second db.node", "standby db-pair { node x 2 hot switch 30s }\nservice db { needs db-pair }",
		},
		{
			sites + node + "quorum etcd { node x 3 in (dc1, dc2) }\nservice shop { needs etcd }",
			"spread etcd over a third data center", "in (dc1, dc2, other-dc1)",
		},
		{
			sites + "component a in dc1 { fails every 1y repair 1h }\ncomponent b in dc1 { fails every 1y repair 1h }\n" +
				"component c in dc2 { fails every 1y repair 1h }\nquorum etcd { a, b, c }\nservice shop { needs etcd }",
			"spread etcd over a third data center", "component b in other-dc1",
		},
		{
			sites + node + "service shop { runs node x 2 in dc1 }",
			"spread shop over a second data center, dc2", "in (dc1, dc2)",
		},
	}
	contexts := []context.Context{t.Context()}
	if modeltest.Long() {
		contexts = append(contexts, answer.WithoutSolver(t.Context()))
	}
	for _, c := range cases {
		for _, ctx := range contexts {
			a := analyzerOf(t, load.Stdin, c.model)
			x := explainShop(ctx, t, a)
			listed := listedFixes(x)
			i := slices.IndexFunc(listed, func(fix model.Improvement) bool { return fix.String() == c.fix })
			if i < 0 {
				t.Errorf("%s\nwant %q, got:\n%s", c.model, c.fix, describeFixes(x))
				continue
			}
			if text := a.Editable(ctx).Apply(listed[i].Edits)[a.Paths[0]]; !strings.Contains(string(text), c.edited) {
				t.Errorf("%q gives\n%s\nwant %q in it", c.fix, text, c.edited)
			}
			checkPromise(t, a, x, listed[i])
		}
	}
}

// TestNoCanaryOnOneInstance checks that only a service with several instances gets a canary.
func TestNoCanaryOnOneInstance(t *testing.T) {
	const text = "component vm { fails every 1y repair 1h }\n" +
		"service shop { runs vm x %d  deploys 5/w bad 4%% detect 15m rollback 10m }"
	for _, instances := range []int{1, 2} {
		x := explainShop(t.Context(), t, analyzerOf(t, load.Stdin, fmt.Sprintf(text, instances)))
		isCanary := func(fix model.Improvement) bool { return fix.Change == model.Canary }
		if got := slices.ContainsFunc(x.Improvements, isCanary); got != (instances > 1) {
			t.Errorf("with %d instances, got the fixes:\n%s", instances, describeFixes(x))
		}
	}
}
