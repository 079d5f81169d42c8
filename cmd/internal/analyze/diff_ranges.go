package analyze

import (
	"context"
	"errors"
	"math"
	"slices"

	"gonum.org/v1/gonum/floats"

	"nines/cmd/internal/analyze/uncertainty"
	"nines/cmd/internal/judge"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/summary"
	"nines/model"
)

// A ChangeRange is the likely range of the change in a target's downtime, in seconds per year.
type ChangeRange struct {
	Target string
	Range  *model.Range
}

// addRanges evaluates both versions for the same samples of the uncertain params. For each target, it records the
// likely range of the change in downtime, which holds the middle 90 % of the samples. A target with a requirement also gets
// the likely range of its downtime in both versions.
//
// It leaves out a target that is new or unchanged, whose change is not known precisely in every sample, or for which
// sampling is slow or fails. In a brief comparison, the samples of each version are a side result.
func (c *VersionComparison) addRanges(ctx context.Context, before, after *Version) {
	params := uncertainty.Params(before.System, after.System)
	if params == nil {
		return
	}
	const slight = 0.02 // of the downtime; a smaller change is not worth a simulation for each sample
	changed := slices.DeleteFunc(slices.Clone(before.Found.Results), func(r model.Result) bool {
		return judge.ResultOf(after.Found.Results, r.Target.Name) == nil || after.isUnchanged(r.Target.Name) ||
			isSimulatedChangeBelow(slight, &r, after.Effects[r.Target.Name])
	})
	if after.Skipped != nil && after.headlineFillsSummary() {
		changed = slices.DeleteFunc(changed, func(r model.Result) bool { return !slices.Contains(after.Found.Headline, r.Target.Name) })
	}
	main := after.mainResults(changed)
	isMain := func(name string) bool { return judge.ResultOf(main, name) != nil }
	var widened, missing []string
	for _, old := range before.samplers(after.worthRanging(changed), false /* patient */) {
		now := old // It has the same baseline, and so the same incidents.
		now.Analyzer = after.Analyzer
		if after.options.Brief {
			if after.headlineFillsSummary() && !slices.ContainsFunc(old.names, isMain) {
				continue
			}
			old.allowance = before.own.SideAllowance()
			now.allowance = before.own.SideAllowance()
		}
		was, is, err := surveyChange(ctx, old, now, params)
		if errors.Is(err, errSlow) && (old.allowance.FellShort() || now.allowance.FellShort()) {
			missing = append(missing, lists.Filter(old.names, isMain)...)
		}
		if err != nil {
			continue
		}
		var open []string
		for _, name := range old.names {
			if !c.addRange(was, is, name, after.Effects[name]) && isMain(name) {
				open = append(open, name)
			}
		}
		if !old.allowance.FellShort() && !now.allowance.FellShort() {
			continue
		}
		for _, name := range open {
			if c.addWideRange(was, is, name) {
				widened = append(widened, name)
			} else {
				missing = append(missing, name)
			}
		}
	}
	c.noteRanges(widened, "has a wider range than usual, because more samples of the params would take too long")
	c.noteRanges(missing, "is not shown, because sampling the params would take too long")
}

func (c *VersionComparison) noteRanges(names []string, predicate string) {
	if len(names) > 0 {
		text := "The likely change of " + model.JoinNames(names) + " " + predicate + "."
		c.Notes = append(c.Notes, rangesNote(text, "Add `--all` to allow more time.")...)
	}
}

// addWideRange is like addRange, but records the smallest and the largest change in a few samples.
func (c *VersionComparison) addWideRange(was, is *survey, name string) bool {
	old, now := sampledDowntimes(was.evaluateFew, is.evaluateFew, name)
	if now == nil {
		return false
	}
	if is.mayBeAtRisk(name) {
		setDowntimeRange(judge.ResultOf(c.Before.Results, name), uncertainty.RangeOf(old))
		setDowntimeRange(judge.ResultOf(c.After.Results, name), uncertainty.RangeOf(now))
	}
	changes := floats.SubTo(now, now, old)
	c.Ranges = append(c.Ranges, ChangeRange{Target: name, Range: &model.Range{Low: slices.Min(changes), High: slices.Max(changes)}})
	return true
}

// mayBeAtRisk reports whether the named target has a requirement, which the ranges of the params could put at risk.
func (a *Analyzer) mayBeAtRisk(name string) bool {
	return hasRequirement(a.System, slices.IndexFunc(a.System.Targets, func(t model.Target) bool { return t.Name == name }))
}

// addRange is addRanges for one target, on which the change has the effect e. It reports whether the range is known.
func (c *VersionComparison) addRange(was, is *survey, name string, e *Effect) bool {
	r := changeRange(was, is, name)
	if r == nil {
		return false
	}
	if is.mayBeAtRisk(name) {
		was.setDowntimeRange(judge.ResultOf(c.Before.Results, name))
		is.setDowntimeRange(judge.ResultOf(c.After.Results, name))
	}
	if noise := e.Change(model.Downtime); noise != nil {
		r = &model.Range{Low: min(r.Low, noise.Low), High: max(r.High, noise.High)}
	}
	c.Ranges = append(c.Ranges, ChangeRange{Target: name, Range: r})
	return true
}

// surveyChange surveys both versions. If a change cannot be interpolated, it lengthens their histories while it can
// afford to.
func surveyChange(ctx context.Context, old, now sampler, params []string) (was, is *survey, err error) {
	if was, err = old.survey(ctx, params); err != nil {
		return nil, nil, err
	}
	if is, err = now.survey(ctx, params); err != nil {
		return nil, nil, err
	}
	lacksRange := func(name string) bool { return uncertainty.Change(was.interpolate(name), is.interpolate(name)) == nil }
	old, wasShort := old.withLongerHistories()
	if !wasShort || !slices.ContainsFunc(old.names, lacksRange) {
		return was, is, nil
	}
	now.baseline = old.baseline
	longerWas, longerIs, err := surveyChange(ctx, old, now, params)
	if errors.Is(err, errSlow) {
		return was, is, nil
	}
	return longerWas, longerIs, err
}

// setDowntimeRange sets the likely range of the downtime of r, and of no other measure.
func (v *survey) setDowntimeRange(r *model.Result) {
	ranged := *r
	ranged.Values = slices.Clone(r.Values)
	v.setRange(&ranged, false /* allMeasures */)
	down, _ := ranged.Find(model.Downtime)
	setDowntimeRange(r, down.Range)
}

func setDowntimeRange(r *model.Result, likely *model.Range) {
	for i, value := range r.Values {
		if value.Measure == model.Downtime {
			r.Values[i].Range = likely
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
	old, now := sampledDowntimes(was.evaluateAll, is.evaluateAll, name)
	if now == nil {
		return nil
	}
	return uncertainty.RangeOf(floats.SubTo(now, now, old))
}

// sampledDowntimes returns the yearly downtime of a target in each sample of two versions. now is nil unless all are
// precise.
func sampledDowntimes(was, is func() (samples, error), name string) (old, now []float64) {
	downtimes := func(evaluate func() (samples, error)) (list []float64) {
		if all, err := evaluate(); err == nil {
			for _, r := range all.precise(name) {
				list = append(list, yearlyDowntime(&r))
			}
		}
		return list
	}
	if old = downtimes(was); old == nil {
		return nil, nil
	}
	return old, downtimes(is)
}
