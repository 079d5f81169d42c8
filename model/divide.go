package model

import (
	"maps"
	"slices"

	"nines/model/dist"
)

// A part is anything that can fail. Its "causes" are other parts that take it down. A shock fails several parts at
// once. Parts are "tied" if they interact other than through a failure domain, as by sharing a repair crew.

// Divide splits c, a set of parts that interact over time, into smaller sets that share only failure domains. It
// returns those domains and the sets. The sets are independent given the history of the shared domains. Each set
// includes the domains around it. If several sets need the same part in order to start, and that part interacts with
// nothing else, it counts as a shared domain.
//
// Divide returns nil if there are no such sets, or if c has scheduled maintenance. It also returns nil if a shared
// domain interacts with other parts, has times that are not exponential, or is never repaired.
func (c *Coupled) Divide() (domains []int, sets []*Coupled) {
	if len(c.Maintenances) > 0 {
		return nil, nil // the calendar couples them
	}
	return c.DivideAtDomains(nil)
}

// DivideAtDomains is like Divide, but allows scheduled maintenance and inspections, and puts all parts that they affect
// into one set. targets are the services for which results are wanted. If one of them is a standby, its failovers will
// be counted.
//
// given lists the shocks, as indexes of System.Shocks, whose times the caller conditions on. The parts that such a
// shock strikes may then be in different sets.
func (c *Coupled) DivideAtDomains(targets []Target, given ...int) (domains []int, sets []*Coupled) {
	ties := c.directTies(given)
	// The maps are keyed by the representative of each set in ties.
	inside := map[int][]int{} // the parts that are tied together
	for i, part := range c.Parts {
		if ties.isTied[i] {
			root := ties.sets.Find(i)
			inside[root] = append(inside[root], part)
		}
	}
	if len(inside) < 2 {
		return nil, nil
	}
	around := c.partsAroundSets(ties)

	timesAdded := map[int]int{} // by outer part: the number of sets that it was added to
	for _, root := range slices.Sorted(maps.Keys(inside)) {
		outer := c.outerParts(inside[root], around[root])
		for _, part := range outer {
			timesAdded[part]++
		}
		parts := slices.Concat(inside[root], outer)
		slices.Sort(parts)
		sets = append(sets, &Coupled{System: c.System, Parts: parts})
	}

	for part, times := range timesAdded {
		i := c.Local(part)
		if belongsToAnotherSet := ties.isTied[i]; belongsToAnotherSet {
			return nil, nil
		}
		if isShared := times > 1; isShared {
			if !c.automaton(i).isRepairableMarkov() {
				return nil, nil
			}
			domains = append(domains, part)
		}
	}
	slices.Sort(domains)
	for _, set := range sets {
		set.buildIndexes(c.Groups, targets) // fills in the other fields
	}
	return domains, sets
}

// partsAroundSets lists, by the representative of each set in ties, the parts that can affect the groups of the set or
// the restarts of its parts. They are indexes of System.Parts.
func (c *Coupled) partsAroundSets(ties partTies) map[int][]int {
	around := map[int][]int{}
	for _, node := range c.Groups {
		// The parts inside a group are tied together, so the first one identifies the set.
		firstPart := c.System.Inside(node)[0]
		root := ties.sets.Find(c.Local(firstPart))
		around[root] = append(around[root], c.System.Around(node)...)
	}
	for i, part := range c.Parts {
		if c.System.Parts[part].StartNeeds != nil { // other nodes must be up for the part to restart
			root := ties.sets.Find(i)
			around[root] = append(around[root], c.System.partsDecidingStart(part)...)
		}
	}
	return around
}

// outerParts lists the parts of c that a set needs besides those inside it, each once. These are the parts in around,
// and the failure domains and causes of the parts in both lists, direct or not.
func (c *Coupled) outerParts(inside, around []int) []int {
	known := map[int]bool{}
	candidates := slices.Clone(around)
	for _, part := range inside {
		known[part] = true
		candidates = append(candidates, c.System.Parts[part].Place) // its failure domain
		candidates = append(candidates, c.System.Parts[part].Causes...)
	}
	var outer []int
	for len(candidates) > 0 {
		part := candidates[0]
		candidates = candidates[1:]
		if part == None || known[part] || c.Local(part) == None {
			continue
		}
		known[part] = true
		outer = append(outer, part)
		candidates = append(candidates, c.System.Parts[part].Place)
		candidates = append(candidates, c.System.Parts[part].Causes...)
	}
	return outer
}

// directTies partitions the local indexes (positions in c.Parts) into sets that interact other than through domains.
// The shocks in ignoredShocks join no parts.
//
// A part is marked as tied if it belongs to a group, crew, shock, maintenance or risk of data loss. A part that is only
// a domain around other parts is not.
func (c *Coupled) directTies(ignoredShocks []int) partTies {
	ties := newPartTies(len(c.Parts))
	for _, node := range c.Groups {
		members := c.System.withReducedTimer(c.System.Inside(node), node)
		ties.tie(c.localIndexes(members))
	}
	for _, k := range c.Crews {
		ties.tie(c.localIndexes(c.System.Queue(k)))
	}
	for _, k := range c.Shocks {
		struck := c.localIndexes(c.System.Shocks[k].Parts)
		if !slices.Contains(ignoredShocks, k) {
			ties.tie(struck)
			continue
		}
		for _, i := range struck {
			ties.isTied[i] = true // without joining it to the others
		}
	}
	// All maintenance forms one set: the parts that it works on (Takes), and those that represent the work (Slots).
	var maintained []int
	for _, k := range c.Maintenances {
		maintained = slices.Concat(maintained, c.System.Maintenances[k].Slots, c.System.Maintenances[k].Takes)
	}
	ties.tie(c.localIndexes(maintained))
	for _, parts := range c.System.partsByRandomRound() { // the parts of each maintenance at random times
		ties.tie(c.localIndexes(parts))
	}
	for _, part := range c.Parts {
		// Risks are the parts whose data a failure of the part may destroy.
		if risks := c.System.Parts[part].Risks; len(risks) > 0 {
			ties.tie(c.localIndexes(append(slices.Clone(risks), part)))
		}
	}
	c.tieStartups(ties)
	return ties
}

// localIndexes converts indexes of System.Parts to positions in c.Parts. It drops the parts that are not in c.
func (c *Coupled) localIndexes(parts []int) []int {
	var indexes []int
	for _, part := range parts {
		if i := c.Local(part); i != None {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

// tieStartups ties each part that has start dependencies to the parts that decide when it is up
// (System.partsDecidingStart). It does the same for the timer of each cold start, which is a start without these
// dependencies. It ties them only to parts that are already tied, so a plain failure domain can still be shared. ties
// holds local indexes.
func (c *Coupled) tieStartups(ties partTies) {
	starting := slices.Concat(c.startups.mayWait, c.startups.timers)
	for _, i := range starting {
		ties.isTied[i] = true
	}
	isUntied := func(i int) bool { return !ties.isTied[i] }
	for _, i := range starting {
		deciding := c.localIndexes(c.System.partsDecidingStart(c.Parts[i]))
		ties.tie(slices.DeleteFunc(deciding, isUntied))
	}
}

// isRepairableMarkov reports whether the part always recovers, and all its clocks are memoryless with a mean above 0.
func (a *Automaton) isRepairableMarkov() bool {
	for _, state := range a.States {
		for _, clock := range state.Clocks {
			if !dist.Memoryless(clock.Law) || clock.Law.Mean() == 0 {
				return false
			}
		}
	}
	return a.Repairable()
}
