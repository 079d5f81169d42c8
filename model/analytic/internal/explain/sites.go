package explain

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"nines/model"
	"nines/model/analytic/internal/lists"
	"nines/model/analytic/internal/result"
	"nines/model/analytic/internal/structure"
)

// This file spreads replicas over one more site. A site is a failure domain with a name of its own, such as dc1.
// The fixes for an array of failure domains are in placement.go.

// A crowdedGroup is a redundant group that goes down with one of its sites, but would not with one more site.
type crowdedGroup struct {
	name    string
	moved   model.Pos // the replicas to spread, or the one member to move
	sites   []int     // in ascending order
	fullest int       // the site with the most members
}

// siteFixes proposes one more site for the crowded groups that t depends on, such as a third site for a quorum that sits
// in two. The groups in the same sites share a fix, because a service survives the loss of a site only if they all do.
func (p *proposer) siteFixes(t model.Target) []model.Improvement {
	var crowded []crowdedGroup
	for _, node := range hardDependencies(p.sys, t) {
		if g, ok := crowdedGroupOf(p.sys, &p.sys.Nodes[node]); ok {
			crowded = append(crowded, g)
		}
	}
	var fixes []model.Improvement
	for _, groups := range lists.Group(crowded, func(g crowdedGroup) string { return fmt.Sprint(g.sites) }) {
		sites := groups[0].sites
		fix := model.Improvement{Parts: len(sites), Change: model.AddSite, Affects: partEvents(p.sys, sites)}
		site := groups[0].fullest // which gets a twin, unless the model has one already
		if twin := unusedTwin(p.sys, site, sites); twin != model.None {
			site = twin
			fix.Where = p.sys.Parts[twin].Name
		}
		at := []model.Pos{p.sys.Parts[site].Pos}
		var names []string
		for _, g := range groups {
			if p.text.Edits(model.AddSite, []model.Pos{at[0], g.moved}) != nil {
				at = append(at, g.moved)
				names = append(names, g.name)
			}
		}
		if names == nil {
			continue
		}
		fix.Subject = structure.PartEvent(p.sys, site)
		fix.Subject.Name = result.Names(lists.Unique(names), "and")
		fix.Subjects = lists.Unique(names)
		fix.Subject.Title = ""
		if fix.Edits = p.newEdits(model.AddSite, lists.Unique(at)); fix.Edits != nil {
			fixes = append(fixes, fix)
		}
	}
	return fixes
}

// crowdedGroupOf returns n as a crowdedGroup, and reports whether it is one.
func crowdedGroupOf(sys *model.System, n *model.Node) (g crowdedGroup, ok bool) {
	spare := len(n.Children) - max(n.K, 1)
	if !n.Kind.IsGroup() && n.Kind != model.AtLeast || spare < 1 {
		return g, false
	}
	var members []*model.Part
	for _, child := range n.Children {
		if sys.Nodes[child].Kind != model.Leaf {
			return g, false
		}
		member := &sys.Parts[sys.Nodes[child].Part]
		if member.Place == model.None {
			return g, false
		}
		if site := &sys.Parts[member.Place]; strings.ContainsAny(site.Name, ".[") || declaredIn(member, site) {
			return g, false
		}
		members = append(members, member)
		g.sites = append(g.sites, member.Place)
	}
	slices.Sort(g.sites)
	g.sites = slices.Compact(g.sites)
	bySite := lists.Group(members, func(member *model.Part) int { return member.Place })
	slices.SortStableFunc(bySite, func(a, b []*model.Part) int { return len(b) - len(a) })
	fullest := bySite[0]
	moved := fullest[len(fullest)-1]
	g.name = model.Unindexed(cmp.Or(n.Name, moved.Group, moved.Name))
	g.moved = moved.Pos
	g.fullest = moved.Place

	// The replicas of one declaration are spread evenly. Of members that are declared one by one, only one moves.
	fullestThen := mostPerDomain(len(members), len(g.sites)+1)
	if slices.ContainsFunc(members, func(member *model.Part) bool { return member.Pos != moved.Pos }) {
		fullestThen = len(fullest) - 1
		if len(bySite) > 1 {
			fullestThen = max(fullestThen, len(bySite[1]))
		}
	}
	return g, len(fullest) > spare && fullestThen <= spare
}

// unusedTwin returns a failure domain that is declared together with site and is not among used, or model.None.
func unusedTwin(sys *model.System, site int, used []int) int {
	for i := range sys.Parts {
		other := &sys.Parts[i]
		isTwin := other.Kind == model.Domain && shareFailsClause(other.DeclaredModes(), sys.Parts[site].DeclaredModes())
		if isTwin && !slices.Contains(used, i) && !strings.ContainsAny(other.Name, ".[") {
			return i
		}
	}
	return model.None
}
