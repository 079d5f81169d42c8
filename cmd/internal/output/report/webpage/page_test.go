package webpage

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/output/report"
	"nines/cmd/internal/output/report/checks"
	"nines/cmd/internal/output/report/explained"
	"nines/cmd/internal/output/report/plans"
	"nines/cmd/internal/output/report/reporttest"
	"nines/cmd/internal/summary"
	"nines/model"
)

// pageWith returns the HTML for a model that has text as its title, its source and a warning on its second line.
func pageWith(t *testing.T, text string) string {
	t.Helper()
	result := reporttest.Result("shop", 1e-3, 1e6)
	sys := &model.System{Title: text, Targets: []model.Target{result.Target}}
	r := report.New("eval", report.NewInput("shop.nines", "", nil, sys), sys)
	r.SetResults([]model.Result{result})
	r.Diagnostics = report.Diagnostics{{Severity: model.Warning, Summary: text, Pos: model.Pos{File: r.File, Line: 2}}}
	p := &Page{
		Answer:    &r,
		Required:  checks.New([]checks.Check{{Report: r}}, nil),
		Explained: &explained.Explained{Report: r, Explanations: []model.Explanation{{Result: result, Down: 1e-3}}},
		Source:    []byte("\n" + text + "\n"),
	}
	var b strings.Builder
	if err := p.HTML(&b); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestModelTextIsEscaped(t *testing.T) {
	page := pageWith(t, "<shop> & co")
	reporttest.Contains(t, page, "<title>&lt;shop&gt; &amp; co")
	if strings.Contains(page, "<shop>") {
		t.Errorf("text from the model became markup:\n%s", page)
	}
}

func TestLinksHaveTargets(t *testing.T) {
	page := pageWith(t, "Shop")
	links := regexp.MustCompile(`href="#([^"]+)"`).FindAllStringSubmatch(page, -1)
	if len(links) == 0 {
		t.Fatal("the page has no links")
	}
	for _, link := range links {
		if n := strings.Count(page, ` id="`+link[1]+`"`); n != 1 {
			t.Errorf("%s has %d targets", link[0], n)
		}
	}
}

func TestAppendixAgreesWithSummary(t *testing.T) {
	if !needsSteadyState(model.Availability) || needsSteadyState(model.Reliability) || needsSteadyState(model.MTTF) {
		t.Error("a service that ends up down must keep its reliability and MTTF, but not its availability")
	}
	failover := model.Single{Event: model.Event{Name: "power", Cause: "takeover", Probability: 0.02}}
	if otherSingleFailures(&model.Explanation{Singles: []model.Single{failover}}) == nil {
		t.Error("a failover among the single failures is not explained")
	}
}

func TestStoppedPlanKeepsItsSteps(t *testing.T) {
	sys := &model.System{Targets: []model.Target{{Name: "shop"}}}
	step := model.Step{Improvement: model.Improvement{Change: model.OneMore, Subject: model.Event{Name: "db"}}}
	improved := &plans.Improved{
		Report: report.New("improve", report.NewInput("shop.nines", "", nil, sys), sys),
		Whole:  &judge.WholePlan{System: sys, Changes: []judge.PlannedChange{{Step: step}}, IsStopped: true, MeetsGoals: true},
	}
	v := &pageData{Page: &Page{Improved: improved}}
	reporttest.Contains(t, v.wholeSteps(), "add one more db", "The search was stopped early")
}

func TestBarsAreRelativeToTheLargestCause(t *testing.T) {
	var lines []summary.CauseLine
	var triggers []model.Cause
	for _, share := range []float64{0.5, 0.3, 0.2} {
		lines = append(lines, summary.CauseLine{Share: share})
		triggers = append(triggers, model.Cause{Name: "db", Begins: model.Estimate{Value: share}})
	}
	sys := &model.System{Targets: []model.Target{{Name: "shop"}}}
	r := report.New("eval", report.NewInput("shop.nines", "", nil, sys), sys)
	v := &pageData{Page: &Page{Answer: &r}}
	for _, panel := range []*htmlTable{
		causesPanel("Causes", "Share", lines, func(c summary.CauseLine) string { return c.Percent }),
		v.triggersPanel(triggers),
	} {
		var got []float64
		for _, row := range panel.Rows {
			got = append(got, row[1].Bar)
		}
		if want := []float64{100, 60, 40}; !slices.Equal(got, want) {
			t.Errorf("%s: the bars are %v %% long, want %v", panel.Head[0].Text, got, want)
		}
	}
}
