package analytic

import (
	"slices"

	"nines/model"
	"nines/model/analytic/internal/cells"
)

// A subproblem is a number of targets that are evaluated together, because the same of their parts interact in time. Two
// databases that share nothing but zones are a dependence group each for their own targets, and one group for a
// target that depends on both. So these three targets are evaluated apart: the chain of both databases can have as many
// states as the product of the two.
type subproblem struct {
	sys     *model.System
	hard    bool // sys lacks what is optional, see needs
	targets []model.Target
	index   []int // of the targets, ascending

	division    *cells.Division // see plan
	smallChains bool            // see plan

	set        []int       // by part: the index of the set of interacting parts that it is in, or model.None
	size       []int       // of each set
	struck     map[int]int // by shock: the set that it strikes. One that strikes several would tie them
	maintained []int       // the parts of the set that planned work ties together; nil: there is none
}

// divide parts some of the targets, in the same order, from the others.
func (s *subproblem) divide(some []model.Target) (these, others *subproblem) {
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

// The needs of a target are the sets of parts that interact in time and decide whether it is up. What is optional only decides whether
// it is degraded. Where that ties together what is apart otherwise, as two databases in the same zones of which the target needs
// one, it is left out: the chain of both has many more states, and says nothing more about being up.
type needs struct {
	sys       *model.System // the whole, or without what is optional
	target    int
	couplings []*model.Coupled
}

// needsOf finds those of a target of whole. Hard is the same system without what is optional.
func needsOf(whole, hard *model.System, target int) needs {
	only := whole.Targets[target : target+1]
	all := needs{whole, target, dependent(whole, only)}
	if hard == whole || all.couplings == nil {
		return all
	}
	needed := needs{hard, target, dependent(hard, only)}
	if slices.EqualFunc(all.couplings, needed.couplings, func(x, y *model.Coupled) bool {
		return slices.Equal(x.Parts, y.Parts) && slices.Equal(x.Groups, y.Groups)
	}) {
		return all
	}
	return needed
}

// sets lists the parts that make a difference to the target: those that interact together, each other one by itself. It also gives
// the set that planned work ties together.
func (n needs) sets() (sets [][]int, maintained []int) {
	interacts := map[int]bool{}
	for _, c := range n.couplings {
		if hasPlannedWork(c) {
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

// hasPlannedWork says whether parts of a set are taken out by the calendar, and not only inspected.
func hasPlannedWork(c *model.Coupled) bool {
	return slices.ContainsFunc(c.Maintenances, func(k int) bool { return !c.System.Maintenances[k].Inspects })
}

// wholeProblem has some targets of a system, whatever interacts.
func wholeProblem(sys *model.System, index []int) *subproblem {
	s := &subproblem{sys: sys, index: slices.Clone(index)}
	for _, i := range index {
		s.targets = append(s.targets, sys.Targets[i])
	}
	return s
}

// subproblems sorts targets of a system into as few subproblems as keep their chains as small as they are for each alone.
func subproblems(sys *model.System, targets []needs) (all []*subproblem) {
	shocks := make([][]int, len(sys.Parts)) // by part: those that strike it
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
			all = append(all, &subproblem{sys: n.sys, hard: n.sys != sys, struck: map[int]int{}, set: slices.Repeat([]int{model.None}, len(sys.Parts))})
		}
		s := all[at]
		if maintained != nil {
			s.maintained = maintained
		}
		s.targets, s.index = append(s.targets, sys.Targets[n.target]), append(s.index, n.target)
		for _, parts := range sets {
			for _, p := range parts {
				if s.set[p] == model.None {
					s.set[p] = len(s.size)
				}
				for _, k := range shocks[p] {
					s.struck[k] = s.set[p]
				}
			}
			s.size = append(s.size, len(parts))
		}
	}
	return all
}

// admits says whether each of the sets of one more target is a set of the subproblem, or meets none of them.
func (s *subproblem) admits(sets [][]int, maintained []int, shocks [][]int) bool {
	if maintained != nil && s.maintained != nil && !slices.Equal(maintained, s.maintained) {
		return false // the calendar would tie both together
	}
	return !slices.ContainsFunc(sets, func(parts []int) bool {
		set := s.set[parts[0]]
		return set != model.None && s.size[set] != len(parts) || slices.ContainsFunc(parts, func(p int) bool {
			return s.set[p] != set || slices.ContainsFunc(shocks[p], func(k int) bool {
				by, strikes := s.struck[k]
				return strikes && by != set
			})
		})
	})
}
