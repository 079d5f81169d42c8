package answer

import (
	"context"

	"nines/model"
)

// RoughDowntimes is like Simulate for the unavailability of q.Targets. It tries a short history first, which needs far
// less planning.
func (e Engines) RoughDowntimes(ctx context.Context, sys *model.System, q Question) (*Simulation, error) {
	if found := e.shortHistory(ctx, sys, q); found != nil && len(found.Results) == len(q.Targets) {
		return found, nil
	}
	return e.Simulate(ctx, sys, q)
}

// shortHistory returns the unavailability of each of q.Targets that a short history finds to within 10 %. It returns nil
// if sys can have no history.
func (e Engines) shortHistory(ctx context.Context, sys *model.System, q Question) *Simulation {
	q.short = true
	h := e.For(Trial).record(ctx, sys, q, nil)
	if h == nil {
		return nil
	}
	found := &Simulation{Runs: 1, Events: h.Events()}
	for _, t := range sys.Targets {
		if down, known := h.Value(t.Name, model.Unavailability); known && relativeError(down) <= wideHalfWidth {
			r := model.Result{Target: t}
			Revise(&r, simulatedValue(model.Unavailability, down))
			found.Results = append(found.Results, r)
		}
	}
	return found
}
