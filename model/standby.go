package model

import (
	"cmp"
	"math"
	"slices"

	"nines/model/dist"
)

// This file has the rules by which a standby takes over: it notices that an active member has failed, or wrongly
// suspects it, and promotes another. Both engines follow them.
//
// A standby has one slot for each active member. Slots compete for the waiting members, also across standbys that share
// a spare.

// The phases of a slot. running has the same value as led, the phase of a quorum with a leader.
const (
	running    = iota // a member is active
	detecting         // the active member is down, and the group has not reacted yet
	pending           // no member can replace it at present; it resumes if it recovers
	switching         // a promotion
	manual            // a promotion by a person, after one that failed
	waiting           // a promotion has failed and nobody is left
	splitBrain        // the active member was wrongly suspected, and runs beside its successor
	returning         // a planned switch back to a preferred member; the active one answers meanwhile
	abandoned         // all promotions have failed and no person helps; the failed member resumes when it recovers
)

// A slot of a group is filled by one member at a time: the leader of a quorum, or an active
// member of a standby.
type slot struct {
	group  int
	number int // within its group; also the member that fills it at time 0
}

// reactStandby lets slot p react to the change from old to s.
func (c *Coupled) reactStandby(old, s Joint, p int) {
	w := c.slotState(s, p)
	switch w[phaseWord] {
	case running, detecting, pending, abandoned:
		switch active := c.condition(s, p, w[memberWord]); {
		case active.Answers(), active == Lost && w[phaseWord] != running && c.members[c.slots[p].group][w[memberWord]].part == None:
			w[phaseWord], w[candidateWord] = running, 0
		case w[phaseWord] < pending && c.failureDetected(old, s, c.members[c.slots[p].group][w[memberWord]].part):
			c.promote(s, p)
		case active == Down && w[phaseWord] == running:
			w[phaseWord] = detecting
		}
		if w[phaseWord] == running {
			c.returnTo(s, p)
		}
	case splitBrain:
		if !c.condition(s, p, w[memberWord]).Answers() {
			c.promote(s, p)
		}
	}
}

// failureDetected reports whether a hidden failure of a part, or of a domain around it, is detected between old and s.
// The standby then needs no detection time of its own. It is false for a stack.
func (c *Coupled) failureDetected(old, s Joint, part int) bool {
	return c.anyAround(part, func(i int) bool {
		return c.state(old, i).Condition.Hidden() && c.state(s, i).Condition == Down
	})
}

// promote starts a switch to the next eligible member in cyclic order. If there is none, the slot waits.
func (c *Coupled) promote(s Joint, p int) { c.promoteFrom(s, p, 1) }

// promoteFrom is promote that starts first steps after the last active member.
func (c *Coupled) promoteFrom(s Joint, p, first int) {
	w, n, resumes := c.slotState(s, p), len(c.members[c.slots[p].group]), c.resumes(c.slots[p].group)
	former := w[formerWord]
	if holdsMember(w) {
		former = nobody
		if c.slotNode(p).K <= 1 && (resumes || c.countsTakeovers[c.slots[p].group]) {
			former = w[memberWord]
		}
	}
	if c.canSwitch(s, p) {
		for step := range n {
			if m := (w[memberWord] + uint16(first+step)) % uint16(n); c.eligible(s, p, m) {
				w[phaseWord], w[memberWord], w[candidateWord], w[formerWord] = switching, nobody, m, former
				return
			}
		}
	}
	switch phase := w[phaseWord]; {
	case phase <= detecting && resumes:
		w[phaseWord], w[candidateWord] = pending, 0
	case phase != pending && phase != waiting:
		w[phaseWord], w[candidateWord], w[formerWord] = waiting, 0, former
		if resumes { // members are tried from the start of the order again
			w[memberWord] = former
		}
	}
}

// resumes reports whether a failed member of group g becomes active again if it recovers before a switch has begun. In
// a plain standby, a primary with replicas, it has lost its role.
func (c *Coupled) resumes(g int) bool {
	n := &c.System.Nodes[c.Groups[g]]
	return n.K > 1 || n.Waiting.canFailUnaided() || c.sharesSpares[g] || len(n.Waiting.Needs) > 0 || n.Waiting.Returns || c.startsOnDemand[g] || c.System.Stacked(c.Groups[g])
}

// canFailUnaided reports whether a promotion can fail with no manual promotion to follow.
func (w *Waiting) canFailUnaided() bool { return w.Succeeds.Q > 0 && w.Else == nil }

// afterFailedPromotion tries the next member that has not been tried, or else waits for the member that failed.
func (c *Coupled) afterFailedPromotion(s Joint, p int) {
	w, n := c.slotState(s, p), uint16(len(c.members[c.slots[p].group]))
	for m := w[candidateWord]; m != w[formerWord]; {
		if m = (m + 1) % n; m != w[formerWord] && c.eligible(s, p, m) {
			w[candidateWord] = m
			return
		}
	}
	w[phaseWord], w[memberWord], w[candidateWord], w[formerWord] = abandoned, w[formerWord], 0, 0
	c.reactStandby(s, s, p)
}

// returnTo starts a planned switch to a preferred member, if one is up. A standby with Returns prefers its first
// member. Every standby prefers one of its own members to a shared spare, which another may need, and to a member that
// had to start. The latter can keep running, so no shared spare is taken to relieve it, except the slot's first member.
func (c *Coupled) returnTo(s Joint, p int) {
	w, members := c.slotState(s, p), c.members[c.slots[p].group]
	started := c.startChance(p, w[memberWord]) != nil
	preferred := !started && c.slotNode(p).Waiting.Returns && int(w[memberWord]) != c.slots[p].number
	if !started && !preferred && !c.shared(members[w[memberWord]]) || !c.canSwitch(s, p) {
		return
	}
	for m := range members {
		switch {
		case preferred && m != c.slots[p].number,
			!preferred && c.startChance(p, uint16(m)) != nil, // never leave a working member for one that may fail to start
			!preferred && c.shared(members[m]) && (!started || m != c.slots[p].number):
			continue
		}
		if c.eligible(s, p, uint16(m)) {
			w[phaseWord], w[candidateWord] = returning, uint16(m)
			return
		}
	}
}

// startChance returns the probability that a member starts when it is to take over, or nil if it cannot fail on demand.
// It is drawn at each takeover. A failure to start lasts until its repair or, without one, until a member that did not
// have to start is active again.
func (c *Coupled) startChance(p int, m uint16) *Prob {
	if i := c.members[c.slots[p].group][m].part; i != None {
		starts, _ := c.startOf(i)
		return starts
	}
	return nil
}

// startOf returns the startChance of part i, a local index, and the state in which it has failed to start.
func (c *Coupled) startOf(i int) (starts *Prob, failed int) {
	p := &c.behaviour[c.Parts[i]]
	if mode := p.Start(); mode != None {
		return p.Modes[mode].Starts, p.Automaton.States[0].Clocks[mode].To
	}
	return p.Static, 1
}

// failedToStart reports whether part i has failed to start and waits to be tried again, rather than for a repair.
func (c *Coupled) failedToStart(s Joint, i int) bool {
	if s[i] == 0 {
		return false
	}
	p := &c.behaviour[c.Parts[i]]
	mode := p.Automaton.States[s[i]].Mode
	return p.Static != nil || mode != None && mode < len(p.Modes) && p.Modes[mode].Starts != nil && p.Modes[mode].Repair == nil
}

// activate ends a switch of a slot to its candidate.
func (c *Coupled) activate(s Joint, p int) {
	w := c.slotState(s, p)
	w[phaseWord], w[memberWord], w[candidateWord], w[formerWord] = running, w[candidateWord], 0, 0
	if !c.startsOnDemand[c.slots[p].group] || c.startChance(p, w[memberWord]) != nil {
		return
	}
	for m, of := range c.members[c.slots[p].group] {
		if c.startChance(p, uint16(m)) != nil && c.failedToStart(s, of.part) {
			s[of.part] = 0 // it may be tried again
		}
	}
}

// shared reports whether a member waits in several standbys.
func (c *Coupled) shared(m member) bool { return m.part != None && len(c.Ties[m.part].Roles) > 1 }

// canSwitch reports whether everything that a switch needs is up.
func (c *Coupled) canSwitch(s Joint, p int) bool {
	return !slices.ContainsFunc(c.switchNeeds[c.slots[p].group], func(x *stack) bool { return !c.stackShares(s, x).Up(x.upAt) })
}

// eligible reports whether member m may be promoted: it is free and not known to be down. An instant switch also skips
// a member whose failure it cannot detect, such as a lost domain, since it would otherwise try it endlessly at one
// moment.
func (c *Coupled) eligible(s Joint, p int, m uint16) bool {
	condition := c.condition(s, p, m)
	if condition == Lost && len(c.hiddenFailures(s, p, m)) == 0 && c.slotNode(p).Waiting.Switch.Mean() == 0 {
		return false
	}
	return condition != Down && !c.isTaken(s, p, m)
}

// isTaken reports whether another slot holds or is promoting member m.
func (c *Coupled) isTaken(s Joint, p int, m uint16) bool {
	if !c.slotsCompete {
		return false
	}
	group := c.slots[p].group
	wanted := c.members[group][m]
	for q, slot := range c.slots {
		if q == p || c.slotNode(q).Kind != Standby {
			continue
		}
		w := c.slotState(s, q)
		for _, word := range []int{memberWord, candidateWord} {
			if word == memberWord && !holdsMember(w) || word == candidateWord && !holdsCandidate(w) {
				continue
			}
			if slot.group == group && w[word] == m || wanted.part != None && c.members[slot.group][w[word]].part == wanted.part {
				return true
			}
		}
	}
	return false
}

// holdsMember reports whether the member word of a standby's slot names a member that holds the slot.
func holdsMember(w Joint) bool {
	return w[phaseWord] <= pending || w[phaseWord] == splitBrain || w[phaseWord] >= returning
}

// holdsCandidate reports whether the candidate word of a standby's slot names a member.
func holdsCandidate(w Joint) bool {
	return w[phaseWord] >= switching && w[phaseWord] != waiting && w[phaseWord] != abandoned
}

// hiddenFailures lists the parts of a member whose hidden failures an attempt to promote it reveals.
func (c *Coupled) hiddenFailures(s Joint, p int, m uint16) []int {
	tried := c.members[c.slots[p].group][m]
	parts := []int{tried.part}
	if tried.part == None {
		parts = tried.parts
	}
	return slices.DeleteFunc(slices.Clone(parts), func(i int) bool {
		return i == None || c.state(s, i).Condition != Lost || tried.part == None && c.System.Parts[c.Parts[i]].Kind == Domain
	})
}

// probeCandidate reveals the hidden failures of a slot's candidate, and reports whether it answers.
func (c *Coupled) probeCandidate(s Joint, p int) bool {
	m := c.slotState(s, p)[candidateWord]
	if c.members[c.slots[p].group][m].part != None && c.condition(s, p, m).Answers() {
		return true
	}
	for _, i := range c.hiddenFailures(s, p, m) {
		c.move(s, i, c.state(s, i).Clocks[0].To)
	}
	return c.condition(s, p, m).Answers()
}

// Ordered reports whether the position of a member in group g matters, even among identical members.
func (c *Coupled) Ordered(g int) bool {
	n := &c.System.Nodes[c.Groups[g]]
	if n.Kind == Quorum {
		return n.Over != nil
	}
	return len(n.Children) > 2 || n.K > 1 || n.Waiting.Returns || c.sharesSpares[g] || c.startsOnDemand[g] || c.patchedInTurn(g)
}

// AnyTakesOver reports whether, if all members of standby g are identical, it is irrelevant which eligible member takes
// over and in which slot.
func (c *Coupled) AnyTakesOver(g int) bool {
	n := &c.System.Nodes[c.Groups[g]]
	return n.Kind == Standby && n.K > 1 && !n.Waiting.Returns && !c.sharesSpares[g] && !c.Risky && !slices.ContainsFunc(c.members[g], func(m member) bool {
		return m.part == None || c.canFailSilently(m.part) || slices.ContainsFunc(c.automaton(m.part).States, func(s State) bool {
			ages := slices.ContainsFunc(s.Clocks, func(k Clock) bool { return !dist.Memoryless(k.Law) })
			return s.Condition.Answers() && (s.Mode != None || ages)
		})
	})
}

// canFailSilently reports whether part i, a local index, may be down unnoticed: by itself or with a domain
// around it.
func (c *Coupled) canFailSilently(i int) bool {
	return c.anyAround(i, func(i int) bool {
		return slices.ContainsFunc(c.automaton(i).States, func(s State) bool { return s.Condition == Lost })
	})
}

// SortSlots sorts the slots of group g by their states. It calls swap for each exchange of two neighbours, with the
// position of the first.
func (c *Coupled) SortSlots(s Joint, g int, swap func(first int)) {
	slots := c.slotsOf[g]
	for i := 1; i < len(slots); i++ {
		for j := i; j > 0 && slices.Compare(c.slotState(s, slots[j]), c.slotState(s, slots[j-1])) < 0; j-- {
			a, b := c.slotState(s, slots[j]), c.slotState(s, slots[j-1])
			for k := range a {
				a[k], b[k] = b[k], a[k]
			}
			swap(j - 1)
		}
	}
}

// Takeover returns the group in which the clock that fired between s and next completed a takeover, or None. A takeover
// replaces a failed or suspected member by another; with several active members the same one may fill the slot again.
// The result is only reliable for groups that are targets.
func (c *Coupled) Takeover(s, next Joint, clock int) int {
	p := clock - c.slotClockNumber(0)
	if p < 0 || p >= len(c.slots) || c.slotNode(p).Kind != Standby {
		return None
	}
	before, now, another := c.slotState(s, p), c.slotState(next, p), false
	switch before[phaseWord] {
	case switching, manual:
		another = holdsMember(now) && (c.slotNode(p).K > 1 || now[memberWord] != before[formerWord])
	case splitBrain:
		another = now[phaseWord] == running && now[memberWord] != before[memberWord]
	}
	if !another {
		return None
	}
	return c.slots[p].group
}

// The rest of this file applies to standbys and electing quorums alike.

// Words of a slot in a Joint.
const (
	phaseWord     = iota
	memberWord    // the active member or leader; in a waiting slot, the member after which the search goes on
	candidateWord // the member being promoted; in a waiting slot, its position in the queue for shared members, from 1
	formerWord    // in a vacant slot, the member that was active, if that matters
	slotWords
)

const nobody = math.MaxUint16 // the member before the first

func (c *Coupled) slotState(s Joint, p int) Joint {
	at := 2*len(c.Parts) + slotWords*p
	return s[at : at+slotWords]
}

// slotNode returns the node of the group of slot p.
func (c *Coupled) slotNode(p int) *Node { return &c.System.Nodes[c.Groups[c.slots[p].group]] }

// isActive reports whether part i, a local index, is active in a standby that it is a member of.
func (c *Coupled) isActive(s Joint, i int) bool {
	for _, r := range c.Ties[i].Roles {
		for _, p := range c.slotsOf[r.Group] {
			w, m := c.slotState(s, p), uint16(r.Member)
			if holdsMember(w) && w[memberWord] == m || w[phaseWord] == splitBrain && w[candidateWord] == m {
				return true
			}
		}
	}
	return false
}

// Outcome of group g in s, for all requests alike.
func (c *Coupled) Outcome(s Joint, g int) Outcome {
	p := c.slotsOf[g][0]
	if c.slotNode(p).Kind == Quorum {
		if c.slotState(s, p)[phaseWord] != led {
			return NoAnswer
		}
		counting, wrong := c.voters(s, p)
		return kOfN(len(counting), wrong, c.slotNode(p).K)
	}
	outcome := OK
	if c.Doubled(s, g) {
		outcome = WrongAnswer
	}
	for _, p := range c.slotsOf[g] {
		w := c.slotState(s, p)
		if !holdsMember(w) {
			return NoAnswer
		}
		if w[phaseWord] == splitBrain {
			continue
		}
		answers := c.condition(s, p, w[memberWord]).Outcome()
		if x := c.members[g][w[memberWord]].stack; x != nil {
			answers, _ = c.stackShares(s, x).Outcome()
		}
		outcome = min(outcome, answers)
	}
	return outcome
}

// Busy reports whether a group is in any phase but normal operation: taking over, electing, waiting for a member, or in
// a split brain.
func (c *Coupled) Busy(s Joint, g int) bool {
	return slices.ContainsFunc(c.slotsOf[g], func(p int) bool { return c.slotState(s, p)[phaseWord] != running })
}

// slotClock returns the law of the current phase of a slot, or nil, and whether its clock is paused.
func (c *Coupled) slotClock(s Joint, p int) (law dist.Law, held bool) {
	n, phase := c.slotNode(p), c.slotState(s, p)[phaseWord]
	if n.Kind == Quorum {
		if phase == electing {
			return n.Elect, false
		}
		return nil, false
	}
	switch phase {
	case running:
		return c.suspicionOf(s, p), false
	case splitBrain:
		return c.suspicions[c.slots[p].group][c.slotState(s, p)[memberWord]].lasting, false
	case detecting:
		return n.Waiting.Detect, false
	case switching, returning:
		return n.Waiting.Switch, !c.canSwitch(s, p)
	case manual:
		return n.Waiting.Else, !c.canSwitch(s, p)
	}
	return nil, false
}

// react lets all groups react to the change from old to s: inner groups first, then the waiting slots in the order in
// which they began to wait.
func (c *Coupled) react(old, s Joint) {
	var waits []int
	for p := range c.slots {
		if c.slotNode(p).Kind == Quorum {
			c.reactQuorum(s, p)
			continue
		}
		c.reactStandby(old, s, p)
		if phase := c.slotState(s, p)[phaseWord]; phase == pending || phase == waiting {
			waits = append(waits, p)
		}
	}
	if !c.slotsCompete || c.nothingRecovers {
		for _, p := range waits {
			w := c.slotState(s, p)
			if c.promote(s, p); c.nothingRecovers && w[phaseWord] != switching { // who was active no longer matters, so forget it to save states
				w[phaseWord], w[memberWord], w[candidateWord], w[formerWord] = waiting, nobody, 0, nobody
			}
		}
		return
	}
	slices.SortStableFunc(waits, func(p, q int) int { // a slot with position 0 wraps round and comes last
		return cmp.Compare(c.slotState(s, p)[candidateWord]-1, c.slotState(s, q)[candidateWord]-1)
	})
	turn := uint16(0)
	for _, p := range waits {
		w := c.slotState(s, p)
		if c.promote(s, p); w[phaseWord] != switching {
			turn++
			w[candidateWord] = turn
		}
	}
}

// fireSlot ends the phase of slot p in s, which it may change.
func (c *Coupled) fireSlot(s Joint, p int, visit func(chance float64, next Joint)) {
	if c.groupsLinked { // what becomes of one group matters to others
		leave, old := visit, slices.Clone(s)
		visit = func(chance float64, next Joint) {
			c.react(old, next)
			leave(chance, next)
		}
	}
	if c.slotNode(p).Kind == Quorum {
		c.fireElection(s, p, visit)
		return
	}
	w, how, chance := c.slotState(s, p), c.slotNode(p).Waiting, 1.0
	switch phase := w[phaseWord]; phase {
	case running:
		c.suspectActive(s, p)
	case detecting:
		c.promote(s, p)
	case splitBrain: // the old one steps down, unless the new one is found to have failed
		if c.probeCandidate(s, p) {
			w[memberWord] = w[candidateWord]
		}
		w[phaseWord], w[candidateWord] = running, 0
	case returning:
		if !c.probeCandidate(s, p) { // the requests have moved already, and must be switched back
			c.promoteFrom(s, p, 0)
			break
		}
		c.activate(s, p)
	default:
		if !c.probeCandidate(s, p) {
			w[memberWord] = w[candidateWord]
			c.promote(s, p)
			break
		}
		if phase == switching && how.Succeeds.Q > 0 {
			failed := slices.Clone(s)
			if how.canFailUnaided() {
				c.afterFailedPromotion(failed, p)
			} else {
				c.slotState(failed, p)[phaseWord] = manual
			}
			visit(how.Succeeds.Q, failed)
			chance = how.Succeeds.P
		}
		if start := c.startChance(p, w[candidateWord]); start != nil && start.Q > 0 && w[candidateWord] != w[formerWord] && chance > 0 {
			failed := slices.Clone(s)
			at := c.slotState(failed, p)
			at[memberWord] = at[candidateWord]
			part := c.members[c.slots[p].group][at[memberWord]].part
			_, state := c.startOf(part)
			c.move(failed, part, state)
			c.promote(failed, p)
			visit(chance*start.Q, failed)
			chance *= start.P
		}
		if chance == 0 {
			return
		}
		c.activate(s, p)
	}
	visit(chance, s)
}
