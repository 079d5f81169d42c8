package summary

import (
	"strings"
	"testing"

	"nines/cmd/internal/judge"
	"nines/model"
)

// lineOf returns the text of the line of s with the given label, or "".
func lineOf(s Summary, label string) string {
	for _, line := range s.Lines {
		if line.Label == label {
			return strings.Join(line.Text, " ")
		}
	}
	return ""
}

func TestNotCounted(t *testing.T) {
	const (
		services = "component db { fails every 9d repair 1h }\nservice a { runs db x 1 }\nservice b { fails every 1y repair 1h }\n"
		untimed  = " (it has no `detect` or `switch`)"
	)
	for design, want := range map[string]string{
		"service s { needs a }":                             "",
		"service s { needs a  uses b }":                     "outages of b (optional)",
		"service s { needs any of (a, b) }":                 "the failover time of `any of (a, b)`" + untimed,
		"service s { needs a else b }":                      "the failover time of `a else b` (`else` is instant; a `standby` can have a `switch` time)",
		"standby p { a, b }\nservice s { needs p uses db }": "the failover time of `p`" + untimed + "; outages of db (optional)",
	} {
		sys := loadSystem(t, services+design)
		r := model.Result{Target: judge.TargetsNamed(sys, []string{"s"})[0]}
		if got := lineOf(Of(Describe(sys, r), Options{}), "Not counted"); got != want {
			t.Errorf("%s: got %q, want %q", design, got, want)
		}
	}
}

func TestHeadlineMeasureOfData(t *testing.T) {
	for kind, want := range map[string]model.Measure{model.StoreTarget: model.Durability, model.SystemTarget: model.Availability} {
		var s Service
		s.Target.Kind = kind
		s.Values = []model.Value{{Measure: model.DataLoss, Value: 1e-6}}
		if got := Measure(s); got != want {
			t.Errorf("%s: got %s, want %s", kind, got, want)
		}
	}
}

func TestCountsOnlyMachines(t *testing.T) {
	const pod = "component pod { fails every 9d repair 5m }\n"
	for design, want := range map[string]bool{
		"service s { needs pod }":              true,
		"service s { needs pod }\nmission 10h": false,
		"system s = pod":                       false,
	} {
		if sys := loadSystem(t, pod+design); CountsOnlyMachines(sys, sys.Targets[0]) != want {
			t.Errorf("%s: want %v", design, want)
		}
	}
}

func TestIsSinglePoint(t *testing.T) {
	for cause, want := range map[string]bool{model.ComponentCause: true, model.TakeoverCause: false, model.ReducedServiceCause: false} {
		if got := IsSinglePoint(model.Event{Name: "db", Cause: cause}); got != want {
			t.Errorf("%s: got %v", cause, got)
		}
	}
}
