package checks

import (
	"runtime"
	"strings"
	"testing"

	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/output/report"
	"nines/cmd/internal/output/report/reporttest"
	"nines/model"
)

// judged returns two checks: one of a valid model with every kind of verdict, and one of a model with an error. Both
// have a warning, and names that need escaping in every format. strict sets Check.Strict.
func judged(strict bool) []Check {
	sys := reporttest.Shop()
	in := report.NewInput("shop.nines", "two "+reporttest.Hostile, map[string]string{"pods": "2"}, sys)
	doubt := reporttest.Warning("W103")
	good := Check{Report: report.New("check", in, sys), Strict: strict}
	good.Diagnostics = []model.Diagnostic{doubt}
	good.SetSimulation(&report.Simulation{Seed: 1, Runs: 500, Events: 9999, Confidence: 0.99})
	good.SetVerdicts(reporttest.Verdicts())
	bad := Check{Report: report.New("check", report.Input{File: "-"}, &model.System{}), Wrong: true, Strict: strict}
	bad.SetVerdicts(nil)
	bad.Diagnostics = []model.Diagnostic{
		{
			Code:    "E021",
			Summary: "unknown name `bd`",
			Pos:     model.Pos{File: "-", Line: 4, Column: 3, EndLine: 4, EndColumn: 5},
			Help:    "did you mean `db`?",
		},
		doubt,
	}
	return []Check{good, bad}
}

// TestCheckGolden compares the result of a check in every format with a file in testdata.
func TestCheckGolden(t *testing.T) {
	rules := []Rule{
		{"E021", "an unknown name", "Names must be *declared*."},
		{"W103", "redundancy within one domain", "All members go down."},
		{"W199", "not seen", ""},
	}
	c := New(judged(false), rules)
	for file, got := range map[string]string{
		"check.txt":         c.Text(layout.NewStyle(layout.DefaultWidth, false)),
		"check.json":        report.ToJSON(c.JSONForm()),
		"check.xml":         c.JUnit(),
		"check.sarif":       c.SARIF(),
		"check.github":      c.GitHub(),
		"check.gitlab.json": c.GitLab(),
		"check.md":          c.Markdown(),
	} {
		t.Run(file, func(t *testing.T) {
			if runtime.GOOS == "windows" && strings.Contains(got, "Next: ") {
				t.Skip("the suggested command has the quotes of a Unix shell")
			}
			reporttest.Golden(t, "testdata/"+file, got)
		})
	}
	if !c.Wrong() || !c.Unmet() || !c.Undecided() || c.partial() {
		t.Error("the errors, the missed requirements or the undecided ones are not reported")
	}
}

// TestCheckWidth checks that the text of check fits the terminal, without trailing spaces or escape sequences.
func TestCheckWidth(t *testing.T) {
	for _, columns := range []int{80, 100} {
		c := New(judged(true), nil)
		reporttest.Fits(t, c.Text(layout.NewStyle(columns, false)), columns, c.Reports[0].PlanCommand(""))
	}
}
