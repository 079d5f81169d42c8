package analyze

import (
	"context"
	"math"
	"slices"

	"nines/cmd/internal/analyze/uncertainty"
	"nines/cmd/internal/judge"
	"nines/cmd/internal/words/summary"
	"nines/model"
)

// A ChangeRange is the likely range of the change in a target's downtime, in seconds per year.
type ChangeRange struct {
	Target string
	Range  *model.Range
}

// changeRanges evaluates both versions for the same samples of the uncertain params. For each target, it returns the
// likely range of the change in downtime, which holds the middle 90 % of the samples. A target with a requirement also gets
// the likely range of its downtime in both versions.
//
// It leaves out a target that is new or unchanged, or whose change is not known precisely in every sample. It returns
// nil if no param has a range, or if sampling is slow or fails.
func changeRanges(ctx context.Context, before, after *Version) (ranges []ChangeRange) {
	params := uncertainty.Params(before.System, after.System)
	if params == nil {
		return nil
	}
	const slight = 0.02 // of the downtime; a smaller change is not worth a simulation for each sample
	changed := slices.DeleteFunc(slices.Clone(before.Found.Results), func(r model.Result) bool {
		return judge.ResultOf(after.Found.Results, r.Target.Name) == nil || after.isUnchanged(r.Target.Name) ||
			isSimulatedChangeBelow(slight, &r, after.Effects[r.Target.Name])
	})
	if after.Skipped != nil && after.headlineFillsSummary() {
		changed = slices.DeleteFunc(changed, func(r model.Result) bool { return !slices.Contains(after.Found.Headline, r.Target.Name) })
	}
	for _, oldSampler := range before.samplers(after.worthRanging(changed), false /* patient */) {
		was, is, err := surveyBoth(ctx, oldSampler, after.Analyzer, params)
		lacksRange := func(name string) bool { return uncertainty.Change(was.interpolate(name), is.interpolate(name)) == nil }
		for err == nil {
			longer, wasShort := was.withLongerHistories()
			if !wasShort || !slices.ContainsFunc(longer.names, lacksRange) {
				break
			}
			was, is, err = surveyBoth(ctx, longer, after.Analyzer, params)
		}
		if err != nil {
			return nil
		}
		for _, name := range oldSampler.names {
			if r := changeRange(was, is, name); r != nil {
				isNamed := func(t model.Target) bool { return t.Name == name }
				if hasRequirement(after.System, slices.IndexFunc(after.System.Targets, isNamed)) { // it may be at risk
					was.setDowntimeRange(judge.ResultOf(before.Found.Results, name))
					is.setDowntimeRange(judge.ResultOf(after.Found.Results, name))
				}
				if noise := after.Effects[name].Change(model.Downtime); noise != nil {
					r = &model.Range{Low: min(r.Low, noise.Low), High: max(r.High, noise.High)}
				}
				ranges = append(ranges, ChangeRange{Target: name, Range: r})
			}
		}
	}
	return ranges
}

// surveyBoth surveys the old version with s, and the new one with the same baseline, and so the same incidents.
func surveyBoth(ctx context.Context, s sampler, after *Analyzer, params []string) (was, is *survey, err error) {
	if was, err = s.survey(ctx, params); err != nil {
		return nil, nil, err
	}
	s.Analyzer = after
	is, err = s.survey(ctx, params)
	return was, is, err
}

// setDowntimeRange sets the likely range of the downtime of r, and of no other measure.
func (v *survey) setDowntimeRange(r *model.Result) {
	ranged := *r
	ranged.Values = slices.Clone(r.Values)
	v.setRange(&ranged, false /* allMeasures */)
	for i, value := range ranged.Values {
		if value.Measure == model.Downtime {
			r.Values[i].Range = value.Range
		}
	}
}

// headlineFillsSummary reports whether so many headline services have changed that a brief comparison has no room for the
// likely ranges of others.
func (v *Version) headlineFillsSummary() bool {
	moved := 0
	for _, name := range v.Found.Headline {
		if change := v.Effects[name].Change(model.Downtime); change != nil && (change.Low > 0 || change.High < 0) {
			moved++
		}
	}
	return moved >= summary.DetailedChanges
}

// isSimulatedChangeBelow reports whether the old result is simulated, and the effect e is less than a share of it.
func isSimulatedChangeBelow(share float64, old *model.Result, e *Effect) bool {
	down, _ := old.Find(model.Unavailability)
	return judge.IsSimulated(old) && e != nil && math.Abs(e.Difference.Value) < share*down.Value
}

// changeRange returns the range of the new downtime of a target minus the old one, or nil if that is unknown.
func changeRange(was, is *survey, name string) *model.Range {
	if r := uncertainty.Change(was.interpolate(name), is.interpolate(name)); r != nil {
		return r
	}
	changes := make([]float64, uncertainty.Points)
	add := func(v *survey, sign float64) bool {
		all, err := v.evaluateAll()
		if err != nil {
			return false
		}
		results := all.precise(name)
		for i := range results {
			changes[i] += sign * yearlyDowntime(&results[i])
		}
		return results != nil
	}
	if !add(was, -1) || !add(is, 1) {
		return nil
	}
	return uncertainty.RangeOf(changes)
}
