package explain

import (
	"slices"

	"nines/model"
	"nines/model/analytic/internal/structure"
)

// This file finds fixes for start dependencies. A start dependency is something that a component needs only to start,
// such as an image registry. A failure of the registry takes nothing down by itself, so the usual importance measures
// show no gain from improving it. The registry is therefore also ranked by the time that others spend waiting for it.

// withStartParts returns the given parts and all parts that they need to start, directly or indirectly. It includes the
// parts that time their cold starts. The result is in ascending order, unless sys has no start dependencies, in which
// case parts is returned unchanged.
func withStartParts(sys *model.System, parts []int) []int {
	if !sys.HasStartNeeds() {
		return parts
	}
	all := slices.Clone(parts)
	seen := map[int]bool{}          // the start dependencies, by node
	for k := 0; k < len(all); k++ { // all is also the queue, and grows during the loop
		p := &sys.Parts[all[k]]
		if p.Kind == model.ColdStart { // a timer, whose StartNeeds only names the service that it starts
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

// addSharedStartParts adds a candidate for each part in shared that some start dependency depends on. It skips parts
// that already belong to a candidate. shared lists the parts that submodels share.
func (l *candidateList) addSharedStartParts(shared []int) {
	for _, part := range shared {
		isListed := slices.ContainsFunc(l.all, func(c *candidate) bool { return slices.Contains(c.parts, part) })
		if isListed {
			continue
		}
		if canDelayStarts := l.sys.WaitingEventsBehind([]int{part}) != nil; canDelayStarts {
			// A candidate needs a block of the decision diagram, so make a placeholder for this part.
			placeholder := &structure.Block{Part: part, Deploys: model.None}
			c := l.addPart(placeholder, part, 0) // addWaits gives it a weight
			// The diagram does not contain the placeholder, so it cannot show the effect of a change to the part.
			c.needsNewDiagram = true
		}
	}
}

// addWaits raises the weight of each candidate that other parts need in order to start. It adds the share of the
// downtime that those parts spend waiting for the candidate.
func (l *candidateList) addWaits(shares causeShares) {
	if !l.sys.HasStartNeeds() {
		return
	}
	for _, c := range l.all {
		c.weight += shares.sum(l.sys.WaitingEventsBehind(c.parts))
	}
}

// waitsShortenedBy returns the waits for start dependencies that a change to c shortens. how is the kind of change. The
// result holds the waits of other parts for c. If the change adds a replica, it also holds the waits of c itself.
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
