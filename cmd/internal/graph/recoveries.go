package graph

import "slices"

// assignRecoveries accounts for `recovers in`, with which a caller stays down for a while after an outage of a
// dependency. Each box of the diagram shows the share of the downtime that it causes, and this downtime is added to the
// box of the dependency. A dependency that has no box, such as an expression, is skipped.
func (b *builder) assignRecoveries() {
	for node := range b.System.Nodes {
		if !b.System.Nodes[node].HasTail() { // The node has no `recovers in`.
			continue
		}
		recovery := eventOf(b.System.RecoveryEvent(node)) // the cause of downtime, which is named after the dependency
		i, drawn := b.nodeByID[recovery.name]
		if !drawn {
			continue
		}
		// Several callers may recover from the same dependency, but the cause must count only once.
		if box := &b.graph.Nodes[i]; !slices.Contains(box.events, recovery) {
			b.replaceCauses(box, append(box.events, recovery)) // recalculates the share of the box with this cause
		}
	}
}
