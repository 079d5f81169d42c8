package analyze

import (
	"context"
	"slices"
	"sync"

	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/judge"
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
		changes := func() *judge.Changes {
			old := before
			if same := sameReading(r, after.System, before.System); same != nil {
				a := before.inReading(*same)
				if a == nil {
					return nil
				}
				var err error
				if old, err = a.EvaluateVersion(ctx, before.options, nil); err != nil || old.Decision.Invalid != nil {
					return nil
				}
			}
			if a := after.inReading(r); a != nil {
				return compareMeasures(ctx, old, a, after.options)
			}
			return nil
		}
		c.InReadings = append(c.InReadings, judge.Reading{Open: r, Changes: sync.OnceValue(changes)})
	}
}

// sameReading returns the reading of old that corresponds to r, a reading of sys, or nil.
func sameReading(r model.Reading, sys, old *model.System) *model.Reading {
	isShared := func(t int) bool {
		return slices.ContainsFunc(r.Targets, func(own int) bool { return sys.Targets[own].Name == old.Targets[t].Name })
	}
	for _, other := range old.Readings {
		if other.Reason == r.Reason && slices.ContainsFunc(other.Targets, isShared) {
			return &other
		}
	}
	return nil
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
