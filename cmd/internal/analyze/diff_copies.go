package analyze

import (
	"context"
	"slices"

	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/analyze/pitfall"
	"nines/model"
)

// Each copy of a service gets its own copy of the failure domains and dependencies that nothing else uses. This file
// keeps a change from looking harmless only because of that rule.

// NotesOnCopies returns the notes which say that the results of v would differ if copies shared what they depend on.
func (v *Version) NotesOnCopies(ctx context.Context) []model.Diagnostic {
	return v.readingNotes(ctx, v.Results)
}

// JudgeSharedDomains sets MissedIfShared in the requirements of c, which compares before with after.
func (c *VersionComparison) JudgeSharedDomains(ctx context.Context, before, after *Version) {
	var stated, removed []*RequirementChange
	for i := range c.Requirements {
		switch change := &c.Requirements[i]; {
		case change.Before == model.None || before.Decision.Verdicts[change.Before].Status != model.Pass:
		case change.After != model.None:
			stated = append(stated, change)
		case change.IfKept != nil:
			removed = append(removed, change)
		}
	}
	missed := slices.Concat(
		after.missedIfShared(ctx, after.System, stated, func(c *RequirementChange) *model.Verdict {
			return &after.Decision.Verdicts[c.After]
		}),
		after.missedIfShared(ctx, c.WithRemoved, removed, func(c *RequirementChange) *model.Verdict { return c.IfKept }),
	)
	missedBefore := before.missedIfShared(ctx, before.System, missed, func(c *RequirementChange) *model.Verdict {
		return &before.Decision.Verdicts[c.Before]
	})
	for _, change := range missed {
		change.MissedIfShared = !slices.Contains(missedBefore, change)
	}
}

// missedIfShared returns the changes whose requirement sys meets, but would miss if the copies of a service shared
// their failure domains. sys is a compilation of the model of v, and verdictOf returns the verdicts on it.
func (v *Version) missedIfShared(
	ctx context.Context, sys *model.System, changes []*RequirementChange, verdictOf func(*RequirementChange) *model.Verdict,
) (missed []*RequirementChange) {
	var met []*RequirementChange
	var requirements []*model.Requirement
	for _, change := range changes {
		verdict := verdictOf(change)
		if verdict.Status == model.Pass && !v.isUnchanged(sys.Targets[verdict.Requirement.Target].Name) {
			met = append(met, change)
			requirements = append(requirements, verdict.Requirement)
		}
	}
	shared := pitfall.WithSharedDomains(sys, v.Diagnostics)
	if met == nil || shared == nil {
		return nil
	}
	found, err := v.engines().Decide(ctx, shared, requirements, answer.DecideOptions{Effort: answer.Limited})
	if err != nil {
		return nil
	}
	for i, change := range met {
		if found.Verdicts[i].Status == model.Fail {
			missed = append(missed, change)
		}
	}
	return missed
}
