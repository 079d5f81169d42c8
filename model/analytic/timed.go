package analytic

import (
	"cmp"
	"slices"

	"nines/model/analytic/internal/lists"

	"nines/model"
	"nines/model/analytic/internal/explain"
	"nines/model/analytic/internal/result"
	"nines/model/analytic/internal/structure"
	"nines/model/analytic/internal/tolerance"
	"nines/model/analytic/internal/weekly"
)

// Decision diagrams can be built only for timeless systems (see model.System.Timeless). Package tolerance rewrites other systems, and package
// weekly solves targets that depend on the time of the week. A target that either package refuses counts as too large.

func (j job) rewrite(whole *model.System, targets []model.Target) (*tolerance.Rewriting, error) {
	q := result.Request{Measures: []model.Measure{model.Unavailability, model.Outages}, LongRun: true}
	return tolerance.Rewrite(j.ctx, whole, targets, j.Limits, func(sys *model.System) (model.Result, error) {
		return evaluateOne(j.ctx, sys, sys.Targets[0].Name, q, j.Limits)
	})
}

// evaluateTimed returns one report for each of targets, for a system that is not timeless. It evaluates the system as rewritten by package
// tolerance, and then the worst case of that rewriting to estimate the errors.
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

// evaluateRewritten returns a report for each of targets whose Refused field is nil. If a target reaches a limit, it gets no report and its
// Refused field is set to the error.
func (j job) evaluateRewritten(sys *model.System, targets []*tolerance.Target) (map[*tolerance.Target]*result.Report, error) {
	reports := map[*tolerance.Target]*result.Report{}
	if plain := lists.Filter(targets, func(t *tolerance.Target) bool { return t.Refused == nil && !t.Weekly }); plain != nil {
		found, err := j.evaluate(structure.Timeless(sys), lists.Map(plain, func(t *tolerance.Target) model.Target { return t.Target }))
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

// allRefused returns targets[0].Refused if every target was refused, and nil otherwise.
func allRefused(targets []*tolerance.Target) error {
	if len(targets) == 0 || slices.ContainsFunc(targets, func(t *tolerance.Target) bool { return t.Refused == nil }) {
		return nil
	}
	return targets[0].Refused
}

// leaveToSimulation marks the wanted measures that r lacks as omitted for the reason model.DependsOnDuration: only simulation can give them. failures
// says whether model.Failures is wanted.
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
			r.Omit(model.DependsOnDuration, m)
		}
	}
}

// explainTimed is like explain, for a system that is not timeless. A dependency that tolerates short outages appears as a single event in the
// explanation. Targets that depend on the time of the week, or that count only long outages, get no explanation.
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
	return found, append(notes, result.Notes(whole, refused)...), err
}
