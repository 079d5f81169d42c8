package summary

import (
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/judge"
	"nines/model"
)

// rowLabels returns the labels of a comparison of designs.
func rowLabels(n *Names, limit int, designs ...*model.Explanation) string {
	var labels []string
	for _, row := range n.CompareCauses(designs, limit) {
		labels = append(labels, row.Label)
	}
	return strings.Join(labels, "; ")
}

// TestComparedOutsideServices checks that they are ranked only if some design has measured them.
func TestComparedOutsideServices(t *testing.T) {
	guess := model.StandIn{Least: 0.1, Most: 10}
	guessed := explanationOf(1, model.Cost{Name: "psp", Share: 0.6, StandIn: guess}, model.Cost{Name: "sms", Share: 0.3, StandIn: guess},
		model.Cost{Name: "db", Share: 0.098}, model.Cost{Name: "dns", Share: 0.001}, model.Cost{Name: "ntp", Share: 0.0009})
	measured := explanationOf(1, slices.Clone(guessed.Budget)...)
	measured.Budget[0].StandIn = model.StandIn{}
	for _, c := range []struct {
		designs []*model.Explanation
		want    string
	}{
		{[]*model.Explanation{guessed}, "db; dns; 2 outside services (not measured); 1 other"},
		{[]*model.Explanation{guessed, guessed}, "db; dns; 2 outside services (not measured); 1 other"},
		{[]*model.Explanation{guessed, measured}, "psp; db; dns; sms (not measured); 1 other"},
	} {
		if got := rowLabels(NamesIn(), judge.MaxCauses, c.designs...); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}

// TestComparedReplicasOfServices checks that the small replicas of at least three services share a row.
func TestComparedReplicasOfServices(t *testing.T) {
	names := NamesIn(loadSystem(t, `component pod { fails every 9d repair 5m }
		service a { runs pod x 2 }
		service b { runs pod x 2 }
		service c { runs pod x 2 }`))
	for share, want := range map[float64]string{0.09: "db; Replicas of 3 services", 0.1: "db; c.pod[1]; 2 others"} {
		x := explanationOf(1)
		for name, share := range map[string]float64{"db": 0.5, "a.pod[1]": 0.01, "b.pod[1]": 0.02, "c.pod[1]": share} {
			x.Budget = append(x.Budget, model.Cost{Name: name, Cause: model.ComponentCause, Share: share})
		}
		if got := rowLabels(names, 2, x, x); got != want {
			t.Errorf("%g: got %q, want %q", share, got, want)
		}
	}
}
