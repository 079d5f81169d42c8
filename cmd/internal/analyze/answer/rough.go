package answer

import (
	"context"
	"slices"

	"nines/model"
	"nines/montecarlo"
)

// RoughDowntimes is like Simulate for the unavailability of q.Targets. It tries a short history first, which needs far
// less planning.
func (e Engines) RoughDowntimes(ctx context.Context, sys *model.System, q Question) (*Simulation, error) {
	if found := e.shortHistory(ctx, sys, q); found != nil && len(found.Results) == len(q.Targets) {
		return found, nil
	}
	return e.Simulate(ctx, sys, q)
}

const (
	shortPerSketch = 3    // the ratio of their events
	sketchError    = 0.08 // the largest relative error of a downtime for which a sketch is enough
)

// recordShort returns a short history of q.Targets, or nil if there is none. With maySketch, it first tries a sketch,
// which is a short history with fewer incidents in each batch.
func (e Engines) recordShort(
	ctx context.Context, sys *model.System, q Question, maySketch bool,
) (h *montecarlo.History, isSketch bool) {
	q.short = true
	if maySketch {
		h = e.For(sketch).record(ctx, sys, q, nil)
	}
	isImprecise := func(target string) bool {
		down, known := h.Value(target, model.Unavailability)
		return !known || relativeError(down) > sketchError
	}
	if h != nil && !slices.ContainsFunc(q.Targets, isImprecise) {
		return h, true
	}
	return e.For(Trial).record(ctx, sys, q, nil), false
}

// guess returns the unavailability of the target of q from a short history, if that finds it to within its own size. It
// takes a sketch unless that is too imprecise. events counts the work of both.
func (e Engines) guess(ctx context.Context, sys *model.System, q Question) (down model.Estimate, events int64, known bool) {
	const enough = 0.2 // the largest relative error for which a sketch is enough
	q.short = true
	for _, task := range []Task{sketch, Trial} {
		if h := e.For(task).record(ctx, sys, q, nil); h != nil {
			events += h.Events()
			if down, known = h.Value(q.Targets[0], model.Unavailability); known && relativeError(down) <= enough {
				break
			}
		}
	}
	return down, events, known && relativeError(down) <= 1
}

// shortHistory returns the unavailability of each of q.Targets that a short history finds to within 10 %. It returns nil
// if sys can have no history.
func (e Engines) shortHistory(ctx context.Context, sys *model.System, q Question) *Simulation {
	h, _ := e.recordShort(ctx, sys, q, true /* maySketch */)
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
