package montecarlo

import (
	"slices"

	"nines/model"
	"nines/model/dist"
)

// This file simulates a large standby by counting its members. A standby is a group whose spares take over from its
// active members. Its general form, model.Coupled, records the state of every member, so the cost of an event grows
// faster than the square of their number. But if the members are identical and do not age, it does not matter which of
// them is healthy or active. It is then enough to list the few members and slots that are in trouble.
//
// The rules are those of model/standby.go for a standby with several active members, and TestCountedChain compares the
// two. countable.go decides which standbys can be counted.
//
// A slot is the role of one active member. A member is free if no slot holds it or is promoting it. A clock is a
// pending transition, such as a failure or a repair, and is identified by a number. A clock whose time is not
// exponential needs a timer, which stores when it expires.

// A countedStandby defines the states and transitions of a standby whose members are counted.
//
// Its state is a list of integers, called words. It begins with one counter for each state of a member's automaton: the
// number of free members in that state. Then follow the entries, which describe single members and slots. Healthy
// active members are not recorded, because they are all that remain.
type countedStandby struct {
	node           int   // the standby's index in System.Nodes
	members        []int // indexes of System.Parts
	slots          int   // the number of active members that it needs
	failover       *model.Waiting
	states         []model.State // the automaton of a member, in which state 0 is up and all others are down
	clocksPerBlock int           // the most clocks in any of these states

	// countsFailed says that failed free members are counted too. Otherwise each keeps an entry for its timers.
	countsFailed bool
}

// An entry of a counted standby describes a member, the slot that it belongs to, or both. It keeps its position in the
// list, because the position identifies its timers. These constants are the offsets of its words. All words are 0 in an
// unused entry.
const (
	entryState = iota // the state of the member's automaton
	entryRole
	entryPlace // the slot's position in the queue for a spare, from 1; 0 if it is not in that queue
	entryWords
)

// The values of the word entryRole.
const (
	roleFree      = iota // the member belongs to no slot
	roleDetecting        // the member was active and is down, and the standby has not reacted yet
	rolePending          // the same, but the slot is in the queue for a spare; the member resumes if it recovers first
	roleSwitching        // the member is being promoted automatically
	roleManual           // a person is promoting the member
	roleVacant           // the slot has no member, and is in the queue for a spare
)

// firstSlotClock is the first clock of a slot. The clocks of members come before it, in blocks of
// countedStandby.clocksPerBlock numbers. If a member has n states, the numbering is:
//
//	block 0             the healthy active members
//	block 1+i           the free members in state i
//	block 1+n+e         the member of entry e
//	firstSlotClock + e  the slot of entry e
//
// So a repair precedes a step of a failover that is due at the same moment, as it does in model.Coupled.
const firstSlotClock = 1 << 30

// The first blocks of the members' clocks; see firstSlotClock.
const (
	activeBlock    = 0 // the healthy active members
	firstFreeBlock = 1 // the free members in state 0, which are the healthy spares
)

// memberUp is the state of a member's automaton in which the member is healthy. It is also the index of the word that
// counts the healthy spares.
const memberUp = 0

// notQueued is the word entryPlace of a slot that is not in the queue for a spare.
const notQueued = 0

// firstEntryBlock returns the block of clocks that belongs to the member of entry 0; see firstSlotClock.
func (c *countedStandby) firstEntryBlock() int { return firstFreeBlock + len(c.states) }

// start returns the state in which all members are healthy and all slots are filled.
func (c *countedStandby) start() model.Joint {
	s := make(model.Joint, len(c.states))
	s[memberUp] = uint16(len(c.members) - c.slots) // the spares are free and up
	return s
}

// numEntries returns the number of entries in the standby's state s, including unused ones. An entry describes one
// member or active position (slot) that the state lists individually, such as a member that is being promoted.
func (c *countedStandby) numEntries(s model.Joint) int { return (len(s) - len(c.states)) / entryWords }

// entry returns the slice of the standby's state s that holds entry e. An entry describes one member or active position
// (slot) that the state lists individually. Changing the result changes s. If e is beyond the end of the list, the
// result is a new, unused entry of zeros.
func (c *countedStandby) entry(s model.Joint, e int) model.Joint {
	if e >= c.numEntries(s) {
		return make(model.Joint, entryWords)
	}
	first := len(c.states) + e*entryWords
	return s[first : first+entryWords]
}

// entryOf returns the index of the entry of the member that owns clock, the number of a pending failure or recovery. An
// entry describes a member that the standby's state lists individually. The result is negative if the clock belongs to
// members that are only counted. The numbering of clocks is described at firstSlotClock.
func (c *countedStandby) entryOf(clock int) int { return clock/c.clocksPerBlock - c.firstEntryBlock() }

// troubledSlots returns the number of slots in s that lack a healthy active member.
func (c *countedStandby) troubledSlots(s model.Joint) int {
	n := 0
	for e := range c.numEntries(s) {
		if c.entry(s, e)[entryRole] != roleFree {
			n++
		}
	}
	return n
}

// numFailed returns the number of members that are down in s.
func (c *countedStandby) numFailed(s model.Joint) int {
	n := 0
	for _, count := range s[memberUp+1 : len(c.states)] {
		n += int(count)
	}
	for e := range c.numEntries(s) {
		if c.entry(s, e)[entryState] != memberUp {
			n++
		}
	}
	return n
}

// outcome returns the outcome of every request to the standby in s.
func (c *countedStandby) outcome(s model.Joint) model.Outcome {
	if c.troubledSlots(s) > 0 {
		return model.NoAnswer
	}
	return model.OK
}

// failsOver reports whether the standby is down in s although enough of its members are up.
func (c *countedStandby) failsOver(s model.Joint) bool {
	return c.troubledSlots(s) > 0 && len(c.members)-c.numFailed(s) >= c.slots
}

// running returns the clocks that run in state s, sorted by number. The counted members in the same state share one
// clock, whose speed is the sum of their speeds. The result reuses the storage of dst.
func (c *countedStandby) running(s model.Joint, dst []model.Running) []model.Running {
	dst = dst[:0]
	// add appends the clocks of a member in the given state, numbered from the start of the given block.
	add := func(block int, state uint16, speed float64) {
		for k, clock := range c.states[state].Clocks {
			dst = append(dst, model.Running{Clock: block*c.clocksPerBlock + k, Law: clock.Law, Speed: speed})
		}
	}
	add(activeBlock, memberUp, float64(c.slots-c.troubledSlots(s)))
	spareSpeed := c.failover.Rate // how fast a spare fails, relative to an active member
	add(firstFreeBlock, memberUp, float64(s[memberUp])*spareSpeed)
	for state := memberUp + 1; state < len(c.states); state++ {
		if s[state] > 0 {
			add(firstFreeBlock+state, uint16(state), float64(s[state]))
		}
	}
	for e := range c.numEntries(s) {
		w := c.entry(s, e)
		block := c.firstEntryBlock() + e
		if w[entryState] != memberUp {
			add(block, w[entryState], 1)
		} else if w[entryRole] == roleSwitching || w[entryRole] == roleManual { // the member is still a spare
			add(block, memberUp, spareSpeed)
		}
	}
	for e := range c.numEntries(s) {
		if law := c.duration(c.entry(s, e)[entryRole]); law != nil {
			dst = append(dst, model.Running{Clock: firstSlotClock + e, Law: law, Speed: 1})
		}
	}
	return dst
}

// duration returns the distribution of the time for which a slot keeps a role, or nil if no timer ends that role.
func (c *countedStandby) duration(role uint16) dist.Law {
	switch role {
	case roleDetecting:
		return c.failover.Detect
	case roleSwitching:
		return c.failover.Switch
	case roleManual:
		return c.failover.Else
	}
	return nil
}

// isFailure reports whether a clock that runs in s is the failure of a healthy member.
func (c *countedStandby) isFailure(s model.Joint, clock int) bool {
	if clock >= firstSlotClock {
		return false
	}
	if e := c.entryOf(clock); e >= 0 {
		return c.entry(s, e)[entryState] == memberUp
	}
	block := clock / c.clocksPerBlock
	return block == activeBlock || block == firstFreeBlock+memberUp
}

// continues reports whether a clock that runs in both s and next, and has not fired, keeps its timer.
func (c *countedStandby) continues(s, next model.Joint, clock int) bool {
	if e := clock - firstSlotClock; e >= 0 {
		return c.entry(s, e)[entryRole] == c.entry(next, e)[entryRole]
	}
	e := c.entryOf(clock)
	return e < 0 || c.entry(s, e)[entryState] == c.entry(next, e)[entryState]
}

// completesFailover reports whether a promotion succeeded when clock fired between s and next.
func (c *countedStandby) completesFailover(s, next model.Joint, clock int) bool {
	e := clock - firstSlotClock
	if e < 0 {
		return false
	}
	// A slot's clock ends a detection or a promotion. The member is down during a detection. So if it is healthy, a
	// promotion has ended, and has succeeded unless a manual promotion follows.
	return c.entry(s, e)[entryState] == memberUp && c.entry(next, e)[entryRole] != roleManual
}

// next returns the state that follows s when clock fires. It calls occurs to decide whether a promotion works. s is not
// changed.
func (c *countedStandby) next(s model.Joint, clock int, occurs func(model.Prob) bool) model.Joint {
	next := slices.Clone(s)
	if clock >= firstSlotClock {
		next = c.endPhase(next, clock-firstSlotClock, occurs)
	} else {
		next = c.moveMember(next, clock)
	}
	c.countFreeMembers(next)
	next = c.serveQueue(next)
	// Drop the unused entries at the end, so that equal states have equal lengths.
	for c.numEntries(next) > 0 && isUnused(c.entry(next, c.numEntries(next)-1)) {
		next = next[:len(next)-entryWords]
	}
	return next
}

// isUnused reports whether the entry w describes neither a member nor a slot.
func isUnused(w model.Joint) bool { return w[entryState] == memberUp && w[entryRole] == roleFree }

// addEntry records a member or an active position (slot) in the first unused entry of the standby's state s. It returns
// s, which may have grown. state is the state of the member's automaton, and role is its step in a failover, such as
// roleDetecting. place is the slot's position in the queue for a spare, or notQueued.
func (c *countedStandby) addEntry(s model.Joint, state, role, place uint16) model.Joint {
	e := 0
	for e < c.numEntries(s) && !isUnused(c.entry(s, e)) {
		e++
	}
	if e == c.numEntries(s) {
		s = append(s, make(model.Joint, entryWords)...)
	}
	w := c.entry(s, e)
	w[entryState] = state
	w[entryRole] = role
	w[entryPlace] = place
	return s
}

// moveMember changes the standby's state s for the event with the number clock, which is a member's failure or a step
// of its recovery. It returns s, which may have grown. The failure of an active member begins a detection. A member
// that recovers before a spare is being promoted in its place becomes active again.
func (c *countedStandby) moveMember(s model.Joint, clock int) model.Joint {
	// after returns the state to which clock leads a member from the given state.
	after := func(state int) uint16 { return uint16(c.states[state].Clocks[clock%c.clocksPerBlock].To) }
	block := clock / c.clocksPerBlock
	if block == activeBlock { // an active member fails
		return c.addEntry(s, after(memberUp), roleDetecting, notQueued)
	}
	e := c.entryOf(clock)
	if e < 0 { // a free member that is only counted changes its state
		from := block - firstFreeBlock
		to := after(from)
		s[from]--
		if to != memberUp && !c.countsFailed { // it needs an entry for its timers
			return c.addEntry(s, to, roleFree, notQueued)
		}
		s[to]++
		return s
	}
	w := c.entry(s, e) // the member has its own entry
	w[entryState] = after(int(w[entryState]))
	if w[entryState] != memberUp {
		return s
	}
	// The member has recovered.
	switch w[entryRole] {
	case roleFree:
		s[memberUp]++
	case roleDetecting, rolePending: // the member is active again
		c.leaveQueue(s, w)
		w[entryRole] = roleFree
	}
	return s
}

// endPhase ends the current step of the failover in entry e of the standby's state s. It returns s, which may have
// grown. After a detection, the active position (slot) joins the queue for a spare. After a promotion, the member
// becomes active, with two exceptions. If the member has failed meanwhile, the slot joins the queue again. If occurs
// decides that an automatic promotion fails, a manual promotion begins.
func (c *countedStandby) endPhase(s model.Joint, e int, occurs func(model.Prob) bool) model.Joint {
	w := c.entry(s, e)
	switch {
	case w[entryRole] == roleDetecting:
		w[entryPlace] = c.queueLength(s) + 1
		w[entryRole] = rolePending
	case w[entryState] != memberUp: // the member has failed during its promotion, so the slot needs another
		w[entryRole] = roleFree
		return c.addEntry(s, memberUp, roleVacant, c.queueLength(s)+1)
	case w[entryRole] == roleSwitching && promotionFails(c.failover.Succeeds, occurs):
		w[entryRole] = roleManual
	default: // the member is active, so it needs no entry
		w[entryRole] = roleFree
	}
	return s
}

// promotionFails decides whether an automatic promotion fails, given the probability that it succeeds. It calls occurs
// only if the outcome is uncertain.
func promotionFails(succeeds model.Prob, occurs func(model.Prob) bool) bool {
	return succeeds.Q > 0 && (succeeds.P == 0 || !occurs(succeeds))
}

// countFreeMembers shrinks the description of failed members in the standby's state s. For each one that is neither
// active nor being promoted, it clears the member's own entry and increments the counter of the member's state. It does
// nothing if failed members need timers (c.countsFailed is false).
func (c *countedStandby) countFreeMembers(s model.Joint) {
	if !c.countsFailed {
		return
	}
	for e := range c.numEntries(s) {
		if w := c.entry(s, e); w[entryRole] == roleFree && w[entryState] != memberUp {
			s[w[entryState]]++
			w[entryState] = memberUp // together with roleFree, this marks the entry as unused
		}
	}
}

// serveQueue begins a promotion for each slot in the queue, in order, as long as s has healthy free members. It returns
// s, which may have grown.
func (c *countedStandby) serveQueue(s model.Joint) model.Joint {
	for s[memberUp] > 0 && c.queueLength(s) > 0 {
		e := 0 // the entry at the head of the queue
		for c.entry(s, e)[entryPlace] != 1 {
			e++
		}
		w := c.entry(s, e)
		c.leaveQueue(s, w)
		w[entryRole] = roleFree // a pending slot gives up its failed member
		c.countFreeMembers(s)
		s[memberUp]--
		s = c.addEntry(s, memberUp, roleSwitching, notQueued)
	}
	return s
}

// queueLength returns the number of slots in s that are in the queue for a spare.
func (c *countedStandby) queueLength(s model.Joint) uint16 {
	last := uint16(0)
	for e := range c.numEntries(s) {
		last = max(last, c.entry(s, e)[entryPlace])
	}
	return last
}

// leaveQueue takes the slot of w, an entry of s, out of the queue for a spare if it is in it. Those behind it move up.
func (c *countedStandby) leaveQueue(s, w model.Joint) {
	left := w[entryPlace]
	if left == notQueued {
		return
	}
	w[entryPlace] = notQueued
	for e := range c.numEntries(s) {
		if other := c.entry(s, e); other[entryPlace] > left {
			other[entryPlace]--
		}
	}
}

// laws lists the distributions of all clocks of the standby. Some may be nil.
func (c *countedStandby) laws() []dist.Law {
	all := []dist.Law{c.failover.Detect, c.failover.Switch, c.failover.Else}
	for _, state := range c.states {
		all = append(all, state.Laws()...)
	}
	return all
}

// Rare-event simulation (branches.go) prefers to fail the components that back up a failed component. It identifies
// components by their index in System.Parts, but counted members are anonymous. So one index represents all failed
// members, and another represents all healthy members.

// failedPart returns the part that represents each failed member.
func (c *countedStandby) failedPart() int32 { return int32(c.members[0]) }

// healthyPart returns the part that represents all healthy members.
func (c *countedStandby) healthyPart() int32 { return int32(c.members[1]) }
