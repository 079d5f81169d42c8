package diffs

import (
	"math/big"
	"runtime"
	"strings"
	"testing"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/output/report"
	"nines/cmd/internal/output/report/checks"
	"nines/cmd/internal/output/report/reporttest"
	"nines/model"
)

// version returns the check of one version of a model, with the given verdicts.
func version(verdicts []model.Verdict) *checks.Check {
	sys := reporttest.Shop()
	in := report.NewInput("shop.nines", "two "+reporttest.Hostile, map[string]string{"pods": "2"}, sys)
	c := &checks.Check{Report: report.New("check", in, sys)}
	c.Diagnostics = []model.Diagnostic{reporttest.Warning("W103")}
	c.SetSimulation(&report.Simulation{Seed: 1, Runs: 500, Events: 9999, Confidence: 0.99})
	c.SetVerdicts(verdicts)
	return c
}

// compared returns a diff with every kind of change.
func compared() *Diff {
	was, is := reporttest.Verdicts(), reporttest.Verdicts()
	was[2].Status = model.Pass
	is[1].Status = model.Fail
	before, after := version(was[1:]), version(is[:5])
	before.SetResults([]model.Result{
		reporttest.Result("web", 1e-4, 1e6),
		reporttest.Result("gone|", 1e-3, 1e5),
		reporttest.Result("same", 1e-5, 1e7),
		reporttest.Result("slight", 1.23e-3, 1e5),
	})
	after.SetResults([]model.Result{
		reporttest.Result("web", 3e-4, 5e5),
		reporttest.Result("new", 1e-3, 1e5),
		reporttest.Result("same", 1e-5, 1e7),
		reporttest.Result("slight", 1.2300001e-3, 1e5),
	})
	cut := func(p float64, names ...string) model.Cut {
		c := model.Cut{Probability: p, Failing: 1}
		for _, name := range names {
			c.Events = append(c.Events, model.Event{Name: name, Cause: "component"})
		}
		return c
	}
	explanation := func(cuts ...model.Cut) []model.Explanation {
		return []model.Explanation{
			{Result: reporttest.Result("web", 1e-4, 1e6), Cuts: model.Cuts{Count: big.NewInt(int64(len(cuts))), Listed: cuts}},
		}
	}
	c := &judge.Changes{Before: &judge.Version{System: before.System}, After: &judge.Version{System: after.System}, Edited: true}
	c.Before.Explanations = explanation(cut(1e-4, "lb"), cut(1e-8, "a", "b"))
	c.After.Explanations = explanation(cut(1e-4, "lb"), cut(1e-5, "a\x1b[31m"), cut(1e-9, "b", "c"))
	c.Cuts = judge.CompareCuts(c.Before, c.After)
	// The old version lacks the first requirement, and the new one has only the first five.
	c.Requirements = []judge.RequirementChange{{Before: model.None, After: 0}}
	for i := range before.Requirements {
		match := judge.RequirementChange{Before: i, After: i + 1}
		if match.After >= len(after.Requirements) {
			match.After = model.None
		}
		c.Requirements = append(c.Requirements, match)
	}
	d := New(before, after, []Change{
		{"service", "web", "changed", []string{"-   needs db", "+   needs db, ```" + strings.Repeat(" and more", 20)}},
		{"param", "pods", "added", []string{"+ param pods = 2"}}, {"require", "", "removed", []string{"- require a\x1b[31m"}},
	}, c)
	d.Failed = []string{"availability drops (web)"}
	return d
}

// TestDiffGolden compares a diff in every format with a file in testdata.
func TestDiffGolden(t *testing.T) {
	for file, got := range map[string]string{
		"diff.txt":  compared().Text(layout.NewStyle(layout.DefaultWidth, false)),
		"diff.json": report.ToJSON(compared()),
		"diff.md":   compared().Markdown(),
	} {
		t.Run(file, func(t *testing.T) {
			if runtime.GOOS == "windows" && strings.Contains(got, "Next: ") {
				t.Skip("the suggested command has the quotes of a Unix shell")
			}
			reporttest.Golden(t, "testdata/"+file, got)
		})
	}
}

// TestDiffWidth checks that the text of diff fits the terminal, without trailing spaces or escape sequences.
func TestDiffWidth(t *testing.T) {
	for _, columns := range []int{80, 100} {
		reporttest.Fits(t, compared().Text(layout.NewStyle(columns, false)), columns, compared().nextStep().Command)
	}
}
