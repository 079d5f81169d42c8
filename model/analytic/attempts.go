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

// This file fits the targets of a [subproblem] into binary decision diagrams. It first attempts one diagram for all
// targets. If that grows too large, it tries other plans and smaller sets of targets.

// The plans for fitting targets into one diagram, in the order in which they are tried. The last target often depends
// on the others, so two of the plans put its variables first.
var (
	// allTogether puts all targets into one small diagram.
	allTogether = structure.Plan{Nodes: structure.SmallNodes}
	// byModules splits the system into independent subsystems.
	byModules = structure.Plan{Nodes: 1 << 20, ByModules: true, LastFirst: true}
	// targetsThatFit takes no further targets once the diagram is no longer small.
	targetsThatFit = structure.Plan{Nodes: 1 << 18, EnoughNodes: structure.SmallNodes, LastFirst: true}
	// singleTarget allows as many nodes as the job does.
	singleTarget = structure.Plan{}
)

// A solver evaluates targets in as few decision diagrams as the node limits allow. It passes each result to handle.
type solver struct {
	job
	handle  diagramHandler
	refused map[string]error // the sets of interacting components whose Markov chains were too large
	failed  []error          // by target: the error of the limit that it reached, or nil once it has a result
	done    int              // the number of targets reported to the progress callback as finished
}

// An outcome is the result of one attempt to evaluate a subproblem in a single decision diagram.
type outcome struct {
	answered *subproblem // the targets that got their results or, if err is not nil, that failed with err
	rest     *subproblem // the targets that did not fit in the diagram; may be nil
	err      error
}

// solve evaluates the targets of p and records for each whether it has a result or reached a limit. It returns only
// errors that are not limits. It tries these steps in order:
//
//  1. Build one diagram for all targets.
//  2. Decompose the system into independent modules.
//  3. Evaluate the targets that fit in one diagram, and solve the rest separately.
//  4. Split the targets in half, since a variable order that is good for one target may be bad for another.
func (s *solver) solve(p *subproblem) error {
	tryModules := !s.purpose.needsDiagram() // modules do not suit a caller that uses the diagram itself
	if len(p.targets) == 1 {
		hasSubmodels := p.division != nil
		tryModules = tryModules && !hasSubmodels && hasManyFallbacks(p.sys, p.targets[0])
		return s.solveLarge(p, tryModules)
	}
	whole := s.attempt(p, allTogether) // step 1
	if errors.Is(whole.err, bdd.ErrNodes) {
		return s.solveLarge(p, tryModules)
	}
	return s.finish(p, whole, tryModules)
}

// solveLarge is like solve, but begins with step 2. If tryModules is false, it begins with step 3.
func (s *solver) solveLarge(p *subproblem, tryModules bool) error {
	single := len(p.targets) == 1
	if tryModules { // step 2
		modular := s.attempt(p, byModules)
		switch {
		case errors.Is(modular.err, structure.ErrDependent):
			tryModules = false // the modules are not independent, so do not try them again
		case single && errors.Is(modular.err, bdd.ErrNodes):
			// A single target cannot be split, so step 3 is its last chance.
		default:
			// If the diagram was too large, modules may still suit half of the targets. So skip step 3.
			return s.finish(p, modular, tryModules)
		}
	}
	plan := targetsThatFit // step 3
	if single {
		plan = singleTarget
	}
	return s.finish(p, s.attempt(p, plan), tryModules)
}

// finish completes the evaluation of p after its last attempt. If that attempt reached a limit with several targets,
// finish takes step 4 of solve. Otherwise it records the outcome, and evaluates the targets that did not fit. It
// returns only errors that are not limits.
func (s *solver) finish(p *subproblem, last outcome, tryModules bool) error {
	reachedLimit := structure.IsLimit(last.err)
	// The outcome is final on success, when time has run out, or when a single target is too large.
	final := last.err == nil || s.ctx.Err() != nil || (reachedLimit && len(p.targets) == 1)
	if final {
		s.record(last.answered, last.err)
		return s.solveRest(last, tryModules)
	}
	if reachedLimit {
		return s.solveHalves(p, tryModules)
	}
	return last.err
}

// solveRest evaluates the targets that did not fit in the diagram of last, if there are any.
func (s *solver) solveRest(last outcome, tryModules bool) error {
	rest := last.rest
	if rest == nil || len(rest.targets) == 0 {
		return nil
	}
	// If at least twice as many targets are left as did fit, one variable order is unlikely to suit them all.
	mostAreLeft := len(rest.targets) >= 2*len(last.answered.targets)
	if mostAreLeft && len(rest.targets) > 1 {
		return s.solveHalves(rest, tryModules)
	}
	return s.solveLarge(rest, tryModules)
}

// solveHalves evaluates the first and the second half of the targets of p separately. It evaluates both even if the
// first fails, and returns the first error.
func (s *solver) solveHalves(p *subproblem, tryModules bool) error {
	first, second := p.split(p.targets[:len(p.targets)/2])
	return cmp.Or(s.solveLarge(first, tryModules), s.solveLarge(second, tryModules))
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

// attempt evaluates p in one diagram built according to plan, and passes the reports to s.handle. If the evaluation
// fails, the outcome's error applies to all of p. Otherwise the outcome splits p into the targets that were answered
// and the rest, which did not fit. An error from s.handle applies only to the answered targets.
func (s *solver) attempt(p *subproblem, plan structure.Plan) outcome {
	if err := s.ctx.Err(); err != nil {
		return outcome{answered: p, err: err}
	}
	plan.Nodes = min(plan.Nodes, s.MaxNodes)
	plan.Division = p.division
	plan.SmallChains = p.smallChains
	plan.Refused = s.refused
	// An explanation must be able to name every failure domain, so each domain gets its own variable. If the system
	// was divided into submodels, an explanation also keeps the members of each group apart.
	plan.EveryDomain = s.purpose == forExplanation
	plan.EveryMember = plan.EveryDomain && p.division != nil
	plan.SameDraws = s.purpose == forPlannedWork // compare the same request with and without maintenance
	// Reuse the spare diagram of an earlier evaluation. A plan with EnoughNodes cannot do so, because the old nodes
	// would count toward the size at which it stops taking targets. Parallel evaluations would race for it.
	sharesSpare := !effort.InParallel(s.ctx)
	if plan.EnoughNodes == 0 && sharesSpare {
		plan.Spare = s.Cache.Spare.Swap(nil)
	}

	solution, reports, err := s.inOneDiagram(p.sys, p.targets, plan)
	if plan.Spare != nil && plan.Spare.Err() != nil {
		// The old nodes of the reused diagram count toward the limit, so a new diagram may still fit.
		plan.Spare = nil
		solution, reports, err = s.inOneDiagram(p.sys, p.targets, plan)
	}
	if err != nil {
		return outcome{answered: p, err: err}
	}
	answered, rest := p.split(targetsOf(reports))
	err = s.handle(answered, solution, reports)

	// Offer a small diagram for reuse, unless an explanation still refers to it.
	// solution.M is the manager that holds the diagram's nodes.
	if sharesSpare && solution != nil && s.purpose != forExplanation && solution.M.Nodes() <= structure.SmallNodes {
		s.Cache.Spare.Store(solution.M)
	}
	return outcome{answered: answered, rest: rest, err: err}
}

// record stores err, which is nil on success, as the outcome of every target of p. It also reports progress, unless
// err means that a Markov chain was too large. Such targets are not finished, because the next entry of methods
// (methods.go) will try them.
func (s *solver) record(p *subproblem, err error) {
	err = s.asLimit(err)
	for _, i := range p.index {
		s.failed[i] = err
	}
	if !structure.IsLargeChain(err) && s.progress != nil {
		s.done += len(p.targets)
		s.progress(s.done, len(s.failed))
	}
}

// asLimit returns markov.ErrWork in place of any error if the work limit is used up. That limit cancels the context, which
// would otherwise look like an interruption by the caller.
func (j job) asLimit(err error) error {
	if err != nil && errors.Is(effort.Err(j.ctx), effort.ErrSpent) {
		return markov.ErrWork
	}
	return err
}
