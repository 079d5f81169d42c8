package lower

import (
	"slices"

	"nines/model"
)

// noteUnpausedMaintenance marks the targets above w for which a maintenance would pause during the hangs of a disputed
// part, if only the other targets did not exist. It now pauses only for what is known without any group.
func (l *Graph) noteUnpausedMaintenance(d watchedPart, w watcher) {
	p := &l.sys.Parts[d.part]
	deviations := l.unpausedMaintenance(d.part, w)
	if deviations == nil || !hasEffect(w.health, p) {
		return
	}
	disagrees := map[int]bool{}
	for _, other := range d.watchers {
		disagrees[other.node] = disagrees[other.node] || !sameEffect(w.health, other.health, p)
	}
	reachesOthers := l.nodesAbove(func(node int) bool { return disagrees[node] })
	reachesGroup := withCallers(l.sys, []int{w.node})
	for i, t := range l.markable {
		if reachesGroup[t.Node] && !reachesOthers[t.Node] {
			l.approximateBy(i, unpausedMaintenance, true, w.node, deviations)
			l.ReportAt("N342", l.detectionPos(w),
				"Results are too pessimistic, because maintenance does not pause when this group notices "+
					"a hang of `%s`, whose other users have other settings.", p.Template).
				Related(failurePos(p), "the failure").
				Help(withoutOthers).Approximates = true
		}
	}
}

// unpausedMaintenance returns the deviations of a watcher that notices the hangs of a part, if a maintenance would wait
// while that part is known to be down.
func (l *Graph) unpausedMaintenance(part int, w watcher) (all []deviation) {
	modes := l.sys.Parts[part].DeclaredModes()
	var busy, starts float64 // the share of time in which other parts are taken out, and how often that begins
	for _, m := range l.sys.Maintenances {
		if !m.Anyway && !m.Inspects && slices.Contains(m.Takes, part) {
			others := float64(len(m.Takes) - 1)
			starts += others / m.Every
			busy += others / m.Every * faultLength(l.sys.Parts[m.Slots[0]].Modes[0])
		}
	}
	if slices.ContainsFunc(modes, func(m model.Mode) bool { return m.Round != nil && !m.Round.Anyway }) {
		busy = 1
	}
	if busy == 0 || !noticesHangs(w.health) {
		return nil
	}
	for i, m := range modes {
		if m.Kind.Info().First != model.Lost {
			continue
		}
		length := faultLength(m)
		all = append(all, deviation{
			fault:   fault{part: part, mode: i, pessimistic: true},
			node:    w.node,
			member:  model.None,
			seconds: length,
			outage:  func(float64) (longer, decided float64) { return min(1, busy), min(1, busy+starts*length) },
		})
	}
	return all
}
