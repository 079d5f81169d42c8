package failover

import (
	"maps"
	"slices"

	"nines/model/analytic/internal/lists"

	"nines/model"
	"nines/model/analytic/internal/structure"
)

// A subset is a set of parts and nodes of a system, by index.
type subset struct{ parts, nodes map[int]bool }

// makePerfect changes sys so that the parts of s never fail and the nodes of s have no deploys.
func (s subset) makePerfect(sys *model.System) {
	for node := range s.nodes {
		sys.Nodes[node].Deploys = model.None
	}
	for part := range s.parts {
		structure.SetModes(&sys.Parts[part])
	}
	sys.Shocks = lists.Map(sys.Shocks, func(shock model.Shock) model.Shock { return shock.Without(func(p int) bool { return s.parts[p] }) })
}

// findCommon finds what all stacks have in common, and counts all else as their own. The stacks are tied if they share something that cannot
// be put in series with the standby: zones, a shock, or parts that they need in different ways.
func (f *failover) findCommon() error {
	f.ownOfStacks, f.commonToStacks = subset{map[int]bool{}, map[int]bool{}}, subset{map[int]bool{}, map[int]bool{}}
	stacks, stacksOfPart, stacksOfNode := f.stackTargets(), map[int][]int{}, map[int]int{}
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
	spans := func(parts []int) bool { // some are in a stack, and not all are in that one alone
		i := slices.IndexFunc(parts, func(p int) bool { return stacksOfPart[p] != nil })
		return i >= 0 && slices.ContainsFunc(parts, func(p int) bool { return !slices.Equal(stacksOfPart[p], stacksOfPart[parts[i]][:1]) })
	}
	for _, shock := range f.before.Shocks {
		if !spans(shock.Parts) {
			continue
		}
		if slices.ContainsFunc(shock.Parts, func(p int) bool { return stacksOfPart[p] == nil }) {
			return f.refuse("a shock hits both one of its members and other components")
		}
		f.tied, f.neverCommon = true, append(f.neverCommon, shock.Parts...)
	}
	for _, image := range f.before.Images {
		if spans(slices.Concat(image.Cells...)) {
			f.sharedImageError += image.Together
		}
	}
	var doubtful []int
	for _, p := range slices.Sorted(maps.Keys(stacksOfPart)) {
		if n := len(stacksOfPart[p]); n == len(stacks) {
			f.commonToStacks.parts[p] = true
		} else {
			f.ownOfStacks.parts[p], f.tied = true, f.tied || n > 1
		}
		if f.commonToStacks.parts[p] || isPatched(&f.before.Parts[p]) {
			doubtful = append(doubtful, p)
		}
	}
	if doubtful == nil {
		return nil
	}
	return f.checkCommonParts(doubtful)
}

func isPatched(p *model.Part) bool {
	return slices.ContainsFunc(p.Modes, func(m model.Mode) bool { return m.Round != nil })
}

// checkCommonParts checks parts, which are the parts common to all stacks and those with planned work. The stacks are tied unless all need the
// common parts in the same way, and a common domain that holds a stack's own parts takes down that whole stack. Of tied stacks only what
// takes down each of them by itself, and moves no leader, stays common. Planned work must take down no single stack, since another would take over in time.
func (f *failover) checkCommonParts(parts []int) error {
	s, err := structure.BuildSettled(f.ctx, f.before.System, parts, f.stackTargets(), f.limits)
	if err != nil {
		return err
	}
	ownUp, holdsOwn, stacksDown := map[int]bool{}, map[int]bool{}, map[int]int{}
	for _, b := range s.Blocks {
		if f.ownOfStacks.parts[b.Part] {
			ownUp[b.First] = true
		}
	}
	for p := range f.ownOfStacks.parts {
		holdsOwn[f.before.Parts[p].Place] = true
		for _, cause := range f.before.Parts[p].Causes {
			if f.before.Parts[cause].Kind == model.Domain {
				holdsOwn[cause] = true
			}
		}
	}
	perfect := s.Weigh(structure.Perfect)
	for _, node := range f.node.Children {
		f.tied = f.tied || s.M.Restrict(s.OK(node), ownUp) != s.M.Restrict(s.OK(f.node.Children[0]), ownUp)
		given, _ := perfect.Given(s.OK(node))
		for _, b := range s.Blocks {
			if given[b.First] != nil && given[b.First][1] == 0 {
				stacksDown[b.Part]++
			}
		}
	}
	for node := range f.ownOfStacks.nodes { // a domain around a group moves its leader, and the group may be down for longer
		if f.before.Timed(node) {
			for _, p := range f.before.Around(node) {
				if f.commonToStacks.parts[p] && f.before.Parts[p].Kind == model.Domain {
					f.tied, f.neverCommon = true, append(f.neverCommon, p)
				}
			}
		}
	}
	for p := range f.commonToStacks.parts {
		f.tied = f.tied || holdsOwn[p] && stacksDown[p] < len(f.node.Children)
	}
	for _, p := range parts {
		if f.tied && (stacksDown[p] < len(f.node.Children) || slices.Contains(f.neverCommon, p)) {
			delete(f.commonToStacks.parts, p)
			f.ownOfStacks.parts[p] = true
		}
		if f.ownOfStacks.parts[p] && stacksDown[p] > 0 && isPatched(&f.before.Parts[p]) {
			return f.refuse("maintenance on " + f.before.Parts[p].Name + " takes down a whole member")
		}
	}
	return nil
}
