package improve

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"nines/cmd/internal/answer"
	"nines/cmd/internal/lists"
	"nines/model"
	"nines/model/analytic"
	"nines/montecarlo"
)

// quickEvents are simulated in a tenth of a second.
const quickEvents = 300_000

// promises are the requirements of a model that hold.
type promises struct {
	sys   *model.System
	opts  analytic.Options
	quick bool         // nothing is simulated for long
	held  map[int]bool // by index, of those that a change has broken
	kept  map[set]bool // whether some changes keep all
}

// broken lists what holds, and does not in a changed system. What cannot be decided there does not count against it.
func (p *promises) broken(ctx context.Context, changed *model.System) []string {
	var list []string
	for i, status := range p.decide(ctx, changed, indexes(len(changed.Requirements))) {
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

// decide gives the verdicts on some requirements: exactly where there is a method, else by a short simulation.
func (p *promises) decide(ctx context.Context, sys *model.System, which []int) []model.Status {
	status := make([]model.Status, len(sys.Requirements))
	var left []int
	type group struct {
		at       float64
		targets  []string
		measures []model.Measure
		of       []int
	}
	var groups []group
	for _, i := range which {
		q := &sys.Requirements[i]
		status[i] = model.Undecided
		if q.Survives != nil {
			if v, err := analytic.Survives(ctx, sys, q, p.opts); err == nil {
				status[i] = v.Status
			}
			continue
		}
		k := slices.IndexFunc(groups, func(g group) bool { return g.at == q.At })
		if k < 0 {
			k, groups = len(groups), append(groups, group{at: q.At})
		}
		g := &groups[k]
		g.targets, g.measures, g.of = append(g.targets, sys.Targets[q.Target].Name), append(g.measures, q.Measure), append(g.of, i)
	}
	for _, g := range groups {
		opts := p.opts
		opts.At, opts.Targets, opts.Measures, opts.Work = g.at, lists.Unique(g.targets), lists.Unique(g.measures), cmp.Or(opts.Work, answer.Work(sys))
		results, _, err := answer.Calculate(ctx, sys, opts)
		for _, i := range g.of {
			name := sys.Targets[sys.Requirements[i].Target].Name
			r := lists.Find(results, func(r model.Result) bool { return r.Target.Name == name })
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
