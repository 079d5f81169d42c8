package analytic

import (
	"cmp"
	"errors"

	"nines/model"
	"nines/model/analytic/internal/structure"
	"nines/model/bdd"
	"nines/model/internal/effort"
	"nines/model/markov"
)

// A target is a system or service whose results are reported, and a subproblem is a set of targets that are evaluated
// together. An attempt builds one binary decision diagram for a subproblem, with the settings of a structure.Plan.
// A job holds the limits and the purpose of the whole evaluation.

// smallDiagramNodes is the size, in nodes, up to which a decision diagram takes hardly any time to build.
const smallDiagramNodes = 1 << 17

// The plans for fitting targets into one diagram, in the order in which they are tried. The last target often depends
// on the others, so the later plans put its variables first (LastFirst).
//
// Nodes limits the size of the diagram, and 0 means the limit of the job. ByModules splits the system into independent
// subsystems, called modules. Once a diagram has more than EnoughNodes nodes, it takes no further targets.
var (
	allTogether    = structure.Plan{Nodes: smallDiagramNodes}
	byModules      = structure.Plan{Nodes: 1 << 20, ByModules: true, LastFirst: true}
	targetsThatFit = structure.Plan{Nodes: 1 << 18, EnoughNodes: smallDiagramNodes, LastFirst: true}
	singleTarget   = structure.Plan{}
)

// A solver evaluates targets in as few decision diagrams as the node limits allow. It passes each result to handle.
type solver struct {
	job
	handle  diagramHandler
	refused map[string]error // the sets of interacting components whose Markov chains were too large
	failed  []error          // by target: the error of the limit that it reached, or nil once it has a result
	done    int              // the number of targets reported to the progress callback as finished
}

// solve evaluates the targets of p and records the outcome of each. Reaching a limit is recorded as an outcome, and
// only other errors are returned. It tries these steps in order:
//
//  1. Build one diagram for all targets.
//  2. Decompose the system into independent modules.
//  3. Evaluate the targets that fit in one diagram, and solve the rest separately.
//  4. Split the targets in half, since a variable order that is good for one target may be bad for another.
//
// isRest means that p holds targets left over from an earlier call. Step 1 is then skipped, and tryModules says whether
// to take step 2. It is false once the modules have turned out to be dependent. Without isRest, tryModules is ignored.
func (s *solver) solve(p *subproblem, isRest, tryModules bool) error {
	var answered, rest *subproblem
	single := len(p.targets) == 1
	err := bdd.ErrNodes // a skipped attempt counts as one that was too large
	if !isRest {
		if single {
			// p.division is set if the system was divided into submodels.
			tryModules = !s.purpose.needsDiagram() && p.division == nil && hasManyFallbacks(p.sys, p.targets[0])
		} else {
			answered, rest, err = s.attempt(p, allTogether)
			tryModules = !s.purpose.needsDiagram() // modules do not suit a caller that uses the diagram itself
		}
	}
	if tryModules && errors.Is(err, bdd.ErrNodes) {
		answered, rest, err = s.attempt(p, byModules)
	}
	dependent := errors.Is(err, structure.ErrDependent)
	if dependent {
		tryModules = false
	}
	if dependent || errors.Is(err, bdd.ErrNodes) {
		if single {
			answered, rest, err = s.attempt(p, singleTarget)
		} else if !tryModules { // while modules remain an option, split the targets in half instead
			answered, rest, err = s.attempt(p, targetsThatFit)
		}
	}

	reachedLimit := structure.IsLimit(err)
	// The outcome is final on success, when time has run out, or when a single target is too large.
	final := err == nil || s.ctx.Err() != nil || (reachedLimit && single)
	if !final && !reachedLimit {
		return err
	}
	if final {
		s.record(answered, err)
		if rest == nil || len(rest.targets) == 0 {
			return nil
		}
		// If more than a third of the targets were answered, or only one is left, go on with the rest as a whole.
		if len(rest.targets) < 2*len(answered.targets) || len(rest.targets) == 1 {
			return s.solve(rest, true, tryModules)
		}
		p = rest // most targets are left, so one variable order is unlikely to suit them all
	}
	first, second := p.split(p.targets[:len(p.targets)/2])
	return cmp.Or(s.solve(first, true, tryModules), s.solve(second, true, tryModules))
}

// hasManyFallbacks reports whether t depends on at least 16 fallbacks (model.Else nodes). Its diagram is then likely
// to be much smaller with modules, because each fallback can double the number of places in which the diagram repeats
// the instances of a service.
func hasManyFallbacks(sys *model.System, t model.Target) bool {
	const many = 16 // chosen by hand; it affects only the speed
	fallbacks := 0
	for _, node := range structure.Below(sys, t.Node, nil) {
		if sys.Nodes[node].Kind == model.Else {
			fallbacks++
		}
	}
	return fallbacks >= many
}

// attempt evaluates p in one diagram built according to plan, and passes the reports to s.handle. It splits p into the
// targets that were answered and the rest, which did not fit. If the evaluation fails, answered is all of p, so that
// the error applies to every target. An error from s.handle applies only to the targets that were answered.
func (s *solver) attempt(p *subproblem, plan structure.Plan) (answered, rest *subproblem, err error) {
	if err := s.ctx.Err(); err != nil {
		return p, nil, err
	}
	plan.Nodes = min(plan.Nodes, s.MaxNodes)
	plan.Division = p.division
	plan.SmallChains = p.smallChains
	plan.Refused = s.refused
	// An explanation must be able to name every failure domain, so each gets its own variable. If the system was
	// divided into submodels, the members of groups must not be merged either.
	plan.EveryDomain = s.purpose == forExplanation
	plan.EveryMember = plan.EveryDomain && p.division != nil
	plan.SameDraws = s.purpose == forPlannedWork // compare the same request with and without maintenance
	// Reuse the spare diagram of an earlier evaluation. A plan with EnoughNodes cannot do so, because the old nodes
	// would count toward the size at which it stops taking targets.
	if plan.EnoughNodes == 0 {
		plan.Spare = s.Cache.Spare.Swap(nil)
	}

	solution, reports, err := s.inOneDiagram(p.sys, p.targets, plan)
	if plan.Spare != nil && plan.Spare.Err() != nil {
		// The old nodes of the reused diagram count toward the limit, so a new diagram may still fit.
		plan.Spare = nil
		solution, reports, err = s.inOneDiagram(p.sys, p.targets, plan)
	}
	if err != nil {
		return p, nil, err
	}
	answered, rest = p.split(targetsOf(reports))
	err = s.handle(answered, solution, reports)

	// Offer a small diagram for reuse, unless an explanation still refers to it.
	// solution.M is the manager that holds the diagram's nodes.
	if solution != nil && s.purpose != forExplanation && solution.M.Nodes() <= smallDiagramNodes {
		s.Cache.Spare.Store(solution.M)
	}
	return answered, rest, err
}

// record stores err, which is nil on success, as the outcome of every target of p. If the work limit is used up, it
// stores markov.ErrWork in place of any error. It also reports progress, unless err means that a Markov chain was too
// large. Such targets are not finished, because the next entry of methods (methods.go) will try them.
func (s *solver) record(p *subproblem, err error) {
	if err != nil && errors.Is(effort.Err(s.ctx), effort.ErrSpent) {
		err = markov.ErrWork
	}
	for _, i := range p.index {
		s.failed[i] = err
	}
	if !structure.IsLargeChain(err) && s.progress != nil {
		s.done += len(p.targets)
		s.progress(s.done, len(s.failed))
	}
}
