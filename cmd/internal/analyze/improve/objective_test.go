package improve

import (
	"testing"

	"nines/dsl"
	"nines/dsl/edit"
	"nines/model"
)

// TestRemedyOfDrill has drills that take 12 minutes where 8 are allowed. The fix must shorten the step of 10 minutes,
// whether that is the failover or the recovery after it.
func TestRemedyOfDrill(t *testing.T) {
	for _, test := range []struct{ failover, recovery, want string }{
		{failover: "10m", recovery: "2m", want: "automate the failover of db"},
		{failover: "2m", recovery: "10m", want: "halve the recovery time after db"},
	} {
		source := []byte(`component main, spare { fails every 100d repair 1h }
standby db { main, spare  switch fixed(` + test.failover + `) }
service shop { needs db recovers in ` + test.recovery + ` }
require shop survives main within 8m
`)
		sys, problems := dsl.Load(name, source, dsl.Options{})
		if sys == nil {
			t.Fatal(problems)
		}
		noneInTime := model.Share(model.Recovered, model.Prob{Q: 1})
		v := &model.Verdict{Requirement: &sys.Requirements[0], Status: model.Fail, Value: &noneInTime}
		rater := engines.NewRater(sys, edit.New(name, source, dsl.Options{}))
		Remedy(t.Context(), v, Options{Rater: rater, Most: 3, Confidence: 0.95})
		if v.Remedy == nil || v.Remedy.String() != test.want || !v.Enough {
			t.Errorf("%+v: the advice is %v (enough: %t)", test, v.Remedy, v.Enough)
		}
	}
}
