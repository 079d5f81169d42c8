package cmd

import (
	"context"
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

// editableText returns the model as a source that fixes can edit, or nil if it is in another format.
func (p *program) editableText(files []string, f *modelFlags) *edit.Text {
	if p.formatOf(files[0]) != native {
		return nil
	}
	return edit.New(files[0], p.sources[files[0]], p.variantOptions(f))
}

// engineText converts a text to the engine's interface; nil stays nil.
func engineText(text *edit.Text) analytic.Text {
	if text == nil {
		return nil
	}
	return text
}

const (
	maxAdvised   = 20 // requirements for which a fix is looked for
	maxPlanned   = 2  // requirements for which a plan of several changes is looked for
	maxSimulated = 5  // requirements for which changes are simulated
	maxPlanSteps = 3  // changes in such a plan
)

// addRemedies looks for the most helpful change for each of the first missed requirements, within --time.
func (d *decision) addRemedies(ctx context.Context) {
	var failed []*model.Verdict
	for i := range d.verdicts {
		if v := &d.verdicts[i]; v.Status == model.Fail && len(failed) < maxAdvised {
			failed = append(failed, v)
		}
	}
	if failed == nil || ctx.Err() != nil {
		return
	}
	if d.time.seconds > 0 {
		timed, stop := context.WithTimeout(ctx, clockTime(d.time.seconds))
		defer stop()
		ctx = timed
	}
	opts := analytic.ExplainOptions{Options: d.decideFlags.options(nil), Text: engineText(d.text)}
	if opts.Work = 2 * answer.Work(d.sys); d.text == nil {
		analytic.Advise(ctx, d.sys, failed, opts)
		return
	}
	// Even a short failover is an outage, so a limit on the number of outages needs active-active redundancy.
	counts := func(v *model.Verdict) bool { return model.CountsOutages(v.Requirement.Measure) }
	d.text.Takeover = ""
	analytic.Advise(ctx, d.sys, lists.Filter(failed, counts), opts)
	d.text.Takeover = edit.Takeover
	analytic.Advise(ctx, d.sys, slices.DeleteFunc(slices.Clone(failed), counts), opts)
	d.addSimulatedRemedies(ctx, failed)
	d.addPlans(ctx, failed)
}

// addSimulatedRemedies simulates the changes that the solver cannot rate, for the first requirements that need it.
func (d *decision) addSimulatedRemedies(ctx context.Context, failed []*model.Verdict) {
	simulation := montecarlo.Options{Confidence: d.confidence.p.P, Seed: d.seed, Workers: d.workers}
	simulated := 0
	for _, v := range failed {
		switch {
		case simulated == maxSimulated:
			return
		case improve.IsWindowed(v.Requirement):
			improve.RemedyWindows(ctx, d.sys, v, improve.Options{Options: d.decideFlags.options(nil), Text: d.text}, simulation)
			simulated++
		case !v.Enough && v.OpenFixes != nil:
			improve.RemedyOpen(ctx, d.sys, v, d.text, simulation)
			simulated++
		}
	}
}

// addPlans looks for a few changes that meet a requirement together, where the best single one does not.
func (d *decision) addPlans(ctx context.Context, failed []*model.Verdict) {
	opts, planned := d.decideFlags.options(nil), 0
	for _, v := range failed {
		allowed := improve.Allowed(d.sys, v.Requirement)
		if v.Enough || math.IsInf(allowed, 1) || planned == maxPlanned {
			continue
		}
		planned++
		name := d.sys.Targets[v.Requirement.Target].Name
		plan, err := improve.Find(ctx, d.sys, name, improve.Options{Options: opts, Text: d.text, Allowed: allowed, Most: maxPlanSteps, Quick: true})
		if err == nil && plan.Reached && plan.Steps != nil {
			v.Together = plan
			if v.Remedy == nil { // explain has no advice for weekly hours, minimum outage lengths or tolerated outages
				v.Remedy, v.Enough = &plan.Steps[0].Improvement, len(plan.Steps) == 1
			}
		}
	}
}
