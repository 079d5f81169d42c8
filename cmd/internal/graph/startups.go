package graph

import "nines/cmd/internal/lists"

// linkStartNeeds adds an edge from box i of the diagram to each start dependency of the given components. It also
// charges two more causes of downtime to the box: waiting for those dependencies, and cold starts.
func (b *builder) linkStartNeeds(i int, parts []int) {
	var events []event
	linked := map[int]bool{} // by model node
	for _, part := range parts {
		p := &b.System.Parts[part]
		for _, node := range p.StartNeeds {
			events = append(events, eventOf(b.System.WaitingEvent(part, node)))
			if !linked[node] {
				linked[node] = true
				b.linkTo(i, node, Edge{Relation: Starts, Label: "to start"})
			}
		}
		for _, timer := range p.ColdStarts { // The model represents each cold start by a part that acts as a timer.
			events = append(events, eventOf(b.System.PartEvent(timer)))
		}
	}
	if events != nil {
		box := &b.graph.Nodes[i]
		b.replaceCauses(box, append(lists.Unique(events), box.events...))
	}
}
