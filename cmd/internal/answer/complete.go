package answer

import (
	"context"
	"slices"

	"nines/cmd/internal/lists"
	"nines/model"
	"nines/montecarlo"
)

// fewEvents are simulated for what is missing of targets that have their answer, some tenths of a second.
const fewEvents = 2_000_000

// missing lists the measures of a target that still need a simulation once its long-run averages are known: a number of
// failures, any approximation of unknown error, and a time to failure or reliability that is absent or wide beside an
// estimated unavailability.
func missing(r *model.Result) (all []model.Measure) {
	down, _ := r.Find(model.Unavailability)
	for _, a := range r.Absent {
		for _, m := range a.Measures {
			if a.Open && (m == model.Failures || down.Estimated && (m == model.MTTF || m == model.Reliability)) {
				all = append(all, m)
			}
		}
	}
	for _, v := range r.Values {
		wideEstimate := down.Estimated && (v.Measure == model.MTTF || v.Measure == model.Reliability) && v.Method == model.Approximate && rough(v)
		if wideEstimate || Unranged(v) && !ofLongRun(v.Measure) {
			all = append(all, v.Measure)
		}
	}
	return all
}

// complete simulates what is missing, and takes what is then known to a fifth.
func (a *Answer) complete(ctx context.Context, sys *model.System, opts montecarlo.Options) error {
	wanted := opts.Measures
	opts.Targets, opts.Measures = nil, nil
	for i := range a.Results {
		if open := lists.Filter(missing(&a.Results[i]), func(m model.Measure) bool { return wanted == nil || slices.Contains(wanted, m) }); open != nil {
			opts.Targets, opts.Measures = append(opts.Targets, a.Results[i].Target.Name), append(opts.Measures, open...)
		}
	}
	if opts.Targets == nil || ctx.Err() != nil {
		return nil
	}
	found, err := montecarlo.Simulate(ctx, sys, opts)
	if err != nil {
		return err
	}
	simulated := false
	for _, s := range found.Results {
		r := &a.Results[slices.IndexFunc(a.Results, func(r model.Result) bool { return r.Target.Name == s.Target.Name })]
		open := missing(r)
		settled := replaceUnranged(r, &s)
		if settled != nil {
			simulated = true
		}
		for _, m := range open {
			if slices.Contains(settled, m) {
				continue
			}
			v, known := s.Find(m)
			if was, had := r.Find(m); !known || !v.Bounded || wider(v, 2*wide) || had && was.Bounded && was.High-was.Low <= v.High-v.Low {
				continue
			}
			r.Values, simulated = append(slices.DeleteFunc(r.Values, func(wide model.Value) bool { return wide.Measure == m }), v), true
			for i := range r.Absent {
				if lacks := &r.Absent[i]; slices.Contains(lacks.Measures, m) {
					lacks.Measures = lists.Filter(lacks.Measures, func(other model.Measure) bool { return other != m })
				}
			}
		}
		r.Absent = slices.DeleteFunc(r.Absent, func(x model.Absence) bool { return x.Open && len(x.Measures) == 0 })
		r.Conclude()
	}
	if simulated && a.Simulation == nil {
		a.Simulation = found
	}
	return nil
}
