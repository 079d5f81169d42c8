package judge

import (
	"slices"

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
	return chooseAmong(sys, WithoutCalledStores(sys, HeadlineCandidates(sys)), selected)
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
		return NamesOf(TargetsNamed(sys, selected))
	}
	if entries := lists.Filter(sys.Targets, func(t model.Target) bool { return t.Entry }); len(entries) > 0 {
		return NamesOf(entries)
	}
	top := NamesOf(TopLevel(sys, Foreground(sys, all)))
	required := lists.Filter(WithRequirements(sys, all), func(t model.Target) bool {
		return slices.Contains(top, t.Name) || t.Public || t.Kind == model.ServiceTarget && hasSLO(sys, t.Name)
	})
	if only := TopLevel(sys, required); len(only) == 1 {
		return NamesOf(only)
	}
	if public := lists.Filter(all, func(t model.Target) bool { return t.Public }); public != nil && required == nil {
		return NamesOf(public)
	}
	return top
}

// Foreground returns the targets that are not in the background or that have a requirement. If there are none, it
// returns all targets.
func Foreground(sys *model.System, targets []model.Target) []model.Target {
	required := NamesOf(WithRequirements(sys, targets))
	found := lists.Filter(targets, func(t model.Target) bool { return !t.Background || slices.Contains(required, t.Name) })
	if len(found) == 0 {
		return targets
	}
	return found
}

// HeadlineCandidates returns the targets that can serve users or, if there are none, the others, such as quorums. A system
// represents the services that it consists of. There are no views among the candidates; see ViewOf.
func HeadlineCandidates(sys *model.System) []model.Target {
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

// WithoutCalledStores removes the stores whose reads or writes another of the targets needs, as in `needs db.write`.
func WithoutCalledStores(sys *model.System, targets []model.Target) []model.Target {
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
