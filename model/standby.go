package model

import (
	"slices"

	"nines/model/dist"
)

// This file has the rules by which a standby fails over. A standby is a group in which spare members wait to replace
// the active ones. It detects that an active member has failed, or wrongly believes so, and promotes another member.
//
// A standby has one slot for each active member. Slots compete for the waiting members, even across standbys that share
// a spare. slot.go describes the state of a slot. The index g is a group, and m is a member's position in its group. A
// "stack" is a member that is a whole service, and not a single part.
//
// A member's condition is Lost while it has an undetected failure, and Down once that is detected. A "local index" is a
// position in Coupled.Parts. In a joint state s, s[i] is the state of the part with the local index i.

// The phases of a standby's slot. running must have the same value as hasLeader, the normal phase of a quorum.
const (
	running    = iota // a member is active
	detecting         // the active member is down, and the standby has not reacted yet
	pending           // no member can replace the failed one at present, and it resumes if it recovers
	switching         // an automatic promotion is under way
	manual            // a person is promoting the member, after the automatic promotion failed
	waiting           // the slot is vacant, and no member can be promoted at present
	splitBrain        // the active member was wrongly declared failed, and runs beside its successor
	returning         // a failback to a preferred member is under way, and the active member answers meanwhile
	abandoned         // all promotions have failed, no person helps, and the failed member resumes when it recovers
)

// reactStandby updates slot p of a standby in s after the parts have changed from old to s. The slot may resume with a
// member that has recovered, begin to detect a failure, begin a promotion or begin a failback. A slot is the role of
// one active member of a standby.
func (c *Coupled) reactStandby(old, s Joint, p int) {
	w := c.slotState(s, p)
	switch w[phaseWord] {
	case running, detecting, pending, abandoned:
		condition := c.condition(s, p, w[memberWord])
		part := c.slotMembers(p)[w[memberWord]].part // None for a stack
		// The standby sees only the detected failures of a stack, so a stack with just undetected ones looks healthy.
		stackSeemsRecovered := condition == Lost && w[phaseWord] != running && part == None
		failoverNotBegun := w[phaseWord] == running || w[phaseWord] == detecting
		switch {
		case condition.Answers() || stackSeemsRecovered:
			w[phaseWord] = running
			w[candidateWord] = unusedWord
		case failoverNotBegun && c.failureDetected(old, s, part):
			c.promote(s, p)
		case condition == Down && w[phaseWord] == running:
			w[phaseWord] = detecting
		}
		if w[phaseWord] == running {
			c.failBack(s, p)
		}
	case splitBrain:
		if !c.condition(s, p, w[memberWord]).Answers() {
			c.promote(s, p)
		}
	}
}

// failureDetected reports whether a hidden failure of a part (a local index), or of a domain around it, is detected
// between old and s. The standby then needs no detection time of its own. It is false if part is None, as for a stack.
func (c *Coupled) failureDetected(old, s Joint, part int) bool {
	return c.anyAround(part, func(i int) bool {
		return c.state(old, i).Condition.Hidden() && c.state(s, i).Condition == Down
	})
}

// promote begins a failover of slot p to the next eligible member in cyclic order. If there is none, or a dependency
// of the failover is down, the slot waits. A slot is the role of one active member of a standby.
func (c *Coupled) promote(s Joint, p int) { c.promoteFrom(s, p, afterLastActive) }

// The offsets at which promoteFrom can start its search.
const (
	fromLastActive  = 0 // with the member that was last active
	afterLastActive = 1 // with the next member
)

// promoteFrom begins a failover of slot p to the first eligible member in cyclic order. The search starts offset
// positions after the member that was last active. A slot is the role of one active member of a standby.
//
// If no member is eligible, or a dependency of the failover is down, no failover begins. The slot is then in the phase
// awaitingMember if its failed member may resume, and otherwise in the phase vacant.
func (c *Coupled) promoteFrom(s Joint, p, offset int) {
	w := c.slotState(s, p)
	g := c.slots[p].group
	mayResume := c.resumes(g)
	former := w[formerWord]
	if holdsMember(w) {
		// Remembering the failed member multiplies the number of states, so do it only if it is needed.
		formerMatters := c.slotNode(p).activeCount() == 1 && (mayResume || c.countsTakeovers[g])
		former = noMember
		if formerMatters {
			former = w[memberWord]
		}
	}
	if candidate := c.findCandidate(s, p, offset); candidate != noMember {
		w[phaseWord] = switching
		w[memberWord] = noMember
		w[candidateWord] = candidate
		w[formerWord] = former
		return
	}

	// No failover can begin, so the slot waits.
	phase := w[phaseWord]
	if alreadyWaits := phase == pending || phase == waiting; alreadyWaits {
		return
	}
	w[candidateWord] = notQueued
	failoverNotBegun := phase == running || phase == detecting
	if failoverNotBegun && mayResume {
		w[phaseWord] = pending
		return
	}
	w[phaseWord] = waiting
	w[formerWord] = former
	if mayResume { // the next search starts after the member that failed
		w[memberWord] = former
	}
}

// findCandidate returns the first member in cyclic order that slot p may promote, starting offset positions after the
// member that was last active. It returns noMember if there is none, or if a dependency of the failover is down.
func (c *Coupled) findCandidate(s Joint, p, offset int) uint16 {
	if !c.canSwitch(s, p) {
		return noMember
	}
	lastActive := c.slotState(s, p)[memberWord] // if this is noMember, adding 1 wraps around to the first member
	count := len(c.slotMembers(p))
	for step := range count {
		m := (lastActive + uint16(offset+step)) % uint16(count)
		if c.eligible(s, p, m) {
			return m
		}
	}
	return noMember
}

// resumes reports whether a failed member of standby g becomes active again if it recovers before a failover has begun.
// It does not in a plain standby, which models a primary with replicas. There a recovered member must be promoted like
// any other member. A standby is plain if it has a single active member, no failback, no shared spares and no starts on
// demand. Its members must be single parts, and its failover must have no dependencies and never be abandoned.
func (c *Coupled) resumes(g int) bool {
	n := c.groupNode(g)
	return n.K > 1 || // several active members
		n.Waiting.canFailUnaided() ||
		c.sharesSpares[g] ||
		len(n.Waiting.Needs) > 0 || // the failover has dependencies
		n.Waiting.Returns || // it fails back to its first member
		c.startsOnDemand[g] ||
		c.System.Stacked(c.Groups[g]) // a member is a stack
}

// canFailUnaided reports whether a promotion can fail with no manual promotion to follow. Succeeds.Q is the probability
// that a promotion fails, and Else is the time for a manual one.
func (w *Waiting) canFailUnaided() bool { return w.Succeeds.Q > 0 && w.Else == nil }

// afterFailedPromotion makes slot p promote the next eligible member that it has not tried. If there is none, the slot
// waits for the member whose failure started the failover. A slot is the role of one active member of a standby.
func (c *Coupled) afterFailedPromotion(s Joint, p int) {
	w := c.slotState(s, p)
	n := uint16(len(c.slotMembers(p)))
	// Go on in cyclic order from the failed candidate, until the search comes back to the former member.
	for m := w[candidateWord]; m != w[formerWord]; {
		m = (m + 1) % n
		if m != w[formerWord] && c.eligible(s, p, m) {
			w[candidateWord] = m
			return
		}
	}
	setHolder(w, abandoned, w[formerWord])
	// The former member resumes at once if it has already recovered. No part has changed, so s is also the old state.
	c.reactStandby(s, s, p)
}

// failBack begins a planned switch of slot p to a preferred member, if one is eligible. A slot is the role of one
// active member of a standby.
//
// A standby that fails back (Waiting.Returns) prefers the member that filled the slot at time 0. Every standby tries to
// release a shared spare, because another standby may need it.
//
// A standby also tries to release a member that was started on demand. This is less urgent, since the member can keep
// running. So a shared spare replaces such a member only if that spare filled the slot at time 0.
func (c *Coupled) failBack(s Joint, p int) {
	w := c.slotState(s, p)
	members := c.slotMembers(p)
	original := c.slots[p].number
	active := w[memberWord]
	startedOnDemand := c.startChance(p, active) != nil
	wantsOriginal := !startedOnDemand && c.slotNode(p).Waiting.Returns && int(active) != original
	wantsChange := startedOnDemand || wantsOriginal || c.isSharedSpare(members[active])
	if !wantsChange || !c.canSwitch(s, p) {
		return
	}
	for m := range members {
		var preferred bool
		switch {
		case wantsOriginal:
			preferred = m == original
		case c.startChance(p, uint16(m)) != nil:
			preferred = false // never leave a working member for one that may fail to start
		case c.isSharedSpare(members[m]):
			preferred = startedOnDemand && m == original
		default:
			preferred = true
		}
		if preferred && c.eligible(s, p, uint16(m)) {
			w[phaseWord] = returning
			w[candidateWord] = uint16(m)
			return
		}
	}
}

// startChance returns the probability that member m of the standby of slot p starts when it is promoted. It returns
// nil if the member cannot fail on demand. A slot is the role of one active member of a standby.
//
// The chance is drawn at each promotion. A failure to start lasts until it is repaired. If it has no repair, it lasts
// until a member that did not have to start is active again.
func (c *Coupled) startChance(p int, m uint16) *Prob {
	if i := c.slotMembers(p)[m].part; i != None {
		starts, _ := c.startOf(i)
		return starts
	}
	return nil
}

// startOf returns the probability that part i (a local index) starts on demand, or nil if it always does. failed is the
// state of its automaton after a failure to start. A static part has only a probability of being up, and starts with
// that probability.
func (c *Coupled) startOf(i int) (starts *Prob, failed int) {
	p := &c.behaviour[c.Parts[i]]
	if mode := p.Start(); mode != None {
		return p.Modes[mode].Starts, p.Automaton.States[upState].Clocks[mode].To
	}
	return p.Static, downState
}

// failedToStart reports whether part i has failed to start in s, and that failure has no repair. The part then waits
// to be tried again. i is a position in c.Parts.
func (c *Coupled) failedToStart(s Joint, i int) bool {
	if s[i] == upState {
		return false
	}
	p := &c.behaviour[c.Parts[i]]
	if p.Static != nil { // a static part can fail only to start
		return true
	}
	mode := p.modeOfState(int(s[i]))
	isStartFailure := mode != nil && mode.Starts != nil
	return isStartFailure && mode.Repair == nil
}

// activate completes a failover: the candidate of slot p becomes its active member. If that member did not have to
// start, the members that failed to start may be tried again. A slot is the role of one active member of a standby.
func (c *Coupled) activate(s Joint, p int) {
	w := c.slotState(s, p)
	setHolder(w, running, w[candidateWord])
	if !c.startsOnDemand[c.slots[p].group] {
		return
	}
	if hadToStart := c.startChance(p, w[memberWord]) != nil; hadToStart {
		return
	}
	for m, other := range c.slotMembers(p) {
		if c.startChance(p, uint16(m)) != nil && c.failedToStart(s, other.part) {
			s[other.part] = upState
		}
	}
}

// isSharedSpare reports whether a member belongs to several standbys.
func (c *Coupled) isSharedSpare(m member) bool {
	return m.part != None && len(c.Ties[m.part].Roles) > 1
}

// canSwitch reports whether the standby of slot p can fail over in s, because all dependencies of its failover are up.
// A slot is the role of one active member of a standby.
func (c *Coupled) canSwitch(s Joint, p int) bool {
	for _, dependency := range c.switchNeeds[c.slots[p].group] {
		if !c.stackShares(s, dependency).Up(dependency.upAt) {
			return false
		}
	}
	return true
}

// eligible reports whether slot p may promote member m: the member is not known to be down, and no other slot has it.
// A slot is the role of one active member of a standby.
//
// If promotions take no time, a member is also skipped when it has a failure that a promotion does not reveal, such as
// an undetected failure of its domain. The slot would otherwise try it endlessly at a single moment.
func (c *Coupled) eligible(s Joint, p int, m uint16) bool {
	condition := c.condition(s, p, m)
	if condition == Lost {
		revealsNothing := len(c.hiddenFailures(s, p, m)) == 0
		if revealsNothing && c.slotNode(p).Waiting.Switch.Mean() == 0 {
			return false
		}
	}
	return condition != Down && !c.isTaken(s, p, m)
}

// isTaken reports whether a slot other than p holds or is promoting member m of p's standby. A slot is the role of one
// active member of a standby.
func (c *Coupled) isTaken(s Joint, p int, m uint16) bool {
	if !c.slotsCompete {
		return false
	}
	group := c.slots[p].group
	part := c.members[group][m].part
	// isSame reports whether member k of group g is member m of p's standby. In another group it can be the same
	// part, if that is a shared spare.
	isSame := func(g int, k uint16) bool {
		sameMember := g == group && k == m
		return sameMember || (part != None && c.members[g][k].part == part)
	}
	for q, other := range c.slots {
		if q == p || c.slotNode(q).Kind != Standby {
			continue
		}
		w := c.slotState(s, q)
		if holdsMember(w) && isSame(other.group, w[memberWord]) {
			return true
		}
		if holdsCandidate(w) && isSame(other.group, w[candidateWord]) {
			return true
		}
	}
	return false
}

// holdsMember reports whether a standby's slot with the state w is held by a member, even a failed one. w[memberWord]
// is then that member. A slot is the role of one active member of a standby.
func holdsMember(w Joint) bool {
	switch w[phaseWord] {
	case running, detecting, pending, splitBrain, returning, abandoned:
		return true
	}
	return false
}

// holdsCandidate reports whether a standby's slot with the state w is promoting a member. w[candidateWord] is then
// that member. A slot is the role of one active member of a standby.
func holdsCandidate(w Joint) bool {
	switch w[phaseWord] {
	case switching, manual, splitBrain, returning:
		return true
	}
	return false
}

// hiddenFailures returns the local indexes of the parts whose undetected failures slot p would reveal by trying to
// promote member m. These are the member itself, or the parts of a stack (a whole service) other than its failure
// domains. A hang is never among them, because leaving its Lost state early would shorten it. A slot is the role of
// one active member of a standby.
func (c *Coupled) hiddenFailures(s Joint, p int, m uint16) []int {
	tried := c.slotMembers(p)[m]
	isStack := tried.part == None
	parts := []int{tried.part}
	if isStack {
		parts = tried.parts
	}
	revealed := make([]int, 0, len(parts))
	for _, i := range parts {
		if i == None || c.state(s, i).Condition != Lost {
			continue
		}
		part := &c.behaviour[c.Parts[i]]
		isHang := part.Modes[c.state(s, i).Mode].Kind == FailHang
		isDomainOfStack := isStack && part.Kind == Domain
		if !isHang && !isDomainOfStack {
			revealed = append(revealed, i)
		}
	}
	return revealed
}

// probeCandidate reports whether the member that slot p is promoting answers. It changes s so that the member's
// undetected failures become detected. A slot is the role of one active member of a standby.
func (c *Coupled) probeCandidate(s Joint, p int) bool {
	m := c.slotState(s, p)[candidateWord]
	isSinglePart := c.slotMembers(p)[m].part != None
	if isSinglePart && c.condition(s, p, m).Answers() { // it has no failure to reveal, unlike a part within a stack
		return true
	}
	for _, i := range c.hiddenFailures(s, p, m) {
		c.revealFailure(s, i)
	}
	return c.condition(s, p, m).Answers()
}

// firePromotion ends the automatic or manual promotion in slot p, and calls visit with each possible next state and
// its probability. The candidate may turn out to be down, the promotion may fail, the candidate may fail to start, or
// it may become active. firePromotion changes s. A slot is the role of one active member of a standby.
func (c *Coupled) firePromotion(s Joint, p int, visit func(chance float64, next Joint)) {
	w := c.slotState(s, p)
	automatic := w[phaseWord] == switching
	if !c.probeCandidate(s, p) { // the candidate has failed, so continue the search after it
		w[memberWord] = w[candidateWord]
		c.promote(s, p)
		visit(1, s)
		return
	}

	chance := 1.0 // the probability that everything has worked so far
	failover := c.slotNode(p).Waiting
	if automatic && failover.Succeeds.Q > 0 {
		visit(failover.Succeeds.Q, c.withFailedPromotion(s, p))
		chance = failover.Succeeds.P
	}

	candidate := w[candidateWord]
	start := c.startChance(p, candidate)
	// The member that was active before does not have to start.
	mayFailToStart := start != nil && start.Q > 0 && candidate != w[formerWord]
	if mayFailToStart && chance > 0 {
		visit(chance*start.Q, c.withFailedStart(s, p))
		chance *= start.P
	}

	if chance != 0 {
		c.activate(s, p)
		c.beginReducedService(s, p)
		visit(chance, s)
	}
}

// withFailedPromotion returns a copy of s in which the automatic promotion in slot p has failed. A person then promotes
// the same member if the standby provides for that. Otherwise the slot tries the next member.
func (c *Coupled) withFailedPromotion(s Joint, p int) Joint {
	next := slices.Clone(s)
	if c.slotNode(p).Waiting.canFailUnaided() {
		c.afterFailedPromotion(next, p)
	} else {
		c.slotState(next, p)[phaseWord] = manual
	}
	return next
}

// withFailedStart returns a copy of s in which the member that slot p is promoting has failed to start, and the slot
// has gone on to the next member.
func (c *Coupled) withFailedStart(s Joint, p int) Joint {
	next := slices.Clone(s)
	w := c.slotState(next, p)
	candidate := w[candidateWord]
	w[memberWord] = candidate // the search continues after the candidate
	part := c.slotMembers(p)[candidate].part
	_, failedState := c.startOf(part)
	c.move(next, part, failedState)
	c.promote(next, p)
	return next
}

// Ordered reports whether the position of a member in group g matters, even among identical members. In a quorum it
// matters only over a network. In a standby it matters except in a simple pair: two members, one active, without
// failback, shared spares, starts on demand, or maintenance at random times on both.
func (c *Coupled) Ordered(g int) bool {
	n := c.groupNode(g)
	if n.Kind == Quorum {
		return n.Over != nil
	}
	// A simple pair has two members, one of them active, and none of the other features below.
	return len(n.Children) > 2 ||
		n.K > 1 ||
		n.Waiting.Returns ||
		c.sharesSpares[g] ||
		c.startsOnDemand[g] ||
		c.patchedInTurn(g) // maintenance at random times makes the first member active again
}

// AnyTakesOver reports whether g is a standby with several active members in which it does not matter which eligible
// member is promoted, or into which slot. It assumes that all members are identical.
//
// That requires that the standby has no failback and no shared spares, and that no failure destroys data by chance.
// Every member must also be a single part that cannot fail silently, and that is as good as new whenever it answers.
func (c *Coupled) AnyTakesOver(g int) bool {
	n := c.groupNode(g)
	hasSeveralActive := n.Kind == Standby && n.K > 1
	// Returns means that it fails back. Risky means that failures can destroy data by chance.
	if !hasSeveralActive || n.Waiting.Returns || c.sharesSpares[g] || c.Risky {
		return false
	}
	for _, m := range c.members[g] {
		if m.part == None || c.canFailSilently(m.part) || c.automaton(m.part).canAnswerWorseThanNew() {
			return false
		}
	}
	return true
}

// canAnswerWorseThanNew reports whether the part can answer requests while it is stale or wrong, or after it has aged.
func (a *Automaton) canAnswerWorseThanNew() bool {
	for _, state := range a.States {
		isStaleOrWrong := state.Mode != None
		ages := slices.ContainsFunc(state.Clocks, func(k Clock) bool { return !dist.Memoryless(k.Law) })
		if state.Condition.Answers() && (isStaleOrWrong || ages) {
			return true
		}
	}
	return false
}

// canFailSilently reports whether part i (a local index), or a domain around it, can stop answering without being
// detected at once.
func (c *Coupled) canFailSilently(i int) bool {
	return c.anyAround(i, func(i int) bool {
		return slices.ContainsFunc(c.automaton(i).States, func(s State) bool { return s.Condition == Lost })
	})
}

// SortSlots sorts the slots of group g in s by their states. Whenever it exchanges two neighboring slots, it calls
// swap with the position of the first. A slot is the role of a quorum's leader or of one active member of a standby.
func (c *Coupled) SortSlots(s Joint, g int, swap func(first int)) {
	slots := c.slotsOf[g]
	// This is an insertion sort, because the caller must be able to repeat each exchange.
	for i := 1; i < len(slots); i++ {
		for j := i; j > 0; j-- {
			left, right := c.slotState(s, slots[j-1]), c.slotState(s, slots[j])
			if slices.Compare(left, right) <= 0 {
				break
			}
			for word := range left {
				left[word], right[word] = right[word], left[word]
			}
			swap(j - 1)
		}
	}
}

// Takeover returns the group that completed a failover when clock fired between s and next, or None. A failover
// replaces a failed or suspected member with another. With several active members, it also counts if the same member
// fills the slot again. The result is reliable only for groups that are targets, because other groups may not remember
// their former member.
func (c *Coupled) Takeover(s, next Joint, clock int) int {
	p := c.standbySlotOfClock(clock)
	if p == None {
		return None
	}
	before, now := c.slotState(s, p), c.slotState(next, p)
	replaced := false
	switch before[phaseWord] {
	case switching, manual:
		replaced = holdsMember(now) && (c.slotNode(p).K > 1 || now[memberWord] != before[formerWord])
	case splitBrain:
		replaced = now[phaseWord] == running && now[memberWord] != before[memberWord]
	}
	if !replaced {
		return None
	}
	return c.slots[p].group
}
