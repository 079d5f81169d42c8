package explain

import (
	"slices"

	"nines/model"
	"nines/model/analytic/internal/lists"
)

// shardFixes proposes a copy for each member of the groups of t that need all their members, as shards do.
func (p *proposer) shardFixes(t model.Target) (fixes []model.Improvement) {
	var groups [][]int
	for _, node := range hardDependencies(p.sys, t) {
		n := &p.sys.Nodes[node]
		if n.Kind != model.Series && (n.Kind != model.Pool || n.K < len(n.Children)) {
			continue
		}
		var members []int
		for _, child := range n.Children {
			if leaf := &p.sys.Nodes[child]; leaf.Kind == model.Leaf && p.sys.Parts[leaf.Part].Group != "" {
				members = append(members, leaf.Part)
			}
		}
		groups = append(groups, lists.Group(members, func(part int) model.Pos { return p.sys.Parts[part].Pos })...)
	}
	groups = slices.DeleteFunc(groups, func(members []int) bool { return len(members) < 2 })
	for _, copies := range lists.Group(groups, func(members []int) model.Pos { return p.sys.Parts[members[0]].Pos }) {
		first := &p.sys.Parts[copies[0][0]]
		if model.IsHosted(first.Name, first.Title) || first.Modes != nil && !first.Automaton.Repairable() { // It is no shard.
			continue
		}
		fix := model.Improvement{Parts: len(copies[0]), Change: model.CopyEach, Affects: partEvents(p.sys, slices.Concat(copies...))}
		fix.Subject = fix.Affects[0]
		fix.Subject.Name = model.Unindexed(first.Name)
		fix.Edits = p.newEdits(model.CopyEach, []model.Pos{first.Pos})
		if changed := p.loadEdited(fix.Edits); changed != nil {
			fix.Takeover = addedFailoverTime(p.sys, changed)
			fixes = append(fixes, fix)
		}
	}
	return fixes
}
