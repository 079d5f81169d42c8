package analysis_test

import (
	"context"
	"errors"
	"io/fs"
	"math"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"nines/cmd/analysis"
	"nines/model"
)

const shop = "testdata/shop.nines"

// parse compiles a model with some options, or fails the test.
func parse(t *testing.T, text string, opts analysis.Options) *analysis.Model {
	t.Helper()
	m, err := analysis.Parse(t.Context(), "model.nines", []byte(text), opts)
	if err != nil {
		t.Fatal(err)
	}
	return m
}

// TestOpenErrors checks that each kind of bad input gives an *Error that names the problem.
func TestOpenErrors(t *testing.T) {
	for _, test := range []struct {
		file string
		opts analysis.Options
		want string
	}{
		{file: "testdata/shpo.nines", want: "Did you mean `testdata/shop.nines`?"},
		{file: "-", want: "Cannot read -"},
		{file: "testdata/client/main.go", want: "main.go:"},
		{file: shop, opts: analysis.Options{Services: []string{"shpo"}}, want: "Did you mean `shop`?"},
		{file: shop, opts: analysis.Options{Params: map[string]string{"pods": "3"}}, want: "pods"},
		{file: shop, opts: analysis.Options{Scenario: "sale"}, want: "sale"},
		{file: shop, opts: analysis.Options{Goal: 99.99}, want: "Options.Goal"},
		{file: shop, opts: analysis.Options{Sure: math.NaN()}, want: "Options.Sure"},
		{file: shop, opts: analysis.Options{Mission: -time.Hour}, want: "Options.Mission"},
	} {
		_, err := analysis.Open(t.Context(), test.file, test.opts)
		e, ok := errors.AsType[*analysis.Error](err)
		if !ok || !strings.Contains(e.Message+e.Hint, test.want) {
			t.Errorf("%s with %+v: got %#v, want an *Error with %q", test.file, test.opts, err, test.want)
		}
	}
	if _, err := analysis.Open(t.Context(), "missing.nines", analysis.Options{}); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("got %v, want fs.ErrNotExist", err)
	}
}

// TestInvalidRequirement checks that an invalid requirement fails Check, and stays a warning for everything else.
func TestInvalidRequirement(t *testing.T) {
	m := parse(t, "service s { fails every 1y repair 1h }\nrequire s.speed >= 99%", analysis.Options{})
	if _, err := m.Check(t.Context()); err == nil {
		t.Error("Check returns no error")
	}
	e, err := m.Evaluate(t.Context())
	if err != nil || len(e.Diagnostics) == 0 || e.Diagnostics[0].Severity != model.Warning {
		t.Errorf("Evaluate returns %+v, %v, want a warning", e, err)
	}
}

// TestEffortAndSeed checks a requirement that only a simulation can decide. Quick effort must leave it undecided
// without simulating. The default effort must find it met, with different numbers of events for the default seed 1 and
// for seed 2.
func TestEffortAndSeed(t *testing.T) {
	const text = "service s { fails every 20d repair 20m }\nrequire s.availability >= 99.6% in 30d with 90%"
	check := func(opts analysis.Options) *analysis.Check {
		c, err := parse(t, text, opts).Check(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		return c
	}
	if c := check(analysis.Options{Effort: analysis.Quick}); c.Status() != model.Undecided || c.Simulation != nil {
		t.Errorf("quick: got %s with the simulation %+v", c.Status(), c.Simulation)
	}
	first := check(analysis.Options{})
	second := check(analysis.Options{Seed: 2})
	if first.Status() != model.Pass || second.Status() != model.Pass {
		t.Fatalf("got %s and %s, want pass", first.Status(), second.Status())
	}
	if first.Simulation.Seed != 1 || first.Simulation.Events == second.Simulation.Events {
		t.Errorf("the seeds give %+v and %+v", first.Simulation, second.Simulation)
	}
}

// TestPeriod checks the reliability over Options.Period against its formula. The period must not affect a requirement
// on the reliability over the mission, which is missed.
func TestPeriod(t *testing.T) {
	const text = "mission 1y\nservice s { fails every 100d repair 1h }\nrequire s.reliability >= 90%"
	e, err := parse(t, text, analysis.Options{Period: 24 * time.Hour}).Evaluate(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if v, _ := e.Value("s", model.Reliability); math.Abs(v.Value-math.Exp(-0.01)) > 1e-9 {
		t.Errorf("got the reliability %g", v.Value)
	}
	if got := e.Verdicts[0].Status; got != model.Fail {
		t.Errorf("got the verdict %s, want fail", got)
	}
}

// TestRepeatedCalls checks that operations leave the model unchanged, also when they are called concurrently. The model
// has a note that each operation extends.
func TestRepeatedCalls(t *testing.T) {
	m := parse(t, `component host { fails every 60d repair 1h }
component san { fails every 1y repair 6h }
service t { runs host needs san }
service s { runs 1 of t x 2 }`, analysis.Options{})
	var evaluations [3]*analysis.Evaluation
	var calls sync.WaitGroup
	for i := range evaluations {
		calls.Go(func() { evaluations[i], _ = m.Evaluate(t.Context()) })
	}
	calls.Wait()
	if slices.Equal(evaluations[0].Diagnostics[:len(m.Diagnostics)], m.Diagnostics) {
		t.Errorf("no note was extended: %+v", m.Diagnostics)
	}
	for _, e := range evaluations[1:] {
		if !slices.Equal(e.Diagnostics, evaluations[0].Diagnostics) {
			t.Errorf("got %+v, then %+v", evaluations[0].Diagnostics, e.Diagnostics)
		}
	}
}

// TestProgressAndCancel cancels an evaluation from its progress callback, while it samples the params. Evaluate must
// return context.Canceled and no result.
func TestProgressAndCancel(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	opts := analysis.Options{Progress: func(p analysis.Progress) {
		if p.Total > 5 && p.Done > 2 {
			cancel()
		}
	}}
	m := parse(t, "param fix = 1h (30m to 4h)\nparam life = 90d (30d to 1y)\nservice s { fails every life repair fix }", opts)
	if e, err := m.Evaluate(ctx); e != nil || !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, %v, want only context.Canceled", e, err)
	}
}

// TestGoalIsDecimal checks that a service with exactly four nines needs no change to reach the goal 0.9999.
func TestGoalIsDecimal(t *testing.T) {
	m := parse(t, "component c { availability 99.99% }\nsystem s = c", analysis.Options{Goal: 0.9999})
	improvements, err := m.Improve(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if plan := improvements.Plans[0]; plan.Allowed != 1e-4 || !plan.Reached || len(plan.Steps) > 0 {
		t.Errorf("got %+v", plan)
	}
}

// TestSoften checks that a plan softens a dependency only if the options allow it, and in the way that they allow.
func TestSoften(t *testing.T) {
	const text = "component mail { fails every 10d repair 1h }\nservice shop { needs mail }"
	for _, test := range []struct {
		soften map[string]time.Duration
		want   []model.Change
	}{
		{soften: nil, want: nil},
		{soften: map[string]time.Duration{"mail": 0}, want: []model.Change{model.Optional}},
		{soften: map[string]time.Duration{"mail": 4 * time.Hour}, want: []model.Change{model.Tolerate}},
	} {
		opts := analysis.Options{Goal: 0.999, Keep: []string{"mail"}, Soften: test.soften}
		m, err := analysis.Parse(t.Context(), "shop.nines", []byte(text), opts)
		if err != nil {
			t.Fatal(err)
		}
		improvements, err := m.Improve(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		var got []model.Change
		for _, step := range improvements.Plans[0].Steps {
			got = append(got, step.Change)
		}
		if !slices.Equal(got, test.want) {
			t.Errorf("with %v: got the changes %v, want %v", test.soften, got, test.want)
		}
	}
}

// TestLimitError checks that a limit of the solver is reported as an *Error with a hint.
func TestLimitError(t *testing.T) {
	m, err := analysis.Open(t.Context(), "testdata/shop.nines", analysis.Options{Effort: analysis.Quick, MaxNodes: 1})
	if err != nil {
		t.Fatal(err)
	}
	_, err = m.Evaluate(t.Context())
	if explained, ok := errors.AsType[*analysis.Error](err); !ok || explained.Hint == "" {
		t.Errorf("got %#v, want an *Error with a hint", err)
	}
}

// TestSavingsInServiceHours explains a service that is open 50 of the 168 hours of a week. The downtime saved by
// halving the repair time must match a formula that counts only those hours.
func TestSavingsInServiceHours(t *testing.T) {
	const text = "component db { fails every 99h repair 1h }\nservice shop {\nneeds db\nhours mon-fri 08:00-18:00\n}"
	m, err := analysis.Parse(t.Context(), "shop.nines", []byte(text), analysis.Options{})
	if err != nil {
		t.Fatal(err)
	}
	explained, err := m.Explain(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	fixes := explained.Services[0].Improvements
	i := slices.IndexFunc(fixes, func(fix model.Improvement) bool { return fix.Change == model.HalfRepair })
	want := (1/100.0 - 0.5/99.5) * model.Year * 50 / 168
	if i < 0 || math.Abs(fixes[i].Saved/want-1) > 1e-6 {
		t.Errorf("got the fixes %+v, want half the repair time to save %g s", fixes, want)
	}
}

// TestVerdictHasRange checks that the value of a verdict has the likely range of the result, which is calculated later.
func TestVerdictHasRange(t *testing.T) {
	const text = "param mttr = 1h (30m to 2h)\nservice s { fails every 1y repair mttr }\nrequire s.availability >= 99%"
	e, err := parse(t, text, analysis.Options{}).Evaluate(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	up, _ := e.Results[0].Find(model.Availability)
	if got := e.Verdicts[0].Value.Range; got == nil || up.Range == nil || *got != *up.Range {
		t.Errorf("got the range %v, want %v", got, up.Range)
	}
}
