package explain

import (
	"maps"
	"slices"
	"strings"

	"nines/model"
	"nines/model/analytic/internal/result"
	"nines/model/analytic/internal/structure"
)

// tryOneMore works out one more part like those of a candidate: a further member of their group, or a second one beside a part that stands
// alone. It reports whether the change was kept for the availability.
func (a *adviser) tryOneMore(c *candidate) bool {
	part := &a.sys.Parts[c.parts[0]]
	if part.Kind != model.Component {
		return false
	}
	i := c.newImprovement(a.sys, redundancyChange(part, len(c.partsByCopy[0])), nil)
	if a.opts.Text != nil {
		if areInSeries(a.sys, c.parts) {
			return false
		}
		if i.Edits = a.newEdits(i.Change, c.sourcePositions(a.sys, i.Change)); i.Edits == nil {
			return false
		}
	}
	if !c.needsNewDiagram && a.opts.Asked == nil && a.downProbability-a.unavailabilityWith(a.blocksAndTheirDomains(c), structure.Perfect) < minSavedShare*a.downProbability {
		return false // not even perfect parts in perfect domains would help
	}
	changed := a.loadEdited(i.Edits)
	if a.opts.Text == nil && len(c.partsByCopy) <= maxCandidates {
		changed = a.sys
		for k := 0; k < len(c.partsByCopy) && changed != nil; k++ {
			changed = withOneMore(changed, c.partsByCopy[k])
		}
	}
	if changed == nil {
		return false
	}
	if i.Takeover = addedSwitchTime(a.sys, changed, part); i.Change == model.OneMore {
		if i.Where = domainsOfAddedParts(a.sys, changed, &a.sys.Parts[c.partsByCopy[0][0]]); len(c.partsByCopy) > 1 {
			i.Where = strings.TrimPrefix(i.Where[strings.LastIndexByte(i.Where, '.')+1:]+" of each copy", " of ")
		}
	}
	return a.evaluateChange(i, changed)
}

// redundancyChange returns the change that adds redundancy to so many parts like one. A part that is bought gets a fallback.
func redundancyChange(p *model.Part, count int) model.Change {
	if p.Bought && p.Group == "" && count == 1 {
		return model.Fallback
	}
	return model.OneMore
}

// blocksAndTheirDomains returns the blocks of a candidate and those of the domains around its parts.
func (f *failureAnalysis) blocksAndTheirDomains(c *candidate) []*structure.Block {
	around := map[int]bool{}
	for _, part := range c.parts {
		for domain := f.Sys.Parts[part].Place; domain != model.None; domain = f.Sys.Parts[domain].Place {
			around[domain] = true
		}
	}
	return slices.DeleteFunc(slices.Clone(f.blocks), func(b *structure.Block) bool { return !around[b.Part] && !slices.Contains(c.blocks, b) })
}

// tryTwoMoreVoters works out two more members where a majority is needed: with one more than an odd number, no more may fail than before.
func (a *adviser) tryTwoMoreVoters(c *candidate) {
	members := c.partsByCopy[0]
	if a.opts.Text == nil || len(c.parts) < 2 || !slices.ContainsFunc(a.sys.Nodes, func(n model.Node) bool {
		votes := n.Kind == model.Quorum || n.Kind == model.Vote || a.sys.Parts[members[0]].Group != ""
		return votes && len(n.Children) == len(members) && n.K == len(members)/2+1 && leavesOf(a.sys, &n, members[:1]) != nil
	}) {
		return
	}
	edits := a.newEdits(model.TwoMore, c.sourcePositions(a.sys, model.TwoMore))
	a.evaluateChange(c.newImprovement(a.sys, model.TwoMore, edits), a.loadEdited(edits))
}

// leavesOf returns the positions among the children of a node at which it has one of some parts.
func leavesOf(sys *model.System, n *model.Node, parts []int) (at []int) {
	for i, child := range n.Children {
		if child != model.None && sys.Nodes[child].Kind == model.Leaf && slices.Contains(parts, sys.Nodes[child].Part) {
			at = append(at, i)
		}
	}
	return at
}

// areInSeries reports whether several of some parts are in series somewhere, so that one more would only be one more to fail.
func areInSeries(sys *model.System, parts []int) bool {
	return len(parts) > 1 && slices.ContainsFunc(sys.Nodes, func(n model.Node) bool { return n.Kind == model.Series && len(leavesOf(sys, &n, parts)) > 1 })
}

// addedSwitchTime returns the switching time of the standby that a changed system has in the place of a part, or 0 if it has none.
func addedSwitchTime(sys, changed *model.System, part *model.Part) float64 {
	for _, n := range changed.Nodes {
		if part.Group != "" || n.Kind != model.Standby || slices.ContainsFunc(sys.Nodes, func(old model.Node) bool { return old.Name == n.Name }) {
			continue
		}
		if first := &changed.Nodes[n.Children[0]]; first.Kind == model.Leaf && changed.Parts[first.Part].Template == part.Template {
			return n.Waiting.Switch.Mean()
		}
	}
	return 0
}

// domainsOfAddedParts names the domains in which a changed system has more parts like one, unless these are declared in them.
func domainsOfAddedParts(sys, changed *model.System, like *model.Part) string {
	more := map[string]int{}
	for by, s := range map[int]*model.System{1: changed, -1: sys} {
		for i := range s.Parts {
			p := &s.Parts[i]
			if p.Template == like.Template && p.Kind == like.Kind && (like.Group == "" || p.Group == like.Group) && p.Place != model.None && !declaredIn(p, &s.Parts[p.Place]) {
				more[s.Parts[p.Place].Name] += by
			}
		}
	}
	maps.DeleteFunc(more, func(_ string, n int) bool { return n <= 0 })
	return result.List(slices.SortedFunc(maps.Keys(more), result.CompareNames), "and")
}

// declaredIn reports whether a part, or its group, is declared inside of a domain and so cannot be in another.
func declaredIn(p, domain *model.Part) bool {
	return strings.HasPrefix(p.Template, domain.Name+".") || strings.HasPrefix(p.Group, domain.Name+".")
}
