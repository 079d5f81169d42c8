package webpage

import (
	"strings"
	"testing"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/output/report"
	"nines/cmd/internal/output/report/checks"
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
		{a, b, "Every design meets the SLO of 99.9 %.", ""},
		{a, designOf(t, "b", "fail shop.availability >= 99.9%"), "a meets the SLO of 99.9 %, while b misses it.", ""},
		{a, designOf(t, "b", missedSLO, metSLO), "a meets its own requirements, while b misses its own requirements.", ""},
		{a, designOf(t, "b"), "a meets the SLO of 99.9 %.", "No SLO is set in b."},
		{designOf(t, "a"), designOf(t, "b"), "No SLO is set for shop.", "There is no target to compare the designs with."},
		{designOf(t, "a", metOutages), designOf(t, "b", metOutages), "Every design meets “shop.outages <= 20/y”.", ""},
		{a, unchecked(designOf(t, "b", metSLO)), "a meets its own requirements, while b may miss its own requirements.", skipped},
		{a, unchecked(designOf(t, "b", missedSLO)), "a meets its own requirements, while b misses its own requirements.", skipped},
	} {
		got := (&Review{Designs: []Design{c.first, c.second}}).conclusion()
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
