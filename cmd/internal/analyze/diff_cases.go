package analyze

import (
	"context"
	"slices"
	"sync"

	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/judge"
	"nines/cmd/internal/words/lists"
	"nines/model"
)

// This file compares two versions in each of their cases and readings.

// compareCases sets v.inCases for the changed targets that have cases in either version.
func (v *Version) compareCases(ctx context.Context, before *Version) {
	changed := slices.DeleteFunc(slices.Clone(v.own.Results), func(r model.Result) bool {
		old := judge.ResultOf(before.own.Results, r.Target.Name)
		return old == nil || v.isUnchanged(r.Target.Name) || !old.Target.HasCases() && !r.Target.HasCases()
	})
	v.inCases = v.engines().CompareCases(ctx, before.System, before.own.Results, v.System, changed)
	for _, r := range changed {
		name := r.Target.Name
		asCompiled := judge.CaseEffect{Before: *judge.ResultOf(before.own.Results, name), After: r, Paired: v.Effects[name].Change}
		v.inCases[name] = slices.Insert(v.inCases[name], 0, asCompiled)
	}
}

// addReadings sets c.InReadings.
func (c *VersionComparison) addReadings(ctx context.Context, before, after *Version) {
	for _, r := range after.System.Readings {
		// The old version may have its targets in several readings of this kind, if their hours differed.
		partnerOf := func(target int) int {
			isSame := func(old int) bool { return before.System.Targets[old].Name == after.System.Targets[target].Name }
			return slices.IndexFunc(before.System.Readings, func(old model.Reading) bool {
				return old.Reason == r.Reason && slices.ContainsFunc(old.Targets, isSame)
			})
		}
		for _, targets := range lists.Group(r.Targets, partnerOf) {
			own, partner := r, partnerOf(targets[0])
			own.Targets = targets
			changes := func() *judge.Changes { return compareInReading(ctx, before, partner, after, own) }
			c.InReadings = append(c.InReadings, judge.Reading{Open: own, Changes: sync.OnceValue(changes)})
		}
	}
}

// compareInReading compares the measures of after in its reading r with those of before in the reading with the index partner,
// or as it is if that is -1. It returns nil if that fails.
func compareInReading(ctx context.Context, before *Version, partner int, after *Version, r model.Reading) *judge.Changes {
	opts := after.options
	needsMore := func(m model.Measure) bool { return m != "" && judge.CanonicalMeasure(m) != model.Unavailability }
	opts.longRun = !slices.ContainsFunc(opts.Watched, needsMore)
	later := after.inReading(r)
	if later == nil {
		return nil
	}
	if partner >= 0 {
		earlier := before.inReading(before.System.Readings[partner])
		if earlier == nil {
			return nil
		}
		var err error
		if before, err = earlier.EvaluateVersion(ctx, opts, nil); err != nil || before.Decision.Invalid != nil {
			return nil
		}
	}
	return compareMeasures(ctx, before, later, opts)
}

// inReading returns an Analyzer of the measures of v in another reading, or nil if that cannot be compiled.
func (v *Version) inReading(r model.Reading) *Analyzer {
	m := *v.Model
	if m.System = answer.InReading(v.System, r); m.System == nil {
		return nil
	}
	m.System.Requirements = nil
	return &Analyzer{Model: &m, Options: v.Options}
}
