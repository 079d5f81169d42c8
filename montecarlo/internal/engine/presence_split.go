package engine

import (
	"slices"

	"nines/model"
	"nines/model/dist"
)

// This file splits an outage among the failures that it needs, which are the causes of its first moment of downtime.

// evaluationsPerFailure is about how often a division evaluates the system for each failure that is present.
const evaluationsPerFailure = 2 * sampledOrders

// neededFailures splits the outage that the starters have just begun. before has the events of the previous state.
//
// The outage of a failover belongs to the starters. The downtime of a part that waits for a repairer is blamed on its
// crew, but the outage needs that part.
func (p *presence) neededFailures(row int32, before []int32, starters []portion) []portion {
	now := p.latest.events
	p.Work += evaluationsPerFailure * len(now)
	blamed, rest := p.blamedFailures(row)
	var needed []portion
	give := func(amount float64, to []portion) {
		for _, s := range to {
			needed = append(needed, portion{cause: s.cause, share: amount * s.share})
		}
	}
	isBlamed := map[int32]bool{}
	for _, b := range blamed {
		isBlamed[b.cause] = true
		group := p.Events[b.cause].slowGroup
		isOfGroup := func(s portion) bool { return group != 0 && p.Events[s.cause].slowGroup == group }
		isFailover := int(b.cause) >= p.x.P.nodeSubject(0) && int(b.cause) < p.x.P.shockSubject(0)
		if isFailover && !slices.Contains(before, b.cause) || slices.ContainsFunc(starters, isOfGroup) {
			give(b.share, starters)
		} else {
			needed = append(needed, b)
		}
	}
	var waiting []portion
	for _, e := range now {
		if int(e) < len(p.x.P.Parts) && p.x.P.Parts[e].InSet && p.Events[e].Listed && !isBlamed[e] {
			waiting = append(waiting, portion{cause: e, share: 1})
		}
	}
	if waiting == nil {
		waiting = starters
	}
	if rest > 0 {
		give(rest, normalized(waiting))
	}
	if needed == nil {
		return starters
	}
	return normalized(needed)
}

// markSlowGroup sets slowGroup in the events of a standby and of the members that can be active while nothing is wrong.
func (p *Program) markSlowGroup(events []BasicEvent, node int) {
	n := &p.Sys.Nodes[node]
	takesTime := func(d dist.Law) bool { return d != nil && d.Mean() > 0 }
	if n.Waiting == nil || !takesTime(n.Waiting.Detect) && !takesTime(n.Waiting.Switch) || p.Sys.Targets[0].Over > 0 {
		return
	}
	subject := int32(p.nodeSubject(node))
	events[subject].slowGroup = subject
	for i, child := range n.Children {
		isSpare := n.Waiting.Returns && i >= max(1, n.K)
		if member := &p.Sys.Nodes[child]; member.Kind == model.Leaf && !isSpare {
			events[member.Part].slowGroup = subject
		}
	}
}
