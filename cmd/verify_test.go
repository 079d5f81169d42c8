package cmd

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/report"
	"nines/dsl"
	"nines/model"
	"nines/model/analytic"
	"nines/montecarlo"
)

// TestVerify lets a figure be right, wrong, and out of one interval by chance.
func TestVerify(t *testing.T) {
	sys, list := dsl.Load("", []byte("component a { fails every weibull(shape 2, mean 2y) }\nsystem s = any of a x 2"), dsl.Options{})
	if sys == nil {
		t.Fatal(list)
	}
	right, _, err := analytic.Evaluate(t.Context(), sys, analytic.Options{})
	if err != nil {
		t.Fatal(err)
	}
	p := newProgram(strings.NewReader(""), &bytes.Buffer{}, &bytes.Buffer{})
	verify := func(mttf float64, seed uint64) *report.Report {
		results := slices.Clone(right)
		results[0].Values = slices.Clone(right[0].Values)
		for i := range results[0].Values {
			if v := &results[0].Values[i]; v.Measure == model.MTTF && mttf > 0 {
				v.Value = mttf
			}
		}
		v := report.New("eval", report.Input{}, sys)
		v.SetResults(results)
		if err := p.verify(&v, montecarlo.Options{Seed: seed, Runs: 1000}); err != nil {
			t.Fatal(err)
		}
		return &v
	}
	disagreements := func(r *report.Report) int { all, _ := r.Disagreements(); return all }
	interval := func(v *report.Report) (low, high float64) {
		for _, verdict := range v.Results[0].Verified {
			if verdict.Measure == model.MTTF {
				return *verdict.Simulated.Low, *verdict.Simulated.High
			}
		}
		t.Fatal("no mttf was simulated")
		return 0, 0
	}
	first := verify(0, 1)
	if disagreements(first) > 0 || *first.Seed != 1 {
		t.Errorf("%d disagreements with seed %d", disagreements(first), *first.Seed)
	}
	low, high := interval(first)
	if v := verify(2*high, 1); disagreements(v) != 1 || *v.Seed != 2 {
		t.Errorf("%d disagreements with seed %d where the figure is wrong", disagreements(v), *v.Seed)
	}
	other, above := interval(verify(0, 2))
	between := (other + low) / 2 // in the one that reaches further down
	if above > high {
		between = (above + high) / 2
	}
	if v := verify(between, 1); disagreements(v) > 0 || *v.Seed != 2 {
		t.Errorf("%d disagreements with seed %d where %g is out of %g to %g by chance", disagreements(v), *v.Seed, between, low, high)
	}
}
