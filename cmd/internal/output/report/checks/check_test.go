package checks

import (
	"runtime"
	"strings"
	"testing"

	"nines/cmd/internal/judge"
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

// TestMetOnAverage checks that the row of an SLO which some windows miss keeps its value, and says how it is met.
func TestMetOnAverage(t *testing.T) {
	sys := reporttest.Shop()
	q := &model.Requirement{Text: "require shop.availability >= 99.9%", Measure: model.Availability, AtLeast: true, Bound: model.ProbOf(0.999)}
	c := Check{Report: report.New("check", report.Input{File: "shop.nines"}, sys)}
	c.SetResults([]model.Result{reporttest.Result("shop", 5e-4, model.Year)})
	c.SetVerdicts([]model.Verdict{{Requirement: q, Status: model.Pass, Value: new(model.Share(q.Measure, model.ProbOf(5e-4).Not()))}})
	value := c.Rows()[0].Answer[0]
	c.SetRisks([]judge.Risk{{
		Target:       sys.Targets[0],
		Allowed:      1e-3,
		Window:       judge.UsualWindow,
		Requirements: []string{q.Text},
		Values:       []model.Value{{Measure: model.WindowMiss, Method: model.Simulated, Value: 0.07, Low: 0.06, High: 0.08, Bounded: true}},
	}}, 1)
	if got := c.Rows()[0].Answer[0]; !strings.HasPrefix(value, "99.95") || got != value+", met on average" {
		t.Errorf("got %q, and %q without the windows", got, value)
	}
}

func TestHeaderAdmitsApproximateAdvice(t *testing.T) {
	for _, isApproximate := range []bool{false, true} {
		c := judged(false)[0]
		c.SetVerdicts(reporttest.Verdicts()[:1])
		c.Requirements[0].Approximate = isApproximate
		if words, _ := c.headerParts(); strings.Contains(words[len(words)-1], "unless marked") != isApproximate {
			t.Errorf("approximate: %v: got %q", isApproximate, words)
		}
	}
}
