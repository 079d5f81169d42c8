package dynamics

import (
	"fmt"
	"slices"

	"nines/model"
	"nines/model/derive"
	"nines/model/logic"
)

// This file handles static parts, which have only a probability of being up. A set of interacting parts has one state at
// time 0, so it can hold such a part in only two cases: the part is a spare, whose probability is its chance to start, or
// its state is certain.

// Validate returns an error if the solver and the simulator cannot use s: logic.Validate rejects it, or it has
// UndrawnParts.
func Validate(s *model.System) error {
	if err := logic.Validate(s); err != nil {
		return err
	}
	if parts := UndrawnParts(s); parts != nil {
		return fmt.Errorf("component %d, %q: it needs a repair time, because a failover, an election, a start or "+
			"maintenance depends on how long its outages last", parts[0], s.Parts[parts[0]].Name)
	}
	return nil
}

// UndrawnParts lists the static parts that can be down, but that would always be up in their set of interacting parts.
func UndrawnParts(s *model.System) (parts []int) {
	if !slices.ContainsFunc(s.Parts, func(p model.Part) bool { return p.IsDrawn() }) {
		return nil
	}
	r := derive.NewRelevance(s, s.Targets)
	isTied := tieParts(r, r.Groups(), inspectionsTogether).isTied
	isSpare := spareParts(s)
	for part := range s.Parts {
		if isTied[part] && s.Parts[part].IsDrawn() && !isSpare[part] {
			parts = append(parts, part)
		}
	}
	return parts
}

// withoutSoftStatics returns the parts around a group, except the static ones that are only soft dependencies. These
// neither start a failover nor feel one, so they stay independent and need no repair time. hard returns s.Hard().
func withoutSoftStatics(s *model.System, hard func() *model.System, group int) []int {
	parts := s.Around(group)
	isStatic := func(part int) bool { return s.Parts[part].Static != nil }
	if !slices.ContainsFunc(parts, isStatic) {
		return parts
	}
	needed := hard().Around(group)
	if len(needed) == 0 { // The group needs some part as its anchor.
		return parts
	}
	return slices.DeleteFunc(parts, func(part int) bool { return isStatic(part) && !slices.Contains(needed, part) })
}

// spareParts returns the set of components that are members of a standby, and are not active at first.
func spareParts(s *model.System) map[int]bool {
	spares := map[int]bool{}
	for node := range s.Nodes {
		n := &s.Nodes[node]
		if n.Kind != model.Standby || !s.Timed(node) {
			continue
		}
		for m, child := range n.Children {
			if leaf := &s.Nodes[child]; leaf.Kind == model.Leaf && m >= n.ActiveCount() {
				spares[leaf.Part] = true
			}
		}
	}
	return spares
}

// IsLost reports whether part i is always down. A spare that never starts is not: it fails only once it is promoted.
func (c *Coupled) IsLost(i int) bool {
	wasNeverActive := func(r Membership) bool {
		n := c.groupNode(r.Group)
		return n.Kind == model.Standby && r.Member >= n.ActiveCount()
	}
	return c.behaviour[c.Parts[i]].IsAlwaysDown() && !slices.ContainsFunc(c.Ties[i].Roles, wasNeverActive)
}

// takeDownLostParts fails the parts that are always down in the initial state. It then lets every tolerated time,
// detection and failover that this starts run out, with its likeliest outcome.
func (c *Coupled) takeDownLostParts() {
	s := c.Start()
	for i := range c.Parts {
		if c.IsLost(i) {
			s[i] = model.DownState
		}
	}
	if slices.Equal(s, c.initialState) {
		return
	}
	c.reactToChange(c.initialState, s)
	for clock := c.pendingClock(s); clock != model.None; clock = c.pendingClock(s) {
		likeliest := 0.0
		c.Fire(s, clock, func(chance float64, next Joint) {
			if chance > likeliest {
				likeliest = chance
				s = next
			}
		})
	}
	c.initialState = s
}

// pendingClock returns a running clock of a part or a slot that is not in normal operation in s, or None.
func (c *Coupled) pendingClock(s Joint) int {
	for _, r := range c.Running(s, nil) {
		var isPending bool
		switch c.ClockKind(r.Clock) {
		case PartClock:
			isPending = s[r.Clock/clocksPerPart] != model.UpState
		case GroupClock:
			isPending = c.slotState(s, r.Clock-c.firstSlotClock())[phaseWord] != running
		case ShockClock, CalendarClock: // They always run.
		default:
			panic(ErrClockKind)
		}
		if isPending && r.Speed > 0 {
			return r.Clock
		}
	}
	return model.None
}
