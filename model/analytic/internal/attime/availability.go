// Package attime computes time-dependent measures of a system that is new at time 0: point availability, interval availability, and the
// expected number of outages. Each independent block is solved separately, and the decision diagram combines the results at each time.
// METHODS.md in this folder has the formulas.
package attime

import (
	"context"
	"fmt"
	"math"
	"slices"

	"nines/model/analytic/internal/lists"

	"nines/model"
	"nines/model/analytic/internal/process"
	"nines/model/analytic/internal/structure"
	"nines/model/analytic/internal/value"
	"nines/model/analytic/renewal"
	"nines/model/bdd"
)

var availabilityMeasures = []model.Measure{model.PointAvailability, model.IntervalAvailability}

// Applies reports whether t has few enough dates of planned work and inspections before time at for AddAvailability. If there are too many,
// it records point and interval availability as omitted in the report of t.
func Applies(s *structure.Structure, t *structure.Target, at float64) bool {
	if calendarDates(s, t, at) == nil {
		t.Omit(model.DependsOnDates, availabilityMeasures...)
		return false
	}
	return true
}

func calendarDates(s *structure.Structure, t *structure.Target, at float64) []float64 {
	return process.AllDates(s.Ctx, lists.Map(lists.Filter(t.Affecting, (*structure.Block).IsDated), s.ProcessOf), at)
}

// AddAvailability adds the point availability at time at, and the interval availability from 0 to at, to the report of each of targets. If
// a block of a target has no usable transient solution, both measures are recorded as omitted.
func AddAvailability(s *structure.Structure, targets []*structure.Target, at float64) {
	if len(targets) == 0 {
		return
	}
	kinks, ratio := breakpointsOf(s, targets, at)
	// The rate is rounded up, so that other evaluations have the same schedule and find the courses in the cache.
	fastest := math.Pow(ratio, math.Ceil(math.Log(at*fastestRate(s, targets))/math.Log(ratio))) / at
	var c *transientSolutions
	var curves [][]model.Prob
	schedule, _ := renewal.Refined(at, fastest, ratio, kinks, func(schedule renewal.Schedule) ([][]model.Prob, error) {
		c = &transientSolutions{Structure: s, times: schedule.Times, timesKey: fmt.Sprint(schedule.Times), byChain: map[*process.Chain]*process.Course{}, byBlock: map[*structure.Block]*process.Course{}}
		targets = lists.Filter(targets, c.solveBlocks)
		curves = c.availabilities(targets)
		return curves, nil
	})
	for i, t := range targets {
		var mean model.Prob
		for k, p := range curves[i] {
			mean.P, mean.Q = mean.P+schedule.Weights[k]*p.P, mean.Q+schedule.Weights[k]*p.Q
		}
		if mean.Q < mean.P { // the smaller probability is the more accurate
			mean.P = 1 - mean.Q
		}
		basis := c.basis(t)
		t.AddChance(model.PointAvailability, at, t.Truncation.BoundAt(curves[i][len(c.times)-1]), basis)
		t.AddChance(model.IntervalAvailability, at, t.Truncation.BoundAt(mean), basis)
	}
}

// breakpointsOf returns the times up to at where the availability of targets may not be smooth, and the ratio by which successive
// quadrature panels may grow between those times.
func breakpointsOf(s *structure.Structure, targets []*structure.Target, at float64) (kinks []float64, ratio float64) {
	ratio, done := renewal.SmoothRatio, map[*process.Chain]bool{}
	for _, b := range blocksOf(targets) {
		if c := s.ChainOf(b.Member()); c != nil && c.Phased && !done[c] {
			more, _ := s.ProcessOf(b.Member()).Kinks(at)
			done[c], ratio, kinks = true, renewal.OscillatingRatio, append(kinks, more...)
		}
	}
	kinks = append(kinks, lists.FlatMap(targets, func(t *structure.Target) []float64 { return calendarDates(s, t, at) })...)
	return kinks, ratio
}

// fastestRate estimates the highest rate of change in targets: the highest exit rate of any state of a block, plus the failure rates of all
// blocks.
func fastestRate(s *structure.Structure, targets []*structure.Target) float64 {
	highest, failing := 0.0, 0.0
	for _, b := range blocksOf(targets) {
		if c := s.ChainOf(b.Member()); c != nil {
			rate := c.ExitRate(0)
			if b.Population != nil {
				rate *= float64(len(b.Parts()))
			}
			highest, failing = max(highest, c.Fastest), failing+rate
		}
	}
	return highest + failing
}

func blocksOf(targets []*structure.Target) []*structure.Block {
	return lists.Unique(lists.FlatMap(targets, func(t *structure.Target) []*structure.Block { return t.Affecting }))
}

// transientSolutions holds the transient solution of each block: the probability of each of its values at each of times.
type transientSolutions struct {
	*structure.Structure
	times    []float64
	timesKey string // times as a string, for cache keys
	byChain  map[*process.Chain]*process.Course
	byBlock  map[*structure.Block]*process.Course
}

// solveBlocks computes the transient solutions of the blocks that affect t, and reports whether it found them all. If not, it records point
// and interval availability as omitted in the report of t.
func (c *transientSolutions) solveBlocks(t *structure.Target) bool {
	for _, b := range t.Affecting {
		if c.byBlock[b] != nil || b.IsStatic() {
			continue
		}
		chain := c.ChainOf(b)
		course, err := c.byChain[chain], error(nil)
		find := func(ctx context.Context) (*process.Course, error) { return c.ProcessOf(b).Course(ctx, c.times, false) }
		switch {
		case course != nil:
		case chain != nil && b.Population == nil && len(chain.Phases) == 0 && chain.Dates == nil:
			course, err = c.Cache.Courses.Get(c.Ctx, fmt.Sprint(chain.Digest(), chain.Values, c.timesKey), find)
		default:
			course, err = find(c.Ctx)
		}
		switch {
		case chain == nil || err != nil:
			t.Omit(model.TooManyStates, availabilityMeasures...)
			return false
		case chain.Ageing && !course.Exact:
			t.Omit(model.Aging, availabilityMeasures...)
			return false
		}
		c.byChain[chain], c.byBlock[b] = course, course
	}
	return true
}

// availabilities returns the point availability (the probability that a request is answered correctly), indexed by target and then by time.
func (c *transientSolutions) availabilities(targets []*structure.Target) [][]model.Prob {
	last := len(c.times) - 1
	differs := func(k int) bool { // whether any probability at time k differs from that at the last time
		for _, course := range c.byChain {
			if !slices.EqualFunc(course.Values[k], course.Values[last], func(p, end float64) bool { return !(math.Abs(p-end) > 0x1p-50*end) }) {
				return true
			}
		}
		return false
	}
	settled := last // nothing changes from here on
	for settled > 0 && !differs(settled-1) {
		settled--
	}
	return structure.Curves(c.RightProbs(targets, append(lists.Tabulate(settled, c.varsAt), c.varsAt(last))), len(c.times))
}

// varsAt returns the probability of each variable of the decision diagram at c.times[k].
func (c *transientSolutions) varsAt(k int) []bdd.Prob {
	vars := slices.Clone(c.Average)
	for b, course := range c.byBlock {
		pi := course.Values[k]
		if copy(vars[b.First:], structure.Encode(pi)); b.Coin > 0 && pi[1] > 0 { // the number of live bad deploys is Poisson at any time
			vars[b.Coin] = bdd.Prob(structure.SparedBySome(-math.Log1p(-pi[1]), c.Sys.Deploys[b.Deploys].Hits))
		}
	}
	return vars
}

func (c *transientSolutions) basis(t *structure.Target) value.Basis {
	phases, _ := c.Phases(t)
	for _, b := range t.Affecting {
		if course := c.byBlock[b]; course != nil && !course.Exact {
			phases = append(phases, c.ChainOf(b).Phases...)
		}
	}
	return value.Basis{Note: structure.TruncationNote, Phases: phases, Leaves: c.Neglected(t)}
}
