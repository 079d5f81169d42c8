package analytic

import (
	"reflect"
	"testing"

	"nines/model"
	"nines/model/modeltest/sketch"
)

// TestStudies lets a service need one standby and use another in the same zones.
// It is evaluated without the other, but for the time that it is degraded, which
// is what the joint chain says.
func TestStudies(t *testing.T) {
	s := sketch.Standbys(2, false)
	a, b := s.Targets[0].Node, s.Targets[1].Node
	needs := s.Add(model.Node{Kind: model.Service, Name: "needs", Deploys: model.None, Children: []int{a}})
	uses := s.Add(model.Node{Kind: model.Service, Name: "uses", Deploys: model.None, Children: []int{a}, Uses: []int{b}})
	s.Targets = nil
	s.Target("needs", needs)
	s.Target("uses", uses)
	s.Target("both", s.Series(a, b))
	all := jointProblems(t, &s.System)
	if got := [][]int{all[0].index, all[1].index, all[2].index}; !reflect.DeepEqual(got, [][]int{{0}, {1}, {2}}) || len(all[1].sys.Nodes[uses].Uses) > 0 {
		t.Errorf("got %v", got)
	}
	r := evaluate(t, &s.System, Options{})
	used, needed, joint := r["uses"], r["needs"], r["both"]
	for _, v := range used.Values {
		w, _ := needed.Find(v.Measure)
		if v.Measure == model.Degraded {
			alone, _ := needed.Find(model.Availability)
			both, _ := joint.Find(model.Availability)
			w.Value = alone.Value - both.Value
		}
		if !near(v.Value, w.Value, 1e-9) {
			t.Errorf("%s is %v, want %v", v.Measure, v.Value, w.Value)
		}
	}
}

// jointProblems are those of all targets of a system where nothing is divided into cells.
func jointProblems(t *testing.T, sys *model.System) []*subproblem {
	all := make([]int, len(sys.Targets))
	for i := range all {
		all[i] = i
	}
	return newPlanner(t.Context(), sys, len(all), &Options{plan: plan{without: map[string]bool{"cells": true}}}).smallChains(all)
}
