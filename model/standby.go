package model

import (
	"cmp"
	"math"
	"slices"

	"nines/model/dist"
)

// How a standby takes over: it notices that an active member has failed, or takes it
// for dead while it is up, and promotes another one. Both engines follow it.
//
// A standby has as many slots as active members. Slots compete for the members that wait, also
// those of several standbys for a spare that they share.

// Phases of a slot. The first is also the phase of a quorum that is led.
const (
	running   = iota // a member is active
	noticing         // it is known to have failed, the group has not reacted yet
	pending          // nobody can take its place, or not now; it goes on if it is back
	switching        // a promotion
	manual           // a promotion by a person, after one that failed
	waiting          // a promotion has failed and nobody is left
	doubled          // the active member was taken for dead, and goes on beside the next one
	returning        // a planned switch to a member that is preferred; the active one answers until its end
	missed           // all promotions have failed and no person helps; the member that has failed goes on when it is back
)

// A slot of a group is filled by one member at a time: the leader of a quorum, or an active
// member of a standby.
type slot struct {
	group  int
	number int // among those of the group, and of the member that fills it at time 0
}

// reactStandby lets a slot answer to what has changed between old and s.
func (c *Coupled) reactStandby(old, s Joint, p int) {
	w := c.words(s, p)
	switch w[phaseWord] {
	case running, noticing, pending, missed:
		switch active := c.condition(s, p, w[memberWord]); {
		case active.Answers(), active == Lost && w[phaseWord] != running && c.members[c.slots[p].group][w[memberWord]].part == None:
			w[phaseWord], w[candidateWord] = running, 0
		case w[phaseWord] < pending && c.found(old, s, c.members[c.slots[p].group][w[memberWord]].part):
			c.promote(s, p)
		case active == Down && w[phaseWord] == running:
			w[phaseWord] = noticing
		}
		if w[phaseWord] == running {
			c.returnTo(s, p)
		}
	case doubled:
		if !c.condition(s, p, w[memberWord]).Answers() {
			c.promote(s, p)
		}
	}
}

// found says whether a hidden failure of a part, or of a domain around it, is noticed between
// old and s. That takes no more of a standby in which it is active. Of a stack that only says
// how it is.
func (c *Coupled) found(old, s Joint, part int) bool {
	for ; part != None; part = c.Ties[part].Place {
		if c.state(old, part).Condition.Hidden() && c.state(s, part).Condition == Down {
			return true
		}
	}
	return false
}

// promote starts to switch to the next member, in cyclic order after the last
// one, that can take over; without one the slot waits.
func (c *Coupled) promote(s Joint, p int) { c.promoteFrom(s, p, 1) }

// promoteFrom tries first the member that is so many steps after the last one.
func (c *Coupled) promoteFrom(s Joint, p, first int) {
	w, n, resumes := c.words(s, p), len(c.members[c.slots[p].group]), c.resumes(c.slots[p].group)
	former := w[formerWord]
	if holdsMember(w) {
		former = nobody
		if c.node(p).K <= 1 && (resumes || c.counted[c.slots[p].group]) {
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
	case phase <= noticing && resumes:
		w[phaseWord], w[candidateWord] = pending, 0
	case phase != pending && phase != waiting:
		w[phaseWord], w[candidateWord], w[formerWord] = waiting, 0, former
		if resumes { // members are tried from the start of the order again
			w[memberWord] = former
		}
	}
}

// resumes says whether a member of group g that has failed goes on when it is back, as long as no
// switch has begun. In a plain standby, a primary with its replicas, it has lost its role.
func (c *Coupled) resumes(g int) bool {
	n := &c.System.Nodes[c.Groups[g]]
	return n.K > 1 || n.Waiting.misses() || c.sharing[g] || len(n.Waiting.Needs) > 0 || n.Waiting.Returns || c.starting[g] || c.System.Stacked(c.Groups[g])
}

// misses says whether a takeover may fail with nobody to help.
func (w *Waiting) misses() bool { return w.Succeeds.Q > 0 && w.Else == nil }

// miss goes on after such a one: with the next member that has not been tried, or by waiting for the one that has failed.
func (c *Coupled) miss(s Joint, p int) {
	w, n := c.words(s, p), uint16(len(c.members[c.slots[p].group]))
	for m := w[candidateWord]; m != w[formerWord]; {
		if m = (m + 1) % n; m != w[formerWord] && c.eligible(s, p, m) {
			w[candidateWord] = m
			return
		}
	}
	w[phaseWord], w[memberWord], w[candidateWord], w[formerWord] = missed, w[formerWord], 0, 0
	c.reactStandby(s, s, p)
}

// returnTo starts a planned switch from a spare to the member that is preferred, if that is up:
// the first one where the standby says so, and one of its own in the place of a spare that several standbys
// share, which another may need, or of one that had to start. That goes on as long as it is wanted, so nobody takes
// a shared spare for it; the first member is its own whoever else may use it.
func (c *Coupled) returnTo(s Joint, p int) {
	w, members := c.words(s, p), c.members[c.slots[p].group]
	started := c.starts(p, w[memberWord]) != nil
	preferred := !started && c.node(p).Waiting.Returns && int(w[memberWord]) != c.slots[p].number
	if !started && !preferred && !c.shared(members[w[memberWord]]) || !c.canSwitch(s, p) {
		return
	}
	for m := range members {
		switch {
		case preferred && m != c.slots[p].number,
			!preferred && c.starts(p, uint16(m)) != nil, // nobody lets one start that may not while another is up
			!preferred && c.shared(members[m]) && (!started || m != c.slots[p].number):
			continue
		}
		if c.eligible(s, p, uint16(m)) {
			w[phaseWord], w[candidateWord] = returning, uint16(m)
			return
		}
	}
}

// starts is the probability that a member starts when it is to take over, nil where nothing is
// known of it but its behaviour over time. It is drawn at each takeover, and what was drawn holds until
// a member that has not had to start is active again, or until a repair if one is known.
func (c *Coupled) starts(p int, m uint16) *Prob {
	if i := c.members[c.slots[p].group][m].part; i != None {
		starts, _ := c.startOf(i)
		return starts
	}
	return nil
}

// startOf is that probability of part i, a local index, and the state in which it has not started.
func (c *Coupled) startOf(i int) (starts *Prob, failed int) {
	p := &c.behaviour[c.Parts[i]]
	if mode := p.Start(); mode != None {
		return p.Modes[mode].Starts, p.Automaton.States[0].Clocks[mode].To
	}
	return p.Static, 1
}

// unstarted says whether part i has not started, and waits to be tried again.
func (c *Coupled) unstarted(s Joint, i int) bool {
	if s[i] == 0 {
		return false
	}
	p := &c.behaviour[c.Parts[i]]
	mode := p.Automaton.States[s[i]].Mode
	return p.Static != nil || mode != None && mode < len(p.Modes) && p.Modes[mode].Starts != nil && p.Modes[mode].Repair == nil
}

// activate ends a switch of a slot to its candidate.
func (c *Coupled) activate(s Joint, p int) {
	w := c.words(s, p)
	w[phaseWord], w[memberWord], w[candidateWord], w[formerWord] = running, w[candidateWord], 0, 0
	if !c.starting[c.slots[p].group] || c.starts(p, w[memberWord]) != nil {
		return
	}
	for m, of := range c.members[c.slots[p].group] {
		if c.starts(p, uint16(m)) != nil && c.unstarted(s, of.part) {
			s[of.part] = 0 // it is drawn anew
		}
	}
}

// shared says whether a member waits in several standbys.
func (c *Coupled) shared(m member) bool { return m.part != None && len(c.Ties[m.part].Roles) > 1 }

// canSwitch says whether all is up that a switch needs.
func (c *Coupled) canSwitch(s Joint, p int) bool {
	return !slices.ContainsFunc(c.needs[c.slots[p].group], func(x *stack) bool { return !c.serving(s, x).Up(x.upAt) })
}

// eligible: not known to be down, and free. A switch that takes no time passes over a
// member that has failed by something which it does not find, such as a lost domain, or it
// would be tried again and again at one moment.
func (c *Coupled) eligible(s Joint, p int, m uint16) bool {
	condition := c.condition(s, p, m)
	if condition == Lost && len(c.unnoticed(s, p, m)) == 0 && c.node(p).Waiting.Switch.Mean() == 0 {
		return false
	}
	return condition != Down && !c.taken(s, p, m)
}

// taken says whether another slot has a member, or is promoting it.
func (c *Coupled) taken(s Joint, p int, m uint16) bool {
	if !c.competing {
		return false
	}
	group := c.slots[p].group
	wanted := c.members[group][m]
	for q, slot := range c.slots {
		if q == p || c.node(q).Kind != Standby {
			continue
		}
		w := c.words(s, q)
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

// holdsMember says whether a slot of a standby has the member that it is about.
func holdsMember(w Joint) bool {
	return w[phaseWord] <= pending || w[phaseWord] == doubled || w[phaseWord] >= returning
}

// holdsCandidate says whether the candidate word of a slot of a standby means a member.
func holdsCandidate(w Joint) bool {
	return w[phaseWord] >= switching && w[phaseWord] != waiting && w[phaseWord] != missed
}

// unnoticed lists the parts of a member that have failed, which whoever tries it finds out.
func (c *Coupled) unnoticed(s Joint, p int, m uint16) []int {
	tried := c.members[c.slots[p].group][m]
	parts := []int{tried.part}
	if tried.part == None {
		parts = tried.parts
	}
	return slices.DeleteFunc(slices.Clone(parts), func(i int) bool {
		return i == None || c.state(s, i).Condition != Lost || tried.part == None && c.System.Parts[c.Parts[i]].Kind == Domain
	})
}

// find makes known what has failed in the candidate of a slot, and says whether it answers.
func (c *Coupled) find(s Joint, p int) bool {
	m := c.words(s, p)[candidateWord]
	if c.members[c.slots[p].group][m].part != None && c.condition(s, p, m).Answers() {
		return true
	}
	for _, i := range c.unnoticed(s, p, m) {
		c.move(s, i, c.state(s, i).Clocks[0].To)
	}
	return c.condition(s, p, m).Answers()
}

// Ordered says whether it matters which member of group g is which, beside what they are.
func (c *Coupled) Ordered(g int) bool {
	n := &c.System.Nodes[c.Groups[g]]
	if n.Kind == Quorum {
		return n.Over != nil
	}
	return len(n.Children) > 2 || n.K > 1 || n.Waiting.Returns || c.sharing[g] || c.starting[g] || c.inRounds(g)
}

// AnyTakesOver says whether it makes no difference which of the members of standby g that could
// takes over, and in which place, where all of them are alike.
func (c *Coupled) AnyTakesOver(g int) bool {
	n := &c.System.Nodes[c.Groups[g]]
	return n.Kind == Standby && n.K > 1 && !n.Waiting.Returns && !c.sharing[g] && !c.Risky && !slices.ContainsFunc(c.members[g], func(m member) bool {
		return m.part == None || c.hides(m.part) || slices.ContainsFunc(c.automaton(m.part).States, func(s State) bool {
			ages := slices.ContainsFunc(s.Clocks, func(k Clock) bool { return !dist.Memoryless(k.Law) })
			return s.Condition.Answers() && (s.Mode != None || ages)
		})
	})
}

// hides says whether part i, a local index, may be down unnoticed: by itself or with a domain
// around it.
func (c *Coupled) hides(i int) bool {
	for ; i != None; i = c.Ties[i].Place {
		if slices.ContainsFunc(c.automaton(i).States, func(s State) bool { return s.Condition == Lost }) {
			return true
		}
	}
	return false
}

// SortSlots puts the slots of group g in order. Swap is told of each exchange of two neighbours,
// by the number of the first there.
func (c *Coupled) SortSlots(s Joint, g int, swap func(first int)) {
	slots := c.slotsOf[g]
	for i := 1; i < len(slots); i++ {
		for j := i; j > 0 && slices.Compare(c.words(s, slots[j]), c.words(s, slots[j-1])) < 0; j-- {
			a, b := c.words(s, slots[j]), c.words(s, slots[j-1])
			for k := range a {
				a[k], b[k] = b[k], a[k]
			}
			swap(j - 1)
		}
	}
}

// Takeover says whether the ring of a clock between s and next has made another member active
// in the place of one that has failed, or was taken for dead, and in which group; None if not. Where
// several are active it may be the same that fills the place again.
// Only those of groups that are targets are known.
func (c *Coupled) Takeover(s, next Joint, clock int) int {
	p := clock - c.slotClockNumber(0)
	if p < 0 || p >= len(c.slots) || c.node(p).Kind != Standby {
		return None
	}
	before, now, another := c.words(s, p), c.words(next, p), false
	switch before[phaseWord] {
	case switching, manual:
		another = holdsMember(now) && (c.node(p).K > 1 || now[memberWord] != before[formerWord])
	case doubled:
		another = now[phaseWord] == running && now[memberWord] != before[memberWord]
	}
	if !another {
		return None
	}
	return c.slots[p].group
}

// What follows is of all groups with a state of their own: standbys and quorums that elect.

// Words of a slot in a Joint.
const (
	phaseWord     = iota
	memberWord    // the active or leading member; of a slot that waits without one: behind which members are tried
	candidateWord // of one that waits for a member that others want too: its turn, from 1
	formerWord    // while there is none: the member that was active, if that makes a difference
	slotWords
)

const nobody = math.MaxUint16 // the member before the first

func (c *Coupled) words(s Joint, p int) Joint {
	at := 2*len(c.Parts) + slotWords*p
	return s[at : at+slotWords]
}

// node is that of the group of a slot.
func (c *Coupled) node(p int) *Node { return &c.System.Nodes[c.Groups[c.slots[p].group]] }

// isActive says whether part i, a local index, is active in a standby that it is a member of.
func (c *Coupled) isActive(s Joint, i int) bool {
	for _, r := range c.Ties[i].Roles {
		for _, p := range c.slotsOf[r.Group] {
			w, m := c.words(s, p), uint16(r.Member)
			if holdsMember(w) && w[memberWord] == m || w[phaseWord] == doubled && w[candidateWord] == m {
				return true
			}
		}
	}
	return false
}

// Outcome of group g in s, for all requests alike.
func (c *Coupled) Outcome(s Joint, g int) Outcome {
	p := c.slotsOf[g][0]
	if c.node(p).Kind == Quorum {
		if c.words(s, p)[phaseWord] != led {
			return NoAnswer
		}
		counting, wrong := c.counting(s, p)
		return enough(len(counting), wrong, c.node(p).K)
	}
	outcome := OK
	if c.Doubled(s, g) {
		outcome = WrongAnswer
	}
	for _, p := range c.slotsOf[g] {
		w := c.words(s, p)
		if !holdsMember(w) {
			return NoAnswer
		}
		if w[phaseWord] == doubled {
			continue
		}
		answers := c.condition(s, p, w[memberWord]).Outcome()
		if x := c.members[g][w[memberWord]].stack; x != nil {
			answers, _ = c.serving(s, x).Outcome()
		}
		outcome = min(outcome, answers)
	}
	return outcome
}

// Busy says whether a group takes over or elects, has nobody to do so with, or
// has two active members.
func (c *Coupled) Busy(s Joint, g int) bool {
	return slices.ContainsFunc(c.slotsOf[g], func(p int) bool { return c.words(s, p)[phaseWord] != running })
}

// slotClock is the clock of the phase of a slot, nil if it has none, and whether it is held.
func (c *Coupled) slotClock(s Joint, p int) (law dist.Law, held bool) {
	n, phase := c.node(p), c.words(s, p)[phaseWord]
	if n.Kind == Quorum {
		if phase == electing {
			return n.Elect, false
		}
		return nil, false
	}
	switch phase {
	case running:
		return c.suspicionOf(s, p), false
	case doubled:
		return c.suspicions[c.slots[p].group][c.words(s, p)[memberWord]].lasting, false
	case noticing:
		return n.Waiting.Detect, false
	case switching, returning:
		return n.Waiting.Switch, !c.canSwitch(s, p)
	case manual:
		return n.Waiting.Else, !c.canSwitch(s, p)
	}
	return nil, false
}

// react lets the groups answer to what has changed in s: those below others first, and
// slots that wait for a member in the order in which they came to.
func (c *Coupled) react(old, s Joint) {
	var waits []int
	for p := range c.slots {
		if c.node(p).Kind == Quorum {
			c.reactQuorum(s, p)
			continue
		}
		c.reactStandby(old, s, p)
		if phase := c.words(s, p)[phaseWord]; phase == pending || phase == waiting {
			waits = append(waits, p)
		}
	}
	if !c.competing || c.final {
		for _, p := range waits {
			w := c.words(s, p)
			if c.promote(s, p); c.final && w[phaseWord] != switching { // whoever was active, and since when, makes no difference any more
				w[phaseWord], w[memberWord], w[candidateWord], w[formerWord] = waiting, nobody, 0, nobody
			}
		}
		return
	}
	slices.SortStableFunc(waits, func(p, q int) int { // one that has no turn yet is the last
		return cmp.Compare(c.words(s, p)[candidateWord]-1, c.words(s, q)[candidateWord]-1)
	})
	turn := uint16(0)
	for _, p := range waits {
		w := c.words(s, p)
		if c.promote(s, p); w[phaseWord] != switching {
			turn++
			w[candidateWord] = turn
		}
	}
}

// fireSlot ends the phase of slot p in s, which it may change.
func (c *Coupled) fireSlot(s Joint, p int, visit func(chance float64, next Joint)) {
	if c.linked { // what becomes of one group matters to others
		leave, old := visit, slices.Clone(s)
		visit = func(chance float64, next Joint) {
			c.react(old, next)
			leave(chance, next)
		}
	}
	if c.node(p).Kind == Quorum {
		c.elected(s, p, visit)
		return
	}
	w, how, chance := c.words(s, p), c.node(p).Waiting, 1.0
	switch phase := w[phaseWord]; phase {
	case running:
		c.mistake(s, p)
	case noticing:
		c.promote(s, p)
	case doubled: // the old one steps down, unless the new one is found to have failed
		if c.find(s, p) {
			w[memberWord] = w[candidateWord]
		}
		w[phaseWord], w[candidateWord] = running, 0
	case returning:
		if !c.find(s, p) { // the requests have gone there, and have to come back to who answered them
			c.promoteFrom(s, p, 0)
			break
		}
		c.activate(s, p)
	default:
		if !c.find(s, p) {
			w[memberWord] = w[candidateWord]
			c.promote(s, p)
			break
		}
		if phase == switching && how.Succeeds.Q > 0 {
			failed := slices.Clone(s)
			if how.misses() {
				c.miss(failed, p)
			} else {
				c.words(failed, p)[phaseWord] = manual
			}
			visit(how.Succeeds.Q, failed)
			chance = how.Succeeds.P
		}
		if start := c.starts(p, w[candidateWord]); start != nil && start.Q > 0 && w[candidateWord] != w[formerWord] && chance > 0 {
			failed := slices.Clone(s)
			at := c.words(failed, p)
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
