package analyze

import (
	"cmp"
	"context"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"nines/model"
	"nines/montecarlo"
)

// SimulationProgress says how far a simulation has come.
type SimulationProgress = montecarlo.Progress

// Values for the arguments of Observer.BeginSimulation that do not apply.
const (
	noPrecisionGoal = 0
	noTimeLimit     = 0
)

// An Observer receives the progress of operations. Several goroutines may call it at once.
type Observer interface {
	// Begin reports the start of an activity, such as "evaluating".
	Begin(activity string)

	// Answered reports how many of the services and systems of the current activity have a result.
	Answered(done, all int)

	// Tried reports how many combinations of changes the search for a plan has tried, and which share of its limit on
	// work it has used. The search may end sooner.
	Tried(combinations int, used float64)

	// RatedFixes reports how many of the steps that rate the fixes for a service or system are done.
	RatedFixes(target string, done, all int)

	// BeginSimulation reports the start of a simulation, and returns the function that receives its progress. until is
	// the relative precision at which the simulation stops, and limit is its time limit. Each is 0 if it does not
	// apply.
	BeginSimulation(until float64, limit time.Duration) func(SimulationProgress)

	// BeginBatch reports the start of a number of similar evaluations. It returns a function that receives the number
	// of finished evaluations, and a function to call at the end.
	BeginBatch(all int) (finished func(done int), end func())
}

// Progress returns o.Observer, which receives progress reports. If that is nil, it returns an Observer that does
// nothing.
func (o Options) Progress() Observer {
	if o.Observer == nil {
		return silent{}
	}
	return o.Observer
}

// silent is an Observer that does nothing.
type silent struct{}

// Begin ignores the progress report that an activity has begun.
func (silent) Begin(string) {}

// Answered ignores the progress report of how many results are done.
func (silent) Answered(int, int) {}

// Tried ignores the progress report of how many combinations of changes have been tried.
func (silent) Tried(int, float64) {}

// RatedFixes ignores the progress report of how many fixes have been rated.
func (silent) RatedFixes(string, int, int) {}

// BeginSimulation returns a progress callback for a simulation that does nothing.
func (silent) BeginSimulation(float64, time.Duration) func(SimulationProgress) {
	return func(SimulationProgress) {}
}

// BeginBatch returns the two progress callbacks for a batch of evaluations. Both do nothing.
func (silent) BeginBatch(int) (func(int), func()) { return func(int) {}, func() {} }

// Parallel calls do with each index from 0 to n-1, on all cores, and reports the progress. No new call begins after an
// error, or after ctx has ended. It returns the error of the call with the lowest index, or else the error of ctx. A
// panic becomes an error.
func (o Options) Parallel(ctx context.Context, n int, do func(ctx context.Context, i int) error) error {
	var (
		workers    sync.WaitGroup
		next, done atomic.Int64
		failed     atomic.Bool
	)
	errs := make([]error, n)
	guarded := func(i int) (err error) {
		defer model.Catch(&err)
		return do(ctx, i)
	}
	finished, end := o.Progress().BeginBatch(n)
	for range min(n, runtime.GOMAXPROCS(0)) {
		workers.Go(func() {
			for !failed.Load() && ctx.Err() == nil {
				i := int(next.Add(1)) - 1
				if i >= n {
					return
				}
				errs[i] = guarded(i)
				if errs[i] != nil {
					failed.Store(true)
				}
				finished(int(done.Add(1)))
			}
		})
	}
	workers.Wait()
	end()
	firstErr := cmp.Or(errs...)
	return cmp.Or(firstErr, ctx.Err())
}
