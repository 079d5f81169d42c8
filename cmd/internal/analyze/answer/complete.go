package answer

import (
	"context"
	"slices"

	"nines/model"
	"nines/montecarlo"
)

// This file runs a follow-up simulation for the measures that still have no usable value after the main simulation.

// followUpEvents limits the simulation of the measures that a target still lacks to a few tenths of a second.
const followUpEvents = 2_000_000

// missingMeasures returns the measures of r that need a follow-up simulation:
//
//   - The number of failures, if it is absent and a simulation may find it.
//   - Every approximation of unknown error (see Unranged), except for long-run averages.
//   - The MTTF and the reliability, if they are absent or have a wide range. This applies only if the unavailability
//     is itself an estimate.
func missingMeasures(r *model.Result) []model.Measure {
	down, _ := r.Find(model.Unavailability)
	needsEstimate := func(m model.Measure) bool {
		isAboutFirstFailure := m == model.MTTF || m == model.Reliability
		return isAboutFirstFailure && down.Estimated
	}
	var all []model.Measure
	for _, a := range r.Absent {
		for _, m := range a.Measures {
			// Open means that a simulation may be able to estimate the absent measures.
			if a.Open && (m == model.Failures || needsEstimate(m)) {
				all = append(all, m)
			}
		}
	}
	for _, v := range r.Values {
		wideEstimate := needsEstimate(v.Measure) && v.Method == model.Approximate && isTooImprecise(v)
		hasUnknownError := Unranged(v) && !isLongRunAverage(v.Measure)
		if wideEstimate || hasUnknownError {
			all = append(all, v.Measure)
		}
	}
	return all
}

// completeMeasures simulates the measures for which a.Results has no usable value, such as an absent time to failure
// (see missingMeasures). It stores the values that come out precise enough in a.Results. If opts.Measures is not nil,
// it simulates only those measures.
func (a *Answer) completeMeasures(ctx context.Context, sys *model.System, opts montecarlo.Options) error {
	wanted := opts.Measures
	opts.Targets = nil
	opts.Measures = nil
	for i := range a.Results {
		lacking := missingMeasures(&a.Results[i])
		if wanted != nil {
			lacking = slices.DeleteFunc(lacking, func(m model.Measure) bool { return !slices.Contains(wanted, m) })
		}
		if len(lacking) > 0 {
			opts.Targets = append(opts.Targets, a.Results[i].Target.Name)
			opts.Measures = append(opts.Measures, lacking...)
		}
	}
	if opts.Targets == nil || ctx.Err() != nil {
		return nil
	}
	found, err := montecarlo.Simulate(ctx, sys, opts)
	if err != nil {
		return err
	}
	for i := range found.Results {
		simulated := &found.Results[i]
		took := takeMissing(resultOf(a.Results, simulated.Target.Name), simulated)
		if took && a.Simulation == nil { // The answer describes the first simulation that it took anything from.
			a.Simulation = found
		}
	}
	return nil
}

// takeMissing gives r the simulated value of each measure that it is missing, and reports whether it changed any value.
// The simulated value must be known to within 20 %, and be more precise than the value that r has. As an exception, a
// simulated value of any precision may replace an approximation of unknown error.
func takeMissing(r, simulated *model.Result) bool {
	lacking := missingMeasures(r)
	replaced := replaceUnranged(r, simulated) // the measures that had an approximation of unknown error
	took := replaced != nil
	for _, m := range lacking {
		v, known := simulated.Find(m)
		const maxHalfWidth = 2 * wideHalfWidth // 20 % of the value
		preciseEnough := known && v.Bounded && !isWiderThan(v, maxHalfWidth)
		if slices.Contains(replaced, m) || !preciseEnough {
			continue
		}
		old, had := r.Find(m)
		oldIsAsPrecise := had && old.Bounded && old.High-old.Low <= v.High-v.Low
		if oldIsAsPrecise {
			continue
		}
		took = true
		setMeasure(r, m, v)
	}
	// Drop the reasons for absence that no longer apply to any measure.
	r.Absent = slices.DeleteFunc(r.Absent, func(a model.Absence) bool { return a.Open && len(a.Measures) == 0 })
	r.Conclude() // adds the measures that follow from the new values
	return took
}

// setMeasure makes v the value of the measure m in r, and removes m from the lists of absent measures.
func setMeasure(r *model.Result, m model.Measure, v model.Value) {
	r.Values = slices.DeleteFunc(r.Values, func(old model.Value) bool { return old.Measure == m })
	r.Values = append(r.Values, v)
	isSame := func(other model.Measure) bool { return other == m }
	for i := range r.Absent {
		r.Absent[i].Measures = slices.DeleteFunc(slices.Clone(r.Absent[i].Measures), isSame)
	}
}
