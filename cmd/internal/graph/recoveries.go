package graph

import "slices"

// attributeRecoveries accounts for `recovers in`, with which a caller stays down for a while after an outage of a
// dependency. Each box of the diagram shows the share of the downtime that it causes, and this downtime is added to the
// box of the dependency. A dependency that has no box, such as an expression, is skipped.
func (b *builder) attributeRecoveries() {
	for node := range b.System.Nodes {
		if !b.System.Nodes[node].HasTail() { // The node has no `recovers in`.
			continue
		}
		recovery := b.System.RecoveryEvent(node) // the cause of downtime, which is named after the dependency
		i, drawn := b.index[recovery.Name]
		if !drawn {
			continue
		}
		g := &b.g.Nodes[i]
		e := event{name: recovery.Name, cause: recovery.Cause}
		if slices.Contains(g.events, e) { // another caller recovers from the same dependency
			continue
		}
		b.reattribute(g, append(g.events, e)) // recalculates the share of g from its causes, which now include e
	}
}
