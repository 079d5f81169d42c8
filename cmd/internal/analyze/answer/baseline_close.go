package answer

import (
	"context"
	"slices"

	"nines/model"
	"nines/montecarlo"
)

// Narrow improves the differences in some effects of a change with far longer simulations. Their results stay the same.
// An error leaves the effects as they are.
func (b *Baseline) Narrow(ctx context.Context, changed *model.System, effects []*Effect) {
	if len(effects) == 0 {
		return
	}
	q := Question{LongRun: true}
	for _, e := range effects {
		q.Targets = append(q.Targets, e.Result.Target.Name)
	}
	// A difference inherits the relative error of the old value, so that needs a longer simulation too.
	engines := b.engines.For(closeChange)
	opts := engines.simulator(b.sys, q)
	opts.Seed++ // Its error must be independent of that of the ratio.
	found, err := montecarlo.Estimate(ctx, b.sys, opts)
	if err != nil {
		return
	}
	longer := engines.NewBaseline(b.sys, found.Results)
	longer.engines = engines
	closer, err := longer.Compare(ctx, changed)
	if err != nil {
		return
	}
	for _, other := range closer {
		e := effects[slices.Index(q.Targets, other.Result.Target.Name)]
		other.Result = e.Result
		other.hasOtherHours = e.hasOtherHours
		e.keepBetter(other)
	}
}
