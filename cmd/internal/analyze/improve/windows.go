package improve

import (
	"context"
	"fmt"
	"strings"

	"nines/cmd/internal/analyze/answer"
	"nines/model"
	"nines/montecarlo"
)

// windowsCode is the code of the notes that WindowNotes returns.
const windowsCode = "N238"

// IsWindowed reports whether q asks that a share of time windows meet a threshold, as in `in 30d with 95%`.
// A window that meets the threshold is called good.
func IsWindowed(q *model.Requirement) bool {
	goodShare := q.Confidence.P // 0 for a requirement on an average
	return q.Survives == nil && goodShare > 0
}

// WindowNotes returns a note for each windowed requirement of a service (see IsWindowed). The note warns that plans
// ignore the requirement, and says whether a short simulation finds it met. sys is the model with the service's plan
// applied. Set changed if that plan has any steps.
func WindowNotes(ctx context.Context, sys *model.System, service string, changed bool) (notes []model.Diagnostic) {
	var list []*model.Requirement
	for i := range sys.Requirements {
		if q := &sys.Requirements[i]; IsWindowed(q) && sys.Targets[q.Target].Name == service {
			list = append(list, q)
		}
	}
	if list == nil {
		return nil
	}
	decision, err := decideBySimulation(ctx, sys, list, montecarlo.Options{Seed: answer.Seed, Events: quickEvents})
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
		if changed {
			state += " after the changes"
			help = "Run `nines check` on the changed model to test it and to get a fix if it is missed."
		}
		notes = append(notes, model.Diagnostic{
			Severity: model.Note,
			Code:     windowsCode,
			Summary: fmt.Sprintf("`%s` %s. Plans aim only for the average availability, not for a share of good windows.",
				strings.TrimPrefix(q.Text, "require "), state),
			Help: help,
		})
	}
	return notes
}
