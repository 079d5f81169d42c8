package explain

import (
	"fmt"
	"slices"

	"nines/model"
	"nines/model/analytic/internal/lists"
)

// This file proposes fixes for repairs that wait for the morning.

// allHoursFixes proposes to repair the given parts at any hour. The failures that have the same hours share one fix,
// because the same people repair them.
func (p *proposer) allHoursFixes(parts []int) []model.Improvement {
	type failure struct {
		part int
		mode model.Mode
	}
	var waiting []failure
	for _, part := range parts {
		for _, m := range p.sys.Parts[part].DeclaredModes() {
			if m.Shift != nil {
				waiting = append(waiting, failure{part: part, mode: m})
			}
		}
	}
	hoursOf := func(f failure) string { return fmt.Sprint(f.mode.Shift.OnCall, f.mode.Shift.Hours) }
	var fixes []model.Improvement
	for _, failures := range lists.Group(waiting, hoursOf) {
		var at []model.Pos
		var repaired []int
		for _, f := range failures {
			at = append(at, f.mode.Pos)
			repaired = append(repaired, f.part)
		}
		fix := model.Improvement{Parts: 1, Change: model.AllHours, Affects: partEvents(p.sys, lists.Unique(repaired))}
		fix.Subject = model.Event{Cause: fix.Affects[0].Cause, Pos: at[0]}
		nameAfterParts(&fix, p.sys, repaired)
		for k := range p.sys.Crews { // the hours may be those of a crew
			crew := &p.sys.Crews[k]
			if slices.ContainsFunc(repaired, func(part int) bool { return slices.Contains(crew.Parts, part) }) {
				at = append(at, crew.Pos)
				fix.Affects = append(fix.Affects, crew.Event())
			}
		}
		if fix.Edits = p.newEdits(model.AllHours, lists.Unique(at)); fix.Edits != nil {
			fixes = append(fixes, fix)
		}
	}
	return fixes
}

// nameAfterParts names the subject of fix after some parts, as in "vm and db" or "5 components".
func nameAfterParts(fix *model.Improvement, sys *model.System, parts []int) {
	names := declaredNames(partEvents(sys, parts))
	if len(names) > maxNamed {
		fix.Subject.Name = fmt.Sprintf("%d components", len(names))
	} else {
		listSubjects(fix, names)
	}
}
