package judge

import (
	"math"
	"testing"

	"nines/model"
)

// With a constant rate, a reliability is exp(-outages). Its distance must be the factor between the outages.
func TestDistanceOfReliability(t *testing.T) {
	after := func(outages float64) model.Prob { return model.Prob{P: math.Exp(-outages), Q: -math.Expm1(-outages)} }
	for _, allowed := range []float64{1e-20, 0.01, 0.5, 3} {
		for _, factor := range []float64{0.5, 2, 40} {
			r := after(factor * allowed)
			v := model.Verdict{
				Requirement: &model.Requirement{Measure: model.Reliability, AtLeast: true, Bound: after(allowed)},
				Value:       &model.Value{Measure: model.Reliability, Value: r.P, Complement: model.Estimate{Value: r.Q}},
			}
			if got := math.Exp(Distance(v)); !(math.Abs(got/factor-1) < 1e-9) {
				t.Errorf("%g outages are allowed: got the factor %g, want %g", allowed, got, factor)
			}
		}
	}
}
