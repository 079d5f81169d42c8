package answer

import (
	"cmp"
	"context"
	"slices"

	"nines/model"
	"nines/model/analytic"
	"nines/montecarlo"
)

// This file finds the durability over a mission. The measure Durability refers to the first year, which may rank two
// stores the wrong way around if one of them is not repaired or wears out.

// lackingMissionDurability returns the results that can lose data and have no precise durability over the period. It
// returns nil if the period is a year.
func lackingMissionDurability(results []model.Result, period float64) []*model.Result {
	if period == model.Year {
		return nil
	}
	var lacking []*model.Result
	for i := range results {
		r := &results[i]
		loss, _ := r.Find(model.DataLoss)
		v := r.MissionDurability
		if max(loss.Value, loss.High) > 0 && (v == nil || Unranged(*v) || isTooImprecise(*v)) {
			lacking = append(lacking, r)
		}
	}
	return lacking
}

// SolveMissionDurability sets the MissionDurability of the results that can lose data. The period is opts.At, or else
// the mission time. A limit of the solver or the end of ctx only leaves the value out.
func SolveMissionDurability(
	ctx context.Context, sys *model.System, results []model.Result, opts analytic.Options,
) error {
	period := cmp.Or(opts.At, sys.Mission, model.Year)
	opts.Targets = nil
	for _, r := range lackingMissionDurability(results, period) {
		opts.Targets = append(opts.Targets, r.Target.Name)
	}
	if opts.Targets == nil {
		return nil
	}
	opts.DataPeriod = period
	opts.Measures = []model.Measure{model.Durability, model.DataLoss}
	opts.Work = cmp.Or(opts.Work, Work(sys))
	solved, _, err := analytic.Evaluate(ctx, sys, opts)
	if err != nil && !IsLimit(err) && ctx.Err() == nil {
		return err
	}
	for i := range solved {
		if v, known := solved[i].Find(model.Durability); known {
			resultOf(results, solved[i].Target.Name).MissionDurability = &v
		}
	}
	return nil
}

// SimulateMissionDurability is like SolveMissionDurability for the results that still lack a precise value. It uses At,
// Until, Events, Confidence, Seed and Workers of opts. If both limits are 0, it takes a few tenths of a second. It
// returns the first simulation that gave a value, or nil.
func SimulateMissionDurability(
	ctx context.Context, sys *model.System, results []model.Result, opts montecarlo.Options,
) (*montecarlo.Report, error) {
	period := cmp.Or(opts.At, sys.Mission, model.Year)
	lacking := lackingMissionDurability(results, period)
	if opts.Until == 0 {
		opts.Events = cmp.Or(opts.Events, followUpEvents)
	}
	var first *montecarlo.Report
	for _, r := range lacking {
		// The data view is up as long as the data exists, so its reliability is the durability. Announced maintenance
		// is no excuse for losing data.
		view := sys.DataViewOf(r.Target)
		view.Maintenances = slices.Clone(view.Maintenances)
		for i := range view.Maintenances {
			view.Maintenances[i].Announced = false
		}
		found, err := montecarlo.Simulate(ctx, view, montecarlo.Options{
			At:         period,
			Measures:   []model.Measure{model.Reliability},
			Until:      cmp.Or(opts.Until, defaultUntil),
			Events:     (opts.Events + int64(len(lacking)) - 1) / int64(len(lacking)),
			Confidence: opts.Confidence,
			Seed:       opts.Seed,
			Workers:    opts.Workers,
		})
		if err != nil {
			return nil, err
		}
		v, known := found.Results[0].Find(model.Reliability)
		if !known || !v.Bounded {
			continue
		}
		old := r.MissionDurability
		if old == nil || Unranged(*old) || v.Complement.High-v.Complement.Low < old.Complement.High-old.Complement.Low {
			v.Measure = model.Durability
			r.MissionDurability = &v
			first = cmp.Or(first, found)
		}
	}
	return first, nil
}
