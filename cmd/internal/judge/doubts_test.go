package judge

import (
	"fmt"
	"strings"
	"testing"

	"nines/dsl"
	"nines/model"
)

const (
	db     = "component db { fails every 30d repair 1h }\n"
	vendor = "component db { availability 99.9% }\n"
	shop   = "service shop { needs db }\n"
)

func load(t *testing.T, text string) *model.System {
	t.Helper()
	sys, diagnostics := dsl.Parse("shop.nines", []byte(text)).Load(dsl.Options{})
	if sys == nil || strings.Count(text, "require ") > len(sys.Requirements) {
		t.Fatalf("%s\n%v", text, diagnostics)
	}
	return sys
}

// checkSettle checks whether a verdict with the value x is withheld if it says "met", and if it says "missed".
func checkSettle(t *testing.T, sys *model.System, x float64, ifMet, ifMissed bool) {
	t.Helper()
	q := &sys.Requirements[0]
	for status, want := range map[model.Status]bool{model.Pass: ifMet, model.Fail: ifMissed} {
		v := model.Verdict{Requirement: q, Status: status}
		if q.Measure != "" {
			v.Value = new(exact(q.Measure, x))
		}
		if status == model.Pass && (DoubtOfFix(sys, v) != nil) != want {
			t.Errorf("%s: a fix is not judged like a verdict", q.Text)
		}
		Settle(sys, &v)
		Settle(sys, &v)
		if (v.Status == model.Undecided) != want || want && (v.Help == "" || v.Withheld.Status != status) {
			t.Errorf("%s with the status %s becomes %+v", q.Text, status, v)
		}
	}
}

func TestMissingInputs(t *testing.T) {
	const (
		backlog  = "service shop { needs db recovers in 1h costs 1/mo }\n"
		tolerant = "service shop { needs db tolerates 5m downtime costs 1/h }\n"
		priced   = "component lb { never fails costs 5/mo }\nservice shop { needs db, lb downtime costs 1/h }\n"
		free     = "component db { availability 99.9% costs 0/mo }\n"
	)
	store := func(copies string) string {
		return "component disk { fails every 1y repair 1h loses data }\nstore shop { disk x " + copies + " backup every 1d restore 1h }\n"
	}
	for i, test := range []struct {
		design, requirement string
		value               float64
		ifMet, ifMissed     bool
	}{
		{vendor + shop, ".availability >= 99%", 0.99, false, false},
		{vendor + shop, ".outages <= 5/y", 5, true, false},
		{db + shop, ".outages <= 5/y", 5, false, false},
		{vendor + shop, " recovers within 1h", 0.9, true, true},
		{vendor + backlog, ".availability >= 99%", 0.99, true, false},
		{vendor + backlog, " survives db within 1h", 0.9, false, false},
		{free + backlog, ".cost <= 9/mo", 5, false, false},
		{db + priced, ".cost <= 9/mo", 5, true, false},
		{db + priced, ".total_cost <= 9/mo", 5, true, false},
		{db + priced, ".cost >= 1/mo", 5, false, false},
		{db + priced, ".downtime_cost <= 9/mo", 5, false, false},
		{vendor + tolerant, ".availability >= 99.95%", 0.999, false, true},
		{vendor + tolerant, ".availability >= 99.95%", 0.99, false, false},
		{vendor + tolerant, ".availability <= 99%", 0.999, false, false},
		{vendor + tolerant, ".nines >= 4", 3, false, true},
		{vendor + tolerant, ".nines <= 2", 4, false, false},
		{vendor + tolerant, ".downtime <= 1h/y", 30_000, false, true},
		{vendor + tolerant, ".downtime <= 1h/y", 60_000, false, false},
		{vendor + tolerant, ".downtime >= 9h/y", 30_000, false, false},
		{vendor + tolerant, ".unavailability <= 0.01%", 0.001, false, true},
		{vendor + tolerant, ".unavailability >= 1%", 0.001, false, false},
		{vendor + tolerant, ".downtime_cost <= 1/mo", 5, false, true},
		{vendor + tolerant, ".downtime_cost >= 9/mo", 5, false, false},
		{vendor + tolerant, " survives db within 1h", 1, false, false},
		{store("3 read 1 write 1"), ".rpo <= 1h", 0, true, false},
		{store("3 read 1 write 1"), ".rpo <= 2d", 0, false, false},
		{store("3 read 1 write 1"), ".availability >= 9%", 1, false, false},
		{store("3 read 2 write 2"), ".rpo <= 1h", 0, false, false},
		{store("1 read 1 write 1"), ".rpo <= 1h", 0, false, false},
	} {
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			checkSettle(t, load(t, test.design+"require shop"+test.requirement), test.value, test.ifMet, test.ifMissed)
		})
	}
}

func TestUnknownError(t *testing.T) {
	for _, test := range []struct {
		requirement        string
		why                model.Approximation
		pessimistic, ifMet bool
	}{
		{".availability >= 90%", model.SharedWait, false, true},
		{".availability >= 90%", model.SharedWait, true, false},
		{".mean_outage <= 1h", model.SharedWait, true, true},
		{" recovers within 1h", model.SharedWait, true, true},
		{" survives db", model.SharedWait, false, false},
		{" survives db within 1h", model.SharedWait, false, true},
		{" survives db within 1h", model.TimeoutShares, false, false},
	} {
		sys := load(t, db+shop+"require shop"+test.requirement)
		sys.Targets[0].Approximate(test.why, test.pessimistic)
		checkSettle(t, sys, 0.99, test.ifMet, test.ifMet && test.pessimistic) // Otherwise its best case decides a miss.
	}
}

// TestCasesMustAgree checks that a verdict stands only if it holds in all cases, and that its range includes them.
func TestCasesMustAgree(t *testing.T) {
	sys := load(t, db+shop+"require shop.unavailability <= 1%")
	target := &sys.Targets[0]
	target.Assumes = model.Assumption{Why: model.AssumedRepair, Help: "Add it."}
	target.Approximate(model.AssumedRepair, false)
	target.Error.Known = true
	verdictAt := func(down float64) model.Verdict {
		return sys.Requirements[0].Judge(&model.Result{Values: []model.Value{exact(model.Unavailability, down)}})
	}
	for _, c := range []struct {
		best, usual, worst float64
		want               model.Status
		method             model.Method
	}{
		{best: 0.001, usual: 0.002, worst: 0.009, want: model.Pass, method: model.Approximate},
		{best: 0.001, usual: 0.002, worst: 0.011, want: model.Undecided, method: model.Approximate},
		{best: 0.009, usual: 0.02, worst: 0.03, want: model.Undecided, method: model.Approximate},
		{best: 0.011, usual: 0.02, worst: 0.03, want: model.Fail, method: model.Approximate},
		{best: 0.02, usual: 0.02, worst: 0.020001, want: model.Fail, method: model.Exact},
	} {
		v := verdictAt(c.usual)
		v.InCases = []model.Verdict{verdictAt(c.best), verdictAt(c.worst)}
		for range 2 {
			Settle(sys, &v)
			hasRange := c.method == model.Exact || v.Value.Low == c.best && v.Value.High == c.worst
			if v.Status != c.want || v.Value.Method != c.method || !hasRange || (v.Help == "Add it.") != (c.want == model.Undecided) {
				t.Errorf("%+v: got %s with %+v", c, v.Status, *v.Value)
			}
		}
	}
	checkSettle(t, sys, 0.005, true, true) // The cases have not been decided.
}

func TestKnownError(t *testing.T) {
	sys := load(t, db+shop+"require shop.availability >= 90%")
	target := &sys.Targets[0]
	target.Approximate(model.SharedWait, false)
	target.Error = model.ApproximationError{Known: true, Added: model.Harm{Requests: 0.01}, Omitted: model.Harm{Requests: 0.01}}
	checkSettle(t, sys, 0.95, false, true)
	checkSettle(t, sys, 0.905, true, true)
	checkSettle(t, sys, 0.895, true, true)
	checkSettle(t, sys, 0.85, true, false)
}

func TestQualified(t *testing.T) {
	for _, test := range []struct {
		measure             model.Measure
		added, omitted      float64 // both are 0 if the error is unknown
		bounded, simplified bool
	}{
		{model.Unavailability, 0, 0, false, true},
		{model.RunningCost, 0, 0, false, false},
		{model.Unavailability, 0.01, 0.01, true, false},
		{model.Unavailability, 0.09, 0, true, false},
		{model.Unavailability, 0, 0.5, true, false},
	} {
		var basis ErrorBasis
		basis.Target.Approximated = true
		basis.Target.Error.Known = test.added+test.omitted > 0
		basis.Target.Error.Added.Requests = test.added
		basis.Target.Error.Omitted.Requests = test.omitted
		if got := Qualified(basis, exact(test.measure, 0.1)); got.Bounded != test.bounded || got.Simplified != test.simplified {
			t.Errorf("%+v: got %+v", test, got)
		}
	}
}

func TestSeemsReached(t *testing.T) {
	for plan, want := range map[*model.Plan]bool{{}: false, {Reached: true}: true, {Undecided: "no repair time"}: true} {
		if SeemsReached(plan) != want {
			t.Errorf("%+v", plan)
		}
	}
}

// TestClosedPeriod checks that a reliability is in doubt only if none of its period lies in the service hours.
func TestClosedPeriod(t *testing.T) {
	for requirement, want := range map[string]bool{
		"reliability(4h) >= 99%": true, "reliability(8h) >= 99%": true, "reliability(1d) >= 99%": false, "availability >= 99%": false,
		"reliability >= 99%\nmission 4h": true, "reliability >= 99%": false,
	} {
		sys := load(t, "service job { fails every 100h repair 1h  hours mon-fri 08:00-18:00 }\nrequire job."+requirement)
		if doubts := Doubts(sys, &sys.Requirements[0], nil); (doubts != nil) != want {
			t.Errorf("%s has the doubts %+v", requirement, doubts)
		}
	}
}

// TestDoubtOfUnknownStarts checks that a spare with a fixed chance is not said to lack a repair time.
func TestDoubtOfUnknownStarts(t *testing.T) {
	for why, want := range map[model.Approximation]bool{model.UnknownStarts: true, model.AmbiguousList: false} {
		sys := load(t, vendor+shop+"require shop.outages <= 5/y")
		sys.Targets[0].Assumes = model.Assumption{Why: why, Help: "Add it."}
		d := Doubts(sys, &sys.Requirements[0], nil)[0]
		if (d.Reason == why.Note()) != want || (d.Help == "Add it.") != want {
			t.Errorf("%s: got %+v", why.Note(), d)
		}
	}
}
