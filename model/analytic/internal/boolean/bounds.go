package boolean

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"

	"nines/model/analytic/internal/lists"

	"nines/model"
	"nines/model/analytic/faulttree"
	"nines/model/analytic/internal/result"
	"nines/model/bdd"
)

// ErrBounds means that the targets are not Boolean, see Applies.
var ErrBounds = errors.New("there are no bounds for it")

// An unavailabilityBounds has bounds on the unavailability of a target.
type unavailabilityBounds struct{ low, high bdd.Prob }

func (e unavailabilityBounds) relativeGap() float64 {
	return (e.high.P - e.low.P) / max(e.high.P, math.SmallestNonzeroFloat64)
}

// Bounds returns lower and upper bounds on the unavailability of each target, or ErrBounds if the targets are not Boolean. It builds trimmed
// BDDs, which leave out the least likely states. They grow fourfold each round until the bounds are close or decide q, maxNodes is reached or ctx ends. If
// small BDDs do not suffice, it calls narrowByCases once before it goes on. If ctx has no deadline, it stops at sizes that take a few seconds.
func Bounds(ctx context.Context, sys *model.System, targets []model.Target, q result.Request, maxNodes int) ([]model.Result, error) {
	const (
		firstSize, sizeForCases, lastSize = 1 << 5, 1 << 11, 1 << 15 // nodes of a trimmed function
		narrow, narrowByCases             = 1e-6, 1e-3               // relative gaps
	)
	t := toFaultTree(sys, targets)
	if t == nil {
		return nil, ErrBounds
	}
	inputs := upProbabilities(t.inputBlocks(), 1)
	known := slices.Repeat([]unavailabilityBounds{{bdd.Prob{Q: 1}, bdd.Prob{P: 1}}}, len(targets))
	_, timed := ctx.Deadline()
	enough, limit := narrow, bdd.ErrNodes
	isWide := func(e unavailabilityBounds) bool {
		r := e.result(model.Target{})
		return e.relativeGap() > enough && (e.low.P == 0 && e.high.P == 1 || !q.IsDecidedBy(&r, model.Availability, model.Unavailability, model.Nines))
	}
	for size := min(firstSize, max(1, maxNodes/64)); (timed || size <= lastSize) && slices.ContainsFunc(known, isWide); size *= 4 {
		lowUp, highUp, err := t.Trimmed(ctx, t.targetUp, inputs, size, maxNodes)
		if err != nil {
			limit = err
			break
		}
		for i := range known {
			if e := (unavailabilityBounds{highUp[i].Not(), lowUp[i].Not()}); e.relativeGap() <= known[i].relativeGap() {
				known[i] = e
			}
		}
		if size >= sizeForCases && enough == narrow && slices.ContainsFunc(known, isWide) {
			enough = narrowByCases
			t.narrowByCases(ctx, inputs, known, enough)
		}
	}
	if !slices.ContainsFunc(known, func(e unavailabilityBounds) bool { return e.low.P > 0 || e.high.P < 1 }) {
		return nil, limit
	}
	return lists.Tabulate(len(targets), func(i int) model.Result { return known[i].result(targets[i]) }), nil
}

// narrowByCases tightens, by case splitting, each entry of known whose relative gap exceeds enough, see faulttree.Enclosure. It always works on
// the widest next. inputs holds the probability that each input is up.
func (t faultTree) narrowByCases(ctx context.Context, inputs []bdd.Prob, known []unavailabilityBounds, enough float64) {
	const mostTargets, mostCases, mostNumbers = 50, 200, 1 << 26
	wide := lists.Where(len(known), func(i int) bool { return known[i].relativeGap() > enough })
	if len(wide) > mostTargets {
		return
	}
	t.simplify() // only this copy: trimmed diagrams do better in the order of the gates as they were written
	var all []*faulttree.Enclosure
	for k, i := range wide {
		all = append(all, t.Enclose(t.targetUp[i].Not(), inputs, mostNumbers))
		all[k].Narrow(known[i].low.P, known[i].high.P)
	}
	_, timed := ctx.Deadline()
	for open, cases := slices.Clone(all), 0; len(open) > 0 && (timed || cases < mostCases); cases++ {
		slices.SortStableFunc(open, func(a, b *faulttree.Enclosure) int { return cmp.Compare(b.Gap(), a.Gap()) })
		if open[0].Gap() <= enough || !open[0].Improve(ctx) {
			open = open[1:]
		}
	}
	for k, e := range all {
		known[wide[k]] = unavailabilityBounds{bdd.Prob{P: e.Low, Q: 1 - e.Low}, bdd.Prob{P: e.High, Q: 1 - e.High}}
	}
}

func (e unavailabilityBounds) result(t model.Target) model.Result {
	r := model.Result{Target: t}
	add := func(m model.Measure, low, high float64) {
		r.Values = append(r.Values, model.Value{
			Measure: m, Value: (low + high) / 2, Method: model.Approximate, Bounded: true, Low: low, High: high,
			Note: "an exact solution takes too long, so the solver assumed the best and the worst for the least likely failures",
		})
	}
	add(model.Availability, e.high.Q, e.low.Q)
	r.Values[0].Complement = model.Estimate{Value: (e.low.P + e.high.P) / 2, Low: e.low.P, High: e.high.P}
	if add(model.Unavailability, e.low.P, e.high.P); e.low.P > 0 {
		add(model.Nines, math.Abs(math.Log10(e.high.P)), math.Abs(math.Log10(e.low.P)))
	}
	r.Conclude()
	return r
}
