// Package uncertainty says how sure an answer is that rests on params with ranges.
//
// What is not known is propagated by evaluating the model for many choices of all these
// params: points of a Halton sequence, scrambled (A. B. Owen, A randomized Halton algorithm in R,
// 2017), which are spread more evenly than random ones and are the same each time. Each
// coordinate is how large a share of what its param may be lies below.
package uncertainty

import (
	"math/rand/v2"
	"slices"

	"gonum.org/v1/gonum/mat"
	"gonum.org/v1/gonum/stat/distmv"
	"gonum.org/v1/gonum/stat/samplemv"

	"nines/model"
)

// A Choice gives params their quantiles, by the names that they are declared by; the others
// have the values of the file.
type Choice map[string]float64

// Points is how many choices stand for all of them. With fewer the ends of a range are off by
// 10 % and more.
const Points = 1024

// The quantiles that a range is told by.
const Low, High = 0.05, 0.95

// Params lists the names of those with ranges in some systems.
func Params(systems ...*model.System) []string {
	var names []string
	for _, s := range systems {
		for _, p := range s.Params {
			if p.Declared != "" {
				names = append(names, p.Declared)
			}
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// Quick reports whether a model is so small, and what interacts in it has so few states, that it is
// evaluated for all choices in about a second.
func Quick(s *model.System) bool {
	const most = 130 // parts and nodes, and about as many states
	if len(s.Parts)+len(s.Nodes) > most || len(s.Answers)+len(s.Maintenances) > 0 {
		return false
	}
	states := 0.0
	for _, c := range model.Couplings(s, s.Targets) {
		states += estimateStates(c)
	}
	return states <= most
}

// estimateStates estimates the number of states of a set of interacting parts. Members of a group count one by one,
// times the choice of the active one; other identical parts are lumped.
func estimateStates(c *model.Coupled) float64 {
	states, members := 1.0, map[int]bool{}
	for _, g := range c.Groups {
		inside := c.System.Inside(g)
		states *= float64(len(inside))
		for _, p := range inside {
			members[p] = true
		}
	}
	alike := map[string]float64{}
	for _, p := range c.Parts {
		part, others := &c.System.Parts[p], 0.0
		if !members[p] && part.Kind != model.Domain {
			others = alike[part.Template]
			alike[part.Template]++
		}
		// one more of n that are alike, with k states each: (n+k choose n+1) in place of (n+k-1 choose n)
		states *= (others + float64(len(part.Automaton.States))) / (others + 1)
	}
	return states
}

// maxParams is how many coordinates the sequence has.
const maxParams = 1000

// Choices returns Points choices, always the same for the same params; nil for more than maxParams.
func Choices(params []string) []Choice {
	if len(params) > maxParams {
		return nil
	}
	source := rand.NewPCG(1, 1)
	batch := mat.NewDense(Points, len(params), nil)
	samplemv.Halton{Kind: samplemv.Owen, Q: distmv.NewUnitUniform(len(params), nil), Src: source}.Sample(batch)
	all := make([]Choice, Points)
	for i := range all {
		all[i] = Choice{}
		for k, name := range params {
			all[i][name] = batch.At(i, k)
		}
	}
	return all
}

// Of finds a result by its target.
func Of(t model.Target, results []model.Result) *model.Result {
	if i := slices.IndexFunc(results, func(r model.Result) bool { return r.Target.Name == t.Name }); i >= 0 {
		return &results[i]
	}
	return &model.Result{}
}

// Spread sets the range of each value over all choices. A value that is missing in some choice gets none.
func Spread(results []model.Result, choices [][]model.Result) {
	for i := range results {
		r := &results[i]
		all := make([][]float64, len(r.Values))
		for _, c := range choices {
			of := Of(r.Target, c)
			for k, v := range r.Values {
				if other, known := of.Find(v.Measure); known {
					all[k] = append(all[k], other.Value)
				}
			}
		}
		for k := range all {
			if len(all[k]) == len(choices) {
				r.Values[k].Range = RangeOf(all[k])
			}
		}
	}
}

// RangeOf returns the 5 % and 95 % quantiles of Points values.
func RangeOf(all []float64) *model.Range {
	sorted := slices.Sorted(slices.Values(all))
	quantile := func(share float64) float64 {
		at := share*Points - 0.5
		i := int(at)
		return sorted[i] + (at-float64(i))*(sorted[i+1]-sorted[i])
	}
	return &model.Range{Low: quantile(Low), High: quantile(High)}
}
