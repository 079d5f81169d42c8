package coupled

import (
	"math"

	"nines/model"
	"nines/model/markov"
)

// A standby with several active members has one slot for each of them. Once it has run out of spares, the slots that
// need a spare form a queue. A slot in the queue is either still held by its failed member, or vacant because its
// replacement failed during the failover. These two kinds can occur in any order, so the number of states doubles with
// each active member. A search of the states would show that only after most of the work is spent.

// refusalForQueues returns an error if one standby alone gives c more states or steps than limit, and nil otherwise.
// It counts the orders in which the standby's failed members can queue for a spare. The error is the one with which an
// exploration would end: markov.ErrWork, or that of tooManyStates.
func (c *Chain) refusalForQueues(limit size) error {
	for _, g := range c.symmetricStandbys {
		least := c.sizeOfQueues(g)
		if !least.exceeds(limit) {
			continue
		}
		if stepsPerState := least.steps / least.states; stepsPerState*limit.states > limit.steps {
			return markov.ErrWork // the work runs out before the limit on states is reached
		}
		return tooManyStates(limit)
	}
	return nil
}

// sizeOfQueues returns a lower bound on the size of c, from the states in which the symmetric standby g has no spare
// left. The bound is 0 if c limits the number of simultaneous failures, or if hasMixedQueues is false. A symmetric
// standby is one whose members are all interchangeable.
func (c *Chain) sizeOfQueues(g int) size {
	if c.failureCap > 0 || c.MaxFailed > 0 || !c.hasMixedQueues(g) {
		return size{}
	}
	standby := &c.System.Nodes[c.Groups[g]]
	const mostSlots = 100 // 2^100 states exceed any limit, and are far from an overflow
	slots := min(standby.K, mostSlots)
	states := 0.0
	for queued := range slots + 1 {
		// Each other slot is running, failing over or, if detection takes time, about to detect a failure. Only the
		// number of slots of each kind counts. So n slots have n+1 combinations with two kinds, and (n+1)(n+2)/2 with
		// three.
		others := float64(slots - queued)
		combinations := others + 1
		if standby.Waiting.Detect.Mean() > 0 {
			combinations *= (others + 2) / 2
		}
		states += math.Ldexp(combinations, queued) // times 2^queued, as each queued slot is held or vacant
	}
	clocks := len(standby.Children) // each member has a clock for its failure or its repair
	if len(c.Crews) > 0 {
		clocks = 1 // a member that waits for a repairer has none
	}
	return size{states: states, steps: states * float64(clocks*c.firingEffort())}
}

// hasMixedQueues reports whether the queue of the symmetric standby g can hold vacant slots in any positions. That
// needs a spare that can fail and be repaired, and a failover that takes time.
//
// Any number of slots can then be failing over at once, because each repaired member becomes a spare for the next
// failover. The spares, the replacements and the active members can then fail in any order.
func (c *Chain) hasMixedQueues(g int) bool {
	standby := &c.System.Nodes[c.Groups[g]]
	hasSpare := len(standby.Children) > standby.K
	if !hasSpare || standby.Waiting.Switch.Mean() == 0 || c.HasStartNeeds() {
		return false
	}
	spare := c.System.Nodes[standby.Children[standby.K]].Part // the first K members are active at the start
	automaton := &c.System.Parts[spare].Automaton
	takesTime := func(clock model.Clock) bool { return clock.Law.Mean() > 0 && !math.IsInf(clock.Law.Mean(), 1) }
	for _, clock := range c.Running(c.Start(), nil) {
		if part, _, _ := c.Owner(clock.Clock); part != c.Local(spare) || clock.Speed == 0 {
			continue
		}
		// Look for a failure of the spare that a single repair undoes.
		failure := automaton.States[operational].Clocks[c.Rank(clock.Clock)]
		repairs := automaton.States[failure.To].Clocks
		hasSimpleRepair := len(repairs) == 1 && repairs[0].To == operational
		if takesTime(failure) && hasSimpleRepair && takesTime(repairs[0]) {
			return true
		}
	}
	return false
}
