// Package latency calculates the share of requests that succeed within a time limit.
//
// It divides the successful requests into routes, by the fallbacks and the branches of mixes that they take. The share
// of each route follows from the unavailabilities of some added targets, which the caller gets from the engines. The
// time on a route is a sum of independent times. Short sums are integrated. Longer ones are convolved on a grid twice,
// rounding up and rounding down, which bounds the error.
package latency

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"

	"nines/model"
)

// The grid is refined until the bounds are narrow enough, or until a finer one would exceed a limit.
const (
	firstGrid   = 1 << 10
	lastGrid    = 1 << 16
	refinement  = 4
	maxWork     = 3 << 20 // the total length of the convolutions on all grids; it takes under a second
	unrefined   = 0.005   // the share of the width of the bounds whose routes need no finer grid
	wantedWidth = 2e-4    // of the bounds, relative to the share of requests that are slow or fail
	roughWidth  = 0.02    // the same for a rough calculation
	clearMargin = 10      // the multiples of that width by which it must be clear of the requirement
)

// rounding is the relative error that bounds allow for the sums behind them. It is about 5,000 units in the last place.
const rounding = 1e-12

// A Calculation answers one requirement with `answers within`.
type Calculation struct {
	// System has the targets whose unavailabilities Answer needs. The first is the target of the requirement.
	System *model.System

	// IsRough lets Answer stop at wider bounds, if they are far from the share of late requests that is allowed.
	IsRough bool

	*routing
	limit   float64
	allowed float64     // the share of requests that may be late
	pools   map[int]int // by step that retries on other members: the target that is down while too many members are
}

// An Answer divides the requests into those that succeed in time, those that are slow and those that fail.
type Answer struct {
	Value        model.Value // of model.Answered
	Slow, Failed float64

	// Doubt is the main reason for the range of Value. It is nil if more precise inputs may decide the requirement.
	Doubt *Doubt

	slowByRoute []float64 // the shares of all requests
}

// New prepares the calculation for q. Its error is a clause that says why q cannot be answered. See HelpWithBranches.
func New(sys *model.System, q *model.Requirement) (*Calculation, error) {
	s := newEventSystem(sys, q)
	r := findRoutes(q.Latency.Steps)
	if r == nil {
		return nil, errors.New(tooManyBranches.Reason)
	}
	for _, e := range r.events[1:] {
		s.addEvent(e)
	}
	if s.isAmbiguous {
		return nil, errors.New("the branch that answers depends on how requests are prioritized or balanced")
	}
	c := &Calculation{System: s.System, routing: r, limit: q.Within, allowed: q.Bound.Q, pools: map[int]int{}}
	targetOf := map[string]int{}
	for _, step := range (choice{}).reached(r.steps) {
		if tries := r.steps[step].Tries; tries != nil && tries.Needed > 0 {
			key := fmt.Sprint(tries.Needed, tries.Members)
			if _, known := targetOf[key]; !known {
				targetOf[key] = s.addTarget(s.atLeast(tries.Needed, tries.Members))
			}
			c.pools[step] = targetOf[key]
		}
	}
	return c, nil
}

// Answer returns the answer, given the unavailability of each target of c.System.
func (c *Calculation) Answer(down []model.Value) Answer {
	a := Answer{Failed: down[0].Value}
	times, sizes := c.slowShares(down)
	extremes := c.extremeShares(times, sizes)
	var widths doubtWidths
	var lows, middles, highs []float64 // by route: the share of its requests that are slow
	for i, r := range c.routes {
		bounds := c.withDrawnMixes(r, extremes[i], down)
		weight := r.weight(down).Value
		widths.add(tooClose, weight*times[i].width())
		widths.add(c.doubtOfExtremes(r), weight*(extremes[i].width()-times[i].width()))
		widths.add(tooManyBranches, weight*(bounds.width()-extremes[i].width()))
		lows = append(lows, bounds.low)
		middles = append(middles, times[i].middle())
		highs = append(highs, bounds.high)
		a.slowByRoute = append(a.slowByRoute, weight*times[i].middle())
		a.Slow += a.slowByRoute[i]
	}
	others := c.slowOfOthers(middles, down)
	fewest := c.late(lows, others.low, down)
	most := c.late(highs, others.high, down)
	optimistic, pessimistic := c.late(middles, others.low, down), c.late(middles, others.high, down)
	widths.add(tooManyBranches, pessimistic.Value-optimistic.Value)
	poolMargin, stalls := c.poolMargin(down), c.stalls()
	fewer, more := c.pauseMargins()
	widths.add(membersDown, 2*poolMargin)
	widths.add(hangs, fewer+more+stalls)
	below, above := poolMargin+fewer, poolMargin+more+stalls
	a.Value = valueOf(model.Estimate{
		Value: clamp((optimistic.Value + pessimistic.Value) / 2),
		Low:   clamp(max(fewest.Low-below, down[0].Bounds().Low)), // a failed request is late in any case
		High:  clamp(most.High + above),
	}, down)
	// These bounds would remain if the inputs were exact.
	own := interval{low: max(fewest.Value-below, a.Failed), high: most.Value + above}
	widthOfInputs := pessimistic.High - pessimistic.Low
	if widthOfInputs == 0 || own.low <= c.allowed && c.allowed <= own.high && own.width() > widthOfInputs {
		a.Doubt = widths.widest()
	}
	return a
}

// slowShares returns for each route the share of its requests that are slow, if its mixes are drawn by their shares.
// So are the members of groups. It also returns the size of each route's grid. The routes that leave the most requests
// open are refined first, so that many rare routes do not keep the usual one on a coarse grid.
func (c *Calculation) slowShares(down []model.Value) (shares []interval, sizes []int) {
	shares = make([]interval, len(c.routes))
	sizes = make([]int, len(c.routes))
	convolutions := make([]int, len(c.routes)) // the most that each has needed on one grid
	var order []int
	var weights []float64
	for i, r := range c.routes {
		order = append(order, i)
		weights = append(weights, r.weight(down).Value)
	}
	open := func(i int) float64 { return weights[i] * shares[i].width() }
	width, spent := 0.0, 0
	for size := firstGrid; ; size *= refinement {
		t := newTimer(c.steps, size)
		left := width
		for _, i := range order {
			if size > firstGrid && (left <= unrefined*width || spent+t.work+convolutions[i]*size > maxWork) {
				break
			}
			left -= open(i)
			before := t.work
			shares[i], sizes[i] = t.slow(len(c.steps)-1, c.routes[i].choice, c.limit), size
			convolutions[i] = max(convolutions[i], (t.work-before)/size)
		}
		spent += t.work
		width = 0
		late := down[0].Value
		for i, slow := range shares {
			width += open(i)
			late += weights[i] * slow.low
		}
		isClear := c.IsRough && width <= roughWidth*late && clearMargin*width <= math.Abs(late-c.allowed)
		if isClear || width <= wantedWidth*late || size == lastGrid || sizes[order[0]] < size {
			return shares, sizes
		}
		slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(open(b), open(a)) })
	}
}

// slowOfOthers bounds the share of slow requests among the successful ones on no route, by the fastest and the slowest
// branches. It spares that work if they hardly add to the late requests. slow is by route.
func (c *Calculation) slowOfOthers(slow []float64, down []model.Value) interval {
	if !c.incomplete {
		return interval{low: 1, high: 1} // there are none
	}
	if fewest, most := c.late(slow, 0, down).Value, c.late(slow, 1, down).Value; most-fewest <= wantedWidth*most {
		return interval{high: 1}
	}
	others := choice{}
	for step, s := range c.steps {
		if s.Branch != nil {
			others[step] = anyBranch
		}
	}
	return newExtremeTimer(c.steps, firstGrid).slow(len(c.steps)-1, others, c.limit)
}

// withDrawnMixes widens the share of slow requests on a route for the mixes that do not divide routes. A request may be
// more likely to succeed on one of their branches. At worst, all requests that miss the route would have been in time,
// or would all have taken the slowest branches.
func (c *Calculation) withDrawnMixes(r route, slow interval, down []model.Value) interval {
	if len(c.drawn) == 0 {
		return slow
	}
	slowest := maps.Clone(r.choice)
	for step := range c.drawn {
		slowest[step] = allBranches
	}
	worst := newExtremeTimer(c.steps, firstGrid).slow(len(c.steps)-1, slowest, c.limit).high
	kept := r.weight(down).Low / r.share
	if kept <= 0 {
		return interval{high: worst}
	}
	return interval{low: clamp((slow.low - (1-kept)*worst) / kept), high: min(worst, slow.high/kept)}
}

// weight returns the share of all requests that take the route.
func (r route) weight(down []model.Value) model.Estimate {
	factors := make([]float64, len(down))
	constant := 0.0
	for _, t := range r.terms {
		constant += t.sign * r.share
		factors[t.event] -= t.sign
	}
	w := linear(constant, factors, down)
	w.Value = clamp(w.Value)
	return w
}

// late returns the share of all requests that are slow or fail, given the share of slow requests on each route,
// and among the other successful requests.
func (c *Calculation) late(slow []float64, others float64, down []model.Value) model.Estimate {
	factors := make([]float64, len(down))
	constant := 0.0
	factors[0] = 1 - others
	for i, r := range c.routes {
		if r.fallbacks == 0 { // the shares of these routes add up to 1, and the signs of any other route to 0
			constant += r.share * slow[i]
		}
		for _, t := range r.terms {
			factors[t.event] -= t.sign * slow[i]
			factors[t.event] += t.sign * others
		}
	}
	return linear(constant, factors, down)
}

// linear returns the constant plus the sum of each factor times its value, with the bounds that follow from theirs.
func linear(constant float64, factors []float64, values []model.Value) model.Estimate {
	sum := model.Estimate{Value: constant, Low: constant, High: constant}
	for i, factor := range factors {
		bounds := values[i].Bounds()
		sum.Value += factor * values[i].Value
		sum.Low += min(factor*bounds.Low, factor*bounds.High)
		sum.High += max(factor*bounds.Low, factor*bounds.High)
	}
	return sum
}

// valueOf returns the share of requests that are not late. It is no more reliable than any of its inputs.
func valueOf(late model.Estimate, inputs []model.Value) model.Value {
	v := model.Share(model.Answered, model.Prob{P: 1 - late.Value, Q: late.Value})
	isExact := !slices.ContainsFunc(inputs, func(input model.Value) bool { return input.Method != model.Exact })
	if isExact && late.Low == late.High {
		return v
	}
	v.Method = model.Approximate
	v.Bounded = true
	for _, input := range inputs {
		v.Bounded = v.Bounded && (input.Bounded || input.Method == model.Exact)
		v.Estimated = v.Estimated || input.Estimated
		v.Simplified = v.Simplified || input.Simplified
		if input.Method == model.Approximate {
			v.Note = cmp.Or(v.Note, input.Note)
		}
		if input.Method == model.Simulated {
			v.Method = model.Simulated
			v.Confidence = input.Confidence
			v.Runs = max(v.Runs, input.Runs)
		}
	}
	if v.Method == model.Approximate {
		v.Note = cmp.Or(v.Note, "the share of slow requests is calculated from a lower and an upper bound")
	}
	if v.Bounded {
		late.Low *= 1 - rounding
		late.High = clamp(late.High * (1 + rounding))
		v.Low, v.High = 1-late.High, 1-late.Low
		v.Complement = late
	}
	return v
}
