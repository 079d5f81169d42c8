package improve

import (
	"cmp"
	"context"
	"strings"

	"nines/cmd/internal/answer"
	"nines/cmd/internal/lists"
	"nines/model"
	"nines/model/analytic"
	"nines/montecarlo"
)

// quickEvents are simulated in a tenth of a second.
const quickEvents = 300_000

// requirementCheck finds the requirements that hold in a model and fail after changes.
type requirementCheck struct {
	sys   *model.System
	opts  analytic.Options
	quick bool         // nothing is simulated for long
	held  map[int]bool // by index, of those that a change has broken
	kept  map[set]bool // whether some changes keep all
}

// broken lists the requirements that hold in the original system and fail in the changed one. Undecided ones do not
// count.
func (p *requirementCheck) broken(ctx context.Context, changed *model.System) []string {
	var list []string
	for i, status := range p.decide(ctx, changed, lists.Indexes(len(changed.Requirements))) {
		if status != model.Fail {
			continue
		}
		if _, known := p.held[i]; !known {
			p.held[i] = p.decide(ctx, p.sys, []int{i})[i] == model.Pass
		}
		if p.held[i] {
			list = append(list, strings.TrimPrefix(changed.Requirements[i].Text, "require "))
		}
	}
	return list
}

// decide returns the verdicts on some requirements: exactly where there is a method, else by a short simulation.
func (p *requirementCheck) decide(ctx context.Context, sys *model.System, which []int) []model.Status {
	status := make([]model.Status, len(sys.Requirements))
	var left []int
	var measured []int
	for _, i := range which {
		q := &sys.Requirements[i]
		status[i] = model.Undecided
		if q.Survives == nil {
			measured = append(measured, i)
		} else if v, err := analytic.Survives(ctx, sys, q, p.opts); err == nil {
			status[i] = v.Status
		}
	}
	target := func(i int) string { return sys.Targets[sys.Requirements[i].Target].Name }
	for _, group := range lists.Group(measured, func(i int) float64 { return sys.Requirements[i].At }) {
		opts := p.opts
		opts.At, opts.Targets, opts.Work = sys.Requirements[group[0]].At, lists.Unique(lists.Map(group, target)), cmp.Or(opts.Work, answer.Work(sys))
		opts.Measures = lists.Unique(lists.Map(group, func(i int) model.Measure { return sys.Requirements[i].Measure }))
		results, _, err := answer.Calculate(ctx, sys, opts)
		for _, i := range group {
			r := lists.Find(results, func(r model.Result) bool { return r.Target.Name == target(i) })
			if err == nil && r != nil {
				status[i] = sys.Requirements[i].Judge(r).Status
			}
			if status[i] == model.Undecided {
				left = append(left, i)
			}
		}
	}
	if left != nil && ctx.Err() == nil {
		list := lists.Map(left, func(i int) *model.Requirement { return &sys.Requirements[i] })
		opts := montecarlo.Options{Confidence: 0.99, Seed: answer.Seed}
		if p.quick {
			opts.Events = quickEvents
		}
		found, _, _ := montecarlo.Decide(ctx, sys, list, opts)
		for k := range found {
			status[left[k]] = found[k].Status
		}
	}
	return status
}
