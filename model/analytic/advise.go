package analytic

import (
	"context"
	"fmt"
	"math"
	"slices"

	"nines/model"
	"nines/model/internal/effort"
)

// leastHelp is the share of what is too much that a remedy takes away at least.
const leastHelp = 0.001

// fewStates is how many parts that interact may have for the availability to be told beside what is survived.
const fewStates = 300

// mostGradual is how many changes are tried on measures over time, which take longer than others.
const mostGradual = 5

// Advise finds for requirements that fail the change that helps each most, and says whether it is enough. What is required of the
// availability goes by that, everything else by its own measure, and what is to survive wants one more of a part without which it is down. Where
// no change helps, or looking for it reaches a limit, there is no remedy.
func Advise(ctx context.Context, sys *model.System, failed []*model.Verdict, opts ExplainOptions) {
	opts.Advise, opts.Cuts, opts.Joint, opts.Paths = true, 0, 0, 0
	explain := func(asked *model.Requirement, targets ...string) []model.Explanation {
		opts.asked, opts.Targets, opts.At = asked, targets, 0
		list, _, err := Explain(ctx, sys, opts)
		if err != nil || ctx.Err() != nil {
			return nil
		}
		return list
	}
	var available []*model.Verdict // or not
	var targets []string
	loaded := map[string]*model.System{}
	for _, v := range failed {
		q := v.Requirement
		name := sys.Targets[q.Target].Name
		switch {
		case q.Survives != nil:
			if opts.Text != nil {
				outlive(ctx, sys, v, opts, loaded)
			}
		case slices.Contains([]model.Measure{model.Availability, model.Unavailability, model.Nines, model.Downtime}, q.Measure):
			if available = append(available, v); !slices.Contains(targets, name) {
				targets = append(targets, name)
			}
		case opts.Text != nil && v.Value != nil:
			gradual := q.Measure == model.PointAvailability || q.Measure == model.IntervalAvailability
			asked := q
			if gradual { // what helps these most is among what helps the availability
				asked = nil
			}
			best, tried := math.Inf(1), 0
			for _, x := range explain(asked, name) {
				for _, i := range x.Improvements {
					if gradual {
						if i.Change == model.Perfect || tried == mostGradual {
							continue
						}
						if tried++; !promise(ctx, &i, q, name, opts.Text.Load(i.Edits), opts.Options) {
							continue
						}
					}
					if left := excess(q, i.Value); left < best && left <= (1-leastHelp)*excess(q, v.Value) {
						best, v.Remedy = left, &i
						v.Enough = q.Judge(&model.Result{Values: []model.Value{*i.Value}}).Status == model.Pass
					}
				}
			}
		}
	}
	if available == nil {
		return
	}
	list := explain(nil, targets...)
	for _, v := range available {
		for i := range list {
			x := &list[i]
			helps := func(i model.Improvement) bool {
				return i.Change != model.Perfect && i.Saved >= leastHelp*x.Down*model.Year
			}
			if k := slices.IndexFunc(x.Improvements, helps); k >= 0 && x.Target.Name == sys.Targets[v.Requirement.Target].Name {
				v.Remedy = &x.Improvements[k]
				q := v.Remedy.Unavailability
				changed := model.Result{Values: []model.Value{
					model.Share(model.Availability, model.ProbOf(q).Not()), model.Share(model.Unavailability, model.ProbOf(q)),
				}}
				changed.Conclude()
				changed.Values = append(changed.Values, model.Value{Measure: model.Nines, Value: -math.Log10(q), Method: model.Exact})
				v.Enough = v.Requirement.Judge(&changed).Status == model.Pass
			}
		}
	}
}

// excess is what is the larger the worse a value is for a requirement.
func excess(q *model.Requirement, v *model.Value) float64 {
	switch {
	case !q.AtLeast:
		return v.Value
	case v.Measure.NearOne():
		return v.Complement.Value
	}
	return 1 / v.Value
}

// promise adds to a change what is required of a target in the changed system, if that is known.
func promise(ctx context.Context, i *model.Improvement, q *model.Requirement, target string, changed *model.System, opts Options) bool {
	results, _, err := Evaluate(ctx, changed, Options{
		At: q.At, Targets: []string{target}, Measures: []model.Measure{q.Measure}, MaxNodes: opts.MaxNodes, MaxStates: opts.MaxStates, Cache: opts.Cache,
	})
	if err != nil {
		return false
	}
	if u, known := results[0].Find(model.Unavailability); known {
		before := i.Unavailability + i.Saved/model.Year
		i.Unavailability, i.Saved, i.Nines = u.Value, (before-u.Value)*model.Year, math.Log10(before/u.Value)
	}
	i.Value = q.Judge(&results[0]).Value
	return i.Value != nil
}

// outlive looks for one more of what is down in a way to break a requirement that something survives, or of what is in a domain that is. The
// first with which it holds is the remedy, else that which leaves the fewest ways.
func outlive(ctx context.Context, sys *model.System, v *model.Verdict, opts ExplainOptions, loaded map[string]*model.System) {
	down := map[string]bool{}
	for _, names := range v.Broken {
		for _, name := range names {
			down[name] = true
		}
	}
	asked := slices.IndexFunc(sys.Requirements, func(q model.Requirement) bool {
		return q.Pos == v.Requirement.Pos && q.Target == v.Requirement.Target
	})
	fewest, tried := v.Ways, map[model.Pos]bool{}
	for _, part := range sys.Relevant([]model.Target{sys.Targets[v.Requirement.Target]}) {
		p := &sys.Parts[part]
		gone := false
		for at := part; at != model.None; at = sys.Parts[at].Place {
			gone = gone || down[sys.Parts[at].Name]
		}
		if p.Kind != model.Component || !gone || tried[p.Pos] || len(tried) == mostCandidates || ctx.Err() != nil {
			continue
		}
		tried[p.Pos] = true
		var alike []int // in the same group
		for i := range sys.Parts {
			if other := &sys.Parts[i]; other.Pos == p.Pos && other.Group == p.Group && other.Template == p.Template {
				alike = append(alike, i)
			}
		}
		i := model.Improvement{Subject: partEvent(sys, alike[0]), Parts: len(alike), Change: model.OneMore}
		if p.Bought && p.Group == "" && len(alike) == 1 {
			i.Change = model.Fallback
		}
		if i.Edits = opts.Text.Edits(i.Change, []model.Pos{p.Pos}); i.Edits == nil || allNeeded(sys, alike) {
			continue
		}
		key := fmt.Sprint(i.Edits)
		changed, known := loaded[key]
		if !known {
			changed = opts.Text.Load(i.Edits)
			loaded[key] = changed
		}
		if changed == nil || len(changed.Requirements) != len(sys.Requirements) {
			continue
		}
		found, err := Survives(ctx, changed, &changed.Requirements[asked], Options{MaxNodes: opts.MaxNodes, MaxStates: opts.MaxStates, Cache: opts.Cache})
		enough := found.Status == model.Pass
		if err != nil || !enough && (fewest == nil || found.Ways == nil || found.Ways.Cmp(fewest) >= 0) {
			continue
		}
		if fewest = found.Ways; i.Change == model.OneMore {
			i.Where = newPlace(sys, changed, alike)
		}
		if v.Remedy, v.Enough = &i, enough; enough {
			break
		}
	}
	if v.Remedy == nil {
		return
	}
	results, _, err := Evaluate(ctx, loaded[fmt.Sprint(v.Remedy.Edits)], Options{
		Targets: []string{sys.Targets[v.Requirement.Target].Name}, Measures: []model.Measure{model.Unavailability}, LongRun: true, MaxNodes: fewNodes, MaxStates: fewStates,
	})
	v.Remedy.Unavailability = math.NaN()
	if err == nil {
		if u, _ := results[0].Find(model.Unavailability); u.Method == model.Exact {
			v.Remedy.Unavailability = u.Value
		}
	}
}

// Metered gives a context under which the work of all evaluations is counted, in steps of about a nanosecond as Options.Work is. So who
// tries many changes can stop after the same work on every machine.
func Metered(ctx context.Context) (metered context.Context, spent func() int64) {
	metered = effort.Limit(ctx, math.MaxInt64/2)
	return metered, func() int64 { return effort.Spent(metered) }
}
