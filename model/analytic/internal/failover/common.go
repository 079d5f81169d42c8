package failover

import (
	"maps"
	"slices"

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
}

// findCommon finds what belongs to one stack and what all have in common. It refuses stacks that are tied together in other ways.
func (f *failover) findCommon() error {
	f.ownOfStacks, f.commonToStacks = subset{map[int]bool{}, map[int]bool{}}, subset{map[int]bool{}, map[int]bool{}}
	stacks, stacksOfPart, stacksOfNode := f.stackTargets(), map[int][]int{}, map[int]int{}
	for i, t := range stacks {
		for _, p := range f.before.Relevant(stacks[i : i+1]) {
			stacksOfPart[p] = append(stacksOfPart[p], i)
		}
		for node := range structure.Below(f.before.System, t.Node, nil) {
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
	if slices.ContainsFunc(f.before.Shocks, func(s model.Shock) bool { return spans(s.Parts) }) {
		return f.refuse("a shock strikes more than one stack")
	}
	for _, image := range f.before.Images {
		if spans(slices.Concat(image.Cells...)) {
			f.sharedImageError += image.Together
		}
	}
	var doubtful []int
	for _, p := range slices.Sorted(maps.Keys(stacksOfPart)) {
		switch len(stacksOfPart[p]) {
		case 1:
			f.ownOfStacks.parts[p] = true
		case len(stacks):
			f.commonToStacks.parts[p] = true
		default:
			return f.refuse("some stacks have " + f.before.Parts[p].Name + " in common")
		}
		if f.commonToStacks.parts[p] || slices.ContainsFunc(f.before.Parts[p].Modes, func(m model.Mode) bool { return m.Round != nil }) {
			doubtful = append(doubtful, p)
		}
	}
	if doubtful == nil {
		return nil
	}
	return f.checkCommonParts(doubtful)
}

// checkCommonParts checks parts, which are the parts common to all stacks and those with planned work. It returns an error unless three
// conditions hold. All stacks need the common parts in the same way. A common domain that holds a stack's own parts takes down that whole
// stack. Planned work takes down no whole stack, since another stack would then take over in time.
func (f *failover) checkCommonParts(parts []int) error {
	s, err := structure.BuildSettled(f.ctx, f.before.System, parts, f.stackTargets(), f.limits)
	if err != nil {
		return err
	}
	ownUp, holdsOwn := map[int]bool{}, map[int]bool{}
	for _, b := range s.Blocks {
		if f.ownOfStacks.parts[b.Part] {
			ownUp[b.First] = true
		}
	}
	for p := range f.ownOfStacks.parts {
		holdsOwn[f.before.Parts[p].Place] = true
	}
	perfect := s.Weigh(structure.Perfect)
	for _, node := range f.node.Children {
		if s.M.Restrict(s.OK(node), ownUp) != s.M.Restrict(s.OK(f.node.Children[0]), ownUp) {
			return f.refuse("the stacks need their common parts in different ways")
		}
		given, _ := perfect.Given(s.OK(node))
		for _, b := range s.Blocks {
			fatal := given[b.First] != nil && given[b.First][1] == 0
			if f.ownOfStacks.parts[b.Part] && fatal || f.commonToStacks.parts[b.Part] && f.before.Parts[b.Part].Kind == model.Domain && !fatal && holdsOwn[b.Part] {
				return f.refuse(f.before.Parts[b.Part].Name)
			}
		}
	}
	return nil
}
