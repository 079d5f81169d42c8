package explain

import (
	"fmt"
	"slices"

	"nines/model"
	"nines/model/analytic/internal/lists"
)

// This file proposes the settings that an import has recorded. Those that add a replica or a zone take the place of the
// edits of those fixes, and so are not proposed here.

// settingChanges are the kinds of those settings.
var settingChanges = []model.Change{model.Automate, model.AddCheck, model.NoDowntime, model.Unpin, model.ShareVolume}

// settingFixes proposes the settings of an imported model that act on some of the given parts.
func (p *proposer) settingFixes(parts []int) (fixes []model.Improvement) {
	declared := lists.Group(parts, func(part int) model.Pos { return p.sys.Parts[part].Pos })
	for _, how := range settingChanges {
		var each []model.Improvement
		for _, replicas := range declared {
			if fix, ok := p.settingFix(how, replicas); ok {
				each = append(each, fix)
			}
		}
		for _, together := range lists.Group(each, p.settingKey) {
			if fix := combined(together); p.ifNew(fix.Edits) != nil {
				fixes = append(fixes, fix)
			}
		}
	}
	return fixes
}

// settingFix returns the setting of one kind for some replicas, or for the failures of their service itself.
func (p *proposer) settingFix(how model.Change, replicas []int) (fix model.Improvement, ok bool) {
	first := &p.sys.Parts[replicas[0]]
	if (how == model.NoDowntime) != (first.Kind == model.ServiceItself) {
		return fix, false
	}
	fix = model.Improvement{Parts: len(replicas), Change: how, Edits: p.text.Edits(how, []model.Pos{first.Pos})}
	if fix.Settings() == nil {
		return fix, false
	}
	if (how == model.Unpin || how == model.ShareVolume) && first.Place != model.None {
		replicas = append(slices.Clip(replicas), first.Place)
	}
	fix.Affects = partEvents(p.sys, replicas)
	fix.Subject = fix.Affects[0]
	return fix, true
}

// settingKey returns a text that is the same for the settings that make one fix. A service survives the loss of a zone only
// if no pod is pinned to it, and one volume can serve several services. Probes and strategies are like other equal clauses.
func (p *proposer) settingKey(fix model.Improvement) string {
	switch {
	case fix.Change == model.Unpin:
		return fix.Affects[len(fix.Affects)-1].Name
	case fix.Change == model.ShareVolume, fix.Change != model.Automate && p.mergesAlike:
		return fix.Settings()[0].Text
	}
	return fmt.Sprint(fix.Settings())
}

// combined returns one fix that makes all of some fixes of the same kind.
func combined(fixes []model.Improvement) model.Improvement {
	all := fixes[0]
	all.Edits = nil
	all.Affects = nil
	for _, fix := range fixes {
		all.Edits = append(all.Edits, fix.Edits...)
		all.Affects = append(all.Affects, fix.Affects...)
	}
	all.Edits = lists.Unique(all.Edits)
	all.Affects = lists.Unique(all.Affects)
	return all
}

// hasSettingFor reports whether a wish for c only restates a setting that all its parts have, as a shorter detection time does
// for missing probes.
func (p *proposer) hasSettingFor(c *candidate, wish model.Change) bool {
	if c.parts == nil {
		return false
	}
	how := model.AddCheck
	if p.sys.Parts[c.parts[0]].Kind == model.ServiceItself {
		how = model.NoDowntime
	}
	lacksIt := func(part int) bool {
		return model.Improvement{Edits: p.text.Edits(how, []model.Pos{p.sys.Parts[part].Pos})}.Settings() == nil
	}
	isSame := how == model.AddCheck && wish == model.HalfDetect || how == model.NoDowntime && wish == model.HalfRepair
	return isSame && !slices.ContainsFunc(c.parts, lacksIt)
}
