package model

import (
	"math"
	"slices"
)

// A round is one occurrence of a scheduled maintenance. Rounds run one at a time, so they can queue up in a backlog.
//
// A target is a service or system for which results are reported, and a part is anything that can fail.
//
// A maintenance is relevant to a target if it works on parts that the target depends on. An irrelevant maintenance can
// affect the target only by making a relevant round start late. Most such delays do not change the target's
// steady-state measures. This file finds the delays that do.

// addDelayingWork marks an irrelevant maintenance as relevant if it delays relevant maintenance in a way that changes
// the results. It marks every maintenance in such a backlog, up to the last relevant round. It reports whether it found
// any. The receiver records which parts and nodes are relevant.
func (r *relevance) addDelayingWork() bool {
	work := r.nonInspections()
	// Such a delay needs maintenance of both kinds.
	if !slices.ContainsFunc(work, r.isRelevantWork) || !slices.ContainsFunc(work, r.isIrrelevantWork) {
		return false
	}
	if r.allBacklogs == nil {
		const countRepairs = true // include the time that rounds wait for repairs
		r.allBacklogs = r.backlogs(work, negligibleDelay, countRepairs)
	}
	d := newDelays(r)
	var delaying []int
	for _, rounds := range r.allBacklogs {
		// Irrelevant rounds at the end of a backlog delay no relevant round.
		for len(rounds) > 0 && r.isIrrelevantWork(rounds[len(rounds)-1].maintenance) {
			rounds = rounds[:len(rounds)-1]
		}
		if d.changeResults(rounds) {
			for _, round := range rounds {
				delaying = append(delaying, round.maintenance)
			}
		}
	}
	for _, k := range delaying {
		// Mark the maintenance as relevant; see isRelevantWork.
		r.addPart(r.Maintenances[k].Slots[0])
	}
	return delaying != nil
}

// isRelevantWork reports whether the maintenance with the given index is relevant to the targets. A maintenance has
// auxiliary parts (Slots) that represent its work. It is relevant if the first of them is.
func (r *relevance) isRelevantWork(maintenance int) bool {
	return r.parts[r.Maintenances[maintenance].Slots[0]]
}

// isIrrelevantWork reports whether the maintenance with the given index is not relevant to the targets.
func (r *relevance) isIrrelevantWork(maintenance int) bool { return !r.isRelevantWork(maintenance) }

// delays decides whether the delays in a backlog of maintenance rounds affect the targets of a relevance.
type delays struct {
	*relevance
	timeMatters bool         // the results depend on the time of the week, or on the time since an inspection
	spares      map[int]int  // by part: the fewest spare members in any node that uses it
	essential   map[int]bool // by part: every target is down without it
	waitsCache  map[int]bool // caches the results of waitsForRelevant
}

// newDelays collects the facts about r's targets that are needed to judge delayed maintenance rounds. It finds the
// fewest spare members that cover each part, and the parts that every target needs in series. It also notes whether
// the time matters, because of weekly loads or traffic, opening or repair hours, or inspections.
func newDelays(r *relevance) *delays {
	d := &delays{relevance: r, spares: map[int]int{}, essential: map[int]bool{}, waitsCache: map[int]bool{}}
	for _, node := range r.nodeList {
		n := &r.Nodes[node]
		d.timeMatters = d.timeMatters || n.Weekly() // its load varies over the week
		for _, child := range r.Dependencies(node) {
			if leaf := &r.Nodes[child]; leaf.Kind == Leaf {
				d.spares[leaf.Part] = min(d.sparesOf(leaf.Part), n.spareMembers())
			}
		}
	}
	for _, part := range r.partList {
		k := r.planned[part] // the maintenance whose work the part represents, or None
		isInspection := k != None && r.Maintenances[k].Inspects
		hasRepairHours := r.Parts[part].Weekly()
		d.timeMatters = d.timeMatters || hasRepairHours || isInspection
	}
	users := map[int]int{} // by part: the targets that need it
	for _, t := range r.targets {
		// Service hours and a weekly traffic pattern also make the time matter.
		d.timeMatters = d.timeMatters || t.Hours != nil || t.Traffic != nil
		for _, part := range r.partsInSeries(t.Node, map[int]bool{}) {
			users[part]++
			d.essential[part] = users[part] >= len(r.targets)
		}
	}
	return d
}

// changeResults reports whether the irrelevant maintenance rounds in a backlog change the targets' steady-state
// measures by delaying the relevant rounds. The backlog must be empty or end with a relevant round.
// They do if a relevant round comes after an irrelevant one, and any of these holds:
//
//   - The relevant round can cause a skipped round, or the results depend on the time.
//   - The delay decides whether two rounds cause one outage or two.
//   - The delay makes the round less likely to coincide with the failure of a redundant part.
func (d *delays) changeResults(rounds backlog) bool {
	delayed := false // an irrelevant round has come before the current round
	// An earlier irrelevant round pauses while relevant parts are down. Later rounds therefore tend to start while
	// these parts are up, and not at a random moment.
	startsWhenUp := false
	lastOutage := None   // the position of the last relevant round that can take a target down
	interrupted := false // an irrelevant round has come since the round at lastOutage
	for i, round := range rounds {
		if d.isIrrelevantWork(round.maintenance) {
			delayed = true
			interrupted = true
			startsWhenUp = startsWhenUp || d.waitsForRelevant(round.maintenance)
			continue
		}
		m := &d.Maintenances[round.maintenance]
		outage := d.mayCauseOutage(m)
		if delayed {
			// The delay can make the maintenance skip a round, or the results depend on when the round happens.
			if round.skips || d.timeMatters {
				return true
			}
			// Two rounds cause one outage if they run back to back, and otherwise two. The delay can decide which.
			if outage && lastOutage != None {
				alwaysBackToBack := !interrupted && rounds[lastOutage].due == round.due
				if !alwaysBackToBack {
					return true
				}
			}
			// The delay makes the round less likely to coincide with the failure of a redundant part. That changes
			// nothing if the round avoids failures anyway, or if the parts that it takes out have no redundancy.
			avoidsFailures := !outage && m.waitsForRepairs()
			if startsWhenUp && !avoidsFailures && !d.takesOnlyEssential(m) {
				return true
			}
		}
		if outage {
			lastOutage = i
			interrupted = false
		}
	}
	return false
}

// waitsForRelevant reports whether the rounds of a maintenance pause while some relevant part is down.
func (d *delays) waitsForRelevant(maintenance int) bool {
	waits, known := d.waitsCache[maintenance]
	if !known {
		awaited := d.awaitedParts(&d.Maintenances[maintenance])
		waits = slices.ContainsFunc(awaited, func(p int) bool { return d.parts[p] })
		d.waitsCache[maintenance] = waits
	}
	return waits
}

// sparesOf returns the fewest spare members in any relevant node that uses a part, or math.MaxInt if no node uses it.
func (d *delays) sparesOf(part int) int {
	if spares, used := d.spares[part]; used {
		return spares
	}
	return math.MaxInt
}

// mayCauseOutage reports whether m may take a target down while nothing has failed. That is so if m works on a relevant
// failure domain, or on a relevant part with fewer spares than m takes out at once.
func (d *delays) mayCauseOutage(m *Maintenance) bool {
	outAtOnce := min(m.Together, len(m.Takes)) // Takes lists the parts to work on, at most Together at a time
	// A relevant part is a risk if it has fewer spares than are out at once. A failure domain always is a risk, because
	// it may contain all replicas. An entry of Takes is None if its part was left out of this system.
	return slices.ContainsFunc(m.Takes, func(p int) bool {
		return p != None && d.parts[p] && (d.Parts[p].Kind == Domain || d.sparesOf(p) < outAtOnce)
	})
}

// takesOnlyEssential reports whether each relevant part that m takes out is a single point of failure for all targets.
func (d *delays) takesOnlyEssential(m *Maintenance) bool {
	for _, p := range m.Takes {
		if p != None && d.parts[p] && !d.essential[p] {
			return false
		}
	}
	return true
}

// spareMembers returns the number of children that can certainly be down without failing any request to n. For a
// k-of-n gate, pool, quorum or standby, that is the number of children beyond the K that it needs. It is 0 for other
// kinds, and for a node with a load or a network.
func (n *Node) spareMembers() int {
	switch {
	case n.Loads != nil || n.Over != nil: // with a capacity limit or a network, any member may be needed
		return 0
	case n.Kind == AtLeast || n.Kind == Pool || n.Kind == Quorum || n.Kind == Standby:
		return len(n.Children) - max(n.K, 1) // K members must answer, and 0 means 1
	}
	return 0
}

// partsInSeries lists the parts that a node needs through series, services and calls alone. It skips the nodes in seen,
// and adds those that it visits.
func (s *System) partsInSeries(node int, seen map[int]bool) []int {
	if seen[node] {
		return nil
	}
	seen[node] = true
	var parts []int
	switch n := &s.Nodes[node]; n.Kind {
	case Leaf:
		parts = append(parts, n.Part)
	case Series, Service, Called:
		for _, child := range n.Children {
			parts = append(parts, s.partsInSeries(child, seen)...)
		}
	}
	return parts
}
