package webpage

import (
	"fmt"
	"strings"
	"testing"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/output/report"
	"nines/cmd/internal/output/report/checks"
	"nines/cmd/internal/output/report/plans"
	"nines/model"
)

// TestUncheckedRequirement checks that a page does not look like a pass while a requirement has an error.
func TestUncheckedRequirement(t *testing.T) {
	for name, c := range map[string]struct {
		status   model.Status // of the only checked requirement, if there is one
		compares bool
		skipped  int
		class    model.Status
		says     string
		corrects bool // the next step is to correct the model
	}{
		"met":                 {status: model.Pass, class: model.Pass},
		"met, one unchecked":  {status: model.Pass, skipped: 1, class: model.Undecided, says: "1 requirement was not", corrects: true},
		"missed":              {status: model.Fail, skipped: 1, class: model.Fail, says: "1 requirement was not"},
		"none checked":        {skipped: 2, says: "2 requirements were not", corrects: true},
		"met in a comparison": {status: model.Pass, compares: true, skipped: 1, says: "1 requirement was not", corrects: true},
	} {
		r := report.Report{}
		for i := range c.skipped {
			r.Diagnostics = append(r.Diagnostics, model.Diagnostic{Severity: model.Warning, Code: "E101", Pos: model.Pos{Line: i + 1}})
		}
		check := checks.Check{Report: r}
		p := &Page{Answer: &r}
		p.Story.System = &model.System{Targets: []model.Target{{Name: "shop"}}}
		p.Story.Compares = c.compares
		if c.status != "" {
			q := &model.Requirement{Text: "shop.outages <= 1/y", Measure: model.Outages}
			p.Story.Verdicts = []model.Verdict{{Requirement: q, Status: c.status}}
			check.Requirements = report.NewRequirements(p.Story.Verdicts, p.Story.System)
		}
		p.Required = &checks.Checks{Reports: []checks.Check{check}}
		got := (&pageData{Page: p}).conclusion(&firstScreen{})
		if got == nil || got.Class != string(c.class) || (got.Action == uncheckedAction) != c.corrects ||
			!strings.Contains(got.Verdict+got.Others, c.says) {
			t.Errorf("%s: got %+v, want %+v", name, got, c)
		}
	}
}

func TestConclusionNamesRequirement(t *testing.T) {
	const margin = "No change is needed. For more margin:"
	for _, c := range []struct {
		requirement    string
		hasFix         bool
		verdict, label string
	}{
		{metSLO, true, "SLO of 99.9 % met.", margin},
		{metSLO, false, "SLO of 99.9 % met.", "Next step:"},
		{"pass mail.availability >= 99.9%", true, "Requirement “mail.availability >= 99.9%” met.", margin},
		{metOutages, true, "Requirement “shop.outages <= 20/y” met.", "Next step:"},
	} {
		v := &pageData{Page: designOf(t, "a", c.requirement).Page}
		if c.hasFix {
			v.Fixes.List = []model.Improvement{{Subject: model.Event{Name: "db"}, Change: model.HalfRepair}}
		}
		if got := v.conclusion(&firstScreen{}); got.Verdict != c.verdict || got.ActionLabel != c.label {
			t.Errorf("%+v: got %+v", c, got)
		}
	}
}

func TestConclusionOnTarget(t *testing.T) {
	wish := judge.PlannedChange{Step: model.Step{Improvement: model.Improvement{Subject: model.Event{Name: "db"}, Change: model.HalfRepair}}}
	answer := designOf(t, "a").Answer
	whole := &judge.WholePlan{System: answer.System, Status: model.Pass, Changes: []judge.PlannedChange{wish}}
	planned := &plans.Improved{Report: *answer, Whole: whole}
	for _, c := range []struct {
		target         string
		improved       *plans.Improved
		verdict, label string
	}{
		{metSLO, planned, "Target of 99.9 % met.", ""},
		{missedSLO, planned, "Target of 99.99 % missed.", "To meet it:"},
		{missedSLO, &plans.Improved{}, "Target of 99.99 % missed.", "Next step:"},
		{"fail mail.availability >= 99.99%", nil, "Target of 99.99 % for mail missed.", "There is no plan."},
	} {
		v := &pageData{Page: designOf(t, "a").Page}
		v.Target, v.Improved = designOf(t, "a", c.target).Required.Reports[0].Requirements, c.improved
		got := v.conclusion(&firstScreen{})
		namesWish := strings.HasSuffix(got.Action, "db, if you find a way.")
		if got.Verdict != c.verdict || got.ActionLabel != c.label || namesWish != (c.label == "To meet it:") {
			t.Errorf("%+v: got %+v", c, got)
		}
	}
}

func TestUnlistedWish(t *testing.T) {
	change := func(kind model.Change) judge.PlannedChange {
		return judge.PlannedChange{Step: model.Step{Improvement: model.Improvement{Subject: model.Event{Name: "db"}, Change: kind}}}
	}
	answer := designOf(t, "a").Answer
	replica, wish := change(model.OneMore), change(model.HalfRepair)
	for want, changes := range map[string][]judge.PlannedChange{
		"; 2 more changes in the plan below":                    {wish, replica, replica},
		"; 2 more changes in the plan below, if you find a way": {replica, replica, wish},
	} {
		p := &Page{Improved: &plans.Improved{Report: *answer, Whole: &judge.WholePlan{System: answer.System, Changes: changes}}}
		if got := p.firstActions(1); !strings.HasSuffix(got, want) {
			t.Errorf("got %q, want the end %q", got, want)
		}
	}
}

func TestWhyUndecided(t *testing.T) {
	assumed := model.AssumedRepair.Note()
	for q, want := range map[*report.Requirement]string{
		{Status: model.Undecided, Note: assumed}: "It depends.",
		{Status: model.Undecided}:                "",
		{Status: model.Pass, Note: assumed}:      "",
	} {
		q.Reason = "it depends"
		if got := whyUndecided(q); got != want {
			t.Errorf("%s with %q: got %q", q.Status, q.Note, got)
		}
	}
}

func TestProviderFixes(t *testing.T) {
	fix := func(name string, change model.Change, saved float64) model.Improvement {
		return model.Improvement{Subject: model.Event{Name: name}, Change: change, Saved: saved}
	}
	unmeasured := fix("unmeasured", model.Fallback, 3000)
	unmeasured.Subject.StandIn.Most = 2
	x := model.Explanation{Down: 3600 / model.Year, Improvements: []model.Improvement{
		unmeasured, fix("replica", model.OneMore, 2000), fix("provider", model.Fallback, 1000), fix("tiny", model.Fallback, 10),
	}}
	if got := providerFixes(&x); len(got) != 1 || got[0].Subject.Name != "provider" {
		t.Errorf("got %+v", got)
	}
}

func TestPlanReplacesFixes(t *testing.T) {
	for _, hasPlan := range []bool{false, true} {
		v := &pageData{Page: designOf(t, "a", missedSLO).Page}
		v.Story.Verdicts[0].Remedy = &model.Improvement{Subject: model.Event{Name: "db"}, Parts: 1, Change: model.OneMore, Unavailability: 1e-6}
		v.Story.Verdicts[0].Enough = true
		v.Required.Reports[0].SetVerdicts(v.Story.Verdicts)
		if hasPlan {
			v.Improved = &plans.Improved{Whole: &judge.WholePlan{Changes: []judge.PlannedChange{{}}}}
		}
		if got := fmt.Sprint(v.requirements()[0].Requirements); strings.Contains(got, "a second db") == hasPlan {
			t.Errorf("with a plan: %v: got %s", hasPlan, got)
		}
	}
}
