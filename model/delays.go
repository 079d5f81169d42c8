package model

import (
	"math"
	"slices"
)

// A target's own maintenance is the maintenance of the parts that it depends on. Other maintenance can only delay its
// rounds, and most delays leave the long-run measures as they are. This file finds the delays that do not.

// addDelayingWork adds the maintenances whose rounds delay relevant rounds in a way that matters. It reports whether
// there were any.
func (r *relevance) addDelayingWork() bool {
	work := r.takingOut()
	if !slices.ContainsFunc(work, r.isOwn) || !slices.ContainsFunc(work, r.isOther) {
		return false
	}
	if r.queued == nil {
		r.queued = r.backlogs(work, negligibleDelay, true)
	}
	d := newDelays(r)
	var delaying []int
	for _, rounds := range r.queued {
		for len(rounds) > 0 && r.isOther(rounds[len(rounds)-1].maintenance) {
			rounds = rounds[:len(rounds)-1]
		}
		if d.matter(rounds) {
			for _, round := range rounds {
				delaying = append(delaying, round.maintenance)
			}
		}
	}
	for _, k := range delaying {
		r.part(r.Maintenances[k].Slots[0])
	}
	return delaying != nil
}

func (r *relevance) isOwn(maintenance int) bool { return r.parts[r.Maintenances[maintenance].Slots[0]] }

func (r *relevance) isOther(maintenance int) bool { return !r.isOwn(maintenance) }

// delays decides whether the delays in a backlog matter to the targets of a relevance.
type delays struct {
	*relevance
	dated     bool         // the time of the week, or the time since an inspection, makes a difference
	spares    map[int]int  // by part: the fewest spare members in a node that uses it
	essential map[int]bool // parts without which every target is down
	shared    map[int]bool // by maintenance, once known: it waits for repairs of relevant parts
}

func newDelays(r *relevance) *delays {
	d := &delays{relevance: r, spares: map[int]int{}, essential: map[int]bool{}, shared: map[int]bool{}}
	for _, node := range r.nodeList {
		n := &r.Nodes[node]
		d.dated = d.dated || n.Weekly()
		for _, child := range r.Dependencies(node) {
			if leaf := &r.Nodes[child]; leaf.Kind == Leaf {
				d.spares[leaf.Part] = min(d.sparesOf(leaf.Part), n.spareMembers())
			}
		}
	}
	for _, part := range r.partList {
		k := r.planned[part]
		d.dated = d.dated || r.Parts[part].Weekly() || k != None && r.Maintenances[k].Inspects
	}
	users := map[int]int{} // by part: the targets that need it
	for _, t := range r.targets {
		d.dated = d.dated || t.Hours != nil || t.Traffic != nil
		for _, part := range r.partsInSeries(t.Node, map[int]bool{}) {
			users[part]++
			d.essential[part] = users[part] >= len(r.targets)
		}
	}
	return d
}

// matter reports whether other rounds in a backlog that ends with an own round change the long-run measures.
func (d *delays) matter(rounds backlog) bool {
	delayed := false     // another round has come before the one at hand
	onlyWhenUp := false  // one of those rounds waits for relevant parts, so the next one tends to find them up
	lastOutage := None   // the position of the last own round that can take a target down
	interrupted := false // another round has come since then
	for i, round := range rounds {
		if d.isOther(round.maintenance) {
			delayed = true
			interrupted = true
			onlyWhenUp = onlyWhenUp || d.waitsForRelevant(round.maintenance)
			continue
		}
		m := &d.Maintenances[round.maintenance]
		outage := d.mayCauseOutage(m)
		switch {
		case !delayed:
		case round.skips, d.dated:
			return true
		case outage && lastOutage != None && (interrupted || rounds[lastOutage].due != round.due):
			return true // the delay decides whether the two rounds are one outage or two
		case onlyWhenUp && (outage || !m.waitsForRepairs()) && !d.takesOnlyEssential(m):
			return true // the delay keeps the round from coinciding with the failure of a redundant part
		}
		if outage {
			lastOutage = i
			interrupted = false
		}
	}
	return false
}

func (d *delays) waitsForRelevant(maintenance int) bool {
	waits, known := d.shared[maintenance]
	if !known {
		waits = slices.ContainsFunc(d.awaited(&d.Maintenances[maintenance]), func(p int) bool { return d.parts[p] })
		d.shared[maintenance] = waits
	}
	return waits
}

func (d *delays) sparesOf(part int) int {
	if spares, used := d.spares[part]; used {
		return spares
	}
	return math.MaxInt
}

// mayCauseOutage reports whether m may take a target down while nothing has failed.
func (d *delays) mayCauseOutage(m *Maintenance) bool {
	return slices.ContainsFunc(m.Takes, func(p int) bool {
		return p != None && d.parts[p] && (d.Parts[p].Kind == Domain || d.sparesOf(p) < min(m.Together, len(m.Takes)))
	})
}

func (d *delays) takesOnlyEssential(m *Maintenance) bool {
	return !slices.ContainsFunc(m.Takes, func(p int) bool { return p != None && d.parts[p] && !d.essential[p] })
}

// spareMembers is the number of children that a node can certainly do without.
func (n *Node) spareMembers() int {
	switch {
	case n.Loads != nil || n.Over != nil:
		return 0
	case n.Kind == AtLeast || n.Kind == Pool || n.Kind == Quorum || n.Kind == Standby:
		return len(n.Children) - max(n.K, 1)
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
