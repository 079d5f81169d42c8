package answer

import (
	"cmp"
	"context"
	"math"
	"slices"

	"nines/cmd/internal/judge"
	"nines/model"
	"nines/montecarlo"
)

// SLOs returns a risk without values for each availability SLO of the targets, or of all targets if there are none.
// Requirements with the same target, error budget and window share a risk.
func SLOs(sys *model.System, targets []string) []judge.Risk {
	var risks []judge.Risk
	for _, q := range Requirements(sys, targets) {
		t := sys.Targets[q.Target]
		allowed, isSLO := q.ErrorBudget(&t)
		if !isSLO {
			continue
		}
		risk := judge.Risk{Target: t, Allowed: allowed, Window: cmp.Or(q.Window, judge.UsualWindow)}
		i := slices.IndexFunc(risks, func(other judge.Risk) bool { return other.Name() == risk.Name() })
		if i < 0 {
			i = len(risks)
			risks = append(risks, risk)
		}
		risks[i].Requirements = append(risks[i].Requirements, q.Text)
	}
	return risks
}

// SimulateRisks fills in the values of risks from one short simulation, or the obstacles that leave them without any.
// No verdict has to rely on the values, so a failure of the simulation is only an obstacle.
func (e Engines) SimulateRisks(ctx context.Context, sys *model.System, risks []judge.Risk) {
	var open []*judge.Risk
	for i := range risks {
		r := &risks[i]
		switch facts := judge.FactsOf(sys, r.Target); {
		case len(facts.NoRepairTime) > 0:
			r.Obstacle = judge.NoRepairTime
			r.Subjects = facts.NoRepairTime
		case len(facts.Unrepaired) > 0:
			r.Obstacle = judge.NeverRepaired
			r.Subjects = facts.Unrepaired
		default:
			open = append(open, r)
		}
	}
	e.For(sloWindows).burnBudgets(ctx, sys, open, judge.TooFewWindows)
}

// RetryRisks gives a much longer simulation to the risks for which SimulateRisks had too few windows.
func (e Engines) RetryRisks(ctx context.Context, sys *model.System, risks []judge.Risk) {
	var open []*judge.Risk
	for i := range risks {
		if risks[i].Obstacle == judge.TooFewWindows {
			open = append(open, &risks[i])
		}
	}
	e.For(sloRetrial).burnBudgets(ctx, sys, open, judge.NotSimulated)
}

// burnBudgets simulates risks within the limits of e. A risk with too few windows gets the obstacle tooFew.
func (e Engines) burnBudgets(ctx context.Context, sys *model.System, risks []*judge.Risk, tooFew judge.Obstacle) {
	if risks == nil {
		return
	}
	var slos []montecarlo.SLO
	for _, r := range risks {
		target := slices.IndexFunc(sys.Targets, func(t model.Target) bool { return t.Name == r.Target.Name })
		slos = append(slos, montecarlo.SLO{Target: target, Allowed: r.Allowed, Window: r.Window})
	}
	l := e.limit(sys)
	opts := montecarlo.Options{Runs: l.windows, Events: l.events, Seed: e.Seed}
	mayDecide := slices.ContainsFunc(sys.Requirements, func(q model.Requirement) bool { return IsWindowed(&q) })
	if !mayDecide { // see judgeByRisks
		opts.Until = l.until
	}
	values, err := montecarlo.BurnBudgets(ctx, sys, slos, opts)
	for i, r := range risks {
		switch {
		case err != nil:
			r.Obstacle = judge.NotSimulated
		case values[i] == nil:
			r.Obstacle = tooFew
		default:
			r.Obstacle = ""
			r.Values = values[i]
		}
	}
}

// judgeByRisks decides the open requirements on a share of windows from DecideOptions.Risks. Like any known simulated
// value, a share must clear the threshold by a wide margin.
func (d *decider) judgeByRisks() {
	for i := range d.Verdicts {
		v := &d.Verdicts[i]
		q := v.Requirement
		if d.opts.Risks == nil || !v.Open || !IsWindowed(q) {
			continue
		}
		for _, risk := range d.opts.Risks() {
			result := risk.Result()
			missed, known := result.Find(model.WindowMiss)
			if !known || risk.Target.Name != d.targetOf(v) || !slices.Contains(risk.Requirements, q.Text) {
				continue
			}
			met := model.Result{Values: []model.Value{windowsMet(missed)}}
			if found := q.Judge(WithWideIntervals(met)); found.Status != model.Undecided || d.opts.FillGaps {
				*v = found
			}
		}
	}
}

// windowsMet converts a simulated share of missed windows to the share of the windows that meet the limit.
func windowsMet(missed model.Value) model.Value {
	met := missed
	met.Measure = model.Met
	met.At = 0
	met.Value = 1 - missed.Value
	met.Low = 1 - missed.High
	met.High = 1 - missed.Low
	met.Complement = model.Estimate{Value: missed.Value, Low: missed.Low, High: missed.High}
	return met
}

// PlanWindowMiss returns the share of windows in which sys, a model with the changes of plan, misses the plan's goal.
// The window is that of the SLO with the same error budget, if there is one. The result is nil if the share is unknown.
func (e Engines) PlanWindowMiss(ctx context.Context, sys *model.System, plan *model.Plan) *model.Value {
	i := slices.IndexFunc(sys.Targets, func(t model.Target) bool { return t.Name == plan.Target.Name })
	if i < 0 || plan.Allowed <= 0 || plan.Allowed >= 1 {
		return nil
	}
	risks := []judge.Risk{{Target: sys.Targets[i], Allowed: plan.Allowed, Window: judge.UsualWindow}}
	for _, slo := range SLOs(sys, []string{plan.Target.Name}) {
		if slo.Target.Name == plan.Target.Name && math.Abs(slo.Allowed/plan.Allowed-1) < 1e-6 {
			risks[0].Window = slo.Window
			break
		}
	}
	e.SimulateRisks(ctx, sys, risks)
	result := risks[0].Result()
	if missed, known := result.Find(model.WindowMiss); known {
		return &missed
	}
	return nil
}
