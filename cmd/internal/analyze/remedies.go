package analyze

import (
	"context"
	"maps"
	"math"
	"slices"

	"nines/cmd/internal/answer"
	"nines/cmd/internal/improve"
	"nines/cmd/internal/lists"
	"nines/dsl/edit"
	"nines/model"
	"nines/model/analytic"
	"nines/montecarlo"
)

// This file suggests fixes for missed requirements, and records them in the verdicts.

// Limits on the search for fixes of missed requirements.
const (
	maxAdvised   = 20 // requirements that get a fix
	maxSimulated = 5  // requirements for which changes are simulated
	maxPlanned   = 2  // requirements that get a plan of several changes
	maxPlanSteps = 3  // changes in such a plan
)

// SolverText converts an editable model to the solver's interface. A nil pointer becomes a nil interface, which a plain
// conversion would not give.
func SolverText(text *edit.Text) analytic.Text {
	if text == nil {
		return nil
	}
	return text
}

// addRemedies adds a fix to each of the first maxAdvised missed requirements. The fix is the most helpful single change
// or, if that is not enough, a short plan. If opts.Before holds a previous version of the model, fixes for what has
// changed since then come first.
func (a *Analyzer) addRemedies(ctx context.Context, verdicts []model.Verdict, opts DecideOptions) {
	var missed []*model.Verdict
	for i := range verdicts {
		if v := &verdicts[i]; v.Status == model.Fail && len(missed) < maxAdvised {
			missed = append(missed, v)
		}
	}
	if missed == nil || ctx.Err() != nil {
		return
	}
	text := a.Editable(ctx)
	if opts.Time > 0 {
		timed, cancel := context.WithTimeout(ctx, opts.Time)
		defer cancel()
		ctx = timed
	}
	advice := analytic.ExplainOptions{Options: a.Solver(nil), Text: SolverText(text)}
	advice.Work = 2 * answer.Work(a.System) // twice the solver's usual limit on steps
	// A model that is not in the nines language has no text, so fixes cannot be tried as edits.
	if text == nil {
		analytic.Advise(ctx, a.System, missed, advice)
		return
	}

	// First try the fixes for what has changed since the previous version.
	forChange := a.remediesForChange(ctx, missed, text, advice, opts)
	var others []*model.Verdict
	for _, v := range missed {
		if withFix := forChange[v]; withFix != nil && withFix.Enough { // The fix meets the requirement alone.
			*v = *withFix
		} else {
			others = append(others, v)
		}
	}
	// For the other requirements, search all fixes. If a fix for what has changed helps at all, it still goes first.
	a.advise(ctx, others, text, advice, opts.Confidence)
	a.addPlans(ctx, others, text)
	for _, v := range others {
		if withFix := forChange[v]; withFix != nil {
			startWith(v, withFix, introducedBy(opts.Before, a.System, a.targetOf(v)))
		}
	}
}

// targetOf returns the name of the service or system that a verdict is about.
func (a *Analyzer) targetOf(v *model.Verdict) string {
	return a.System.Targets[v.Requirement.Target].Name
}

// advise adds the best single change to each of the missed requirements. confidence is the confidence level for fixes
// that must be simulated. advice.Text must be text, because advise steers the solver by setting text.Takeover.
func (a *Analyzer) advise(
	ctx context.Context, missed []*model.Verdict, text *edit.Text, advice analytic.ExplainOptions, confidence float64,
) {
	var outageCounts, others []*model.Verdict
	for _, v := range missed {
		if model.CountsOutages(v.Requirement.Measure) {
			outageCounts = append(outageCounts, v)
		} else {
			others = append(others, v)
		}
	}
	// Even a short failover is an outage, so a limit on the number of outages needs active-active redundancy.
	text.Takeover = "" // no failover time: an added replica is always active
	analytic.Advise(ctx, a.System, outageCounts, advice)
	text.Takeover = edit.Takeover // the default failover time
	analytic.Advise(ctx, a.System, others, advice)

	a.addSimulatedRemedies(ctx, missed, text, confidence)
}

// remediesForChange looks for fixes only among what has changed since opts.Before. One such fix is to make a new hard
// dependency soft. The result maps each missed verdict that such a fix helps to a copy of the verdict with that fix.
func (a *Analyzer) remediesForChange(ctx context.Context, missed []*model.Verdict, text *edit.Text,
	advice analytic.ExplainOptions, opts DecideOptions) map[*model.Verdict]*model.Verdict {
	if opts.Before == nil {
		return nil
	}
	advised := map[*model.Verdict]*model.Verdict{}
	advice.Soften = true // allows fixes that make a hard dependency soft
	for _, ofTarget := range lists.Group(missed, a.targetOf) {
		// Only is a filter for the fixes. It is nil here if nothing has changed for this target.
		advice.Only = introducedBy(opts.Before, a.System, a.targetOf(ofTarget[0]))
		if advice.Only == nil {
			continue
		}
		var copies []*model.Verdict
		for _, v := range ofTarget {
			// Skip requirements on a share of windows, as in `in 30d with 95%`. The search for their fixes ignores
			// advice.Only.
			if !improve.IsWindowed(v.Requirement) {
				copied := *v
				copies = append(copies, &copied)
				advised[v] = &copied
			}
		}
		a.advise(ctx, copies, text, advice, opts.Confidence)
	}
	maps.DeleteFunc(advised, func(_, copied *model.Verdict) bool { return copied.Remedy == nil })
	return advised
}

// startWith rearranges the advice in v so that it first addresses what has changed since the previous version of the
// model. fixesChange reports whether a fix addresses that. withFix is a copy of v that has such a fix as its Remedy,
// although the fix alone does not meet the requirement.
//
// If the plan v.Together contains such a fix, startWith moves that step to the front. Otherwise it overwrites v with
// withFix.
func startWith(v, withFix *model.Verdict, fixesChange func(model.Improvement) bool) {
	var steps []model.Step
	if v.Together != nil {
		steps = v.Together.Steps
	}
	k := slices.IndexFunc(steps, func(s model.Step) bool { return fixesChange(s.Improvement) })
	if k < 0 {
		*v = *withFix
		return
	}
	v.Together.Steps = slices.Concat([]model.Step{steps[k]}, steps[:k], steps[k+1:])
	v.Remedy = withFix.Remedy
	v.Enough = false
}

// addSimulatedRemedies looks for fixes of up to maxSimulated missed requirements by simulation, and records them in the
// verdicts. It covers two kinds of requirement:
//
//   - those that must hold in a share of all time windows, and
//   - those that have no sufficient fix yet, but have fixes whose effect the solver could not calculate.
func (a *Analyzer) addSimulatedRemedies(
	ctx context.Context, missed []*model.Verdict, text *edit.Text, confidence float64,
) {
	simulation := montecarlo.Options{Confidence: confidence, Seed: a.Seed, Workers: a.Workers}
	simulated := 0
	for _, v := range missed {
		switch {
		case simulated == maxSimulated:
			return
		case improve.IsWindowed(v.Requirement):
			improve.RemedyWindows(ctx, a.System, v, improve.Options{Options: a.Solver(nil), Text: text}, simulation)
			simulated++
		case !v.Enough && v.OpenFixes != nil: // Some fixes have an effect that the solver could not calculate.
			improve.RemedyOpen(ctx, a.System, v, text, simulation)
			simulated++
		}
	}
}

// addPlans looks for a few changes that meet a requirement together, where the best single change does not. It does so
// for at most maxPlanned requirements, and only for those that limit the average unavailability.
func (a *Analyzer) addPlans(ctx context.Context, missed []*model.Verdict, text *edit.Text) {
	planned := 0
	for _, v := range missed {
		allowed := improve.Allowed(a.System, v.Requirement) // the highest unavailability that passes, or +Inf
		if v.Enough || math.IsInf(allowed, 1) || planned == maxPlanned {
			continue
		}
		planned++
		plan, err := improve.Find(ctx, a.System, a.targetOf(v), improve.Options{
			Options: a.Solver(nil),
			Text:    text,
			Allowed: allowed,
			Most:    maxPlanSteps,
			Quick:   true,
		})
		if err != nil || !plan.Reached || plan.Steps == nil {
			continue
		}
		v.Together = plan
		// The search for a single change finds nothing in models with weekly hours, minimum outage lengths or tolerated
		// outages. Use the plan's first step then.
		if v.Remedy == nil {
			v.Remedy = &plan.Steps[0].Improvement
			v.Enough = len(plan.Steps) == 1
		}
	}
}
