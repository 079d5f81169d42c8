package analytic

import (
	"slices"

	"nines/model/analytic/internal/lists"

	"nines/model"
	"nines/model/analytic/internal/cells"
	"nines/model/analytic/internal/structure"
)

// A subproblem is a set of targets that are evaluated together, because they agree on which parts interact.
//
// For example, take two databases that share only their zones. A target that needs one database has a chain for that database alone. A target
// that needs both has a joint chain, whose size can be the product of the two. So these three targets go into separate subproblems.
type subproblem struct {
	sys             *model.System
	withoutOptional bool // sys lacks the optional dependencies, see dependenceSets
	targets         []model.Target
	index           []int           // position of each target among all that are evaluated, ascending
	division        *cells.Division // see structure.Plan
	smallChains     bool            // see structure.Plan

	setOfPart     []int       // by part: the index of its set of interacting parts, or model.None
	setSize       []int       // by set: the number of its parts
	setOfShock    map[int]int // by shock: the set that it strikes; striking a second set would couple the two
	maintainedSet []int       // the set that planned work ties together; nil: there is none
}

// split divides s into a subproblem with the targets in some and a subproblem with the remaining targets. some must be a subsequence of
// s.targets.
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

// dependenceSets holds the sets of interacting parts that decide whether one target is up.
//
// Optional dependencies only decide whether the target is degraded. They are left out if they would couple sets that are otherwise
// independent, such as two databases in the same zones of which the target needs only one.
type dependenceSets struct {
	sys       *model.System // the whole system, or the one without optional dependencies
	target    int
	couplings []*model.Coupled
}

// dependenceSetsOf returns the dependence sets of whole.Targets[target]. hard is whole without its optional dependencies; it is used instead
// of whole if that changes the sets.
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

// sets partitions the parts that affect the target: interacting parts share a set, and every other part is a set by itself. maintained is the
// set that is coupled by planned work, or nil.
func (n dependenceSets) sets() (sets [][]int, maintained []int) {
	for _, c := range n.couplings {
		if sets = append(sets, c.Parts); structure.HasPlannedWork(c) {
			maintained = c.Parts
		}
	}
	interacts := lists.Set(slices.Concat(sets...))
	for _, p := range n.sys.Relevant(n.sys.Targets[n.target : n.target+1]) {
		if !interacts[p] {
			sets = append(sets, []int{p})
		}
	}
	return sets, maintained
}

// wholeProblem returns a single subproblem with the targets of sys that index lists, regardless of which parts interact.
func wholeProblem(sys *model.System, index []int) *subproblem {
	return &subproblem{sys: sys, index: slices.Clone(index), targets: lists.Pick(sys.Targets, index)}
}

// subproblems groups targets into few subproblems, such that no target gets larger Markov chains than it would have alone.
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

// admits reports whether another target can join s without enlarging any chain. Each of its sets must equal a set of s or be disjoint from
// them all, and neither a shock nor planned work may couple different sets. sets and maintained come from dependenceSets.sets; shocks lists,
// by part, the shocks that strike it.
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
