package model

import "testing"

// TestSelects has a standby of two services that each answer all requests or none. Which of them is active matters only
// if a view of the standby shows it.
func TestSelects(t *testing.T) {
	const leaf, service, constant, standby = 0, 1, 2, 3
	for name, c := range map[string]struct {
		viewed []int
		want   bool
	}{
		"no view":                  {},
		"a view of the members":    {viewed: []int{service, service}},
		"a view without any parts": {viewed: []int{constant, constant}, want: true},
	} {
		s := &System{
			Parts: []Part{NewPart("pod")},
			Nodes: []Node{NewNode(Leaf), NewNode(Service, leaf), NewNode(Series), NewNode(Standby, service, service)},
		}
		s.Nodes[leaf].Part = 0
		s.Nodes[standby].Waiting = &Waiting{}
		if c.viewed != nil {
			view := NewNode(Standby, c.viewed...)
			view.Waiting = &Waiting{}
			view.View = &View{Of: standby}
			s.Nodes = append(s.Nodes, view)
		}
		if got := s.Selects(standby); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
