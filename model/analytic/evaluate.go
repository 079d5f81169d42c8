package analytic

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"nines/model/analytic/internal/lists"

	"nines/model"
	"nines/model/analytic/copies"
	"nines/model/analytic/internal/attime"
	"nines/model/analytic/internal/boolean"
	"nines/model/analytic/internal/budget"
	"nines/model/analytic/internal/firstoutage"
	"nines/model/analytic/internal/longrun"
	"nines/model/analytic/internal/result"
	"nines/model/analytic/internal/structure"
	"nines/model/analytic/internal/value"
	"nines/model/bdd"
	"nines/model/internal/effort"
	"nines/model/markov"
)

// A job holds what an evaluation must compute and the limits it must respect. The settings of a single attempt are in a structure.Plan.
type job struct {
	ctx context.Context
	result.Request
	structure.Limits
	purpose            purpose
	targetsSharingWork int                 // the number of targets that share the work on first outages
	progress           func(done, all int) // may be nil
}

// A purpose says what a job builds its decision diagrams for.
type purpose int

const (
	forFigures     purpose = iota // only the reports are used
	forDegraded                   // like forFigures, but optional dependencies must be kept; see dependenceSets
	forPlannedWork                // the diagram is used to find the time lost to announced work
	forExplanation                // the diagram is used for explanations, so everything with a name needs its own structure.Block
)

func (p purpose) needsDiagram() bool { return p >= forPlannedWork }

// inner returns a job for a nested evaluation that computes measures for purpose p. It inherits the context, time and limits of j.
func (j job) inner(p purpose, measures ...model.Measure) job {
	return job{ctx: j.ctx, Request: result.Request{At: j.At, Measures: measures}, Limits: j.Limits, purpose: p, targetsSharingWork: j.targetsSharingWork}
}

// start validates sys and returns the targets with the given names, or all if names is nil. If j.At is 0, start sets it to the mission time of
// sys, or to one year if sys has none.
func (j *job) start(sys *model.System, names []string) ([]model.Target, error) {
	if err := sys.Validate(); err != nil {
		return nil, err
	}
	j.At = cmp.Or(j.At, sys.Mission, model.Year)
	return choose(sys, names)
}

// results implements Evaluate for the targets with the given names, or for all targets if names is nil.
func (j job) results(sys *model.System, names []string) ([]model.Result, []model.Diagnostic, error) {
	targets, err := j.start(sys, names)
	if err != nil {
		return nil, nil, err
	}
	evaluate := j.evaluate
	if !sys.Timeless() {
		evaluate = j.evaluateTimed
	}
	reports, err := evaluate(sys, targets)
	if err != nil {
		return nil, nil, err
	}
	notes := result.Notes(sys, reports)
	return lists.Map(reports, func(r *result.Report) model.Result { return r.Result }), notes, nil
}

// evaluateOne computes the measures that q requests for the named target, and drops the diagnostics. It is used on systems that are derived
// internally from the user's system.
func evaluateOne(ctx context.Context, sys *model.System, target string, q result.Request, limits structure.Limits) (model.Result, error) {
	results, _, err := job{ctx: ctx, Request: q, Limits: limits}.results(sys, []string{target})
	if err != nil {
		return model.Result{}, err
	}
	return results[0], nil
}

// evaluate returns one report for each of targets. whole must be timeless (see model.System.Timeless). Where targets are copies of each other,
// only the first is computed, and its report is reused.
func (j job) evaluate(whole *model.System, targets []model.Target) ([]*result.Report, error) {
	alike := copies.Find(whole, targets)
	originals := lists.Where(len(targets), func(i int) bool { return alike[i].Of == i })
	j.targetsSharingWork = len(targets)
	found, err := j.evaluateEach(whole, lists.Pick(targets, originals))
	if err != nil {
		return nil, err
	}
	reports := make([]*result.Report, len(targets))
	for i, t := range targets {
		if alike[i].Of == i {
			reports[i], found = found[0], found[1:]
		} else {
			reports[i] = reports[alike[i].Of].Renamed(alike[i].Name)
			reports[i].Target = t
		}
	}
	return reports, nil
}

// evaluateEach returns one report for each of targets, without looking for copies. Announced maintenance counts only towards the measure
// model.Planned; all other measures are computed without it.
func (j job) evaluateEach(whole *model.System, targets []model.Target) ([]*result.Report, error) {
	sys, reports := whole.Unannounced(), make([]*result.Report, len(targets))
	var withoutOptional []*result.Report
	failed, err := j.eachDiagram(sys, targets, func(p *subproblem, l *longrun.Solution, some []*result.Report) error {
		for k, r := range some {
			if reports[p.index[k]] = r; p.withoutOptional && r.Has(model.Degraded) {
				withoutOptional = append(withoutOptional, r)
			}
		}
		return j.addFromStartOfCells(l)
	})
	if err != nil {
		return nil, err
	}
	for i, t := range targets {
		if failed[i] != nil {
			reports[i] = result.Unanswered(t, failed[i])
		}
		reports[i].Target = t
	}
	if err := cmp.Or(j.addDegraded(sys, withoutOptional), j.addPlanned(whole, reports)); err != nil {
		return nil, err
	}
	j.addFailures(sys, reports)
	return reports, nil
}

// inOneDiagram evaluates targets in a single decision diagram. It returns the long-run solution and a report for each target that fits within
// plan. The solution is nil if boolean.Sum gave the reports without that diagram.
func (j job) inOneDiagram(sys *model.System, targets []model.Target, plan structure.Plan) (l *longrun.Solution, reports []*result.Report, err error) {
	sum := func(lastResort bool) bool {
		if !j.purpose.needsDiagram() && !plan.ByModules {
			reports = boolean.Sum(j.ctx, sys, targets, j.Request, cmp.Or(plan.Nodes, j.MaxNodes), lastResort)
		}
		return reports != nil
	}
	plan.Limits, plan.Instead = j.Limits, func() bool { return sum(false) }
	s, err := structure.Build(j.ctx, sys, targets, plan)
	if errors.Is(err, structure.ErrReplaced) || errors.Is(err, bdd.ErrNodes) && len(targets) == 1 && sum(true) {
		return nil, reports, nil
	}
	if err == nil {
		l, err = longrun.Solve(s, j.Request)
	}
	if err == nil {
		err = j.addFromStart(l)
	}
	if err != nil {
		return nil, nil, err
	}
	for _, t := range l.Targets {
		// With phase-type approximations there are no bounds on the truncation error, so the truncated share must be negligible.
		if t.Truncation != nil && t.Truncation.Share > 0.01*t.Down {
			if phases, _ := s.Phases(t); phases != nil {
				return nil, nil, fmt.Errorf("%s: %w", t.Target.Name, markov.ErrSize)
			}
		}
		if lost := t.Conclude(); lost != nil {
			t.Omit(model.RoundingError, lost...)
		}
		reports = append(reports, t.Report)
	}
	if j.Budget {
		budget.Add(l)
	}
	return l, reports, s.Err()
}

// addFromStart adds to the targets of l the wanted transient measures, which assume that the system starts as new: point and interval
// availability, MTTF, reliability and data loss.
func (j job) addFromStart(l *longrun.Solution) error {
	first := firstoutage.NewReporter(l.Structure, j.At, j.targetsSharingWork)
	var overTime []*structure.Target
	for _, t := range l.Targets {
		if !j.hasTransientSolution(l, t) {
			continue
		}
		if attime.Applies(l.Structure, t, j.At) && j.Wants(model.PointAvailability, model.IntervalAvailability) {
			overTime = append(overTime, t)
		}
		if l.Division != nil && l.Division.Standbys != nil { // the parts that stand for stacks do not know when these first fail
			t.Omit(model.SteadyStateOnly, model.MTTF, model.Reliability)
		} else if j.Wants(model.MTTF, model.Reliability) {
			first.Add(t, j.Request)
		}
	}
	attime.AddAvailability(l.Structure, overTime, j.At)
	for _, t := range l.Targets {
		if store := l.Sys.StoreOf(t.Target); store != nil && !j.LongRun && j.Wants(firstoutage.DataMeasures...) {
			if err := first.AddDataLoss(t.Report, store); err != nil {
				return err
			}
		}
		if l.Division != nil {
			longrun.EstimateFromStart(t, l.Division.Images, j.At)
		}
	}
	return nil
}

// hasTransientSolution reports whether transient measures are wanted for t and can be computed for every block that affects it. If a block
// prevents that, the reason is recorded in the report of t.
func (j job) hasTransientSolution(l *longrun.Solution, t *structure.Target) bool {
	switch {
	case !j.Wants(result.FromStart...), j.LongRun && l.Division != nil:
		return false
	case slices.ContainsFunc(t.Affecting, (*structure.Block).IsCell):
		t.Omit(model.SteadyStateOnly, result.FromStart...)
		return false
	case !t.HasDynamics(result.FromStart), j.LongRun && t.IsRepaired():
		return false
	}
	i := slices.IndexFunc(t.Affecting, func(b *structure.Block) bool { return l.ChainOf(b) == nil })
	if i >= 0 {
		t.OmitFor(strings.TrimSuffix(l.Subject(t.Affecting[i]).Name, model.DropsSuffix), model.ComplexDeploys, result.FromStart...)
	}
	return i < 0
}

// addDegraded recomputes the measure model.Degraded on the whole system sys, for reports that were computed without optional dependencies.
// Reaching a limit is not an error; the measure is then absent.
func (j job) addDegraded(sys *model.System, reports []*result.Report) error {
	err := j.inner(forDegraded, model.Degraded).addMeasure(sys, reports, model.Degraded, func(r *result.Report, _ *longrun.Solution, _ int, whole *result.Report) {
		r.Adopt(whole, model.Degraded)
	})
	if structure.IsLimit(err) || j.ctx.Err() != nil {
		return nil
	}
	return err
}

// addPlanned adds the measure model.Planned to reports: the time per year for which requests are lost to announced maintenance.
func (j job) addPlanned(sys *model.System, reports []*result.Report) error {
	if sys == sys.Unannounced() || !j.Wants(model.Planned) {
		return nil
	}
	var open []*result.Report
	for _, r := range reports {
		if _, answered := r.Find(model.Unavailability); answered && sys.Announced(r.Target) {
			open = append(open, r)
		} else if answered {
			r.Add(model.Planned, value.Interval{}, value.Basis{})
			r.Conclude()
		}
	}
	j.inner(forPlannedWork, model.Unavailability).addMeasure(sys, open, model.Planned, func(r *result.Report, l *longrun.Solution, k int, with *result.Report) {
		lost, off := l.LostToAnnouncedWork(l.Targets[k]), 0.0
		if u, _ := with.Find(model.Unavailability); u.Bounded {
			off = u.High - u.Low
		}
		r.Add(model.Planned, value.Interval{Low: max(0, lost-off), Best: lost, High: lost + off}.Times(value.Exactly(model.Year)), with.Basis)
	})
	if open == nil || errors.Is(effort.Err(j.ctx), effort.ErrSpent) { // the other figures stand
		return nil
	}
	return j.ctx.Err()
}

// addMeasure evaluates the targets of reports again on sys, and calls add for each to store measure m. add receives the original report r, the
// new solution l, the index k of the target in l, and the new report found. m is marked as absent for targets that reach a limit.
func (j job) addMeasure(sys *model.System, reports []*result.Report, m model.Measure, add func(r *result.Report, l *longrun.Solution, k int, found *result.Report)) error {
	failed, err := j.eachDiagram(sys, targetsOf(reports), func(p *subproblem, l *longrun.Solution, found []*result.Report) error {
		for k := range found {
			add(reports[p.index[k]], l, k, found[k])
		}
		return nil
	})
	for i, r := range reports {
		if err != nil || failed[i] != nil {
			r.Remove(m)
			r.Omit(model.TooManyStates, m)
		}
		r.Conclude()
	}
	return err
}

// addFailures adds model.Failures, the expected number of outages during the mission, to the reports that wantsFailures selects.
func (j job) addFailures(sys *model.System, reports []*result.Report) {
	wanted := j.wantsFailures(sys, targetsOf(reports))
	for _, r := range reports {
		if !wanted(r.Target) || len(r.Values) == 0 {
			continue
		}
		if v, known := attime.Failures(j.ctx, sys, r.Target, j.At, j.Limits); known {
			r.Values = append(r.Values, v)
			r.Conclude()
		} else if j.Measures != nil || slices.ContainsFunc(sys.Requirements, func(q model.Requirement) bool { return q.Measure == model.Failures }) {
			r.Omit(model.TooManyStates, model.Failures)
		}
	}
}

// wantsFailures returns a function that reports whether model.Failures is wanted for one of targets. It is wanted for all if j.Measures lists
// it. If j.Measures is nil and j.LongRun is not set, model.System.Counted decides.
func (j job) wantsFailures(sys *model.System, targets []model.Target) func(model.Target) bool {
	var counted map[string]bool
	if j.Measures == nil && !j.LongRun {
		counted = sys.Counted(targets)
	}
	return func(t model.Target) bool { return counted[t.Name] || slices.Contains(j.Measures, model.Failures) }
}

func targetsOf(reports []*result.Report) []model.Target {
	return lists.Map(reports, func(r *result.Report) model.Target { return r.Target })
}
