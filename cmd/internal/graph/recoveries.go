package graph

import "slices"

// attributeRecoveries accounts for `recovers in`, with which a caller stays down for a while after an outage of a
// dependency. It adds that downtime to the share of the dependency. It skips a dependency that has no node of its own,
// such as an expression.
func (b *builder) attributeRecoveries() {
	for node := range b.System.Nodes {
		if !b.System.Nodes[node].HasTail() { // The node has no `recovers in`.
			continue
		}
		recovery := b.System.RecoveryEvent(node)
		i, drawn := b.index[recovery.Name]
		if !drawn {
			continue
		}
		g := &b.g.Nodes[i]
		e := event{name: recovery.Name, cause: recovery.Cause}
		if slices.Contains(g.events, e) { // another caller recovers from the same dependency
			continue
		}
		b.reattribute(g, append(g.events, e))
	}
}
