package answer

import (
	"cmp"
	"context"
	"runtime"

	"nines/model"
	"nines/model/analytic"
)

// This file spreads the work of a search over the cores. No result depends on their number.

// workers returns the number of changes to rate at the same time.
func (e Engines) workers() int { return cmp.Or(e.Workers, runtime.GOMAXPROCS(0)) }

// Each calls do with each index from 0 to n-1, on all cores. The calls must use the context that they receive.
func (r *Rater) Each(ctx context.Context, n int, do func(ctx context.Context, i int)) {
	analytic.Parallel(ctx, n, r.Engines.workers(), func(ctx context.Context, i int) {
		r.busyCores.Add(1)
		defer r.busyCores.Add(-1)
		do(ctx, i)
	})
}

// RateAll calls Rate for different changes at the same time.
func (r *Rater) RateAll(ctx context.Context, changes []Change, accepts func(model.Value) bool) ([]Rating, []error) {
	ratings := make([]Rating, len(changes))
	errs := make([]error, len(changes))
	r.Each(ctx, len(changes), func(ctx context.Context, i int) {
		ratings[i], errs[i] = r.Rate(ctx, changes[i], accepts)
	})
	return ratings, errs
}

// maxAhead limits the simulations of SimulateAhead. A search rarely needs later ones.
const maxAhead = 4

// SimulateAhead lets a search that rates one change at a time use the idle cores. The search has n changes that it is
// likely to rate next, in that order. SimulateAhead calls simulate for the first few at the same time, or for none.
//
// simulate must do nothing but call Simulate or Screen, whose ratings r then remembers.
func (r *Rater) SimulateAhead(ctx context.Context, n int, simulate func(ctx context.Context, i int)) {
	idle := r.Engines.workers() - max(1, int(r.busyCores.Load()))
	if n = min(n, 1+idle, maxAhead); n > 1 {
		r.Each(ctx, n, simulate)
	}
}
