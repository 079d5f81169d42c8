package analyze

import (
	"math"
	"testing"

	"nines/cmd/internal/input/load"
	"nines/model"
)

// The db causes most of the downtime, and the lb three quarters of the outages.
func TestCausesFollowTheMissedRequirement(t *testing.T) {
	for _, test := range []struct {
		requirement, cause string
		isLimit            bool
	}{
		{requirement: "require s.outages <= 1/y", cause: "lb", isLimit: true},
		{requirement: "slo s 99.999%", cause: "db"},
		{requirement: "require s survives any component"},
	} {
		a := analyzerOf(t, load.Stdin, "component db { fails every 90d repair 1h }\ncomponent lb { fails every 30d repair 1m }\n"+
			"service s { needs db, lb }\n"+test.requirement)
		e, err := a.Evaluate(t.Context(), EvaluateOptions{Brief: true, OneRow: true})
		if err != nil {
			t.Fatal(err)
		}
		x, err := a.Focused(t.Context(), "s")
		simulated := a.simulatedFocuses(t.Context(), e.Subjects, e.Results, e.Verdicts, DefaultSeed)
		for i, has := range []bool{x != nil, e.Focused["s"] != nil, simulated["s"] != nil, len(a.OutageLimits(t.Context(), true)) == 1} {
			if err != nil || has != test.isLimit {
				t.Errorf("%s: output %d explains the outages: %t (error: %v)", test.requirement, i, has, err)
			}
		}
		if x != nil && math.Abs(x.Budget[0].Share-0.75) > 1e-3 {
			t.Errorf("got the causes %+v", x.Budget)
		}
		var first model.Cost
		if causes := a.causesOfMiss(t.Context(), &e.Verdicts[0]); causes != nil {
			first = causes[0]
		}
		if first.Name != test.cause {
			t.Errorf("%s: the main cause is %q, want %q", test.requirement, first.Name, test.cause)
		}
	}
}

func TestLivesOnlyWithoutRepair(t *testing.T) {
	for repair, want := range map[string]bool{"repair 1h": false, "": true} {
		a := analyzerOf(t, load.Stdin, "component db { fails every 90d repair 1h }\ncomponent lb { fails every 9y "+repair+" }\n"+
			"service s { needs db, lb }\nrequire s.outages <= 1/y\nslo s 99%")
		if outages, slo := a.isAboutLife(t.Context(), a.Requirements()[0]), a.isAboutLife(t.Context(), a.Requirements()[1]); outages != want || slo {
			t.Errorf("%q: got %t for the outages, and %t for the SLO", repair, outages, slo)
		}
		found, err := a.Results(t.Context(), Question{Targets: []string{"s"}, LongRun: true})
		if err != nil {
			t.Fatal(err)
		}
		if a.AddLives(t.Context(), found.Results); (a.memory.lives["s"] != nil) != want {
			t.Errorf("%q: got the life %+v", repair, a.memory.lives["s"])
		}
	}
}

func TestHasUncertainLimit(t *testing.T) {
	a := analyzerOf(t, load.Stdin, `param goal = 2 (1 to 3)
		service a { fails every 9d repair 1h }
		service b { fails every 9d repair 1h }
		require a.downtime <= goal * 1h/y
		require a.outages <= 9/y
		slo b 99%
		require b.mttf >= goal * 1d`)
	for _, test := range []struct {
		service string
		measure model.Measure
		want    bool
	}{
		{"a", model.Unavailability, true},
		{"a", model.Outages, false},
		{"a", model.MTTF, false},
		{"b", model.Unavailability, false},
		{"b", model.MTTF, true},
	} {
		if got := a.HasUncertainLimit(t.Context(), test.service, test.measure); got != test.want {
			t.Errorf("%+v: got %t", test, got)
		}
	}
}
