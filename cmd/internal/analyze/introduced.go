package analyze

import (
	"fmt"
	"slices"

	"nines/model"
	"nines/model/analytic"
)

// This file finds what an edit of a model has changed for a target, which is a service or system. A model is a graph of
// nodes, whose leaves refer to parts. A part is anything that can fail, such as a component or a failure domain.

// A causeKey identifies a cause of downtime across two versions of a model: by its name without indexes, and its kind.
type causeKey struct{ name, cause string }

// keyOf returns the map key for a cause of downtime: its name without indexes, and its kind of cause. So db[1] and
// db[2] have the same key for the same kind of cause.
func keyOf(e model.Event) causeKey { return causeKey{name: model.Unindexed(e.Name), cause: e.Cause} }

// introducedBy compares two versions of a model, to find what has changed for the named target. That can be a new hard
// dependency, or a component, group or schedule that is different now. It returns a function that reports whether a fix
// acts on such a change. It returns nil if nothing has changed, or if the target itself is new.
func introducedBy(before, after *model.System, target string) func(model.Improvement) bool {
	was := describeCauses(before, target)
	if was == nil {
		return nil
	}
	introduced := map[causeKey]bool{}
	for key, description := range describeCauses(after, target) {
		if was[key] != description {
			introduced[key] = true
		}
	}
	if len(introduced) == 0 {
		return nil
	}
	return func(fix model.Improvement) bool {
		if fix.Change == model.SpreadOut || fix.Change == model.AddDomain { // These only move replicas between domains.
			return introduced[placementKey]
		}
		// The fix must act on a changed cause. That cause must also be of the kind that the fix is for, such as deploys.
		// A fix that softens a dependency is the exception, because it helps against every kind.
		return slices.ContainsFunc(fix.Affects, func(e model.Event) bool {
			return introduced[keyOf(e)] && (e.Cause == fix.Subject.Cause || fix.Change.Softens())
		})
	}
}

// placementKey stands for how the replicas of all groups are spread over failure domains.
var placementKey = causeKey{cause: "placement"}

// describeCauses returns a fingerprint for each cause of downtime of the named target. A fingerprint is a text that is
// the same in two versions of a model unless the cause has changed. It returns nil if sys has no such target.
func describeCauses(sys *model.System, target string) map[causeKey]string {
	t := slices.IndexFunc(sys.Targets, func(t model.Target) bool { return t.Name == target })
	if t < 0 {
		return nil
	}
	descriptions := map[causeKey]string{}
	// add appends facts to the description of a cause. The descriptions are only compared, and never shown.
	add := func(name, cause string, facts ...any) {
		descriptions[keyOf(model.Event{Name: name, Cause: cause})] += fmt.Sprintln(facts...)
	}
	// Visit the target's node and its direct and indirect hard dependencies. Hard drops the soft dependencies, and Below
	// returns a flag for each node.
	for node, needed := range sys.Hard().Below(sys.Targets[t].Node) {
		n := &sys.Nodes[node]
		if !needed {
			continue
		}
		if n.Kind == model.Leaf { // a component, or the failures of a service itself
			part := &sys.Parts[n.Part]
			name := part.Name
			if part.Kind == model.ServiceItself {
				name = sys.Nodes[part.Owner].Name // the name of the service
			}
			add(name, part.Kind.Cause(), analytic.Down(part)) // Down is the part's own unavailability.
		}
		// For each component in a group, record how the group combines it with the others, and its failure domain.
		for _, child := range n.Children {
			member := &sys.Nodes[child]
			if member.Kind != model.Leaf || n.Kind == model.Service {
				continue
			}
			part := &sys.Parts[member.Part]
			// K is the number of members that the group needs. Tolerates is how long it hides an outage.
			add(part.Name, part.Kind.Cause(), n.Kind, n.K, n.Tolerates)
			// Place is the index of the failure domain, which is itself a part.
			if part.Place != model.None && len(n.Children) > 1 {
				add(placementKey.name, placementKey.cause, sys.Parts[part.Place].Name)
			}
		}
		// After a failover, a standby group may serve only a share of its requests for some time. The node share holds
		// that fraction in Covers. Its first child refers to a part that acts as the timer.
		if share := sys.ReducedShare(node); share != nil {
			timer := &sys.Parts[sys.Nodes[share.Children[0]].Part]
			add(timer.Name, timer.Kind.Cause(), share.Covers)
		}
		switch {
		case n.HasTail(): // The node needs time to recover after an outage.
			add(sys.RecoveryEvent(node).Name, model.RecoveryCause, n.Recovers)
		case n.Waiting != nil: // a standby group; "takeover" is the kind of cause for its failovers
			// the times to detect and to promote, the chance that the promotion works, and the time for a manual one
			add(n.Name, "takeover", n.Waiting.Detect, n.Waiting.Switch, n.Waiting.Succeeds, n.Waiting.Else)
		case n.Elect != nil: // a quorum and its leader election
			add(n.Name, "takeover", n.Elect)
		case n.Kind == model.Service && n.Deploys != model.None:
			d := &sys.Deploys[n.Deploys]
			// the mean number of bad deploys in production, and the share of requests that each one fails
			add(n.Name, "deploys", d.MeanLive(), d.Hits)
		}
	}
	for _, m := range sys.Maintenances {
		// A slot is a part that represents the work on one component. Its unavailability reflects the duration.
		slot := &sys.Parts[m.Slots[0]]
		add(m.Name, model.PlannedWork.Cause(),
			m.Every,      // the interval
			m.Together,   // how many components are out of service at a time
			m.Anyway,     // whether the work goes on while another component is down
			len(m.Takes), // the number of components
			analytic.Down(slot))
	}
	// For each repair crew, record its size and the number of components that it repairs.
	for i := range sys.Crews {
		crew := &sys.Crews[i]
		add(crew.Name, crew.Event().Cause, crew.Size, len(crew.Parts))
	}
	return descriptions
}
