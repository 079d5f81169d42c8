package summary

import (
	"testing"

	"nines/cmd/internal/judge"
	"nines/model"
)

func TestMetIf(t *testing.T) {
	// With outages of an hour, an unavailability of 0.001 is 8.76 outages a year.
	part := func(name string, down float64) judge.AssumedPart { return judge.AssumedPart{Name: name, Down: down} }
	a, b, c, d := part("a", 0.001), part("b", 0.002), part("c", 0.004), part("d", 0.008)
	vm := judge.AssumedPart{Name: "vm", Down: 0.001, HasReplicas: true}
	longer := []judge.RepairSpan{{From: 3600, To: 86400}}
	for _, c := range []struct {
		parts []judge.AssumedPart
		met   []judge.RepairSpan
		want  string
	}{
		{[]judge.AssumedPart{a}, longer, "a fails at most about 8.7 times a year (1 h per outage)"},
		{[]judge.AssumedPart{vm}, longer, "each vm fails at most about 8.7 times a year (1 h per outage)"},
		{[]judge.AssumedPart{a, vm}, longer, "a and vm each fail at most about 8.7 times a year (1 h per outage)"},
		{[]judge.AssumedPart{a, b, c}, longer, "c fails at most about 35 times a year, b 17.5 times, and a 8.7 times (1 h per outage)"},
		{[]judge.AssumedPart{a, b, c, d}, []judge.RepairSpan{{From: 1290, To: 86400}}, "outages of a, b, c and d last at least about 22 min on average"},
		{[]judge.AssumedPart{a}, []judge.RepairSpan{{From: 300, To: 1290}}, "outages of a last at most about 21 min on average"},
		{[]judge.AssumedPart{a}, []judge.RepairSpan{{From: 610, To: 7300}}, "outages of a last from 10.5 min to 2 h on average"},
		{[]judge.AssumedPart{a}, []judge.RepairSpan{{From: 300, To: 600}, longer[0]}, "outages of a last from 5 min to 10 min or from 1 h to 1 d on average"},
	} {
		if got := MetIf(c.parts, c.met); got != "met if "+c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}

func TestAssumptionOf(t *testing.T) {
	target := model.Target{Assumes: model.Assumption{Why: model.AssumedRepair, Repairs: true, OnlyRepairs: true}}
	downtime := func(hours float64) model.Value {
		return model.Value{Measure: model.Downtime, Method: model.Exact, Value: hours * 3600}
	}
	ranged := func(service string, low, usual, high float64) Shown {
		return Shown{Service: service, Value: target.Span(downtime(usual), []model.Value{downtime(low), downtime(high)})}
	}
	stated := ranged("a", 2, 3, 4)
	stated.statesAssumption = true
	for want, shown := range map[string][]Shown{
		"": {ranged("a", 3, 3, 3.01), {Value: downtime(1)}},
		AssumesUsualOutages + " With 5 min to 1 d, the downtime of a is between 2.0 h and 5.0 h per year.":   {ranged("a", 2, 3, 5), ranged("b", 1, 4, 9)},
		AssumesUsualOutages + " With 5 min to 1 d, the downtime of 3 h is between 2.0 h and 5.0 h per year.": {ranged("a", 2, 3, 5), ranged("a", 1, 4, 9)},
		AssumesUsualOutages: {{Value: target.Span(downtime(3), nil)}},
	} {
		if got := AssumptionOf(shown); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	if got := AssumptionOf([]Shown{stated, ranged("b", 2, 3, 4)}); got != "" {
		t.Errorf("beside a summary: got %q", got)
	}
}
