package cells

import (
	"math"
	"testing"

	"nines/dsl"
	"nines/model"
	"nines/model/dist"
)

// TestWithConstantRates checks that each failure mode keeps its long-run frequency. Two Weibull lives with the same
// shape 2 compete in proportion to 1/scale², and the first of them is a Weibull life too.
func TestWithConstantRates(t *testing.T) {
	var modes []model.Mode
	for _, scale := range []float64{300, 400} {
		life, err := dist.NewWeibull(2, scale)
		if err != nil {
			t.Fatal(err)
		}
		modes = append(modes, model.Mode{Every: life})
	}
	firstFailure := 240 * math.Sqrt(math.Pi) / 2
	for i, share := range []float64{0.64, 0.36} {
		got, isConstant := withConstantRates(modes)[i].Every.(dist.Exponential)
		if !isConstant || math.Abs(got.MeanTime*share/firstFailure-1) > 1e-6 {
			t.Errorf("mode %d: got %+v, want the mean %g", i, got, firstFailure/share)
		}
	}
}

// TestHeedlessShare compares the turns that begin during a hidden failure with all ways in which an overlap begins.
func TestHeedlessShare(t *testing.T) {
	for _, c := range []struct {
		mode, option string
		want         float64
	}{
		{mode: "fails every 1000h repair 3h"},
		{mode: "fails every 1000h repair 3h", option: "anyway", want: 1},
		// A member is hidden for 0.7% of the time, in repair for 0.3%, and in its turn for 1%.
		{mode: "fails silent every 1000h detect 7h repair 3h", want: 0.007 / 100 / (0.007/100 + (0.007+0.003+0.01)/1000)},
	} {
		text := "component n { " + c.mode + " }\nservice s { runs n x 2  maintenance every 100h for 1h rolling " + c.option + " }"
		sys, mistakes := dsl.Load("x.nines", []byte(text), dsl.Options{})
		if sys == nil {
			t.Fatal(mistakes)
		}
		m := &sys.Maintenances[0]
		if got := heedlessShare(sys, m, modesOf(sys, takenParts(m))); !(math.Abs(got-c.want) <= 1e-9) {
			t.Errorf("got %g, want %+v", got, c)
		}
	}
}

// TestErrorOfFrequenciesIsTheLarger checks that frequencies keep the errors that they share with probabilities, whatever
// else they have. Only a hidden failure gives those errors here.
func TestErrorOfFrequenciesIsTheLarger(t *testing.T) {
	const text = `component n { fails silent every 10h detect 2h repair 1s }
		service s { runs n x 2  maintenance every 100h for 5h rolling }`
	sys, mistakes := dsl.Load("x.nines", []byte(text), dsl.Options{})
	if sys == nil {
		t.Fatal(mistakes)
	}
	m := &sys.Maintenances[0]
	var surrogate Image
	(&Division{System: sys}).addErrorsOfRandomTimes(&surrogate, sys, m)
	ofFrequencies := heedlessRateError * heedlessShare(sys, m, modesOf(sys, takenParts(m)))
	if surrogate.Error == 0 || math.Abs(surrogate.RateError-surrogate.Error-ofFrequencies) > 1e-12 {
		t.Errorf("got the errors %g and %g, which should differ by %g", surrogate.Error, surrogate.RateError, ofFrequencies)
	}
}
