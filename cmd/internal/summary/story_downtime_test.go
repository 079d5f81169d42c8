package summary

import (
	"testing"

	"nines/dsl"
	"nines/model"
)

// TestIsBesideDowntime checks which missed requirements less downtime would help.
func TestIsBesideDowntime(t *testing.T) {
	const parts = "component db, spare { fails every 30d repair 1h  costs 5/mo }\n"
	for text, want := range map[string]bool{
		"service s { needs db }":                                                   false,
		"service s { needs db }\nslo s 99.99%":                                     false,
		"service s { needs db }\nrequire s.outages <= 1/y":                         false,
		"standby s { db, spare  switch 1m }\nrequire s.takeovers <= 1/y":           true,
		"standby s { db, spare  switch 1m }\nrequire s.takeovers <= 1/y\nslo s 1%": false,
		"service s { needs db  uses spare }\nrequire s.degraded <= 0.01%":          true,
		"service s { needs db else spare }\nrequire s.degraded <= 0.01%":           false,
		"service s { needs db  uses spare  up at 90% }\nrequire s.degraded <= 1%":  false,
	} {
		sys, mistakes := dsl.Load("x.nines", []byte(parts+text), dsl.Options{})
		if sys == nil {
			t.Fatal(mistakes)
		}
		story := Story{System: sys}
		for i := range sys.Requirements {
			story.Verdicts = append(story.Verdicts, model.Verdict{Requirement: &sys.Requirements[i], Status: model.Fail})
		}
		if got := story.IsBesideDowntime(); got != want {
			t.Errorf("got %v, want %v, if all is missed in\n%s", got, want, text)
		}
	}
}

// TestLateAnswersBesideDowntime has 3 % of late answers where 1 % may be. Failed requests matter from a tenth of the excess.
func TestLateAnswersBesideDowntime(t *testing.T) {
	sys := loadSystem(t, twoServices)
	q := &model.Requirement{Measure: model.Answered, AtLeast: true, Bound: model.ProbOf(0.99)}
	v := model.Verdict{Requirement: q, Status: model.Fail, Value: new(model.Share(model.Answered, model.ProbOf(0.97)))}
	for failed, want := range map[float64]bool{0.0019: true, 0.0021: false} {
		r := model.Result{Target: sys.Targets[0], Values: []model.Value{{Measure: model.Unavailability, Value: failed}}}
		if got := NewStory(sys, nil, []model.Result{r}, []model.Verdict{v}).IsBesideDowntime(); got != want {
			t.Errorf("%g fail: got %v", failed, got)
		}
	}
}
