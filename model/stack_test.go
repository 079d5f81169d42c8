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

// TestStandbyOf has a service around a standby. It belongs to the standby only if the target of that name is one.
func TestStandbyOf(t *testing.T) {
	s := &System{Nodes: []Node{NewNode(Service, 1), NewNode(Standby), NewNode(Service), NewNode(Pool, 1)}}
	for i := range s.Nodes {
		s.Nodes[i].Name = "db"
	}
	for _, c := range []struct {
		target Target
		want   int
	}{
		{Target{Name: "db", Kind: StandbyTarget}, 1},
		{Target{Name: "db", Kind: ServiceTarget}, None},
		{Target{Name: "shop", Kind: StandbyTarget}, None},
		{Target{Name: "db", Kind: StandbyTarget, Node: 2}, None},
		{Target{Name: "db", Kind: StandbyTarget, Node: 3}, None},
	} {
		if got := s.StandbyOf(c.target); got != c.want {
			t.Errorf("%s %s at node %d: got %d, want %d", c.target.Kind, c.target.Name, c.target.Node, got, c.want)
		}
	}
}
