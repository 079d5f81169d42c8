package explain

import (
	"fmt"
	"slices"

	"nines/model"
	"nines/model/analytic/internal/lists"
	"nines/model/analytic/internal/result"
	"nines/model/analytic/internal/structure"
)

const (
	maxSoftened      = 3    // the most dependencies for which softening is proposed
	minSoftenedShare = 0.05 // the least share of the downtime that such a dependency must cause
)

// softenings proposes two fixes for the hard dependencies that cause the most downtime of t: make the dependency
// optional, or add a buffer that tolerates its short outages. causes lists the causes of t's downtime. It adds the
// longerTolerances.
//
// It picks up to maxSoftened dependencies, each of which causes at least minSoftenedShare of the downtime. It returns
// nil if the source of the model is not available.
//
// A standby or quorum usually holds data that the service cannot do without, so it gets only a buffer. A dependency
// that itself needs other services is too large a piece of the product to do without, so it gets neither fix. Nor
// does a part of the platform, such as a load balancer; see isPlatform.
func (p *proposer) softenings(t model.Target, causes []model.Cost) []model.Improvement {
	if p.text == nil {
		return nil
	}
	type weighted struct {
		node    int
		affects []model.Event
		share   float64
	}
	shares := sharesOf(causes)
	var dependencies []weighted
	for _, node := range softenableDependencies(p.sys, t) {
		affects := causesInside(p.sys, node)
		if share := shares.sum(affects); share >= minSoftenedShare {
			dependencies = append(dependencies, weighted{node: node, affects: affects, share: share})
		}
	}
	slices.SortStableFunc(dependencies, func(a, b weighted) int { return result.Descending(a.share, b.share) })

	var fixes []model.Improvement
	for _, d := range firstN(dependencies, maxSoftened) {
		n := &p.sys.Nodes[d.node]
		subject := model.Event{Name: n.Name, Title: n.Title, Cause: model.ComponentCause, Pos: n.Pos}
		if n.Kind == model.Leaf {
			subject = structure.PartEvent(p.sys, n.Part)
		}
		subject.Name = model.Unindexed(subject.Name)
		holdsData := p.sys.StandbyOf(model.Target{Node: d.node}) != model.None || n.Kind == model.Quorum
		for _, how := range []model.Change{model.Optional, model.Tolerate} {
			if how == model.Optional && holdsData {
				continue
			}
			fix := model.Improvement{Subject: subject, Parts: 1, Change: how, Affects: d.affects}
			if how == model.Tolerate {
				fix.Tolerates = model.DefaultBuffer
			}
			fix.Edits = p.newEdits(how, []model.Pos{subject.Pos})
			if fix.Edits != nil {
				fixes = append(fixes, fix)
			}
		}
	}
	return append(fixes, p.longerTolerances(t)...)
}

// longerTolerances proposes to lengthen each `tolerates` among the hard dependencies of t. All callers that tolerate the
// same outages of one dependency share a fix.
func (p *proposer) longerTolerances(t model.Target) []model.Improvement {
	sys := p.sys
	tolerant := slices.DeleteFunc(hardDependencies(sys, t), func(node int) bool { return sys.Nodes[node].Tolerates == 0 })
	nameOf := func(node int) string { return model.Unindexed(sys.NameOf(withoutOptions(sys, node))) }
	clauseOf := func(node int) string { return fmt.Sprint(nameOf(node), " ", sys.Nodes[node].Tolerates) }
	var fixes []model.Improvement
	for _, nodes := range lists.Group(tolerant, clauseOf) {
		first := &sys.Nodes[nodes[0]]
		fix := model.Improvement{
			Subject:   model.Event{Name: nameOf(nodes[0]), Cause: model.ComponentCause, Pos: first.Pos},
			Parts:     1,
			Change:    model.TolerateLonger,
			Tolerates: model.ToleranceFactor * first.Tolerates,
		}
		var at []model.Pos
		for _, node := range nodes {
			at = append(at, sys.Nodes[node].Pos)
			fix.Affects = append(fix.Affects, causesAndDomains(sys, node)...)
		}
		if fix.Edits = p.newEdits(model.TolerateLonger, lists.Unique(at)); fix.Edits != nil {
			fixes = append(fixes, fix)
		}
	}
	return fixes
}

// causesAndDomains is like causesInside, but includes the failure domains.
func causesAndDomains(sys *model.System, node int) []model.Event {
	return lists.Unique(append(causesInside(sys, node), partEvents(sys, partsAndDomains(sys, node))...))
}

// softenableDependencies returns the nodes that could become soft dependencies. It looks at the direct hard
// dependencies of t's services, and keeps components, named groups, and services that need no other service.
//
// It leaves out a component that represents a service's own failures. It also leaves out the only child of a service,
// because the service would be nothing without it.
func softenableDependencies(sys *model.System, t model.Target) []int {
	hard := sys.Hard() // the system without its soft dependencies
	var found []int
	for _, service := range nodesBelow(hard, t.Node) {
		if sys.Nodes[service].Kind != model.Service || len(sys.Nodes[service].Children) < 2 {
			continue
		}
		for _, child := range sys.Nodes[service].Children {
			// If requests have priorities, a node is copied for each priority (see [model.View]). The fix applies to
			// the original. Both the child and the dependency inside its options may be such copies.
			unwrapped := withoutOptions(sys, sys.Original(child))
			node := sys.Original(unwrapped)
			// The copies of a service share its bad deploys through a child that is itself a copy of the service.
			if node == sys.Original(service) {
				continue
			}
			if isSoftenable(sys, hard, node, service) && !slices.Contains(found, node) {
				found = append(found, node)
			}
		}
	}
	return found
}

// isSoftenable reports whether node, a direct dependency of service, is of a kind that could become a soft dependency.
// hard is sys without its soft dependencies.
func isSoftenable(sys, hard *model.System, node, service int) bool {
	n := &sys.Nodes[node]
	if model.IsPlatform(n.Name, n.Title) {
		return false
	}
	switch n.Kind {
	case model.Leaf:
		part := &sys.Parts[n.Part]
		isOwnFailure := part.Owner == service
		return part.Kind == model.Component && !isOwnFailure && !model.IsPlatform(part.Name, part.Title)
	case model.Service:
		isOtherService := func(below int) bool { return below != node && sys.Nodes[below].Kind == model.Service }
		return !slices.ContainsFunc(nodesBelow(hard, node), isOtherService)
	}
	return n.Name != "" // a named group
}

// withoutOptions unwraps a dependency. The options `calls`, `tolerates`, `hits` and `via` each wrap a dependency in an
// unnamed node. withoutOptions returns the node inside all such wrappers, or the given node if it is not a wrapper.
func withoutOptions(sys *model.System, node int) int {
	n := &sys.Nodes[node]
	if n.Name != "" { // a named node is a dependency in its own right
		return node
	}
	switch n.Kind {
	case model.Called, model.Tolerant, model.Mix:
		return withoutOptions(sys, n.Children[0])
	case model.Cached: // the second child is the dependency behind the cache
		return withoutOptions(sys, n.Children[1])
	}
	return node
}

// causesInside returns the causes of downtime that belong to node and to what it depends on. It leaves out failure
// domains, which usually hold other components too.
func causesInside(sys *model.System, node int) []model.Event {
	var events []model.Event
	for _, below := range nodesBelow(sys, node) {
		switch n := &sys.Nodes[below]; {
		case n.Kind == model.Leaf:
			events = append(events, structure.PartEvent(sys, n.Part))
		case sys.Timed(below): // a standby or an electing quorum
			events = append(events, structure.TakeoverEvent(n))
		case n.Kind == model.Service && n.Deploys != model.None:
			events = append(events, structure.DeploysEvent(sys, &sys.Deploys[n.Deploys]))
		}
	}
	return events
}
