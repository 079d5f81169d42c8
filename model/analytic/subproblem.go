package analytic

import (
	"slices"

	"nines/model"
	"nines/model/analytic/internal/cells"
	"nines/model/analytic/internal/structure"
)

// A subproblem has targets that are evaluated together, because their parts interact in the same sets. Two databases that share only their zones are
// a dependence group each for their own targets, but one group for a target that needs both. So these three targets are evaluated apart: the chain
// of both databases can have the product of their states.
type subproblem struct {
	sys             *model.System
	withoutOptional bool // sys lacks the optional dependencies, see dependenceSets
	targets         []model.Target
	index           []int           // of the targets, ascending
	division        *cells.Division // see structure.Plan
	smallChains     bool            // see structure.Plan

	setOfPart     []int       // by part: the index of its set of interacting parts, or model.None
	setSize       []int       // of each set
	setOfShock    map[int]int // by shock: the set that it strikes; it would tie several together
	maintainedSet []int       // the set that planned work ties together; nil: there is none
}

// split divides a subproblem into some of its targets, given in the same order, and the others.
func (s *subproblem) split(some []model.Target) (these, others *subproblem) {
	first, second := *s, *s
	first.targets, first.index, second.targets, second.index = some, nil, nil, nil
	for i, t := range s.targets {
		if len(first.index) < len(some) && t.Node == some[len(first.index)].Node && t.Name == some[len(first.index)].Name {
			first.index = append(first.index, s.index[i])
		} else {
			second.targets, second.index = append(second.targets, t), append(second.index, s.index[i])
		}
	}
	return &first, &second
}

// The dependenceSets of a target are the sets of interacting parts that decide whether it is up. Optional dependencies only decide whether it is degraded. They
// are left out if they tie together sets that are apart otherwise, such as two databases in the same zones of which the target needs one.
type dependenceSets struct {
	sys       *model.System // the whole system, or the one without optional dependencies
	target    int
	couplings []*model.Coupled
}

// dependenceSetsOf returns the sets of a target of whole; hard is the same system without optional dependencies.
func dependenceSetsOf(whole, hard *model.System, target int) dependenceSets {
	only := whole.Targets[target : target+1]
	all := dependenceSets{whole, target, structure.Couplings(whole, only)}
	if hard == whole || all.couplings == nil {
		return all
	}
	needed := dependenceSets{hard, target, structure.Couplings(hard, only)}
	if slices.EqualFunc(all.couplings, needed.couplings, func(x, y *model.Coupled) bool {
		return slices.Equal(x.Parts, y.Parts) && slices.Equal(x.Groups, y.Groups)
	}) {
		return all
	}
	return needed
}

// sets lists the parts that make a difference to the target: those that interact together, each other one by itself. It also gives
// the set that planned work ties together.
func (n dependenceSets) sets() (sets [][]int, maintained []int) {
	interacts := map[int]bool{}
	for _, c := range n.couplings {
		if structure.HasPlannedWork(c) {
			maintained = c.Parts
		}
		sets = append(sets, c.Parts)
		for _, p := range c.Parts {
			interacts[p] = true
		}
	}
	for _, p := range n.sys.Relevant(n.sys.Targets[n.target : n.target+1]) {
		if !interacts[p] {
			sets = append(sets, []int{p})
		}
	}
	return sets, maintained
}

// wholeProblem puts some targets into one subproblem, whatever interacts.
func wholeProblem(sys *model.System, index []int) *subproblem {
	s := &subproblem{sys: sys, index: slices.Clone(index)}
	for _, i := range index {
		s.targets = append(s.targets, sys.Targets[i])
	}
	return s
}

// subproblems sorts targets into few subproblems, in which the chains of each are no larger than if it was alone.
func subproblems(sys *model.System, targets []dependenceSets) (all []*subproblem) {
	shocks := make([][]int, len(sys.Parts)) // by part: the shocks that strike it
	for k := range sys.Shocks {
		for _, p := range sys.Shocks[k].Parts {
			shocks[p] = append(shocks[p], k)
		}
	}
	for _, n := range targets {
		sets, maintained := n.sets()
		at := slices.IndexFunc(all, func(s *subproblem) bool { return s.sys == n.sys && s.admits(sets, maintained, shocks) })
		if at < 0 {
			at = len(all)
			all = append(all, &subproblem{sys: n.sys, withoutOptional: n.sys != sys, setOfShock: map[int]int{}, setOfPart: slices.Repeat([]int{model.None}, len(sys.Parts))})
		}
		s := all[at]
		if maintained != nil {
			s.maintainedSet = maintained
		}
		s.targets, s.index = append(s.targets, sys.Targets[n.target]), append(s.index, n.target)
		for _, parts := range sets {
			for _, p := range parts {
				if s.setOfPart[p] == model.None {
					s.setOfPart[p] = len(s.setSize)
				}
				for _, k := range shocks[p] {
					s.setOfShock[k] = s.setOfPart[p]
				}
			}
			s.setSize = append(s.setSize, len(parts))
		}
	}
	return all
}

// admits reports whether each set of a further target is either a set of the subproblem or disjoint from all of these.
func (s *subproblem) admits(sets [][]int, maintained []int, shocks [][]int) bool {
	if maintained != nil && s.maintainedSet != nil && !slices.Equal(maintained, s.maintainedSet) {
		return false // the calendar would tie both together
	}
	return !slices.ContainsFunc(sets, func(parts []int) bool {
		set := s.setOfPart[parts[0]]
		return set != model.None && s.setSize[set] != len(parts) || slices.ContainsFunc(parts, func(p int) bool {
			return s.setOfPart[p] != set || slices.ContainsFunc(shocks[p], func(k int) bool {
				by, strikes := s.setOfShock[k]
				return strikes && by != set
			})
		})
	})
}
