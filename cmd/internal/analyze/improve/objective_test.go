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

// TestDrillCandidates checks which fixes may shorten a drill that loses the active member of a standby.
func TestDrillCandidates(t *testing.T) {
	sys, problems := dsl.Load(name, []byte(`component main, spare { fails every 100d repair 1h }
standby db { main, spare  switch 10m }
require db survives main within 8m`), dsl.Options{})
	if sys == nil {
		t.Fatal(problems)
	}
	q := &sys.Requirements[0]
	lost := sys.PartEvent(q.Survives.Parts[0])
	var failover model.Event
	for node := range sys.Nodes {
		if sys.Timed(node) {
			failover = sys.FailoverEvent(node)
		}
	}
	for i, c := range []struct {
		change  model.Change
		cause   string
		at      model.Pos
		affects model.Event
		want    bool
	}{
		{change: model.HalfDetect, affects: lost, want: true},
		{change: model.HalfDetect},
		{change: model.HalfRepair, cause: model.ColdStartCause, want: true},
		{change: model.HalfRepair, cause: model.ReducedServiceCause, want: true},
		{change: model.HalfRepair, cause: model.RecoveryCause, affects: lost, want: true},
		{change: model.HalfRepair, affects: lost},
		{change: model.HalfRate, affects: lost},
		{change: model.AllHours, affects: lost},
		{change: model.AddRepairer, affects: lost},
		{change: model.HalfDetect, cause: model.DeploysCause, affects: lost},
		{change: model.HalfOften, cause: model.MaintenanceCause, affects: lost},
		{change: model.HalfRepair, cause: model.TakeoverCause, at: failover.Pos, affects: failover, want: true},
		{change: model.HalfRepair, cause: model.TakeoverCause, at: lost.Pos, affects: failover},
		{change: model.HalfRepair, cause: model.TakeoverCause, at: lost.Pos, affects: lost},
	} {
		fix := model.Improvement{Change: c.change, Subject: model.Event{Cause: c.cause, Pos: c.at}, Affects: []model.Event{c.affects}}
		if got := len(drillCandidates(sys, q, []model.Improvement{fix})) == 1; got != c.want {
			t.Errorf("row %d, %s of %q: got %v", i, c.change, c.cause, got)
		}
	}
}
