package model

import (
	"maps"
	"slices"

	"nines/model/dist"
	"nines/model/internal/fields"
)

// Coupled is a set of parts that interact in time, together with what couples them: repair crews, standbys, quorums
// with a leader, the domains around their members, shocks and planned work. It implements the transition rule that the
// Markov chains and the simulator share.
type Coupled struct {
	System       *System
	Parts        []int // indexes of System.Parts, ascending; a local index is a place in this list
	Groups       []int // nodes: Standby, and Quorum with Elect
	Crews        []int // indexes of System.Crews
	Shocks       []int // indexes of System.Shocks
	Maintenances []int // indexes of System.Maintenances

	Ties  []Tie // by local index
	Risky bool  // failures may lose copies by chance

	plannedWork     maintenanceIndex
	start           Joint
	behaviour       []Part        // the parts as crews and takeovers see them: System.Behaviour or System.Parts
	local           map[int]int   // part -> local index
	slots           []slot        // of all groups
	slotsOf         [][]int       // by group: indexes of slots
	members         [][]member    // by group
	memberNumbers   [][]int       // by group: 0, 1, ... for all its members
	switchNeeds     [][]*stack    // by standby: what must be up for a switch
	suspicions      [][]suspicion // by standby and member
	sharesSpares    []bool        // by group: some of its members wait in other standbys too
	startsOnDemand  []bool        // by group: some of its members can fail to start
	countsTakeovers []bool        // by group: it is a target, so its takeovers are counted
	slotsCompete    bool          // several slots can want the same member
	groupsLinked    bool          // a change in one group can affect another at the same moment
	nothingRecovers bool          // nothing is ever repaired, so a slot that finds no member never will
	strikes         []strike      // of the shocks
	risks           [][]int       // by part: the parts whose copies of data its failures may destroy by chance
	triggered       [][]bool      // by part and failure mode: a shock or the calendar triggers it, not its own clock
}

// A Tie says how a part is coupled to others. Indexes that do not apply are None.
type Tie struct {
	Place int // local index of its domain
	Crew  int // index of System.Crews
	Rank  int // its place in the list of the crew
	Roles []Membership
}

// A Membership is the place of a part in a standby or electing quorum. A part with several is a shared spare.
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

// Couplings finds the sets of parts that interact in time. Parts interact if they share a crew, a standby, an electing
// quorum or a shock; the domains around the members of a group belong to its set, and overlapping sets are joined. All
// planned work and inspections form one set. A part in no set behaves independently of all others.
//
// Only groups and struck parts that matter to the targets count. So two groups that share nothing but a domain do not
// interact for targets that depend on one of them each.
func Couplings(s *System, targets []Target) []*Coupled { return couplings(s, targets, true) }

// CouplingsGivenTime is Couplings for sets that need only be independent at any given time: parts that share nothing
// but the dates of inspections stay apart.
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
		// To a single part a shock is like a failure mode of its own, unless the shock has a memory.
		if parts := r.relevant(s.Shocks[i].Parts); len(parts) != 1 || !s.Shocks[i].memoryless() {
			tie(parts)
		}
	}
	for _, node := range groups {
		tie(s.Around(node))
	}
	var planned []int // all planned work is one set, since rounds wait for each other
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
	for _, parts := range s.randomRounds() {
		if parts = r.relevant(parts); len(parts) > 1 {
			tie(s.withDomainsAndCauses(parts))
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

// Together returns one set of all parts that matter to the targets. Its chain is the joint chain of the system.
func Together(s *System, targets []Target) *Coupled {
	c := &Coupled{System: s, Parts: s.Relevant(targets)}
	c.index(newRelevance(s, targets).groups(), targets)
	return c
}

// Alone returns the set of a single part, without its domain.
func Alone(s *System, part int) *Coupled {
	c := &Coupled{System: s, Parts: []int{part}}
	c.index(nil, nil)
	return c
}

// In returns c for another system that differs only in the laws of its parts.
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
	// A crew with enough repairers has no effect, unless it has an option that this function does not know.
	if len(parts) <= s.Crews[k].Size && fields.Unknown(&s.Crews[k]) == "" {
		return nil
	}
	return parts
}

// Timed reports whether a node has a state of its own: it is a standby or an electing quorum.
func (s *System) Timed(node int) bool {
	n := &s.Nodes[node]
	return n.Kind == Standby && n.Waiting != nil || n.Kind == Quorum && n.Elect != nil
}

// Around lists the parts that a group's members and switches depend on, the parts of its network, and all their domains
// and causes.
func (s *System) Around(node int) []int {
	inside := s.Inside(node)
	if over := s.Nodes[node].Over; over != nil {
		inside = append(inside, s.partsBelow(s.Networks[over.Network].Leaves())...)
	}
	return s.withDomainsAndCauses(inside)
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

// index fills in the fields that follow from Parts. Of the given groups it takes those whose members are in the set.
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
	c.nothingRecovers = c.neverRecovers()
	c.start = c.newStart()
}

// neverRecovers reports whether every part and group member that stops answering does so for good.
func (c *Coupled) neverRecovers() bool {
	for i := range c.Parts {
		if c.automaton(i).Renews() {
			return false
		}
	}
	for g, node := range c.Groups {
		n := &c.System.Nodes[node]
		mistaken := slices.ContainsFunc(c.suspicions[g], func(x suspicion) bool { return x.every != nil })
		if n.Kind != Standby || c.startsOnDemand[g] || mistaken || len(c.switchNeeds[g]) > 0 || c.System.Stacked(node) {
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
				members, c.groupsLinked = append(members, member{None, c.newStack(child)}), true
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
				needs, c.groupsLinked = append(needs, c.newStack(node)), true
			}
			for k := 1; k < n.K; k++ {
				slots = append(slots, len(c.slots))
				c.slots, c.slotsCompete, c.groupsLinked = append(c.slots, slot{g, k}), true, true
			}
			c.groupsLinked = c.groupsLinked || n.Waiting.Returns || starting
		}
		c.slotsOf, c.suspicions, c.switchNeeds = append(c.slotsOf, slots), append(c.suspicions, suspicions), append(c.switchNeeds, needs)
		c.members, c.memberNumbers, c.startsOnDemand = append(c.members, members), append(c.memberNumbers, everyone), append(c.startsOnDemand, starting)
	}
	c.sharesSpares, c.countsTakeovers = make([]bool, len(c.Groups)), make([]bool, len(c.Groups))
	for _, tie := range c.Ties {
		for _, r := range tie.Roles {
			if len(tie.Roles) > 1 {
				c.sharesSpares[r.Group], c.slotsCompete, c.groupsLinked = true, true, true
			}
		}
	}
	for _, t := range targets {
		if g := slices.Index(c.Groups, c.System.StandbyOf(t)); g >= 0 {
			c.countsTakeovers[g] = true
		}
	}
}

// DisjointSets is a union-find structure over 0, 1, ...: it holds the parent of each number in a forest.
type DisjointSets []int

// NewDisjointSets begins with a set for each of n numbers.
func NewDisjointSets(n int) DisjointSets {
	u := make(DisjointSets, n)
	for i := range u {
		u[i] = i
	}
	return u
}

// Find returns the representative of the set of i.
func (u DisjointSets) Find(i int) int {
	for u[i] != i {
		u[i] = u[u[i]]
		i = u[i]
	}
	return i
}

// Join merges the sets of i and j.
func (u DisjointSets) Join(i, j int) { u[u.Find(i)] = u.Find(j) }

// Divide splits c at the shared domains: those that nothing else affects and that surround several sets of interacting
// parts. The sets are independent given the history of these domains, and each includes the domains around it. It
// returns nothing if the sets are coupled in another way, or a shared domain is not exponential or never repaired.
func (c *Coupled) Divide() (domains []int, sets []*Coupled) {
	if len(c.Maintenances) > 0 {
		return nil, nil // the calendar couples them
	}
	return c.DivideAtDomains(nil)
}

// DivideAtDomains is Divide that allows planned work and inspections, and puts all parts that they concern into one
// set. The sets count the takeovers of the targets. The shocks with the indexes in given tie no parts together, so the
// sets are independent only given the times at which these strike.
func (c *Coupled) DivideAtDomains(targets []Target, given ...int) (domains []int, sets []*Coupled) {
	u := NewDisjointSets(len(c.Parts))
	tied := make([]bool, len(c.Parts)) // the part interacts with others, and is more than a domain around them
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
		if shock := &c.System.Shocks[k]; slices.Contains(given, k) {
			for i := range shock.Parts {
				tie(shock.Parts[i : i+1])
			}
		} else {
			tie(shock.Parts)
		}
	}
	var maintained []int
	for _, k := range c.Maintenances {
		maintained = slices.Concat(maintained, c.System.Maintenances[k].Slots, c.System.Maintenances[k].Takes)
	}
	tie(maintained)
	for _, parts := range c.System.randomRounds() {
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
	users := map[int]int{} // by domain: the number of sets inside it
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
