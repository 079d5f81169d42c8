package answer

import (
	"math"
	"slices"
	"testing"

	"nines/cmd/internal/judge"
	"nines/dsl"
	"nines/dsl/edit"
	"nines/model"
)

// TestSolvedSavingNeedsNarrowBounds starts from an MTTF that is too short by as much as its bounds allow. A saving from
// the solver has no interval, so it must be off by less than the least saving that is listed.
func TestSolvedSavingNeedsNarrowBounds(t *testing.T) {
	const source = `param life = 100h
		component db { fails every life repair 1h }
		service shop { needs db }
		scenario "twice the life" { life = 200h }`
	const (
		mttf  = 100 * 3600.0
		lost  = model.Year / mttf // outages per year
		saved = lost / 2
	)
	text := edit.New("m.nines", []byte(source), dsl.Options{})
	sys := text.Load(nil)
	target := sys.Targets[slices.IndexFunc(sys.Targets, func(t model.Target) bool { return t.Name == "shop" })]
	for _, width := range []float64{1e-4, 0.015, 0.2} {
		low := (1 - width) * mttf
		before := model.Value{Measure: model.MTTF, Value: low, Method: model.Approximate, Bounded: true, Low: low, High: mttf}
		x := judge.NewFocused(model.Result{Target: target, Values: []model.Value{before}}, judge.Focus{Measure: model.MTTF})
		l, err := usual.NewRater(sys, text).Focused(x).Fixes(t.Context(), FixQuestion{Target: target.Name})
		if err != nil {
			t.Fatal(err)
		}
		fix := &text.Scenarios()[0]
		switch isSolved := l.rateExactly(t.Context(), fix); {
		case isSolved && !(math.Abs(fix.Saved-saved) < judge.LeastSaving*lost):
			t.Errorf("width %g: the fix saves %g outages a year, want %g", width, fix.Saved, saved)
		case !isSolved && width < 1e-3:
			t.Errorf("width %g: the fix is left to a simulation", width)
		}
	}
}
