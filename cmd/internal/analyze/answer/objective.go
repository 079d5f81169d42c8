package answer

import (
	"context"

	"nines/cmd/internal/judge"
	"nines/model"
)

// This file decides objectives, the requirements that have a result of their own (see model.Requirement.IsObjective).
// Each kind has its own calculation, which does not take the steps of Decide.

// isDecidedApart reports whether decideObjective decides q. A limit on the RPO itself is no objective, but needs
// neither engine.
func isDecidedApart(q *model.Requirement) bool { return q.IsObjective() || q.IsAboutLoss() }

// decideObjective stores the verdict on an objective in v. If a calculation fails, v stays undecided and gets the
// reason. The only error that is returned is model.ErrUnsettled.
func (d *decider) decideObjective(ctx context.Context, v *model.Verdict) error {
	var found model.Verdict
	var err error
	switch q := v.Requirement; {
	case q.IsAboutLoss():
		found, err = d.dataLoss(ctx, q)
	case q.Latency != nil:
		found, err = d.answers(ctx, q)
	case q.Survives != nil:
		found, err = d.withShiftedLimits(ctx, q, (*decider).drill)
	default:
		found, err = d.withShiftedLimits(ctx, q, (*decider).recoveries)
	}
	if err != nil {
		return d.leaveUndecided(err, v)
	}
	*v = found
	return nil
}

// addSimulation counts the runs and events of s in d.Simulation, if the value of v is simulated. That value gets the
// confidence level that all its intervals have together.
func (d *decider) addSimulation(v model.Verdict, s Simulation) {
	if v.Value == nil || v.Value.Method != model.Simulated {
		return
	}
	v.Value.Confidence = d.opts.Confidence
	d.countRuns(s)
	d.Simulation.Converged = d.Simulation.Converged && !v.Open
}

// countRuns adds the runs and events of s to d.Simulation.
func (d *decider) countRuns(s Simulation) {
	if d.Simulation == nil {
		d.Simulation = &Simulation{Converged: true}
	}
	d.Simulation.Runs += s.Runs
	d.Simulation.Events += s.Events
}

// SampleStatus returns the status of the objective q in sys, which is one sample of the uncertain params of a model. It
// uses only the solver. Some of the many samples always lie near the threshold, so a precise value decides even if its
// bounds do not.
func (e Engines) SampleStatus(ctx context.Context, sys *model.System, q *model.Requirement) (model.Status, error) {
	d := &decider{engines: e, sys: sys, opts: DecideOptions{Effort: SolverOnly, Unchecked: true}}
	v := model.Verdict{Requirement: q, Status: model.Undecided}
	if err := d.decideObjective(ctx, &v); err != nil {
		return model.Undecided, err
	}
	if v.Status == model.Undecided && v.Value != nil && !isTooImprecise(*v.Value) {
		v = judgeValue(q, model.Share(q.Measure, model.Prob{P: v.Value.Value, Q: v.Value.Complement.Value}))
	}
	verdicts := []model.Verdict{v}
	e.Support(ctx, sys, verdicts, d.opts)
	judge.Settle(sys, &verdicts[0])
	return verdicts[0].Status, nil
}

// judgeValue returns the verdict on q if its measure has the value v.
func judgeValue(q *model.Requirement, v model.Value) model.Verdict {
	return q.Judge(&model.Result{Values: []model.Value{v}})
}
