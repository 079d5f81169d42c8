package model

import "slices"

// This file tracks failures that destroy a copy of the data only with some probability.
//
// The states of the parts do not say whether that has happened. So if such failures exist (Coupled.Risky), the state of
// a set of coupled parts (a Joint) has a "loss word" for each part. The word has one bit for the part itself and one
// for each failure domain around it. A bit is set while a failure of that part or domain has destroyed the copy.
// The "holder" is the part that has the copy. A "local index" is a position in Coupled.Parts.

// Gone returns a bit set of the failures that have destroyed part i's copy of the data by chance, in state s. There is
// a bit for the part itself and for each failure domain around it. The result is 0 if no such failure has destroyed the
// copy. i is a local index, that is, a position in c.Parts.
func (c *Coupled) Gone(s Joint, i int) uint16 {
	if !c.Risky {
		return 0
	}
	return *c.lossWord(s, i)
}

// lossWord returns a pointer to the word of s that records which failures have destroyed the data of part i.
func (c *Coupled) lossWord(s Joint, i int) *uint16 {
	return &s[c.firstLossWord()+i]
}

// lossBit returns the bit in the loss word of holder that is set when a failure of part has destroyed the holder's
// data. part is the holder itself or a domain around it. Both are local indexes. Bits are assigned from the holder
// outward, starting with the lowest.
func (c *Coupled) lossBit(holder, part int) uint16 {
	bit := uint16(1)
	// Go outward from the holder. Each part before this one uses a bit, if its failures can destroy data.
	for _, p := range c.System.WithEnclosing(c.Parts[holder]) {
		if p == c.Parts[part] {
			break
		}
		if len(c.System.Parts[p].Risks) > 0 { // other parts need no bit
			bit <<= 1
		}
	}
	return bit
}

// Risks returns the copies of data that are at risk from the failures between s and its successor next. Each result
// names a part that holds a copy, and the chance that the copy is destroyed, independently of the others.
//
// Risks also changes next. It clears the bits in the loss words that belong to the parts that have recovered.
func (c *Coupled) Risks(s, next Joint) []Hit {
	var hits []Hit
	// s[i] is the state of part i. holders are the parts whose data it can destroy.
	for i, holders := range c.copiesAtRisk {
		wasUp := s[i] == upState
		isUp := next[i] == upState
		switch {
		case isUp && !wasUp:
			for _, holder := range holders {
				*c.lossWord(next, holder) &^= c.lossBit(holder, i)
			}
		case wasUp && !isUp && len(holders) > 0:
			hits = append(hits, c.RisksOf(i, c.state(next, i).Mode)...)
		}
	}
	return hits
}

// RisksOf lists the copies of data that a failure of part i (a local index) in the given mode may destroy. It returns
// nil if the mode always or never destroys data.
func (c *Coupled) RisksOf(i, mode int) []Hit {
	chance := c.behaviour[c.Parts[i]].Modes[mode].Loses
	if !chance.uncertain() {
		return nil
	}
	var hits []Hit
	for _, holder := range c.copiesAtRisk[i] {
		hits = append(hits, Hit{Part: holder, Chance: chance, lossBit: c.lossBit(holder, i)})
	}
	return hits
}

// Lose calls visit with each state that results from s when the hits destroy copies of data at random, and with its
// probability. Each element of groups lists interchangeable hits. Outcomes in which the same number of them happen are
// merged into one state. A hit is a part that holds a copy, with the chance that the copy is destroyed.
func (c *Coupled) Lose(s Joint, groups [][]Hit, visit func(p float64, next Joint)) {
	eachOutcome(groups, func(p float64, lost []Hit) {
		next := slices.Clone(s)
		c.recordLosses(next, lost)
		visit(p, next)
	})
}

// recordLosses records in s that the part of each hit in lost has lost its copy of the data. s is the joint state of
// the parts of c.
func (c *Coupled) recordLosses(s Joint, lost []Hit) {
	for _, h := range lost {
		*c.lossWord(s, h.Part) |= h.lossBit
	}
}
