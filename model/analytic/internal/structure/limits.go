package structure

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"nines/model/analytic/internal/cache"
	"nines/model/bdd"
	"nines/model/markov"
)

// Limits are what the user allows. They are all that an evaluation passes on to one inside of it.
type Limits struct {
	MaxNodes  int // of a decision diagram
	MaxStates int // of a Markov chain; 0: the defaults below
	Cache     *cache.Cache
}

// Numbers of states of the chain of a dependence group.
const (
	defaultMaxGroupStates = 300_000 // the default limit

	// Where cells would do, the joint chain is taken only up to so many states.
	FewStates             = 30_000
	maxJointStatesStacks  = 12_000 // with standbys of stacks
	maxJointStatesPlanned = 5000   // with planned work
)

// StatesOfGroup is the limit on the chain of a dependence group.
func (l Limits) StatesOfGroup() int { return cmp.Or(l.MaxStates, defaultMaxGroupStates) }

// StatesUntilOutage is the limit on a chain that is followed until the first outage.
func (l Limits) StatesUntilOutage() int { return cmp.Or(l.MaxStates, 2_000_000) }

// ErrLarge means that the parts which interact in time have too many states.
var ErrLarge = fmt.Errorf("%w of parts that interact", markov.ErrSize)

// A notApplicable says why no method applies to a target. To callers it is a markov.ErrSize, since the way out is the same.
type notApplicable string

func (r notApplicable) Error() string      { return string(r) }
func (notApplicable) Is(target error) bool { return target == markov.ErrSize }

// Refusef returns the error for a target that no method applies to.
func Refusef(format string, args ...any) error { return notApplicable(fmt.Sprintf(format, args...)) }

// ErrTimed is the refusal of a system that is not model.System.Timeless.
const ErrTimed = notApplicable("it depends on how long outages last, or on the time of the week")

// IsLargeChain reports whether an error means that a Markov chain has too many states or takes too much work.
func IsLargeChain(err error) bool {
	return errors.Is(err, markov.ErrSize) || errors.Is(err, markov.ErrWork)
}

// IsLimit reports whether an error means that one of the limits is reached.
func IsLimit(err error) bool {
	return IsLargeChain(err) || errors.Is(err, bdd.ErrNodes) || errors.Is(err, ErrDeploys)
}

// IsLimitOrEnd reports whether an error means that a limit is reached or the context has ended.
func IsLimitOrEnd(err error) bool {
	return IsLimit(err) || errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded)
}
