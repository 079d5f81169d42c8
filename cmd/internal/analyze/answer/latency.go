package answer

import (
	"context"
	"fmt"

	"nines/cmd/internal/analyze/latency"
	"nines/cmd/internal/judge"
	"nines/cmd/internal/words/quantity"
	"nines/model"
	"nines/montecarlo"
)

// This file decides the requirements with `answers within`.

// answers decides a requirement on latency. The solver finds the shares of the requests that fail or take each route.
// If it cannot, they are simulated, and simulated again for longer if that leaves the requirement undecided.
func (d *decider) answers(ctx context.Context, q *model.Requirement) (model.Verdict, error) {
	c, err := latency.New(d.sys, q)
	if err != nil {
		return model.Verdict{Requirement: q, Status: model.Undecided, Reason: err.Error(), Help: latency.HelpWithBranches}, nil
	}
	c.IsRough = d.opts.RoughValues && d.opts.Effort == Limited
	question := Question{Measures: []model.Measure{}, LongRun: true}
	solved, err := d.solveChecked(ctx, c.System, question)
	if err != nil {
		return model.Verdict{}, err
	}
	v, found := judgeLatency(q, c, solved)
	for _, isRetry := range []bool{false, true} {
		isRough := !isRetry && v.Value != nil && isTooImprecise(*v.Value)
		if !v.Open && !isRough || d.opts.Effort == SolverOnly || isRetry && d.opts.Effort != Full {
			break
		}
		simulated, err := d.simulateRoutes(ctx, c.System, solved, isRetry)
		if err != nil {
			return model.Verdict{}, err
		}
		v, found = judgeLatency(q, c, simulated.Results)
		d.addSimulation(v, *simulated)
	}
	if v.Status != model.Fail && q.Latency.Conflict != "" {
		return model.Verdict{Requirement: q, Status: model.Undecided, Reason: q.Latency.Conflict, Help: q.Latency.Help}, nil
	}
	if v.Value == nil {
		return v, nil
	}
	v.Remarks = []string{fmt.Sprintf("%s slow, %s failed", roughShare(found.Slow), roughShare(found.Failed))}
	if v.Status == model.Fail && d.opts.Effort != Limited { // A search does not read the cause.
		v.Remarks = append(v.Remarks, "main cause: "+d.causeOfLateRequests(ctx, c, found))
	}
	v.Remarks = append(v.Remarks, "assumes no queueing, and calls in sequence")
	return v, nil
}

// roughShare formats a share as a percentage with two significant digits.
func roughShare(share float64) string {
	switch {
	case share == 0:
		return "0 %"
	case share < 1e-6:
		return "under 0.0001 %"
	}
	return quantity.Significant(100*share, 2) + " %"
}

// simulateRoutes simulates the targets of sys whose solved results are not exact. Its results include the exact ones.
func (d *decider) simulateRoutes(
	ctx context.Context, sys *model.System, solved []model.Result, isRetry bool,
) (*Simulation, error) {
	opts := d.recoveryLimits(isRetry)
	opts.Measures = []model.Measure{}
	opts.NoMission = true
	var results []model.Result
	for _, r := range solved {
		if down, known := r.Find(model.Unavailability); known && down.Method == model.Exact {
			results = append(results, r)
		} else {
			opts.Targets = append(opts.Targets, r.Target.Name)
		}
	}
	if opts.Targets == nil {
		return &Simulation{Results: solved}, nil
	}
	// Each target in each of two simulations gets a share of the risk of a wrong verdict.
	opts.Confidence = 1 - (1-opts.Confidence)/float64(2*len(opts.Targets))
	ctx, cancel := d.untilDeadline(ctx)
	defer cancel()
	found, err := montecarlo.Simulate(ctx, sys, opts)
	if err != nil {
		return nil, err
	}
	found.Results = append(results, found.Results...)
	return found, nil
}

// judgeLatency returns the verdict on q from the results for the targets of c.System, and the answer that it rests on.
func judgeLatency(q *model.Requirement, c *latency.Calculation, results []model.Result) (model.Verdict, latency.Answer) {
	var down []model.Value
	for _, t := range c.System.Targets {
		r := judge.ResultOf(results, t.Name)
		value, known := r.Find(model.Unavailability)
		if !known { // Judge finds the reason
			v := (&model.Requirement{Measure: model.Unavailability}).Judge(r)
			v.Requirement = q
			return v, latency.Answer{}
		}
		down = append(down, value)
	}
	found := c.Answer(down)
	v := judgeValue(q, found.Value)
	if v.Status == model.Undecided && found.Doubt != nil {
		v.Open = false
		v.Reason = found.Doubt.Reason
		v.Help = found.Doubt.Help
	}
	return v, found
}

// causeOfLateRequests names the main cause of the slow requests or of the failed ones, whichever are more.
func (d *decider) causeOfLateRequests(ctx context.Context, c *latency.Calculation, found latency.Answer) string {
	if found.Slow > found.Failed {
		switch step := c.SlowestStep(found); {
		case step == nil:
		case step.Tries != nil && step.Tries.Exhausted:
			return "failed requests to " + step.Name + " before a retry or fallback"
		case step.Tries != nil && step.Tries.Pauses != nil:
			return "hangs of " + step.Name
		case step.Tries != nil:
			return "retries of requests to " + step.Name
		default:
			return "the latency of " + step.Name
		}
	}
	if d.opts.Effort == Full {
		q := Question{Targets: []string{c.System.Targets[0].Name}, Measures: []model.Measure{}, LongRun: true, Causes: true}
		failures, err := d.engines.For(recoveryCause).evaluateAsCompiled(ctx, d.sys, q)
		if err == nil && len(failures.Results[0].Budget) > 0 {
			causes, _ := judge.Causes(failures.Results[0].Budget, true)
			return "failed requests, above all because of " + causes[0].Label()
		}
	}
	return "failed requests"
}
