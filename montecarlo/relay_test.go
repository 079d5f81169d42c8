package montecarlo

import (
	"context"
	"errors"
	"reflect"
	"strings"
	"testing"

	"nines/model/modeltest"
	"nines/montecarlo/internal/simtest"
)

// beginShop returns a recorder of historyShop with its causes, after the warm-up. With 0 workers, it has no relay.
func beginShop(ctx context.Context, t *testing.T, workers int) *recorder {
	t.Helper()
	opts := Options{Events: 100_000, Causes: []string{"shop"}, Workers: workers}
	h := &History{opts: opts, batches: historyBatches}
	p, err := h.compile(ctx, simtest.Load(t, historyShop))
	if err != nil {
		t.Fatal(err)
	}
	h.trackCauses(p)
	r, err := h.begin(ctx, p, 1)
	if err != nil {
		t.Fatal(err)
	}
	if workers > 0 {
		if r.useCores(); r.relay == nil {
			t.Fatal("the history has no relay")
		}
		r.relay.idleCores = func() int { return workers }
	}
	return r
}

// TestRelay checks that a relay has the same statistics as a single timeline, and the same causes on any number of cores.
func TestRelay(t *testing.T) {
	var all []*recorder
	for t, workers := range modeltest.Rows(t, 3, []int{0, 1, 2, 16}) {
		r := beginShop(t.Context(), t, workers)
		if err := errors.Join(r.grow(), r.grow()); err != nil {
			t.Fatal(err)
		}
		all = append(all, r)
		if !reflect.DeepEqual(r.tracks, all[0].tracks) || r.work != all[0].work {
			t.Errorf("%d workers: the statistics differ from those of a single timeline", workers)
		}
		if workers > 0 && (r.Causes("shop") == nil || !reflect.DeepEqual(r.charges, all[1].charges)) {
			t.Errorf("%d workers: the causes are missing, or differ from those of one worker", workers)
		}
	}
}

// TestRelayStops checks that all runners stop when the context ends, or when they exceed the limit on events together.
func TestRelayStops(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	r := beginShop(ctx, t, maxRunners)
	cancel()
	if err := r.grow(); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v after canceling", err)
	}
	r = beginShop(t.Context(), t, maxRunners)
	r.line.EventLimit = 2 * r.line.Events
	if err := r.grow(); !errors.Is(err, ErrHistory) {
		t.Errorf("got %v after %d events, with a limit of %d", err, r.events, r.line.EventLimit)
	}
}

// TestRelayWithLateRunners checks that it does not matter when cores become idle.
func TestRelayWithLateRunners(t *testing.T) {
	alone, helped := beginShop(t.Context(), t, 1), beginShop(t.Context(), t, maxRunners)
	asked := 0
	helped.relay.idleCores = func() int {
		asked++
		if asked%7 == 0 {
			return 1
		}
		return 0
	}
	if err := errors.Join(alone.grow(), alone.grow(), helped.grow(), helped.grow()); err != nil {
		t.Fatal(err)
	}
	if !reflect.DeepEqual(helped.tracks, alone.tracks) || !reflect.DeepEqual(helped.charges, alone.charges) {
		t.Error("the results differ from those of one runner")
	}
}

// TestRerunOnAnyCores checks that the number of workers has no effect on a history or its rerun.
func TestRerunOnAnyCores(t *testing.T) {
	sys := simtest.Load(t, historyShop)
	changed := simtest.Load(t, strings.Replace(historyShop, "repair ", "repair 2 * ", 1))
	var first []any
	for _, workers := range []int{1, 64} {
		h, err := Record(t.Context(), sys, nil, Options{Events: 100_000, Workers: workers})
		if err != nil {
			t.Fatal(err)
		}
		again, err := h.Rerun(t.Context(), changed)
		if err != nil {
			t.Fatal(err)
		}
		found := []any{h.tracks, h.events, again.tracks, again.events}
		if first == nil {
			first = found
		} else if !reflect.DeepEqual(found, first) {
			t.Errorf("%d workers: the histories differ from those of one", workers)
		}
	}
}
