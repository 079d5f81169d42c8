package bdd

import (
	"context"
	"errors"
	"fmt"
)

// ErrNodes reports that the diagrams have more nodes than Options.MaxNodes allows.
var ErrNodes = errors.New("the decision diagram has too many nodes")

const (
	defaultMaxNodes = 50_000_000
	mostNodes       = 1<<31 - 1 // the most nodes that a Ref can address
	pollSteps       = 1 << 16   // the number of recursion steps between two checks of the context
)

// Options limit the work of a manager. The zero value allows 50 million nodes, which take up to 3 GB, and keeps the
// order of the variables.
type Options struct {
	MaxNodes int             // the most nodes in use at once; 0 means 50 million
	Context  context.Context // cancels long operations; may be nil
	Reorder  bool            // reorder the variables automatically as the diagrams grow

	// MoreNodes, if not nil, is called when a Manager reaches its limit on nodes in the middle of an operation. If it
	// returns a higher limit, the operation goes on. It must not use the Manager.
	MoreNodes func() int
}

// limits holds the node limit and the context of a Manager or Families, and the error that stopped its operations.
type limits struct {
	maxNodes    int
	moreNodes   func() int // see Options.MoreNodes
	ctx         context.Context
	stepsToPoll int  // the number of steps until the next check of the context
	unwinding   bool // the current operation must unwind, after an error or to collect garbage and start again
	err         error
}

// limits returns the limits that o specifies, with defaults for its unset fields.
func (o Options) limits() limits {
	l := limits{ctx: o.Context, maxNodes: o.MaxNodes, moreNodes: o.MoreNodes, stepsToPoll: pollSteps}
	if l.ctx == nil {
		l.ctx = context.Background()
	}
	if l.maxNodes <= 0 {
		l.maxNodes = defaultMaxNodes
	}
	l.maxNodes = min(l.maxNodes, mostNodes)
	return l
}

// Err returns nil while operations work. After they have stopped, it returns an error that wraps ErrNodes, or the error
// of the context.
func (l *limits) Err() error { return l.err }

// fail stops all operations for good. It records err, unless there is an earlier error.
func (l *limits) fail(err error) {
	if l.err == nil {
		l.err = err
	}
	l.unwinding = true
	l.stepsToPoll = 0 // send the next step to poll, which notices the stop
}

// failNodes stops all operations with an error that wraps ErrNodes.
func (l *limits) failNodes() {
	l.fail(fmt.Errorf("%w: more than %d nodes", ErrNodes, l.maxNodes))
}

// takeStep counts one step of work, and reports whether the operation may continue. It checks the context every
// pollSteps steps.
func (l *limits) takeStep() bool {
	l.stepsToPoll--
	return l.stepsToPoll >= 0 || l.poll()
}

// poll is the slow path of takeStep. It reports whether the operation may continue, and fails if the context is
// canceled.
func (l *limits) poll() bool {
	l.stepsToPoll = 0 // if the operation must stop, every further step comes here too
	if l.unwinding {
		return false
	}
	if err := l.ctx.Err(); err != nil {
		l.fail(err)
		return false
	}
	l.stepsToPoll = pollSteps
	return true
}
