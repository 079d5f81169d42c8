package analyze

import (
	"math"
	"slices"
	"testing"

	"nines/cmd/internal/input/load"
	"nines/model"
	"nines/model/modeltest"
)

// survivalOf returns the reliability and the MTTF of the only system in a model, and whether it gets the note N224.
func survivalOf(t *testing.T, text string) (reliability, mttf model.Value, isNoted bool) {
	t.Helper()
	e, err := analyzerOf(t, load.Stdin, text).Evaluate(t.Context(), EvaluateOptions{NoSummary: true})
	if err != nil {
		t.Fatal(err)
	}
	reliability, _ = e.Results[0].Find(model.Reliability)
	mttf, _ = e.Results[0].Find(model.MTTF)
	return reliability, mttf, slices.ContainsFunc(e.Notes, func(d model.Diagnostic) bool { return d.Code == "N224" })
}

func wantRange(t *testing.T, name string, got *model.Range, low, high, tolerance float64) {
	t.Helper()
	if got == nil || math.Abs(got.Low/low-1) > tolerance || math.Abs(got.High/high-1) > tolerance {
		t.Errorf("%s: got %+v, want %g to %g", name, got, low, high)
	}
}

// TestSurvivalRanges compares the ranges with exp(-t/MTTF) at both ends of the MTTF, also far into each tail.
func TestSurvivalRanges(t *testing.T) {
	for mission, years := range map[string]float64{"1y": 1, "1e-9s": 1e-9 / model.Year, "400y": 400} {
		text := "mission " + mission + "\ncomponent pump { fails every 4y (2y to 8y) }\nsystem s = pump"
		reliability, mttf, isNoted := survivalOf(t, text)
		wantRange(t, mission, reliability.Range, math.Exp(-years/2), math.Exp(-years/8), 1e-6)
		wantRange(t, mission, reliability.ComplementRange, -math.Expm1(-years/8), -math.Expm1(-years/2), 1e-6)
		wantRange(t, mission, mttf.Range, 2*model.Year, 8*model.Year, 1e-6)
		if isNoted {
			t.Errorf("%s: the range has a note", mission)
		}
	}
}

// TestSampledSurvivalRanges uses a product of two lognormal params, which is lognormal too.
func TestSampledSurvivalRanges(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	reliability, mttf, isNoted := survivalOf(t, `param life = 4y (2y to 8y)
		param factor = 1 (0.5 to 2)
		component pump { fails every life * factor }
		system s = pump`)
	spread := math.Pow(2, math.Sqrt2)
	wantRange(t, "MTTF", mttf.Range, 4*model.Year/spread, 4*model.Year*spread, 0.02)
	wantRange(t, "reliability", reliability.ComplementRange, -math.Expm1(-1/(4*spread)), -math.Expm1(-spread/4), 0.02)
	if isNoted {
		t.Error("the range has a note")
	}
}

func TestNoSurvivalRangeWithRepair(t *testing.T) {
	reliability, _, _ := survivalOf(t, `component pump { fails every 4y (2y to 8y) repair 1h }
		component spare { fails every 4y }
		system s = pump or spare`)
	if reliability.Range != nil {
		t.Errorf("got the range %+v", reliability.Range)
	}
}

func TestSimulatedSurvivalHasNote(t *testing.T) {
	a := analyzerOf(t, load.Stdin, "component pump { fails every 4y (2y to 8y) }\nsystem s = pump")
	found, err := a.Results(t.Context(), Question{})
	if err != nil {
		t.Fatal(err)
	}
	v, _ := found.Results[0].Find(model.Reliability)
	v.Method = model.Simulated
	SetValue(&found.Results[0], v)
	notes := a.AddSurvivalRanges(t.Context(), found.Results)
	if v, _ := found.Results[0].Find(model.Reliability); v.Range != nil || len(notes) != 1 {
		t.Errorf("got the range %+v and the notes %v", v.Range, notes)
	}
}

// TestSurvivalSamples checks that a slower model gets fewer samples, and finally a note instead.
func TestSurvivalSamples(t *testing.T) {
	const components = `param life = 4y (2y to 8y)
		component p { fails every life }
		component q { fails every life  fails every 9y }
		component r { fails every life  fails every weibull(shape 2, scale 9y) }
		system s = `
	for system, want := range map[string]int{
		"r": 1024, "p or q": 749, "2 of p x 10": 149, "2 of p x 40": 64, "2 of p x 100": 37, "2 of r x 3": 4,
	} {
		a := analyzerOf(t, load.Stdin, components+system)
		if got := a.survivalSampling([]string{"s"}, false).most; got != want || a.survivalSampling([]string{"s"}, true).most != 1024 {
			t.Errorf("%s gets %d samples, want %d", system, got, want)
		}
	}
	if reliability, _, isNoted := survivalOf(t, components+"any of p x 500"); reliability.Range != nil || !isNoted {
		t.Errorf("got the range %v", reliability.Range)
	}
	if survivalNotes(nil, 64) == nil || survivalNotes(nil, 1024) != nil {
		t.Error("the note on few samples is wrong")
	}
}
