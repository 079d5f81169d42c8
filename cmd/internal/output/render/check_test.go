package render

import (
	"bytes"
	"encoding/xml"
	"io"
	"math"
	"math/big"
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/output/report"
	"nines/cmd/internal/output/report/checks"
	"nines/cmd/internal/output/report/diffs"
	"nines/model"
)

// judged returns two checks: one of a valid model with every kind of verdict, and one of a model with an error. Both
// have a warning, and names that need escaping in every format. strict sets Check.Strict, and each of changes edits
// the verdicts of the first check.
func judged(strict bool, changes ...func([]model.Verdict) []model.Verdict) []checks.Check {
	evil := "a\x1b[31m<b>|`x`\n::error::]]>,%"
	sys := &model.System{
		Title: evil, Targets: []model.Target{{Name: "shop", Kind: "system"}},
		Nodes:  []model.Node{{Kind: model.Series}},
		Params: []model.Param{{Name: "pods", Value: 2}},
	}
	at := func(line int) model.Pos {
		return model.Pos{File: "dir of/" + evil + ".nines", Line: line, Column: 3, EndLine: line, EndColumn: 20}
	}
	exact := func(m model.Measure, x float64) *model.Value {
		return &model.Value{Measure: m, Value: x, Method: model.Exact}
	}
	without := func(u float64) *model.Value {
		v := model.Share(model.Availability, model.ProbOf(u).Not())
		return &v
	}
	seen := &model.Value{
		Measure:    model.MTTF,
		Value:      80 * 86400,
		Low:        75 * 86400,
		High:       85 * 86400,
		Bounded:    true,
		Method:     model.Simulated,
		Confidence: 0.998,
		Runs:       500,
	}
	met := complete(model.Value{
		Measure: model.Met,
		Value:   0.6,
		Low:     0.3,
		High:    0.9,
		Bounded: true,
		Method:  model.Approximate,
		Note:    "bounds",
	})
	copied := &model.Improvement{
		Subject:        model.Event{Name: evil, Cause: "component"},
		Parts:          1,
		Change:         model.OneMore,
		Where:          "zone[2]",
		Unavailability: 1e-6,
		Saved:          1e4,
	}
	verdicts := []model.Verdict{
		{
			Requirement: &model.Requirement{
				Text:    "require shop.availability >= 99.99%",
				Measure: model.Availability,
				AtLeast: true,
				Bound:   model.Prob{P: 0.9999, Q: 1e-4},
				Pos:     at(1),
			},
			Status: model.Fail,
			Value:  without(2e-4),
			Remedy: copied,
			Enough: true,
		},
		{
			Requirement: &model.Requirement{
				Text:    "require shop.availability >= 1e-18",
				Measure: model.Availability,
				AtLeast: true,
				Bound:   model.Prob{P: 1, Q: 1.0000001e-18},
				Pos:     at(2),
			},
			Status: model.Pass,
			Value:  without(1e-18),
		},
		{
			Requirement: &model.Requirement{
				Text:    "require shop.mttf >= 90d",
				Measure: model.MTTF,
				AtLeast: true,
				Bound:   model.Prob{P: 90 * 86400},
				Pos:     at(3),
			},
			Status: model.Fail,
			Value:  seen,
			Remedy: copied,
		},
		{
			Requirement: &model.Requirement{
				Text:    "require shop.mttf >= 1d",
				Measure: model.MTTF,
				AtLeast: true,
				Bound:   model.Prob{P: 86400},
				Pos:     at(4),
			},
			Status: model.Pass,
			Value:  exact(model.MTTF, math.Inf(1)),
		},
		{
			Requirement: &model.Requirement{
				Text:       "require shop.downtime <= 20m/mo with 95%",
				Measure:    model.Downtime,
				Bound:      model.Prob{P: 1200},
				Window:     model.Year / 12,
				Confidence: model.ProbOf(0.95),
				Pos:        at(5),
			},
			Status: model.Undecided,
			Reason: evil,
			Value:  &met,
		},
		{
			Requirement: &model.Requirement{
				Text:     "require shop survives any zone",
				Survives: &model.Survival{Count: 1},
				Pos:      at(6),
			},
			Status: model.Fail,
			Broken: [][]string{{"zone[1]", evil}, {"zone[2]"}},
			Ways:   big.NewInt(2),
		},
		{
			Requirement: &model.Requirement{
				Text:     "require shop survives any lb",
				Survives: &model.Survival{Count: 1},
				Pos:      at(7),
			},
			Status: model.Pass,
		},
		{
			Requirement: &model.Requirement{
				Text:    "require shop.outages <= 6/y",
				Measure: model.Outages,
				Bound:   model.Prob{P: 6},
				Pos:     at(8),
			},
			Status: model.Undecided,
			Reason: "it has no dynamics",
		},
	}
	doubt := model.Diagnostic{
		Severity: model.Warning,
		Code:     "W103",
		Summary:  "counted twice " + evil,
		Pos:      at(9),
		Help:     "say it once",
	}
	good := checks.Check{
		Report: report.New("check", report.NewInput("shop.nines", "two "+evil, map[string]string{"pods": "2"}, sys), sys),
		Strict: strict,
	}
	good.Diagnostics = []model.Diagnostic{doubt}
	good.SetSimulation(&report.Simulation{Seed: 1, Runs: 500, Events: 9999, Confidence: 0.99})
	for _, change := range changes {
		verdicts = change(verdicts)
	}
	good.SetVerdicts(verdicts)
	bad := checks.Check{Report: *newReport("check", "-", &model.System{}), Wrong: true, Strict: strict}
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
	return []checks.Check{good, bad}
}

// TestCheckGolden compares the result of a check in every format with a file in testdata.
func TestCheckGolden(t *testing.T) {
	rules := []checks.Rule{
		{"E021", "an unknown name", "Names must be *declared*."},
		{"W103", "redundancy within one domain", "All members go down."},
		{"W199", "not seen", ""},
	}
	for format, file := range map[string]string{
		"text":     "check.txt",
		"json":     "check.json",
		"junit":    "check.xml",
		"sarif":    "check.sarif",
		"github":   "check.github",
		"gitlab":   "check.gitlab.json",
		"markdown": "check.md",
	} {
		t.Run(format, func(t *testing.T) {
			golden(t, file, func(w io.Writer) error {
				return Write(w, checks.NewChecks(judged(false), rules), format, layout.NewStyle(layout.DefaultWidth, false))
			})
		})
	}
	if c := checks.NewChecks(judged(false), nil); !c.Wrong() || !c.Unmet() || !c.Undecided() || c.Partial() {
		t.Error("the errors, the missed requirements or the undecided ones are not reported")
	}
}

// TestJUnit writes checks as JUnit XML, with and without strict mode. The XML must follow the schema, and its totals
// of tests, failures and errors must match its test cases. In strict mode, the two warnings count as failed tests.
func TestJUnit(t *testing.T) {
	for _, strict := range []bool{false, true} {
		var b bytes.Buffer
		if err := Write(&b, checks.NewChecks(judged(strict), nil), "junit", layout.Style{}); err != nil {
			t.Fatal(err)
		}
		validateJUnit(t, b.Bytes())
		var suites checks.JunitSuites
		if err := xml.Unmarshal(b.Bytes(), &suites); err != nil {
			t.Fatal(err)
		}
		var tests, failures, errors int
		for _, s := range suites.Suites {
			if s.Tests != len(s.Cases) {
				t.Errorf("%s counts %d tests, has %d", s.Name, s.Tests, len(s.Cases))
			}
			for _, c := range s.Cases {
				tests++
				if c.Failure != nil {
					failures++
				}
				if c.Error != nil {
					errors++
				}
				if c.Name == "" || c.Class == "" || (c.Failure != nil && c.Failure.Message == "") {
					t.Errorf("%+v lacks something", c)
				}
			}
		}
		warnings := 0 // that count as failed tests
		if strict {
			warnings = 2
		}
		totalsMatch := suites.Tests == tests && suites.Failures == failures && suites.Errors == errors
		if !totalsMatch || tests != 9+warnings || failures != 3+warnings || errors != 3 {
			t.Errorf("strict %v: %d tests, %d failures, %d errors; it says %d, %d, %d",
				strict, tests, failures, errors, suites.Tests, suites.Failures, suites.Errors)
		}
	}
}

// validateJUnit checks the elements and attributes of text against version 10 of the Jenkins xUnit plugin's schema.
func validateJUnit(t *testing.T, text []byte) {
	t.Helper()
	// Each field is a list of names: the allowed children, the required attributes and the optional attributes.
	type element struct{ inside, must, may string }
	known := map[string]element{
		"":           {inside: "testsuites"},
		"testsuites": {"testsuite", "", "name time tests failures errors"},
		"testsuite": {"testsuite properties testcase system-out system-err", "name tests failures errors",
			"group time skipped timestamp hostname id package file log url"},
		"testcase":   {"skipped error failure system-out system-err", "name", "time classname group"},
		"failure":    {"", "", "type message"},
		"error":      {"", "", "type message"},
		"system-out": {}, "system-err": {},
	}
	stack := []string{""}
	d := xml.NewDecoder(bytes.NewReader(text))
	for {
		token, err := d.Token()
		if err == io.EOF {
			return
		} else if err != nil {
			t.Fatal(err)
		}
		switch e := token.(type) {
		case xml.EndElement:
			stack = stack[:len(stack)-1]
		case xml.StartElement:
			name, parent := e.Name.Local, stack[len(stack)-1]
			if !slices.Contains(strings.Fields(known[parent].inside), name) {
				t.Errorf("%s in %s", name, parent)
			}
			must := strings.Fields(known[name].must)
			for _, a := range e.Attr {
				i := slices.Index(must, a.Name.Local)
				if i >= 0 {
					must = slices.Delete(must, i, i+1)
				} else if !slices.Contains(strings.Fields(known[name].may), a.Name.Local) {
					t.Errorf("%s has %s", name, a.Name.Local)
				}
			}
			if len(must) > 0 {
				t.Errorf("%s lacks %v", name, must)
			}
			stack = append(stack, name)
		}
	}
}

// TestGitHub checks that text from a model cannot start a workflow command.
func TestGitHub(t *testing.T) {
	var b strings.Builder
	if err := Write(&b, checks.NewChecks(judged(false), nil), "github", layout.Style{}); err != nil {
		t.Fatal(err)
	}
	for _, line := range strings.Split(strings.TrimSpace(b.String()), "\n") {
		injected := strings.HasPrefix(line, "::error::") || (!strings.HasPrefix(line, "::") && strings.Contains(line, "::"))
		if injected || strings.Contains(line, "\r") {
			t.Errorf("%q", line)
		}
	}
}

// compared returns a diff with every kind of change.
func compared() *diffs.Diff {
	before := &judged(false, func(v []model.Verdict) []model.Verdict {
		v[2].Status = model.Pass
		return v[1:]
	})[0]
	after := &judged(false, func(v []model.Verdict) []model.Verdict {
		v[1].Status = model.Fail
		return v[:5]
	})[0]
	result := func(name string, u, mttf float64) model.Result {
		return model.Result{
			Target: model.Target{Name: name, Kind: "service"},
			Values: values(model.Exact, map[model.Measure]float64{
				model.Availability:   1 - u,
				model.Unavailability: u,
				model.Nines:          -math.Log10(u),
				model.Downtime:       u * model.Year,
				model.MTTF:           mttf,
			}),
		}
	}
	before.SetResults([]model.Result{
		result("web", 1e-4, 1e6),
		result("gone|", 1e-3, 1e5),
		result("same", 1e-5, 1e7),
		result("slight", 1e-3, 1e5),
	})
	after.SetResults([]model.Result{
		result("web", 3e-4, 5e5),
		result("new", 1e-3, 1e5),
		result("same", 1e-5, 1e7),
		result("slight", 1.0000001e-3, 1e5),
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
			{Result: result("web", 1e-4, 1e6), Cuts: model.Cuts{Count: big.NewInt(int64(len(cuts))), Listed: cuts}},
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
	d := diffs.NewDiff(before, after, []diffs.Change{
		{"service", "web", "changed", []string{"-   needs db", "+   needs db, ```" + strings.Repeat(" and more", 20)}},
		{"param", "pods", "added", []string{"+ param pods = 2"}}, {"require", "", "removed", []string{"- require a\x1b[31m"}},
	}, c)
	d.Failed = []string{"availability drops (web)"}
	return d
}

// TestDiffGolden compares a diff in every format with a file in testdata.
func TestDiffGolden(t *testing.T) {
	for format, file := range map[string]string{"text": "diff.txt", "json": "diff.json", "markdown": "diff.md"} {
		t.Run(format, func(t *testing.T) {
			golden(t, file, func(w io.Writer) error {
				return Write(w, compared(), format, layout.NewStyle(layout.DefaultWidth, false))
			})
		})
	}
}

// TestFingerprints checks that the fingerprint of a finding does not depend on the words of its message.
func TestFingerprints(t *testing.T) {
	before := checks.Fingerprints(checks.NewChecks(judged(false), nil).Findings())
	reworded := judged(false)
	for i := range reworded {
		for k := range reworded[i].Diagnostics {
			reworded[i].Diagnostics[k].Summary = "Other: words."
		}
		for k := range reworded[i].Requirements {
			reworded[i].Requirements[k].Measured = "other: words"
		}
	}
	if after := checks.Fingerprints(checks.NewChecks(reworded, nil).Findings()); !slices.Equal(before, after) {
		t.Errorf("the fingerprints changed from %v to %v", before, after)
	}
}

// TestCheckWidth checks that the text of check and diff fits the terminal, without trailing spaces or escape sequences.
func TestCheckWidth(t *testing.T) {
	for _, columns := range []int{80, 100} {
		for _, r := range []report.Output{checks.NewChecks(judged(true), nil), compared()} {
			var b strings.Builder
			if err := Write(&b, r, "text", layout.NewStyle(columns, false)); err != nil {
				t.Fatal(err)
			}
			for line := range strings.Lines(b.String()) {
				line = strings.TrimSuffix(line, "\n")
				n := len([]rune(line))
				if n > columns || strings.HasSuffix(line, " ") || strings.ContainsRune(line, '\x1b') {
					t.Errorf("at %d columns %d: %q", columns, n, line)
				}
			}
		}
	}
}
