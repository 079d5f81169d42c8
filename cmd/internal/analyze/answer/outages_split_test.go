package answer

import (
	"slices"
	"testing"

	"nines/model"
)

func TestSinglesThatKeepTheirOutages(t *testing.T) {
	sys := load(t, `component seen { fails every 9d repair 1h }
		component hidden { fails silent every 9d detect 1m repair 1h }
		service s { needs seen, hidden }`)
	for _, test := range []struct {
		name, how, cause string
		target           model.Target
		want             bool
	}{
		{name: "seen", want: true},
		{name: "seen", target: model.Target{UpAt: 0.8}, want: true},
		{name: "seen", target: model.Target{UpAt: 0.7}},
		{name: "seen", how: "undetected"},
		{name: "hidden", how: "undetected", want: true},
		{name: "hidden", how: "undetected", target: model.Target{Over: 60}},
		{name: "s", how: "undetected", cause: model.DeploysCause, want: true},
	} {
		event := model.Event{Name: test.name, Cause: test.cause}
		if i := slices.IndexFunc(sys.Parts, func(p model.Part) bool { return p.Name == test.name }); test.cause == "" {
			event = sys.PartEvent(i)
		}
		event.How = test.how
		s := &splitter{sys: sys, keeps: map[causeKey]bool{}}
		s.addSingles([]model.Single{{Event: event, Failing: 0.25}}, test.target)
		if got := s.keeps[keyOf(event)]; got != test.want {
			t.Errorf("%+v: got %t", test, got)
		}
	}
}

func TestOutagesOfStandbys(t *testing.T) {
	for _, test := range []struct {
		fails, settings       string
		mustAllFail, isOutage bool
	}{
		{fails: "every 9d", mustAllFail: true},
		{fails: "every 9d", settings: "switch 1m", isOutage: true},
		{fails: "every 9d", settings: "success 90% else 1h"},
		{fails: "silent every 9d detect 1m"},
	} {
		sys := load(t, "component a, b { fails "+test.fails+" repair 1h }\nstandby g { a, b "+test.settings+" }")
		node := slices.IndexFunc(sys.Nodes, func(n model.Node) bool { return n.Kind == model.Standby })
		for _, isSingle := range []bool{false, true} { // whether the failover is a single point of failure
			s := &splitter{sys: sys, keeps: map[causeKey]bool{keyOf(sys.FailoverEvent(node)): isSingle}}
			all, isOutage := s.mustAllFail(node, sys.Inside(node)), s.isOutageToFailOver(node)
			if all != test.mustAllFail || isOutage != (test.isOutage && isSingle) {
				t.Errorf("%+v, %t: got %t and %t", test, isSingle, all, isOutage)
			}
		}
	}
}
