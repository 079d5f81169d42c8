package pitfall

import (
	"fmt"

	"nines/cmd/internal/words/quantity"
	"nines/dsl/syntax"
	"nines/model"
)

// This file finds clauses and measures that cover more, or less, than their author probably expects.

// statesUpAt reports whether n is an `up at` clause, or a system with that option.
func statesUpAt(n syntax.Node) bool {
	_, isClause := n.(*syntax.UpAt)
	system, isSystem := n.(*syntax.System)
	return isClause || isSystem && system.UpAt != nil
}

// partialOutagesNote returns a note for a limit on the number of outages that is missed only because partial outages
// count. The note suggests `up at 50%`, with which a service is up as long as half of its requests succeed.
//
// It returns nil unless the suggestion meets the limit and lowers the number of outages by a factor of 1.5. It also
// returns nil if the model has `up at` anywhere.
func (c *misreadingCheck) partialOutagesNote() *model.Diagnostic {
	const upAt = 0.5
	for _, q := range c.System.Requirements {
		t := c.System.Targets[q.Target]
		isUpperLimit := q.Measure == model.Outages && !q.AtLeast
		if !isUpperLimit || c.mentions(statesUpAt) {
			continue
		}
		limit := q.Bound.P // outages per year
		written, known := c.solveFor(editableCopy(c.System, t), model.Outages)
		if !known || written.Value <= limit {
			continue
		}
		sys := editableCopy(c.System, t)
		sys.Targets[0].UpAt = upAt
		sys.Nodes[t.Node].UpAt = upAt
		changed, known := c.solveFor(sys, model.Outages)
		if !known || changed.Value > limit || !differByFactor(written, changed, mediumFactor) {
			continue
		}
		return &model.Diagnostic{
			Code: "N339",
			Pos:  q.Pos,
			Summary: fmt.Sprintf("An outage counts even if only a few requests fail. If most requests must fail, the number "+
				"of outages of `%s` is %s per year, not %s.", t.Name, quantity.InProse(changed), quantity.InProse(written)),
			Help: "To count only those outages, add `up at 50%` to the service.",
		}
	}
	return nil
}

const announceHelp = "If scheduled maintenance should not count as a failure, add `announced` to it."

// firstMaintenanceNote returns a note for a service whose time to failure is short only because its first maintenance
// comes early. The time to failure counts from Monday at 00:00, so a maintenance on Tuesday ends it after a day.
//
// The time to failure must be at most half the mean time between outages. The maintenance must affect the service, be
// unannounced, and begin at about the time to failure. Only the services in c.Results are checked.
func (c *misreadingCheck) firstMaintenanceNote() *model.Diagnostic {
	for _, r := range c.Results {
		mttf, hasMTTF := r.Find(model.MTTF)
		outages, hasOutages := r.Find(model.Outages) // per year
		if !hasMTTF || !hasOutages {
			continue
		}
		// The MTTF is suspiciously short if it is at most the mean time between outages divided by largeFactor. That
		// mean time is Year/outages, but outages may be 0, so both sides are multiplied by outages.
		if mttf.Value*outages.Value > model.Year/largeFactor {
			continue
		}
		for _, m := range c.System.Maintenances {
			firstStart, interval := m.First, m.Every
			comesEarly := firstStart < interval
			isNearMTTF := firstStart/mediumFactor <= mttf.Value && mttf.Value <= firstStart*smallFactor
			isOutage := !m.Inspects && !m.Announced
			causesEarlyFailure := isOutage && comesEarly && isNearMTTF && affects(c.System, m.Takes, r.Target)
			if !causesEarlyFailure {
				continue
			}
			return &model.Diagnostic{
				Code: "N340",
				Pos:  m.Pos,
				Summary: fmt.Sprintf("The time to failure of `%s` counts from Monday at 00:00, so it mostly ends at the "+
					"first maintenance. In the long run, there is an outage every %s.",
					r.Target.Name, quantity.RoughDuration(model.Year/outages.Value)),
				Help: announceHelp,
			}
		}
	}
	return nil
}
