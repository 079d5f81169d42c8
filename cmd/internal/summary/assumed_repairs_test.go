package summary

import (
	"strings"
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
		{[]judge.AssumedPart{part("a", 0.000116)}, longer, "a fails at most about once a year (1 h per outage)"},
		{[]judge.AssumedPart{a, b}, longer, "b fails at most about 17.5 times a year, and a 8.7 times (1 h per outage)"},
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
	up := func(down float64) model.Value { return model.Share(model.Availability, model.ProbOf(down).Not()) }
	available := Shown{Service: "a", Value: target.Span(up(0.01), []model.Value{up(0.1), up(0.001)})}
	stated := ranged("a", 2, 3, 4)
	stated.statesAssumption = true
	for want, shown := range map[string][]Shown{
		"": {ranged("a", 3, 3, 3.01), {Value: downtime(1)}},
		AssumesUsualOutages + " With 5 min to 1 d, the downtime of a is between 2.0 h and 5.0 h per year.":                {ranged("a", 2, 3, 5), ranged("b", 1, 4, 9)},
		AssumesUsualOutages + " With 5 min to 1 d, the downtime of a is between 2.0 h and 5.0 h per year instead of 3 h.": {ranged("a", 2, 3, 5), ranged("a", 1, 4, 9)},
		AssumesUsualOutages + " With 5 min to 1 d, the downtime is between 2.0 h and 5.0 h per year.":                     {ranged("", 2, 3, 5), ranged("", 2, 3, 5)},
		AssumesUsualOutages + " With 5 min to 1 d, the availability of a is between 90.0 % and 99.900 %.":                 {available, ranged("b", 1, 4, 9)},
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

// TestAssumedOutagesInSummary has components that are down for 87.6 or 876 hours a year.
func TestAssumedOutagesInSummary(t *testing.T) {
	const (
		parts  = "component a { availability 99% }\ncomponent b { availability 90% }\ncomponent c { fails every 9d repair 1h }\n"
		ranged = "(between 2.0 h and 5.0 h if they last from 5 min to 1 d"
	)
	for _, c := range []struct {
		design, assumes, downtime string
		short, long               float64 // the hours of downtime with the shortest and the longest outages
	}{
		{"standby s { a, c switch 1m }", "outages of a last 1 h (88 a year)", ranged + ")", 2, 5},
		{"standby s { b, c switch 1m }", "outages of b last 1 h (876 a year)", ranged + ")", 2, 5},
		{"standby s { a x 2 switch 1m }", "outages of s.a last 1 h (88 a year each)", ranged + "; shorter ones mean more failovers)", 5, 2},
		{"standby s { a, b switch 1m }", "outages of a and b last 1 h", ranged + ")", 2, 5},
		{"standby s { a, c switch 1m }", "", "", 3, 3},
		{"service s { needs c }", "", "", 3, 3},
	} {
		sys := loadSystem(t, parts+c.design)
		sys.Cases = []model.Case{{Repair: model.ShortestRepair, Targets: []int{0}}, {Repair: model.LongestRepair, Targets: []int{0}}}
		resultWith := func(hours float64) model.Result {
			return model.Result{Target: sys.Targets[0], Values: []model.Value{
				{Measure: model.Downtime, Method: model.Exact, Value: hours * 3600},
				{Measure: model.Unavailability, Method: model.Exact, Value: hours / 8760},
			}}
		}
		r := resultWith(3)
		r.Cases = []model.Result{resultWith(c.short), resultWith(c.long)}
		r.Values[0] = r.Target.Span(r.Values[0], []model.Value{r.Cases[0].Values[0], r.Cases[1].Values[0]})
		if s := Of(Describe(sys, r), Options{}); lineOf(s, "Assumes") != c.assumes || lineOf(s, "") != c.downtime {
			t.Errorf("%+v: got %q", c, s.Lines)
		}
		got := Assumption(NewStory(sys, nil, []model.Result{r}, nil))
		if strings.HasPrefix(got, AssumesUsualOutages) != sys.Targets[0].Assumes.Repairs ||
			strings.HasSuffix(got, "of s is between 2.0 h and 5.0 h per year.") != (c.downtime != "") {
			t.Errorf("%+v: a picture says %q", c, got)
		}
	}
}
