package failover

import (
	"maps"
	"slices"

	"nines/model"
	"nines/model/analytic/internal/structure"
	"nines/model/bdd"
)

// This file separates what all stacks of a standby have in common from what is their own. For example, two regions may
// both need one DNS service. No failover helps when DNS is down, so DNS can be put in series with the standby.

// A subset is a set of parts and nodes of a system, by index.
type subset struct{ parts, nodes map[int]bool }

// newSubset returns an empty subset.
func newSubset() subset {
	return subset{parts: map[int]bool{}, nodes: map[int]bool{}}
}

// makePerfect changes sys so that the parts of s never fail and the nodes of s have no deploys.
func (s subset) makePerfect(sys *model.System) {
	for node := range s.nodes {
		sys.Nodes[node].Deploys = model.None
	}
	for part := range s.parts {
		structure.SetModes(&sys.Parts[part]) // removes all failure modes
	}
	shocks := make([]model.Shock, len(sys.Shocks))
	for i, shock := range sys.Shocks {
		shocks[i] = shock.Without(func(p int) bool { return s.parts[p] })
	}
	sys.Shocks = shocks
}

// findCommon sorts the parts and nodes of the stacks into two sets. Those that all stacks have go to f.commonToStacks,
// and the rest go to f.ownOfStacks.
//
// It sets f.tied if the stacks share something that cannot be put in series with the standby: zones, a shock, or parts
// that the stacks depend on in different ways. It returns an error if a shock hits both a stack and a part outside the
// stacks, or if checkCommonParts fails.
func (f *failover) findCommon() error {
	f.ownOfStacks = newSubset()
	f.commonToStacks = newSubset()
	stacks := f.stackTargets()
	stacksOfPart := map[int][]int{} // the indexes of the stacks that depend on each part
	stacksOfNode := map[int]int{}   // the number of stacks that depend on each node
	for i, t := range stacks {
		for _, p := range f.before.Relevant(stacks[i : i+1]) {
			stacksOfPart[p] = append(stacksOfPart[p], i)
		}
		for _, node := range structure.Below(f.before.System, t.Node, nil) {
			stacksOfNode[node]++
		}
	}
	for node, n := range stacksOfNode {
		if n == len(stacks) {
			f.commonToStacks.nodes[node] = true
		} else {
			f.ownOfStacks.nodes[node] = true
		}
	}

	if err := f.checkShocks(stacksOfPart); err != nil {
		return err
	}
	f.addSharedSurrogateErrors(stacksOfPart)

	var toCheck []int
	for _, p := range slices.Sorted(maps.Keys(stacksOfPart)) {
		sharers := len(stacksOfPart[p])
		if sharers == len(stacks) {
			f.commonToStacks.parts[p] = true
		} else {
			f.ownOfStacks.parts[p] = true
			if sharers > 1 { // Some stacks share the part, but not all.
				f.tied = true
			}
		}
		if f.commonToStacks.parts[p] || isMaintained(&f.before.Parts[p]) {
			toCheck = append(toCheck, p)
		}
	}
	if toCheck == nil {
		return nil
	}
	return f.checkCommonParts(toCheck)
}

// checkShocks looks for shocks that reach beyond a single stack. Such a shock sets f.tied, and its parts are added to
// f.neverCommon. checkShocks returns an error if the shock also hits a part outside the stacks. stacksOfPart lists the
// stacks that depend on each part.
func (f *failover) checkShocks(stacksOfPart map[int][]int) error {
	isOutsideStacks := func(p int) bool { return stacksOfPart[p] == nil }
	for _, shock := range f.before.Shocks {
		if !crossesStackBoundary(shock.Parts, stacksOfPart) {
			continue
		}
		if slices.ContainsFunc(shock.Parts, isOutsideStacks) {
			return f.refuse("a shock hits both one of its members and other components")
		}
		f.tied = true
		f.neverCommon = append(f.neverCommon, shock.Parts...)
	}
	return nil
}

// addSharedSurrogateErrors adds to f.sharedSurrogateError the error of each surrogate that reaches beyond a single
// stack. A surrogate approximates something that submodels share, such as a repair crew (see cells.Image).
// stacksOfPart lists the stacks that depend on each part.
func (f *failover) addSharedSurrogateErrors(stacksOfPart map[int][]int) {
	for _, surrogate := range f.before.Images {
		partsOfSubmodels := slices.Concat(surrogate.Cells...)
		if crossesStackBoundary(partsOfSubmodels, stacksOfPart) {
			// Together is the relative error for outages in which several submodels are down at once.
			f.sharedSurrogateError += surrogate.Together
		}
	}
}

// crossesStackBoundary reports whether parts link a stack to anything outside it. It reports false in two cases: no
// part is in any stack, or all parts belong exclusively to the same stack. stacksOfPart lists the stacks that depend on
// each part.
func crossesStackBoundary(parts []int, stacksOfPart map[int][]int) bool {
	i := slices.IndexFunc(parts, func(p int) bool { return stacksOfPart[p] != nil })
	if i < 0 {
		return false
	}
	firstStack := stacksOfPart[parts[i]][0]
	for _, p := range parts {
		inFirstStackAlone := len(stacksOfPart[p]) == 1 && stacksOfPart[p][0] == firstStack
		if !inFirstStackAlone {
			return true
		}
	}
	return false
}

// isMaintained reports whether p has a failure mode that represents scheduled maintenance. Such a mode has a Round.
func isMaintained(p *model.Part) bool {
	return slices.ContainsFunc(p.Modes, func(m model.Mode) bool { return m.Round != nil })
}

// checkCommonParts checks that the common parts can be put in series with the standby. The argument lists the common
// parts and the parts that have scheduled maintenance.
//
// It sets f.tied if the stacks depend on the common parts in different ways. It also sets f.tied if a common failure
// domain contains a stack's own parts, but does not take down every stack.
//
// If the stacks are tied, a part stays common only if it takes down each stack by itself and causes no failover inside
// a stack. The other parts move to f.ownOfStacks.
//
// It returns an error if maintenance takes down a whole stack but is not common to all stacks. Another stack would
// become active in time, so the maintenance cannot be treated as a failure.
func (f *failover) checkCommonParts(parts []int) error {
	// Build a decision diagram in which only these parts can fail, and all failovers are over.
	s, err := structure.BuildSettled(f.ctx, f.before.System, parts, f.stackTargets(), f.limits)
	if err != nil {
		return err
	}
	stacksDown := f.compareStacks(s) // may set f.tied
	downsAllStacks := func(p int) bool { return stacksDown[p] >= len(f.node.Children) }
	f.tieByInnerFailovers()
	holdsOwnParts := f.domainsOfOwnParts()
	for p := range f.commonToStacks.parts {
		if holdsOwnParts[p] && !downsAllStacks(p) {
			f.tied = true
		}
	}

	for _, p := range parts {
		canStayCommon := downsAllStacks(p) && !slices.Contains(f.neverCommon, p)
		if f.tied && !canStayCommon {
			delete(f.commonToStacks.parts, p)
			f.ownOfStacks.parts[p] = true
		}
		if f.ownOfStacks.parts[p] && stacksDown[p] > 0 && isMaintained(&f.before.Parts[p]) {
			return f.refuse("maintenance on " + f.before.Parts[p].Name + " takes down a whole member")
		}
	}
	return nil
}

// compareStacks sets f.tied if the stacks react differently to failures of the common parts while their own parts are
// up. For each part that can fail in s, it returns the number of stacks that this part alone takes down.
func (f *failover) compareStacks(s *structure.Structure) (stacksDown map[int]int) {
	// Each part that can fail has a block b in the diagram. b.First is the variable that is true while the part is up.
	ownPartsUp := map[int]bool{} // by variable
	for _, b := range s.Blocks {
		if f.ownOfStacks.parts[b.Part] {
			ownPartsUp[b.First] = true
		}
	}
	// successFunction returns the Boolean function "a request to the stack succeeds", with all own parts up.
	successFunction := func(stack int) bdd.Ref { return s.M.Restrict(s.OK(stack), ownPartsUp) }

	const downCase = 1 // Case 0 of a block is up.
	firstStack := f.node.Children[0]
	stacksDown = map[int]int{}
	allUp := s.Weigh(structure.Perfect) // the probabilities if no part fails
	for _, stack := range f.node.Children {
		if !f.tied && successFunction(stack) != successFunction(firstStack) {
			f.tied = true
		}
		worksGiven, _ := allUp.Given(s.OK(stack))
		for _, b := range s.Blocks {
			// The probability that the stack works in each case of b, or nil if the stack does not depend on b.
			works := worksGiven[b.First]
			if works != nil && works[downCase] == 0 {
				stacksDown[b.Part]++
			}
		}
	}
	return stacksDown
}

// tieByInnerFailovers looks for common failure domains that contain a standby or quorum of a stack. A failure of such a
// domain causes a failover inside the stack, so the stack may be down for longer than the domain. If there are such
// domains, it sets f.tied and adds them to f.neverCommon.
func (f *failover) tieByInnerFailovers() {
	for node := range f.ownOfStacks.nodes {
		// Timed is true for a standby or an electing quorum.
		if !f.before.Timed(node) {
			continue
		}
		// Around lists the parts that can affect the group, including their failure domains.
		for _, p := range f.before.Around(node) {
			if f.commonToStacks.parts[p] && f.before.Parts[p].Kind == model.Domain {
				f.tied = true
				f.neverCommon = append(f.neverCommon, p)
			}
		}
	}
}

// domainsOfOwnParts returns the set of failure domains that directly contain a part in f.ownOfStacks.
func (f *failover) domainsOfOwnParts() map[int]bool {
	domains := map[int]bool{}
	for p := range f.ownOfStacks.parts {
		// A part is inside its Place, and inside each failure domain among its Causes.
		domains[f.before.Parts[p].Place] = true
		for _, cause := range f.before.Parts[p].Causes {
			if f.before.Parts[cause].Kind == model.Domain {
				domains[cause] = true
			}
		}
	}
	return domains
}
