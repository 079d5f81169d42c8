package model

import (
	"cmp"
	"math"
	"slices"

	"nines/model/dist"
)

// This file has the rules by which the calendar takes parts out. Both engines follow them.

// A Maintenance is planned work that recurs at fixed times. Each round takes every part of its list out once, in order.
// A part is taken out by an extra part of the kind PlannedWork among its Causes, so its own failures and repairs go on
// meanwhile.
type Maintenance struct {
	Name      string
	Every     float64 // s, from round to round
	First     float64 // s, the first round; at most Every
	Takes     []int   // parts; None for one that makes no difference, see Extract
	Slots     []int   // for each of Takes its PlannedWork part, whose repair time is the duration of the work; inspections never use it
	Together  int     // how many parts are out at a time
	Anyway    bool    // a part is taken out even while another of the list is known to be down
	Inspects  bool    // it only looks for hidden failures, takes no time and takes nothing out
	Announced bool
	Pos       Pos
}

// An Inspection notices hidden failures at fixed dates.
type Inspection struct {
	Every float64 // s
	First float64 // s
}

// A Calendar says when rounds of some maintenances begin, over their common period.
type Calendar struct {
	Period float64 // s
	Dues   []Due   // none where nothing is maintained
}

// A Due is a moment at which rounds begin.
type Due struct {
	At     float64 // s since the start of the period, up to its end
	Rounds []int   // places in the list of the maintenances
}

// MostDues limits the dues of a calendar.
const MostDues = 1 << 15

// NewCalendar returns the calendar of some maintenances. ok is false unless they have a common period of whole
// milliseconds with at most MostDues dues.
func NewCalendar(all []Maintenance) (c Calendar, ok bool) {
	const unit = 1e-3 // s
	units := func(time float64) int64 { return int64(math.Round(time / unit)) }
	period := int64(1)
	for _, m := range all {
		every := units(m.Every)
		if every < 1 || math.Abs(float64(every)*unit-m.Every) > 1e-9*m.Every {
			return c, false
		}
		a, b := period, every
		for b != 0 {
			a, b = b, a%b
		}
		if float64(period/a)*float64(every) > 1<<52 {
			return c, false
		}
		period *= every / a
	}
	rounds := map[int64][]int{}
	for i, m := range all {
		if every := units(m.Every); period/every <= MostDues {
			for at := units(m.First); at <= period; at += every {
				rounds[at] = append(rounds[at], i)
			}
		}
		if period/units(m.Every) > MostDues || len(rounds) > MostDues {
			return c, false
		}
	}
	for at, which := range rounds {
		c.Dues = append(c.Dues, Due{float64(at) * unit, which})
	}
	slices.SortFunc(c.Dues, func(a, b Due) int { return cmp.Compare(a.At, b.At) })
	c.Period = float64(period) * unit
	return c, true
}

// A maintenanceIndex describes the maintenances of a Coupled. Their words in a Joint are
//
//	duesWord    the dues that have passed in this period; 0 only at the start
//	roundWord   the maintenance whose round is under way, counted from 1; 0: none
//	takenWord   how many parts that round has taken out so far
//	turnWords+k the position of maintenance k among those whose rounds are waiting; 0: none
type maintenanceIndex struct {
	Calendar
	slots     [][]int // by maintenance: the local indexes of its PlannedWork parts
	takes     [][]int // by maintenance: the local indexes of the parts that it takes out; None outside the set
	firstWord int
}

const (
	duesWord = iota
	roundWord
	takenWord
	turnWords
)

func (c *Coupled) indexMaintenances() {
	var all []Maintenance
	for k, m := range c.System.Maintenances {
		if c.Local(m.Slots[0]) == None {
			continue
		}
		var slots, takes []int
		for i, slot := range m.Slots {
			slots, takes = append(slots, c.Local(slot)), append(takes, c.Local(m.Takes[i]))
			if !m.Inspects {
				c.triggered[c.Local(slot)][0] = true
			}
		}
		c.Maintenances, c.plannedWork.slots, c.plannedWork.takes = append(c.Maintenances, k), append(c.plannedWork.slots, slots), append(c.plannedWork.takes, takes)
		all = append(all, m)
	}
	if all != nil {
		c.plannedWork.Calendar, _ = NewCalendar(all)
	}
}

// Calendar returns when rounds fall due. Pass the Rounds of each Due to Begin.
func (c *Coupled) Calendar() Calendar { return c.plannedWork.Calendar }

func (c *Coupled) maintenance(k int) *Maintenance { return &c.System.Maintenances[c.Maintenances[k]] }

// NextDue returns the clock of the calendar in s, if there is one. Running does not list it, since it belongs to no
// part.
func (c *Coupled) NextDue(s Joint) (clock Running, ok bool) {
	dues := c.plannedWork.Dues
	if len(dues) == 0 {
		return clock, false
	}
	n := int(s[c.plannedWork.firstWord+duesWord])
	since := 0.0
	if n > 0 {
		since = dues[n-1].At
	}
	next := dues[n%len(dues)].At
	if n == len(dues) {
		next += c.plannedWork.Period
	}
	return Running{c.calendarClockNumber(), dist.Fixed{Time: next - since}, 1, nil}, true
}

func (c *Coupled) calendarClockNumber() int { return c.strikeClockNumber(len(c.strikes)) }

// fireCalendar lets the clock of the calendar ring in s.
func (c *Coupled) fireCalendar(s Joint) {
	word := &s[c.plannedWork.firstWord+duesWord]
	n := int(*word) % len(c.plannedWork.Dues)
	*word = uint16(n + 1)
	c.Begin(s, c.plannedWork.Dues[n].Rounds)
}

// StartAt returns the state with everything up at a time of the calendar's period, and the time left until the next
// due.
func (c *Coupled) StartAt(time float64) (s Joint, left float64) {
	s = c.Start()
	dues := c.plannedWork.Dues
	n := 0
	for n < len(dues) && dues[n].At <= time {
		n++
	}
	s[c.plannedWork.firstWord+duesWord] = uint16(n)
	if n == len(dues) {
		return s, c.plannedWork.Period + dues[0].At - time
	}
	return s, dues[n].At - time
}

// PutBack returns the state with all announced work undone. A group that was only waiting for such a part resumes with
// it.
func (c *Coupled) PutBack(out Joint) Joint {
	s := slices.Clone(out)
	for k := range c.Maintenances {
		for _, slot := range c.plannedWork.slots[k] {
			if c.maintenance(k).Announced {
				s[slot] = 0
			}
		}
	}
	for i := range c.Parts {
		if round := c.roundOf(i, int(s[i])); round != nil && round.Announced {
			s[i] = 0
		}
	}
	if !slices.Equal(s, out) {
		for p := range c.slots {
			c.refill(out, s, p)
		}
	}
	return s
}

// refill gives slot p a member that is back in s, if the slot was vacant in out for lack of one.
func (c *Coupled) refill(out, s Joint, p int) {
	w := c.slotState(s, p)
	if c.slotNode(p).Kind == Quorum {
		if counting, _ := c.voters(s, p); w[phaseWord] == noQuorum && len(counting) >= c.slotNode(p).K {
			w[phaseWord], w[memberWord] = led, uint16(counting[0])
		}
		return
	}
	if w[phaseWord] != waiting && w[phaseWord] != pending || !c.canSwitch(s, p) {
		return
	}
	for m := range uint16(len(c.members[c.slots[p].group])) {
		if c.condition(s, p, m).Answers() && !c.isTaken(s, p, m) && (!c.condition(out, p, m).Answers() || !c.canSwitch(out, p)) {
			w[phaseWord], w[memberWord], w[candidateWord], w[formerWord] = running, m, 0, 0
			return
		}
	}
}

// Begin makes rounds fall due in s. A maintenance whose previous round is still waiting does not get a second one.
func (c *Coupled) Begin(s Joint, rounds []int) {
	turns := s[c.plannedWork.firstWord+turnWords:][:len(c.Maintenances)]
	for _, k := range rounds {
		if c.maintenance(k).Inspects {
			c.inspect(s, k)
			continue
		}
		if turns[k] == 0 {
			turns[k] = slices.Max(turns) + 1
		}
	}
	c.advanceRounds(s)
}

// inspect reveals the hidden failures that maintenance k looks for.
func (c *Coupled) inspect(s Joint, k int) {
	old, m := slices.Clone(s), c.maintenance(k)
	for _, i := range c.plannedWork.takes[k] {
		if found := c.inspected(s, i); found != nil && *found == (Inspection{m.Every, m.First}) {
			c.move(s, i, c.state(s, i).Clocks[0].To)
		}
	}
	c.react(old, s)
}

// inspected returns the inspection that will find the hidden failure of part i, a local index, or nil.
func (c *Coupled) inspected(s Joint, i int) *Inspection {
	if state := c.state(s, i); state.Condition.Hidden() {
		return c.behaviour[c.Parts[i]].Modes[state.Mode].Inspection
	}
	return nil
}

// advanceRounds takes out the parts whose turn has come in s, as far as the rules allow.
func (c *Coupled) advanceRounds(s Joint) {
	for len(c.Maintenances) > 0 {
		round, taken := &s[c.plannedWork.firstWord+roundWord], &s[c.plannedWork.firstWord+takenWord]
		if *round == 0 {
			turns := s[c.plannedWork.firstWord+turnWords:][:len(c.Maintenances)]
			k := slices.Index(turns, 1)
			if k < 0 {
				return
			}
			for i := range turns {
				turns[i] -= min(turns[i], 1)
			}
			*round, *taken = uint16(k+1), 0
		}
		k, next, out := int(*round)-1, int(*taken), 0
		m, takes := c.maintenance(k), c.plannedWork.takes[k]
		for _, slot := range c.plannedWork.slots[k] {
			out += int(s[slot])
		}
		switch {
		case next == len(takes) && out == 0: // the round is over
			*round, *taken = 0, 0
			continue
		case next == len(takes), out == m.Together:
			return
		case !m.Anyway && slices.ContainsFunc(takes, func(i int) bool { return i != takes[next] && c.knownDown(s, i) }):
			return
		}
		*taken++
		c.takeOut(s, c.plannedWork.slots[k][next], 1)
	}
}

// knownDown reports whether part i is known to be down, and not by planned work alone.
func (c *Coupled) knownDown(s Joint, i int) bool {
	if c.state(s, i).Condition == Down {
		return true
	}
	if at := c.Ties[i].Place; at != None && c.knownDown(s, at) {
		return true
	}
	return slices.ContainsFunc(c.behaviour[c.Parts[i]].Causes, func(cause int) bool {
		at := c.Local(cause)
		return at != None && c.System.Parts[cause].Kind != PlannedWork && c.knownDown(s, at)
	})
}

// roundOf returns the Round if state to of part i is planned work at random times, and otherwise nil.
func (c *Coupled) roundOf(i, to int) *Round {
	if to == 0 {
		return nil
	}
	p := &c.behaviour[c.Parts[i]]
	if mode := p.Automaton.States[to].Mode; mode != None && mode < len(p.Modes) {
		return p.Modes[mode].Round
	}
	return nil
}

// mayTakeOut reports whether part i may be taken out in s: few enough others of its list are out, and none is known to
// be down.
func (c *Coupled) mayTakeOut(s Joint, i int, round *Round) bool {
	out := 0
	for k := range c.Parts {
		if k == i || !slices.ContainsFunc(c.behaviour[c.Parts[k]].Modes, func(m Mode) bool { return m.Round == round }) {
			continue
		}
		if c.roundOf(k, int(s[k])) == round {
			out++
		} else if !round.Anyway && c.knownDown(s, k) {
			return false
		}
	}
	return out < round.Together
}

// reinstateFirst makes the first member of a group active again after planned work on part i. That is where a real
// round ends, which takes the members out in order and hands over to the next each time. Only work for which endsRound holds does so.
func (c *Coupled) reinstateFirst(s Joint, i int) {
	for _, r := range c.Ties[i].Roles {
		for _, p := range c.slotsOf[r.Group] {
			if w := c.slotState(s, p); c.patchedInTurn(r.Group) && c.endsRound(r) && w[phaseWord] == running && c.condition(s, p, 0) == Up && !c.isTaken(s, p, 0) {
				w[memberWord] = 0
			}
		}
	}
}

// endsRound reports whether planned work at random times on a member stands for the end of a round. That is so for two members, so
// the mean time since then is half a period, as it is with real rounds: the first two or, of a quorum, the first and those in its domain.
// A chain may lump these with the first, and then cannot tell which of them was out.
func (c *Coupled) endsRound(r Membership) bool {
	members := c.members[r.Group]
	besideFirst := func(m member) bool {
		return c.Ties[m.part].Place != None && c.Ties[m.part].Place == c.Ties[members[0].part].Place
	}
	if c.System.Nodes[c.Groups[r.Group]].Kind == Quorum && slices.ContainsFunc(members[1:], besideFirst) {
		return besideFirst(members[r.Member])
	}
	return r.Member < 2
}

// patchedInTurn reports whether group g has one active member or leader, and planned work at random times takes out all
// its members.
func (c *Coupled) patchedInTurn(g int) bool {
	n := &c.System.Nodes[c.Groups[g]]
	return (n.Kind == Standby && n.K <= 1 || n.Kind == Quorum && n.Over == nil) && !slices.ContainsFunc(c.members[g], func(m member) bool {
		return m.part == None || !slices.ContainsFunc(c.behaviour[c.Parts[m.part]].Modes, func(m Mode) bool { return m.Round != nil })
	})
}

// randomRounds lists the parts of each Round.
func (s *System) randomRounds() [][]int {
	var all [][]int
	index := map[*Round]int{}
	for i := range s.Parts {
		for k := range s.Parts[i].Modes {
			if round := s.Parts[i].Modes[k].Round; round != nil {
				n, known := index[round]
				if !known {
					n = len(all)
					index[round], all = n, append(all, nil)
				}
				all[n] = append(all[n], i)
			}
		}
	}
	return all
}

// takeOut begins planned work, which moves a part to state to. If that removes an active member or a leader, another
// member takes over without an interruption, if one can.
func (c *Coupled) takeOut(s Joint, part, to int) {
	old := slices.Clone(s)
	s[part] = uint16(to)
	for p := range c.slots {
		w, n := c.slotState(s, p), len(c.members[c.slots[p].group])
		if w[phaseWord] == returning && !c.condition(s, p, w[candidateWord]).Answers() { // the switch back is called off
			w[phaseWord], w[candidateWord] = running, 0
		}
		if w[phaseWord] != running && w[phaseWord] != returning {
			continue
		}
		if c.slotNode(p).Kind == Quorum {
			if counting, _ := c.voters(s, p); len(counting) >= c.slotNode(p).K && !slices.Contains(counting, int(w[memberWord])) {
				w[memberWord] = uint16(counting[0])
			}
			continue
		}
		active := w[memberWord]
		if c.condition(s, p, active).Answers() || !c.condition(old, p, active).Answers() || !c.canSwitch(s, p) {
			continue
		}
		for step := 1; step < n; step++ {
			if m := uint16((int(active) + step) % n); c.condition(s, p, m).Answers() && !c.isTaken(s, p, m) {
				w[phaseWord], w[memberWord], w[candidateWord] = running, m, 0
				break
			}
		}
	}
	c.react(old, s)
}

// Maintained lists the parts that the rounds of maintenance k depend on: its PlannedWork parts and, if rounds wait for
// parts that are down, the parts of its list with their domains and causes.
func (s *System) Maintained(k int) []int {
	m := &s.Maintenances[k]
	parts := slices.Clone(m.Slots)
	if m.Inspects {
		return append(parts, m.Takes...)
	}
	if !m.waitsForRepairs() {
		return parts
	}
	return append(parts, s.withDomainsAndCauses(m.Takes)...)
}

// withDomainsAndCauses lists some parts and all that can take them down.
func (s *System) withDomainsAndCauses(parts []int) (all []int) {
	for _, p := range parts {
		for ; p != None; p = s.Parts[p].Place {
			all = append(all, p)
			all = append(all, s.withDomainsAndCauses(s.Parts[p].Causes)...)
		}
	}
	return all
}

// Unannounced returns the system without its announced maintenances, or s if it has none. All measures except Planned
// refer to this system.
func (s *System) Unannounced() *System {
	return s.WithoutMaintenances(func(m *Maintenance) bool { return m.Announced })
}

// WithoutMaintenances is the system without some of its maintenances, s itself if it has none of these.
func (s *System) WithoutMaintenances(gone func(*Maintenance) bool) *System {
	if !slices.ContainsFunc(s.Maintenances, func(m Maintenance) bool { return gone(&m) }) {
		return s
	}
	rest := *s
	rest.Parts, rest.Maintenances = slices.Clone(s.Parts), nil
	for k := range s.Maintenances {
		m := &s.Maintenances[k]
		if !gone(m) {
			rest.Maintenances = append(rest.Maintenances, *m)
			continue
		}
		for i, part := range m.Takes {
			if part != None {
				p := &rest.Parts[part]
				p.Causes = slices.DeleteFunc(slices.Clone(p.Causes), func(cause int) bool { return cause == m.Slots[i] })
			}
		}
	}
	return &rest
}

// Announced reports whether announced work takes out anything that makes a difference to a target.
func (s *System) Announced(t Target) bool {
	r := newRelevance(s, nil)
	r.ignoreDelays = true
	r.add(t)
	relevant := r.parts
	return slices.ContainsFunc(s.Maintenances, func(m Maintenance) bool { return m.Announced && relevant[m.Slots[0]] })
}

// InspectTwice halves the time between the inspections that notice a failure mode of a part.
func (s *System) InspectTwice(part int, mode *Mode) {
	s.Maintenances = slices.Clone(s.Maintenances)
	was, more := *mode.Inspection, Inspection{mode.Inspection.Every / 2, mode.Inspection.First / 2}
	for i := range s.Maintenances {
		if m := &s.Maintenances[i]; m.Inspects && m.Takes[0] == part && was == (Inspection{m.Every, m.First}) {
			m.Every, m.First = more.Every, more.First
		}
	}
	mode.Inspection, mode.Detect = &more, dist.Uniform{High: more.Every}
}
