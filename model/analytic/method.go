package analytic

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"

	"nines/model"
	"nines/model/bdd"
	"nines/model/internal/effort"
	"nines/model/markov"
)

// A method deals with the parts that interact in time. It sorts the targets that it applies to, of those that are still open, into subproblems.
type method struct {
	name        string
	subproblems func(s *planner, open []int) []*subproblem
}

// methods are tried in this order. A target goes on to the next one if its Markov chains are too large.
var methods = []method{
	{"joint", (*planner).smallChains},
	{"cells", (*planner).byCells},
	{"truncated", (*planner).largeChains},
}

var errLarge = fmt.Errorf("%w of parts that interact", markov.ErrSize)

// isLargeChain says whether an error is that a Markov chain has too many states or takes too much work.
func isLargeChain(err error) bool {
	return errors.Is(err, markov.ErrSize) || errors.Is(err, markov.ErrWork)
}

// isLimit says whether an error is that any of the limits is reached.
func isLimit(err error) bool {
	return isLargeChain(err) || errors.Is(err, bdd.ErrNodes) || errors.Is(err, ErrDeploys)
}

const (
	mostTogether = 2048    // parts and nodes that targets evaluated together depend on, about
	fewNodes     = 1 << 17 // of the diagram of several targets, with the variables of the first on top
	someNodes    = 1 << 18 // with those of the last on top, which often needs the others; past fewNodes none is added
	moreNodes    = 1 << 20 // of functions of modules
)

// A solver evaluates targets in as few diagrams as have room for them.
type solver struct {
	ctx    context.Context
	opts   *Options
	use    func(*subproblem, *evaluation, []*report) error
	failed []error // by target: the limit that it has reached
	done   int
}

// eachDiagram evaluates targets, each by the first method that can, and hands every diagram to use. A target that reaches a limit
// by itself has an error in failed; if all have, that of the first is returned.
func eachDiagram(ctx context.Context, sys *model.System, targets []model.Target, opts *Options, use func(*subproblem, *evaluation, []*report) error) (failed []error, err error) {
	opts.Cache, opts.workShares, opts.refused = cmp.Or(opts.Cache, new(Cache)), cmp.Or(opts.workShares, len(targets)), map[string]error{}
	v := &solver{ctx: ctx, opts: opts, use: use, failed: slices.Repeat([]error{errLarge}, len(targets))}
	first := 0 // target of the section at hand
	for _, section := range sys.Divide(targets, mostTogether) {
		s := newPlanner(ctx, section, len(targets), opts)
		for _, m := range methods {
			var open []int
			for i := range section.Targets {
				if isLargeChain(v.failed[first+i]) {
					open = append(open, i)
				}
			}
			if open == nil || opts.without[m.name] {
				continue
			}
			for _, p := range m.subproblems(s, open) {
				for k := range p.index {
					p.index[k] += first
				}
				if err := v.solve(p, false, false); err != nil {
					return nil, err
				}
			}
		}
		first += len(section.Targets)
	}
	if len(targets) > 0 && !slices.Contains(v.failed, nil) {
		return nil, v.failed[0]
	}
	return v.failed, nil
}

// solve evaluates a subproblem. Where one diagram has no room for it, right answers are tried as functions of modules, see
// composeModules. Then the targets that fit are done, and the others get another diagram. Where none fits their number is
// halved: an order of the variables that is good for one target may be bad for another.
func (v *solver) solve(s *subproblem, divided, byModules bool) error {
	var answered, left *subproblem
	err, single := bdd.ErrNodes, len(s.targets) == 1
	if !divided && !single {
		answered, left, err = v.try(s, fewNodes, plan{})
		byModules = v.opts.figures
	}
	if byModules && errors.Is(err, bdd.ErrNodes) {
		answered, left, err = v.try(s, moreNodes, plan{byModules: true, lastFirst: true})
	}
	if dependent := errors.Is(err, errDependent); dependent || errors.Is(err, bdd.ErrNodes) {
		byModules = byModules && !dependent
		if single {
			answered, left, err = v.try(s, math.MaxInt, plan{})
		} else if !byModules {
			answered, left, err = v.try(s, someNodes, plan{enoughNodes: fewNodes, lastFirst: true})
		}
	}
	limit := isLimit(err)
	switch {
	case err == nil, v.ctx.Err() != nil, limit && single:
		v.record(answered, err)
		if left == nil || len(left.targets) == 0 {
			return nil
		}
		if len(left.targets) < 2*len(answered.targets) || len(left.targets) == 1 {
			return v.solve(left, true, byModules)
		}
		s = left // one order does not suit so many
	case !limit:
		return err
	}
	first, second := s.divide(s.targets[:len(s.targets)/2])
	return cmp.Or(v.solve(first, true, byModules), v.solve(second, true, byModules))
}

// try evaluates a subproblem in one diagram of at most so many nodes. With an error all its targets count as answered.
func (v *solver) try(s *subproblem, nodes int, how plan) (answered, left *subproblem, err error) {
	if err := v.ctx.Err(); err != nil {
		return s, nil, err
	}
	opts := *v.opts
	opts.MaxNodes = min(cmp.Or(opts.MaxNodes, defaultMaxNodes), nodes)
	opts.enoughNodes, opts.lastFirst, opts.byModules = how.enoughNodes, how.lastFirst, how.byModules
	opts.division, opts.smallChains = s.division, s.smallChains
	opts.everyMember = opts.everyMember || s.division != nil && !opts.figures
	if opts.enoughNodes == 0 {
		opts.spare = opts.Cache.spareDiagram()
	}
	e, reports, err := evaluateTogether(v.ctx, s.sys, s.targets, opts)
	if opts.spare != nil && opts.spare.Err() != nil { // it may have room without what was there
		opts.spare = nil
		e, reports, err = evaluateTogether(v.ctx, s.sys, s.targets, opts)
	}
	if err != nil {
		return s, nil, err
	}
	answered, left = s.divide(e.targets)
	err = v.use(answered, e, reports)
	if opts.figures {
		opts.Cache.keepDiagram(e.m)
	}
	return answered, left, err
}

// record notes how the targets of a subproblem have ended.
func (v *solver) record(s *subproblem, err error) {
	if err != nil && errors.Is(effort.Err(v.ctx), effort.ErrSpent) {
		err = markov.ErrWork
	}
	for _, i := range s.index {
		v.failed[i] = err
	}
	if !isLargeChain(err) && v.opts.Progress != nil {
		v.done += len(s.targets)
		v.opts.Progress(v.done, len(v.failed))
	}
}

// unanswered reports on a target that has no answer.
func unanswered(err error) *report {
	why, subject := noAnswer, err.Error()
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		why, subject = notDone, "the time was over"
	case errors.Is(err, context.Canceled):
		why, subject = notDone, "interrupted"
	}
	r := &report{}
	r.omit(why, model.Measures()...)
	r.absenceFor(why).subject = subject
	return r
}
