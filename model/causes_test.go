package model

import "testing"

// TestDomainAsComponent checks that a component is reported as one, even if the engines treat it as a failure domain.
func TestDomainAsComponent(t *testing.T) {
	s := &System{Parts: []Part{{Kind: Component}, {Kind: Domain}, {Kind: Domain, IsComponent: true}}}
	for i, want := range []string{ComponentCause, DomainCause, ComponentCause} {
		if got := s.PartEvent(i).Cause; got != want || s.Parts[i].IsFailureDomain() != (want == DomainCause) {
			t.Errorf("part %d: got %q, a failure domain: %v", i, got, s.Parts[i].IsFailureDomain())
		}
	}
}

// TestOwnerOfLoss checks that a service owns its random errors, and no other reason why calls fail.
func TestOwnerOfLoss(t *testing.T) {
	const service, series = 0, 1
	s := &System{Nodes: []Node{service: NewNode(Service), series: NewNode(Series)}}
	shop := Target{Name: "shop", Kind: ServiceTarget, Node: service}
	errors := Event{Name: "shop", Cause: ErrorsCause}
	for _, c := range []struct {
		loss   Event
		target Target
		want   int
	}{
		{errors, shop, service},
		{Event{Name: "db", Cause: ErrorsCause}, shop, None},
		{Event{Name: "shop", Cause: TimeoutCause}, shop, None},
		{errors, Target{Name: "shop", Kind: SystemTarget, Node: service}, None},
		{errors, Target{Name: "shop", Kind: ServiceTarget, Node: series}, None},
	} {
		if got := s.OwnerOfLoss(c.loss, c.target); got != c.want {
			t.Errorf("%s in the %s at node %d: got %d, want %d", c.loss, c.target.Kind, c.target.Node, got, c.want)
		}
	}
}
