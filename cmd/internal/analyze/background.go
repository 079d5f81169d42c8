package analyze

import (
	"cmp"
	"context"
	"maps"
	"runtime"
	"slices"
	"sync"

	"nines/model"
)

// InBackground starts a task on another core, and returns a function that waits for its result. The task must not
// depend on other work or change shared data, so that the output stays the same. With a time limit or a single worker,
// the task waits for its turn instead.
func InBackground[T any](ctx context.Context, workers int, task func() T) (wait func() T) {
	wait = sync.OnceValue(task)
	if _, timed := ctx.Deadline(); !timed && cmp.Or(workers, runtime.GOMAXPROCS(0)) != 1 {
		go func() {
			var ignored error // wait panics again in the caller.
			defer model.Catch(&ignored)
			wait()
		}()
	}
	return wait
}

// Beside starts a task as InBackground does, and returns a function that waits for it. The task gets an analyzer of
// its own, which knows the results and the story that a has now. Neither has any effect on the other afterward.
func Beside[T any](ctx context.Context, a *Analyzer, task func(*Analyzer) (T, error)) (wait func() (T, error)) {
	own := a.afresh()
	own.copyResultsOf(a)
	own.memory.story = a.memory.story
	own.memory.risks = slices.Clone(a.memory.risks)
	own.memory.mttf = maps.Clone(a.memory.mttf)
	return start(ctx, a.Workers, func() (T, error) { return task(own) })
}

// copyResultsOf makes a remember the results that other has now. Both must have the same model.
func (a *Analyzer) copyResultsOf(other *Analyzer) {
	for _, r := range other.memory.results {
		r.answer = withResults(r.answer, copyResults(r.answer.Results, nil))
		a.memory.results = append(a.memory.results, r)
	}
}

// Afresh is like Beside, but the analyzer of the task remembers no results. Those would let a search go further within
// its budget than it does in another command. The two only avoid simulating the same change twice.
func Afresh[T any](ctx context.Context, a *Analyzer, task func(*Analyzer) (T, error)) (wait func() (T, error)) {
	fresh := a.afresh()
	text := a.Editable(ctx)
	fresh.memory.rater = fresh.rater(text)
	fresh.memory.rater.ShareSimulations(a.rater(text))
	return start(ctx, a.Workers, func() (T, error) { return task(fresh) })
}

// start is InBackground for a task that can fail.
func start[T any](ctx context.Context, workers int, task func() (T, error)) (wait func() (T, error)) {
	var result T
	finish := InBackground(ctx, workers, func() (err error) {
		result, err = task()
		return err
	})
	return func() (T, error) {
		err := finish()
		return result, err
	}
}

// afresh returns an analyzer of the same model that remembers nothing, and reports no progress.
func (a *Analyzer) afresh() *Analyzer {
	fresh := &Analyzer{Model: a.Model, Options: a.Options}
	fresh.Limits = a.WithNewCache()
	fresh.Observer = nil
	return fresh
}
