package cmd

import (
	"context"
	"math"
	"slices"

	"nines/cmd/internal/answer"
	"nines/cmd/internal/improve"
	"nines/cmd/internal/lists"
	"nines/dsl"
	"nines/dsl/edit"
	"nines/model"
	"nines/model/analytic"
)

// text is what changes to a model are written into, nil where it is in another format.
func (p *program) text(files []string, f *modelFlags) *edit.Text {
	if p.formatOf(files[0]) != native {
		return nil
	}
	return edit.New(files[0], p.sources[files[0]], dsl.Options{Set: f.set, Scenario: f.scenario, Quantiles: f.choice, Context: p.ctx, Open: p.openBeside})
}

// advised is a text as the engine takes it.
func advised(text *edit.Text) analytic.Text {
	if text == nil {
		return nil
	}
	return text
}

const (
	mostAdvised  = 20 // requirements for which a remedy is looked for
	mostPlanned  = 2  // and several changes, where one is not enough
	mostTogether = 3  // changes that a verdict tells of
)

// addRemedies finds for the first requirements that fail what helps, in the time that was allowed.
func (d *decision) addRemedies(ctx context.Context) {
	var failed []*model.Verdict
	for i := range d.verdicts {
		if v := &d.verdicts[i]; v.Status == model.Fail && len(failed) < mostAdvised {
			failed = append(failed, v)
		}
	}
	if failed == nil || ctx.Err() != nil {
		return
	}
	if d.time.seconds > 0 {
		timed, stop := context.WithTimeout(ctx, seconds(d.time.seconds))
		defer stop()
		ctx = timed
	}
	opts := analytic.ExplainOptions{Options: d.decideFlags.options(nil), Text: advised(d.text)}
	if opts.Work = 2 * answer.Work(d.sys); d.text == nil {
		analytic.Advise(ctx, d.sys, failed, opts)
		return
	}
	// A takeover is an outage too, however short: against these only a second one helps that answers at any time.
	counts := func(v *model.Verdict) bool { return model.CountsOutages(v.Requirement.Measure) }
	d.text.Takeover = ""
	analytic.Advise(ctx, d.sys, lists.Filter(failed, counts), opts)
	d.text.Takeover = edit.Takeover
	analytic.Advise(ctx, d.sys, slices.DeleteFunc(slices.Clone(failed), counts), opts)
	d.adviseTogether(ctx, failed)
}

// adviseTogether looks for a few changes where the best one is not enough.
func (d *decision) adviseTogether(ctx context.Context, failed []*model.Verdict) {
	opts, planned := d.decideFlags.options(nil), 0
	for _, v := range failed {
		allowed := improve.Allowed(d.sys, v.Requirement)
		if v.Enough || math.IsInf(allowed, 1) || planned == mostPlanned {
			continue
		}
		planned++
		name := d.sys.Targets[v.Requirement.Target].Name
		plan, err := improve.Find(ctx, d.sys, name, improve.Options{Options: opts, Text: d.text, Allowed: allowed, Most: mostTogether, Quick: true})
		if err == nil && plan.Reached && plan.Steps != nil {
			v.Together = plan
			if v.Remedy == nil { // explain has nothing for what goes by the week, counts long outages, or is tolerated
				v.Remedy, v.Enough = &plan.Steps[0].Improvement, len(plan.Steps) == 1
			}
		}
	}
}
