package answer

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"

	"nines/model"
	"nines/model/analytic"
	"nines/montecarlo"
)

// Explain says why targets are down when they are. Of those that the exact engine has no explanation for it
// tells what simulation does: how often they are down, and what begins and ends their outages.
func Explain(ctx context.Context, sys *model.System, opts analytic.ExplainOptions) ([]model.Explanation, []model.Diagnostic, *montecarlo.Report, error) {
	opts.Work = cmp.Or(opts.Work, 2*Work(sys))
	half, cancel := HalfTime(ctx)
	defer cancel()
	list, notes, err := analytic.Explain(half, sys, opts)
	if err != nil && !IsLimit(err) || ctx.Err() != nil {
		return nil, nil, nil, cmp.Or(err, ctx.Err())
	}
	for i := range list {
		SimulateFixes(ctx, &list[i], opts.Text)
	}
	var open []string
	for _, t := range sys.Targets {
		explained := slices.ContainsFunc(list, func(x model.Explanation) bool { return x.Target.Name == t.Name })
		if !explained && (opts.Targets == nil || slices.Contains(opts.Targets, t.Name)) {
			open = append(open, t.Name)
		}
	}
	if open == nil {
		return list, notes, nil, nil
	}
	found, err := montecarlo.Simulate(ctx, sys, montecarlo.Options{
		Targets: open, Until: until, Events: events, Seed: Seed, Windows: []float64{model.Year}, At: opts.At,
	})
	if err != nil {
		return nil, nil, nil, err
	}
	divided := budgets(ctx, sys, opts.Options, open)
	for _, r := range found.Results {
		if i := slices.IndexFunc(divided, func(d model.Result) bool { return d.Target.Name == r.Target.Name }); i >= 0 {
			r.Budget, r.Values = divided[i].Budget, slices.Clone(r.Values)
			for k, v := range r.Values {
				if calculated, known := divided[i].Find(v.Measure); known {
					r.Values[k] = calculated
				}
			}
		}
		x := model.Explanation{Result: r, Down: math.NaN()}
		if u, known := r.Find(model.Unavailability); known {
			x.Down = u.Value
		}
		list = append(list, x)
	}
	notes = slices.DeleteFunc(notes, func(d model.Diagnostic) bool { return d.Code == analytic.NoAnswer })
	return list, append(notes, model.Diagnostic{
		Severity: model.Note,
		Code:     Simulated,
		Summary:  fmt.Sprintf("Single points of failure and fixes are not listed for %s: the model is too complex to solve exactly, so it was simulated.", model.JoinNames(open)),
		Help:     "Explain one of its dependencies instead, with `--system NAME`.",
	}), found, nil
}

// budgets returns the long run of those of some targets that go by time, and whose downtime the exact engine divides though it has no
// explanation.
func budgets(ctx context.Context, sys *model.System, opts analytic.Options, targets []string) []model.Result {
	if sys.Timeless() {
		return nil
	}
	half, cancel := HalfTime(ctx)
	defer cancel()
	opts.Targets, opts.Budget, opts.LongRun = targets, true, true
	results, _, err := analytic.Evaluate(half, sys, opts)
	if err != nil { // the simulation has answered
		return nil
	}
	return slices.DeleteFunc(results, func(r model.Result) bool { return r.Budget == nil })
}
