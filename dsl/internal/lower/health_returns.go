package lower

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"nines/model"
)

// If all users of a domain have the same settings, these also change how long its faults last: the group takes its
// members back late, and a crew starts work when the group has noticed the failure. Otherwise a fault keeps its
// declared length, and a maintenance of the domains pauses only for what is known without any group. This file marks
// the targets for which that can matter, and whose results would be different without the other services.

// littleChange is the relative change of a downtime that needs no mark. It is 1%, less a margin for the estimate.
const littleChange = 0.01 / overlapMargin

// noteUnappliedReturns reports the groups that lose a change to the length of the faults of a disputed part.
func (l *Graph) noteUnappliedReturns(d watchedPart) {
	p := &l.sys.Parts[d.part]
	note := func(w watcher, format string) {
		at := cmp.Or(l.HealthSettings[l.sys.Nodes[w.node].Health].Rise, l.detectionPos(w))
		l.ReportAt("N342", at, format, p.Template).
			Related(failurePos(p), "the failure").
			Help(withoutOthers).Approximates = true
	}
	for _, w := range d.watchers {
		if !hasEffect(w.health, p) || w.ofServices {
			continue
		}
		if l.markTargetsOfOnly(w, d, model.DeclaredLength, l.unappliedReturns(d, w)) {
			note(w, "This setting does not change how long a failure of `%s` lasts, "+
				"because its other users have other settings.")
		} else if rise := l.HealthSettings[l.sys.Nodes[w.node].Health].Rise; rise != (model.Pos{}) {
			l.ReportAt("N342", rise,
				"`rise` does not apply after a failure of `%s`, whose other users see it recover at once.", p.Template).
				Related(failurePos(p), "the failure").
				Help(withoutOthers)
		}
		if l.markTargetsOfOnly(w, d, model.SharedDetection, l.unpausedMaintenance(d.part, w)) {
			note(w, "Results are too pessimistic, because maintenance does not pause when this group notices "+
				"a hang of `%s`, whose other users have other settings.")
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

// markTargetsOfOnly gives deviations to the targets above w that reach no watcher of the part with other settings. It
// reports whether it has marked any.
func (l *Graph) markTargetsOfOnly(
	w watcher, d watchedPart, why model.Approximation, deviations []deviation,
) (marked bool) {
	if deviations == nil {
		return false
	}
	pessimistic := !slices.ContainsFunc(deviations, func(x deviation) bool { return !x.pessimistic })
	p := &l.sys.Parts[d.part]
	disagrees := map[int]bool{}
	for _, other := range d.watchers {
		disagrees[other.node] = disagrees[other.node] || !sameEffect(w.health, other.health, p)
	}
	reachesOthers := l.nodesAbove(func(node int) bool { return disagrees[node] })
	reachesGroup := l.nodesAbove(func(node int) bool { return node == w.node })
	for i := range l.sys.Targets {
		if node := l.sys.Targets[i].Node; reachesGroup[node] && !reachesOthers[node] {
			l.approximateBy(i, why, pessimistic, deviations)
			marked = true
		}
	}
	return marked
}

// unappliedReturns returns the deviations of a watcher for which the faults of a part keep their declared length. It
// leaves out those that cannot change its downtime by more than littleChange.
func (l *Graph) unappliedReturns(d watchedPart, w watcher) (all []deviation) {
	p := &l.sys.Parts[d.part]
	overlap := l.overlapNeeded(w, d.part)
	for i, m := range p.DeclaredModes() {
		isFailure := m.Round == nil && m.Starts == nil
		if !isFailure || m.Repair == nil || m.Kind == model.FailByzantine || w.health.Standby && !m.Kind.Hidden() {
			continue
		}
		longer := meanReadmission(w.health)
		shorter := 0.0
		if m.Shift != nil || d.crewed && m.NeedsRepairer() { // the repair would begin when the group notices the failure
			longer += crashDelay(w.health)
			shorter = meanOf(m.Detect)
		} else if m.Kind != model.FailSilent { // only a fault that outlasts its detection removes the members
			if m.Kind == model.FailHang { // its harmless end counts too, once the members are removed
				longer += w.health.Wait()
			}
			longer *= detectedShare(m, w.health, p)
		}
		for _, change := range []float64{longer, -shorter} {
			share := math.Abs(change) / faultLength(m)
			if math.Pow(1+share, float64(1+overlap.failures)) <= 1+littleChange {
				continue
			}
			for _, member := range l.exposedMembers(w, d.part) {
				all = append(all, deviation{
					fault:   fault{part: d.part, mode: i, pessimistic: change < 0},
					node:    w.node,
					member:  member,
					seconds: math.Abs(change),
					outage:  overlap.during(math.Abs(change), share),
				})
			}
			// A part cannot fail while it is down, so longer faults are also slightly rarer.
			rarer := math.Abs(change) / m.Every.Mean()
			all = append(all, deviation{
				fault:   fault{part: d.part, mode: i, pessimistic: change > 0},
				node:    w.node,
				member:  model.None,
				seconds: faultLength(m),
				outage:  func(float64) (longer, decided float64) { return rarer * overlap.chance(), rarer },
			})
		}
	}
	return all
}

// detectedShare returns an upper bound on the share of the crashes or hangs in mode m that the settings h notice.
func detectedShare(m model.Mode, h *model.Health, p *model.Part) float64 {
	if m.Kind == model.FailHang {
		return exceeds(m.Detect, DetectionDelay(h, p)/2)
	}
	return exceeds(m.Repair, crashDelay(h)/2)
}

// exposedMembers returns the deviation.member of each deviation that the loss of a part gives a watcher. A pool that
// only lacks capacity loses at most the requests of the members inside the part.
func (l *Graph) exposedMembers(w watcher, part int) (positions []int) {
	n := &l.sys.Nodes[w.node]
	if !w.reroutes || n.Loads == nil || n.Kind != model.Pool {
		return []int{model.None}
	}
	for position, child := range n.Children {
		if slices.Contains(l.partsOfMember(child), part) {
			positions = append(positions, position)
		}
	}
	return positions
}

// meanReadmission returns the mean time for which a member stays removed after it has recovered. That happens at a
// random moment between two probes or trial requests.
func meanReadmission(h *model.Health) float64 {
	longest := h.LongestReadmission()
	return longest - min(longest, cmp.Or(h.Check.Every, longest))/2
}

// An overlap describes the further failures that a group needs, besides that of one part, in order to fail requests.
type overlap struct {
	failures int     // how many it needs at least
	down     float64 // the sum of the unavailabilities of the parts that can have them
	rate     float64 // the sum of their failure rates
}

// overlapNeeded returns the overlap with which a watcher fails requests after it has removed the members inside part.
func (l *Graph) overlapNeeded(w watcher, part int) (x overlap) {
	n := &l.sys.Nodes[w.node]
	if !w.reroutes || n.Loads != nil { // it may lack capacity without any further failure
		return x
	}
	lost := l.membersIn(w.node, part)
	stops := map[int]int{} // by part: how many of the remaining members it takes down
	for _, member := range l.memberComponents(n) {
		if slices.Contains(lost, member) {
			continue
		}
		for _, around := range l.sys.WithSurroundings(member) {
			stops[around]++
		}
	}
	mostStopped := 1
	for _, around := range slices.Sorted(maps.Keys(stops)) {
		if slices.Contains(l.sys.Enclosing(part), around) { // its failure stops the group anyway
			continue
		}
		mostStopped = max(mostStopped, stops[around])
		for _, m := range l.sys.Parts[around].DeclaredModes() {
			x.down += (faultLength(m) + meanReadmission(w.health)) / m.Every.Mean()
			x.rate += 1 / m.Every.Mean()
		}
		if static := l.sys.Parts[around].Static; static != nil {
			x.down += static.Q
		}
	}
	spare := len(n.Children) - len(lost) - max(n.K, 1)
	x.failures = 1 + spare/mostStopped
	x.down = min(1, x.down)
	return x
}

// chance returns an upper bound on the probability of the further failures at any one moment.
func (x overlap) chance() float64 { return math.Pow(x.down, float64(x.failures)) }

// during returns the outage from a period of the given seconds, which is the given share of the fault's length.
func (x overlap) during(seconds, share float64) outage {
	chance := x.chance()
	begins := 0.0 // the probability that the last of the failures comes in the period
	if x.failures > 0 {
		begins = seconds * x.rate * math.Pow(x.down, float64(x.failures-1))
	}
	return func(limit float64) (longer, decided float64) {
		if limit > 0 {
			return chance, min(1, begins+chance*share)
		}
		return chance, min(1, begins)
	}
}
