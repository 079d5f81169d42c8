package montecarlo

import (
	"fmt"
	"testing"

	"nines/model"
	"nines/model/modeltest"
	"nines/montecarlo/internal/simtest"
)

// TestYoungSparesGetHonestIntervals has cold spares that wear, and so fail almost only during a very long repair. A few
// runs often have no such repair, and then agree on a value that is far too low.
//
// The true values come from a separate simulator that forces failures by conditioning, with standard errors of a few percent.
func TestYoungSparesGetHonestIntervals(t *testing.T) {
	const fitter = "crew fitter x 1 { repairs pump }"
	cases := []struct {
		pumps              int
		life, repair, crew string
		want               float64
	}{
		{3, "shape 3.5, mean 600h", "mean 110h, sigma 0.45", fitter, 5.4e-7},
		{3, "shape 3.5, mean 600h", "mean 110h, sigma 0.45", "", 6.44e-8},
		{2, "shape 3.5, mean 600h", "mean 20h, sigma 0.45", fitter, 1.7e-07},
		{2, "shape 4, mean 600h", "mean 10h, sigma 0.7", fitter, 2.33e-08},
		{3, "shape 2, mean 3000h", "mean 100h, sigma 0.45", fitter, 6.46e-09},
		{3, "shape 1.5, mean 9000h", "mean 100h, sigma 0.45", fitter, 2.79e-09},
		{3, "shape 2.5, mean 1500h", "mean 150h, sigma 0.5", fitter, 3.49e-07},
		{2, "shape 2, mean 3000h", "mean 20h, sigma 0.4", fitter, 1.253e-07},
		{3, "shape 1.5, mean 9000h", "mean 100h, sigma 0.25", fitter, 1.204e-09},
	}
	for t, c := range modeltest.Rows(t, 1, cases) {
		sys := simtest.Load(t, fmt.Sprintf("component pump { fails every weibull(%s) repair lognormal(%s) }\n"+
			"standby s { pump x %d cold }\n%s", c.life, c.repair, c.pumps, c.crew))
		seeds := modeltest.Sample(modeltest.Cases(6, 12), 80)
		tooLow := 0
		for seed := range seeds {
			report, err := Simulate(t.Context(), sys, Options{
				Measures:   []model.Measure{model.Unavailability},
				Runs:       64,
				Confidence: 0.99,
				Seed:       uint64(1 + seed),
				Workers:    1,
			})
			if err != nil {
				t.Fatal(err)
			}
			if v, _ := report.Results[0].Find(model.Unavailability); v.High < c.want {
				tooLow++
			}
		}
		if tooLow > seeds/40 {
			t.Errorf("%+v: %d of %d intervals are too low", c, tooLow, seeds)
		}
	}
}
