package engine

import (
	"math"
	"testing"

	"nines/model"
	"nines/model/dist"
	"nines/montecarlo/internal/simtest"
)

// compiled builds the program for a whole system, and returns a process for it.
func compiled(t *testing.T, sys *model.System) *Process {
	t.Helper()
	p := &Program{Subsystem: &Subsystem{Sys: sys, Effort: math.Inf(1)}}
	if err := p.Build(t.Context()); err != nil {
		t.Fatal(err)
	}
	x := NewProcess(p)
	p.BuildPools(x)
	return x
}

// TestStoppedStep checks that step returns false after cancellation. No timer fires then, so a path that waited for one
// would never end.
func TestStoppedStep(t *testing.T) {
	b := simtest.NewBuilder()
	sys := b.Target("late", b.One(simtest.ByLaw(dist.Exponential{MeanTime: simtest.Day}, simtest.Fixed(simtest.Hour))))
	x := compiled(t, sys)
	x.Reset()
	x.Stopped = true
	x.nextCheck = eventsPerCheck
	if x.Step(&x.P.Pools.All, math.Inf(1)) {
		t.Error("the path goes on")
	}
}
