package bdd

import (
	"context"
	"errors"
	"fmt"
)

// ErrNodes says that the diagrams outgrew Options.MaxNodes.
var ErrNodes = errors.New("the decision diagram has too many nodes")

const (
	mostNodes = 1<<31 - 1
	pollSteps = 1 << 16 // recursion steps between looks at the context
)

// Options bound the work of a manager. The zero value allows 50 million nodes (up to 3 GB), keeps the order of the variables and never
// gives up otherwise.
type Options struct {
	MaxNodes int             // most nodes alive at once; 0 means 50 million
	Context  context.Context // stops long operations; nil means never
	Reorder  bool            // look for better orders as the diagrams grow
}

// limits are what Options say, and whether they are reached.
type limits struct {
	maxNodes    int
	ctx         context.Context
	stepsToPoll int  // steps to the next look at the context
	stop        bool // operations unwind: after a failure, or to reclaim nodes and start again
	err         error
}

func (o Options) limits() limits {
	l := limits{ctx: o.Context, maxNodes: o.MaxNodes, stepsToPoll: pollSteps}
	if l.ctx == nil {
		l.ctx = context.Background()
	}
	if l.maxNodes <= 0 {
		l.maxNodes = 50_000_000
	}
	l.maxNodes = min(l.maxNodes, mostNodes)
	return l
}

// Err returns why operations stopped: nil, an error that wraps ErrNodes, or the error of the context.
func (l *limits) Err() error { return l.err }

func (l *limits) fail(err error) {
	if l.err == nil {
		l.err = err
	}
	l.stop, l.stepsToPoll = true, 0
}

func (l *limits) failNodes() { l.fail(fmt.Errorf("%w: more than %d nodes", ErrNodes, l.maxNodes)) }

// step counts one step of work and reports whether to go on.
func (l *limits) step() bool {
	l.stepsToPoll--
	return l.stepsToPoll >= 0 || l.poll()
}

func (l *limits) poll() bool {
	l.stepsToPoll = 0
	if l.stop {
		return false
	}
	if err := l.ctx.Err(); err != nil {
		l.fail(err)
		return false
	}
	l.stepsToPoll = pollSteps
	return true
}
