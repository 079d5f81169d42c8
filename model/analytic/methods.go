package analytic

import (
	"slices"

	"nines/model"
	"nines/model/analytic/internal/cells"
	"nines/model/analytic/internal/failover"
	"nines/model/analytic/internal/longrun"
	"nines/model/analytic/internal/method"
	"nines/model/analytic/internal/result"
	"nines/model/analytic/internal/structure"
	"nines/model/internal/fields"
)

// methods lists the ways to evaluate components that interact in time, in the order in which they are tried. Each
// method takes the open (still unanswered) targets that it applies to, and groups them into subproblems. A target goes
// on to the next method if its Markov chains are too large.
var methods = []struct {
	name        string
	subproblems func(p *planner, open []int) []*subproblem
}{
	{"joint", (*planner).jointChains},
	{"cells", (*planner).byCells},
	{"truncated", (*planner).truncatedChains},
}

// A diagramHandler is called with an evaluated subproblem, its steady-state solution, and one report for each of its
// targets. The solution is nil if no decision diagram was needed.
type diagramHandler func(*subproblem, *longrun.Solution, []*result.Report) error

// eachDiagram evaluates each of targets by the first of methods that succeeds, and calls use for every evaluated
// subproblem. failed[i] is nil, or the error of the limit that targets[i] reached. If every target fails, err is the
// error of the first. Any error other than a limit ends the evaluation and is returned as err.
func (j job) eachDiagram(sys *model.System, targets []model.Target, use diagramHandler) (failed []error, err error) {
	const sectionSize = 2048 // approximate number of components and nodes that the targets of one section depend on
	s := &solver{
		job:     j,
		handle:  use,
		refused: map[string]error{},
		// A target is open while its error says that its chains are too large, so every target starts with that error.
		failed: slices.Repeat([]error{structure.ErrLarge}, len(targets)),
	}
	first := 0 // index of the first target of the current section
	// Plan for a few targets at a time, each batch on the section of sys that it depends on.
	for _, section := range sys.Divide(targets, sectionSize) {
		// WithoutIdleThresholds removes the detection times of standbys that can never fail over.
		p := newPlanner(j, failover.WithoutIdleThresholds(section), len(targets))
		for _, m := range methods {
			var open []int
			for i := range section.Targets {
				if structure.IsLargeChain(s.failed[first+i]) {
					open = append(open, i)
				}
			}
			// Skip a method that has nothing left to do, or that the context has switched off.
			if open == nil || method.Off(j.ctx)[m.name] {
				continue
			}
			for _, problem := range m.subproblems(p, open) {
				// Convert positions within the section to positions among all targets.
				for k := range problem.index {
					problem.index[k] += first
				}
				// The problem is not the remainder of an earlier attempt, so solve starts with its first plan.
				if err := s.solve(problem, false, false); err != nil {
					return nil, err
				}
			}
		}
		first += len(section.Targets)
	}
	if len(targets) > 0 && !slices.Contains(s.failed, nil) {
		return nil, s.failed[0]
	}
	return s.failed, nil
}

// A planner decides which methods suit each target of a system, and groups the targets into subproblems.
type planner struct {
	job
	sys            *model.System
	dependenceSets []dependenceSets    // by target; nil if nothing interacts in time
	benefits       []cellBenefit       // by target
	division       *cells.Division     // the decomposition into cells (submodels); nil if it must not be used
	sizes          map[string]cellSize // the results of sizeOf, by the components of the cell
}

// newPlanner returns a planner for the targets of sys. sys may be one section of a larger system, and targets is the
// number of targets in all sections.
//
// If components interact in time, newPlanner finds the dependence sets of each target, which are the sets of
// interacting components that it depends on. It also estimates how much each target gains from decomposition into
// cells. Where cells may be used, it prepares that decomposition.
func newPlanner(j job, sys *model.System, targets int) *planner {
	p := &planner{job: j, sys: sys, sizes: map[string]cellSize{}}
	if structure.Couplings(sys, sys.Targets) == nil { // no components interact in time
		return p
	}
	// Cells give only estimates. A very low limit on states asks for the proven bounds of truncation instead.
	asksForBounds := j.MaxStates > 0 && j.MaxStates < structure.FewStates
	cellsWanted := !asksForBounds && !method.Off(j.ctx)["cells"]
	// Cells may not handle a feature of sys that package fields does not know.
	if cellsWanted && fields.Unknown(sys) == "" && cellsHandleRecovery(sys) {
		p.division = cells.Divide(sys, sys.Targets)
	}
	required := sys
	if j.purpose != forDegraded {
		required = sys.Hard() // without soft dependencies
	}
	for i := range sys.Targets {
		p.dependenceSets = append(p.dependenceSets, dependenceSetsOf(sys, required, i))
		p.benefits = append(p.benefits, p.benefitOfCells(p.dependenceSets[i], targets))
	}
	return p
}

// withBenefit returns the targets in open whose cellBenefit is one of benefits. open holds indexes into p.sys.Targets.
// It returns nil if nothing in the system interacts in time.
func (p *planner) withBenefit(open []int, benefits ...cellBenefit) []int {
	if p.dependenceSets == nil {
		return nil
	}
	var selected []int
	for _, i := range open {
		if slices.Contains(benefits, p.benefits[i]) {
			selected = append(selected, i)
		}
	}
	return selected
}

// cellsHandleRecovery reports whether the decomposition into cells accounts for the start dependencies and the reduced
// service of sys. It is true if sys has neither. Otherwise it is true only if sys has no crews, no scheduled
// maintenance, no shocks and no standby of whole services.
//
// Cells can model both features. The exception is that a crew, a maintenance or a standby of whole services is
// replaced with a simplified component (a surrogate), which models neither feature.
func cellsHandleRecovery(sys *model.System) bool {
	if !sys.HasStartNeeds() && !sys.HasReducedService() {
		return true
	}
	for node := range sys.Nodes {
		if sys.Stacked(node) {
			return false
		}
	}
	return len(sys.Crews)+len(sys.Maintenances)+len(sys.Shocks) == 0
}
