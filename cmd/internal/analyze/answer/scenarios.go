package answer

import (
	"context"
	"slices"

	"nines/cmd/internal/judge"
	"nines/model"
)

// maxRatedScenarios limits the scenarios that an explanation compares with its fixes.
const maxRatedScenarios = 6

// addBestScenario sets l.Scenario. Its author has already thought of that change, so it matters only if it beats the
// first fix.
func (l *FixList) addBestScenario(ctx context.Context) {
	best := judge.LeastSaving * l.Down * l.Target.Year()
	if helpful := helpfulFixes(l.Explanation); helpful != nil {
		best += max(slices.MinFunc(helpful, judge.CompareFixes).Saved, 0)
	}
	scenarios := l.rater.Text.Scenarios()
	for _, s := range scenarios[:min(len(scenarios), maxRatedScenarios)] {
		if ctx.Err() == nil && l.maySave(ctx, s, best) && l.rate(ctx, &s) && s.Saved > best && !s.WithinNoise() {
			best = s.Saved
			l.Scenario = &s
		}
	}
}

// maySave reports whether a change may save more than the given seconds per year. A short history can rule that out.
func (l *FixList) maySave(ctx context.Context, change model.Improvement, seconds float64) bool {
	if seconds >= l.Down*l.Target.Year() {
		return false
	}
	if l.loss().Method != model.Simulated {
		return true
	}
	before, _ := l.rater.Unchanged(ctx, l.Target.Name)
	after, err := l.rater.Screen(ctx, change.Edits, l.Target.Name)
	return err != nil || Saving(before, after).High*l.Target.Year() > seconds
}
