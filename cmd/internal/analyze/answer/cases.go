package answer

import (
	"context"
	"slices"
	"sync"

	"nines/cmd/internal/judge"
	"nines/model"
	"nines/model/derive"
)

// This file runs a model together with its cases; see model.Case. Evaluate, Approximate, Explain and Decide all go through
// it, so their callers cannot forget them. Package judge combines them.

// An evaluator answers a question on a system as it was compiled. It returns nil if that fails.
type evaluator func(*model.System, Question) []model.Result

func (e Engines) bestResults(ctx context.Context) evaluator {
	return func(sys *model.System, q Question) []model.Result {
		if a, err := e.evaluateAsCompiled(ctx, sys, q); err == nil {
			return a.Results
		}
		return nil
	}
}

func (e Engines) solvedResults(ctx context.Context) evaluator {
	return func(sys *model.System, q Question) []model.Result {
		results, _, _ := e.Solve(ctx, sys, q)
		return results
	}
}

// Evaluate returns the best available result for each target of sys, with its cases. A limit of the solver is not an error,
// because the target is then simulated. Other errors of the solver and the simulator are returned.
func (e Engines) Evaluate(ctx context.Context, sys *model.System, q Question) (*Answer, error) {
	a, err := e.evaluateAsCompiled(ctx, sys, q)
	if err == nil && ctx.Err() == nil {
		addCases(sys, a.Results, q, e.bestResults(ctx))
	}
	return a, err
}

// Approximate is Evaluate without the simulator. A limit of the solver is an error.
func (e Engines) Approximate(ctx context.Context, sys *model.System, q Question) (*Answer, error) {
	results, notes, err := e.Solve(ctx, sys, q)
	if err == nil && !q.LongRun {
		err = e.SolveMissionDurability(ctx, sys, results, q)
	}
	addCases(sys, results, q, e.solvedResults(ctx))
	return &Answer{Results: results, Notes: notes}, err
}

// AddCases gives their cases to the results of a simulation that the caller has run for the period at.
func (e Engines) AddCases(ctx context.Context, sys *model.System, results []model.Result, at float64) {
	addCases(sys, results, Question{At: at}, e.bestResults(ctx))
}

// addCases sets the Cases of the results of sys, which answer q. A case that cannot be calculated gets no values.
func addCases(sys *model.System, results []model.Result, q Question, evaluate evaluator) {
	q.Causes = false
	q.Answered = nil
	q.Simulating = nil
	for _, c := range sys.Cases {
		var selected []*model.Result
		q.Targets = nil
		for _, t := range c.Targets {
			isSkipped := sys.Targets[t].Assumes.OnlyRepairs && slices.Contains(q.Minor, sys.Targets[t].Name)
			if r := judge.ResultOf(results, sys.Targets[t].Name); r != nil && !isSkipped {
				selected = append(selected, r)
				q.Targets = append(q.Targets, r.Target.Name)
			}
		}
		var found []model.Result
		if selected != nil && c.System != nil {
			found = evaluate(systemOf(c, sys), q)
		}
		for _, r := range selected {
			inCase := model.Result{Target: r.Target}
			if known := judge.ResultOf(found, r.Target.Name); known != nil {
				inCase = *known
			}
			r.Cases = append(r.Cases, inCase)
		}
	}
}

// inCase returns what results, which are those of sys, hold for the case with the index k.
func inCase(sys *model.System, k int, results []model.Result) (found []model.Result) {
	earlier := model.System{Cases: sys.Cases[:k]}
	for _, t := range sys.Cases[k].Targets {
		if r := judge.ResultOf(results, sys.Targets[t].Name); r != nil && len(r.Cases) == len(sys.CasesOf(t)) {
			found = append(found, r.Cases[len(earlier.CasesOf(t))])
		}
	}
	return found
}

// systemOf returns the system of c, a case of sys, with what a command may have changed in sys after loading it.
func systemOf(c model.Case, sys *model.System) *model.System {
	other := withMissionOf(sys, c.System)
	other.Targets = slices.Clone(other.Targets)
	for _, i := range c.Targets {
		other.Targets[i].Hours = sys.Targets[i].Hours
	}
	return other
}

// withMissionOf returns a copy of other that has the mission of sys.
func withMissionOf(sys, other *model.System) *model.System {
	other = new(*other)
	other.Mission = sys.Mission
	other.MissionStated = sys.MissionStated
	return other
}

// Support adds to verdicts on sys all that judge.Settle needs. Decide does that by itself. opts say how much effort the
// verdicts had.
func (e Engines) Support(ctx context.Context, sys *model.System, verdicts []model.Verdict, opts DecideOptions) {
	for i := range verdicts {
		if v := &verdicts[i]; judge.NeedsBasis(sys, v) {
			v.Basis = e.steadyState(ctx, sys, sys.Targets[v.Requirement.Target].Name, opts)
		}
	}
	for k := range sys.Cases {
		e.decideCase(ctx, sys, k, verdicts, opts)
	}
	e.decideReadings(ctx, sys, verdicts, opts)
}

// steadyState returns the long-run averages of the named target, as the caller of Decide has them, or nil.
func (e Engines) steadyState(ctx context.Context, sys *model.System, name string, opts DecideOptions) *model.Result {
	q := Question{Targets: []string{name}, LongRun: true}
	var found *Answer
	var err error
	switch known := judge.ResultOf(opts.Known, name); {
	case opts.Evaluate != nil:
		found, err = opts.Evaluate(ctx, q.Targets)
	case known != nil && IsFinal(known, model.Outages):
		return known
	case opts.Effort == SolverOnly:
		found, err = e.Approximate(ctx, sys, q)
	default:
		found, err = e.Evaluate(ctx, sys, q)
	}
	if err != nil {
		return nil
	}
	return judge.ResultOf(found.Results, name)
}

// decideCase adds to InCases the verdicts in the case of sys with the index k.
func (e Engines) decideCase(ctx context.Context, sys *model.System, k int, verdicts []model.Verdict, opts DecideOptions) {
	c := sys.Cases[k]
	selected := selectVerdicts(verdicts, func(v *model.Verdict) bool {
		hasResult := v.Status != model.Undecided || v.Value != nil
		return hasResult && slices.Contains(c.Targets, v.Requirement.Target) && judge.CasesMatter(sys, v.Requirement)
	})
	if selected == nil {
		return
	}
	mayBeDecided := func(v *model.Verdict) bool { return !judge.CasesContradict(append([]model.Verdict{*v}, v.InCases...)) }
	if c.Repair > 0 && opts.Effort < Quick && !slices.ContainsFunc(selected, mayBeDecided) { // Only the values still matter.
		opts.Effort = Quick
		opts.FillGaps = true
	}
	opts.Known = inCase(sys, k, opts.Known)
	if evaluate := opts.Evaluate; evaluate != nil {
		opts.Evaluate = func(ctx context.Context, names []string) (*Answer, error) {
			found, err := evaluate(ctx, names)
			if err != nil {
				return nil, err
			}
			return &Answer{Results: inCase(sys, k, found.Results)}, nil
		}
	}
	if c.System != nil {
		c.System = systemOf(c, sys)
	}
	for i, found := range e.decideAgain(ctx, sys, c.System, selected, opts) {
		selected[i].InCases = append(selected[i].InCases, found)
	}
}

// DecideIn returns the verdict of `nines eval` on the requirement of v in other, which is sys with other assumptions. It is
// undecided if other is nil.
func (e Engines) DecideIn(ctx context.Context, sys, other *model.System, v *model.Verdict) model.Verdict {
	opts := DecideOptions{Effort: Quick, Evaluated: true, RoughValues: true, FillGaps: true}
	if other != nil {
		opts = e.withOwnResults(ctx, other, []*model.Requirement{v.Requirement}, opts)
	}
	return e.decideAgain(ctx, sys, other, []*model.Verdict{v}, opts)[0]
}

// withOwnResults returns opts with results of sys as good as those that they had of another system.
func (e Engines) withOwnResults(ctx context.Context, sys *model.System, requirements []*model.Requirement, opts DecideOptions) DecideOptions {
	if opts.Evaluate != nil {
		opts.Evaluate = func(ctx context.Context, names []string) (*Answer, error) {
			return e.Evaluate(ctx, sys, Question{Targets: names, LongRun: true})
		}
	}
	if q := Lacking(sys, requirements, nil); opts.Effort == Quick && opts.Evaluated && len(q.Targets) > 0 {
		if found, err := e.For(Results).Evaluate(ctx, sys, q); err == nil {
			opts.Known = found.Results
		}
	}
	return opts
}

// decideAgain returns the settled verdicts of other, a case of sys, on the requirements of some verdicts. They are undecided
// if other is nil or invalid.
func (e Engines) decideAgain(ctx context.Context, sys, other *model.System, verdicts []*model.Verdict, opts DecideOptions) []model.Verdict {
	requirements := requirementsOf(verdicts)
	for i := 0; other != nil && i < len(requirements); i++ {
		requirements[i] = restated(requirements[i], sys, other)
	}
	return e.decideRestated(ctx, other, requirements, opts)
}

// decideRestated is decideAgain for requirements on other.
func (e Engines) decideRestated(ctx context.Context, other *model.System, requirements []*model.Requirement, opts DecideOptions) []model.Verdict {
	if other != nil {
		var names []string
		for _, q := range requirements {
			names = append(names, other.Targets[q.Target].Name)
		}
		if opts.Risks != nil {
			opts.Risks = sync.OnceValue(func() []judge.Risk {
				risks := SLOs(other, names)
				e.For(Results).SimulateRisks(ctx, other, risks)
				return risks
			})
		}
		if d, err := e.Decide(ctx, other, requirements, opts); err == nil {
			for i := range d.Verdicts {
				judge.Settle(other, &d.Verdicts[i])
			}
			return d.Verdicts
		}
	}
	var undecided []model.Verdict
	for _, q := range requirements {
		undecided = append(undecided, model.Verdict{Requirement: q, Status: model.Undecided})
	}
	return undecided
}

// restated returns q, a requirement on sys, for a case or a reading of sys that has its target. It may be one that the model
// does not state.
func restated(q *model.Requirement, sys, other *model.System) *model.Requirement {
	stated := derive.RestatedRequirement(other, q, sys)
	target := targetIn(other, sys, q)
	if stated == nil && target == q.Target {
		return q
	}
	moved := *q
	moved.Target = target
	if stated == nil {
		return &moved
	}
	moved.Survives = stated.Survives
	moved.Latency = stated.Latency
	if hasOtherHours := sys.Targets[q.Target].Year() != other.Targets[target].Year(); hasOtherHours {
		moved.Bound = stated.Bound // The limit for a window refers to them.
	}
	return &moved
}

// targetIn returns the index in other of the target of q, a requirement on sys, or model.None. A reading can have further
// copies of a service.
func targetIn(other, sys *model.System, q *model.Requirement) int {
	return slices.IndexFunc(other.Targets, func(t model.Target) bool { return t.Name == sys.Targets[q.Target].Name })
}

func selectVerdicts(verdicts []model.Verdict, isSelected func(*model.Verdict) bool) (selected []*model.Verdict) {
	for i := range verdicts {
		if isSelected(&verdicts[i]) {
			selected = append(selected, &verdicts[i])
		}
	}
	return selected
}

func requirementsOf(verdicts []*model.Verdict) (requirements []*model.Requirement) {
	for _, v := range verdicts {
		requirements = append(requirements, v.Requirement)
	}
	return requirements
}
