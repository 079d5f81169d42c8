package explain

import (
	"slices"

	"nines/model"
	"nines/model/analytic/internal/structure"
)

// A start dependency is something that a component needs only to start, such as an image registry. Its failure takes
// nothing down by itself, so the decision diagram shows no gain from improving it. This file makes the parts behind
// start dependencies candidates for fixes, and weights them by the time that other parts spend waiting for them.

// withStartParts returns parts together with the timers of their cold starts and the parts behind their start
// dependencies, in ascending order. It follows the start dependencies of the added parts too.
func withStartParts(sys *model.System, parts []int) []int {
	if !sys.HasStartNeeds() {
		return parts
	}
	all := slices.Clone(parts)
	seen := map[int]bool{} // the start dependencies, by node
	for k := 0; k < len(all); k++ {
		p := &sys.Parts[all[k]]
		if p.Kind == model.ColdStart {
			continue
		}
		all = append(all, p.ColdStarts...)
		for _, node := range p.StartNeeds {
			if !seen[node] {
				seen[node] = true
				all = append(all, sys.PartsBehind(node)...)
			}
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// addSharedStartParts makes a candidate of each part that submodels share as a start dependency, unless it is one
// already. shared lists all parts that submodels share.
func (l *candidateList) addSharedStartParts(shared []int) {
	for _, part := range shared {
		isListed := slices.ContainsFunc(l.all, func(c *candidate) bool { return slices.Contains(c.parts, part) })
		if !isListed && l.sys.WaitingEventsBehind([]int{part}) != nil {
			c := l.addPart(&structure.Block{Part: part, Deploys: model.None}, part, 0)
			c.needsNewDiagram = true
		}
	}
}

// addWaits raises the weight of each candidate for improvement in l. It adds the share of the downtime, taken from
// shares, in which other parts cannot start because they wait for the candidate's parts.
func (l *candidateList) addWaits(shares causeShares) {
	if !l.sys.HasStartNeeds() {
		return
	}
	for _, c := range l.all {
		c.weight += shares.sum(l.sys.WaitingEventsBehind(c.parts))
	}
}

// waitsShortenedBy returns the events of waiting for a start dependency that become shorter if the change how is made
// to c. These are the waits of other parts for c and, if the change adds a replica, the waits of c itself.
func waitsShortenedBy(sys *model.System, c *candidate, how model.Change) []model.Event {
	if c.parts == nil || !sys.HasStartNeeds() {
		return nil
	}
	events := sys.WaitingEventsBehind(c.parts)
	if !how.Adds() {
		return events
	}
	for _, part := range c.parts {
		for _, node := range sys.Parts[part].StartNeeds {
			if wait := sys.WaitingEvent(part, node); !slices.Contains(events, wait) {
				events = append(events, wait)
			}
		}
	}
	return events
}
