package summary_test

import (
	"fmt"
	"slices"
	"testing"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/summary"
	"nines/model"
)

func TestCauseCountsReplicasOfModel(t *testing.T) {
	sys := &model.System{Targets: []model.Target{{Name: "app", Node: 3}}}
	for i, name := range []string{"pod[1]", "pod[2]", "pod[3]", "pod[4]"} {
		sys.Parts = append(sys.Parts, model.Part{Name: name, Kind: model.Component, Place: model.None})
		if i < 3 { // app does not use the last pod
			sys.Nodes = append(sys.Nodes, model.Node{Kind: model.Leaf, Part: i})
		}
	}
	sys.Nodes = append(sys.Nodes, model.Node{Kind: model.Pool, Children: []int{0, 1, 2}})
	for _, test := range []struct {
		low          float64
		suffix, want string
	}{
		{low: 0, want: "pod × 3"},
		{low: 9, want: "pod × 2"},
		{low: 0, suffix: model.DetectionSuffix, want: "pod × 3 (detection time)"},
	} {
		low, want := test.low, test.want
		r := model.Result{Target: sys.Targets[0]}
		for _, name := range []string{"pod[1]", "pod[3]"} {
			r.Budget = append(r.Budget, model.Cost{Name: name + test.suffix, Cause: "component", Share: 0.5, Down: 10, Low: low, High: 30})
		}
		rows, _ := judge.Causes(summary.ShownCauses(sys, r), true)
		if got := summary.NamesIn(sys).Cause(rows[0]); got != want || rows[0].Down != 20 {
			t.Errorf("with a lower bound of %g: got %q with %g s, want %q with 20 s", low, got, rows[0].Down, want)
		}
	}
}

// TestCauseCountsModesAndFailoversOfModel has three groups with one pod each, of which a simulation has seen two.
func TestCauseCountsModesAndFailoversOfModel(t *testing.T) {
	sys := &model.System{Targets: []model.Target{{Name: "app", Node: 6}}}
	for i := range 3 {
		sys.Parts = append(sys.Parts, model.Part{Name: fmt.Sprintf("pod[%d]", i+1), Kind: model.Component, Place: model.None})
		sys.Nodes = append(sys.Nodes, model.Node{Kind: model.Leaf, Part: i},
			model.Node{Kind: model.Pool, Name: fmt.Sprintf("db[%d]", i+1), Children: []int{2 * i}})
	}
	sys.Nodes = append(sys.Nodes, model.Node{Kind: model.Pool, Children: []int{1, 3, 5}})
	both := &[]model.ModeShare{{Name: "crash", Share: 0.9, Low: 1, High: 0.7}, {Name: "disk", Share: 0.1, High: 0.3}}
	crash := &[]model.ModeShare{{Name: "crash", Share: 1, Low: 1, High: 1}}
	r := model.Result{Target: sys.Targets[0], Budget: []model.Cost{
		{Name: "pod[1]", Cause: "component", Share: 0.3, Down: 30, Low: 25, High: 45, Modes: both},
		{Name: "pod[2]", Cause: "component", Share: 0.3, Down: 30, Low: 25, High: 45, Modes: both},
		{Name: "pod[3]", Cause: "component", Share: 0.27, Down: 27, Low: 25, High: 32, Modes: crash},
		{Name: "db[1]", Cause: "takeover", Share: 0.07, Down: 7, High: 20},
		{Name: "db[3]", Cause: "takeover", Share: 0.06, Down: 6, High: 20},
	}}
	r.Budget = summary.WithUnseenReplicas(sys, r) // A report stores these.
	rows, _ := judge.Causes(summary.ShownCauses(sys, r), true)
	var got []string
	for _, row := range rows {
		got = append(got, fmt.Sprintf("%s: %.6g s", summary.NamesIn(sys).Cause(row), row.Down))
	}
	want := []string{"pod × 3 (crash): 81 s", "db × 3 (failover time): 13 s", "pod × 3 (disk): 6 s"}
	if !slices.Equal(got, want) || len(r.Budget) != 6 {
		t.Errorf("got %q from %d causes, want %q from 6", got, len(r.Budget), want)
	}
}
