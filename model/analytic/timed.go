package analytic

import (
	"cmp"
	"slices"

	"nines/model"
	"nines/model/analytic/internal/explain"
	"nines/model/analytic/internal/result"
	"nines/model/analytic/internal/structure"
	"nines/model/analytic/internal/tolerance"
	"nines/model/analytic/internal/value"
	"nines/model/analytic/internal/weekly"
)

// Diagrams know no time: they are built for systems that are model.System.Timeless. Others are rewritten by the package tolerance, and targets that
// go by the week are left to the package weekly. A target that these refuse counts as too large.

func (j job) rewrite(whole *model.System, targets []model.Target) (*tolerance.Rewriting, error) {
	q := result.Request{Measures: []model.Measure{model.Unavailability, model.Outages}, LongRun: true}
	return tolerance.Rewrite(j.ctx, whole, targets, j.Limits, func(sys *model.System) (model.Result, error) {
		return evaluateOne(j.ctx, sys, sys.Targets[0].Name, q, j.Limits)
	})
}

// evaluateTimed is evaluate for a system that is not timeless.
func (j job) evaluateTimed(whole *model.System, targets []model.Target) ([]*result.Report, error) {
	w, err := j.rewrite(whole, targets)
	if err != nil {
		return nil, err
	}
	best, err := j.evaluateRewritten(w.Sys, w.Targets)
	if err != nil {
		return nil, err
	}
	j.Budget, j.progress = false, nil
	worst, err := j.evaluateRewritten(w.Worst())
	if err := cmp.Or(err, allRefused(w.Targets)); err != nil {
		return nil, err
	}
	reports, wantsFailures := make([]*result.Report, len(targets)), j.wantsFailures(whole, targets)
	for i, t := range w.Targets {
		if t.Refused != nil {
			reports[i] = result.Unanswered(targets[i], t.Refused)
			continue
		}
		reports[i], best[t].Target = best[t], targets[i]
		if t.HasEquivalents() {
			t.AddErrors(best[t], cmp.Or(worst[t], new(result.Report)).Result)
		}
		if t.HasEquivalents() || t.Weekly {
			j.leaveToSimulation(whole, best[t], wantsFailures(targets[i]))
		}
	}
	return reports, nil
}

// evaluateRewritten reports on the targets that are not refused. Those that reach a limit are refused afterwards.
func (j job) evaluateRewritten(sys *model.System, targets []*tolerance.Target) (map[*tolerance.Target]*result.Report, error) {
	reports := map[*tolerance.Target]*result.Report{}
	if plain := slices.DeleteFunc(slices.Clone(targets), func(t *tolerance.Target) bool { return t.Refused != nil || t.Weekly }); len(plain) > 0 {
		found, err := j.evaluate(structure.Timeless(sys), rewritten(plain))
		for i, t := range plain {
			if t.Refused = err; err == nil {
				reports[t] = found[i]
			}
		}
	}
	for _, t := range targets {
		if t.Refused == nil && t.Weekly {
			reports[t], t.Refused = weekly.Solve(j.ctx, sys, t.Target, j.Budget, j.Limits)
		}
		if t.Refused != nil && !structure.IsLimitOrEnd(t.Refused) {
			return nil, t.Refused
		}
	}
	return reports, nil
}

func rewritten(targets []*tolerance.Target) (all []model.Target) {
	for _, t := range targets {
		all = append(all, t.Target)
	}
	return all
}

// allRefused returns the refusal of the first target if all are refused.
func allRefused(targets []*tolerance.Target) error {
	if len(targets) == 0 || slices.ContainsFunc(targets, func(t *tolerance.Target) bool { return t.Refused == nil }) {
		return nil
	}
	return targets[0].Refused
}

// leaveToSimulation notes the wanted measures that a report says nothing of.
func (j job) leaveToSimulation(sys *model.System, r *result.Report, failures bool) {
	open := slices.Clone(result.OfOutages)
	add := func(wanted bool, measures ...model.Measure) {
		if wanted {
			open = append(open, measures...)
		}
	}
	add(j.Measures != nil, model.CompleteOutages)
	add(!j.LongRun, result.FromStart...)
	add(failures, model.Failures)
	add(sys.StandbyOf(r.Target) != model.None, model.Takeovers)
	for _, m := range open {
		if !r.Has(m) && j.Wants(m) && r.Target.Defines(m) {
			r.Omit(value.ByTime, m)
		}
	}
}

// explainTimed is explain for a system that is not timeless. A need that tolerates outages is one event in it. Targets that go by the week, or
// count only long outages, have no explanation.
func (j job) explainTimed(whole *model.System, targets []model.Target, opts explain.Options) ([]model.Explanation, []model.Diagnostic, error) {
	w, err := j.rewrite(whole, targets)
	if err != nil {
		return nil, nil, err
	}
	var refused []*result.Report
	var plain, estimated []model.Target
	for i, t := range w.Targets {
		if t.Refused == nil && (t.Weekly || targets[i].Over > 0) {
			t.Refused = structure.ErrTimed
		}
		if t.Refused != nil {
			refused = append(refused, result.Unanswered(targets[i], t.Refused))
		} else if plain = append(plain, t.Target); t.HasEquivalents() {
			estimated = append(estimated, targets[i])
		}
	}
	if err := allRefused(w.Targets); err != nil {
		return nil, nil, err
	}
	found, notes, err := j.explain(structure.Timeless(w.Sys), plain, opts)
	if err != nil {
		return nil, nil, err
	}
	j.LongRun, j.Measures, j.Budget = true, nil, false
	reports, err := j.evaluateTimed(whole, estimated) // for the errors of their figures
	for _, r := range reports {
		if i := slices.IndexFunc(found, func(x model.Explanation) bool { return x.Target.Name == r.Target.Name }); i >= 0 {
			found[i].Values = r.Values
		}
	}
	return found, append(notes, result.Notes(refused)...), err
}
