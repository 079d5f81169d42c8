package model

import (
	"slices"

	"nines/model/dist"
)

// A Joint is the state of a Coupled with P parts, as a list of words:
//
//	[0, P)   the automaton state of each part
//	[P, 2P)  its position in its crew's queue: 1 is first, 0 is not in it
//	then slotWords for each slot of a group: phase, member, candidate, former member
//	then, if copies are lost by chance, for each part what has destroyed its copy
//	then, if parts are maintained, the words that maintenanceIndex describes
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

// Start returns the state at time 0: everything is up, and the first member of each group is active or leads. If the
// network cuts off the first member of a quorum, the first voter leads.
func (c *Coupled) Start() Joint { return slices.Clone(c.start) }

// StartOn returns the state at time 0 with another member of standby g active.
//
// Deprecated: the engines always begin with Start.
func (c *Coupled) StartOn(g, member int) Joint {
	s := c.Start()
	c.slotState(s, c.slotsOf[g][0])[memberWord] = uint16(member)
	return s
}

func (c *Coupled) newStart() Joint {
	words := 2*len(c.Parts) + slotWords*len(c.slots)
	if c.Risky {
		words += len(c.Parts)
	}
	if c.plannedWork.firstWord = words; len(c.Maintenances) > 0 {
		words += turnWords + len(c.Maintenances)
	}
	s := make(Joint, words)
	for p := range c.slots {
		c.slotState(s, p)[memberWord] = uint16(c.slots[p].number)
		if c.slotNode(p).Over != nil {
			if counting, _ := c.voters(s, p); len(counting) > 0 {
				c.slotState(s, p)[memberWord] = uint16(counting[0])
			}
		}
	}
	return s
}

func (c *Coupled) automaton(i int) *Automaton { return &c.behaviour[c.Parts[i]].Automaton }

func (c *Coupled) state(s Joint, i int) *State { return &c.automaton(i).States[s[i]] }

// Condition returns the effective condition of part i, a local index; see System.Effective.
func (c *Coupled) Condition(s Joint, i int) Condition { return c.effective(c.behaviour, s, i) }

// Seen returns the condition of part i, a local index, that the structure sees. It differs from Condition only in a
// DataView.
func (c *Coupled) Seen(s Joint, i int) Condition {
	if c.Gone(s, i) != 0 {
		return Down
	}
	return c.effective(c.System.Parts, s, i)
}

// effective returns the effective condition of part i, according to the automata of parts.
func (c *Coupled) effective(parts []Part, s Joint, i int) Condition {
	var around Surroundings
	if at := c.Ties[i].Place; at != None {
		around.Add(Domain, c.effective(parts, s, at))
	}
	p := &parts[c.Parts[i]]
	for _, cause := range p.Causes {
		if at := c.Local(cause); at != None {
			around.Add(parts[cause].Kind, c.effective(parts, s, at))
		}
	}
	return around.Apply(p.Automaton.States[s[i]].Condition)
}

// Conditions lists the condition of each state of part i, a local index.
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
		if !c.notQueued(s, i) {
			continue
		}
		for k, clock := range c.state(s, i).Clocks {
			round := c.roundOf(i, clock.To)
			switch {
			case s[i] == 0 && round != nil:
				if c.mayTakeOut(s, i, round) {
					dst = append(dst, Running{Clock: i*clocksPerPart + k, Law: clock.Law, Speed: 1})
				}
			case clock.Starts != Prob{}, c.failedToStart(s, i):
			case clock.Running && !c.triggered[i][k] && len(c.Ties[i].Roles) > 0 && !c.isActive(s, i):
				dst = append(dst, Running{Clock: i*clocksPerPart + k, Law: clock.Law})
			case s[i] == 0 && !c.triggered[i][k], s[i] > 0 && c.inspected(s, i) == nil:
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

// Owner returns the part (a local index), group or shock that a clock belongs to; the other two are None. The
// calendar's clock belongs to none.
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

// Cause returns the owner of a clock that runs in s. For a part it adds the failure mode that the clock begins or ends.
// Shocks are numbered after the groups.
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

// Rank returns the position of a clock among those of its part's state or of its group, and 0 for a shock.
func (c *Coupled) Rank(clock int) int {
	switch p := clock - c.slotClockNumber(0); {
	case p < 0:
		return clock % clocksPerPart
	case p < len(c.slots):
		return p - c.slotsOf[c.slots[p].group][0]
	}
	return 0
}

// Continues reports whether a clock that runs in s and in its successor next, and did not fire, keeps its age. It does
// if its part is in the same state or its group in the same phase, and always for a shock.
func (c *Coupled) Continues(s, next Joint, clock int) bool {
	switch {
	case clock == c.calendarClockNumber():
		return s[c.plannedWork.firstWord] == next[c.plannedWork.firstWord]
	case clock >= c.strikeClockNumber(0):
		return true
	}
	if p := clock - c.slotClockNumber(0); p >= 0 {
		return c.slotState(s, p)[phaseWord] == c.slotState(next, p)[phaseWord]
	}
	i := clock / clocksPerPart
	return s[i] == next[i]
}

// notQueued reports whether the clocks of part i run. They do not start while it waits for a repairer.
func (c *Coupled) notQueued(s Joint, i int) bool {
	turn := s[len(c.Parts)+i]
	return turn == 0 || int(turn) <= c.System.Crews[c.Ties[i].Crew].Size
}

// speed is less than 1 for the failure clocks of members that wait.
func (c *Coupled) speed(s Joint, i int) float64 {
	if s[i] != 0 || len(c.Ties[i].Roles) == 0 || c.isActive(s, i) {
		return 1
	}
	speed := 0.0 // a shared spare ages at the highest of its speeds
	for _, r := range c.Ties[i].Roles {
		n := &c.System.Nodes[c.Groups[r.Group]]
		if n.Kind == Quorum {
			return 1
		}
		speed = max(speed, n.Waiting.Rate)
	}
	return speed
}

// Fire fires a running clock and visits each possible next state with its probability. Copies that are lost by chance
// are left to Risks and Lose. visit may keep the states.
func (c *Coupled) Fire(s Joint, clock int, visit func(p float64, next Joint)) {
	if clock == c.calendarClockNumber() {
		next := slices.Clone(s)
		c.fireCalendar(next)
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
			c.reinstateFirst(next, i)
		}
	}
	c.advanceRounds(next)
	visit(1, next)
}

// move takes part i to another state of its automaton, and updates its crew's queue.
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

// needsCrew reports whether part i needs a repairer in a state of its automaton. A restart does not.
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
			w, m := c.slotState(s, p), uint16(r.Member)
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

// Swap exchanges the states, queue positions and roles of parts i and j, which must be in the same groups. Ordered says
// whether a group can tell the difference.
func (c *Coupled) Swap(s Joint, i, j int) {
	n := len(c.Parts)
	s[i], s[j] = s[j], s[i]
	s[n+i], s[n+j] = s[n+j], s[n+i]
	if c.Risky {
		x, y := c.lossWord(s, i), c.lossWord(s, j)
		*x, *y = *y, *x
	}
	for k, r := range c.Ties[i].Roles {
		for _, p := range c.slotsOf[r.Group] {
			w, a, b := c.slotState(s, p), uint16(r.Member), uint16(c.Ties[j].Roles[k].Member)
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

// hasActive reports whether the member word of slot p names a member.
func (c *Coupled) hasActive(w Joint, p int) bool {
	return c.slotNode(p).Kind == Standby || w[phaseWord] == led
}

func (c *Coupled) hasCandidate(w Joint, p int) bool {
	return c.slotNode(p).Kind == Standby && holdsCandidate(w)
}

func (c *Coupled) hasFormer(w Joint, p int) bool {
	return c.slotNode(p).Kind == Standby && !holdsMember(w)
}

// swapped returns m after a and b are exchanged.
func swapped(m, a, b uint16) uint16 {
	switch m {
	case a:
		return b
	case b:
		return a
	}
	return m
}

// The states of the parts do not tell whether a failure has destroyed a copy by chance. So a Joint with Risks has one
// more word for each part. It has a bit for the part itself and one for each domain around it, set if that one's
// failure has destroyed the copy.

// Gone returns the bits of the failures that have destroyed the copy of part i by chance; 0 if none has.
func (c *Coupled) Gone(s Joint, i int) uint16 {
	if !c.Risky {
		return 0
	}
	return *c.lossWord(s, i)
}

func (c *Coupled) lossWord(s Joint, i int) *uint16 {
	return &s[2*len(c.Parts)+slotWords*len(c.slots)+i]
}

// lossBit returns the bit of a copy's word that stands for a part: the holder itself or a domain around it.
func (c *Coupled) lossBit(copy, part int) uint16 {
	bit := uint16(1)
	for _, p := range c.System.WithEnclosing(c.Parts[copy]) {
		if p == c.Parts[part] {
			break
		}
		if len(c.System.Parts[p].Risks) > 0 { // other parts need no bit
			bit <<= 1
		}
	}
	return bit
}

// Risks lists the copies that the failures between s and its successor next may destroy, each independently. It also
// restores, in next, the copies of the parts that have recovered.
func (c *Coupled) Risks(s, next Joint) []Hit {
	var hits []Hit
	for i, copies := range c.risks {
		switch {
		case next[i] == 0 && s[i] != 0:
			for _, copy := range copies {
				*c.lossWord(next, copy) &^= c.lossBit(copy, i)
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
			hits = append(hits, Hit{copy, chance, int(c.lossBit(copy, i))})
		}
	}
	return hits
}

// Lose visits each outcome of destroying copies at random, with its probability. The hits of a group are
// interchangeable, so only their number is told apart.
func (c *Coupled) Lose(s Joint, groups [][]Hit, visit func(p float64, next Joint)) {
	eachOutcome(groups, func(p float64, lost []Hit) {
		next := slices.Clone(s)
		c.lose(next, lost)
		visit(p, next)
	})
}

func (c *Coupled) lose(s Joint, lost []Hit) {
	for _, h := range lost {
		*c.lossWord(s, h.Part) |= uint16(h.to)
	}
}
