package memo

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"

	"nines/model/internal/effort"
)

// countTo100 spends 100 steps in tens, through Repeat, and counts the calls that it takes.
func countTo100(ctx context.Context, calls *atomic.Int32) (int, error) {
	return Repeat(ctx, Key{}, func(int) int { return 0 }, func(ctx context.Context) (n int, _ error) {
		calls.Add(1)
		for ; n < 100 && ctx.Err() == nil; n += 10 {
			effort.Spend(ctx, 10)
		}
		return n, ctx.Err()
	})
}

// TestJournalOnAnyCores checks that a journal changes no value, error or charge, and finds each ending once.
func TestJournalOnAnyCores(t *testing.T) {
	shared := NewJournal().Attach(t.Context())
	var calls atomic.Int32
	var running sync.WaitGroup
	for range 5 {
		for _, limit := range []int64{1000, 35, 99, 100} {
			running.Go(func() {
				with, without := effort.Limit(shared, limit), effort.Limit(t.Context(), limit)
				got, err := countTo100(with, &calls)
				want, wantErr := countTo100(without, new(atomic.Int32))
				if got != want || err != wantErr || effort.Spent(with) != effort.Spent(without) {
					t.Errorf("limit %d: got %d and %v after %d steps", limit, got, err, effort.Spent(with))
				}
			})
		}
	}
	running.Wait()
	if calls.Load() != 3 {
		t.Errorf("got %d calculations, want one success and two failures", calls.Load())
	}
}

func TestJournalForgetsStoppedWork(t *testing.T) {
	shared := NewJournal().Attach(t.Context())
	stopped, stop := context.WithCancel(shared)
	_, _ = Repeat(stopped, Key{}, func(int) int { return 0 }, func(ctx context.Context) (int, error) {
		stop()
		return 0, ctx.Err()
	})
	if n, err := countTo100(shared, new(atomic.Int32)); n != 100 || err != nil {
		t.Errorf("got %d and %v", n, err)
	}
}
