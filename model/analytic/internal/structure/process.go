package structure

import (
	"cmp"
	"slices"

	"nines/model"
	"nines/model/analytic/internal/process"
	"nines/model/bdd"
	"nines/model/dist"
)

// This file creates the stochastic process of each [Block], which describes how the block's value changes over time.

// newProcess creates the stochastic process of b. Use s.ProcessOf instead, which caches the result.
func (s *Structure) newProcess(b *Block) process.Process {
	switch {
	case b.Group != nil:
		return s.groupProcess(b.Group)
	case b.Deploys != model.None: // b counts the bad deploys of a service
		return process.NewDeploys(&s.Sys.Deploys[b.Deploys], b.Process)
	case b.Population != nil: // b counts the working members of a set of identical components
		member := s.ProcessOf(b.Member()).(*process.Part)
		steadyState := b.Process
		return process.NewCounted(member, len(b.Parts()), b.Population.Thresholds, steadyState, b.FromMember)
	}
	return s.processKinds.NewPart(s.Sys, b.Part, b.ValueOf, b.Process)
}

// ChainOf returns the Markov chain of a block, or nil if it has none or building it fails.
func (s *Structure) ChainOf(b *Block) *process.Chain {
	if c, err := s.ProcessOf(b).Chain(s.Ctx); err == nil {
		return c
	}
	return nil
}

// Curves transposes byTime, indexed by time and then by function, into one curve per function. The argument times is
// the number of points on each curve. If byTime has fewer rows, its last row is repeated.
func Curves(byTime [][]bdd.Prob, times int) [][]model.Prob {
	curves := make([][]model.Prob, len(byTime[0]))
	for i := range curves {
		curves[i] = make([]model.Prob, times)
		for k := range times {
			curves[i][k] = model.Prob(byTime[min(k, len(byTime)-1)][i])
		}
	}
	return curves
}

// groupProcess creates the stochastic process of dependence group g. A single inspected component and a standby of
// ageing spares get specialized processes. Any other group follows its Markov chain.
func (s *Structure) groupProcess(g *Group) process.Process {
	// The process uses g.phaseTypeChain if g has one, which only an inspected component does. That chain numbers its
	// states differently from g.Chain, so g.Values does not apply to it.
	chain := cmp.Or(g.phaseTypeChain, g.Chain)
	valueOfState := func(state int) int { // the value of g's block in a state of chain
		if g.phaseTypeChain == nil {
			return g.Values[state]
		}
		v, _ := g.ValueIn(g.phaseTypeChain.State(state))
		return v
	}
	p := process.NewGroup(chain, valueOfState, g.Block.Process)
	// A single component with inspections at fixed dates.
	if part := g.OnlyPart(); g.Block.IsDated() && part != model.None {
		// valueOf maps each state of the component's automaton to a value of the block.
		valueOf := make([]int, len(g.System.Parts[part].Automaton.States))
		for chainState, v := range g.Values {
			automatonState := g.Chain.State(chainState)[g.Local(part)]
			valueOf[automatonState] = v
		}
		return process.NewInspected(p, &s.Sys.Parts[part], valueOf, g.Inspected)
	}
	if lives, speed := g.agingSpares(); lives != nil {
		return s.processKinds.NewSpares(p, lives, speed)
	}
	return p
}

// agingSpares returns the lifetime distributions of the members of g, and how fast the members age while they wait.
// It returns nil unless g is a single standby with instant failover, and its members age and are never repaired.
func (g *Group) agingSpares() (lives [][]dist.Law, speed float64) {
	// ages is true if the chain approximates a time to failure that is not exponential.
	_, ages := g.Chain.Approximated()
	hasOneGroup := len(g.Groups) == 1 // a standby or a quorum
	// The rest of the system must depend on the outcome of that group, but not on its members.
	onlyOutcomeMatters := len(g.SeenGroups) == 1 && len(g.SeenParts) == 0
	describesDataLoss := g.System.Behaviour != nil
	otherCouplings := len(g.Crews)+len(g.Shocks)+len(g.Maintenances) > 0 || describesDataLoss
	if !ages || !hasOneGroup || !onlyOutcomeMatters || otherCouplings {
		return nil, 0
	}
	n := &g.System.Nodes[g.Groups[0]]
	// It must be a standby with one active member, and g must hold nothing but its members.
	oneActive := n.Kind == model.Standby && n.K <= 1
	if !oneActive || n.CapacityVaries() || len(n.Children) != len(g.Parts) {
		return nil, 0
	}
	failover := n.Waiting
	takesTime := failover.Detect.Mean()+failover.Switch.Mean() > 0
	canFail := failover.Succeeds.Q > 0
	if takesTime || canFail {
		return nil, 0
	}
	for _, child := range n.Children {
		member := &g.System.Nodes[child]
		if member.Kind != model.Leaf {
			return nil, 0
		}
		p := &g.System.Parts[member.Part]
		if !isPlainSpare(p) {
			return nil, 0
		}
		lives = append(lives, p.Automaton.States[0].Laws())
	}
	return lives, n.Waiting.Rate
}

// isPlainSpare reports whether component p has a lifetime, after which it is down for good, and has no failure mode
// that is declared `while running`.
func isPlainSpare(p *model.Part) bool {
	if p.Static != nil { // it has only a failure probability
		return false
	}
	// Clocks are the transitions out of a state.
	up, failed := p.Automaton.States[0], p.Automaton.States[1:]
	if slices.ContainsFunc(up.Clocks, func(c model.Clock) bool { return c.Running }) {
		return false
	}
	for _, state := range failed {
		if state.SeenBy(model.Monitoring) != model.Down || len(state.Clocks) > 0 {
			return false
		}
	}
	return true
}

// SinglePart returns the index of the component that b represents, if b is a single component, with or without
// inspections. Otherwise it returns model.None.
func (b *Block) SinglePart() int {
	if !b.IsDated() { // it has neither scheduled maintenance nor inspections
		return b.Part
	}
	// Shifts are the changes of state on the dates of the schedule. Maintenance takes a working component out of
	// service, which is the initial state of the chain. An inspection never does.
	hasMaintenance := slices.ContainsFunc(b.Group.Chain.Shifts, process.LeavesInitialState)
	if !hasMaintenance {
		return b.Group.OnlyPart()
	}
	return b.Part
}
