// Package uncertainty propagates the ranges of a model's params (its named inputs) to its results.
//
// The caller evaluates the model once for each of the Choices, and Spread turns those results into a likely range for
// each value. The choices are points of a scrambled Halton sequence (A. B. Owen, A randomized Halton algorithm in R,
// 2017). They cover the space more evenly than random points, and are the same in every run. Each coordinate of a point
// is the quantile of one param. A Design estimates the downtime for all choices from a few evaluations.
package uncertainty

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"

	"gonum.org/v1/gonum/mat"
	"gonum.org/v1/gonum/stat/distmv"
	"gonum.org/v1/gonum/stat/samplemv"

	"nines/model"
)

// A Choice maps the names of params to quantiles of their distributions. For example, {"mttr": 0.95} sets mttr to its
// 95th percentile. Params that are not in the map keep their values from the model file.
type Choice map[string]float64

// Points is the number of choices. With fewer, the bounds of a likely range can be wrong by 10 % or more.
const Points = 1024

// The quantiles at the ends of a likely range.
const (
	Low  = 0.05
	High = 0.95
)

// Params returns the sorted names of the params that have a range in any of the systems, or nil if there are none.
func Params(systems ...*model.System) []string {
	var names []string
	for _, s := range systems {
		for _, p := range s.Params {
			// Declared is the name in the declaration of a param with a range, and "" for other params.
			if p.Declared != "" {
				names = append(names, p.Declared)
			}
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// maxParams is the largest number of dimensions of the Halton sequence.
const maxParams = 1000

// Choices returns 1,024 (Points) samples of the named uncertain params. Each sample gives every param a quantile from
// 0 to 1. The samples come from a scrambled Halton sequence, and are the same in every call. It returns nil for more
// than maxParams params.
func Choices(params []string) []Choice {
	if len(params) > maxParams {
		return nil
	}
	sampler := samplemv.Halton{
		Kind: samplemv.Owen,
		Q:    distmv.NewUnitUniform(len(params), nil), // the unit cube, with one dimension for each param
		Src:  rand.NewPCG(1, 1),                       // a fixed seed for the scrambling
	}
	batch := mat.NewDense(Points, len(params), nil) // one row for each point
	sampler.Sample(batch)
	all := make([]Choice, Points)
	for i := range all {
		all[i] = Choice{}
		for k, name := range params {
			all[i][name] = batch.At(i, k)
		}
	}
	return all
}

// A Tail holds the indexes of the Choices in which one param is beyond one end of its range.
type Tail struct {
	Beyond []int
	Last   int // the one in which it is furthest
}

// Tails returns the low and the high tail of each param.
func Tails(params []string) (tails []Tail) {
	all := Choices(params)
	if all == nil {
		return nil
	}
	for _, name := range params {
		var low, high Tail
		for i, choice := range all {
			if choice[name] < Low {
				low.Beyond = append(low.Beyond, i)
			} else if choice[name] > High {
				high.Beyond = append(high.Beyond, i)
			}
		}
		byQuantile := func(a, b int) int { return cmp.Compare(all[a][name], all[b][name]) }
		low.Last = slices.MinFunc(low.Beyond, byQuantile)
		high.Last = slices.MaxFunc(high.Beyond, byQuantile)
		tails = append(tails, low, high)
	}
	return tails
}

// Extremes returns the last choice of each of Tails.
func Extremes(params []string) (extremes []Choice) {
	all := Choices(params)
	for _, tail := range Tails(params) {
		extremes = append(extremes, all[tail.Last])
	}
	return extremes
}

// Spread gives each value of r that has no Range yet the 5th and 95th percentiles of that value across samples. These
// are the results of the same target for each of Choices. A value that is missing from any sample gets no range.
func Spread(r *model.Result, samples []model.Result) {
	for k := range r.Values {
		v := &r.Values[k]
		var values []float64
		for i := range samples {
			if value, known := samples[i].Find(v.Measure); known {
				values = append(values, value.Value)
			}
		}
		if v.Range != nil || len(values) < Points {
			continue
		}
		v.Range = RangeOf(values)
		if v.Method == model.Simulated && v.Bounded && !math.IsInf(v.High, 1) { // The inputs add to its own error.
			v.Range = &model.Range{Low: min(v.Range.Low, v.Low), High: max(v.Range.High, v.High)}
		}
	}
}

// FewestPoints is the length of the shortest beginning of Choices that gives a rough range.
const FewestPoints = 64

// RangeOf returns the 5th and 95th percentiles of all, with linear interpolation. all must have a value for each of
// Choices, or for at least the first FewestPoints. In that case, each end moves outward by one value.
func RangeOf(all []float64) *model.Range {
	margin := 0.0
	if len(all) < Points {
		margin = 1 / float64(len(all))
	}
	sorted := slices.Sorted(slices.Values(all))
	quantile := func(share float64) float64 {
		// sorted[i] estimates the quantile (i+0.5)/len(all). Solve that for i, and interpolate between its neighbors.
		index := share*float64(len(all)) - 0.5
		i := int(index)
		fraction := index - float64(i)
		return sorted[i] + fraction*(sorted[i+1]-sorted[i])
	}
	return &model.Range{Low: quantile(Low - margin), High: quantile(High + margin)}
}
