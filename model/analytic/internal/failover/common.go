package failover

import (
	"maps"
	"slices"

	"nines/model"
	"nines/model/analytic/internal/structure"
	"nines/model/bdd"
)

// A stack is a member of a standby that is a whole service, such as a region, and not a single component. A common part
// is one that all stacks depend on. All other parts of a stack are its own parts.
//
// This file finds the common parts of one standby of stacks, so that they can be put in series with it. In the methods,
// f.node is that standby, and f.before is the system that contains its stacks. The stacks are tied if they fail
// together more often than by chance, even without their common parts. A shock is an event that fails several parts at
// once.

// A subset is a set of parts and nodes of a system, by index.
type subset struct{ parts, nodes map[int]bool }

// newSubset returns an empty set of parts and nodes of a system.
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

// addSharedSurrogateErrors sums in f.sharedSurrogateError the errors of surrogates that reach beyond a single stack.
// A surrogate is an approximation that the solver has put into each submodel in place of something that they share,
// such as a repair crew. stacksOfPart lists the stacks that depend on each part.
func (f *failover) addSharedSurrogateErrors(stacksOfPart map[int][]int) {
	for _, surrogate := range f.before.Images {
		partsOfSubmodels := slices.Concat(surrogate.Cells...)
		if crossesStackBoundary(partsOfSubmodels, stacksOfPart) {
			// Together is the relative error for outages in which several submodels are down at once.
			f.sharedSurrogateError += surrogate.Together
		}
	}
}

// crossesStackBoundary reports whether the given parts link a stack to anything outside it. That is so if one of them
// is in a stack, but not all of them are in that stack alone. stacksOfPart lists the stacks that depend on each part.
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

// checkCommonParts decides whether the parts that all stacks share can be put in series with the standby. parts lists
// those common parts and the maintained parts.
//
// They can if all stacks depend on the common parts in the same way. In addition, a common domain that contains a
// stack's own parts must take down every stack. Otherwise checkCommonParts sets f.tied.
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

// compareStacks sets f.tied unless all stacks are the same function of the common parts while their own parts are up.
// It returns, for each part that can fail in the decision diagram s, how many stacks that part takes down by itself.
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
