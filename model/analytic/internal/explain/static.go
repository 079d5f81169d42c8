package explain

import (
	"errors"
	"math"
	"slices"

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
	chain *unlumpedChain // nil: the targets do not depend on it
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

// newStaticModel returns the static model of s. That is s itself if no parts interact, or if a group has too many states without lumping.
func newStaticModel(s *structure.Structure) (m *staticModel, err error) {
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
	if m.Structure, err = structure.Build(s.Ctx, m.rewrite(s.Sys), s.Roots, structure.Plan{Limits: s.Limits}); err != nil {
		return nil, err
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
	for i := range u.Len() {
		u.states = append(u.states, u.State(i))
	}
	return u, err
}

// rewrite returns the static version of given, and records the parts that it adds in m.addedParts.
func (m *staticModel) rewrite(given *model.System) *model.System {
	sys := structure.Clone(given)
	sys.Crews, sys.Shocks, sys.Maintenances = nil, nil, nil
	for i := range sys.Parts { // planned work counts as a failure
		p := &sys.Parts[i]
		p.Modes = slices.Clone(p.Modes)
		for k := range p.Modes {
			p.Modes[k].Round = nil
		}
	}
	add := func(e model.Event, kind model.PartKind, added addedPart) (part, leaf int) {
		p := model.NewStaticPart(e.Name, model.ProbOf(0.5))
		p.Title, p.Pos, p.Kind, added.cause = e.Title, e.Pos, kind, e.Cause
		m.addedParts[len(sys.Parts)] = &added
		return structure.AddPart(sys, p)
	}
	chainOf := map[int]*unlumpedChain{} // by node
	for _, chain := range m.chains {
		for _, k := range chain.Shocks {
			shock := &given.Shocks[k]
			cause, _ := add(structure.ShockEvent(shock), model.CommonCause, addedPart{chain: chain, shock: shock})
			for _, part := range shock.Parts {
				sys.Parts[part].Causes = append(slices.Clip(sys.Parts[part].Causes), cause)
			}
		}
		for _, node := range chain.Groups {
			chainOf[node] = chain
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
		_, takeovers := add(structure.TakeoverEvent(&group), model.Component, addedPart{chain: chainOf[node], node: node})
		group.Kind, group.Over, group.Children = model.Series, nil, []int{structure.AddNode(sys, members), takeovers}
		sys.Nodes[node] = group
	}
	return sys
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
	if i := slices.IndexFunc(m.chains, func(c *unlumpedChain) bool { return c.Local(b.Part) != model.None }); i >= 0 {
		return m.chains[i]
	}
	return nil
}

// everHappens reports whether the block of an added part is down in any state of its chain.
func (m *staticModel) everHappens(b *structure.Block) bool {
	chain := m.chainOf(b)
	return slices.ContainsFunc(chain.states, func(state model.Joint) bool { return m.valueIn(chain, b, state) != 0 })
}

// valueIn returns the value of a block in a state of its chain. A part counts as up while a shock has all of its parts down.
func (m *staticModel) valueIn(c *unlumpedChain, b *structure.Block, state model.Joint) int {
	added := m.addedParts[b.Part]
	if added == nil {
		if shock := c.struckBy(state, b.Part); shock != nil && c.allStruck(state, shock) {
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
// groups inside shared domains).
func (e *events) jointProbability(set []basicEvent) model.Prob {
	byChain, known := e.sortByChain(set)
	if !known {
		return model.Prob{P: math.NaN(), Q: math.NaN()}
	}
	scenarios := e.analysis.scenarios
	if e.domains != nil { // a cell's chain already includes the domains, so do not condition on them again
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
		if c := m.chainOf(x.block); c != nil && c.group.Around != nil && !slices.Contains(m.domains, x.block.Part) {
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
