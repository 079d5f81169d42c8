package model

import (
	"fmt"
	"slices"
	"strings"
)

// A Story is what happened in one simulated run from new, in order of time.
type Story struct {
	Run        int     // its number, from 0
	Runs       int     // it is the worst of so many runs
	Length     float64 // s
	Happenings []Happening
	Sums       []StorySum // of the targets
}

// A Happening is one event of a part, group or service.
type Happening struct {
	Time     float64 // s
	Name     string  // of the thing
	Kind     string  // of the thing, as of a Cause
	What     string  // what it does: "stops", "is repaired"
	Incident bool    // requests to some target fail while this lasts
	Effects  []Effect
}

// An Effect is what comes of a happening for a target.
type Effect struct {
	Target  string
	Failing float64 // share of its requests that fail from then on, but for lost messages
	Begins  bool    // an outage begins
	Ended   float64 // s; the length of the outage that ends, or 0
}

// A StorySum sums up a run for one target.
type StorySum struct {
	Target   Target
	Outages  int
	Downtime float64 // s
}

// Tell says in words what a part does as its automaton goes from one state to
// another.
func (p *Part) Tell(from, to int) string {
	switch {
	case p.Kind == PlannedWork:
		return [...]string{"ends", "begins"}[to]
	case p.Static != nil:
		return [...]string{"will start the next time it is needed", "fails to start"}[to]
	}
	s, before := &p.Automaton.States[to], &p.Automaton.States[from]
	if to == 0 {
		switch {
		case before.Condition == Stale:
			return "has caught up"
		case ModeKinds[p.Modes[before.Mode].Kind].Returns:
			return "restarts"
		}
		return "is repaired"
	}
	kind := p.Modes[s.Mode].Kind
	text := ModeKinds[kind].Does
	switch {
	case s.Condition == Stale:
		text = "restarts with stale data"
	case s.Condition == Down && from > 0:
		text = "is detected as failed"
	case s.Condition == Down && kind.Hidden(): // noticed at once
		text = ModeKinds[FailStop].Does
	}
	if len(s.Clocks) == 0 {
		text += " permanently"
	}
	return text
}

// Tell says in words what group g does as the state goes from old to s, "" if
// it does nothing.
func (c *Coupled) Tell(old, s Joint, g int) string {
	var told []string
	for _, p := range c.slotsOf[g] {
		before, now := c.slotState(old, p), c.slotState(s, p)
		if slices.Equal(before, now) || before[phaseWord] == now[phaseWord] && !holdsMember(now) && !holdsCandidate(now) && c.slotNode(p).Kind == Standby {
			continue
		}
		if c.slotNode(p).Kind == Quorum {
			return c.tellQuorum(before, now, g)
		}
		told = append(told, c.tellSlot(old, s, p))
	}
	return strings.Join(told, ", ")
}

func (c *Coupled) tellSlot(old, s Joint, p int) string {
	before, now, g := c.slotState(old, p), c.slotState(s, p), c.slots[p].group
	last, next := "", ""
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
			return fmt.Sprintf("finds that %s has failed, and stays on %s", c.memberName(g, before[candidateWord]), last)
		case before[phaseWord] == detecting:
			return fmt.Sprintf("gets %s back before detecting the failure", last)
		case before[phaseWord] == pending:
			return fmt.Sprintf("gets %s back", last)
		}
		return "runs on " + c.memberName(g, now[memberWord])
	case detecting:
		return "loses " + last
	case manual:
		return fmt.Sprintf("fails to promote %s, and starts a manual failover", next)
	case pending, waiting:
		if c.slotNode(p).Waiting.Needs == nil {
			return "has no member left and waits for a repair"
		}
		return "has no member ready to promote, and waits"
	case splitBrain:
		return fmt.Sprintf("wrongly declares %s failed, and promotes %s while it still runs", last, next)
	case returning:
		return fmt.Sprintf("fails back to %s", next)
	}
	switch before[phaseWord] {
	case pending, waiting:
		return "promotes " + next
	case switching, manual:
		return fmt.Sprintf("finds that %s has failed, and promotes %s", c.memberName(g, before[candidateWord]), next)
	}
	if before[phaseWord] == running && c.condition(s, p, before[memberWord]).Answers() {
		return fmt.Sprintf("wrongly declares %s failed, stops it and promotes %s", last, next)
	}
	return fmt.Sprintf("detects that %s has failed, and promotes %s", last, next)
}

func (c *Coupled) tellQuorum(before, now Joint, g int) string {
	switch {
	case now[phaseWord] == led:
		return "elects " + c.memberName(g, now[memberWord])
	case now[phaseWord] == noQuorum:
		return "loses its quorum"
	case before[phaseWord] == noQuorum:
		return "has a quorum again and starts an election"
	}
	return fmt.Sprintf("loses its leader %s and starts an election", c.memberName(g, before[memberWord]))
}

func (c *Coupled) memberName(g int, member uint16) string {
	if m := c.members[g][member]; m.part != None {
		return c.System.Parts[c.Parts[m.part]].Name
	}
	return c.System.Nodes[c.System.Nodes[c.Groups[g]].Children[member]].Name
}

// TellTurn says in words what becomes of the repair of part i, a local index, as
// the state goes from old to s, "" if nothing does.
func (c *Coupled) TellTurn(old, s Joint, i int) string {
	waited, waits := !c.notQueued(old, i), !c.notQueued(s, i)
	if waited == waits {
		return ""
	}
	crew := c.System.Crews[c.Ties[i].Crew].Name
	if waits {
		return "waits for " + crew
	}
	if c.needsCrew(i, int(s[i])) {
		return "starts being repaired by " + crew
	}
	return ""
}
