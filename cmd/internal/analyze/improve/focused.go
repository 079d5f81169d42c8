package improve

import (
	"context"

	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/words/summary"
	"nines/model"
)

// FindFor is Find for q, a requirement that limits the loss which x explains. The same searches run on that loss. The
// plan then gets the real unavailabilities, so that its fields keep their meanings.
func FindFor(ctx context.Context, q *model.Requirement, x *summary.Focused, opts Options) (*model.Plan, error) {
	byDowntime := opts.Rater
	opts.Rater = byDowntime.Focused(x)
	opts.Allowed = x.Focus.Allowed(q)
	opts.limit = q
	plan, err := findGrowing(ctx, x.Target.Name, opts)
	if err != nil {
		return nil, err
	}
	plan.Allowed = 1
	if own := plan.WithoutVendor; own != nil && own.Measure == model.Unavailability { // It is a loss already.
		own.Measure = model.Outages
	} else if own != nil {
		*own = x.Focus.Loss(*own)
	}
	if plan.Partial { // The steps so far have no time to be rated.
		plan.Steps = nil
		ctx = context.WithoutCancel(ctx)
	}
	return plan, restate(ctx, plan, q, opts.Rater, byDowntime)
}

// restate replaces the losses in a plan for q by unavailabilities, and adds the values of the measure of q.
func restate(ctx context.Context, plan *model.Plan, q *model.Requirement, byLoss, byDowntime *answer.Rater) error {
	name := plan.Target.Name
	unchanged, err := byLoss.Unchanged(ctx, name)
	if err != nil {
		return err
	}
	plan.Goal = &model.WindowGoal{Requirement: q, Before: unchanged.Value, After: unchanged.Value}
	previous, err := byDowntime.Unchanged(ctx, name)
	if err != nil {
		return err
	}
	plan.Before = previous.Down
	plan.Bought = previous.Down.Value
	for i := range plan.Steps {
		step := &plan.Steps[i]
		change := answer.Change{Edits: (&model.Plan{Steps: plan.Steps[:i+1]}).Edits(), Target: name, Task: answer.Trial}
		loss, err := rateLike(ctx, byLoss, change, unchanged.Value)
		if err != nil {
			return err
		}
		down, err := rateLike(ctx, byDowntime, change, plan.Before)
		if err != nil {
			return err
		}
		step.Simulated = nil
		step.SavedLow, step.SavedHigh = 0, 0
		answer.SetSaving(&step.Improvement, previous, down, plan.Target.Year())
		step.Value = &loss.Value
		plan.Goal.After = loss.Value
		previous = down
	}
	plan.After = previous.Down
	return nil
}

// rateLike rates a change by simulation if the value without it was simulated, and otherwise tries the solver first.
func rateLike(ctx context.Context, rater *answer.Rater, c answer.Change, unchanged model.Value) (answer.Rating, error) {
	if unchanged.Method == model.Simulated {
		return rater.Simulate(ctx, c)
	}
	return rater.Rate(ctx, c, isPrecise)
}
