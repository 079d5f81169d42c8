package model

import (
	"fmt"
	"path/filepath"
	"runtime"
	"strings"
)

// A Fault is a recovered panic. It means a bug in nines, and not an error in the model.
type Fault struct {
	What  any    // the value that was passed to panic
	Where string // the source file and line of nines in which it happened
}

// Error returns the value of the panic, followed by the place where it happened.
func (f *Fault) Error() string { return fmt.Sprintf("%v (%s)", f.What, f.Where) }

// Catch recovers from a panic and stores it in *err as a *Fault, so that a panic in a goroutine does not end the
// program. The Fault records the innermost line of nines on the stack. Without a panic, *err is unchanged.
// Write `defer model.Catch(&err)`.
func Catch(err *error) {
	what := recover()
	if what == nil {
		return
	}
	fault := &Fault{What: what}
	// Find the innermost function of nines on the stack.
	const ownFrames = 2 // runtime.Callers and Catch
	var callers [64]uintptr
	count := runtime.Callers(ownFrames, callers[:])
	frames := runtime.CallersFrames(callers[:count])
	for frame, more := frames.Next(); more; frame, more = frames.Next() {
		if strings.HasPrefix(frame.Function, "nines/") {
			folder := filepath.Base(filepath.Dir(frame.File))
			fault.Where = fmt.Sprintf("%s/%s:%d", folder, filepath.Base(frame.File), frame.Line)
			break
		}
	}
	*err = fault
}
