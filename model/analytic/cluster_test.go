package analytic

import (
	"math"
	"reflect"
	"testing"

	"nines/model"
	"nines/model/modeltest/sketch"
)

// TestClusters holds targets apart that share zones alone, and evaluates them
// together where a target depends on both. The figures are the same.
func TestClusters(t *testing.T) {
	apart, together := sketch.Standbys(3, false), sketch.Standbys(3, true)
	divided := func(sys *model.System) (lists [][]int) {
		for _, s := range jointProblems(t, sys) {
			lists = append(lists, s.index)
		}
		return lists
	}
	if got, want := divided(&apart.System), [][]int{{0}, {1}, {2}, {3}}; !reflect.DeepEqual(got, want) {
		t.Errorf("apart: got %v, want %v", got, want)
	}
	if got, want := divided(&together.System), [][]int{{0}, {1}, {2, 6}, {3}, {4, 5}}; !reflect.DeepEqual(got, want) {
		t.Errorf("together: got %v, want %v", got, want)
	}
	some, _, err := Evaluate(t.Context(), &apart.System, Options{At: 50})
	if err != nil {
		t.Fatal(err)
	}
	all, _, err := Evaluate(t.Context(), &together.System, Options{At: 50})
	if err != nil {
		t.Fatal(err)
	}
	for i, r := range some {
		if all[i].Target.Name != r.Target.Name {
			t.Fatalf("%s is where %s should be", all[i].Target.Name, r.Target.Name)
		}
		for _, v := range r.Values {
			w, ok := all[i].Find(v.Measure)
			if !ok || math.Abs(w.Value-v.Value) > 1e-9*v.Value {
				t.Errorf("%s.%s: %v alone, %v with all", r.Target.Name, v.Measure, v.Value, w.Value)
			}
		}
	}
}

// TestClustersLimit evaluates ten standbys in the same zones, whose chain would
// have more than 1e9 states.
func TestClustersLimit(t *testing.T) {
	s := sketch.Standbys(10, false)
	results, _, err := Evaluate(t.Context(), &s.System, Options{Targets: []string{"db3", "db7"}, MaxStates: 100})
	if err != nil {
		t.Fatal(err)
	}
	if a, b := results[0].Values[1].Value, results[1].Values[1].Value; a != b || !(a > 0) {
		t.Errorf("unavailabilities %v and %v", a, b)
	}
}
