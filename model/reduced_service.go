package model

import (
	"errors"
	"slices"

	"nines/model/dist"
)

// This file describes the period of reduced service that can follow a failover, in which a standby answers only a share
// of its requests. A standby is a group in which spare members wait to replace the active one.
//
// A part of the kind ReducedService times the period, and is down while it lasts. Callers do not depend on the standby
// directly, but on this structure:
//
//	Series(standby, Else(leaf of the timer, an empty Series))
//
// A Series needs all its children, so the empty one is always up. An Else node falls back to its second child for the
// share Node.Covers of the requests. Here that is the share that the standby still serves.

// Reduced says that a standby serves only some requests for a while after each failover.
type Reduced struct {
	Timer int // the index in System.Parts of the result of NewReducedService
}

// NewReducedService returns the part that times the reduced service of the named standby. lasts is the length of the
// period. Only a failover takes the part down, so its own failure clock never runs.
func NewReducedService(standby string, lasts dist.Law, pos Pos) Part {
	return newTimer("reduced service of "+standby, ReducedService, lasts, pos)
}

// HasReducedService reports whether any standby has a period of reduced service, in which it serves only some requests
// after a failover.
func (s *System) HasReducedService() bool {
	for node := range s.Nodes {
		if s.ReducedTimer(node) != None {
			return true
		}
	}
	return false
}

// ReducedTimer returns the part that times the reduced service of a standby. It returns None for any other node.
// Reduced service is the period after a failover in which a standby serves only some requests.
func (s *System) ReducedTimer(node int) int {
	if w := s.Nodes[node].Waiting; w != nil && w.Reduced != nil {
		return w.Reduced.Timer
	}
	return None
}

// ReducedShare returns the Else node through which a series applies the reduced service of its first child. It returns
// nil if node is not such a series. Reduced service is the period after a failover in which a standby serves only some
// requests.
func (s *System) ReducedShare(node int) *Node {
	n := &s.Nodes[node]
	if n.Kind != Series || len(n.Children) != 2 {
		return nil
	}
	share := &s.Nodes[n.Children[1]]
	if share.Kind != Else {
		return nil
	}
	if timer := &s.Nodes[share.Children[0]]; timer.Kind != Leaf || s.Parts[timer.Part].Kind != ReducedService {
		return nil
	}
	return share
}

// WatchedReducedService looks for a use of reduced service that the engines do not support. A node is "watched" if it
// is a member of a standby, a dependency of a failover, or a start dependency. No watched node may be, or depend on, a
// standby with reduced service. The results are such a standby and its watched node, or both None.
func (s *System) WatchedReducedService() (standby, watched int) {
	if !s.HasReducedService() {
		return None, None
	}
	var roots []int
	for i := range s.Nodes {
		if n := &s.Nodes[i]; n.Waiting != nil {
			roots = slices.Concat(roots, n.Children, n.Waiting.Needs)
		}
	}
	for i := range s.Parts {
		roots = append(roots, s.Parts[i].StartNeeds...)
	}
	slices.Sort(roots)
	for _, root := range slices.Compact(roots) {
		for _, node := range s.HardBelow(root) {
			if s.ReducedTimer(node) != None {
				return node, root
			}
		}
	}
	return None, None
}

// validateReducedService returns an error if the standby at node has a reduced service that is incomplete or has
// several active members. Reduced service is the period after a failover in which a standby serves only some requests.
func (s *System) validateReducedService(node int) error {
	n := &s.Nodes[node]
	if n.Waiting.Reduced == nil {
		return nil
	}
	timer := n.Waiting.Reduced.Timer
	if !inRange(len(s.Parts), timer) || s.Parts[timer].Kind != ReducedService || n.K > 1 {
		return errors.New("reduced service needs a timer from NewReducedService, and a single active member")
	}
	return nil
}

// withReducedTimer returns parts followed by the timer of the reduced service of the standby at node, if it has one.
// The timer is a part that is down while the standby serves only some requests after a failover.
func (s *System) withReducedTimer(parts []int, node int) []int {
	if timer := s.ReducedTimer(node); timer != None {
		return append(parts, timer)
	}
	return parts
}

// indexReducedService fills c.reducedTimers with the timer of each standby that serves only some requests for a while
// after a failover. The timer is a part that is down during this period. Call it after indexGroups and indexShocks.
func (c *Coupled) indexReducedService() {
	for g, node := range c.Groups {
		timer := c.Local(c.System.ReducedTimer(node))
		if timer == None { // nothing depends on the reduced service
			continue
		}
		if c.System.Parts[c.Parts[timer]].Modes == nil { // the reduced service is switched off
			continue
		}
		if c.reducedTimers == nil {
			c.reducedTimers = map[int]int{}
		}
		c.reducedTimers[g] = timer
		c.isTriggered[timer][onlyMode] = true // beginReducedService starts the timer, and not a clock
		// The groups must react after every step of a failover, because that is when the timer is stopped.
		c.changesCascade = true
	}
}

// beginReducedService starts, in state s, the period after a failover in which a standby serves only some requests. The
// standby is the group of the slot. It does nothing if the standby has no such period.
func (c *Coupled) beginReducedService(s Joint, slot int) {
	if timer, has := c.reducedTimers[c.slots[slot].group]; has {
		s[timer] = downState
	}
}

// endReducedService stops the timer of reduced service in s for each standby that is replacing its active member, or
// has replaced it since the state old. A failure of the member does not stop the timer until the replacement begins.
// The timer is a part that is down while the standby serves only some requests after a failover.
func (c *Coupled) endReducedService(old, s Joint) {
	for g, timer := range c.reducedTimers {
		slot := c.slotsOf[g][0] // a slot is the role of one active member, and this standby has only one
		before, now := c.slotState(old, slot), c.slotState(s, slot)
		beingReplaced := !holdsMember(now) || now[phaseWord] == splitBrain
		replaced := old[timer] != upState && now[memberWord] != before[memberWord]
		if beingReplaced || replaced {
			s[timer] = upState
		}
	}
}

// reducedTimerIn returns the local index of the timer of group g if its reduced service is under way in s. Otherwise
// it returns None. The timer is a part that is down while the standby serves only some requests after a failover.
func (c *Coupled) reducedTimerIn(s Joint, g int) int {
	if timer, has := c.reducedTimers[g]; has && s[timer] != upState {
		return timer
	}
	return None
}
