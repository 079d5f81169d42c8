package improve

import (
	"context"
	"fmt"

	"nines/cmd/internal/analyze/answer"
	"nines/model"
)

// windowsCode is the code of the notes that WindowNotes returns.
const windowsCode = "N238"

// WindowNotes returns a note for each windowed requirement of a service (see answer.IsWindowed). It leaves out the
// one that plan aims for. The note warns that the plan ignores the requirement, and says whether a short simulation
// finds it met. sys is the model with the plan applied.
func WindowNotes(
	ctx context.Context, engines answer.Engines, sys *model.System, plan *model.Plan,
) (notes []model.Diagnostic) {
	var list []*model.Requirement
	for i := range sys.Requirements {
		q := &sys.Requirements[i]
		isGoal := plan.Windows != nil && plan.Windows.Requirement.Text == q.Text
		if answer.IsWindowed(q) && sys.Targets[q.Target].Name == plan.Target.Name && !isGoal {
			list = append(list, q)
		}
	}
	if list == nil {
		return nil
	}
	opts := answer.DecideOptions{Effort: answer.Limited, SimulateAll: true}
	decision, err := engines.For(answer.Trial).Decide(ctx, sys, list, opts)
	for k, q := range list {
		state := "may be missed"
		if err == nil {
			switch decision.Verdicts[k].Status {
			case model.Fail:
				state = "is missed"
			case model.Pass:
				state = "is met"
			}
		}
		help := "Run `nines check` to test it and to get a fix if it is missed."
		if len(plan.Steps) > 0 {
			state += " after the changes"
			help = "Run `nines check` on the changed model to test it and to get a fix if it is missed."
		}
		notes = append(notes, model.Diagnostic{
			Severity: model.Note,
			Code:     windowsCode,
			Summary: fmt.Sprintf("`%s` %s. This plan does not aim for it.",
				TextOf(q), state),
			Help: help,
		})
	}
	return notes
}
