package model

import (
	"fmt"
	"slices"
	"strings"
)

// A Story lists the events of one simulated run in order of time. The run starts new, or in the steady state.
type Story struct {
	Run        int     // the number of the run, from 0
	Runs       int     // the run is the worst of this many
	Length     float64 // seconds
	Happenings []Happening
	Sums       []StorySum // one for each target
}

// A Happening is one event of a component, group or service.
type Happening struct {
	Time     float64 // seconds from the start of the run
	Name     string  // the component, group or service
	Kind     string  // see Cost.Cause
	What     string  // the event as a verb phrase, such as "stops" or "is repaired"
	Incident bool    // the event belongs to a failure or a maintenance during which some requests to a target fail
	Effects  []Effect
}

// An Effect is the consequence of a Happening for one target.
type Effect struct {
	Target  string
	Failing float64 // the share of its requests that fail from then on, not counting lost messages
	Begins  bool    // an outage begins
	Ended   float64 // the length in seconds of the outage that ends, or 0
}

// A StorySum holds the totals of a run for one target.
type StorySum struct {
	Target   Target
	Outages  int
	Downtime float64 // seconds
}

// Tell describes a transition between two states of p.Automaton as a verb phrase, such as "is repaired". If nothing can
// end a failure, the phrase ends in "permanently". Some parts only represent a period of maintenance, or of reduced
// service after a failover. For them the phrase is "begins" or "ends".
func (p *Part) Tell(from, to int) string {
	timesDrops := p.Kind == BadDeploy && !p.hasHiddenMode() // see WithDropTimers
	switch {
	case p.Kind == Restore && to != upState:
		return "is needed"
	case p.Kind == PlannedWork, p.Kind == ReducedService, p.Kind == ToleranceTimer, p.Kind == Restore, timesDrops:
		// It is down while its period lasts.
		if to == upState {
			return "ends"
		}
		return "begins"
	case p.Kind == BadDeploy && from == upState:
		return "goes out"
	case p.Kind == BadDeploy && to == upState:
		return "is rolled back"
	case p.Kind == BadDeploy:
		return "is detected"
	case p.Static != nil: // the part has only a probability of working, which a standby uses as its chance to start
		if to == upState {
			return "will start the next time it is needed"
		}
		return "fails to start"
	case to == upState:
		return p.describeRecovery(from)
	}
	return p.describeFailureStep(from, to)
}

// describeRecovery describes the transition from a failed state of the part's automaton to the up state.
func (p *Part) describeRecovery(from int) string {
	before := &p.Automaton.States[from]
	switch {
	case before.Condition == Stale:
		return "has caught up"
	case p.Automaton.awaitsReadmission(from):
		return "is back in service"
	case p.Modes[before.Mode].Kind == FailHang:
		return "answers again"
	case p.Modes[before.Mode].Kind.Info().Returns: // it comes back without a repairer
		return "restarts"
	}
	return "is repaired"
}

// describeFailureStep describes a transition of the part's automaton to any state but the up state.
func (p *Part) describeFailureStep(from, to int) string {
	s := &p.Automaton.States[to]
	if p.Modes[s.Mode].Starts != nil {
		return "fails to start"
	}
	kind := p.Modes[s.Mode].Kind
	text := kind.Info().Does // the verb phrase for this kind of failure
	switch {
	case s.Condition == Stale:
		text = "restarts with stale data"
	case p.Automaton.States[from].IfBlocked == to:
		text = "cannot start"
	case p.Automaton.States[from].IsReturning():
		text = "is back in service for some of its users"
	case p.Automaton.awaitsReadmission(to):
		text = "is repaired, and waits for readmission"
	case from != upState && p.Modes[s.Mode].Phases != nil && s.Unaware() != 0:
		text = "is detected as failed by some of its users"
	case from != upState: // it had already failed, without being detected
		text = "is detected as failed"
	case s.SeenBy(Monitoring) == Down && kind.Hidden(): // a failure that is normally hidden, but is detected at once
		text = FailStop.Info().Does
	}
	if len(s.Clocks) == 0 { // nothing can end this state
		text += " permanently"
	}
	return text
}

// Tell describes what a standby or electing quorum does in the transition from the state old to s. g is its index in
// c.Groups. The result is a verb phrase such as "elects db[2]", or "" if the group does nothing. A standby with several
// active members can do several things at once. The phrases are then joined with commas.
func (c *Coupled) Tell(old, s Joint, g int) string {
	var phrases []string
	for _, slot := range c.slotsOf[g] {
		before, now := c.slotState(old, slot), c.slotState(s, slot)
		// A vacant slot may move up in the queue for spares, which is not worth reporting.
		samePhase := before[phaseWord] == now[phaseWord]
		isVacant := c.slotNode(slot).Kind == Standby && !holdsMember(now) && !holdsCandidate(now)
		if slices.Equal(before, now) || (isVacant && samePhase) {
			continue
		}
		if c.slotNode(slot).Kind == Quorum {
			return c.describeElection(before, now, g)
		}
		phrases = append(phrases, c.describeFailover(old, s, slot))
	}
	return strings.Join(phrases, ", ")
}

// describeFailover describes the change in one slot of a standby between old and s as a verb phrase, such as
// "promotes db[2]". The slot's new phase selects the phrase, and its old phase supplies the reason.
func (c *Coupled) describeFailover(old, s Joint, slot int) string {
	before, now := c.slotState(old, slot), c.slotState(s, slot)
	g := c.slots[slot].group
	var last, next string // the names of the member that was active and of the one being promoted
	if holdsMember(before) {
		last = c.memberName(g, before[memberWord])
	}
	if holdsCandidate(now) {
		next = c.memberName(g, now[candidateWord])
	}
	switch now[phaseWord] {
	case running:
		switch {
		case before[phaseWord] == splitBrain && now[memberWord] == before[memberWord]:
			// The split brain ended with the old member still active, so its successor must have failed.
			successor := c.memberName(g, before[candidateWord])
			return fmt.Sprintf("finds that %s has failed, and stays on %s", successor, last)
		case before[phaseWord] == detecting:
			return fmt.Sprintf("gets %s back before detecting the failure", last)
		case before[phaseWord] == awaitingMember:
			return fmt.Sprintf("gets %s back", last)
		}
		return "runs on " + c.memberName(g, now[memberWord])
	case detecting:
		return "loses " + last
	case manualFailover:
		return fmt.Sprintf("fails to promote %s, and starts a manual failover", next)
	case awaitingMember, vacant:
		if c.slotNode(slot).Waiting.Needs == nil { // the failover has no dependencies that could hold it up
			return "has no member left and waits for a repair"
		}
		return "has no member ready to promote, and waits"
	case splitBrain:
		return fmt.Sprintf("wrongly declares %s failed, and promotes %s while it still runs", last, next)
	case failingBack:
		return fmt.Sprintf("fails back to %s", next)
	case abandoned:
		return "fails to promote a spare, and waits for the failed member to recover"
	}
	// The only phase left is autoFailover: the standby has begun to promote next. The previous phase says why.
	switch before[phaseWord] {
	case awaitingMember, vacant:
		return "promotes " + next
	case autoFailover, manualFailover:
		return fmt.Sprintf("finds that %s has failed, and promotes %s", c.memberName(g, before[candidateWord]), next)
	}
	wasHealthy := before[phaseWord] == running && c.memberCondition(s, slot, before[memberWord]).Answers()
	if wasHealthy {
		return fmt.Sprintf("wrongly declares %s failed, stops it and promotes %s", last, next)
	}
	return fmt.Sprintf("detects that %s has failed, and promotes %s", last, next)
}

// describeElection describes the change in electing quorum g as a verb phrase, given its slot's old and new state.
// The quorum elects a member, loses its quorum, or starts an election after regaining its quorum or losing its leader.
func (c *Coupled) describeElection(before, now Joint, g int) string {
	switch {
	case now[phaseWord] == hasLeader:
		return "elects " + c.memberName(g, now[memberWord])
	case now[phaseWord] == noQuorum:
		return "loses its quorum"
	case before[phaseWord] == noQuorum:
		return "has a quorum again and starts an election"
	}
	return fmt.Sprintf("loses its leader %s and starts an election", c.memberName(g, before[memberWord]))
}

// memberName returns the name of a member of group g.
func (c *Coupled) memberName(g int, member uint16) string {
	if m := c.members[g][member]; m.part != None {
		return c.System.Parts[c.Parts[m.part]].Name
	}
	group := c.groupNode(g)
	if group.IsRoute() && member == 0 {
		return ParseName(group.Name).Declared
	} else if group.IsRoute() {
		return "the other members"
	}
	// The member is a whole service, so use the name of its node.
	return c.System.Nodes[group.Children[member]].Name
}

// TellTurn describes how part i (a position in c.Parts) joins or leaves the queue for a repairer between old and s,
// such as "waits for ops". It returns "" if the part does neither, or leaves the queue because it needs no repair any
// more.
func (c *Coupled) TellTurn(old, s Joint, i int) string {
	waited := c.waitsForCrew(old, i)
	waits := c.waitsForCrew(s, i)
	if waited == waits {
		return ""
	}
	crew := c.System.Crews[c.Ties[i].Crew].Name
	if waits {
		return "waits for " + crew
	}
	if partState := int(s[i]); c.needsCrew(i, partState) {
		return "starts being repaired by " + crew
	}
	return ""
}
