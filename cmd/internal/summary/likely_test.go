package summary

import (
	"strings"
	"testing"

	"nines/model"
)

func TestLikelySurvival(t *testing.T) {
	chance := func(fewest, most float64) model.Value {
		return model.Value{
			Measure:         model.Reliability,
			Range:           &model.Range{Low: 1 - most, High: 1 - fewest},
			ComplementRange: &model.Range{Low: fewest, High: most},
		}
	}
	years := func(low, high float64) model.Value {
		return model.Value{Measure: model.MTTF, Range: &model.Range{Low: low * model.Year, High: high * model.Year}}
	}
	for want, values := range map[string][]model.Value{
		"82 % to 95.4 % chance of surviving, and an MTTF of 160 y to 3900 y": {chance(0.046, 0.18), years(161, 3869)},
		"1 - 3.0e-20 to 1 - 2.0e-20 chance of surviving":                     {chance(2e-20, 3e-20), years(2, 2)},
		"81.8 % to 81.9 % chance of surviving":                               {chance(0.181, 0.182)},
		"2.0 y to 8.0 y until failure (MTTF)":                                {chance(0.1, 0.1), years(2, 8)},
		"":                                                                   {{Measure: model.Reliability}},
	} {
		if got := strings.Join(LikelySurvival(model.Result{Values: values}), " "); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
