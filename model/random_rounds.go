package model

import "slices"

// This file has the rules of maintenance at random times, which approximates scheduled maintenance without a calendar.
// It is a failure mode of each part, and the parts that are maintained together share one Round, which holds the rules.
// A "real round" is a round of scheduled maintenance, which works on all members of a group in order.
//
// A "local index" is a position in Coupled.Parts. In a joint state s, s[i] is the automaton state of the part with the
// local index i, and state 0 is up.

// randomRoundOf returns the Round of part i (a local index) if the given state of its automaton is maintenance at
// random times. Otherwise it returns nil.
func (c *Coupled) randomRoundOf(i, state int) *Round {
	if state == upState {
		return nil
	}
	part := &c.behaviour[c.Parts[i]]
	if mode := part.Automaton.States[state].Mode; mode != None && mode < len(part.Modes) {
		return part.Modes[mode].Round
	}
	return nil
}

// mayTakeOut reports whether the rules of round let maintenance begin on part i in s. The number of other parts that
// are out of service must be below the limit round.Together. Unless round.Anyway is set, no other part of the round may
// be known to be down.
func (c *Coupled) mayTakeOut(s Joint, i int, round *Round) bool {
	inRound := func(m Mode) bool { return m.Round == round }
	out := 0 // the number of other parts that this round has taken out of service
	for k := range c.Parts {
		if k == i || !slices.ContainsFunc(c.behaviour[c.Parts[k]].Modes, inRound) {
			continue
		}
		if c.randomRoundOf(k, int(s[k])) == round {
			out++
		} else if !round.Anyway && c.isKnownDown(s, k) {
			return false
		}
	}
	return out < round.Together
}

// reinstateFirst makes the first member of part i's groups active again in s, after maintenance at random times on part
// i has ended. It does so only if that work represents the end of a round (see endsRound), and the first member is up.
//
// A real round ends this way, because it takes the members out in order and each one hands over to the next.
func (c *Coupled) reinstateFirst(s Joint, i int) {
	const firstMember = 0
	for _, r := range c.Ties[i].Roles {
		if !c.isMaintainedInTurn(r.Group) || !c.endsRound(r) {
			continue
		}
		// A slot is the role of the leader or of an active member, and state holds its words.
		for _, slot := range c.slotsOf[r.Group] {
			state := c.slotState(s, slot)
			firstIsFree := c.memberCondition(s, slot, firstMember) == Up && !c.isTaken(s, slot, firstMember)
			if state[phaseWord] == running && firstIsFree {
				state[memberWord] = firstMember
			}
		}
	}
}

// endsRound reports whether maintenance at random times on the group member r represents the end of a whole round.
//
// At random times there are no whole rounds, so the work on some members represents the end of one. Usually these are
// the first two members. Each is maintained once per period on average, so the mean time since the last such event is
// half a period. That matches the mean time since the end of the last real round.
//
// The exception is a quorum whose first member shares its failure domain with other members. Then the work on any
// member in that domain ends a round. The reason is that a Markov chain may lump these members together, and then
// cannot tell which of them was out of service.
func (c *Coupled) endsRound(r Membership) bool {
	members := c.members[r.Group]
	firstDomain := c.Ties[members[0].part].Place
	inFirstDomain := func(m member) bool { return firstDomain != None && c.Ties[m.part].Place == firstDomain }
	if c.groupNode(r.Group).Kind == Quorum && slices.ContainsFunc(members[1:], inFirstDomain) {
		return inFirstDomain(members[r.Member])
	}
	return r.Member < 2 // one of the first two members
}

// isMaintainedInTurn reports whether every member of group g has maintenance at random times, and the group is a
// standby with one active member or a quorum without a network.
func (c *Coupled) isMaintainedInTurn(g int) bool {
	n := c.groupNode(g)
	hasOneLeader := (n.Kind == Standby && n.K <= 1) || (n.Kind == Quorum && n.Over == nil)
	if !hasOneLeader {
		return false
	}
	isMaintenance := func(m Mode) bool { return m.Round != nil }
	for _, m := range c.members[g] {
		// m.part is None for a member that is a whole service.
		if m.part == None || !slices.ContainsFunc(c.behaviour[c.Parts[m.part]].Modes, isMaintenance) {
			return false
		}
	}
	return true
}

// partsByRandomRound returns one list of parts for each Round (maintenance at random times) in the system.
func (s *System) partsByRandomRound() [][]int {
	var all [][]int
	index := map[*Round]int{}
	for i := range s.Parts {
		for k := range s.Parts[i].Modes {
			round := s.Parts[i].Modes[k].Round
			if round == nil {
				continue
			}
			if n, known := index[round]; known {
				all[n] = append(all[n], i)
			} else {
				index[round] = len(all)
				all = append(all, []int{i})
			}
		}
	}
	return all
}
