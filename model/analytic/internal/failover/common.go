package failover

import (
	"maps"
	"slices"

	"nines/model"
	"nines/model/analytic/internal/structure"
)

// A stack is a member of a standby that is a whole service, such as a region, and not a single component. A common part
// is one that all stacks depend on. All other parts of a stack are its own parts.
//
// The receiver f replaces one standby of stacks. f.node is that standby, and f.before is the system that contains its
// stacks. The stacks are tied if they fail together more often than by chance, even without their common parts. A shock
// is an event that fails several parts at once.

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

	for _, shock := range f.before.Shocks {
		if !crossesStackBoundary(shock.Parts, stacksOfPart) {
			continue
		}
		if slices.ContainsFunc(shock.Parts, func(p int) bool { return stacksOfPart[p] == nil }) {
			return f.refuse("a shock hits both one of its members and other components")
		}
		f.tied = true
		f.neverCommon = append(f.neverCommon, shock.Parts...) // checkCommonParts will count these as own parts
	}
	// The solver may have replaced a shared repair crew or maintenance by an approximation in each submodel. An image
	// describes one such approximation. Cells holds the parts of each submodel. Together is the relative error for
	// outages in which several submodels are down at once.
	for _, image := range f.before.Images {
		if crossesStackBoundary(slices.Concat(image.Cells...), stacksOfPart) {
			f.sharedImageError += image.Together
		}
	}

	var toCheck []int
	for _, p := range slices.Sorted(maps.Keys(stacksOfPart)) {
		if n := len(stacksOfPart[p]); n == len(stacks) {
			f.commonToStacks.parts[p] = true
		} else {
			f.ownOfStacks.parts[p] = true
			f.tied = f.tied || n > 1 // some stacks share the part, but not all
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

// crossesStackBoundary reports whether the given parts link a stack to anything outside it. That is so if one of them
// is in a stack, but not all of them are in that stack alone. stacksOfPart lists the stacks that depend on each part.
func crossesStackBoundary(parts []int, stacksOfPart map[int][]int) bool {
	i := slices.IndexFunc(parts, func(p int) bool { return stacksOfPart[p] != nil })
	if i < 0 {
		return false
	}
	stack := stacksOfPart[parts[i]][0]
	for _, p := range parts {
		if stacks := stacksOfPart[p]; len(stacks) != 1 || stacks[0] != stack {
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
	stacks := f.node.Children

	// With their own parts up, all stacks must be the same function of the common parts. Each part that can fail has a
	// block b in the diagram, and b.First is the variable that is true while the part is up.
	ownUp := map[int]bool{} // by variable of the diagram
	for _, b := range s.Blocks {
		if f.ownOfStacks.parts[b.Part] {
			ownUp[b.First] = true
		}
	}
	stacksDown := map[int]int{}           // by part: the number of stacks that it takes down by itself
	perfect := s.Weigh(structure.Perfect) // the probabilities if no part fails
	for _, node := range stacks {
		// OK is the function "a request succeeds", and Restrict fixes the variables in ownUp.
		f.tied = f.tied || s.M.Restrict(s.OK(node), ownUp) != s.M.Restrict(s.OK(stacks[0]), ownUp)
		// given holds, by block and value, the probability that the stack works.
		given, _ := perfect.Given(s.OK(node))
		for _, b := range s.Blocks {
			// The stack never works while this part is down (value 1) and all other parts are up.
			if given[b.First] != nil && given[b.First][1] == 0 {
				stacksDown[b.Part]++
			}
		}
	}

	// A domain around a standby or quorum causes a failover there, so the stack may be down for longer than the domain.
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
	holdsOwn := f.domainsOfOwnParts()
	for p := range f.commonToStacks.parts {
		// A common domain that holds own parts must take down every stack.
		if holdsOwn[p] && stacksDown[p] < len(stacks) {
			f.tied = true
		}
	}

	for _, p := range parts {
		if f.tied && (stacksDown[p] < len(stacks) || slices.Contains(f.neverCommon, p)) {
			delete(f.commonToStacks.parts, p)
			f.ownOfStacks.parts[p] = true
		}
		if f.ownOfStacks.parts[p] && stacksDown[p] > 0 && isMaintained(&f.before.Parts[p]) {
			return f.refuse("maintenance on " + f.before.Parts[p].Name + " takes down a whole member")
		}
	}
	return nil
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
