package analyze

import (
	"context"
	"slices"
	"sync"

	"nines/cmd/internal/judge"
	"nines/model"
)

// This file compares the measures of two versions of a model whose service hours differ.

// addSameHours sets c.InOldHours and c.InNewHours.
func (c *VersionComparison) addSameHours(ctx context.Context, before, after *Version) {
	c.InOldHours = sync.OnceValue(func() *judge.Changes {
		return compareMeasures(ctx, before, after.withHoursOf(before.System), after.options)
	})
	c.InNewHours = sync.OnceValue(func() *judge.Changes {
		old, err := before.withHoursOf(after.System).EvaluateVersion(ctx, before.options, nil)
		if err != nil || old.Decision.Invalid != nil {
			return nil
		}
		return compareMeasures(ctx, old, after.withHoursOf(after.System), after.options)
	})
}

// withHoursOf returns a new Analyzer of the model of v, in which each target has the service hours of its counterpart in
// other. Its verdicts mean nothing, because the limits of windows still refer to the hours of v.
func (v *Version) withHoursOf(other *model.System) *Analyzer {
	hours := map[string]*model.Hours{}
	for _, t := range other.Targets {
		hours[t.Name] = t.Hours
	}
	sys := *v.System
	sys.Readings = nil // They belong to its own hours.
	sys.Targets = slices.Clone(sys.Targets)
	for i := range sys.Targets {
		if names := judge.Counterparts(sys.Targets[i].Name, other.Targets); names != nil {
			sys.Targets[i].Hours = hours[names[0]]
		}
	}
	m := *v.Model
	m.System = &sys
	return &Analyzer{Model: &m, Options: v.Options}
}

// compareMeasures evaluates a later version, and compares its measures with those of before. It returns nil if that
// fails.
func compareMeasures(ctx context.Context, before *Version, later *Analyzer, opts VersionOptions) *judge.Changes {
	c, old, after := startComparison(ctx, before, later, opts)
	if c == nil {
		return nil
	}
	c.addEffects(old, after)
	c.addLives(ctx, old, after)
	c.addReadings(ctx, old, after)
	return &c.Changes
}
