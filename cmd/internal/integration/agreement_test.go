package integration_test

import (
	"encoding/json"
	"math"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"nines/cmd/analysis"
	"nines/cmd/internal/analyze"
	"nines/cmd/internal/editor/live"
	"nines/cmd/internal/input/compiled"
	"nines/cmd/internal/input/load"
	"nines/cmd/internal/output/present"
	"nines/cmd/internal/output/report"
	"nines/cmd/internal/output/report/checks"
	"nines/model"
	"nines/model/modeltest"
)

// A view is what one command says about a model, in the form of the JSON results.
type view struct {
	Results []struct {
		Name     string
		Measures map[model.Measure]viewedValue
		Budget   []viewedCause
	}
	Requirements []struct{ Status model.Status }
}

// A viewedValue is a value in a view. The bounds are nil if the value is exact, or if its error is unknown.
type viewedValue struct {
	Value     *float64
	Method    model.Method
	Low, High *float64
}

// A viewedCause is a cause of downtime in a view. The bounds are nil unless the cause is simulated.
type viewedCause struct {
	Name, Cause string
	Share       float64
	Downtime    *float64 // nil if Share refers to the end of a mission
	Low, High   *float64
}

// viewOf converts anything that has the JSON form of a report.
func viewOf(t *testing.T, r any) (v view) {
	t.Helper()
	text, isText := r.(string)
	if !isText {
		data, err := json.Marshal(r)
		if err != nil {
			t.Fatal(err)
		}
		text = string(data)
	}
	if err := json.Unmarshal([]byte(text), &v); err != nil {
		t.Fatalf("%v in %s", err, text)
	}
	return v
}

// viewOfResults returns the view of typed results and verdicts.
func viewOfResults(t *testing.T, sys *model.System, results []model.Result, verdicts []model.Verdict) view {
	t.Helper()
	r := checks.Check{Report: report.New("eval", report.NewInput("", "", nil, sys), sys)}
	r.SetResults(results)
	r.SetVerdicts(verdicts)
	return viewOf(t, r)
}

// plausible returns the range in which the true value lies according to v. It doubles a confidence interval, because
// the test compares hundreds of them. An approximation of unknown error rules nothing out.
func (v viewedValue) plausible() (low, high float64) {
	const rounding = 1e-6
	switch {
	case v.Value == nil || v.Method != model.Exact && (v.Low == nil || v.High == nil):
		return 0, math.Inf(1)
	case v.Method == model.Exact:
		return *v.Value * (1 - rounding), *v.Value * (1 + rounding)
	case v.Method == model.Simulated:
		return 2**v.Low - *v.Value, 2**v.High - *v.Value
	}
	return *v.Low * (1 - rounding), *v.High * (1 + rounding)
}

// isTopCause reports whether cause is the largest of causes, or cannot be told from the largest.
func isTopCause(cause viewedCause, causes []viewedCause) bool {
	top := causes[0]
	return slices.ContainsFunc(causes, func(c viewedCause) bool {
		isTied := c.Share >= top.Share*(1-1e-6) || c.High != nil && top.Low != nil && *c.High >= *top.Low
		return c.Name == cause.Name && c.Cause == cause.Cause && isTied
	})
}

// compareResults checks the values and the top cause of each result that both views have. It returns their number.
func compareResults(t *testing.T, command string, got, want view) (compared int) {
	t.Helper()
	for _, r := range got.Results {
		for _, other := range want.Results {
			if r.Name != other.Name {
				continue
			}
			compared++
			for _, m := range []model.Measure{model.Unavailability, model.Outages, model.MTTF} {
				low, high := r.Measures[m].plausible()
				if wantLow, wantHigh := other.Measures[m].plausible(); low > wantHigh || high < wantLow {
					t.Errorf("%s: the %s of %s is %g to %g, but eval has %g to %g", command, m, r.Name, low, high, wantLow, wantHigh)
				}
			}
			// If nothing is repaired, explain is about the end of the mission, and eval about the steady state.
			if r.Budget == nil || other.Budget == nil || r.Budget[0].Downtime == nil && other.Budget[0].Downtime != nil {
				continue
			}
			if !isTopCause(r.Budget[0], other.Budget) && !isTopCause(other.Budget[0], r.Budget) {
				t.Errorf("%s: the top cause of %s is %+v, but eval has %+v", command, r.Name, r.Budget[0], other.Budget[0])
			}
		}
	}
	return compared
}

// statuses returns the status of each requirement in v.
func (v view) statuses() (list []model.Status) {
	for _, q := range v.Requirements {
		list = append(list, q.Status)
	}
	return list
}

// pageStatuses returns the status of each requirement on the watch page.
func pageStatuses(page live.Answer) (list []model.Status) {
	for _, q := range page.Requirements {
		list = append(list, q.Status)
	}
	return list
}

// TestCommandsAgree runs models through eval, check, explain, report, graph, the watch page and the library. Their
// values must agree within the stated errors, and their verdicts and top causes must be the same. Only eval and the
// first answer of the watch page, which do not simulate requirements, may leave one undecided. With LONG=all, the test
// covers all examples and realistic designs.
func TestCommandsAgree(t *testing.T) {
	files := []string{
		repo + "/testdata/designs/improve-misses-replica.nines",
		repo + "/testdata/designs/small-dr.nines",
		repo + "/testdata/designs/startup.nines",
		repo + "/examples/webshop.nines",
		repo + "/examples/disaster-recovery.nines", // simulated
	}
	if modeltest.Deep() {
		designs, _ := filepath.Glob(repo + "/testdata/designs/*.nines")
		examples, _ := filepath.Glob(repo + "/examples/*.nines")
		files = slices.Concat(designs, examples)
	}
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			if file != files[0] {
				modeltest.SkipUnlessLong(t)
			}
			t.Parallel()
			testCommandsAgree(t, file)
		})
	}
}

// testCommandsAgree is TestCommandsAgree for one file.
func testCommandsAgree(t *testing.T, file string) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	command := func(name string) view {
		code, stdout, stderr := run(name, file, "--format", "json")
		if stdout == "" {
			t.Fatalf("%s exits with %d: %s", name, code, stderr)
		}
		return viewOf(t, stdout)
	}
	files := load.NewFiles(nil)
	m, err := files.Open(t.Context(), []string{file}, compiled.Variant{})
	must(err)
	newAnalyzer := func() *analyze.Analyzer {
		return &analyze.Analyzer{Model: m, Options: analyze.Options{Limits: analyze.NewLimits(), Seed: analyze.DefaultSeed}}
	}
	eval := command("eval")
	check := command("check")
	page, err := present.Page(t.Context(), newAnalyzer(), present.PageOptions{})
	must(err)

	// The analysis remembers the explanations that the graph has drawn.
	drawing := newAnalyzer()
	_, _, err = present.Graph(t.Context(), drawing, present.GraphOptions{View: present.DependsView})
	must(err)
	explanations, err := drawing.Overview(t.Context(), drawing.Headline())
	must(err)
	var drawn []model.Result
	for _, x := range explanations {
		drawn = append(drawn, x.Result)
	}

	library, err := analysis.Open(t.Context(), file, analysis.Options{})
	must(err)
	evaluation, err := library.Evaluate(t.Context())
	must(err)
	checked, err := library.Check(t.Context())
	must(err)
	fromLibrary := viewOfResults(t, m.System, evaluation.Results, checked.Verdicts)

	compareResults(t, "check", check, eval) // It has no results if the model has no requirement.
	for name, v := range map[string]view{
		"explain":              command("explain"),
		"report":               viewOf(t, page.Answer),
		"the causes in report": viewOf(t, page.Explained.Report),
		"graph":                viewOfResults(t, m.System, drawn, nil),
		"the library":          fromLibrary,
	} {
		if compareResults(t, name, v, eval) == 0 {
			t.Errorf("%s has no results", name)
		}
	}

	request := live.Request{File: file, Text: m.Text(), Open: files.OpenUsed}
	watched := live.Of(t.Context(), request)
	first := watched
	if watched.Summary.Pending {
		watched = live.Complete(t.Context(), request)
	}
	_, shown, _ := run("eval", file)
	shown = strings.Join(strings.Fields(shown), " ")
	if strings.Contains(shown, watched.Summary.Subject+": ") { // The summary of eval is about this service alone.
		texts := []string{watched.Summary.Answer}
		if causes := watched.Summary.Causes; len(causes) > 1 {
			texts = append(texts, causes[0].Downtime+" "+causes[0].Percent)
		}
		for _, text := range texts {
			if !strings.Contains(shown, strings.Join(strings.Fields(text), " ")) {
				t.Errorf("the watch page shows %q, but eval prints %s", text, shown)
			}
		}
	}

	want := check.statuses()
	for name, got := range map[string][]model.Status{
		"report":         viewOf(t, page.Required.Reports[0]).statuses(),
		"the library":    fromLibrary.statuses(),
		"the watch page": pageStatuses(watched),
	} {
		if !slices.Equal(got, want) {
			t.Errorf("%s has the verdicts %v, but check has %v", name, got, want)
		}
	}
	sameOrUndecided := func(got, want model.Status) bool { return got == want || got == model.Undecided }
	for name, got := range map[string][]model.Status{"eval": eval.statuses(), "the first answer": pageStatuses(first)} {
		if !slices.EqualFunc(got, want, sameOrUndecided) {
			t.Errorf("%s has the verdicts %v, but check has %v", name, got, want)
		}
	}
}
