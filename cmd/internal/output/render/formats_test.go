package render

import (
	"math"
	"strings"
	"testing"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/output/report"
	"nines/cmd/internal/output/report/checks"
	"nines/cmd/internal/output/report/diffs"
	"nines/cmd/internal/output/report/events"
	"nines/cmd/internal/output/report/explained"
	"nines/cmd/internal/output/report/listings"
	"nines/cmd/internal/output/report/plans"
	"nines/cmd/internal/output/report/reporttest"
	"nines/cmd/internal/output/report/sweeps"
	"nines/model"
)

// TestFormatsOfOutputs checks that no output gains a format through the methods of a type that it embeds.
func TestFormatsOfOutputs(t *testing.T) {
	for output, want := range map[report.Output]string{
		&report.Report{}:        "text json csv markdown",
		&checks.Checks{}:        "text json junit sarif github gitlab markdown",
		&diffs.Diff{}:           "text json markdown",
		&events.Story{}:         "text json csv markdown",
		&events.Replay{}:        "text json markdown",
		&explained.Explained{}:  "text json markdown",
		&listings.Equivalents{}: "text json",
		&listings.Figures{}:     "text json csv",
		&plans.Improved{}:       "text json markdown",
		&sweeps.Sweep{}:         "text json csv markdown",
	} {
		if got := strings.Join(Formats(output), " "); got != want {
			t.Errorf("%T has the formats %q, want %q", output, got, want)
		}
	}
}

// TestRenderChoosesWriter checks that each format calls the output's own method, and not a more general one.
func TestRenderChoosesWriter(t *testing.T) {
	r := report.New("eval", report.Input{File: "shop.nines"}, reporttest.Shop())
	result := reporttest.Result("shop", 1e-3, 1e6)
	r.SetResults([]model.Result{result})
	check := checks.Check{Report: r}
	check.SetVerdicts(reporttest.Verdicts())
	c := checks.New([]checks.Check{check}, nil)
	d := diffs.New(&check, &check, nil, &judge.Changes{Before: &judge.Version{}, After: &judge.Version{}})
	x := &explained.Explained{Report: r, Explanations: []model.Explanation{{Result: result, Down: 1e-3}}}
	style := layout.NewStyle(80, false)
	for output, wants := range map[report.Output]map[string]string{
		&r: {"text": r.Text(style), "json": report.ToJSON(r.JSONForm()), "csv": r.CSV()},
		c: {
			"text":     c.Text(style),
			"json":     report.ToJSON(c.JSONForm()),
			"junit":    c.JUnit(),
			"sarif":    c.SARIF(),
			"github":   c.GitHub(),
			"gitlab":   c.GitLab(),
			"markdown": c.Markdown(),
		},
		d: {"text": d.Text(style), "json": report.ToJSON(d), "markdown": d.Markdown()},
		x: {
			"text":     x.Document(79).Text(style),
			"json":     report.ToJSON(x.JSONForm()),
			"markdown": x.Document(math.MaxInt).Markdown(),
		},
	} {
		for format, want := range wants {
			if got := Render(output, format, style); got != want {
				t.Errorf("%T as %s:\n%s\nwant:\n%s", output, format, got, want)
			}
		}
	}
}
