package analytic

import (
	"fmt"
	"math"
	"slices"

	"nines/model/analytic/internal/lists"

	"nines/model"
	"nines/model/analytic/coupled"
	"nines/model/analytic/internal/cells"
	"nines/model/analytic/internal/failover"
	"nines/model/analytic/internal/longrun"
	"nines/model/analytic/internal/result"
	"nines/model/analytic/internal/structure"
	"nines/model/dist"
	"nines/model/markov"
)

// byCells returns the subproblems for evaluating the open targets by decomposition into cells. A cell is one redundancy group with a small
// Markov chain of its own; see the packages cells and failover. The method applies to groups that share domains, shocks, planned work or a repair
// crew, and to standbys whose members are whole stacks. Its cost is linear in the number of cells, and its results are estimates.
func (p *planner) byCells(open []int) (all []*subproblem) {
	standbys := func(i int) []int { return failover.Standbys(p.sys, p.sys.Targets[i]) }
	for _, some := range lists.Group(p.withBenefit(open, cellsShrinkChains, cellsRequired), func(i int) string { return fmt.Sprint(standbys(i)) }) {
		if standbys(some[0]) == nil {
			all = append(cellSubproblems(p.division, some), all...)
		} else if p.purpose != forPlannedWork { // what announced work takes cannot be seen from outside of a stack
			if d, some, err := failover.Replace(p.ctx, p.division, some, p.Limits); err == nil {
				all = append(all, cellSubproblems(d, some)...)
			}
		}
	}
	return all
}

// cellSubproblems groups targets, which are indexes into d.System.Targets, into subproblems. All targets that depend on several cells in
// shared domains go into one subproblem, so that they share the scenarios of those domains.
func cellSubproblems(d *cells.Division, targets []int) []*subproblem {
	var sharing []int
	var others []dependenceSets
	for _, i := range targets {
		if n := dependenceSetsOf(d.System, d.System, i); maxCells(n.couplings, d.Split) > 1 {
			sharing = append(sharing, i)
		} else {
			others = append(others, n)
		}
	}
	all := subproblems(d.System, others)
	if sharing != nil {
		all = append(all, wholeProblem(d.System, sharing))
	}
	for _, s := range all {
		s.division = d
	}
	return all
}

// maxCells returns the largest number of cells into which split divides any one of couplings.
func maxCells(couplings []*model.Coupled, split func(*model.Coupled) (domains []int, cells []*model.Coupled)) int {
	return lists.Max(couplings, func(c *model.Coupled) int { _, cells := split(c); return len(cells) })
}

// A cellBenefit says how much a target gains from decomposing its joint Markov chains into cells.
type cellBenefit int

const (
	cellsChangeNothing cellBenefit = iota // the chains are the same with and without cells
	cellsShrinkChains                     // cells give smaller chains, but the joint chain may be small enough too
	cellsRequired                         // the joint chain is too large, or too inaccurate
)

// fewTargets is the largest number of targets for which it is worth solving a larger joint chain for each.
const fewTargets = 4

// benefitOfCells returns how much the target of n gains from decomposition into cells, by comparing its joint chains with the chains of its
// cells. targets is the total number of targets being evaluated.
func (p *planner) benefitOfCells(n dependenceSets, targets int) cellBenefit {
	switch cells := maxCells(n.couplings, (*model.Coupled).Divide); {
	case p.division == nil || n.couplings == nil:
		return cellsChangeNothing
	case cells > 3, cells == 3 && targets > fewTargets, n.standbysWithThreshold() != nil:
		return cellsRequired
	case slices.ContainsFunc(n.couplings, (*model.Coupled).HasStacks):
		return cellsShrinkChains
	}
	only := p.sys.Targets[n.target : n.target+1]
	_, all := structure.SplitAtDomains(p.division, structure.Couplings(p.division.System, only))
	found := cellsChangeNothing
	for _, joint := range n.couplings {
		own := lists.Filter(all, func(cell *model.Coupled) bool {
			return slices.ContainsFunc(cell.Parts, func(part int) bool {
				return cell.System.Parts[part].Kind != model.Domain && joint.Local(part) != model.None
			})
		})
		if len(own) > 1 && p.manyJointStates(own, only[0], len(joint.Shocks) > 0) {
			return cellsRequired
		}
		if len(own) != 1 || structure.HasPlannedWork(joint) && !structure.HasPlannedWork(own[0]) {
			found = cellsShrinkChains
		}
	}
	return found
}

// standbysWithThreshold returns the nodes in the couplings that are standbys of stacks and have a detection time that is positive and not
// exponential. That time is a threshold that short outages do not reach; a phase-type approximation lets too many of them be detected.
func (n dependenceSets) standbysWithThreshold() []int {
	return lists.Filter(lists.FlatMap(n.couplings, func(c *model.Coupled) []int { return c.Groups }), func(node int) bool {
		w := n.sys.Nodes[node].Waiting
		return n.sys.Stacked(node) && w.Detect.Mean() > 0 && !dist.Memoryless(w.Detect)
	})
}

// phasesTooCoarse reports whether a phase-type approximation of a detection time is too inaccurate for the target. That is so if one of its
// standbysWithThreshold would detect over 5 % more failures of a stack with ten phases than with a fixed detection time.
func (n dependenceSets) phasesTooCoarse() bool {
	for _, node := range n.standbysWithThreshold() {
		for _, stack := range n.sys.Nodes[node].Children {
			fixed, phased := 0.0, 0.0
			for _, o := range outagesOfStack(n.sys, stack) {
				x := n.sys.Nodes[node].Waiting.Detect.Mean() / o.meanLength
				fixed, phased = fixed+o.rate*math.Exp(-x), phased+o.rate*math.Pow(1+x/10, -10)
			}
			if phased > 1.05*fixed {
				return true
			}
		}
	}
	return false
}

// A roughOutage is a rough figure for the outages of a stack that begin with one failure mode.
type roughOutage struct{ rate, meanLength float64 }

// outagesOfStack lists the outages of a stack by failure mode. The failure of a redundant part counts only while another redundant part is down.
func outagesOfStack(sys *model.System, stack int) (all []roughOutage) {
	groups := lists.Filter(structure.Below(sys, stack, nil), func(node int) bool { return cells.IsRedundant(&sys.Nodes[node]) })
	redundant := lists.Set(lists.FlatMap(groups, sys.Inside))
	var masked []roughOutage
	anotherDown := 0.0
	for _, part := range sys.Relevant([]model.Target{{Node: stack}}) {
		for _, m := range sys.Parts[part].Modes {
			if m.Every == nil || m.Repair == nil {
				continue
			}
			if o := (roughOutage{1 / m.Every.Mean(), m.Repair.Mean()}); redundant[part] && !m.Kind.Hidden() {
				masked, anotherDown = append(masked, o), anotherDown+o.rate*o.meanLength
			} else {
				all = append(all, o)
			}
		}
	}
	return append(all, lists.Map(masked, func(o roughOutage) roughOutage { return roughOutage{o.rate * min(1, anotherDown), o.meanLength} })...)
}

// A cellSize identifies the Markov chain of a cell and gives its size. Cells with the same chain have equal cellSizes.
type cellSize struct {
	chain  markov.Digest
	states int // number of states in which all domains around the cell are up
}

// manyJointStates reports whether the joint chain of cells, for target t, would have more than structure.FewStates states even after lumping.
// Lumping reduces n identical cells of s states each to C(n+s-1, n) states. The limit is that of any chain if the cells are struck by a shock.
func (p *planner) manyJointStates(cells []*model.Coupled, t model.Target, struck bool) bool {
	references := coupled.References(p.division.System, []int{t.Node}, true)
	counts, joint := map[cellSize]int{}, 1.0
	return slices.ContainsFunc(cells, func(cell *model.Coupled) bool {
		size := p.sizeOf(cell, references)
		counts[size]++
		joint *= float64(size.states+counts[size]-1) / float64(counts[size])
		return joint > structure.FewStates && (!struck || joint > float64(p.StatesOfGroup()))
	})
}

func (p *planner) sizeOf(cell *model.Coupled, references map[int][]string) cellSize {
	const large = 3000 // states, with which a cell is too large to share a chain with any other
	size, known := p.sizes[fmt.Sprint(cell.Parts)]
	if known {
		return size
	}
	size.states = structure.FewStates
	if chain, err := coupled.Lump(cell, references, markov.Options{MaxStates: large, Context: p.ctx}, false); err == nil {
		size = cellSize{chain.Digest(), len(lists.Where(chain.Len(), func(i int) bool { return chain.DomainsDown(chain.State(i)) == 0 }))}
	}
	p.sizes[fmt.Sprint(cell.Parts)] = size
	return size
}

// addFromStartOfCells adds transient measures (those of a system that starts as new) to the targets of l for which decomposition into cells
// gave only long-run measures. It does nothing if l is nil. If a limit is reached, the measures stay absent without an error.
func (j job) addFromStartOfCells(l *longrun.Solution) error {
	if l == nil || l.Division == nil || l.Division.Standbys == nil && len(l.Targets) > fewTargets {
		return nil
	}
	for _, t := range l.Targets {
		absent := t.Lacks(model.SteadyStateOnly)
		var err error
		switch {
		case absent == nil:
		case l.Division.Standbys == nil:
			err = j.addByJointChain(l, t, absent)
		case j.Wants(model.MTTF, model.Reliability):
			err = j.addByFirstStacks(l, t)
		}
		if err != nil && !structure.IsLimit(err) && j.ctx.Err() == nil {
			return err
		}
	}
	return nil
}

// addByJointChain fills in the absent measures of t from a small joint chain of its cells, truncated to few simultaneous failures.
func (j job) addByJointChain(l *longrun.Solution, t *structure.Target, absent []model.Measure) error {
	wanted := j.Measures
	if wanted == nil {
		wanted = absent
	}
	joint, reports, err := j.inner(forFigures, wanted...).inOneDiagram(l.Sys, []model.Target{t.Target}, structure.Plan{GroupStates: j.StatesOfGroup() / 30, Refused: l.Refused})
	if err == nil {
		reports[0].Vague = t.Vague
		longrun.EstimateFromStart(joint.Targets[0], l.Division.Images, j.At)
		t.Adopt(reports[0], absent...)
	}
	return err
}

// addByFirstStacks adds the MTTF and the reliability to t. It computes them on a simplified system in which each standby of stacks is replaced
// by its first stack.
func (j job) addByFirstStacks(l *longrun.Solution, t *structure.Target) error {
	sys := failover.UntilTakeover(l.Structure, t)
	if sys == nil {
		return nil
	}
	inner := j.inner(forFigures, model.MTTF, model.Reliability)
	_, err := inner.eachDiagram(sys, []model.Target{t.Target}, func(_ *subproblem, first *longrun.Solution, reports []*result.Report) error {
		err := inner.addFromStartOfCells(first)
		t.Adopt(reports[0], inner.Measures...)
		return err
	})
	return err
}
