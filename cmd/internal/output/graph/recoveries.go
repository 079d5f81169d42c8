package graph

import "slices"

// assignRecoveries adds the downtime from `recovers in` to the boxes of the diagram. If web stays down for a minute
// after each outage of db, that minute counts toward the share of the downtime in db's box. A dependency that has no
// box, such as an expression, is skipped.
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
