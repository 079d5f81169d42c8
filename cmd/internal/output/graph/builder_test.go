package graph

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"nines/dsl"
	"nines/model"
)

// subjectOf returns the service s of a model, with the given causes of its downtime.
func subjectOf(t *testing.T, text string, causes ...model.Cost) *Subject {
	t.Helper()
	sys, mistakes := dsl.Load("x.nines", []byte(text), dsl.Options{})
	if sys == nil {
		t.Fatal(mistakes)
	}
	i := slices.IndexFunc(sys.Targets, func(target model.Target) bool { return target.Name == "s" })
	return &Subject{
		System:       sys,
		Targets:      sys.Targets[i : i+1],
		Explanations: []model.Explanation{{Result: model.Result{Target: sys.Targets[i], Budget: causes}}},
		Own:          func(int) (float64, bool) { return 0, false },
	}
}

func builderOf(t *testing.T, s *Subject) *builder {
	t.Helper()
	b, err := newBuilder(s)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func cost(name, cause string, share float64) model.Cost {
	return model.Cost{Name: name, Cause: cause, Share: share}
}

// sharesIn lists the boxes that have a share, with that in percent.
func sharesIn(boxes []Node) string {
	var list []string
	for _, n := range boxes {
		if n.Share > 0 {
			list = append(list, fmt.Sprintf("%s %.0f", n.Name, 100*n.Share))
		}
	}
	slices.Sort(list)
	return strings.Join(list, ", ")
}

func TestAvailabilityAtEndOfMission(t *testing.T) {
	s := subjectOf(t, `component fuse { fails every 5y }  component db { fails every 30d repair 1h }
service probe { needs fuse }  service shop { needs db }  service s { needs probe, shop }`)
	s.Explanations[0].At = model.Year
	values := []model.Value{model.Share(model.Availability, model.ProbOf(0.75)), model.Share(model.PointAvailability, model.ProbOf(0.5))}
	for i, want := range []float64{0.5, 0.25} {
		var box Node
		if builderOf(t, s).addAvailability(&box, "", &model.Result{Target: s.System.Targets[i], Values: values}); box.unavailability != want {
			t.Errorf("%s has the unavailability %v, want %v", s.System.Targets[i].Name, box.unavailability, want)
		}
	}
}

func TestOnlyServicesHaveHomes(t *testing.T) {
	s := subjectOf(t, `domain region { fails every 9y repair 1h  component pg { fails every 30d repair 1h }
standby db { pg x 2 }  service api { needs db } }  service s { needs region.api }`)
	if got := builderOf(t, s).serviceHomes(); len(got) != 1 {
		t.Errorf("got %v, want only that of region.api", got)
	}
}

func TestShareOfNetwork(t *testing.T) {
	s := subjectOf(t, `component a, b { fails every 30d repair 1h }
network wan { nodes a, b  link a - b fails every 9d repair 1h }  service s { needs a reaches b over wan }`,
		cost("a - b", model.LinkCause, 0.4), cost("a from b", model.PartitionCause, 0.25), cost("wan", model.MessagesCause, 0.2),
		cost("lan", model.MessagesCause, 0.1), cost("a", model.ComponentCause, 0.05))
	var box Node
	if builderOf(t, s).describeNetwork(&box, 0); math.Abs(box.Share-0.85) > 1e-12 {
		t.Errorf("got %+v, want the link, the partition and its own messages", box)
	}
}

func TestFailoversAfterLoss(t *testing.T) {
	for settings, want := range map[string]struct{ mayFail, isSlow bool }{
		"":                       {},
		"switch 1m":              {isSlow: true},
		"succeeds 90%":           {mayFail: true},
		"switch 1m succeeds 90%": {mayFail: true, isSlow: true},
	} {
		s := subjectOf(t, "component pg { fails every 30d repair 1h }  standby db { pg x 2 "+settings+" }  service s { needs db }")
		first := s.System.Parts[0].Name
		b := builderOf(t, s)
		if short := b.shortGroups(b.evaluateWithout([]string{first})); (short != nil) != want.isSlow {
			t.Errorf("%q: the loss of %s interrupts %q", settings, first, short)
		}
		if short := b.shortGroups(b.evaluateWithout([]string{s.System.Parts[1].Name})); short != nil {
			t.Errorf("%q: the loss of the spare interrupts %q", settings, short)
		}

		s.Down = []int{0}
		b = builderOf(t, s)
		root := s.Targets[0].Node
		if mayFail, slow := b.failoverMayFail(root), b.slowFailovers(root); mayFail != want.mayFail || slices.Contains(slow, "db") != want.isSlow {
			t.Errorf("%q: may fail: %v, slow: %q", settings, mayFail, slow)
		}
		if short := b.shortGroups(b.evaluateWithout([]string{first})); short != nil {
			t.Errorf("%q: after the failover, %q fall short", settings, short)
		}
	}
}
