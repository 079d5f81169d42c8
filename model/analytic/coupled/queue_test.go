package coupled

import (
	"errors"
	"fmt"
	"testing"

	"nines/model/internal/effort"
	"nines/model/markov"
)

// TestQueuesAreLowerBound compares the bound from the queue for spares with the true size of small standbys. A bound
// that is too high would refuse a chain that fits.
func TestQueuesAreLowerBound(t *testing.T) {
	const repairable = "fails every 200d repair 24h"
	for _, test := range []struct {
		component, settings, rest string
		spares                    int
		hasBound                  bool
	}{
		{component: repairable, settings: "detect 5m  switch 15m", spares: 1, hasBound: true},
		{component: repairable, settings: "detect 5m  switch 15m", spares: 2, hasBound: true},
		{component: repairable, settings: "detect 0s  switch 15m", spares: 1, hasBound: true},
		{component: repairable, settings: "detect 5m  switch 15m", rest: "crew ops x 1 { repairs q }", spares: 1,
			hasBound: true},
		{component: repairable, settings: "detect 5m  switch 0s", spares: 1},
		{component: repairable, settings: "detect 5m  switch 15m  cold", spares: 1},
		{component: "fails every 200d", settings: "detect 5m  switch 15m", spares: 1},
	} {
		for _, active := range []int{2, 4} {
			text := fmt.Sprintf("component n { %s }\nstandby q { %d of n x %d  %s }\n%s\nsystem all = q",
				test.component, active, active+test.spares, test.settings, test.rest)
			couplings, references := load(t, text)
			chain, _ := unexplored(couplings[0], references, 0)
			chain.ctx = effort.Limit(t.Context(), 1e9)
			least := chain.sizeOfQueues(0)
			actual, fits := exploreBlindly(chain, nil)
			if !fits || least.exceeds(actual) || (least.states > 0) != test.hasBound {
				t.Errorf("the bound is %+v, and the chain has %+v:\n%s", least, actual, text)
			}
		}
	}
}

// TestLongQueuesAreRefused checks that a standby with a million states is refused before any work is spent on it.
func TestLongQueuesAreRefused(t *testing.T) {
	couplings, references := load(t, `
		component node { fails every 264d repair 24h }
		standby job { 16 of node x 18  detect 5m  switch 15m }
		system training = job
	`)
	for maxStates, want := range map[int]error{300_000: markov.ErrWork, 1000: markov.ErrSize} {
		opts := markov.Options{MaxStates: maxStates, Context: effort.Limit(t.Context(), 3e9)}
		_, err := Lump(couplings[0], references, opts, false)
		if spent := effort.Spent(opts.Context); !errors.Is(err, want) || spent > 0 {
			t.Errorf("%d states: got %v after %d steps, want %v at once", maxStates, err, spent, want)
		}
	}
}
