package analyze

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"

	"nines/cmd/internal/analyze/uncertainty"
	"nines/cmd/internal/judge"
	"nines/cmd/internal/words/failure"
	"nines/model"
)

// This file carries the uncertainty of params over to the results. The middle 90 % of the samples give the likely range
// of a result.

// HasRanges reports whether any param of the model has a range.
func (a *Analyzer) HasRanges() bool { return uncertainty.Params(a.System) != nil }

// Ranges returns the steady-state result of one target, with its likely range and its sensitivity to each param. The
// Note of its unavailability says how accurate they are. It returns an error if they cannot be calculated.
func (a *Analyzer) Ranges(ctx context.Context, target string) (*model.Result, error) {
	found, err := a.Results(ctx, Question{Targets: []string{target}, LongRun: true})
	if err != nil {
		return nil, err
	}
	r := &found.Results[0]
	ranges := a.addRanges(ctx, found.Results, rangeOptions{patient: true})
	notes := append(ranges.missing, a.addSensitivity(ctx, found.Results, uncertainty.Params(a.System), true /* precise */)...)
	if notes != nil {
		return nil, failure.NoValues("%s", notes[0].Summary)
	}
	down, _ := r.Find(model.Unavailability)
	down.Note = "the combined range is estimated by sampling"
	if ranges.relativeError > 0 {
		down.Note = "the ranges are estimates, " + accurateTo(ranges.relativeError)
	}
	if judge.IsSimulated(r) {
		down.Note = "simulated, " + accurateTo(ranges.relativeError)
	}
	SetValue(r, down)
	return r, nil
}

// AddRange adds its likely range to r, which is one of the results of a. It returns a note if the range is missing or
// rough.
func (a *Analyzer) AddRange(ctx context.Context, r *model.Result) []model.Diagnostic {
	results := []model.Result{*r}
	return append(a.addRanges(ctx, results, rangeOptions{}).notes(), a.addSurvivalRanges(ctx, results, false /* patient */)...)
}

type rangeOptions struct {
	patient     bool // see sampler
	allMeasures bool // also the measures that do not follow from the downtime, which need all samples
}

// foundRanges describes the work of addRanges.
type foundRanges struct {
	relativeError float64            // the largest of any interpolated range
	missing       []model.Diagnostic // says why the first missing range is missing
}

// roughError is the relative error of a range that the manual promises without a note.
const roughError = 0.1

// notes returns the notes on ranges that are missing or rough.
func (f foundRanges) notes() []model.Diagnostic {
	if f.relativeError <= roughError {
		return f.missing
	}
	return append(f.missing, rangesNote("The likely range is a rough estimate. "+
		"The downtime at its ends is "+accurateTo(f.relativeError)+".", tryRangeEnds)...)
}

// addRanges adds likely ranges to the values of results, in place. Copies of a result share those values.
func (a *Analyzer) addRanges(ctx context.Context, results []model.Result, opts rangeOptions) foundRanges {
	var found foundRanges
	if !a.HasRanges() {
		return found
	}
	if a.memory.rankedParams == nil {
		a.memory.rankedParams = map[string][]string{}
	}
	for _, s := range a.samplers(results, opts.patient) {
		v, err := s.ownSurvey(ctx)
		if err != nil {
			found.missing = rangesUnknown(err)
			continue
		}
		for _, name := range s.names {
			relativeError, missing := v.setRange(judge.ResultOf(results, name), opts.allMeasures)
			found.relativeError = max(found.relativeError, relativeError)
			a.memory.rankedParams[name] = v.rankedParams(name)
			if missing != nil && ctx.Err() != nil { // the samples were cut short
				missing = rangesUnknown(ctx.Err())
			}
			if found.missing == nil {
				found.missing = missing
			}
		}
	}
	return found
}

// setRange sets the likely ranges of r. It returns their relative error, which is 0 unless they are interpolated, or a
// note that says why the downtime has no range.
func (v *survey) setRange(r *model.Result, allMeasures bool) (float64, []model.Diagnostic) {
	name := r.Target.Name
	if v.known.precise(name) == nil {
		return 0, rangeTooLoose(name)
	}
	if in := v.interpolate(name); in != nil {
		estimates := in.Samples(v.targets(name, allMeasures))
		uncertainty.Spread(r, estimates)
		hasOthers := len(estimates[0].Values) < len(judge.ResultOf(v.known[0], name).Values)
		if allMeasures && hasOthers && v.baseline == nil {
			if all, err := v.evaluateAll(); err == nil {
				uncertainty.Spread(r, all.precise(name))
			}
		}
		return in.Error, nil
	}
	all, err := v.evaluateAll()
	switch {
	case errors.Is(err, errSlow):
		return 0, v.tooSteep(name)
	case err != nil:
		return 0, rangesUnknown(err)
	case all.precise(name) == nil:
		return 0, rangeTooLoose(name)
	}
	uncertainty.Spread(r, all.of(name))
	return 0, nil
}

// worthRanging returns the results that get a likely range by default. In a large model, those are the main results.
func (a *Analyzer) worthRanging(results []model.Result) []model.Result {
	const smallModel = 130 // components and nodes
	if len(a.System.Parts)+len(a.System.Nodes) <= smallModel {
		return results
	}
	return a.mainResults(results)
}

// mainResults returns the results that the user has selected, or else those with a requirement or in the headline. A
// summary shows no other likely range.
func (a *Analyzer) mainResults(results []model.Result) []model.Result {
	if a.Targets != nil {
		return results
	}
	names := a.Expected()
	for _, q := range a.System.Requirements {
		if q.Measure == model.RPO { // It does not follow from the downtime.
			continue
		}
		t := a.System.Targets[q.Target]
		names = append(names, t.Name, judge.ViewOf(a.System, t))
	}
	return slices.DeleteFunc(slices.Clone(results), func(r model.Result) bool { return !slices.Contains(names, r.Target.Name) })
}

// addSensitivity adds to each result its unavailability at both ends of the range of each of params. Unlike in a
// survey, the other params keep their best guesses, so that the two values surround the result. The param with the
// largest effect comes first, and params whose effect is zero or unknown are left out. It returns a note if the
// evaluation fails. precise rules out short histories.
func (a *Analyzer) addSensitivity(
	ctx context.Context, results []model.Result, params []string, precise bool,
) []model.Diagnostic {
	var ends []uncertainty.Choice // for each param, the low end of its range and then the high end
	for _, name := range params {
		ends = append(ends, uncertainty.Choice{name: uncertainty.Low}, uncertainty.Choice{name: uncertainty.High})
	}
	for _, s := range a.samplers(results, precise) {
		s.patient = true
		atEnds, err := s.evaluate(ctx, ends, false /* withCauses */)
		if err != nil {
			return rangesUnknown(err)
		}
		for _, name := range s.names {
			judge.ResultOf(results, name).Sensitivity = a.sensitivity(name, params, atEnds)
		}
	}
	return nil
}

// sensitivity returns the result of addSensitivity for one target, given two samples for each param.
func (a *Analyzer) sensitivity(target string, params []string, atEnds samples) (all []model.Sensitivity) {
	for k, name := range params {
		pair := atEnds[2*k : 2*k+2].precise(target)
		if pair == nil {
			continue
		}
		low, _ := pair[0].Find(model.Unavailability)
		high, _ := pair[1].Find(model.Unavailability)
		if low.Value == high.Value {
			continue
		}
		// Replicas have their own instances of a param. Report the first one.
		i := slices.IndexFunc(a.System.Params, func(p model.Param) bool { return p.Declared == name })
		all = append(all, model.Sensitivity{Param: a.System.Params[i], Low: low.Value, High: high.Value})
	}
	slices.SortStableFunc(all, func(x, y model.Sensitivity) int {
		return cmp.Compare(math.Abs(y.High-y.Low), math.Abs(x.High-x.Low))
	})
	return all
}

// AddUncertainty adds to the explanations their likely ranges and their sensitivity to each param with a range. It
// returns notes on what it could not calculate. allMeasures also asks for the ranges that only JSON shows.
func (a *Analyzer) AddUncertainty(ctx context.Context, e *Explained, allMeasures bool) []model.Diagnostic {
	if !a.HasRanges() {
		return nil
	}
	results := resultsOf(e.Explanations)
	notes := a.addRanges(ctx, a.worthRanging(results), rangeOptions{allMeasures: allMeasures}).notes()
	if failed := a.addSensitivity(ctx, results, uncertainty.Params(a.System), false /* precise */); notes == nil {
		notes = failed
	}
	for i := range results {
		e.Explanations[i].Sensitivity = results[i].Sensitivity
	}
	e.Results = results
	return notes
}
