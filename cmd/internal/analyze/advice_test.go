package analyze

import (
	"fmt"
	"math"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/input/compiled"
	"nines/cmd/internal/input/load"
	"nines/cmd/internal/judge"
	"nines/model"
	"nines/model/modeltest"
)

// analyzerOf returns an Analyzer with an empty cache for a model file, or for text if the file is load.Stdin.
func analyzerOf(t *testing.T, file, text string) *Analyzer {
	t.Helper()
	m, err := load.NewFiles(strings.NewReader(text)).Open(t.Context(), []string{file}, compiled.Variant{})
	if err != nil {
		t.Fatal(err)
	}
	return &Analyzer{Model: m, Options: Options{Limits: NewLimits(), Seed: DefaultSeed}}
}

// adviceOf explains the main service of a model.
func adviceOf(t *testing.T, a *Analyzer, allFixes bool) *model.Explanation {
	t.Helper()
	e, err := a.Causes(t.Context(), ExplainOptions{Targets: a.Headline()[:1], AllFixes: allFixes})
	if err != nil {
		t.Fatal(err)
	}
	return &e.Explanations[0]
}

// listedFixes returns the fixes that the usual advice lists, in its order.
func listedFixes(x *model.Explanation) []model.Improvement {
	helpful := slices.DeleteFunc(slices.Clone(x.Improvements), func(fix model.Improvement) bool {
		return !judge.Helps(x, fix)
	})
	var rows [][]model.Improvement
	for _, fix := range helpful {
		if last := len(rows) - 1; last >= 0 && judge.ShareRow(rows[last][0], fix) {
			rows[last] = append(rows[last], fix)
		} else {
			rows = append(rows, []model.Improvement{fix})
		}
	}
	return slices.Concat(judge.Listed(x, rows, judge.MaxFixes)...)
}

// adviceModels returns the files on which the advice is tested.
func adviceModels() []string {
	own, _ := filepath.Glob("testdata/*.nines")
	designs, _ := filepath.Glob("../../../testdata/designs/*.nines")
	if !modeltest.Deep() { // These two are the slowest.
		designs = slices.DeleteFunc(designs, func(file string) bool {
			return filepath.Base(file) == "saas.nines" || filepath.Base(file) == "grocery.nines"
		})
	}
	examples, _ := filepath.Glob("../../../examples/*.nines")
	return slices.Concat(own, designs, examples)
}

// TestAdvice checks three things on each model. Skipping the hopeless fixes changes neither the list nor the warnings.
// The number of cores changes nothing. The edits of each listed fix give the promised saving and warnings.
func TestAdvice(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	for _, file := range adviceModels() {
		t.Run(filepath.Base(file), func(t *testing.T) {
			a := analyzerOf(t, file, "")
			if a.Headline() == nil {
				t.Skip("the model has no service")
			}
			a.Workers = 1
			a.AllWarnings = true
			brief := adviceOf(t, a, false)
			parallel := analyzerOf(t, file, "")
			parallel.Workers = 3
			if one, many := describeFixes(brief), describeFixes(adviceOf(t, parallel, false)); one != many {
				t.Errorf("with one core:\n%swith three:\n%s", one, many)
			}

			full := adviceOf(t, a, true)
			wanted := listedFixes(full)
			for _, fix := range full.Improvements {
				if fix.Change.Adds() && judge.SavedShare(full, fix) <= -judge.LeastSaving {
					wanted = append(wanted, fix)
				}
			}
			for _, fix := range wanted {
				isSame := func(other model.Improvement) bool { return slices.Equal(other.Edits, fix.Edits) }
				if fix.Simulated == nil && !slices.ContainsFunc(brief.Improvements, isSame) {
					t.Errorf("%q saves %.3f of the downtime, but was skipped", fix, judge.SavedShare(full, fix))
				}
			}
			for _, fix := range listedFixes(brief) {
				checkPromise(t, a, brief, fix)
				checkWarnings(t, a, fix)
			}
		})
	}
}

// describeFixes returns the fixes of x with all digits of their effect.
func describeFixes(x *model.Explanation) string {
	var b strings.Builder
	for _, fix := range slices.Concat(x.Improvements, x.Softenings, x.Open) {
		fmt.Fprintln(&b, fix, fix.Unavailability)
	}
	return b.String()
}

// checkPromise applies a fix of x to the text of the model, and compares the evaluation of that text with the promise.
func checkPromise(t *testing.T, a *Analyzer, x *model.Explanation, fix model.Improvement) {
	t.Helper()
	if x.At > 0 || fix.Simulated != nil { // Other tests cover missions and the intervals of simulations.
		return
	}
	changed := a.Editable(t.Context()).Load(fix.Edits)
	if changed == nil {
		t.Fatalf("%q gives an invalid model", fix)
	}
	found, err := a.engines().Evaluate(t.Context(), changed, Question{Targets: []string{x.Target.Name}, LongRun: true})
	if err != nil {
		t.Fatal(err)
	}
	after, _ := found.Results[0].Find(model.Unavailability)
	tolerance := 1e-3 * x.Down // the savings are printed as shares with one decimal place
	if after.Bounded {
		tolerance += after.High - after.Low
	}
	if math.Abs(after.Value-fix.Unavailability) > tolerance || after.Value >= x.Down {
		t.Errorf("%q promises %g instead of %g, but gives %g", fix, fix.Unavailability, x.Down, after.Value)
	}
}
