package answer

import (
	"context"
	"fmt"
	"math"
	"slices"
	"testing"

	"nines/cmd/internal/judge"
	"nines/dsl"
	"nines/dsl/edit"
	"nines/model"
	"nines/model/modeltest"
	"nines/montecarlo"
)

// explain returns the explanations of Explain, or fails the test.
func explain(ctx context.Context, t *testing.T, e Engines, sys *model.System, q ExplainQuestion) *Explanations {
	t.Helper()
	found, err := e.Explain(ctx, sys, q, func(ctx context.Context, names []string) (*Answer, error) {
		return e.Evaluate(ctx, sys, Question{Targets: names, LongRun: true, Causes: true})
	})
	if err != nil {
		t.Fatal(err)
	}
	return found
}

// TestExplainSimulated explains a pair with one repairer, with so little work for the solver that Explain must
// simulate and add a note about it. Each member must begin half of the outages. The unavailability must be within 5 %
// of 2a² / (1 + 2a + 2a²), where a is the repair time divided by the time to failure.
func TestExplainSimulated(t *testing.T) {
	sys, list := dsl.Load("pair.nines", []byte(`component part { fails every 1000h repair 10h }
crew ops x 1 { repairs part }
system s = any of part x 2`), dsl.Options{})
	if sys == nil {
		t.Fatal(list)
	}
	found := explain(t.Context(), t, limitedTo(1, 0), sys, ExplainQuestion{Distributions: true})
	explained, notes := found.List, found.Notes
	if found.Simulation == nil || len(explained) != 1 || len(notes) != 1 || notes[0].Code != judge.SimulatedCode {
		t.Fatalf("%+v, %v", explained, notes)
	}
	const a = 10. / 1000
	if want := 2 * a * a / (1 + 2*a + 2*a*a); math.Abs(explained[0].Down-want) > 0.05*want {
		t.Errorf("down %g of the time, want %g", explained[0].Down, want)
	}
	for _, c := range explained[0].Spread.Causes {
		if c.Kind != "component" || c.Begins.Low > 0.5 || c.Begins.High < 0.5 {
			t.Errorf("%s %s begins %+v of the outages, want half", c.Kind, c.Name, c.Begins)
		}
	}
}

// TestSimulatedSaving checks the saving of a change that halves a repair time, and the loss of one that doubles it.
func TestSimulatedSaving(t *testing.T) {
	const text, before = "component c { fails every 98h repair 2h }\nsystem s = c", 0.02
	for t, hours := range modeltest.Rows(t, 1, []int{1, 4}) {
		rater := askForFixes(t, usual, text).Rater
		l := &FixList{rater: rater, Explanation: &model.Explanation{Down: before}, solverFailed: true}
		l.Target = rater.System.Targets[0]
		l.Values = []model.Value{model.Share(model.Unavailability, model.ProbOf(before))}
		repairTime := model.Pos{File: "x.nines", Line: 1, Column: 38, EndLine: 1, EndColumn: 40}
		fix := model.Improvement{Edits: []model.Edit{{At: repairTime, Text: fmt.Sprintf("%dh", hours)}}}
		want := (before - float64(hours)/float64(98+hours)) * model.Year
		if !l.rate(t.Context(), &fix) || math.Abs(fix.Saved/want-1) > 0.005 {
			t.Errorf("repair %dh: got a saving of %g s a year, want %g", hours, fix.Saved, want)
		}
	}
}

// busyCrew has two causes of downtime of similar size, and a third that is negligible.
const busyCrew = `component node { fails every 200h repair 10h }
component lb { fails every 500h repair 1h }
component dns { fails every 100y repair 1m }
crew ops x 1 { repairs node }
service s {
  runs 1 of node x 2
  needs lb, dns
}`

// askForFixes returns a question about the fixes of the model in text, which the given engines rate.
func askForFixes(t *testing.T, e Engines, text string) ExplainQuestion {
	source := edit.New("x.nines", []byte(text), dsl.Options{})
	return ExplainQuestion{Cuts: 5, Fixes: true, Rater: e.NewRater(load(t, text), source)}
}

// simulatedExplanation explains the only target of a question from a simulated result, although the solver could find
// an exact one.
func simulatedExplanation(t *testing.T, e Engines, q ExplainQuestion) model.Explanation {
	t.Helper()
	sys := q.Rater.System
	found, err := e.Explain(t.Context(), sys, q, func(ctx context.Context, names []string) (*Answer, error) {
		opts := usual.simulator(sys, Question{Targets: names})
		opts.Causes = names
		simulation, err := montecarlo.Simulate(ctx, sys, opts)
		if err != nil {
			return nil, err
		}
		return &Answer{Results: simulation.Results, Simulation: simulation, beyondSolver: names}, nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return found.List[0]
}

// TestSimulatedExplanationMatchesExact keeps the solver from explaining a model that it could solve. The simulated
// explanation must have the same single points of failure, and intervals around the exact causes and savings.
func TestSimulatedExplanationMatchesExact(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	q := askForFixes(t, usual, busyCrew)
	exact := explain(t.Context(), t, usual, q.Rater.System, q).List[0]
	simulated := simulatedExplanation(t, usual, askForFixes(t, usual, busyCrew))
	sameEvent := func(a, b model.Single) bool { return a.String() == b.String() }
	sameSingles := len(exact.Singles) == 2 && slices.EqualFunc(simulated.Singles, exact.Singles, sameEvent)
	if !sameSingles || simulated.Cuts.Count.Cmp(exact.Cuts.Count) != 0 {
		t.Errorf("got %+v and %v cut sets, want %+v and %v", simulated.Singles, simulated.Cuts.Count, exact.Singles, exact.Cuts.Count)
	}
	// Each interval is doubled, so that all of them hold together.
	contains := func(value, low, high, want float64) bool { return 2*low-value <= want && want <= 2*high-value }
	for _, want := range exact.Budget {
		i := slices.IndexFunc(simulated.Budget, func(c model.Cost) bool { return c.Name == want.Name })
		if i < 0 {
			t.Fatalf("the cause %s is missing from %+v", want.Name, simulated.Budget)
		}
		if c := simulated.Budget[i]; !contains(c.Down, c.Low, c.High, want.Down) {
			t.Errorf("%s causes %g to %g s, want %g s", c.Name, c.Low, c.High, want.Down)
		}
	}
	helpful := 0
	for _, fix := range simulated.Improvements {
		changed := q.Rater.Load(fix.Edits)
		after, _ := evaluate(t, usual, changed, Question{}).Results[0].Find(model.Unavailability)
		if want := (exact.Down - after.Value) * model.Year; !contains(fix.Saved, fix.SavedLow, fix.SavedHigh, want) {
			t.Errorf("%s saves %g to %g s, want %g s", fix, fix.SavedLow, fix.SavedHigh, want)
		}
		if fix.SavedLow > 0 {
			helpful++
		}
	}
	if helpful < 3 {
		t.Errorf("got %d fixes that clearly help, want at least 3", helpful)
	}
}

// interruptingText is a source that cancels a context when it is asked for a second changed model.
type interruptingText struct {
	Text
	loads  int
	cancel func()
}

// LoadFix loads the edited model. The second call cancels the context first.
func (s *interruptingText) LoadFix(edits []model.Edit) (*model.System, []model.Diagnostic) {
	s.loads++
	if s.loads == 2 {
		s.cancel()
	}
	return s.Text.LoadFix(edits)
}

// TestInterruptKeepsFixes cancels the context while completeFixes rates the second fix. The explanation must keep the
// first fix and its causes of downtime, and must report an untried share.
func TestInterruptKeepsFixes(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	q := askForFixes(t, usual, busyCrew)
	x := simulatedExplanation(t, usual.WhileTyping(), q) // leaves the fixes unrated
	q.Rater = usual.NewRater(q.Rater.System, &interruptingText{Text: q.Rater.Text, cancel: cancel})
	q.Rater.Engines.Workers = 1 // More would rate both fixes at once.
	completeFixes(ctx, &x, q)
	if rated := len(x.Improvements) + len(x.Softenings); rated != 1 || x.Untried == 0 || x.Budget == nil {
		t.Errorf("got %d fixes, an untried share of %g and the causes %v", rated, x.Untried, x.Budget)
	}
}

// TestSimulatedResultKeepsReasons checks that a result which comes from the simulator says why a measure is absent.
func TestSimulatedResultKeepsReasons(t *testing.T) {
	const text = "component a { availability 99% }\ncomponent b { fails every 10d repair 1h }\n" +
		"crew ops x 1 { repairs b }\nsystem s = series(a, any of b x 2)"
	r := evaluate(t, limitedTo(1, 100_000), load(t, text), Question{}).Results[0]
	if a := r.AbsenceOf(model.MTTF); !judge.IsSimulated(&r) || a == nil || a.Reason != model.SomeNoRepairTime {
		t.Errorf("got the absences %+v, want one for the MTTF, because a has no repair time", r.Absent)
	}
}

// TestShockRepairFix checks that a simulated model gets a fix for the repair time of a shock, with the saving that the
// formula gives. The shock takes the only component down for 2 hours after every 100 hours in which it is up.
func TestShockRepairFix(t *testing.T) {
	const text = "component db { fails every 1000y repair 1s }\nshock every 100h hits db each 100% repair 2h\nsystem s = db"
	x := simulatedExplanation(t, usual, askForFixes(t, usual, text))
	isForShock := func(fix model.Improvement) bool { return fix.String() == "halve the repair time after shocks to db" }
	i := slices.IndexFunc(x.Improvements, isForShock)
	want := (2.0/102 - 1.0/101) * model.Year
	if i < 0 || math.Abs(x.Improvements[i].Saved/want-1) > 0.02 {
		t.Errorf("got the fixes %v, want one for the shock that saves %g s", x.Improvements, want)
	}
}

func TestOnlySimulatedExplanationsGetNotesOnTheSimulation(t *testing.T) {
	notes := []model.Diagnostic{{Code: montecarlo.CautionCode}, {Code: judge.SimulatedCode}, {Code: "N239"}}
	for method, want := range map[model.Method]int{model.Exact: 0, model.Simulated: 2} {
		r := model.Result{Values: []model.Value{{Measure: model.Unavailability, Method: method}}}
		found := &Explanations{List: []model.Explanation{{Result: r}}}
		if found.updateNotes(nil, notes); len(found.Notes) != want {
			t.Errorf("%s: got %+v", method, found.Notes)
		}
	}
}
