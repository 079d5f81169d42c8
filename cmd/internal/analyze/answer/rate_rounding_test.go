package answer

import (
	"testing"

	"nines/model"
)

func TestMeetsByRounding(t *testing.T) {
	raterWith := func(down string) *Rater {
		return askForFixes(t, usual, "component vendor { availability 99.9% repair 1h }\n"+
			"component db { unavailability "+down+" repair 1h }\nservice s { needs vendor, db }").Rater
	}
	raters := map[bool]*Rater{false: raterWith("1e-8"), true: raterWith("1e-11")}
	for _, test := range []struct {
		excess             float64 // relative to the limit
		hasTinyCause, want bool
	}{
		{excess: -1e-11, hasTinyCause: true},
		{excess: -1e-13, hasTinyCause: true, want: true},
		{excess: 0},
		{excess: 5e-11},
		{excess: 2e-10, want: true},
		{excess: 1.5e-9, want: true},
		{excess: 3e-9, hasTinyCause: true},
	} {
		for _, status := range []model.Status{model.Pass, model.Fail} {
			v := model.Verdict{
				Requirement: &model.Requirement{Measure: model.Unavailability, Bound: model.ProbOf(1e-3), Window: model.Year},
				Status:      status,
				Value:       &model.Value{Measure: model.Unavailability, Method: model.Exact, Value: 1e-3 * (1 + test.excess)},
			}
			if got := raters[test.hasTinyCause].MeetsByRounding(t.Context(), nil, "s", v); got != (test.want && status == model.Pass) {
				t.Errorf("%+v, %s: got %t", test, status, got)
			}
		}
	}
}
