package analytic

import (
	"context"
	"fmt"
	"slices"

	"nines/model"
	"nines/model/analytic/coupled"
	"nines/model/analytic/internal/cells"
	"nines/model/dist"
	"nines/model/markov"
)

// Where cells would do, the joint chain is taken only up to so many states.
const (
	fewJoint      = 30_000
	fewStacked    = 12_000 // of stacks that take over from each other
	fewMaintained = 5000   // of parts that are taken out by the calendar
)

const (
	manyCells  = 4 // in the same domains, whose joint chain is not tried; one less for more than fewTargets
	fewTargets = 4
	largeCell  = 3000 // states, with which no other cell is in one chain
)

// A planner knows which method suits each target of a system.
type planner struct {
	ctx      context.Context
	sys      *model.System
	opts     *Options
	needs    []needs         // by target; nil: nothing interacts in time
	division *cells.Division // nil: cells are not to be used
	many     int             // see manyCells
	sizes    map[string]cellSize
	gains    []gain // by target
}

// A gain is what a target has from being worked out by cells.
type gain int

const (
	noGain    gain = iota // its chains are the same
	smaller               // the joint chain may be small enough too
	necessary             // the joint chain is too large, or too rough
)

// newPlanner prepares the targets of sys, which are some of so many in all.
func newPlanner(ctx context.Context, sys *model.System, targets int, opts *Options) *planner {
	s := &planner{ctx: ctx, sys: sys, opts: opts, many: manyCells, sizes: map[string]cellSize{}, gains: make([]gain, len(sys.Targets))}
	if dependent(sys, sys.Targets) == nil {
		return s
	}
	if targets > fewTargets {
		s.many--
	}
	if asksForBounds := opts.MaxStates > 0 && opts.MaxStates < fewJoint; !asksForBounds && !opts.without["cells"] {
		s.division = cells.Divide(sys, sys.Targets)
	}
	hard := sys
	if !opts.withOptional {
		hard = sys.Hard()
	}
	for i := range sys.Targets {
		s.needs = append(s.needs, needsOf(sys, hard, i))
		s.gains[i] = s.gain(s.needs[i])
	}
	return s
}

// smallChains is the exact method: one Markov chain for each set of parts that interact.
func (s *planner) smallChains(open []int) []*subproblem {
	if s.needs == nil {
		return []*subproblem{wholeProblem(s.sys, open)}
	}
	all := subproblems(s.sys, s.needsOf(open, noGain, smaller))
	for _, p := range all {
		p.smallChains = slices.ContainsFunc(p.index, func(i int) bool { return s.gains[i] == smaller })
	}
	return all
}

// largeChains allows as many states as the options do, and past these follows few failures at once, which gives bounds.
func (s *planner) largeChains(open []int) []*subproblem {
	if s.needs == nil {
		return nil
	}
	return subproblems(s.sys, s.needsOf(open, noGain, smaller, necessary))
}

// needsOf gives the needs of those targets that have one of some gains.
func (s *planner) needsOf(open []int, gains ...gain) (all []needs) {
	for _, i := range open {
		if slices.Contains(gains, s.gains[i]) {
			all = append(all, s.needs[i])
		}
	}
	return all
}

// byCells gives each cell a chain of its own, see the packages cells and environment. Its figures are estimates.
func (s *planner) byCells(open []int) (all []*subproblem) {
	if s.division == nil {
		return nil
	}
	var plain []int
	var stacked [][]int // targets that depend on the same standbys of stacks
	index := map[string]int{}
	for _, n := range s.needsOf(open, smaller, necessary) {
		standbys := outermostStacked(s.sys, s.sys.Targets[n.target])
		if standbys == nil {
			plain = append(plain, n.target)
			continue
		}
		key := fmt.Sprint(standbys)
		if _, known := index[key]; !known {
			index[key], stacked = len(stacked), append(stacked, nil)
		}
		stacked[index[key]] = append(stacked[index[key]], n.target)
	}
	all = inCells(s.division, plain)
	for _, targets := range stacked {
		if d, apart, err := standIn(s.ctx, s.division, targets, *s.opts); err == nil {
			all = append(all, inCells(d, apart)...)
		}
	}
	return all
}

// inCells sorts targets of a divided system. All that have several cells in the same domains share the scenarios of these.
func inCells(d *cells.Division, targets []int) []*subproblem {
	var shared []int
	var others []needs
	for _, i := range targets {
		if n := needsOf(d.System, d.System, i); mostInDomains(n.couplings) > 1 {
			shared = append(shared, i)
		} else {
			others = append(others, n)
		}
	}
	all := subproblems(d.System, others)
	if shared != nil {
		all = append(all, wholeProblem(d.System, shared))
	}
	for _, p := range all {
		p.division = d
	}
	return all
}

// mostInDomains is the largest number of cells into which one of some couplings falls at the domains that they share.
func mostInDomains(couplings []*model.Coupled) int {
	most := 0
	for _, c := range couplings {
		_, sets := c.Divide()
		most = max(most, len(sets))
	}
	return most
}

// gain compares the chains of a target with those of its cells.
func (s *planner) gain(n needs) gain {
	switch {
	case s.division == nil || n.couplings == nil:
		return noGain
	case mostInDomains(n.couplings) >= s.many:
		return necessary
	case slices.ContainsFunc(n.couplings, hasThreshold):
		return necessary
	case slices.ContainsFunc(n.couplings, (*model.Coupled).HasStacks):
		return smaller
	}
	only := s.sys.Targets[n.target : n.target+1]
	_, apart := atDomains(dependent(s.division.System, only))
	found := noGain
	for _, whole := range n.couplings {
		own := slices.DeleteFunc(slices.Clone(apart), func(cell *model.Coupled) bool { return !overlap(whole, cell) })
		if len(own) > 1 && s.jointStates(own, only[0]) > fewJoint {
			return necessary
		}
		if len(own) != 1 || hasPlannedWork(whole) && !hasPlannedWork(own[0]) {
			found = smaller
		}
	}
	return found
}

// hasThreshold says whether a standby of stacks notices outages after a time that is not exponential. Phases would let far too many
// short outages pass it.
func hasThreshold(c *model.Coupled) bool {
	return slices.ContainsFunc(c.Groups, func(node int) bool {
		w := c.System.Nodes[node].Waiting
		return c.System.Stacked(node) && w.Detect.Mean() > 0 && !dist.Memoryless(w.Detect)
	})
}

// atDomains divides couplings at the domains that several of their cells share.
func atDomains(couplings []*model.Coupled) (domains []int, sets []*model.Coupled) {
	for _, c := range couplings {
		shared, some := c.Divide()
		if some == nil {
			some = []*model.Coupled{c}
		}
		domains, sets = append(domains, shared...), append(sets, some...)
	}
	return domains, sets
}

// overlap says whether a cell has parts of a set, other than the domains around both.
func overlap(set, cell *model.Coupled) bool {
	return slices.ContainsFunc(cell.Parts, func(p int) bool { return cell.System.Parts[p].Kind != model.Domain && set.Local(p) != model.None })
}

// A cellSize is the same for cells that are alike.
type cellSize struct {
	kind   markov.Digest
	states int // while all domains around it are up
}

// jointStates is about the least number of states that some cells have together: of n alike ones with s states each, if these can be lumped,
// n + s - 1 over n.
func (s *planner) jointStates(all []*model.Coupled, t model.Target) float64 {
	references := coupled.References(s.division.System, []int{t.Node}, true)
	counts, joint := map[cellSize]int{}, 1.0
	for _, cell := range all {
		size := s.sizeOf(cell, references)
		counts[size]++
		if joint *= float64(size.states+counts[size]-1) / float64(counts[size]); joint > fewJoint {
			break
		}
	}
	return joint
}

func (s *planner) sizeOf(cell *model.Coupled, references map[int][]string) cellSize {
	key := fmt.Sprint(cell.Parts)
	if known, done := s.sizes[key]; done {
		return known
	}
	size := cellSize{states: fewJoint}
	if chain, err := coupled.Lump(cell, references, markov.Options{MaxStates: largeCell, Context: s.ctx}, false); err == nil {
		size = cellSize{kind: chain.Digest()}
		for i := range chain.Len() {
			if chain.DomainsDown(chain.State(i)) == 0 {
				size.states++
			}
		}
	}
	s.sizes[key] = size
	return size
}
