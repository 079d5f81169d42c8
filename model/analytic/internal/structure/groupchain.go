package structure

import (
	"fmt"

	"nines/model"
	"nines/model/analytic/coupled"
	"nines/model/analytic/internal/method"
	"nines/model/analytic/internal/process"
	"nines/model/internal/effort"
	"nines/model/markov"
)

// addGroupVariables solves the Markov chain of g and creates g.Block with its variables. It does nothing if g.Block
// exists or s.err is set. It sets s.err if the chain cannot be solved, or if s.exactOnly is set and the chain would not
// be exact.
func (s *Structure) addGroupVariables(g *Group) {
	if g.Block != nil || s.err != nil {
		return
	}
	if s.exactOnly {
		s.err = refuseInexact(g, s.Roots[0])
	}
	if s.err == nil {
		s.err = s.solveGroup(g)
	}
	if s.err != nil {
		return
	}
	// The chains were built under a context with only a share of the work limit. Later calculations get the full
	// context.
	g.Chain.Within(s.Ctx)
	if g.phaseTypeChain != nil {
		g.phaseTypeChain.Within(s.Ctx)
	}
	// Some components matter outside the group too. Record which of their conditions the rest of the system can tell
	// apart.
	for _, i := range g.SeenParts {
		g.observable = append(g.observable, s.observableConditions[g.Parts[i]])
	}
	// Find the failure domains that g shares with other groups, as indexes into g.Parts.
	domains := make([]int, len(g.Around))
	for i, k := range g.Around {
		domains[i] = g.Local(s.Domains[k])
		if s.observedDomains[s.Domains[k]] {
			g.SeenDomains = append(g.SeenDomains, domains[i])
		}
	}
	g.classifyStates(domains)
	// The block changes its value by any transition of the chain, and also at the dates of maintenance and inspections.
	processOf := g.Processes(nil)
	g.Block = &Block{Part: model.None, Deploys: model.None, Group: g, Process: processOf(g.Steady)}
	g.Block.Moves = append(g.Block.Moves, g.Jumps(g.Shifted)...)
	s.addBlock(g.Block)
}

// refuseInexact returns an error for target t if the chain of g would depend on the dates of maintenance or
// inspections, or would approximate a distribution.
func refuseInexact(g *Group, t model.Target) error {
	if len(g.Maintenances) > 0 {
		return Refusef("%s depends on the dates of scheduled maintenance or inspections", t.Name)
	}
	if times := coupled.ApproximatedTimes(g.Coupled); times != nil {
		return Refusef("%s depends on %s, which is not exponentially distributed", t.Name, times[0])
	}
	return nil
}

// classifyStates sets g.Values, which maps each state of g.Chain to a value of the group's block. States that look the
// same from outside g get the same value. It appends the first state of each value to g.Visible.
//
// If g is a cell, it also records the states of the shared failure domains in g.DomainStates. domains lists them, as
// indexes into g.Parts.
func (g *Group) classifyStates(domains []int) {
	g.valueOfObserved = map[string]int{}
	g.Values = make([]int, g.Chain.Len())
	g.Truncated = model.None
	truncated := g.Chain.Truncated()
	for i := range g.Values {
		state := g.Chain.State(i)
		observed := g.observedState(state)
		// The state that represents all omitted states gets a value of its own.
		if i == truncated {
			observed = "truncated"
			g.Truncated = len(g.Visible)
		}
		v, known := g.valueOfObserved[observed]
		if !known {
			v = len(g.Visible)
			g.valueOfObserved[observed] = v
			g.Visible = append(g.Visible, state)
		}
		g.Values[i] = v
		if g.IsCell {
			domainStates := make([]int, len(domains))
			for k, local := range domains {
				domainStates[k] = int(state[local])
			}
			g.DomainStates = append(g.DomainStates, domainStates)
		}
	}
}

// solveGroup builds the Markov chain of g and computes its steady-state distribution, setting g.Chain and g.Steady. It
// may spend a third of the remaining work, and returns an error that names the group if it fails. A group that is too
// large is recorded in s.Refused, and is not tried again.
func (s *Structure) solveGroup(g *Group) error {
	const workShare = 1. / 3 // of the work that is left, so that a hard group leaves enough for the easy ones
	// Attach puts the cache of chains into the context.
	opts := markov.Options{MaxStates: s.maxStatesOf(g), Context: s.Cache.Chains.Attach(effort.Part(s.Ctx, workShare))}
	key := s.refusalKey(g, opts.MaxStates)
	if err := s.Refused[key]; err != nil {
		return err
	}
	err := s.solveChain(g, opts)
	if opts.Context.Err() != nil && s.Ctx.Err() == nil {
		err = markov.ErrWork // the group used up its share
	}
	if err == nil {
		return nil
	}
	err = fmt.Errorf("%s: %w", g.name(), err)
	if s.Refused != nil && IsLargeChain(err) {
		s.Refused[key] = err
	}
	return err
}

// refusalKey returns the key of g in s.Refused. It identifies the group and the options that affect the size of its
// chain.
func (s *Structure) refusalKey(g *Group, maxStates int) string {
	key := fmt.Appendf(nil, "%d %t %p", maxStates, s.SmallChains, s.Division)
	for _, p := range g.Parts {
		key = fmt.Append(key, s.Sys.Parts[p].Name, s.partReferences[p])
	}
	return string(key)
}

// solveChain sets g.Chain and g.Steady by the method that suits g.
func (s *Structure) solveChain(g *Group, opts markov.Options) (err error) {
	if len(g.Maintenances) > 0 {
		return s.solvePeriodic(g, opts)
	}
	steady := func(c *coupled.Chain) ([]float64, error) { return s.Cache.Steady(c.Chain, opts) }
	if g.IsCell {
		g.Chain, g.Steady, err = coupled.Cell(g.Coupled, s.partReferences, opts, steady)
		return err
	}
	// Truncation omits the states with many failures. A standby of whole services (stacks) is never truncated, because
	// it would be unknown afterward which service is active. Tests can switch truncation off too.
	mayTruncate := !s.SmallChains && !g.HasStacks() && !method.Off(s.Ctx)["truncated"]
	// Lump merges the states that differ only in the order of interchangeable components.
	g.Chain, err = coupled.Lump(g.Coupled, s.partReferences, opts, mayTruncate)
	if err != nil {
		return err
	}
	g.Steady, err = steady(g.Chain)
	return err
}

// maxStatesOf returns the limit on the states of the Markov chain of g. That is s.GroupStates or less. Most limits are
// tighter with Plan.SmallChains, because the caller can then split a large group into cells.
func (s *Structure) maxStatesOf(g *Group) int {
	if !s.SmallChains {
		if g.HasStacks() && s.GroupStates == defaultMaxGroupStates {
			return FewStates // a standby of whole services that exceeds this is far larger, so give up early
		}
		return s.GroupStates
	}
	switch {
	case HasPlannedWork(g.Coupled):
		return min(s.GroupStates, maxJointStatesPlanned)
	case g.HasStacks():
		return min(s.GroupStates, maxJointStatesStacks)
	case len(g.Shocks) > 0:
		return s.GroupStates
	}
	// Scale the limit down in the same proportion as FewStates scales down the default.
	return s.GroupStates / (defaultMaxGroupStates / FewStates)
}

// solvePeriodic builds the chain of g, a group with a calendar of scheduled maintenance or inspections, and computes
// its periodic steady state. It returns markov.ErrWork if that would take too long.
func (s *Structure) solvePeriodic(g *Group, opts markov.Options) (err error) {
	if err = s.solveInspected(g, opts); err != nil {
		return err
	}
	if g.Inspected != nil { // g is a single inspected component, and is solved
		return nil
	}
	if g.Chain, err = coupled.Maintain(g.Coupled, opts); err != nil {
		return err
	}
	// Give up early if following the chain for three periods would be costly, since the caller can split the group
	// into cells. This applies only if every date of the calendar starts maintenance.
	mayGiveUp := s.SmallChains && g.Chain.OnlyBegins()
	if mayGiveUp && process.TooStiff(g.Chain.Chain, 3*g.Chain.Period) {
		return markov.ErrWork
	}
	found, err := s.Cache.Periodic(g.Chain, opts)
	if err != nil {
		return err
	}
	g.PeriodStart = found.Start
	g.Steady = found.Prob
	g.Shifted = found.Shifts
	return nil
}
