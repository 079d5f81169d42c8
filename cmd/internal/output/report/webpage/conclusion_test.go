package webpage

import (
	"strings"
	"testing"

	"nines/cmd/internal/output/report"
	"nines/cmd/internal/output/report/checks"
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
