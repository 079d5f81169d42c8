package analyze

import (
	"cmp"
	"context"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"nines/cmd/internal/analyze/answer"
	"nines/model"
)

// SimulationProgress says how far a simulation has come.
type SimulationProgress = answer.Progress

// Arguments of Observer.BeginSimulation for a simulation without a precision goal or without a time limit.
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

	// Decided reports the verdicts on all selected requirements, before they get their fixes, ranges and chances. The
	// observer must not keep or change them.
	Decided(sys *model.System, verdicts []model.Verdict)

	// Tried reports how many combinations of changes the search for a plan has tried. used is the share of the work
	// limit that has been spent. The search may end before it reaches that limit.
	Tried(combinations int, used float64)

	// RatedFixes reports progress in rating the fixes for a service or system, as a number of finished steps.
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

// Begin does nothing.
func (silent) Begin(string) {}

// Answered does nothing.
func (silent) Answered(int, int) {}

// Decided does nothing.
func (silent) Decided(*model.System, []model.Verdict) {}

// Tried does nothing.
func (silent) Tried(int, float64) {}

// RatedFixes does nothing.
func (silent) RatedFixes(string, int, int) {}

// BeginSimulation returns a callback that does nothing.
func (silent) BeginSimulation(float64, time.Duration) func(SimulationProgress) {
	return func(SimulationProgress) {}
}

// BeginBatch returns two callbacks that do nothing.
func (silent) BeginBatch(int) (func(int), func()) { return func(int) {}, func() {} }

// Parallel calls do with each index from 0 to n-1, on all cores, and reports the progress. No new call begins after an
// error, or after ctx has ended. It returns the error of the call with the lowest index, or else the error of ctx. A
// panic becomes an error.
func (o Options) Parallel(ctx context.Context, n int, do func(ctx context.Context, i int) error) error {
	var (
		workers  sync.WaitGroup
		next     atomic.Int64
		counting sync.Mutex
		done     int
		failed   atomic.Bool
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
				counting.Lock() // so that the counts arrive in order
				done++
				finished(done)
				counting.Unlock()
			}
		})
	}
	workers.Wait()
	end()
	firstErr := cmp.Or(errs...)
	return cmp.Or(firstErr, ctx.Err())
}
