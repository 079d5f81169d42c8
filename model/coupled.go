package model

import (
	"maps"
	"slices"

	"nines/model/dist"
)

// Coupled is a set of parts that interact in time, with what couples them:
// crews that repair one thing after another, standby groups, quorums with a
// leader, the domains that those stand in, and shocks that strike several of
// them. It holds the one next-state rule that the chain builder and the
// simulator share.
type Coupled struct {
	System       *System
	Parts        []int // indexes of System.Parts, ascending; a local index is a place in this list
	Groups       []int // nodes: Standby, and Quorum with Elect
	Crews        []int // indexes of System.Crews
	Shocks       []int // indexes of System.Shocks
	Maintenances []int // indexes of System.Maintenances

	Ties  []Tie // by local index
	Risky bool  // failures may lose copies by chance

	planned    planned
	start      Joint
	behaviour  []Part        // of the system: their conditions decide what happens
	local      map[int]int   // part -> local index
	slots      []slot        // of the groups, side by side
	slotsOf    [][]int       // those of each group
	members    [][]member    // of each group
	everyone   [][]int       // the numbers of the members of each group
	needs      [][]*stack    // of each standby: what its switches need
	suspicions [][]suspicion // of the members of each standby
	sharing    []bool        // standbys with members that wait in others too
	starting   []bool        // standbys with members that start or not when they are to take over
	counted    []bool        // standbys whose takeovers are
	competing  bool          // for some member, several slots do
	linked     bool          // what becomes of one group can matter to another at the same moment
	final      bool          // nothing ever comes back: a slot that finds nobody never will
	strikes    []strike      // of the shocks
	risks      [][]int       // of each part, the parts whose copies its failures may lose by chance
	struck     [][]bool      // of each part, the clocks as new that ring with a strike and not by themselves
}

// A Tie is what couples a part. An index is None where nothing does.
type Tie struct {
	Place int // local index of its domain
	Crew  int // index of System.Crews
	Rank  int // its place in the list of the crew
	Roles []Membership
}

// A Membership of a part is that of a group with a state of its own. In several of them it is a
// spare that these share.
type Membership struct {
	Group  int // index of Coupled.Groups
	Member int // its number there
}

// Local is the local index of a part, or None.
func (c *Coupled) Local(part int) int {
	if i, ok := c.local[part]; ok {
		return i
	}
	return None
}

// Couplings finds the parts that interact in time: sets that share a crew, a
// standby, an electing quorum or a shock, with all domains around the members
// of the groups, joined where they overlap. What is in no set is independent of
// everything else in its own behaviour. Of the groups and of what shocks strike
// only that counts which makes a difference to the targets; two groups that share
// nothing but a domain do not interact for targets that depend on one each. Whatever the calendar decides
// about is one set.
func Couplings(s *System, targets []Target) []*Coupled { return couplings(s, targets, true) }

// CouplingsGivenTime are the sets that are independent of each other at any given time: parts that have
// nothing but the dates of inspections in common are apart.
func CouplingsGivenTime(s *System, targets []Target) []*Coupled { return couplings(s, targets, false) }

func couplings(s *System, targets []Target, byDates bool) []*Coupled {
	r := newRelevance(s, targets)
	groups := r.groups()
	u := NewDisjointSets(len(s.Parts))
	coupled := make([]bool, len(s.Parts))
	tie := func(parts []int) {
		for _, p := range parts {
			coupled[p] = true
			u.Join(parts[0], p)
		}
	}
	for k := range s.Crews {
		tie(s.Queue(k))
	}
	for i := range s.Shocks {
		// A part by itself fails by a shock as by a failure of its own, unless the shock
		// has a memory.
		if parts := r.relevant(s.Shocks[i].Parts); len(parts) != 1 || !s.Shocks[i].memoryless() {
			tie(parts)
		}
	}
	for _, node := range groups {
		tie(s.Around(node))
	}
	var planned []int // all of it: one round follows the other
	for i := range s.Maintenances {
		switch m := &s.Maintenances[i]; {
		case !r.parts[m.Slots[0]]:
		case m.Inspects && !byDates:
			tie(s.Maintained(i))
		default:
			planned = append(planned, s.Maintained(i)...)
		}
	}
	tie(planned)
	for _, parts := range s.rounds() {
		if parts = r.relevant(parts); len(parts) > 1 {
			tie(s.with(parts))
		}
	}
	for i := range s.Parts {
		if risks := r.relevant(s.Parts[i].Risks); len(risks) > 0 {
			tie(append(risks, i))
		}
	}
	byRoot := map[int]*Coupled{}
	var sets []*Coupled
	for p := range s.Parts {
		if !coupled[p] {
			continue
		}
		root := u.Find(p)
		if byRoot[root] == nil {
			byRoot[root] = &Coupled{System: s}
			sets = append(sets, byRoot[root])
		}
		byRoot[root].Parts = append(byRoot[root].Parts, p)
	}
	for _, c := range sets {
		c.index(groups, targets)
	}
	return sets
}

// Together couples everything that makes a difference to targets. Its chain is
// the joint chain of the system.
func Together(s *System, targets []Target) *Coupled {
	c := &Coupled{System: s, Parts: s.Relevant(targets)}
	c.index(newRelevance(s, targets).groups(), targets)
	return c
}

// Alone is a part that interacts with no other in time, apart from its domain.
func Alone(s *System, part int) *Coupled {
	c := &Coupled{System: s, Parts: []int{part}}
	c.index(nil, nil)
	return c
}

// In is c in a system that differs only by the laws of its parts.
func (c *Coupled) In(s *System) *Coupled {
	like := *c
	like.System, like.behaviour = s, s.Parts
	return &like
}

// Queue lists the parts of crew k that may have to wait for a repairer: those
// with a repair, unless there are no more of them than repairers.
func (s *System) Queue(k int) []int {
	var parts []int
	for _, p := range s.Crews[k].Parts {
		if slices.ContainsFunc(s.Parts[p].Modes, func(m Mode) bool { return m.NeedsRepairer() }) {
			parts = append(parts, p)
		}
	}
	if len(parts) <= s.Crews[k].Size {
		return nil
	}
	return parts
}

// Timed says whether a node has a state of its own.
func (s *System) Timed(node int) bool {
	n := &s.Nodes[node]
	return n.Kind == Standby && n.Waiting != nil || n.Kind == Quorum && n.Elect != nil
}

// Around lists what the members of a group and its switches depend on, the parts of the network
// that it is over, and every domain around them and cause of them.
func (s *System) Around(node int) []int {
	inside := s.Inside(node)
	if over := s.Nodes[node].Over; over != nil {
		inside = append(inside, s.partsBelow(s.Networks[over.Network].Leaves())...)
	}
	return s.with(inside)
}

// Inside lists the parts that the members of a group and its switches depend on.
func (s *System) Inside(node int) []int {
	n := &s.Nodes[node]
	if n.Waiting != nil && n.Waiting.Needs != nil {
		return s.partsBelow(slices.Concat(n.Children, n.Waiting.Needs))
	}
	return s.partsBelow(n.Children)
}

// partsBelow lists the parts that nodes depend on, without the domains around them.
func (s *System) partsBelow(nodes []int) []int {
	var parts []int
	seen := map[int]bool{}
	var visit func(nodes []int)
	visit = func(nodes []int) {
		for _, node := range nodes {
			if s.Nodes[node].Kind == Leaf {
				parts = append(parts, s.Nodes[node].Part)
			} else if !seen[node] {
				seen[node] = true
				visit(s.Dependencies(node))
			}
		}
	}
	visit(nodes)
	return parts
}

// index fills what follows from Parts, of the groups among those given.
func (c *Coupled) index(groups []int, targets []Target) {
	if c.behaviour = c.System.Behaviour; c.behaviour == nil {
		c.behaviour = c.System.Parts
	}
	c.local = make(map[int]int, len(c.Parts))
	for i, p := range c.Parts {
		c.local[p] = i
	}
	c.Ties = make([]Tie, len(c.Parts))
	for i, p := range c.Parts {
		c.Ties[i] = Tie{Place: c.Local(c.System.Parts[p].Place), Crew: None, Rank: None}
	}
	for k := range c.System.Crews {
		in := false
		for rank, p := range c.System.Queue(k) {
			if i, ok := c.local[p]; ok {
				c.Ties[i].Crew, c.Ties[i].Rank, in = k, rank, true
			}
		}
		if in {
			c.Crews = append(c.Crews, k)
		}
	}
	c.indexGroups(groups, targets)
	c.indexShocks()
	c.risks = make([][]int, len(c.Parts))
	for i, p := range c.Parts {
		for _, copy := range c.System.Parts[p].Risks {
			if k := c.Local(copy); k != None {
				c.risks[i], c.Risky = append(c.risks[i], k), true
			}
		}
	}
	c.indexMaintenances()
	c.final = c.isFinal()
	c.start = c.newStart()
}

// isFinal says whether all parts, and members of the groups, that have ceased to answer have done so for good.
func (c *Coupled) isFinal() bool {
	for i := range c.Parts {
		if slices.ContainsFunc(c.automaton(i).States, func(s State) bool {
			return slices.ContainsFunc(s.Clocks, func(k Clock) bool { return k.To == 0 })
		}) {
			return false
		}
	}
	for g, node := range c.Groups {
		n := &c.System.Nodes[node]
		mistaken := slices.ContainsFunc(c.suspicions[g], func(x suspicion) bool { return x.every != nil })
		if n.Kind != Standby || c.starting[g] || mistaken || len(c.needs[g]) > 0 || c.System.Stacked(node) {
			return false
		}
	}
	return len(c.Maintenances) == 0
}

func (c *Coupled) indexGroups(groups []int, targets []Target) {
	for _, node := range groups {
		if inside := c.System.Inside(node); len(inside) > 0 && c.Local(inside[0]) != None {
			c.Groups = append(c.Groups, node)
		}
	}
	for g, node := range c.Groups {
		n := &c.System.Nodes[node]
		var members []member
		var everyone []int
		starting := false
		for m, child := range n.Children {
			everyone = append(everyone, m)
			if c.System.Nodes[child].Kind != Leaf {
				members, c.linked = append(members, member{None, c.newStack(child)}), true
				continue
			}
			i := c.local[c.System.Nodes[child].Part]
			members = append(members, member{part: i})
			c.Ties[i].Roles = append(c.Ties[i].Roles, Membership{g, m})
			starts, _ := c.startOf(i)
			starting = starting || starts != nil
		}
		var suspicions []suspicion
		var needs []*stack
		slots := []int{len(c.slots)}
		c.slots = append(c.slots, slot{group: g})
		if n.Kind == Standby {
			suspicions = c.newSuspicions(n)
			for _, node := range n.Waiting.Needs {
				needs, c.linked = append(needs, c.newStack(node)), true
			}
			for k := 1; k < n.K; k++ {
				slots = append(slots, len(c.slots))
				c.slots, c.competing, c.linked = append(c.slots, slot{g, k}), true, true
			}
			c.linked = c.linked || n.Waiting.Returns || starting
		}
		c.slotsOf, c.suspicions, c.needs = append(c.slotsOf, slots), append(c.suspicions, suspicions), append(c.needs, needs)
		c.members, c.everyone, c.starting = append(c.members, members), append(c.everyone, everyone), append(c.starting, starting)
	}
	c.sharing, c.counted = make([]bool, len(c.Groups)), make([]bool, len(c.Groups))
	for _, tie := range c.Ties {
		for _, r := range tie.Roles {
			if len(tie.Roles) > 1 {
				c.sharing[r.Group], c.competing, c.linked = true, true, true
			}
		}
	}
	for _, t := range targets {
		if g := slices.Index(c.Groups, c.System.StandbyOf(t)); g >= 0 {
			c.counted[g] = true
		}
	}
}

// DisjointSets divide the numbers from 0 on: a forest, in which each number has another one of its set or itself.
type DisjointSets []int

// NewDisjointSets begins with a set for each of n numbers.
func NewDisjointSets(n int) DisjointSets {
	u := make(DisjointSets, n)
	for i := range u {
		u[i] = i
	}
	return u
}

// Find is the same for all numbers of a set, and one of them.
func (u DisjointSets) Find(i int) int {
	for u[i] != i {
		u[i] = u[u[i]]
		i = u[i]
	}
	return i
}

// Join makes one set of those of two numbers.
func (u DisjointSets) Join(i, j int) { u[u.Find(i)] = u.Find(j) }

// Divide takes out the domains that go their own way, whatever the others do, and stand
// around several of the rest. What is left falls into sets that are independent of each other
// given the history of these domains; each has the domains around it too. There are none where
// something else is between them, or where the domains have a memory of their own, or fail once and for all.
func (c *Coupled) Divide() (domains []int, sets []*Coupled) {
	if len(c.Maintenances) > 0 {
		return nil, nil // which meet at fixed times
	}
	return c.DivideAtDomains(nil)
}

// DivideAtDomains is Divide where parts may be maintained: whatever the calendar decides about is in one set.
// The sets know the takeovers of the targets.
func (c *Coupled) DivideAtDomains(targets []Target) (domains []int, sets []*Coupled) {
	u := NewDisjointSets(len(c.Parts))
	tied := make([]bool, len(c.Parts)) // to others in time, and not only by a domain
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
		tie(c.System.Inside(node))
	}
	for _, k := range c.Crews {
		tie(c.System.Queue(k))
	}
	for _, k := range c.Shocks {
		tie(c.System.Shocks[k].Parts)
	}
	var maintained []int
	for _, k := range c.Maintenances {
		maintained = slices.Concat(maintained, c.System.Maintenances[k].Slots, c.System.Maintenances[k].Takes)
	}
	tie(maintained)
	for _, parts := range c.System.rounds() {
		tie(parts)
	}
	for _, p := range c.Parts {
		if risks := c.System.Parts[p].Risks; len(risks) > 0 {
			tie(append(slices.Clone(risks), p))
		}
	}
	inside := map[int][]int{} // parts that are tied together, by root
	for i := range c.Parts {
		if tied[i] {
			inside[u.Find(i)] = append(inside[u.Find(i)], c.Parts[i])
		}
	}
	if len(inside) < 2 {
		return nil, nil
	}
	around := map[int][]int{} // of the groups of each set, by root
	for _, node := range c.Groups {
		root := u.Find(c.Local(c.System.Inside(node)[0]))
		around[root] = append(around[root], c.System.Around(node)...)
	}
	users := map[int]int{} // sets that a part is around
	for _, root := range slices.Sorted(maps.Keys(inside)) {
		set := &Coupled{System: c.System, Parts: inside[root]}
		known := map[int]bool{None: true}
		for _, p := range set.Parts {
			known[p] = true
		}
		add := func(parts ...int) {
			for _, p := range parts {
				if !known[p] && c.Local(p) != None {
					known[p], set.Parts = true, append(set.Parts, p)
					users[p]++
				}
			}
		}
		add(around[root]...)
		for k := 0; k < len(set.Parts); k++ {
			p := &c.System.Parts[set.Parts[k]]
			add(p.Place)
			add(p.Causes...)
		}
		slices.Sort(set.Parts)
		sets = append(sets, set)
	}
	for p, n := range users {
		i := c.Local(p)
		remembers := !c.automaton(i).Repairable() || slices.ContainsFunc(c.automaton(i).States, func(s State) bool {
			return slices.ContainsFunc(s.Clocks, func(k Clock) bool { return !dist.Memoryless(k.Law) || k.Law.Mean() == 0 })
		})
		if tied[i] || n > 1 && remembers {
			return nil, nil
		}
		if n > 1 {
			domains = append(domains, p)
		}
	}
	slices.Sort(domains)
	for _, set := range sets {
		set.index(c.Groups, targets)
	}
	return domains, sets
}
