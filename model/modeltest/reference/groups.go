package reference

import (
	"slices"

	"nines/model"
)

// A slot is the place of one active member of a standby, or of the leader of a quorum.
type slot struct {
	phase     phase
	member    uint8 // that is active, or was last
	candidate uint8 // that is being promoted, or was tried last
	turn      uint8 // among the slots that wait for a member, from 1
}

type phase uint8

// In the phases up to returning the slot has its member.
const (
	active    phase = iota
	noticing        // the member is known to be down, and the group has not reacted yet
	overdue         // it has, but no switch can begin; the member goes on if it is back first
	doubled         // the member was taken for dead, and the candidate is active beside it
	returning       // a planned switch to the candidate
	switching       // a promotion of the candidate
	manual          // a person promotes it
	vacant          // nobody is left, or a quorum has no leader
)

func (in *Interpreter) group(k int) *model.Node { return &in.sys.Nodes[in.slots[k]] }

// firstMember fills slot k at time 0.
func (in *Interpreter) firstMember(k int) int { return k - slices.Index(in.slots, in.slots[k]) }

// partOf is the part that a member of the group of slot k is.
func (in *Interpreter) partOf(k int, member uint8) int {
	return in.sys.Nodes[in.group(k).Children[member]].Part
}

// condition is that of a member as its users see it.
func (in *Interpreter) condition(s *state, k int, member uint8) model.Condition {
	return in.sys.Effective(in.conditions(s), nil)[in.partOf(k, member)]
}

// standbysOf lists the standbys that a part is a member of.
func (in *Interpreter) standbysOf(i int) (nodes []int) {
	for k, node := range in.slots {
		n := in.group(k)
		if n.Waiting != nil && in.firstMember(k) == 0 && slices.ContainsFunc(n.Children, func(c int) bool { return in.sys.Nodes[c].Part == i }) {
			nodes = append(nodes, node)
		}
	}
	return nodes
}

func (in *Interpreter) shared(k int, member uint8) bool {
	return len(in.standbysOf(in.partOf(k, member))) > 1
}

// starting is the probability that a member starts when it is promoted; nil if it need not.
func (in *Interpreter) starting(k int, member uint8) *model.Prob {
	return in.sys.Parts[in.partOf(k, member)].Static
}

// speed is how fast a part fails in a mode: 1 unless it waits in standbys, and then as in the warmest.
func (in *Interpreter) speed(s *state, i, mode int) float64 {
	for k, at := range s.slots[:len(in.slots)] {
		if at.phase <= returning && in.partOf(k, at.member) == i || at.phase == doubled && in.partOf(k, at.candidate) == i {
			return 1
		}
	}
	standbys, speed := in.standbysOf(i), 0.0
	if standbys == nil {
		return 1
	}
	for _, node := range standbys {
		if !in.sys.Parts[i].Modes[mode].Running {
			speed = max(speed, in.sys.Nodes[node].Waiting.Rate)
		}
	}
	return speed
}

// answer is what the requests to slot k get.
func (in *Interpreter) answer(s *state, k int) model.Outcome {
	switch at := s.slots[k]; {
	case at.phase > returning:
		return model.NoAnswer
	case at.phase == doubled && in.condition(s, k, at.candidate).Answers(),
		in.group(k).Elect != nil && slices.ContainsFunc(in.voters(s, k), func(m uint8) bool { return in.condition(s, k, m) == model.Wrong }):
		return model.WrongAnswer
	default:
		return in.condition(s, k, at.member).Outcome()
	}
}

// voters are the members of a quorum that count.
func (in *Interpreter) voters(s *state, k int) (members []uint8) {
	for m := range uint8(len(in.group(k).Children)) {
		if c := in.condition(s, k, m); c == model.Up || c == model.Wrong {
			members = append(members, m)
		}
	}
	return members
}

// canSwitch says whether all is up that the switches of a standby need.
func (in *Interpreter) canSwitch(s *state, k int) bool {
	return !slices.ContainsFunc(in.group(k).Waiting.Needs, func(node int) bool {
		up, _ := in.structure.Evaluate(in.snapshot(s)).Up(model.Target{Node: node, UpAt: in.sys.Nodes[node].UpAt})
		return !up
	})
}

// available says whether a member may be tried for slot k: it is not known to be down, and no other slot has it. A switch that takes
// no time passes over those in a lost domain that have not failed themselves.
func (in *Interpreter) available(s *state, k int, member uint8) bool {
	i, c := in.partOf(k, member), in.condition(s, k, member)
	if c == model.Down || c == model.Lost && s.parts[i].condition != model.Lost && mean(in.group(k).Waiting.Switch) == 0 {
		return false
	}
	for other, at := range s.slots[:len(in.slots)] {
		if other != k && (at.phase <= returning && in.partOf(other, at.member) == i || doubled <= at.phase && at.phase < vacant && in.partOf(other, at.candidate) == i) {
			return false
		}
	}
	return in.canSwitch(s, k)
}

// next is the first available member in turn after one.
func (in *Interpreter) next(s *state, k int, after uint8) (member uint8, found bool) {
	n := uint8(len(in.group(k).Children))
	for step := range n {
		if member = (after + 1 + step) % n; in.available(s, k, member) {
			return member, true
		}
	}
	return 0, false
}

// plain says whether a standby is a plain group of components, in which a member that has been given up does not go on.
func (in *Interpreter) plain(k int) bool {
	n := in.group(k)
	for m := range uint8(len(n.Children)) {
		if in.shared(k, m) || in.starting(k, m) != nil {
			return false
		}
	}
	return n.K <= 1 && len(n.Waiting.Needs) == 0 && !n.Waiting.Returns
}

// promote begins a switch to the next member after one, or lets the slot wait for one.
func (in *Interpreter) promote(s *state, k int, after uint8) {
	at := &s.slots[k]
	switch candidate, found := in.next(s, k, after); {
	case found:
		*at = slot{phase: switching, member: at.member, candidate: candidate}
	case at.phase <= overdue && !in.plain(k):
		at.phase, at.candidate = overdue, after
	case in.group(k).K > 1: // members are tried from the first one on
		at.phase, at.candidate = vacant, uint8(len(in.group(k).Children)-1)
	case in.plain(k): // it goes on with the round of tries
		at.phase, at.candidate = vacant, after
	default:
		at.phase, at.candidate = vacant, at.member
	}
}

// detected tells the standbys that the hidden failure of a part has been noticed.
func (in *Interpreter) detected(s *state, i int) {
	for k, at := range s.slots[:len(in.slots)] {
		if in.group(k).Waiting != nil && at.phase <= noticing && in.liesIn(in.partOf(k, at.member), i) {
			in.promote(s, k, at.member)
		}
	}
}

// preferred is the member that an active one gives way to: the first if the standby returns, and one of its own that need not start in
// place of a shared spare or of one that had to.
func (in *Interpreter) preferred(s *state, k int) (member uint8, found bool) {
	now, first := s.slots[k].member, uint8(in.firstMember(k))
	if in.group(k).Waiting.Returns && in.starting(k, now) == nil && now != first {
		return first, in.available(s, k, first)
	}
	if in.shared(k, now) || in.starting(k, now) != nil {
		for m := range uint8(len(in.group(k).Children)) {
			if !in.shared(k, m) && in.starting(k, m) == nil && in.available(s, k, m) {
				return m, true
			}
		}
	}
	return 0, false
}

// react lets slot k answer to what has become of its member.
func (in *Interpreter) react(s *state, k int) {
	at := &s.slots[k]
	if n := in.group(k); n.Elect != nil {
		if voters := in.voters(s, k); len(voters) < n.K || !slices.Contains(voters, at.member) {
			*at = slot{phase: vacant}
		}
		return
	}
	switch c := in.condition(s, k, at.member); {
	case at.phase <= overdue && c.Answers():
		*at = slot{member: at.member}
	case at.phase == active && c == model.Down:
		at.phase = noticing
	case at.phase == doubled && !c.Answers():
		in.promote(s, k, at.member)
	}
	if at.phase == active {
		if m, found := in.preferred(s, k); found {
			at.phase, at.candidate = returning, m
		}
	}
}

// serveWaiting gives members to the slots that wait for one, first come first served.
func (in *Interpreter) serveWaiting(s *state) {
	var waiting []int
	for k, at := range s.slots[:len(in.slots)] {
		if in.group(k).Waiting != nil && (at.phase == overdue || at.phase == vacant) {
			waiting = append(waiting, k)
		}
	}
	slices.SortStableFunc(waiting, func(a, b int) int { return int(s.slots[a].turn-1) - int(s.slots[b].turn-1) }) // 0 is last
	var turn uint8
	for _, k := range waiting {
		if in.promote(s, k, s.slots[k].candidate); s.slots[k].phase != switching {
			turn++
			s.slots[k].turn = turn
		}
	}
}

// settle emits what becomes of s once all has happened that takes no time.
func (in *Interpreter) settle(s state, rate float64, to emit) {
	if rate == 0 {
		return
	}
	in.enqueue(&s)
	for k := range in.slots {
		in.react(&s, k)
	}
	in.serveWaiting(&s)
	for k := range in.slots {
		if lasts, running := in.timer(&s, k); running && lasts == 0 {
			in.endPhase(s, k, rate, func(s state, rate float64) { in.settle(s, rate, to) })
			return
		}
	}
	to(s, rate)
}

// mistakes says how often and how long the detector of a standby takes a member for dead that is up.
func (in *Interpreter) mistakes(k int) model.Quality {
	for _, d := range in.sys.Detectors {
		if w := in.group(k).Waiting; w != nil && d.Name == w.By {
			return d.Quality
		}
	}
	return model.Quality{}
}

// timer is the mean time that the phase of slot k lasts, if it ends by itself.
func (in *Interpreter) timer(s *state, k int) (lasts float64, running bool) {
	n, phase := in.group(k), s.slots[k].phase
	switch {
	case n.Elect != nil:
		return mean(n.Elect), phase == vacant && len(in.voters(s, k)) >= n.K
	case phase == noticing:
		return mean(n.Waiting.Detect), true
	case phase == doubled:
		return in.mistakes(k).Lasting + mean(n.Waiting.Switch), true
	case phase == switching, phase == returning:
		return mean(n.Waiting.Switch), in.canSwitch(s, k)
	case phase == manual:
		return mean(n.Waiting.Else), in.canSwitch(s, k)
	}
	return 0, false
}

// slotEvents emits that the phase of slot k ends, or that its member is taken for dead.
func (in *Interpreter) slotEvents(s state, k int, to emit) {
	if lasts, running := in.timer(&s, k); running {
		in.endPhase(s, k, 1/lasts, to)
	}
	if at, rate := &s.slots[k], in.mistakes(k).Rate; rate > 0 && at.phase == active && in.condition(&s, k, at.member).Answers() {
		if other, found := in.next(&s, k, at.member); found && other != at.member {
			if at.phase, at.candidate = doubled, other; in.group(k).Waiting.Fenced {
				at.phase = switching
			}
			to(s, rate)
		}
	}
}

// endPhase emits what follows when the timer of slot k runs out.
func (in *Interpreter) endPhase(s state, k int, rate float64, to emit) {
	at, n := &s.slots[k], in.group(k)
	switch {
	case n.Elect != nil:
		voters := in.voters(&s, k)
		for _, winner := range voters {
			*at = slot{member: winner}
			to(s, rate/float64(len(voters)))
		}
		return
	case at.phase == noticing:
		in.promote(&s, k, at.member)
	case !in.condition(&s, k, at.candidate).Answers():
		if p := &s.parts[in.partOf(k, at.candidate)]; p.condition == model.Lost {
			p.condition = model.Down // whoever tries it finds its failure
		}
		switch at.phase {
		case doubled:
			*at = slot{member: at.member}
		case returning: // the requests come back by another switch
			at.phase = switching
			in.promote(&s, k, at.member+uint8(len(n.Children))-1)
		default:
			in.promote(&s, k, at.candidate)
		}
	default:
		if at.phase == switching {
			failed := s
			failed.slots[k].phase = manual
			to(failed, rate*n.Waiting.Succeeds.Q)
			rate *= n.Waiting.Succeeds.P
		}
		if starts := in.starting(k, at.candidate); starts != nil && at.candidate != at.member {
			failed := s
			failed.parts[in.partOf(k, at.candidate)].condition = model.Down
			in.promote(&failed, k, at.candidate)
			to(failed, rate*starts.Q)
			rate *= starts.P
		}
		in.activate(&s, k)
	}
	to(s, rate)
}

// activate makes the candidate of slot k its member. If that need not start, those that have failed to may be tried again.
func (in *Interpreter) activate(s *state, k int) {
	at, n := &s.slots[k], in.group(k)
	if at.phase != returning && (at.candidate != at.member || n.K > 1) {
		s.takeovers[k] = true
	}
	*at = slot{member: at.candidate}
	for m := range uint8(len(n.Children)) {
		if in.starting(k, m) != nil && in.starting(k, at.member) == nil {
			s.parts[in.partOf(k, m)] = part{}
		}
	}
}
