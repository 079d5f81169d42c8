package analysis

import (
	"sync"
	"time"

	"nines/cmd/internal/analyze"
	"nines/model"
)

// Progress says what an operation is doing.
type Progress struct {
	// Activity is a few words for people, such as "evaluating" or "simulating". The wording may change.
	Activity string

	// Done counts the finished steps of the activity, such as services, simulated runs or combinations of changes.
	Done int

	// Total is the number of all steps, or 0 if that is unknown.
	Total int
}

// unknownTotal is the Total of an activity whose number of steps is unknown.
const unknownTotal = 0

// An observer passes the progress of one operation on to Options.Progress. It implements analyze.Observer.
type observer struct {
	mutex    sync.Mutex // held during a call of callback
	callback func(Progress)
}

// report calls the user's progress callback. It is safe for concurrent use, and makes one call at a time.
func (o *observer) report(activity string, done, total int) {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	o.callback(Progress{Activity: activity, Done: done, Total: total})
}

// Begin reports an activity that has no finished steps yet.
func (o *observer) Begin(activity string) { o.report(activity, 0, unknownTotal) }

// Answered reports how many services and systems have a result.
func (o *observer) Answered(done, all int) { o.report("evaluating", done, all) }

// Decided does nothing, because a Progress has no place for verdicts.
func (o *observer) Decided(*model.System, []model.Verdict) {}

// Tried reports how many combinations of changes have been tried. Their total is unknown.
func (o *observer) Tried(combinations int, _ float64) {
	o.report("looking for changes", combinations, unknownTotal)
}

// RatedFixes reports the progress of evaluating the suggested fixes for a service or system.
func (o *observer) RatedFixes(target string, done, all int) {
	o.report("rating the fixes for "+target, done, all)
}

// BeginSimulation returns a function that reports the number of simulated runs.
func (o *observer) BeginSimulation(float64, time.Duration) func(analyze.SimulationProgress) {
	return func(now analyze.SimulationProgress) { o.report("simulating", now.Runs, unknownTotal) }
}

// BeginBatch returns a function that reports how many samples of the params have been evaluated. all is the number of
// samples. The function end does nothing.
func (o *observer) BeginBatch(all int) (finished func(done int), end func()) {
	finished = func(done int) { o.report("sampling the params", done, all) }
	end = func() {}
	return finished, end
}
