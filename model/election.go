package model

import "slices"

// A quorum elects a leader once enough voters reach each other. The election takes the time Node.Elect, and every voter
// is equally likely to win. Both engines follow this rule.

// Phases of an electing quorum.
const (
	led = iota
	electing
	noQuorum
)

// voters lists the members of a quorum that are up to date and reach each other, and counts those that answer wrongly.
func (c *Coupled) voters(s Joint, p int) (members []int, wrong int) {
	reached := c.memberNumbers[c.slots[p].group]
	if n := c.slotNode(p); n.Over != nil {
		reached = c.System.joined(n, func(part int) Condition { return c.Condition(s, c.local[part]) })
	}
	for _, m := range reached {
		switch c.condition(s, p, uint16(m)) {
		case Wrong:
			wrong++
			members = append(members, m)
		case Up:
			members = append(members, m)
		}
	}
	return members, wrong
}

func (c *Coupled) reactQuorum(s Joint, p int) {
	w := c.slotState(s, p)
	counting, _ := c.voters(s, p)
	switch {
	case len(counting) < c.slotNode(p).K:
		w[phaseWord], w[memberWord] = noQuorum, 0
	case w[phaseWord] == noQuorum:
		w[phaseWord] = electing
	case w[phaseWord] == led && !slices.Contains(counting, int(w[memberWord])):
		w[phaseWord], w[memberWord] = electing, 0
	}
}

// fireElection visits the state after each possible winner.
func (c *Coupled) fireElection(s Joint, p int, visit func(p float64, next Joint)) {
	counting, _ := c.voters(s, p)
	for _, m := range counting {
		next := append(Joint(nil), s...)
		w := c.slotState(next, p)
		w[phaseWord], w[memberWord] = led, uint16(m)
		visit(1/float64(len(counting)), next)
	}
}
