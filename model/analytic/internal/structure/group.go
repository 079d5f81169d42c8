package structure

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"nines/model/analytic/internal/cells"
	"nines/model/analytic/internal/lists"

	"nines/model"
	"nines/model/analytic/coupled"
	"nines/model/analytic/internal/method"
	"nines/model/analytic/internal/process"
	"nines/model/analytic/internal/value"
	"nines/model/analytic/renewal"
	"nines/model/bdd"
	"nines/model/internal/effort"
	"nines/model/markov"
)

// A Group is a dependence group: parts that interact in time, such as the members of a standby or the customers of a crew. It is one Markov
// chain, and one block whose values are the different things that the rest of the structure can see of it.
//
// Parts that can change places are lumped. A state of the chain stands for all its permutations, which look the same from outside.
type Group struct {
	*model.Coupled
	Block *Block
	Chain *coupled.Chain

	SeenGroups []int         // indexes of Coupled.Groups whose outcome is seen
	SeenParts  []int         // local indexes of the parts that are seen by themselves
	Visible    []model.Joint // by value of the block: a representative state
	Values     []int         // by state of the chain: the value of the block
	Truncated  int           // the value for more failures than are followed, which looks like the start; model.None if all are followed

	Steady      []float64          // by state: its probability in the long run
	PeriodStart []float64          // the same at the start of a period of the calendar
	Shifted     []markov.Passed    // the jumps at the dates of the calendar
	Inspected   *renewal.Inspected // exact solution for an inspected part (see inspected.go); nil if the chain is used

	// The following are set only for a cell, a group that shares failure domains or shocks with other groups.
	IsCell       bool
	Around       []int   // indexes of Structure.Domains
	SharedShocks []int   // those of Shocks that strike other cells too
	SeenDomains  []int   // local indexes of the shared domains that also hold something outside of the cells
	DomainStates [][]int // by state of the chain: the states of the domains around it
	Kind         int     // the same for cells with the same chain; set by longrun

	observable      []Observable   // by index of SeenParts
	valueOfObserved map[string]int // the value of the block, by observedState
	phaseTypeChain  *coupled.Chain // for an inspected part: its chain with phase-type distributions
}

// Couplings lists the sets of parts that interact in time. Parts that share only the dates of inspections are kept apart, unless the
// dates are so many and the parts so few that one chain for all is faster.
func Couplings(sys *model.System, targets []model.Target) []*model.Coupled {
	const manyDates, fewParts = 50, 4
	apart := model.CouplingsGivenTime(sys, targets)
	var calendars []*model.Coupled
	for _, c := range apart {
		if slices.ContainsFunc(c.Parts, func(part int) bool { return isInspectedNonMarkov(&sys.Parts[part]) }) { // for which no chain is exact
			return apart
		}
		if len(c.Maintenances) > 0 {
			calendars = append(calendars, c)
		}
	}
	if len(calendars) > 1 && lists.Sum(calendars, func(c *model.Coupled) int { return len(c.Parts) - len(c.Maintenances) }) <= fewParts {
		planned := lists.FlatMap(calendars, func(c *model.Coupled) []model.Maintenance { return lists.Pick(sys.Maintenances, c.Maintenances) })
		if calendar, _ := model.NewCalendar(planned); len(calendar.Dues) > manyDates {
			return model.Couplings(sys, targets)
		}
	}
	return apart
}

// SplitAtDomains splits each of couplings into cells, see cells.Division.Split. It returns all shared domains and all cells.
func SplitAtDomains(d *cells.Division, couplings []*model.Coupled) (domains []int, all []*model.Coupled) {
	for _, c := range couplings {
		shared, some := d.Split(c)
		domains, all = append(domains, shared...), append(all, some...)
	}
	return domains, all
}

// HasPlannedWork reports whether any maintenance of c takes parts out of service, rather than only inspecting them.
func HasPlannedWork(c *model.Coupled) bool {
	return slices.ContainsFunc(c.Maintenances, func(k int) bool { return !c.System.Maintenances[k].Inspects })
}

// findGroups finds the dependence groups and what the structure sees of each.
func (s *Structure) findGroups() {
	couplings := Couplings(s.Sys, s.Roots)
	if len(couplings) == 0 {
		return
	}
	s.partReferences = coupled.References(s.Sys, lists.Map(s.Roots, func(t model.Target) int { return t.Node }), true)
	whole, shocks := couplings, []int(nil)
	if s.Division != nil {
		s.Domains, couplings = SplitAtDomains(s.Division, couplings)
		s.HasCells, shocks = len(couplings) > len(whole), s.Division.SharedShocks
	}
	for _, c := range couplings {
		g := &Group{Coupled: c, IsCell: s.HasCells && !slices.Contains(whole, c)}
		g.SharedShocks = lists.Filter(shocks, func(k int) bool { return g.IsCell && slices.Contains(c.Shocks, k) })
		for _, p := range c.Parts {
			if k := slices.Index(s.Domains, p); k >= 0 {
				g.Around = append(g.Around, k)
			} else {
				s.groupOf[p] = g
			}
		}
		g.SeenGroups = lists.Where(len(c.Groups), func(k int) bool { return s.Reached[c.Groups[k]] })
	}
	for p := range s.partReferences {
		s.markObserved(p)
	}
	for _, p := range s.Domains { // keeps shared domains from being lumped
		s.partReferences[p] = append(s.partReferences[p], fmt.Sprint("shared domain ", p))
	}
}

// markObserved records that the condition of part matters outside its dependence group. It does the same for the part's outerDomain, and
// for its causes unless the chain of its group accounts for them.
func (s *Structure) markObserved(part int) {
	g := s.groupOf[part]
	for _, cause := range s.Sys.Parts[part].Causes {
		if g == nil || s.groupOf[cause] != g || s.hasMixedSurroundings(part) {
			s.markObserved(cause)
		}
	}
	if g != nil {
		i, seen := slices.BinarySearch(g.SeenParts, g.Local(part))
		if seen {
			return
		}
		g.SeenParts = slices.Insert(g.SeenParts, i, g.Local(part))
	} else if slices.Contains(s.Domains, part) {
		s.observedDomains[part] = true
	}
	if domain := s.outerDomain(part); domain != model.None {
		s.markObserved(domain)
	}
}

// outerDomain returns the innermost domain around a part that does not belong to the part's dependence group. For a part with
// mixed surroundings it returns the part's Place, whatever its group.
func (s *Structure) outerDomain(part int) int {
	g, domain := s.groupOf[part], s.Sys.Parts[part].Place
	if s.hasMixedSurroundings(part) {
		return domain
	}
	for g != nil && domain != model.None && s.groupOf[domain] == g {
		domain = s.Sys.Parts[domain].Place
	}
	return domain
}

// hasMixedSurroundings reports whether a part of a dependence group, or a domain around it in the same group, is in
// several domains or has a cause outside the group. The group's chain and one outer domain may then not be enough to
// tell the part's condition, so the conditions of its Place and of all its causes are observed.
func (s *Structure) hasMixedSurroundings(part int) bool {
	g := s.groupOf[part]
	for at := part; g != nil && at != model.None && s.groupOf[at] == g; at = s.Sys.Parts[at].Place {
		for _, cause := range s.Sys.Parts[at].Causes {
			if s.Sys.Parts[cause].Kind == model.Domain || s.groupOf[cause] != g {
				return true
			}
		}
	}
	return false
}

// GroupOf returns the dependence group of a standby or electing quorum, and the index of the node in its Groups.
func (s *Structure) GroupOf(node int) (*Group, int) {
	g := s.groupOf[s.Sys.Inside(node)[0]]
	return g, slices.Index(g.Groups, node)
}

// addGroupVariables solves the Markov chain of g and creates g.Block. States with the same observedState share one value of the block.
func (s *Structure) addGroupVariables(g *Group) {
	if g.Block != nil || s.err != nil {
		return
	}
	if s.err = s.solveGroup(g); s.err != nil {
		return
	}
	g.Chain.Within(s.Ctx)
	cmp.Or(g.phaseTypeChain, g.Chain).Within(s.Ctx)
	g.observable = lists.Map(g.SeenParts, func(i int) Observable { return s.observableConditions[g.Parts[i]] })
	domains := lists.Map(g.Around, func(k int) int { return g.Local(s.Domains[k]) })
	g.SeenDomains = slices.DeleteFunc(slices.Clone(domains), func(i int) bool { return !s.observedDomains[g.Parts[i]] })
	g.valueOfObserved, g.Values, g.Truncated = map[string]int{}, make([]int, g.Chain.Len()), model.None
	truncated := g.Chain.Truncated()
	for i := range g.Values {
		state := g.Chain.State(i)
		look := g.observedState(state)
		if i == truncated {
			look, g.Truncated = "truncated", len(g.Visible)
		}
		v, known := g.valueOfObserved[look]
		if !known {
			v = len(g.Visible)
			g.valueOfObserved[look], g.Visible = v, append(g.Visible, state)
		}
		if g.Values[i] = v; g.IsCell {
			g.DomainStates = append(g.DomainStates, lists.Map(domains, func(local int) int { return int(state[local]) }))
		}
	}
	g.Block = &Block{Part: model.None, Deploys: model.None, Group: g, Process: g.Processes(nil)(g.Steady)}
	g.Block.Moves = append(g.Block.Moves, g.Jumps(g.Shifted)...)
	s.addBlock(g.Block)
}

// solveGroup builds the Markov chain of g and computes its steady-state distribution. A group recorded in s.Refused as too large is not tried again.
func (s *Structure) solveGroup(g *Group) (err error) {
	const share = 1. / 3 // of the work that is left, so that a hard group leaves enough for the easy ones
	opts := markov.Options{MaxStates: s.maxStatesOf(g), Context: effort.Part(s.Ctx, share)}
	key := fmt.Appendf(nil, "%d %t %p", opts.MaxStates, s.SmallChains, s.Division)
	for _, p := range g.Parts {
		key = fmt.Append(key, s.Sys.Parts[p].Name, s.partReferences[p])
	}
	if err := s.Refused[string(key)]; err != nil {
		return err
	}
	steady := func(c *coupled.Chain) ([]float64, error) { return s.Cache.Steady(c.Chain, opts) }
	switch {
	case len(g.Maintenances) > 0:
		err = s.solvePeriodic(g, opts)
	case g.IsCell:
		g.Chain, g.Steady, err = coupled.Cell(g.Coupled, s.partReferences, opts, steady)
	default: // stacks are never truncated: nobody would know which one is active afterwards
		if g.Chain, err = coupled.Lump(g.Coupled, s.partReferences, opts, !s.SmallChains && !g.HasStacks() && !method.Off(s.Ctx)["truncated"]); err == nil {
			g.Steady, err = steady(g.Chain)
		}
	}
	if opts.Context.Err() != nil && s.Ctx.Err() == nil {
		err = markov.ErrWork
	}
	if err != nil {
		if err = fmt.Errorf("%s: %w", g.name(), err); s.Refused != nil && IsLargeChain(err) {
			s.Refused[string(key)] = err
		}
	}
	return err
}

func (s *Structure) maxStatesOf(g *Group) int {
	switch {
	case !s.SmallChains && g.HasStacks() && s.GroupStates == defaultMaxGroupStates: // a chain of stacks with more states has far more
		return FewStates
	case !s.SmallChains, len(g.Shocks) > 0 && !g.HasStacks() && !HasPlannedWork(g.Coupled):
		return s.GroupStates
	case HasPlannedWork(g.Coupled):
		return min(s.GroupStates, maxJointStatesPlanned)
	case g.HasStacks():
		return min(s.GroupStates, maxJointStatesStacks)
	}
	return s.GroupStates / (defaultMaxGroupStates / FewStates)
}

// solvePeriodic builds the chain of g, a group with a calendar of planned work or inspections, and computes its periodic steady state.
func (s *Structure) solvePeriodic(g *Group, opts markov.Options) (err error) {
	if err = s.solveInspected(g, opts); err != nil || g.Inspected != nil {
		return err
	}
	if g.Chain, err = coupled.Maintain(g.Coupled, opts); err != nil {
		return err
	}
	if s.SmallChains && g.Chain.OnlyBegins() && process.TooStiff(g.Chain.Chain, 3*g.Chain.Period) {
		return markov.ErrWork
	}
	found, err := s.Cache.Periodic(g.Chain, opts)
	if err == nil {
		g.PeriodStart, g.Steady, g.Shifted = found.Start, found.Prob, found.Shifts
	}
	return err
}

// observedState returns a key for what is visible of state outside g: the outcomes of SeenGroups and the conditions of SeenParts.
func (g *Group) observedState(state model.Joint) string {
	var b strings.Builder
	for _, k := range g.SeenGroups {
		if g.System.Selects(g.Groups[k]) {
			fmt.Fprint(&b, g.Active(state, k), g.Agreement(state, k))
		} else {
			b.WriteByte(byte(g.Outcome(state, k)))
			if capacity := g.ActiveCapacity(state, k); capacity > 0 {
				fmt.Fprintf(&b, "(%v)", capacity)
			}
		}
	}
	for k := range g.SeenParts {
		b.WriteByte(byte(g.Condition(state, k)))
	}
	return b.String()
}

// Condition returns the condition of the part g.SeenParts[k] in state, as its users observe it.
func (g *Group) Condition(state model.Joint, k int) model.Condition {
	return g.observable[k].Observe(g.Seen(state, g.SeenParts[k]))
}

// ValueIn returns the value of the block in a state, and false if no state of the chain looks like it.
func (g *Group) ValueIn(state model.Joint) (int, bool) {
	v, known := g.valueOfObserved[g.observedState(state)]
	return v, known
}

// whenState returns the Boolean function "g is in a state for which in returns true". The predicate in must give the same result for all
// states that share a value of the block.
func (s *Structure) whenState(g *Group, in func(model.Joint) bool) bdd.Ref {
	return s.When(g.Block, func(v int) bool { return in(g.Visible[v]) })
}

// ByValue converts p, a distribution over the states of the chain, into a distribution over the values of the block.
func (g *Group) ByValue(p []float64) []float64 {
	pi := make([]float64, len(g.Visible))
	for i, v := range g.Values {
		pi[v] += p[i]
	}
	return pi
}

// WithoutStates returns the long-run distribution over the values of the block if the states for which harmless holds looked like the start.
func (g *Group) WithoutStates(harmless func(model.Joint) bool) []float64 {
	pi := make([]float64, len(g.Visible))
	for i, v := range g.Values {
		if harmless(g.Chain.State(i)) {
			v = 0
		}
		pi[v] += g.Steady[i]
	}
	return pi
}

// Restricted returns a copy of the state probabilities p that is 0 for every state whose block value is not v.
func (g *Group) Restricted(p []float64, v int) []float64 {
	only := make([]float64, len(p))
	for i, value := range g.Values {
		if value == v {
			only[i] = p[i]
		}
	}
	return only
}

// Processes returns a function that turns a distribution over the states into a process over the values. Its moves are the transitions for
// which counts holds, or all if counts is nil. Those to and from the truncated state are left out: their effect is not known.
func (g *Group) Processes(counts func(from, to int) bool) func(p []float64) renewal.Process {
	var flows Flows[renewal.Move]
	for t := range g.Chain.All() {
		if v, w := g.Values[t.From], g.Values[t.To]; w != v && v != g.Truncated && w != g.Truncated && (counts == nil || counts(t.From, t.To)) {
			flows.Add(renewal.Move{From: v, To: w}, t.From, t.Rate)
		}
	}
	return func(p []float64) renewal.Process {
		return renewal.Process{Pi: g.ByValue(p), Moves: Rated(flows.Under(p))}
	}
}

// Jumps converts passed, the jumps between states at calendar dates, into moves between values of the block. Jumps within a value are dropped.
func (g *Group) Jumps(passed []markov.Passed) []renewal.Move {
	var rates value.Sums[renewal.Move]
	for _, jump := range passed {
		if v, w := g.Values[jump.From], g.Values[jump.To]; v != w {
			rates.Add(renewal.Move{From: v, To: w}, jump.Rate)
		}
	}
	return Rated(rates)
}

// OnlyPart returns the index of the only part of g that has failure modes, provided that g has no standby, quorum, crew or shock. Such a
// part depends only on the dates of its inspections. For any other group it returns model.None.
func (g *Group) OnlyPart() int {
	failing := lists.Filter(g.Parts, func(part int) bool { return g.System.Parts[part].Modes != nil })
	if len(failing) != 1 || len(g.Groups)+len(g.Crews)+len(g.Shocks) > 0 {
		return model.None
	}
	return failing[0]
}

// TakesOver reports whether the standby or quorum c.Groups[k] is in a takeover in state: it gives no answer although enough members
// could, or two members are active at once.
func TakesOver(c *model.Coupled, state model.Joint, k int) bool {
	return c.Doubled(state, k) || c.CouldAnswer(state, k) && c.Outcome(state, k) == model.NoAnswer
}

// AverageLumped replaces a quantity of each part by its mean over the parts that are lumped with that part. The function figure returns a
// pointer to the quantity of the part with the given index in g.Parts.
func (g *Group) AverageLumped(figure func(local int) *float64) {
	for _, units := range g.Chain.Symmetry {
		for k := range units[0] {
			mean := lists.Sum(units, func(u []int) float64 { return *figure(u[k]) / float64(len(units)) })
			for _, u := range units {
				*figure(u[k]) = mean
			}
		}
	}
}
