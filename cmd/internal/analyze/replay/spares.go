package replay

import (
	"slices"

	"nines/model"
)

// This file infers from logged faults which member of a standby group was active.
//
// A log does not record failovers. So the replay may have db-1 active at a time when db-2 really was. With hot spares
// that evens out, because faults hit all members alike. But if spares fail less often, most logged faults hit the
// member that really was active. The replay then takes the faults of db-2 for harmless faults of a spare, and predicts
// too little downtime.

// An evidence is what a fault says about whether the failed component was active. The zero value says nothing.
type evidence struct {
	provesActive bool // only an active member can fail like this

	// suggestsActiveIn is the standby group in which the component was probably active. It is set only if the fault
	// is more likely in an active member, but is also possible in a spare.
	suggestsActiveIn *model.Node
}

// evidenceOf returns the evidence from a fault of part in one of the given failure modes.
//
// The fault proves that the part was active if none of the modes can occur in a spare. For example, a cold spare does
// not crash. There is no proof if a shock or common cause can strike the part alone, because those also hit spares.
// Short of a proof, the fault suggests that the part was active if one of the modes is rarer in a spare.
//
// The fault says nothing if the part is in no standby, if it is in a quorum, or if a mode is not spontaneous.
func evidenceOf(sys *model.System, part int, modes []model.Mode) evidence {
	var standby *model.Node // the last standby that has the part as a member
	spareRate := 0.0        // relative to the rate of an active member
	struckAsSpare := false
	for i := range sys.Nodes {
		n := &sys.Nodes[i]
		// Timed is true for a standby with failovers, and for a quorum that elects a leader.
		if !sys.Timed(i) || !slices.Contains(memberParts(sys, n), part) {
			continue
		}
		if n.Kind == model.Quorum { // all its members run
			return evidence{}
		}
		standby = n
		spareRate = max(spareRate, n.Waiting.Rate)
		struckAsSpare = struckAsSpare || strikesAlone(sys, part, n)
	}
	if standby == nil {
		return evidence{}
	}
	onlyActive := !struckAsSpare
	favorsActive := false
	for _, mode := range modes {
		if !isSpontaneous(mode) { // the model does not declare this way to fail
			return evidence{}
		}
		// A Running mode strikes a part only while it is active.
		neverInSpare := mode.Running || spareRate == 0
		rarerInSpare := mode.Running || spareRate < 1
		onlyActive = onlyActive && neverInSpare
		favorsActive = favorsActive || rarerInSpare
	}
	switch {
	case onlyActive:
		return evidence{provesActive: true}
	case favorsActive:
		return evidence{suggestsActiveIn: standby}
	}
	return evidence{}
}

// memberParts returns the members of a group that are single parts.
func memberParts(sys *model.System, group *model.Node) []int {
	var parts []int
	for _, child := range group.Children {
		if n := &sys.Nodes[child]; n.Kind == model.Leaf {
			parts = append(parts, n.Part)
		}
	}
	return parts
}

// strikesAlone reports whether a shock or a common cause can take down a part but leave another member of its standby
// up. Both are events that can fail several parts at once, including cold spares.
func strikesAlone(sys *model.System, part int, standby *model.Node) bool {
	for _, shock := range sys.Shocks {
		if !slices.Contains(shock.Parts, part) {
			continue
		}
		canMiss := shock.Each.Q > 0 // Each.Q is the probability that one of the shock's parts survives it
		outOfReach := func(member int) bool { return !slices.Contains(shock.Parts, member) }
		if canMiss || slices.ContainsFunc(memberParts(sys, standby), outOfReach) {
			return true
		}
	}
	return false
}

// noteUnknownActive adds a note for each standby in which the faults of the log favor the active member, but do not
// prove which member that was.
func (s *scriptedSystem) noteUnknownActive() {
	noted := map[*model.Node]bool{}
	for _, sites := range s.sitesByRow { // the places in the model where each logged fault may have happened
		for _, site := range sites {
			standby := site.evidence.suggestsActiveIn
			if standby == nil || site.part == model.None || noted[standby] {
				continue
			}
			noted[standby] = true
			s.log.Report(model.Note, "N284", model.Pos{},
				"Compare the outages that were not predicted with your record of failovers.",
				"The prediction may be too low, because the log does not say which member of `%s` was active. "+
					"The replay can mistake a fault of the active member for a fault of a spare.", standby.Name)
		}
	}
}
