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
	u, tied := c.directTies(given)
	inside := map[int][]int{} // by root in u: the parts that are tied together
	for i := range c.Parts {
		if tied[i] {
			inside[u.Find(i)] = append(inside[u.Find(i)], c.Parts[i])
		}
	}
	if len(inside) < 2 {
		return nil, nil
	}
	around := map[int][]int{} // by root in u: the parts that can affect its groups
	for _, node := range c.Groups {
		// The parts inside a group are tied together, so the first one identifies the set.
		root := u.Find(c.Local(c.System.Inside(node)[0]))
		around[root] = append(around[root], c.System.Around(node)...)
	}

	for i, part := range c.Parts {
		// StartNeeds lists the nodes that must be up for the part to restart. Their parts (startSet) can be shared
		// like domains, unless directTies has tied them.
		if c.System.Parts[part].StartNeeds != nil {
			root := u.Find(i)
			around[root] = append(around[root], c.System.startSet(part)...)
		}
	}

	// Add the domains and causes to each set.
	users := map[int]int{} // by added part: the number of sets that it was added to
	for _, root := range slices.Sorted(maps.Keys(inside)) {
		set := &Coupled{System: c.System, Parts: c.withOuterParts(inside[root], around[root], users)}
		sets = append(sets, set)
	}

	// Find the shared domains. Give up if an added part belongs to another set, or a shared domain is not Markovian.
	for p, n := range users {
		i := c.Local(p)
		shared := n > 1
		if tied[i] || shared && !c.automaton(i).isRepairableMarkov() {
			return nil, nil
		}
		if shared {
			domains = append(domains, p)
		}
	}
	slices.Sort(domains)
	for _, set := range sets {
		set.index(c.Groups, targets) // fills in the other fields
	}
	return domains, sets
}

// withOuterParts returns, in ascending order, the parts in inside and around, with all their failure domains and
// causes. It adds only parts that belong to c. For each part p that it adds to inside, it increments users[p].
func (c *Coupled) withOuterParts(inside, around []int, users map[int]int) []int {
	all := inside
	known := map[int]bool{}
	for _, p := range all {
		known[p] = true
	}
	add := func(parts ...int) {
		for _, p := range parts {
			if p != None && !known[p] && c.Local(p) != None {
				known[p] = true
				all = append(all, p)
				users[p]++
			}
		}
	}
	add(around...)
	for k := 0; k < len(all); k++ { // all grows in this loop
		p := &c.System.Parts[all[k]]
		add(p.Place) // its failure domain
		add(p.Causes...)
	}
	slices.Sort(all)
	return all
}

// directTies partitions the local indexes (positions in c.Parts) into sets that interact other than through domains.
// The shocks in ignoredShocks join no parts.
//
// tied is true, by local index, for a part that belongs to a group, crew, shock, maintenance or risk of data loss. It
// is false for a part that is only a domain around other parts.
func (c *Coupled) directTies(ignoredShocks []int) (u DisjointSets, tied []bool) {
	u = NewDisjointSets(len(c.Parts))
	tied = make([]bool, len(c.Parts))
	// tie joins the parts that belong to c. Its argument holds indexes of System.Parts.
	tie := func(parts []int) {
		first := None
		for _, p := range parts {
			if i := c.Local(p); i != None {
				if first == None {
					first = i
				}
				tied[i] = true
				u.Join(first, i)
			}
		}
	}
	for _, node := range c.Groups {
		tie(c.System.withReducedTimer(c.System.Inside(node), node))
	}
	for _, k := range c.Crews {
		tie(c.System.Queue(k))
	}
	for _, k := range c.Shocks {
		shock := &c.System.Shocks[k]
		if slices.Contains(ignoredShocks, k) {
			// Mark each part as tied, without joining it to the others.
			for i := range shock.Parts {
				tie(shock.Parts[i : i+1])
			}
		} else {
			tie(shock.Parts)
		}
	}
	// All maintenance forms one set: the parts that it works on (Takes), and those that represent the work (Slots).
	var maintained []int
	for _, k := range c.Maintenances {
		maintained = slices.Concat(maintained, c.System.Maintenances[k].Slots, c.System.Maintenances[k].Takes)
	}
	tie(maintained)
	for _, parts := range c.System.randomRounds() { // the parts of each maintenance at random times
		tie(parts)
	}
	// Risks are the parts whose data a failure of p may destroy.
	for _, p := range c.Parts {
		if risks := c.System.Parts[p].Risks; len(risks) > 0 {
			tie(append(slices.Clone(risks), p))
		}
	}
	c.tieStartups(tied, tie)
	return u, tied
}

// tieStartups joins each part that has start dependencies with the parts that decide when it is up (System.startSet).
// It does the same for the part that times each cold start, which is a start without these dependencies. It joins only
// parts that already interact with others, so a plain failure domain can still be shared. The arguments are the slice
// tied and the function tie of directTies.
func (c *Coupled) tieStartups(tied []bool, tie func(parts []int)) {
	starting := slices.Concat(c.startups.mayWait, c.startups.timers)
	for _, i := range starting {
		tied[i] = true
	}
	isUntied := func(part int) bool { return c.Local(part) == None || !tied[c.Local(part)] }
	for _, i := range starting {
		tie(slices.DeleteFunc(c.System.startSet(c.Parts[i]), isUntied))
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
