package analyze

import (
	"context"
	"sync"

	"nines/model"
)

// inBackground starts a task on another core, and returns a function that waits for its result. The task must not
// depend on other work or change shared data, so that the output stays the same. With a time limit or a single worker,
// the task waits for its turn instead.
func inBackground[T any](ctx context.Context, workers int, task func() T) (wait func() T) {
	wait = sync.OnceValue(task)
	if _, timed := ctx.Deadline(); !timed && workers != 1 {
		go func() {
			var ignored error // wait panics again in the caller.
			defer model.Catch(&ignored)
			wait()
		}()
	}
	return wait
}
