package verdict

import (
	"testing"

	"nines/model"
)

func TestRangeThatSaysNothing(t *testing.T) {
	sys := &model.System{Targets: []model.Target{{Name: "shop"}}}
	q := &model.Requirement{Measure: model.Reliability, AtLeast: true, Bound: model.ProbOf(0.01)}
	for _, c := range []struct {
		status    model.Status
		low       float64
		isUnknown bool
	}{{model.Undecided, 0.02, true}, {model.Undecided, 0.4, false}, {model.Pass, 0.02, false}} {
		v := model.Value{Measure: q.Measure, Method: model.Approximate, Value: 0.5, Bounded: true, Low: c.low, High: 0.99}
		v.Complement = model.Estimate{Value: 0.5, Low: 0.01, High: 1 - c.low}
		v.Note = model.AssumedRepair.Note()
		if got, _ := NewWriter(&model.Verdict{Requirement: q, Status: c.status, Value: &v}, sys).Describe(v); (got == "unknown") != c.isUnknown {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
