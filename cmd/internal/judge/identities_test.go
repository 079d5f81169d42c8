package judge

import (
	"math"
	"testing"

	"nines/model"
)

func TestValueIdentities(t *testing.T) {
	for x, isValid := range map[float64]bool{0.5: false, 1: true, 3: true, 4: false} {
		v := between(model.Outages, 1, 3)
		v.Value = x
		if err := CheckValue(v); (err == nil) != isValid || CheckValue(exact(model.Outages, x)) != nil {
			t.Errorf("%g: %v", x, err)
		}
	}
	for down, isValid := range map[model.Value]bool{
		exact(model.Unavailability, 0.1):        true,
		exact(model.Unavailability, 0.2):        false,
		exact(model.Unavailability, 0.01):       false,
		between(model.Unavailability, 0.2, 0.3): true, // from the other engine
	} {
		r := model.Result{Values: []model.Value{exact(model.Availability, 0.9), down}}
		if err := CheckComplements(&r); (err == nil) != isValid {
			t.Errorf("%g: %v", down.Value, err)
		}
	}
}

func TestVerdictIdentity(t *testing.T) {
	q := &model.Requirement{Measure: model.Availability, AtLeast: true, Bound: model.ProbOf(1e-12).Not()}
	for _, test := range []struct {
		status       model.Status
		down, wanted float64
		isValid      bool
	}{
		{model.Pass, 1e-13, 0, true},
		{model.Pass, 1e-11, 0, false},
		{model.Fail, 1e-13, 0, false},
		{model.Undecided, 1e-11, 0, true},
		{model.Pass, 1e-11, 0.3, true},
		{model.Pass, math.NaN(), 0, false},
	} {
		value := model.Share(model.Availability, model.ProbOf(test.down).Not())
		v := model.Verdict{Requirement: q, Status: test.status, Wanted: test.wanted, Value: &value}
		if err := CheckVerdict(&v); (err == nil) != test.isValid {
			t.Errorf("%+v: %v", test, err)
		}
	}
}
