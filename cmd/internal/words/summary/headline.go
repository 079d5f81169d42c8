// Package summary decides what a reader sees first, in the same way for every command and for the page of nines watch.
//
//   - [Choose] picks the headline services of a model, and [Lead] the one that comes first.
//   - [Describe] joins a result with the facts about the model that are needed to explain it.
//   - [Of] turns such a service into a [Summary]: a headline and a few labeled lines.
//   - [Causes] groups the causes of downtime, and [Names.CompareCauses] joins those of several designs.
//   - [Services] picks the services of a comparison, and [Names] labels everything that is shown.
//
// The package returns plain text, and callers escape it for their output.
package summary

import (
	"slices"
	"strings"

	"nines/cmd/internal/words/lists"
	"nines/model"
)

// Choose returns the names of the services or systems that get the headline, in the order of the file.
//
// If selected is not empty, Choose returns the names in it that the model has. Next come the targets that the
// user has marked as the Entry. Otherwise the candidates are the systems of the model or, if it has none, its services,
// stores and standbys of services. The first of these rules that applies decides:
//  1. If some candidates have a requirement, and exactly one of these is not a dependency of the others, it is chosen.
//  2. If no candidate has a requirement, Choose looks at the services and stores that have one and that no candidate
//     depends on. If exactly one of these is not a dependency of the others, it is chosen.
//  3. If no candidate has a requirement, the Public candidates are chosen, whoever calls them.
//  4. All candidates that are not dependencies of other candidates are chosen. Those in the background do not
//     count; see foreground.
func Choose(sys *model.System, selected []string) []string {
	if len(selected) > 0 {
		return namesOf(targetsNamed(sys, selected))
	}
	if entries := lists.Filter(sys.Targets, func(t model.Target) bool { return t.Entry }); len(entries) > 0 {
		return namesOf(entries)
	}
	all := candidates(sys)
	if required := withRequirements(sys, all); len(required) > 0 {
		if top := topLevel(sys, required); len(top) == 1 {
			return namesOf(top)
		}
	} else if outside := requiredOutside(sys, all); len(outside) == 1 {
		return namesOf(outside)
	} else if public := lists.Filter(all, func(t model.Target) bool { return t.Public }); len(public) > 0 {
		return namesOf(public)
	}
	return namesOf(topLevel(sys, foreground(sys, all)))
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

// candidates returns the systems of a model or, if it has none, the targets that serve users. If it has none of those
// either, candidates returns the remaining targets, such as quorums. It never returns views; see ViewOf.
func candidates(sys *model.System) []model.Target {
	whole := lists.Filter(sys.Targets, func(t model.Target) bool { return ViewOf(sys, t) == "" })
	if systems := lists.Filter(whole, func(t model.Target) bool { return t.Kind == "system" }); len(systems) > 0 {
		return systems
	}
	if services := lists.Filter(whole, func(t model.Target) bool { return servesUsers(sys, t) }); len(services) > 0 {
		return services
	}
	return whole
}

// servesUsers reports whether t can be what users reach. That holds for every target but a group of components. A
// failover between regions, for example, is a standby of services.
func servesUsers(sys *model.System, t model.Target) bool {
	if t.Kind == "standby" {
		standby := sys.StandbyOf(t)
		return standby != model.None && sys.Stacked(standby)
	}
	return t.Kind != "quorum"
}

// requiredOutside returns the top-level services and stores that have a requirement and that none of the candidates
// depends on.
func requiredOutside(sys *model.System, candidates []model.Target) []model.Target {
	var nodes []int
	for _, t := range candidates {
		nodes = append(nodes, t.Node) // its index in the model's dependency graph
	}
	covered := sys.Below(nodes...) // by node: it is a candidate, or a candidate depends on it
	outside := lists.Filter(sys.Targets, func(t model.Target) bool {
		return !covered[t.Node] && servesUsers(sys, t) && ViewOf(sys, t) == ""
	})
	return topLevel(sys, withRequirements(sys, outside))
}

// ViewOf returns the name of the target that t is a view of, or "" if t is not a view. For example, "db.read" and
// "db.write" are views of the store "db". A target that counts only the long outages of a service is also a view.
func ViewOf(sys *model.System, t model.Target) string {
	store, isView := strings.CutSuffix(t.Name, ".read")
	if !isView {
		store, isView = strings.CutSuffix(t.Name, ".write")
	}
	isView = isView && t.Kind == "store"
	if t.Over == 0 && !isView { // Over is the length above which an outage counts
		return ""
	}
	for i := range sys.Targets {
		whole := &sys.Targets[i]
		isLongOutages := t.Over > 0 && whole.Over == 0 && whole.Node == t.Node && whole.Kind == t.Kind
		isOperation := isView && whole.Name == store && whole.Kind == "store"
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
