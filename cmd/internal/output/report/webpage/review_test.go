package webpage

import (
	"strings"
	"testing"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/output/report"
	"nines/cmd/internal/output/report/checks"
	"nines/cmd/internal/output/report/plans"
	"nines/dsl"
	"nines/model"
)

// designOf returns a design whose shop is available 99.95 % of the time. Each requirement is preceded by its verdict.
func designOf(t *testing.T, file string, requirements ...string) Design {
	t.Helper()
	text := "component db { fails every 30d repair 1h }\nservice shop { needs db }\nservice mail { needs db }\n"
	var verdicts []model.Verdict
	for _, line := range requirements {
		status, requirement, _ := strings.Cut(line, " ")
		text += "require " + requirement + "\n"
		verdicts = append(verdicts, model.Verdict{Status: model.Status(status)})
	}
	sys, mistakes := dsl.Load(file, []byte(text), dsl.Options{})
	if sys == nil {
		t.Fatal(mistakes)
	}
	for i := range verdicts {
		verdicts[i].Requirement = &sys.Requirements[i]
		if sys.Requirements[i].Measure == model.Availability {
			verdicts[i].Value = new(model.Share(model.Availability, model.ProbOf(0.9995)))
		}
	}
	r := report.New("eval", report.Input{File: file}, sys)
	check := checks.Check{Report: r}
	check.SetVerdicts(verdicts)
	p := &Page{Answer: &r, Lead: "shop", Required: &checks.Checks{Reports: []checks.Check{check}}}
	p.Story.System, p.Story.Verdicts, p.Story.Lead = sys, verdicts, "shop"
	return Design{Page: p, Services: []string{"shop"}}
}

// reviewOf returns a review of the service shop, whose table has no values.
func reviewOf(designs ...Design) *Review {
	r := &Review{Designs: designs, Table: report.NewDesigns(nil)}
	for _, d := range designs {
		r.Table.AddRow("shop", d.Answer, report.Scenario{System: d.Story.System, Result: model.Result{Target: d.Story.System.Targets[0]}})
	}
	return r
}

const (
	metSLO     = "pass shop.availability >= 99.9%"
	missedSLO  = "fail shop.availability >= 99.99%"
	metOutages = "pass shop.outages <= 20/y"
)

func TestConclusionOfReview(t *testing.T) {
	a, b := designOf(t, "a", metSLO), designOf(t, "b", metSLO)
	unchecked := func(d Design) Design {
		d.Answer.Diagnostics = report.Diagnostics{{Severity: model.Warning, Code: "E101"}}
		return d
	}
	const skipped = "In b, 1 requirement was not checked, because it has an error."
	for _, c := range []struct {
		first, second   Design
		verdict, reason string
	}{
		{a, b, "For shop, every design meets the SLO of 99.9 %.", ""},
		{a, designOf(t, "b", "fail shop.availability >= 99.9%"), "For shop, a meets the SLO of 99.9 %, while b misses it.", ""},
		{a, designOf(t, "b", missedSLO, metSLO), "For shop, a meets its own requirements, while b misses its own requirements.", ""},
		{a, designOf(t, "b"), "For shop, a meets the SLO of 99.9 %.", "No SLO is set in b."},
		{designOf(t, "a"), designOf(t, "b"), "No SLO is set for shop.", "There is no target to compare the designs with."},
		{designOf(t, "a", metOutages), designOf(t, "b", metOutages), "For shop, every design meets “shop.outages <= 20/y”.", ""},
		{a, unchecked(designOf(t, "b", metSLO)), "For shop, a meets its own requirements, while b may miss its own requirements.", skipped},
		{a, unchecked(designOf(t, "b", missedSLO)), "For shop, a meets its own requirements, while b misses its own requirements.", skipped},
	} {
		got := reviewOf(c.first, c.second).conclusion()
		if got.Verdict != keepPercent(c.verdict) || got.Reason != c.reason {
			t.Errorf("got %+v, want %q and %q", got, c.verdict, c.reason)
		}
	}
}

func TestStatusOfDesign(t *testing.T) {
	d := designOf(t, "a", metSLO, missedSLO)
	for i, want := range []model.Status{judge.AtRisk, model.Fail} {
		d.Story.Verdicts[i].Cases = new(0.5)
		if got := d.statusOf(&report.NewRequirements(d.Story.Verdicts, d.Story.System)[i]); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

// TestPlansInReview checks the opening sentence and the cells on the second design, for each kind of plan.
func TestPlansInReview(t *testing.T) {
	const goal = "the target of 99.99 %"
	second := func(name string) judge.PlannedChange {
		return judge.PlannedChange{Step: model.Step{Improvement: model.Improvement{Subject: model.Event{Name: name}, Parts: 1, Change: model.OneMore}}}
	}
	one := []judge.PlannedChange{second("db")}
	four := []judge.PlannedChange{second("db"), second("mq"), second("lb"), second("dns")}
	lower := second("db")
	lower.Move = &model.Move{LowersRate: true}
	halved := second("db")
	halved.Change = model.HalfRate
	planned := func(file string, today model.Status, whole judge.WholePlan) Design {
		d := designOf(t, file)
		d.Target = designOf(t, file, string(today)+" shop.availability >= 99.99%").Required.Reports[0].Requirements
		d.Improved = &plans.Improved{Report: *d.Answer, Whole: &whole}
		return d
	}
	met := planned("a", model.Pass, judge.WholePlan{Status: model.Pass})
	can := planned("a", model.Fail, judge.WholePlan{Status: model.Pass, Changes: one})
	for _, c := range []struct {
		first         Design
		today         model.Status
		whole         judge.WholePlan
		verdict, plan string
		after         model.Status
	}{
		{met, model.Pass, judge.WholePlan{Status: model.Pass}, "every design meets " + goal + " today", "none", ""},
		{met, model.Fail, judge.WholePlan{Status: model.Pass, Changes: four},
			"a meets " + goal + " today, while b can meet it with its plan",
			"add a second db" + assumingInstantFailover + "; add a second mq" + assumingInstantFailover + "; 2 more changes", model.Pass},
		{can, model.Fail, judge.WholePlan{Status: model.Pass, Changes: one},
			"no design meets " + goal + " today, but every design can meet it with its plan", "add a second db", model.Pass},
		{can, model.Undecided, judge.WholePlan{Status: model.Undecided, Changes: one},
			"no design is known to meet " + goal + " today, but a can meet it with its plan, while b may miss it", "add", model.Undecided},
		{met, model.Fail, judge.WholePlan{Status: model.Fail, Changes: []judge.PlannedChange{lower}},
			"a meets " + goal + " today, while b misses it", "needs lower failure rates: ", model.Fail},
		{met, model.Fail, judge.WholePlan{Status: model.Pass, Changes: []judge.PlannedChange{halved}},
			"a meets " + goal + " today, while b misses it", "needs lower failure rates: halve", model.Fail},
		{met, model.Fail, judge.WholePlan{Status: model.Fail, Changes: one},
			"a meets " + goal + " today, while b misses it", "not enough: add a second db", model.Fail},
		{met, model.Fail, judge.WholePlan{Status: model.Pass, Changes: one, IsUnconfirmed: true},
			"a meets " + goal + " today, while b misses it", "add a second db", model.Undecided},
		{met, model.Fail, judge.WholePlan{Status: model.Fail}, "a meets " + goal + " today, while b misses it", "no plan was found", ""},
		{met, model.Undecided, judge.WholePlan{Status: model.Undecided}, "a meets " + goal + " today, while b may miss it", "none; the target may", ""},
	} {
		d := planned("b", c.today, c.whole)
		if got := reviewOf(c.first, d).conclusion().Verdict; got != keepPercent("For shop, "+c.verdict+".") {
			t.Errorf("got %q, want %q", got, c.verdict)
		}
		if !strings.HasPrefix(d.planText(), c.plan) || d.statusWithPlan() != c.after {
			t.Errorf("%s: got %q and %q, want %q and %q", c.verdict, d.planText(), d.statusWithPlan(), c.plan, c.after)
		}
	}
}
