package analyze

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"nines/cmd/internal/input/load"
	"nines/model"
	"nines/model/modeltest"
)

// TestReleaseChecksIdentities releases results that contradict themselves, and others that only seem to.
func TestReleaseChecksIdentities(t *testing.T) {
	a := analyzerOf(t, load.Stdin, `service s { fails every 1y repair 1h }
		require s.availability >= 12 nines
		require s.downtime <= 1h/mo`)
	up := func(p, q float64) model.Value { return model.Share(model.Availability, model.Prob{P: p, Q: q}) }
	exact := func(m model.Measure, x float64) model.Value {
		return model.Value{Measure: m, Value: x, Method: model.Exact}
	}
	between := func(low, x, high float64) model.Value {
		return model.Value{Measure: model.MTTF, Value: x, Bounded: true, Low: low, High: high}
	}
	result := func(values ...model.Value) outputs { return outputs{results: []model.Result{{Values: values}}} }
	verdict := func(i int, status model.Status, v model.Value) outputs {
		return outputs{verdicts: []model.Verdict{{Requirement: &a.System.Requirements[i], Status: status, Value: &v}}}
	}
	release := func(out outputs) (err error) {
		defer model.Catch(&err)
		a.release(out)
		return nil
	}
	inf := math.Inf(1)
	for name, out := range map[string]outputs{
		"complement":          result(up(0.9685, 1e-8)),
		"negative":            result(up(1.5, -0.5)),
		"other measure":       result(up(0.99, 0.01), exact(model.Unavailability, 0.02)),
		"below tiny bounds":   result(between(2e-200, 1e-200, 3e-200)),
		"above its bounds":    result(between(1, inf, 2)),
		"pass near 1":         verdict(0, model.Pass, up(1-2e-12, 2e-12)),
		"miss near 1":         verdict(0, model.Fail, up(1, 1e-300)),
		"pass per month":      verdict(1, model.Pass, exact(model.Downtime, 13*3600)),
		"pass without number": verdict(1, model.Pass, exact(model.Downtime, math.NaN())),
	} {
		if err := release(out); err == nil || !strings.Contains(err.Error(), "contradict") {
			t.Errorf("%s: got %v, want an internal error", name, err)
		}
	}
	for name, out := range map[string]outputs{
		"tiny complement":  result(up(1, 1e-300)),
		"rounded sum":      result(up(1+1e-15, 1e-9)),
		"rounded bound":    result(between(1+1e-12, 1, 2)),
		"underflow":        result(between(5e-324, 0, 1e-310)),
		"infinite":         result(between(inf, inf, inf), between(-inf, 1, inf)),
		"at the threshold": verdict(1, model.Pass, exact(model.Downtime, 12*3600*(1+1e-13))),
		"undecided":        verdict(1, model.Undecided, exact(model.Downtime, 13*3600)),
	} {
		if err := release(out); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// TestExtremeInputsObeyIdentities evaluates models whose probabilities are near 0 or 1. A violation panics.
func TestExtremeInputsObeyIdentities(t *testing.T) {
	failures := []string{
		"unavailability 1e-150", "availability 1e-150", "fails every 1e75s repair 1s", "fails every 1s repair 1e30s",
		"fails every 1h", "fails every weibull(shape 3, mean 1e9y)", "fails every 1e20y detect every 1w repair 1s",
	}
	for t, failure := range modeltest.Rows(t, 5, failures) {
		text := fmt.Sprintf("component c { %s }\nsystem s = any of c x 2\nrequire s.availability >= 15 nines", failure)
		e, err := analyzerOf(t, load.Stdin, text).Evaluate(t.Context(), EvaluateOptions{Method: Approximate})
		if err != nil || e.Verdicts[0].Status == model.Undecided {
			t.Errorf("%s: got %v, want a verdict", failure, err)
		}
	}
}
