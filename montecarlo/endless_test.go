package montecarlo

import (
	"context"
	"testing"
	"time"

	"nines/model"
	"nines/model/modeltest"
	"nines/montecarlo/internal/engine"
	"nines/montecarlo/internal/simtest"
)

// TestEndless checks that a simulation stops when its context ends, even if a single run or a single instant has a
// practically endless number of events.
func TestEndless(t *testing.T) {
	b := simtest.NewBuilder()
	slow, quick := b.Part(model.None, simtest.Stop(1e12, 1e11)), b.Part(model.None, simtest.Stop(1e-9, 1e-12))
	b.Crew(2, slow, quick)
	coupled := b.Target("crew", b.AtLeast(1, b.Leaf(slow), b.Leaf(quick)))
	b = simtest.NewBuilder()
	pooled := b.Target("pool", b.AtLeast(1, b.One(simtest.Stop(1e12, 1e11)), b.One(simtest.Stop(1e-9, 1e-12))))
	for _, sys := range []*model.System{coupled, pooled} {
		for _, o := range []Options{{Method: Plain}, {Method: Rare}, {Windows: []float64{day}}} {
			ctx, cancel := context.WithTimeout(t.Context(), 20*time.Millisecond)
			if r, err := Simulate(ctx, sys, o); err != nil || !r.Partial {
				t.Errorf("%s %+v: got %v, %+v; want what was done by then", sys.Targets[0].Name, o, err, r)
			}
			cancel()
		}
	}
}

// TestEndlessStory checks that Tell returns an error for a timeline that is too long to keep in memory.
func TestEndlessStory(t *testing.T) {
	defer func(n int) { engine.MaxLines = n }(engine.MaxLines)
	engine.MaxLines = modeltest.Cases(1000, engine.MaxLines)
	b := simtest.NewBuilder()
	if _, err := Tell(t.Context(), b.Target("s", b.One(simtest.Stop(1e-9, 1e-9))), Options{At: day}); err != errTooLong {
		t.Errorf("got %v, want %v", err, errTooLong)
	}
}
