package analyze

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"

	"gonum.org/v1/gonum/floats"

	"nines/cmd/internal/analyze/uncertainty"
	"nines/cmd/internal/judge"
	"nines/cmd/internal/summary"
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
	var rough, missing []string
	for _, old := range before.samplers(after.worthRanging(changed), false /* patient */) {
		now := old // It has the same baseline, and so the same incidents.
		now.Analyzer = after.Analyzer
		if after.options.Brief {
			if after.headlineFillsSummary() && !slices.ContainsFunc(old.names, isMain) {
				continue
			}
			old.allowance = before.own.SideAllowance()
			now.allowance = after.own.SideAllowance()
		}
		was, is, surveyErr := surveyChange(ctx, old, now, params)
		for _, name := range old.names {
			isRough := false
			err := surveyErr
			if is != nil {
				isRough, err = c.addRange(was, is, name, after.Effects[name])
			}
			if isRough {
				rough = append(rough, name)
			} else if err != nil && errors.Is(cmp.Or(surveyErr, err), errUnaffordable) && isMain(name) {
				missing = append(missing, name)
			}
		}
	}
	c.noteRanges(rough, "is a rough estimate with a wider range, because more samples of the params would take too long")
	c.noteRanges(missing, "is not shown, because sampling the params would take too long")
}

func (c *VersionComparison) noteRanges(names []string, predicate string) {
	if len(names) > 0 {
		text := "The likely change of " + model.JoinNames(names) + " " + predicate + "."
		c.Notes = append(c.Notes, rangesNote(text, "Add `--all` to allow more time.")...)
	}
}

// addRange is addRanges for one target, on which the change has the effect e. A rough range comes from fewer samples.
func (c *VersionComparison) addRange(was, is *survey, name string, e *Effect) (isRough bool, err error) {
	var old, now []float64
	r := uncertainty.Change(was.interpolate(name), is.interpolate(name))
	if r == nil {
		if old, now, err = sampledDowntimes(was, is, name); now == nil {
			return false, err
		}
		r = uncertainty.RangeOf(floats.SubTo(make([]float64, len(now)), now, old))
		isRough = len(now) < uncertainty.Points
	}
	isNamed := func(t model.Target) bool { return t.Name == name }
	mayBeAtRisk := hasRequirement(is.System, slices.IndexFunc(is.System.Targets, isNamed))
	before, after := judge.ResultOf(c.Before.Results, name), judge.ResultOf(c.After.Results, name)
	if mayBeAtRisk && isRough {
		setDowntimeRange(before, uncertainty.RangeOf(old))
		setDowntimeRange(after, uncertainty.RangeOf(now))
	} else if mayBeAtRisk {
		was.setDowntimeRange(before)
		is.setDowntimeRange(after)
	}
	if noise := e.Change(model.Downtime); noise != nil {
		r = &model.Range{Low: min(r.Low, noise.Low), High: max(r.High, noise.High)}
	}
	c.Ranges = append(c.Ranges, ChangeRange{Target: name, Range: r})
	return isRough, nil
}

// surveyChange surveys both versions. If a change cannot be interpolated, it lengthens their histories while it can
// afford to. After that, it returns the last surveys together with errUnaffordable.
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
	if longerIs == nil && errors.Is(err, errUnaffordable) {
		return was, is, err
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

// sampledDowntimes returns the yearly downtime of a target in as many samples as both versions can afford. The lists are
// nil unless all these samples are precise.
func sampledDowntimes(was, is *survey, name string) (old, now []float64, err error) {
	n := uncertainty.Points
	if was.allowance != nil {
		n = uncertainty.FewestPoints
	}
	for ; n <= uncertainty.Points; n *= 2 {
		var moreOld, moreNow []float64
		if moreOld, err = was.firstDowntimes(n, name); moreOld != nil {
			moreNow, err = is.firstDowntimes(n, name)
		}
		if errors.Is(err, errSlow) && now != nil {
			break
		}
		if moreNow == nil {
			return nil, nil, err
		}
		old, now = moreOld, moreNow
	}
	return old, now, nil
}

// firstDowntimes returns the yearly downtime of a target in the first n samples, or nil unless all are precise.
func (v *survey) firstDowntimes(n int, name string) (downtimes []float64, err error) {
	first, err := v.evaluateFirst(n)
	for _, r := range first.precise(name) {
		downtimes = append(downtimes, yearlyDowntime(&r))
	}
	return downtimes, err
}
