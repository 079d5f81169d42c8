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
		fix := model.Improvement{Change: model.CopyEach, Affects: partEvents(p.sys, slices.Concat(copies...))}
		fix.Edits = p.newEdits(model.CopyEach, []model.Pos{first.Pos})
		changed := p.loadEdited(fix.Edits)
		if changed == nil {
			continue
		}
		whole := p.text.Load(nil)
		members := componentsAt(whole, []model.Pos{first.Pos})
		fix.Parts = len(members)
		fix.Subject = fix.Affects[0]
		nameSubjects(&fix, declaredNames(partEvents(whole, members)), false /* areServices */)
		// A copy of a group also copies whatever only its members need, which is not meant here.
		if countFailing(changed) == countFailing(whole)+len(members) {
			fix.Takeover = addedFailoverTime(p.sys, changed)
			fixes = append(fixes, fix)
		}
	}
	return fixes
}

// countFailing returns the number of the parts of sys that can fail, apart from scheduled maintenance.
func countFailing(sys *model.System) (count int) {
	for i := range sys.Parts {
		if p := &sys.Parts[i]; p.Kind != model.PlannedWork && (p.Modes != nil || p.Static != nil) {
			count++
		}
	}
	return count
}

// componentsAt returns the components that are created at some positions, also for the services that inherit a clause.
func componentsAt(sys *model.System, at []model.Pos) (parts []int) {
	for i := range sys.Parts {
		if sys.Parts[i].Kind == model.Component && slices.Contains(at, sys.Parts[i].Pos) {
			parts = append(parts, i)
		}
	}
	return parts
}
