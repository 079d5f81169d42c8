package reference

import (
	"cmp"
	"math"
	"slices"

	"nines/model"
)

// A slot is the state of one active position in a standby, or of the leadership of a quorum. In this file, k is the
// index of a slot, and a member is a position among the children of the slot's group.
//
// The group's node has Waiting (the failover settings) if it is a standby, and Elect (the election time) if it is a
// quorum. Its K is the number of active members of a standby, or the number of votes that a quorum needs.
//
// A member "answers" if it responds to requests, correctly or not. Each member is a part, an element of System.Parts.
// Its condition is Up, Down (known to have failed), Lost (failed but not yet detected), Wrong (gives wrong answers) or
// Stale (still catching up).
type slot struct {
	phase     phase
	member    uint8 // the member that is active, or was active last
	candidate uint8 // the member that is being promoted, or was tried last
	turn      uint8 // its position among the slots that wait for a member, from 1
}

// A phase is a step in the failover of a slot. The code compares phases, so their order matters.
type phase uint8

const (
	active    phase = iota // the member serves requests, or its failure is still undetected
	noticing               // the member is known to be down, and the group has not reacted yet
	overdue                // the group has reacted, but no failover can begin; the member resumes if it recovers first
	doubled                // split brain: the member was wrongly declared failed, and the candidate is active beside it
	returning              // a planned switch to the candidate is under way
	switching              // an automatic promotion of the candidate is under way
	manual                 // a person is promoting the candidate
	vacant                 // no member is left, or a quorum has no leader
)

// hasMember reports whether s.member still holds the slot, an active position in a standby or quorum. A failed member
// holds it until the promotion of another member begins or the slot becomes vacant.
func (s slot) hasMember() bool { return s.phase <= returning }

// hasCandidate reports whether the slot has reserved s.candidate for a promotion. A slot is an active position in a
// standby or quorum.
func (s slot) hasCandidate() bool { return doubled <= s.phase && s.phase < vacant }

// beforeSwitch reports whether s.member holds the slot alone, and no switch to another member has begun. A slot is an
// active position in a standby or quorum.
func (s slot) beforeSwitch() bool { return s.phase <= overdue }

// queuePosition returns the position of s, from 1, in the queue of the active positions (slots) that wait for a member.
// A slot that has just begun to wait has no turn yet, so it gets math.MaxInt and comes last.
func (s slot) queuePosition() int {
	if s.turn == 0 {
		return math.MaxInt
	}
	return int(s.turn)
}

// group returns the node of the standby or quorum that slot k belongs to.
func (in *Interpreter) group(k int) *model.Node { return &in.sys.Nodes[in.slots[k]] }

// firstMember returns the member that fills slot k at time 0. It is also the position of the slot within its group.
// The slots of a group are consecutive in in.slots, which holds the node of the group for each. A slot is an active
// position in a standby or quorum.
func (in *Interpreter) firstMember(k int) int { return k - slices.Index(in.slots, in.slots[k]) }

// partOf returns the index of the part that is the given member of the group of slot k. A slot is an active position
// in a standby or quorum.
func (in *Interpreter) partOf(k int, member uint8) int {
	return in.sys.Nodes[in.group(k).Children[member]].Part
}

// condition returns the condition of a member of the group of slot k, including the effect of its domains. A slot is
// an active position in a standby or quorum.
func (in *Interpreter) condition(s *state, k int, member uint8) model.Condition {
	return in.sys.Effective(in.conditions(s), nil)[in.partOf(k, member)]
}

// standbysOf lists the nodes of the standbys that part i is a member of.
func (in *Interpreter) standbysOf(i int) (nodes []int) {
	isPart := func(child int) bool { return in.sys.Nodes[child].Part == i }
	for k, node := range in.slots {
		n := in.group(k)
		// Count each standby once, at its first slot.
		if n.Waiting != nil && in.firstMember(k) == 0 && slices.ContainsFunc(n.Children, isPart) {
			nodes = append(nodes, node)
		}
	}
	return nodes
}

// shared reports whether a member of the standby of slot k also belongs to another standby. A slot is an active
// position in a standby or quorum.
func (in *Interpreter) shared(k int, member uint8) bool {
	return len(in.standbysOf(in.partOf(k, member))) > 1
}

// startChance returns the probability that a member of the standby of slot k starts when it is promoted, or nil if it
// cannot fail to start. A slot is an active position in a standby or quorum.
func (in *Interpreter) startChance(k int, member uint8) *model.Prob {
	// Static is set for a part that has only a probability of being up. In a standby, that applies to each start.
	return in.sys.Parts[in.partOf(k, member)].Static
}

// speed returns the factor on the failure rate of part i in the given mode. It is 1 unless the part is a waiting spare.
// For a spare, each standby gives a factor in Waiting.Rate, and the highest counts. The factor is 0 if the mode applies
// only while the part is running.
func (in *Interpreter) speed(s *state, i, mode int) float64 {
	for k, at := range s.slots[:len(in.slots)] {
		holds := at.hasMember() && in.partOf(k, at.member) == i
		isSecondActive := at.phase == doubled && in.partOf(k, at.candidate) == i // in a split brain
		if holds || isSecondActive {
			return 1
		}
	}
	standbys := in.standbysOf(i)
	if standbys == nil {
		return 1
	}
	speed := 0.0
	for _, node := range standbys {
		if !in.sys.Parts[i].Modes[mode].Running {
			speed = max(speed, in.sys.Nodes[node].Waiting.Rate)
		}
	}
	return speed
}

// answer returns the outcome of the requests to slot k in s. There is no answer if no member holds the slot. The
// answer is wrong in a split brain whose candidate answers, and in a quorum with a Byzantine voter. Otherwise the
// condition of the slot's member decides. A slot is an active position in a standby or quorum.
func (in *Interpreter) answer(s *state, k int) model.Outcome {
	at := s.slots[k]
	isWrong := func(m uint8) bool { return in.condition(s, k, m) == model.Wrong }
	switch {
	case !at.hasMember():
		return model.NoAnswer
	case at.phase == doubled && in.condition(s, k, at.candidate).Answers(): // split brain: both members answer
		return model.WrongAnswer
	case in.group(k).Elect != nil && slices.ContainsFunc(in.voters(s, k), isWrong): // a Byzantine voter corrupts it
		return model.WrongAnswer
	}
	return in.condition(s, k, at.member).Outcome()
}

// voters lists the members of the quorum of slot k that answer with up-to-date state, correctly or not. A slot is an
// active position in a standby or quorum.
func (in *Interpreter) voters(s *state, k int) (members []uint8) {
	for m := range uint8(len(in.group(k).Children)) {
		if c := in.condition(s, k, m); c == model.Up || c == model.Wrong {
			members = append(members, m)
		}
	}
	return members
}

// canSwitch reports whether everything that a failover of slot k depends on is up in s. A slot is an active position
// in a standby or quorum.
func (in *Interpreter) canSwitch(s *state, k int) bool {
	for _, node := range in.group(k).Waiting.Needs {
		dependency := model.Target{Node: node, UpAt: in.sys.Nodes[node].UpAt}
		if up, _ := in.structure.Evaluate(in.snapshot(s)).Up(dependency); !up {
			return false
		}
	}
	return true
}

// available reports whether slot k may promote a member now. The member must not be known to be down, no other slot
// may have it, and the dependencies of the failover must be up. If promotions take no time, a member is also
// unavailable when its failure domain has an undetected failure and the member itself has none. A slot is an active
// position in a standby or quorum.
func (in *Interpreter) available(s *state, k int, member uint8) bool {
	i := in.partOf(k, member)
	c := in.condition(s, k, member)
	inLostDomain := c == model.Lost && s.parts[i].condition != model.Lost // Lost means failed but not yet detected
	if c == model.Down || (inLostDomain && mean(in.group(k).Waiting.Switch) == 0) {
		return false
	}
	for other, at := range s.slots[:len(in.slots)] {
		holds := at.hasMember() && in.partOf(other, at.member) == i
		promotes := at.hasCandidate() && in.partOf(other, at.candidate) == i
		if other != k && (holds || promotes) {
			return false
		}
	}
	return in.canSwitch(s, k)
}

// next returns the first member that slot k may promote, searching in cyclic order from the member after the given
// one. A slot is an active position in a standby or quorum.
func (in *Interpreter) next(s *state, k int, after uint8) (member uint8, found bool) {
	n := uint8(len(in.group(k).Children))
	for step := range n {
		member = (after + 1 + step) % n
		if in.available(s, k, member) {
			return member, true
		}
	}
	return 0, false
}

// plain reports whether the standby of slot k is a simple primary with replicas: it has one active member, no shared
// spares, no failures to start, no failback and no dependencies of its failover. In such a standby, a failed primary
// does not resume without a promotion.
func (in *Interpreter) plain(k int) bool {
	n := in.group(k)
	for m := range uint8(len(n.Children)) {
		if in.shared(k, m) || in.startChance(k, m) != nil {
			return false
		}
	}
	// K is 0 or 1 for a single active member. Returns means failback.
	return n.K <= 1 && len(n.Waiting.Needs) == 0 && !n.Waiting.Returns
}

// promote begins a failover of slot k to the next available member after the given one. A slot is an active position
// in a standby or quorum.
//
// If no member is available, the slot waits. Its phase becomes overdue if the failed member may still resume, and
// vacant otherwise. Its candidate becomes the member after which the search will continue.
func (in *Interpreter) promote(s *state, k int, after uint8) {
	at := &s.slots[k]
	candidate, found := in.next(s, k, after)
	switch {
	case found:
		*at = slot{phase: switching, member: at.member, candidate: candidate}
	case at.beforeSwitch() && !in.plain(k): // the failed member keeps the slot, and may resume
		at.phase = overdue
		at.candidate = after
	case in.group(k).K > 1: // the search continues after the last member, which means at the first
		at.phase = vacant
		at.candidate = uint8(len(in.group(k).Children) - 1)
	case in.plain(k): // the search continues where it stopped
		at.phase = vacant
		at.candidate = after
	default: // the search continues after the member that was active
		at.phase = vacant
		at.candidate = at.member
	}
}

// detected begins a failover in each standby whose active member is part i or lies in it. Call it when a hidden failure
// of that part has just been detected.
func (in *Interpreter) detected(s *state, i int) {
	for k, at := range s.slots[:len(in.slots)] {
		// Only a slot in the phase active or noticing has yet to react to the failure.
		if in.group(k).Waiting != nil && at.phase <= noticing && in.liesIn(in.partOf(k, at.member), i) {
			in.promote(s, k, at.member)
		}
	}
}

// preferred returns an available member that slot k should fail back to, if there is one. A standby with Returns
// prefers the slot's first member. Every standby also moves away from a spare that is shared or can fail to start. It
// prefers the first available member that is neither. A slot is an active position in a standby or quorum.
func (in *Interpreter) preferred(s *state, k int) (member uint8, found bool) {
	now := s.slots[k].member
	first := uint8(in.firstMember(k))
	// Fail back to the first member, unless the current member can fail to start.
	if in.group(k).Waiting.Returns && in.startChance(k, now) == nil && now != first {
		return first, in.available(s, k, first)
	}
	if in.shared(k, now) || in.startChance(k, now) != nil {
		for m := range uint8(len(in.group(k).Children)) {
			if !in.shared(k, m) && in.startChance(k, m) == nil && in.available(s, k, m) {
				return m, true
			}
		}
	}
	return 0, false
}

// react updates the phase of slot k in s after its member has failed or recovered, and begins a failback if one is
// due. A slot is an active position in a standby or quorum.
//
// A quorum becomes vacant if it has too few voters, or its leader is not among them. A standby resumes with a member
// that answers before a promotion has begun, and starts noticing a member that is known to be down. In a split brain,
// it begins a real failover if the old member stops answering.
func (in *Interpreter) react(s *state, k int) {
	at := &s.slots[k]
	if n := in.group(k); n.Elect != nil {
		// The leader loses its role if the quorum has too few voters, or if the leader is not among them.
		if voters := in.voters(s, k); len(voters) < n.K || !slices.Contains(voters, at.member) {
			*at = slot{phase: vacant}
		}
		return
	}
	switch c := in.condition(s, k, at.member); {
	case at.beforeSwitch() && c.Answers(): // the member is working, or has recovered in time
		*at = slot{member: at.member}
	case at.phase == active && c == model.Down:
		at.phase = noticing
	case at.phase == doubled && !c.Answers(): // the suspected member has really failed during a split brain
		in.promote(s, k, at.member)
	}
	if at.phase == active {
		if m, found := in.preferred(s, k); found {
			at.phase = returning
			at.candidate = m
		}
	}
}

// serveWaiting lets each slot that lacks a member try again to promote one, in the order in which they began to wait.
// It renumbers the turns of the slots that must go on waiting. A slot is an active position in a standby or quorum.
func (in *Interpreter) serveWaiting(s *state) {
	var waiting []int
	for k, at := range s.slots[:len(in.slots)] {
		if in.group(k).Waiting != nil && (at.phase == overdue || at.phase == vacant) {
			waiting = append(waiting, k)
		}
	}
	slices.SortStableFunc(waiting, func(a, b int) int {
		return cmp.Compare(s.slots[a].queuePosition(), s.slots[b].queuePosition())
	})
	var turn uint8
	for _, k := range waiting {
		in.promote(s, k, s.slots[k].candidate)
		if s.slots[k].phase != switching {
			turn++
			s.slots[k].turn = turn
		}
	}
}

// settle applies all reactions to s that take no time, and emits the resulting states. It splits rate among them. It
// emits nothing if rate is 0. Failed parts join their crew's queue, waiting parts start, groups react, and phases with
// a duration of 0 end.
func (in *Interpreter) settle(s state, rate float64, to emit) {
	if rate == 0 {
		return
	}
	in.enqueue(&s)
	in.settleStarts(&s)
	for {
		for k := range in.slots {
			in.react(&s, k)
		}
		in.serveWaiting(&s)
		if started := in.settleStarts(&s); !started { // the groups must react again to a part that has started
			break
		}
	}
	for k, at := range s.slots[:len(in.slots)] {
		if !at.hasMember() || at.phase == doubled { // a failover has begun
			in.endReducedService(&s, k)
		}
	}
	for k := range in.slots {
		if lasts, running := in.timer(&s, k); running && lasts == 0 { // the phase ends at once; settle what follows
			in.endPhase(s, k, rate, func(s state, rate float64) { in.settle(s, rate, to) })
			return
		}
	}
	to(s, rate)
}

// detectorQuality returns the rate and duration of the false positives of the detector of slot k's standby. It returns
// the zero value if there is no detector. A slot is an active position in a standby or quorum.
func (in *Interpreter) detectorQuality(k int) model.Quality {
	for _, d := range in.sys.Detectors {
		if w := in.group(k).Waiting; w != nil && d.Name == w.By { // By names the standby's detector
			return d.Quality
		}
	}
	return model.Quality{}
}

// timer returns the mean duration in seconds of the failover step that slot k is in, such as a detection, a promotion
// or an election. A slot is an active position in a standby or quorum. running is false if no timer ends the step, or
// if the timer is paused.
func (in *Interpreter) timer(s *state, k int) (lasts float64, running bool) {
	n := in.group(k)
	phase := s.slots[k].phase
	switch {
	case n.Elect != nil:
		return mean(n.Elect), phase == vacant && len(in.voters(s, k)) >= n.K
	case phase == noticing:
		return mean(n.Waiting.Detect), true
	case phase == doubled:
		return in.detectorQuality(k).Lasting + mean(n.Waiting.Switch), true // the false positive must end first
	case phase == switching, phase == returning:
		return mean(n.Waiting.Switch), in.canSwitch(s, k)
	case phase == manual:
		return mean(n.Waiting.Else), in.canSwitch(s, k) // Else is the time of a manual promotion
	}
	return 0, false
}

// slotEvents emits the successors of s in which the phase of slot k ends, or its active member is wrongly declared
// failed. A slot is an active position in a standby or quorum.
func (in *Interpreter) slotEvents(s state, k int, to emit) {
	if lasts, running := in.timer(&s, k); running {
		in.endPhase(s, k, 1/lasts, to)
	}
	at := &s.slots[k]
	rate := in.detectorQuality(k).Rate
	canBeSuspected := rate > 0 && at.phase == active && in.condition(&s, k, at.member).Answers()
	if !canBeSuspected {
		return
	}
	if other, found := in.next(&s, k, at.member); found && other != at.member {
		at.candidate = other
		at.phase = doubled
		if in.group(k).Waiting.Fenced { // the old member is stopped at once, so there is no split brain
			at.phase = switching
		}
		to(s, rate)
	}
}

// endPhase emits the states that can follow s when the timer of slot k expires, and splits rate among them. A slot is
// an active position in a standby or quorum.
//
// In a quorum, each voter is equally likely to be elected. A standby that was noticing a failure begins a promotion.
// If the candidate does not answer, a split brain ends with the old member, and any other phase searches again.
// Otherwise the candidate becomes active, unless the automatic promotion fails or the candidate fails to start.
func (in *Interpreter) endPhase(s state, k int, rate float64, to emit) {
	at := &s.slots[k]
	n := in.group(k)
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
	case !in.condition(&s, k, at.candidate).Answers(): // the candidate has failed
		if p := &s.parts[in.partOf(k, at.candidate)]; p.condition == model.Lost {
			p.condition = model.Down // trying to promote it reveals its failure
		}
		switch at.phase {
		case doubled:
			*at = slot{member: at.member}
		case returning:
			// Another failover must bring the requests back. It should try the old member first, so the search begins
			// after the member that precedes it in cyclic order.
			at.phase = switching
			preceding := at.member + uint8(len(n.Children)) - 1
			in.promote(&s, k, preceding)
		default:
			in.promote(&s, k, at.candidate)
		}
	default: // the candidate answers
		if at.phase == switching {
			// The automatic promotion works with the probability P. Otherwise, with Q = 1 - P, a person takes over.
			failed := s
			failed.slots[k].phase = manual
			to(failed, rate*n.Waiting.Succeeds.Q)
			rate *= n.Waiting.Succeeds.P
		}
		if starts := in.startChance(k, at.candidate); starts != nil && at.candidate != at.member {
			// If the candidate fails to start, the search goes on to the next member.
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

// activate makes the candidate of slot k its active member, and records whether that counts as a failover. A slot is an
// active position in a standby or quorum.
//
// Some members can fail to start. Once a member without that risk is active, they are reset to up for another try.
func (in *Interpreter) activate(s *state, k int) {
	at := &s.slots[k]
	n := in.group(k)
	// A failback does not count. Neither does promoting the same member again, unless several members are active.
	if at.phase != returning && (at.candidate != at.member || n.K > 1) {
		s.takeovers[k] = true
	}
	if at.phase == returning {
		in.endReducedService(s, k)
	} else {
		in.beginReducedService(s, k)
	}
	*at = slot{member: at.candidate}
	if in.startChance(k, at.member) != nil {
		return
	}
	for m := range uint8(len(n.Children)) {
		if in.startChance(k, m) != nil {
			s.parts[in.partOf(k, m)] = part{} // the zero value is up
		}
	}
}
