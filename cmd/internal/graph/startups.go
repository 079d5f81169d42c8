package graph

import "nines/model"

// linkStartNeeds adds an edge from graph node i to each start dependency of the given parts, which is something that
// they need in order to start. The time that the parts spend waiting, and their cold starts, count toward the node's
// share of the downtime.
func (b *builder) linkStartNeeds(i int, parts []int) {
	var events []event
	linked := map[int]bool{} // by node
	listed := map[event]bool{}
	add := func(e model.Event) {
		if key := (event{name: e.Name, cause: e.Cause}); !listed[key] {
			listed[key] = true
			events = append(events, key)
		}
	}
	for _, part := range parts {
		p := &b.System.Parts[part]
		for _, node := range p.StartNeeds {
			add(b.System.WaitingEvent(part, node))
			if !linked[node] {
				linked[node] = true
				b.linkTo(i, node, Edge{Relation: Starts, Label: "to start"})
			}
		}
		for _, timer := range p.ColdStarts {
			add(b.System.PartEvent(timer))
		}
	}
	if events != nil {
		g := &b.g.Nodes[i]
		b.reattribute(g, append(events, g.events...))
	}
}
