package analytic

import (
	"cmp"
	"errors"

	"nines/model/analytic/internal/structure"
	"nines/model/bdd"
	"nines/model/internal/effort"
	"nines/model/markov"
)

// smallDiagramNodes is the size, in nodes, up to which a decision diagram takes hardly any time to build.
const smallDiagramNodes = 1 << 17

// The attempts to fit targets into one diagram, in the order in which they are made.
var (
	allTogether    = structure.Plan{Nodes: smallDiagramNodes}
	byModules      = structure.Plan{Nodes: 1 << 20, ByModules: true, LastFirst: true}
	targetsThatFit = structure.Plan{Nodes: 1 << 18, EnoughNodes: smallDiagramNodes, LastFirst: true} // the last target often needs the others
	singleTarget   = structure.Plan{}
)

// A solver evaluates targets in as few decision diagrams as the node limits allow.
type solver struct {
	job
	handle  diagramHandler
	refused map[string]error // see structure.Plan
	failed  []error          // by target: the error of the limit that it reached, or nil once it has a result
	done    int
}

// solve evaluates the targets of p and records the outcome of each. It first tries one diagram for all of them, then a decomposition into
// independent modules. Next it evaluates the targets that fit in one diagram and solves the rest separately. If none fits, it splits the
// targets in half, since a variable order that is good for one target may be bad for another.
//
// isRest marks p as the remainder of an earlier call, which skips the first attempt. tryModules says whether to try modules for such a
// remainder; it is false once they have turned out to be dependent.
func (s *solver) solve(p *subproblem, isRest, tryModules bool) error {
	var answered, rest *subproblem
	err, single := bdd.ErrNodes, len(p.targets) == 1
	if !isRest && !single {
		answered, rest, err = s.attempt(p, allTogether)
		tryModules = !s.purpose.needsDiagram()
	}
	if tryModules && errors.Is(err, bdd.ErrNodes) {
		answered, rest, err = s.attempt(p, byModules)
	}
	if dependent := errors.Is(err, structure.ErrDependent); dependent || errors.Is(err, bdd.ErrNodes) {
		if tryModules = tryModules && !dependent; single {
			answered, rest, err = s.attempt(p, singleTarget)
		} else if !tryModules {
			answered, rest, err = s.attempt(p, targetsThatFit)
		}
	}
	switch limit := structure.IsLimit(err); {
	case err == nil, s.ctx.Err() != nil, limit && single:
		if s.record(answered, err); rest == nil || len(rest.targets) == 0 {
			return nil
		}
		if len(rest.targets) < 2*len(answered.targets) || len(rest.targets) == 1 {
			return s.solve(rest, true, tryModules)
		}
		p = rest // one order does not suit so many
	case !limit:
		return err
	}
	first, second := p.split(p.targets[:len(p.targets)/2])
	return cmp.Or(s.solve(first, true, tryModules), s.solve(second, true, tryModules))
}

// attempt evaluates p in one diagram built according to plan, and passes the reports to s.handle. It splits p into the targets that were
// answered and the rest, which did not fit. If the evaluation fails, answered is all of p, so that the error applies to every target.
func (s *solver) attempt(p *subproblem, plan structure.Plan) (answered, rest *subproblem, err error) {
	if err := s.ctx.Err(); err != nil {
		return p, nil, err
	}
	plan.Nodes, plan.Division, plan.SmallChains, plan.Refused = min(plan.Nodes, s.MaxNodes), p.division, p.smallChains, s.refused
	plan.EveryDomain, plan.SameDraws = s.purpose == forExplanation, s.purpose == forPlannedWork
	if plan.EveryMember = plan.EveryDomain && p.division != nil; plan.EnoughNodes == 0 {
		plan.Spare = s.Cache.Spare.Swap(nil)
	}
	l, reports, err := s.inOneDiagram(p.sys, p.targets, plan)
	if plan.Spare != nil && plan.Spare.Err() != nil { // there may be room without its old nodes
		plan.Spare = nil
		l, reports, err = s.inOneDiagram(p.sys, p.targets, plan)
	}
	if err != nil {
		return p, nil, err
	}
	answered, rest = p.split(targetsOf(reports))
	if err = s.handle(answered, l, reports); l != nil && s.purpose != forExplanation && l.M.Nodes() <= smallDiagramNodes {
		s.Cache.Spare.Store(l.M)
	}
	return answered, rest, err
}

// record stores err, which is nil on success, as the outcome of every target of p. It also reports progress, unless err says that a Markov
// chain was too large, in which case the next method will try these targets.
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
