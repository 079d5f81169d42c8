package explain

import (
	"errors"
	"math"
	"slices"

	"nines/model/analytic/internal/lists"

	"nines/model"
	"nines/model/analytic/coupled"
	"nines/model/analytic/internal/longrun"
	"nines/model/analytic/internal/structure"
	"nines/model/markov"
)

// A staticModel is a system rewritten without the dynamic dependencies between its parts, so that its cut sets are sets of parts.
//
// A standby or an electing quorum becomes a k-out-of-n gate in series with an added part that stands for its takeovers. A shock becomes an added
// part that is down while the shock holds all of its parts down. If it holds only some down, they count as coincident failures. The joint
// probabilities of the parts, added or not, come from the Markov chains of the dependence groups.
//
// If there are no chains, the structure is the original one, and its blocks are independent.
type staticModel struct {
	*structure.Structure
	domains    []int              // the domains that cells share
	addedParts map[int]*addedPart // by part index
	chains     []*unlumpedChain
}

// An addedPart stands for the takeovers of a node or for a shock.
type addedPart struct {
	cause string
	chain *unlumpedChain // nil: the targets do not depend on it, or it is a shock to several cells
	node  int
	shock *model.Shock
}

// An unlumpedChain is the Markov chain of a dependence group without lumping, so that identical parts are told apart.
type unlumpedChain struct {
	*coupled.Chain
	group  *structure.Group
	states []model.Joint
	steady []float64
}

// newStaticModel returns the static model of l. That is its own structure if no parts interact, or if a group has too many states without lumping.
func newStaticModel(l *longrun.Solution) (m *staticModel, err error) {
	s := l.Structure
	m = &staticModel{Structure: s, domains: s.Domains, addedParts: map[int]*addedPart{}}
	for _, b := range s.Blocks {
		if b.Group == nil {
			continue
		}
		chain, err := unlump(s, b.Group)
		if err != nil {
			return &staticModel{Structure: s}, s.Ctx.Err()
		}
		m.chains = append(m.chains, chain)
	}
	if m.chains == nil {
		return m, nil
	}
	if m.Structure, err = structure.Build(s.Ctx, m.rewrite(l), s.Roots, structure.Plan{Limits: s.Limits}); err != nil {
		return nil, err
	}
	for node := range s.Sys.Nodes {
		if s.Sys.Nodes[node].CapacityVaries() { // rewrite has moved its load to its first child
			m.Shedding[node] = m.Shedding[m.Sys.Nodes[node].Children[0]]
		}
	}
	for _, b := range m.Blocks {
		m.weighByChain(b.Member())
	}
	return m, nil
}

func unlump(s *structure.Structure, g *structure.Group) (u *unlumpedChain, err error) {
	u = &unlumpedChain{Chain: g.Chain, group: g, steady: g.Steady}
	if !g.Block.IsDated() { // else nothing is lumped
		opts := markov.Options{MaxStates: 50_000, Context: s.Ctx}
		if most := g.Chain.MaxFailed; most > 0 {
			u.Chain, err = coupled.WithFailures(g.Coupled, nil, most, opts)
		} else {
			u.Chain, err = coupled.New(g.Coupled, nil, opts)
		}
		if errors.Is(err, markov.ErrSize) && g.Truncated != model.None {
			u.Chain, err = coupled.Truncate(g.Coupled, nil, opts)
		}
		if err != nil {
			return nil, err
		}
		if u.steady = g.Chain.Distribute(g.Steady, u.Chain); u.steady == nil {
			u.steady, err = s.Cache.Steady(u.Chain.Chain, opts)
		}
	}
	u.states = lists.Tabulate(u.Len(), u.State)
	return u, err
}

// rewrite returns the static version of the system of l, and records the parts that it adds in m.addedParts.
func (m *staticModel) rewrite(l *longrun.Solution) *model.System {
	given, sys := l.Sys, structure.Clone(l.Sys)
	sys.Crews, sys.Shocks, sys.Maintenances = nil, nil, nil
	for i := range sys.Parts { // planned work counts as a failure
		sys.Parts[i].Modes = lists.Map(sys.Parts[i].Modes, func(m model.Mode) model.Mode { m.Round = nil; return m })
	}
	add := func(e model.Event, kind model.PartKind, added addedPart) (part, leaf int) {
		p := model.NewStaticPart(e.Name, model.ProbOf(0.5))
		p.Title, p.Pos, p.Kind, added.cause = e.Title, e.Pos, kind, e.Cause
		m.addedParts[len(sys.Parts)] = &added
		return structure.AddPart(sys, p)
	}
	for k := range given.Shocks {
		shock := &given.Shocks[k]
		struck := lists.Filter(m.chains, func(c *unlumpedChain) bool { return slices.Contains(c.Shocks, k) })
		if len(struck) == 0 {
			continue
		}
		cause, _ := add(structure.ShockEvent(shock), model.CommonCause, addedPart{chain: struck[0], shock: shock})
		for _, part := range shock.Parts {
			sys.Parts[part].Causes = append(slices.Clip(sys.Parts[part].Causes), cause)
		}
		if len(struck) > 1 { // cells, none of which knows about the others
			all := allStruckTogether(l.Situations[0], struck, shock)
			m.addedParts[cause].chain, sys.Parts[cause].Static = nil, &model.Prob{P: 1 - all, Q: all}
		}
	}
	for node, group := range given.Nodes {
		if !given.Timed(node) {
			continue
		}
		members := group
		if members.Elect, members.Waiting, members.Loads = nil, nil, nil; group.Kind == model.Standby {
			members.Kind, members.K = model.AtLeast, max(group.K, 1)
		}
		if group.CapacityVaries() { // the first members that are up count as active
			members.Kind, members.Loads = model.Standby, group.Loads
			group.Loads = nil
		}
		_, takeovers := add(structure.TakeoverEvent(&group), model.Component, addedPart{chain: m.chainWith(func(c *unlumpedChain) bool { return slices.Contains(c.Groups, node) }), node: node})
		group.Kind, group.Over, group.Children = model.Series, nil, []int{structure.AddNode(sys, members), takeovers}
		sys.Nodes[node] = group
	}
	return sys
}

// allStruckTogether returns the probability that a shock holds all of its parts down in all of some cells.
func allStruckTogether(of *longrun.Situation, cells []*unlumpedChain, shock *model.Shock) (total float64) {
	for _, s := range of.Scenarios {
		p := s.Weight
		for _, c := range cells {
			p *= sumByPredicate(s.StatesOf(c.group), func(i int) bool { return c.allStruck(c.group.Chain.State(i), shock) }).P
		}
		total += p
	}
	return total
}

// weighByChain gives b the probabilities that the steady state of its chain implies, if it belongs to one.
func (m *staticModel) weighByChain(b *structure.Block) {
	if chain := m.chainOf(b); chain != nil {
		b.Pi = make([]float64, len(b.Pi))
		for i, p := range chain.steady {
			b.Pi[m.valueIn(chain, b, chain.states[i])] += p
		}
	}
}

// subject returns the event under which b is reported.
func (m *staticModel) subject(b *structure.Block) model.Event {
	subject := m.Subject(b)
	if added := m.addedParts[b.Part]; added != nil {
		subject.Cause = added.cause
	}
	return subject
}

// chainOf returns the chain that a block belongs to, or nil.
func (m *staticModel) chainOf(b *structure.Block) *unlumpedChain {
	if added := m.addedParts[b.Part]; added != nil {
		return added.chain
	}
	return m.chainWith(func(c *unlumpedChain) bool { return c.Local(b.Part) != model.None })
}

// chainWith returns the first chain for which has holds, or nil.
func (m *staticModel) chainWith(has func(*unlumpedChain) bool) *unlumpedChain {
	if i := slices.IndexFunc(m.chains, has); i >= 0 {
		return m.chains[i]
	}
	return nil
}

// everHappens reports whether the block of an added part is down in any state of its chain.
func (m *staticModel) everHappens(b *structure.Block) bool {
	chain := m.chainOf(b)
	return slices.ContainsFunc(chain.states, func(state model.Joint) bool { return m.valueIn(chain, b, state) != 0 })
}

// valueIn returns the value of a block in a state of its chain. A part counts as up while a shock has all of its parts down, unless
// that depends on other cells.
func (m *staticModel) valueIn(c *unlumpedChain, b *structure.Block, state model.Joint) int {
	added := m.addedParts[b.Part]
	if added == nil {
		if shock := c.struckBy(state, b.Part); shock != nil && !c.group.SharesShock(structure.ShockEvent(shock)) && c.allStruck(state, shock) {
			return 0
		}
		return b.ValueOf[state[c.Local(b.Part)]]
	}
	if added.shock != nil && c.allStruck(state, added.shock) || added.shock == nil && structure.TakesOver(c.Coupled, state, slices.Index(c.Groups, added.node)) {
		return 1
	}
	return 0
}

// struckBy returns the shock that holds part down in state, or nil.
func (c *unlumpedChain) struckBy(state model.Joint, part int) *model.Shock {
	if k := c.ShockOf(state, c.Local(part)); k != model.None {
		return &c.System.Shocks[c.Shocks[k]]
	}
	return nil
}

func (c *unlumpedChain) allStruck(state model.Joint, shock *model.Shock) bool {
	return !slices.ContainsFunc(shock.Parts, func(part int) bool { return c.Local(part) != model.None && c.struckBy(state, part) != shock })
}

// jointProbability returns the probability that all events of set happen together. It is NaN if they belong to different cells (dependence
// groups that share domains or shocks).
func (e *events) jointProbability(set []basicEvent) model.Prob {
	byChain, known := e.sortByChain(set)
	if !known {
		return model.Prob{P: math.NaN(), Q: math.NaN()}
	}
	scenarios := e.analysis.scenarios
	if e.analysis.HasCells { // a cell's chain already includes the domains, so do not condition on them again
		scenarios = []weightedScenario{{Scenario: &longrun.Scenario{Weight: 1}}}
	}
	var mean model.Prob
	for _, s := range scenarios {
		all := e.productProbability(byChain[nil])
		for _, chain := range e.chains {
			switch inside := byChain[chain]; {
			case chain.MaxFailed > 0 && len(inside) > chain.MaxFailed: // more failures than the chain follows
				all = all.And(e.productProbability(inside))
			case inside != nil:
				states := chain.steady
				if p := s.States[chain.group]; p != nil {
					states = p
				}
				all = all.And(sumByPredicate(states, func(i int) bool {
					return !slices.ContainsFunc(inside, func(x basicEvent) bool { return !x.includes(e.valueIn(chain, x.block, chain.states[i])) })
				}))
			}
		}
		mean.P, mean.Q = mean.P+s.Weight*all.P, mean.Q+s.Weight*all.Q
	}
	return mean
}

// sortByChain groups events by the chain of their blocks, under the key nil if they have none. A shared domain goes with the chain of the cell
// inside it. The second result is false if the events belong to more than one cell.
func (m *staticModel) sortByChain(set []basicEvent) (map[*unlumpedChain][]basicEvent, bool) {
	var cell *unlumpedChain
	for _, x := range set {
		if c := m.chainOf(x.block); c != nil && c.group.IsCell && !slices.Contains(m.domains, x.block.Part) {
			if cell != nil && cell != c {
				return nil, false
			}
			cell = c
		}
	}
	byChain := map[*unlumpedChain][]basicEvent{}
	for _, x := range set {
		c := m.chainOf(x.block)
		if cell != nil && slices.Contains(m.domains, x.block.Part) && cell.Local(x.block.Part) != model.None {
			c = cell
		}
		byChain[c] = append(byChain[c], x)
	}
	return byChain, true
}

func (e *events) productProbability(set []basicEvent) model.Prob {
	all := model.Prob{P: 1}
	for _, x := range set {
		all = all.And(sumByPredicate(e.pi(x.block), x.includes))
	}
	return all
}

// sumByPredicate returns in P the sum of the probabilities whose index satisfies in, and in Q the sum of the rest.
func sumByPredicate(probabilities []float64, in func(i int) bool) (sum model.Prob) {
	for i, p := range probabilities {
		if in(i) {
			sum.P += p
		} else {
			sum.Q += p
		}
	}
	return sum
}
