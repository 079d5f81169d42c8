package explain

import (
	"fmt"
	"slices"
	"strings"

	"nines/model"
	"nines/model/analytic/internal/lists"
	"nines/model/analytic/internal/result"
)

// This file combines the candidates that have the same clause, such as ten databases with the same failover times. A
// team changes such a clause everywhere at once, and the change in one place may save too little to be listed.

// maxNamed is the most services or groups that a fix lists by name. For more, it gives only their number.
const maxNamed = 2

// mergeAlike returns the candidates with those that have the same clause combined, the heaviest first.
func (p *proposer) mergeAlike(candidates []*candidate) []*candidate {
	if !p.mergesAlike {
		return candidates
	}
	merged := mergeBy(candidates, func(c *candidate) string { return c.clause(p.sys) })
	slices.SortStableFunc(merged, func(a, b *candidate) int { return result.Descending(a.weight, b.weight) })
	return merged
}

// clause returns a text that is the same for candidates with the same deploys, the same failovers or the same failures
// of a service itself. It is "" for all other candidates.
func (c *candidate) clause(sys *model.System) string {
	switch {
	case c.standbys != nil:
		n := &sys.Nodes[c.standbys[0]]
		if n.Waiting == nil {
			return fmt.Sprintf("elect %#v", n.Elect)
		}
		w := n.Waiting
		return fmt.Sprintf("standby %v %#v %#v %v %#v %s", w.Rate, w.Detect, w.Switch, w.Succeeds, w.Else, w.By)
	case c.isDeploys():
		d := &sys.Deploys[c.blocks[0].Deploys]
		return fmt.Sprintf("deploys %v %#v %#v %v %v", d.Rate, d.Detect, d.Rollback, d.Hits, sys.AllowsCanary(d))
	case c.parts != nil && sys.Parts[c.parts[0]].Kind == model.ServiceItself && !sys.Parts[c.parts[0]].Bought:
		text := "itself"
		for _, m := range sys.Parts[c.parts[0]].DeclaredModes() {
			text += fmt.Sprintf(" %q %v %#v %#v %#v", m.Name, m.Kind, m.Every, m.Detect, m.Repair)
		}
		return text
	}
	return ""
}

// groupsOf splits c into the redundancy groups that get a replica of their own. The groups from one place in the source
// count as one, and so do the equal `runs` clauses of several services.
func (p *proposer) groupsOf(c *candidate) []*candidate {
	groups := c.splitByGroup(p.sys)
	if p.text == nil || len(groups) < 2 {
		return groups
	}
	first := func(g *candidate) *model.Part { return &p.sys.Parts[g.parts[0]] }
	groups = mergeBy(groups, func(g *candidate) string { return fmt.Sprintf("%#v", first(g).Pos) })
	// With prices, the cheapest plan may add a replica to only some of the services.
	if money := p.sys.Targets[0].Money; !p.mergesAlike || money != nil && money.Priced {
		return groups
	}
	needed := neededByPart(p.sys)
	return mergeBy(groups, func(g *candidate) string {
		part := first(g)
		if part.Kind != model.Component || part.Owner == model.None || part.Group == "" {
			return ""
		}
		// A fix of an imported model names the setting of one service.
		edits := p.text.Edits(model.OneMore, []model.Pos{part.Pos})
		if edits == nil || (model.Improvement{Edits: edits}).Settings() != nil {
			return ""
		}
		var places []int
		for _, member := range g.partsByCopy[0] {
			places = append(places, p.sys.Parts[member].Place)
		}
		return fmt.Sprint(needed[g.parts[0]], places)
	})
}

// neededByPart returns, for each part, the number of members that the first group with that part needs.
func neededByPart(sys *model.System) map[int]int {
	needed := map[int]int{}
	for _, n := range slices.Backward(sys.Nodes) {
		for _, child := range n.Children {
			if child != model.None && sys.Nodes[child].Kind == model.Leaf {
				needed[sys.Nodes[child].Part] = n.K
			}
		}
	}
	return needed
}

// mergeBy combines the candidates that have the same key, unless that is "". It keeps their order.
func mergeBy(candidates []*candidate, key func(*candidate) string) (merged []*candidate) {
	byKey := map[string]*candidate{}
	for _, c := range candidates {
		k := key(c)
		into := byKey[k]
		if into == nil {
			merged = append(merged, c)
			if k != "" {
				byKey[k] = c
			}
			continue
		}
		into.parts = append(into.parts, c.parts...)
		into.standbys = append(into.standbys, c.standbys...)
		into.events = append(into.events, c.events...)
		into.partsByCopy = append(into.partsByCopy, c.partsByCopy...)
		into.blocks = append(into.blocks, c.blocks...)
		into.needsNewDiagram = into.needsNewDiagram || c.needsNewDiagram
		into.weight += c.weight
	}
	for _, c := range merged {
		slices.Sort(c.parts)
		c.blocks = lists.Unique(c.blocks)
	}
	return merged
}

// declaredNames returns the names of events without indexes, each once.
func declaredNames(events []model.Event) []string {
	var names []string
	for _, e := range events {
		names = append(names, model.Unindexed(e.Name))
	}
	return lists.Unique(names)
}

// nameOfAll returns one name for the subjects of a fix, which have the given names. It lists a few, as in "db and
// cache". More of them are "9 services" or "9 groups".
func nameOfAll(names []string, areServices bool) string {
	switch {
	case areServices && len(names) > maxNamed:
		return fmt.Sprintf("%d services", len(names))
	case len(names) > maxNamed:
		return fmt.Sprintf("%d groups", len(names))
	}
	return result.List(names, "and")
}

// listSubjects names the subject of fix after all the names.
func listSubjects(fix *model.Improvement, names []string) {
	fix.Subject.Name = result.List(names, "and")
	fix.Subjects = names
}

// nameSubjects gives the subject of fix the nameOfAll.
func nameSubjects(fix *model.Improvement, names []string, areServices bool) {
	fix.Subject.Name = nameOfAll(names, areServices)
	fix.Subjects = nil
	if len(names) <= maxNamed {
		fix.Subjects = names
	}
}

// placeInEachGroup sets the place of fix from domain, the place of a new replica in the first copy of g, so that it covers
// all copies. It keeps only the innermost failure domain. The place is like "zone[2] of each copy" or "each of 9 services".
func placeInEachGroup(fix *model.Improvement, sys *model.System, g *candidate, domain string) {
	fix.Where = domain
	fix.InEachCopy = false
	if len(g.partsByCopy) == 1 {
		return
	}
	innermost := domain[strings.LastIndexByte(domain, '.')+1:]
	var groups []string
	for _, members := range g.partsByCopy {
		groups = append(groups, model.Unindexed(sys.Parts[members[0]].Group))
	}
	groups = lists.Unique(groups)
	all := nameOfAll(groups, sys.Parts[g.parts[0]].Owner != model.None)
	switch {
	case len(groups) > 1 && innermost == "":
		fix.Where = "each of " + all
	case len(groups) > 1:
		fix.Where = innermost + " for each of " + all
	default:
		placeInEachCopy(fix)
	}
}

// placeInEachCopy makes the place of fix cover all copies of one group.
func placeInEachCopy(fix *model.Improvement) {
	if fix.Where != "" {
		fix.Where = fix.Where[strings.LastIndexByte(fix.Where, '.')+1:] + " of "
	}
	fix.Where += "each copy"
	fix.InEachCopy = true
}
