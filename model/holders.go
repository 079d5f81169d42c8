package model

import "slices"

// This file lets the simulator read and choose the active members of a standby. A standby has one "slot" for each
// active member, and the "holder" of a slot is the member that fills it. g is an index of Coupled.Groups, and a member
// is a position among the children of the standby.
//
// A standby is a group in which spare members wait to replace the active ones. A Coupled is a set of interacting
// components, and a Joint is their state.

// AppendHolders appends to dst the members of standby g that are active in state s, as positions in its member list. It
// appends nothing while the standby is Busy, that is, in any phase but normal operation.
func (c *Coupled) AppendHolders(dst []int, s Joint, g int) []int {
	if c.Busy(s, g) {
		return dst
	}
	for _, slot := range c.slotsOf[g] {
		// The state of a slot is a few words of s, and memberWord is the position of its holder among them.
		dst = append(dst, int(c.slotState(s, slot)[memberWord]))
	}
	return dst
}

// WithHolders returns a copy of s in which the given members are active in the slots of standby g. The standby must be
// in normal operation (not Busy). members holds positions in its member list, one for each slot. A slot is the role of
// one active member of a standby.
func (c *Coupled) WithHolders(s Joint, g int, members []int) Joint {
	next := slices.Clone(s)
	for k, slot := range c.slotsOf[g] {
		c.slotState(next, slot)[memberWord] = uint16(members[k])
	}
	return next
}

// LastingMembers lists the members of group g that can stay active after every failure has been repaired. Shared spares
// and members that start on demand cannot, because the standby releases them.
//
// It returns nil if there is no choice of such members: the group is not a standby, it fails back to its first member,
// or it needs all of them to fill its slots.
func (c *Coupled) LastingMembers(g int) []int {
	n := c.groupNode(g)
	if n.Kind != Standby || n.Waiting.Returns { // Returns means that it fails back to its first member
		return nil
	}
	var lasting []int
	anySlot := c.slotsOf[g][0]
	for m, member := range c.members[g] {
		startsOnDemand := c.startChance(anySlot, uint16(m)) != nil
		if !c.isSharedSpare(member) && !startsOnDemand {
			lasting = append(lasting, m)
		}
	}
	if len(lasting) <= len(c.slotsOf[g]) { // there is no other lasting member to move to
		return nil
	}
	return lasting
}
