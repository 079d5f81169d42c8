// Package effort ends a calculation after a fixed amount of work. Work is counted in
// steps of about a nanosecond, and not by the clock: so an answer is the same on every
// machine, however busy it is.
package effort

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
)

// ErrSpent is the cause of the end of a context whose steps are spent.
var ErrSpent = errors.New("the calculation would take too long")

// An account counts the steps of a context and of the contexts derived from it.
type account struct {
	outer *account
	most  int64
	spent atomic.Int64
	end   context.CancelCauseFunc
	paid  sync.Map // in the outermost account: the keys that Once has charged
}

type key struct{}

func of(ctx context.Context) *account {
	a, _ := ctx.Value(key{}).(*account)
	return a
}

// Limit returns a context that ends after so many steps, or with ctx.
func Limit(ctx context.Context, steps int64) context.Context {
	limited, end := context.WithCancelCause(ctx)
	return context.WithValue(limited, key{}, &account{outer: of(ctx), most: steps, end: end})
}

// Spend counts steps, for each limit that the context is under. Without one it does nothing.
func Spend(ctx context.Context, steps int) {
	for a := of(ctx); a != nil; a = a.outer {
		if a.spent.Add(int64(steps)) > a.most {
			a.end(ErrSpent)
		}
	}
}

// Once charges steps for the work identified by what, but only the first time under the outermost limit.
func Once(ctx context.Context, what any, steps int) {
	a := of(ctx)
	if a == nil {
		return
	}
	for a.outer != nil {
		a = a.outer
	}
	if _, known := a.paid.LoadOrStore(what, true); !known {
		Spend(ctx, steps)
	}
}

// Spent is how many steps the innermost limit has counted, 0 where there is none.
func Spent(ctx context.Context) int64 {
	if a := of(ctx); a != nil {
		return a.spent.Load()
	}
	return 0
}

// Part returns a context that ends after a share of the steps that ctx has left, so that the rest remains for later
// work.
func Part(ctx context.Context, share float64) context.Context {
	a := of(ctx)
	if a == nil {
		return ctx
	}
	return Limit(ctx, int64(share*float64(max(0, a.most-a.spent.Load()))))
}

// Err is why a context has ended: ErrSpent, or its own error. It is nil as long as it has not.
func Err(ctx context.Context) error {
	if errors.Is(context.Cause(ctx), ErrSpent) {
		return ErrSpent
	}
	return ctx.Err()
}
