// Package summary decides what a reader sees first, in the same way for every command and for the page of nines watch.
//
//   - A [Story] holds the service that leads, the others to show, and the verdict on every requirement.
//   - [Describe] joins a result with the facts about the model that are needed to explain it.
//   - [Of] turns such a service into a [Summary]: a headline and a few labeled lines.
//   - [CaveatOf] finds the doubt that belongs beside a headline.
//   - [Causes] and [Names.GroupCauses] group the causes of downtime. [Names.CompareCauses] joins those of several designs.
//   - [Names] labels everything that is shown.
//
// The package returns plain text, and callers escape it for their output.
package summary

import (
	"slices"
	"strings"

	"nines/cmd/internal/words/lists"
	"nines/model"
)

// Choose returns the headline services in the order of the file: those that the user has selected or marked as the
// Entry, or else those that users call.
//
// Users call whatever nothing depends on. If only one of these, or of the services with an SLO, has a requirement and is
// no dependency of another such service, it stands alone. If none has a requirement, the Public services are chosen.
func Choose(sys *model.System, selected []string) []string {
	return ChooseAsCompiled(AsWritten(sys), selected)
}

// ChooseAsCompiled is Choose without AsWritten, so it can take a service that is called with a retry for one that users
// call. Like Watched, it names services that programs rely on, and is not for people.
func ChooseAsCompiled(sys *model.System, selected []string) []string {
	return chooseAmong(sys, withoutCalledStores(sys, candidates(sys)), selected)
}

// AsWritten returns a system in which each target is a dependency of all its callers in the model's source. Use it only
// to ask what depends on what.
//
// A caller can bypass the node of a target. With a retry or a timeout, it calls an inner node that lacks the target's
// random errors, and with a priority it calls a view. Such a node has the name of the target, and gets the target as a
// soft dependency here.
func AsWritten(sys *model.System) *model.System {
	nodeOf := make(map[string]int, len(sys.Targets))
	for _, t := range sys.Targets {
		nodeOf[t.Name] = t.Node
	}
	var nodes []model.Node // a copy of sys.Nodes, once one of them changes
	for i := range sys.Nodes {
		target, isTarget := nodeOf[sys.Nodes[i].Name]
		if !isTarget || target == i {
			continue
		}
		if nodes == nil {
			nodes = slices.Clone(sys.Nodes)
		}
		nodes[i].Uses = append(slices.Clip(nodes[i].Uses), target)
	}
	if nodes == nil {
		return sys
	}
	written := *sys
	written.Nodes = nodes
	return &written
}

func chooseAmong(sys *model.System, all []model.Target, selected []string) []string {
	if len(selected) > 0 {
		return namesOf(targetsNamed(sys, selected))
	}
	if entries := lists.Filter(sys.Targets, func(t model.Target) bool { return t.Entry }); len(entries) > 0 {
		return namesOf(entries)
	}
	top := namesOf(topLevel(sys, foreground(sys, all)))
	required := lists.Filter(withRequirements(sys, all), func(t model.Target) bool {
		return slices.Contains(top, t.Name) || t.Public || t.Kind == model.ServiceTarget && hasSLO(sys, t.Name)
	})
	if only := topLevel(sys, required); len(only) == 1 {
		return namesOf(only)
	}
	if public := lists.Filter(all, func(t model.Target) bool { return t.Public }); public != nil && required == nil {
		return namesOf(public)
	}
	return top
}

// foreground returns the targets that are not in the background or that have a requirement. If there are none, it
// returns all targets.
func foreground(sys *model.System, targets []model.Target) []model.Target {
	required := namesOf(withRequirements(sys, targets))
	found := lists.Filter(targets, func(t model.Target) bool { return !t.Background || slices.Contains(required, t.Name) })
	if len(found) == 0 {
		return targets
	}
	return found
}

// candidates returns the targets that can serve users or, if there are none, the others, such as quorums. A system
// represents the services that it consists of. There are no views among the candidates; see ViewOf.
func candidates(sys *model.System) []model.Target {
	var systems []int
	for _, t := range lists.Filter(sys.Targets, isSystem) {
		systems = append(systems, t.Node)
	}
	inSystem := sys.Below(systems...)
	whole := lists.Filter(sys.Targets, func(t model.Target) bool {
		return ViewOf(sys, t) == "" && (isSystem(t) || !inSystem[t.Node])
	})
	if services := lists.Filter(whole, func(t model.Target) bool { return servesUsers(sys, t) }); len(services) > 0 {
		return services
	}
	return whole
}

// withoutCalledStores removes the stores whose reads or writes another of the targets needs, as in `needs db.write`.
func withoutCalledStores(sys *model.System, targets []model.Target) []model.Target {
	var callers []int
	for _, t := range targets {
		if t.Kind != model.StoreTarget && !t.Background {
			callers = append(callers, t.Node)
		}
	}
	below := sys.Below(callers...)
	isCalled := map[string]bool{}
	for _, view := range sys.Targets {
		if view.Kind == model.StoreTarget && below[view.Node] {
			isCalled[ViewOf(sys, view)] = true
		}
	}
	return lists.Filter(targets, func(t model.Target) bool { return !isCalled[t.Name] })
}

func isSystem(t model.Target) bool { return t.Kind == model.SystemTarget }

// servesUsers reports whether t can be what users reach. That holds for every target but a group of components. A
// failover between regions, for example, is a standby of services.
func servesUsers(sys *model.System, t model.Target) bool {
	if t.Kind == model.StandbyTarget {
		standby := sys.StandbyOf(t)
		return standby != model.None && sys.Stacked(standby)
	}
	return t.Kind != model.QuorumTarget
}

// IsComponent reports whether the named target is a single component with a backup or a requirement, whose kind is
// "standby".
func IsComponent(sys *model.System, name string) bool {
	if p := sys.ProtectionOf(name); p != nil {
		return p.Standby == model.None && len(p.Holders) == 1 && sys.Parts[p.Holders[0]].Name == name
	}
	isTarget := func(t model.Target) bool { return t.Name == name && t.Kind == model.StandbyTarget }
	isPart := func(p model.Part) bool { return p.Name == name && p.Kind == model.Component }
	return slices.ContainsFunc(sys.Targets, isTarget) && slices.ContainsFunc(sys.Parts, isPart)
}

// ViewOf returns the name of the target that t is a view of, or "" if t is not a view. For example, "db.read" and
// "db.write" are views of the store "db". A target that counts only the long outages of a service is also a view.
func ViewOf(sys *model.System, t model.Target) string {
	store, isView := strings.CutSuffix(t.Name, ".read")
	if !isView {
		store, isView = strings.CutSuffix(t.Name, ".write")
	}
	isView = isView && t.Kind == model.StoreTarget
	if t.Over == 0 && !isView { // Over is the length above which an outage counts
		return ""
	}
	for i := range sys.Targets {
		whole := &sys.Targets[i]
		isLongOutages := t.Over > 0 && whole.Over == 0 && whole.Node == t.Node && whole.Kind == t.Kind
		isOperation := isView && whole.Name == store && whole.Kind == model.StoreTarget
		if isLongOutages || isOperation {
			return whole.Name
		}
	}
	return ""
}

// withRequirements returns the targets that have a requirement on themselves or on one of their views. A limit on data
// loss does not count, because it can name only a standby or store, whichever service it is meant for.
func withRequirements(sys *model.System, targets []model.Target) []model.Target {
	required := map[string]bool{}
	for _, q := range sys.Requirements {
		if q.IsAboutLoss() {
			continue
		}
		t := sys.Targets[q.Target]
		required[t.Name] = true
		required[ViewOf(sys, t)] = true // the key is "" if t is not a view, which matches no target
	}
	return lists.Filter(targets, func(t model.Target) bool { return required[t.Name] })
}

// topLevel returns the targets that no other of the given targets depends on. In a dependency cycle the targets depend
// on each other. They are all kept unless a target outside the cycle depends on them.
func topLevel(sys *model.System, targets []model.Target) []model.Target {
	roots := coveringRoots(sys, targets)
	return lists.Filter(targets, func(t model.Target) bool { return !hasRootAbove(sys, roots, t) })
}

// A root is a target together with everything that it depends on.
type root struct {
	node  int
	below []bool // by node: it is the root, or the root depends on it
}

// coveringRoots chooses a few of the targets as roots, so that every other target is a dependency of some root. It is
// then enough to compare each target with the roots, instead of with all targets.
func coveringRoots(sys *model.System, targets []model.Target) []root {
	var roots []root
	for _, t := range slices.Backward(targets) { // files usually declare dependencies first
		covered := slices.ContainsFunc(roots, func(r root) bool { return r.below[t.Node] })
		if !covered {
			roots = append(roots, root{node: t.Node, below: sys.Below(t.Node)})
		}
	}
	return roots
}

// hasRootAbove reports whether one of the roots depends on t, while t does not depend on that root.
func hasRootAbove(sys *model.System, roots []root, t model.Target) bool {
	var belowTarget []bool // computed only when needed
	for _, r := range roots {
		if r.node == t.Node || !r.below[t.Node] {
			continue
		}
		if belowTarget == nil {
			belowTarget = sys.Below(t.Node)
		}
		if !belowTarget[r.node] {
			return true
		}
	}
	return false
}

// targetsNamed returns the targets of sys that have one of the names, in the order of the file.
func targetsNamed(sys *model.System, names []string) []model.Target {
	return lists.Filter(sys.Targets, func(t model.Target) bool { return slices.Contains(names, t.Name) })
}

// namesOf returns the name of each target.
func namesOf(targets []model.Target) []string {
	names := make([]string, len(targets))
	for i, t := range targets {
		names[i] = t.Name
	}
	return names
}
