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
