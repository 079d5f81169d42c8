package explain

import (
	"slices"

	"nines/model"
	"nines/model/analytic/internal/lists"
	"nines/model/analytic/internal/structure"
)

// withTailFixes adds to fixes one proposal for each recovery tail that t depends on, and returns them. A recovery tail
// (`recovers in`) is the time that a service stays down after an outage of a dependency. The proposal halves it.
//
// Fewer outages of the dependency also mean fewer tails. So withTailFixes adds the tail to the Affects of each existing
// fix that makes those outages rarer.
func (p *proposer) withTailFixes(fixes []model.Improvement, t model.Target) []model.Improvement {
	var tails []int
	for _, node := range structure.Below(p.sys.Hard(), t.Node, nil) {
		if p.sys.Nodes[node].HasTail() {
			tails = append(tails, node)
		}
	}
	// Each group holds the tails of one dependency.
	for _, nodes := range lists.Group(tails, p.sys.RecoveryEvent) {
		recovery := p.sys.RecoveryEvent(nodes[0])
		inside := lists.Set(causesInside(p.sys, nodes[0]))
		for i := range fixes {
			fix := &fixes[i]
			avoidsOutages := fix.Change.Adds() || fix.Change.Softens() ||
				fix.Change == model.HalfBad || fix.Change == model.SpreadOut
			if avoidsOutages && slices.ContainsFunc(fix.Affects, func(e model.Event) bool { return inside[e] }) {
				fix.Affects = append(slices.Clip(fix.Affects), recovery)
			}
		}
		var at []model.Pos
		for _, node := range nodes {
			at = append(at, p.sys.Nodes[node].Pos)
		}
		if edits := p.newEdits(model.HalfRepair, at); edits != nil {
			fixes = append(fixes, model.Improvement{
				Subject: recovery,
				Parts:   1,
				Change:  model.HalfRepair,
				Edits:   edits,
				Affects: []model.Event{recovery},
			})
		}
	}
	return fixes
}
