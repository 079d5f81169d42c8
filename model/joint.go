package model

import (
	"slices"

	"nines/model/dist"
)

// A Joint is the state of the parts of a Coupled and of what couples them:
//
//	[0, P)   the automaton state of each part
//	[P, 2P)  its turn with its crew: 1 is first, 0 is not waiting
//	then for each slot of a group: its phase, the member it is about, the candidate
//	and, where copies are lost by chance, for each part by what its is gone
//	and, where parts are maintained, what planned says
//
// Equal slices are equal states.
type Joint []uint16

// Running is a clock that runs in a joint state. Clocks are numbered so that
// one that keeps running through a change of state keeps its number.
type Running struct {
	Clock int
	Law   dist.Law
	Speed float64 // 1; less for a member that waits warm, 0 while it is held
	Shift *Shift  // that of its Clock
}

// Start is the state at time 0: everything up, the first member of each group
// active or leading. Where the network cuts off the first one of a quorum, the
// first of those that count leads.
func (c *Coupled) Start() Joint { return slices.Clone(c.start) }

// StartOn is the state at time 0, but that another member of standby g is active.
func (c *Coupled) StartOn(g, member int) Joint {
	s := c.Start()
	c.words(s, c.slotsOf[g][0])[memberWord] = uint16(member)
	return s
}

func (c *Coupled) newStart() Joint {
	words := 2*len(c.Parts) + slotWords*len(c.slots)
	if c.Risky {
		words += len(c.Parts)
	}
	if c.planned.first = words; len(c.Maintenances) > 0 {
		words += turnWords + len(c.Maintenances)
	}
	s := make(Joint, words)
	for p := range c.slots {
		c.words(s, p)[memberWord] = uint16(c.slots[p].number)
		if c.node(p).Over != nil {
			if counting, _ := c.counting(s, p); len(counting) > 0 {
				c.words(s, p)[memberWord] = uint16(counting[0])
			}
		}
	}
	return s
}

func (c *Coupled) automaton(i int) *Automaton { return &c.behaviour[c.Parts[i]].Automaton }

func (c *Coupled) state(s Joint, i int) *State { return &c.automaton(i).States[s[i]] }

// Condition is the effective condition of part i, a local index: that of the
// domain around it and of its causes before its own.
func (c *Coupled) Condition(s Joint, i int) Condition { return c.effective(c.behaviour, s, i) }

// Seen is what the structure sees of part i, a local index. That is its
// Condition, but for a system as data sees it.
func (c *Coupled) Seen(s Joint, i int) Condition {
	if c.Gone(s, i) != 0 {
		return Down
	}
	return c.effective(c.System.Parts, s, i)
}

// effective is the condition of part i by what the states of the parts are.
func (c *Coupled) effective(parts []Part, s Joint, i int) Condition {
	if at := c.Ties[i].Place; at != None {
		if d := c.effective(parts, s, at); d == Down || d == Lost {
			return d
		}
	}
	p := &parts[c.Parts[i]]
	for _, cause := range p.Causes {
		if at := c.Local(cause); at != None && c.effective(parts, s, at) == Down {
			return Down
		}
	}
	return p.Automaton.States[s[i]].Condition
}

// Conditions lists those of the states of part i, a local index.
func (c *Coupled) Conditions(i int) []Condition {
	var list []Condition
	for _, state := range c.automaton(i).States {
		list = append(list, state.Condition)
	}
	return list
}

// Own is what the structure sees of part i apart from its domain.
func (c *Coupled) Own(s Joint, i int) Condition {
	if c.Gone(s, i) != 0 {
		return Down
	}
	return c.System.Parts[c.Parts[i]].Automaton.States[s[i]].Condition
}

// clocksPerPart leaves room for the failure modes of one part.
const clocksPerPart = 1 << 16

// Running lists the clocks that run in s, in a fixed order.
func (c *Coupled) Running(s Joint, dst []Running) []Running {
	dst = dst[:0]
	for i := range c.Parts {
		if !c.served(s, i) {
			continue
		}
		for k, clock := range c.state(s, i).Clocks {
			round := c.roundOf(i, clock.To)
			switch {
			case s[i] == 0 && round != nil:
				if c.mayGo(s, i, round) {
					dst = append(dst, Running{Clock: i*clocksPerPart + k, Law: clock.Law, Speed: 1})
				}
			case clock.Starts != Prob{}, c.unstarted(s, i):
			case clock.Running && !c.struck[i][k] && len(c.Ties[i].Roles) > 0 && !c.isActive(s, i):
				dst = append(dst, Running{Clock: i*clocksPerPart + k, Law: clock.Law})
			case s[i] == 0 && !c.struck[i][k], s[i] > 0 && c.inspected(s, i) == nil:
				dst = append(dst, Running{i*clocksPerPart + k, clock.Law, c.speed(s, i), clock.Shift})
			}
		}
	}
	for p := range c.slots {
		if law, held := c.slotClock(s, p); held {
			dst = append(dst, Running{c.slotClockNumber(p), law, 0, nil})
		} else if law != nil {
			dst = append(dst, Running{c.slotClockNumber(p), law, 1, nil})
		}
	}
	for k := range c.strikes {
		dst = append(dst, Running{c.strikeClockNumber(k), c.strikes[k].law, 1, nil})
	}
	return dst
}

func (c *Coupled) slotClockNumber(p int) int { return len(c.Parts)*clocksPerPart + p }

// Owner is the part, as a local index, the group or the shock whose clock this
// is; the others are None. The clock of the calendar belongs to none of them.
func (c *Coupled) Owner(clock int) (part, group, shock int) {
	if clock == c.calendarClockNumber() {
		return None, None, None
	}
	if k := clock - c.strikeClockNumber(0); k >= 0 {
		return None, None, c.strikes[k].shock
	}
	if p := clock - c.slotClockNumber(0); p >= 0 {
		return None, c.slots[p].group, None
	}
	return clock / clocksPerPart, None, None
}

func (c *Coupled) strikeClockNumber(k int) int { return c.slotClockNumber(len(c.slots) + k) }

// Cause is Owner of a clock that runs in s, with the failure mode of the part
// that begins when it rings, or ends if the part is as new then. Shocks count
// behind the groups.
func (c *Coupled) Cause(s Joint, clock int) (part, mode, group int) {
	part, group, shock := c.Owner(clock)
	switch {
	case shock != None:
		return None, None, len(c.Groups) + shock
	case part == None:
		return None, None, group
	}
	here := c.state(s, part)
	if to := here.Clocks[clock%clocksPerPart].To; to != 0 {
		return part, c.automaton(part).States[to].Mode, None
	}
	return part, here.Mode, None
}

// Rank is the place of a clock among those of the part's state, or of the group; for
// that of a shock it is 0.
func (c *Coupled) Rank(clock int) int {
	switch p := clock - c.slotClockNumber(0); {
	case p < 0:
		return clock % clocksPerPart
	case p < len(c.slots):
		return p - c.slotsOf[c.slots[p].group][0]
	}
	return 0
}

// Continues says whether a clock that runs in both s and next, the state after
// it, and has not rung in between is the same one, which goes on: its part is
// in the same state, its group in the same phase; a shock goes on always. Else
// it starts anew.
func (c *Coupled) Continues(s, next Joint, clock int) bool {
	switch {
	case clock == c.calendarClockNumber():
		return s[c.planned.first] == next[c.planned.first]
	case clock >= c.strikeClockNumber(0):
		return true
	}
	if p := clock - c.slotClockNumber(0); p >= 0 {
		return c.words(s, p)[phaseWord] == c.words(next, p)[phaseWord]
	}
	i := clock / clocksPerPart
	return s[i] == next[i]
}

// served says whether the clocks of part i run: while it waits for a repairer
// they have not started.
func (c *Coupled) served(s Joint, i int) bool {
	turn := s[len(c.Parts)+i]
	return turn == 0 || int(turn) <= c.System.Crews[c.Ties[i].Crew].Size
}

// speed is less than 1 for the failure clocks of members that wait.
func (c *Coupled) speed(s Joint, i int) float64 {
	if s[i] != 0 || len(c.Ties[i].Roles) == 0 || c.isActive(s, i) {
		return 1
	}
	speed := 0.0 // as it waits where it does so the warmest
	for _, r := range c.Ties[i].Roles {
		n := &c.System.Nodes[c.Groups[r.Group]]
		if n.Kind == Quorum {
			return 1
		}
		speed = max(speed, n.Waiting.Rate)
	}
	return speed
}

// Fire lets a running clock ring and gives each state that may follow, with
// its probability, but for the copies that are lost by chance, see Risks. The
// states are visit's to keep.
func (c *Coupled) Fire(s Joint, clock int, visit func(p float64, next Joint)) {
	if clock == c.calendarClockNumber() {
		next := slices.Clone(s)
		c.due(next)
		visit(1, next)
		return
	}
	if clock >= c.strikeClockNumber(0) {
		var groups [][]Hit
		for _, h := range c.Hits(s, clock) {
			groups = append(groups, []Hit{h})
		}
		c.Strike(s, groups, visit)
		return
	}
	next := append(Joint(nil), s...)
	if p := clock - c.slotClockNumber(0); p >= 0 {
		c.fireSlot(next, p, visit)
		return
	}
	i := clock / clocksPerPart
	if to := int(c.state(s, i).Clocks[clock%clocksPerPart].To); s[i] == 0 && c.roundOf(i, to) != nil {
		c.takeOut(next, i, to)
	} else {
		c.move(next, i, to)
		c.react(s, next)
		if to == 0 && c.roundOf(i, int(s[i])) != nil {
			c.resume(next, i)
		}
	}
	c.maintain(next)
	visit(1, next)
}

// move takes part i to another state of its automaton, out of its crew's hands
// and into its queue as need be.
func (c *Coupled) move(s Joint, i, to int) {
	turns := s[len(c.Parts) : 2*len(c.Parts)]
	if turn := turns[i]; turn > 0 {
		turns[i] = 0
		for j := range turns {
			if c.Ties[j].Crew == c.Ties[i].Crew && turns[j] > turn {
				turns[j]--
			}
		}
	}
	s[i] = uint16(to)
	if c.Ties[i].Crew != None && c.needsCrew(i, to) {
		var waiting uint16
		for j := range turns {
			if c.Ties[j].Crew == c.Ties[i].Crew {
				waiting = max(waiting, turns[j])
			}
		}
		turns[i] = waiting + 1
	}
}

// needsCrew says whether part i does in a state of its automaton: a repair does, a
// restart by itself does not.
func (c *Coupled) needsCrew(i, at int) bool {
	state := &c.automaton(i).States[at]
	return state.Condition == Down && len(state.Clocks) > 0 && c.behaviour[c.Parts[i]].Modes[state.Mode].NeedsRepairer()
}

// A Role is what a part is to the group that it is a member of.
type Role uint8

const (
	Active    Role = 1 << iota // leads, or is active; of a standby without an active member: was the last
	Candidate                  // is being promoted
	Former                     // was active, and another is to take its place
)

// Role of part i, a local index.
func (c *Coupled) Role(s Joint, i int) Role {
	var role Role
	for _, r := range c.Ties[i].Roles {
		for _, p := range c.slotsOf[r.Group] {
			w, m := c.words(s, p), uint16(r.Member)
			if c.hasActive(w, p) && w[memberWord] == m {
				role |= Active
			}
			if c.hasCandidate(w, p) && w[candidateWord] == m {
				role |= Candidate
			}
			if c.hasFormer(w, p) && w[formerWord] == m {
				role |= Former
			}
		}
	}
	return role
}

// Swap lets parts i and j of the same group, or of none, change places: state,
// turn with the crew, role. Members of a quorum are alike to it, so are the two
// of a standby; of more the order counts.
func (c *Coupled) Swap(s Joint, i, j int) {
	n := len(c.Parts)
	s[i], s[j] = s[j], s[i]
	s[n+i], s[n+j] = s[n+j], s[n+i]
	if c.Risky {
		x, y := c.gone(s, i), c.gone(s, j)
		*x, *y = *y, *x
	}
	for k, r := range c.Ties[i].Roles {
		for _, p := range c.slotsOf[r.Group] {
			w, a, b := c.words(s, p), uint16(r.Member), uint16(c.Ties[j].Roles[k].Member)
			if c.hasActive(w, p) {
				w[memberWord] = swapped(w[memberWord], a, b)
			}
			if c.hasCandidate(w, p) {
				w[candidateWord] = swapped(w[candidateWord], a, b)
			}
			if c.hasFormer(w, p) {
				w[formerWord] = swapped(w[formerWord], a, b)
			}
		}
	}
}

// hasActive says whether the member word of slot p means a member.
func (c *Coupled) hasActive(w Joint, p int) bool {
	return c.node(p).Kind == Standby || w[phaseWord] == led
}

func (c *Coupled) hasCandidate(w Joint, p int) bool {
	return c.node(p).Kind == Standby && holdsCandidate(w)
}

func (c *Coupled) hasFormer(w Joint, p int) bool {
	return c.node(p).Kind == Standby && !holdsMember(w)
}

// swapped is m when a and b change places.
func swapped(m, a, b uint16) uint16 {
	switch m {
	case a:
		return b
	case b:
		return a
	}
	return m
}

// What a failure loses by chance is no function of where the parts are: in a
// Joint with parts that have Risks a word of each part tells what has lost its
// copy, one bit for itself and one for each domain around it.

// Gone tells by what the copy that part i holds is gone by chance; equal numbers
// mean the same, 0 by nothing.
func (c *Coupled) Gone(s Joint, i int) uint16 {
	if !c.Risky {
		return 0
	}
	return *c.gone(s, i)
}

func (c *Coupled) gone(s Joint, i int) *uint16 {
	return &s[2*len(c.Parts)+slotWords*len(c.slots)+i]
}

// bit is what tells in the word of a copy that a part, itself or a domain around
// it, has lost it.
func (c *Coupled) bit(copy, part int) uint16 {
	bit := uint16(1)
	for p := c.Parts[copy]; p != c.Parts[part]; p = c.System.Parts[p].Place {
		bit <<= 1
	}
	return bit
}

// Risks lists the copies that the failures between s and next, the state that
// follows it, may lose, each by itself. What is recovered by then has its copies
// again: they are put back in next.
func (c *Coupled) Risks(s, next Joint) []Hit {
	var hits []Hit
	for i, copies := range c.risks {
		switch {
		case next[i] == 0 && s[i] != 0:
			for _, copy := range copies {
				*c.gone(next, copy) &^= c.bit(copy, i)
			}
		case next[i] != 0 && s[i] == 0 && len(copies) > 0:
			hits = append(hits, c.RisksOf(i, c.state(next, i).Mode)...)
		}
	}
	return hits
}

// RisksOf lists the copies that part i may lose by a failure in some mode.
func (c *Coupled) RisksOf(i, mode int) []Hit {
	var hits []Hit
	chance := c.behaviour[c.Parts[i]].Modes[mode].Loses
	for _, copy := range c.risks[i] {
		if chance.P > 0 && chance.Q > 0 {
			hits = append(hits, Hit{copy, chance, int(c.bit(copy, i))})
		}
	}
	return hits
}

// Lose gives what may become of s as copies are lost, with its probability. Of
// those in a group, which are alike, any so many stand for all others.
func (c *Coupled) Lose(s Joint, groups [][]Hit, visit func(p float64, next Joint)) {
	choose(groups, func(p float64, lost []Hit) {
		next := slices.Clone(s)
		c.lose(next, lost)
		visit(p, next)
	})
}

func (c *Coupled) lose(s Joint, lost []Hit) {
	for _, h := range lost {
		*c.gone(s, h.Part) |= uint16(h.to)
	}
}
