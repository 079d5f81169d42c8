package analyze

import (
	"fmt"
	"slices"

	"nines/cmd/internal/analyze/answer"
	"nines/model"
)

// This file finds the causes of downtime that an edit of a model has added or changed, so that fixes for those causes
// can be preferred.

// A causeKey identifies a cause of downtime across two versions of a model: by its name without indexes, and its kind.
type causeKey struct{ name, cause string }

// keyOf returns the key of a cause of downtime. Replicas such as db[1] and db[2] have the same key.
func keyOf(e model.Event) causeKey { return causeKey{name: model.Unindexed(e.Name), cause: e.Cause} }

// introducedBy finds the causes of downtime of the named target that are new or different in after, such as a new hard
// dependency or a slower failover. It returns a filter that accepts only the fixes for those causes. The filter is nil
// if there are no such causes, or if before does not have the target.
func introducedBy(before, after *model.System, target string) func(model.Improvement) bool {
	was := fingerprintCauses(before, target)
	if was == nil {
		return nil
	}
	introduced := map[causeKey]bool{}
	for key, fingerprint := range fingerprintCauses(after, target) {
		if was[key] != fingerprint {
			introduced[key] = true
		}
	}
	if len(introduced) == 0 {
		return nil
	}
	wasHard := hardDependencies(before, target)
	return func(fix model.Improvement) bool {
		if fix.Change.Softens() && wasHard[model.Unindexed(fix.Subject.Name)] {
			// The product may be nothing without it. A buffer fits only if the dependency itself has changed.
			return fix.Change != model.Optional && introduced[keyOf(fix.Subject)]
		}
		if fix.Change == model.SpreadOut || fix.Change == model.AddDomain || fix.Change == model.Unpin { // These only move replicas between domains.
			return introduced[placementKey]
		}
		return slices.ContainsFunc(fix.Affects, func(e model.Event) bool {
			// Most fixes help against one kind of cause, such as deploys. Softening a dependency helps against all.
			helps := e.Cause == fix.Subject.Cause || fix.Change.Softens()
			return helps && introduced[keyOf(e)]
		})
	}
}

// hardDependencies returns the names, without indexes, of the services, groups and components that the named target
// needs without tolerating their outages.
func hardDependencies(sys *model.System, target string) map[string]bool {
	hard := sys.Hard()
	names := map[string]bool{}
	seen := map[int]bool{}
	var visit func(node int)
	visit = func(node int) {
		n := &hard.Nodes[node]
		if seen[node] || n.Tolerates > 0 {
			return
		}
		seen[node] = true
		names[model.Unindexed(n.Name)] = true
		if n.Kind == model.Leaf {
			names[model.Unindexed(hard.Parts[n.Part].Name)] = true
		}
		for _, child := range n.Children {
			visit(child)
		}
	}
	visit(sys.Targets[slices.IndexFunc(sys.Targets, func(t model.Target) bool { return t.Name == target })].Node)
	return names
}

// placementKey stands for how the replicas of all groups are spread over failure domains.
var placementKey = causeKey{cause: "placement"}

// fingerprintCauses returns a fingerprint for each cause of downtime of the named target. A fingerprint is a text that
// is the same in two versions of a model unless the cause has changed. It returns nil if sys has no such target.
func fingerprintCauses(sys *model.System, target string) map[causeKey]string {
	t := slices.IndexFunc(sys.Targets, func(t model.Target) bool { return t.Name == target })
	if t < 0 {
		return nil
	}
	prints := fingerprints{}
	// Hard drops the soft dependencies. Below marks the target's node and its direct and indirect dependencies.
	isNeeded := sys.Hard().Below(sys.Targets[t].Node)
	for node, needed := range isNeeded {
		if needed {
			prints.addOwnFailures(sys, node)
			prints.addMembers(sys, node)
			prints.addRecovery(sys, node)
		}
	}
	for _, m := range sys.Maintenances {
		// Slots has one extra part per maintained component, which is down during the work. Use the first.
		work := &sys.Parts[m.Slots[0]]
		prints.add(m.Name, model.MaintenanceCause,
			m.Every,                        // the interval
			m.Together,                     // how many components are out of service at a time
			m.Anyway,                       // whether the work goes on while another component is down
			sys.Renewed(&m) != nil,         // whether it resets ages
			len(m.Takes),                   // the number of components
			answer.OwnUnavailability(work)) // changes with the duration of the work
	}
	// For each repair crew, record its size and the number of components that it repairs.
	for i := range sys.Crews {
		crew := &sys.Crews[i]
		prints.add(crew.Name, crew.Event().Cause, crew.Size, len(crew.Parts))
	}
	return prints
}

// fingerprints holds a text for each cause of downtime. The texts are only compared, and never shown.
type fingerprints map[causeKey]string

// add appends facts to the fingerprint of the cause with the given name and kind.
func (f fingerprints) add(name, cause string, facts ...any) {
	f[keyOf(model.Event{Name: name, Cause: cause})] += fmt.Sprintln(facts...)
}

// addOwnFailures records the unavailability of a leaf node, which is a component or the failures of a service itself.
// It ignores other nodes.
func (f fingerprints) addOwnFailures(sys *model.System, node int) {
	n := &sys.Nodes[node]
	if n.Kind != model.Leaf {
		return
	}
	part := &sys.Parts[n.Part]
	name := part.Name
	if part.Kind == model.ServiceItself {
		name = sys.Nodes[part.Owner].Name // the name of the service
	}
	f.add(name, part.Kind.Cause(), answer.OwnUnavailability(part), sys.RenewalInterval(n.Part))
}

// addMembers records two things about each component in a group node: the group's rule, such as 2 of 3, and the
// component's failure domain. It ignores services.
func (f fingerprints) addMembers(sys *model.System, node int) {
	group := &sys.Nodes[node]
	if group.Kind == model.Service {
		return
	}
	for _, child := range group.Children {
		member := &sys.Nodes[child]
		if member.Kind != model.Leaf {
			continue
		}
		part := &sys.Parts[member.Part]
		// K is the number of members that the group needs. Tolerates is how long it hides an outage.
		f.add(part.Name, part.Kind.Cause(), group.Kind, group.K, group.Tolerates)
		if part.Place != model.None && len(group.Children) > 1 {
			domain := &sys.Parts[part.Place]
			f.add(placementKey.name, placementKey.cause, domain.Name)
		}
	}
}

// addRecovery records how a node gets over a failure: by its recovery time, a failover, a leader election, or the
// rollback of a bad deploy.
func (f fingerprints) addRecovery(sys *model.System, node int) {
	// After a failover, a standby group may serve only a share of its requests until a timer expires.
	if reduced := sys.ReducedShare(node); reduced != nil {
		timerLeaf := &sys.Nodes[reduced.Children[0]]
		timer := &sys.Parts[timerLeaf.Part]
		servedShare := reduced.Covers
		f.add(timer.Name, timer.Kind.Cause(), servedShare)
	}
	n := &sys.Nodes[node]
	switch {
	case n.HasTail(): // The node needs time to recover after an outage.
		f.add(sys.RecoveryEvent(node).Name, model.RecoveryCause, n.Recovers)
	case n.Waiting != nil: // a standby group
		f.add(n.Name, model.TakeoverCause,
			n.Waiting.Detect,   // the time to detect the failure
			n.Waiting.Switch,   // the time to promote a replica
			n.Waiting.Succeeds, // the chance that the promotion works
			n.Waiting.Else)     // the time for a manual promotion
	case n.Elect != nil: // a quorum and its leader election
		f.add(n.Name, model.TakeoverCause, n.Elect)
	case n.Kind == model.Service && n.Deploys != model.None:
		d := &sys.Deploys[n.Deploys]
		// the mean number of bad deploys in production, and the share of requests that each one fails
		f.add(n.Name, model.DeploysCause, d.MeanLive(), d.Hits)
	}
}
