package cmd

import (
	"context"
	"io"
	"testing"
)

// TestEnding checks the exit codes of stopped commands that docs/reference/limits.md gives.
func TestEnding(t *testing.T) {
	signaled, cancel := context.WithCancel(t.Context())
	cancel()
	timedOut, cancel := context.WithTimeout(t.Context(), 0)
	defer cancel()
	late := stopFacts{wroteLate: true}
	for _, test := range []struct {
		facts                          stopFacts
		own, afterSignal, afterTimeout int
	}{
		{stopFacts{}, 0, 130, 0},
		{late, 0, 130, 3},
		{late, 1, 130, 1},
		{late, 2, 2, 2},
		{late, 3, 130, 3},
		{late, 70, 70, 70},
		{stopFacts{wroteLate: true, exitZero: true}, 0, 130, 0},
		{stopFacts{wroteLate: true, hasEstimate: true}, 0, 130, 0},
		{stopFacts{wroteLate: true, hasEstimate: true, keptFile: true}, 0, 130, 3},
		{stopFacts{wroteLate: true, isDecided: true}, 0, 130, 0},
		{stopFacts{wroteLate: true, isDecided: true}, 1, 130, 1},
		{stopFacts{isExpected: true}, 0, 0, 0},
	} {
		wanted := map[context.Context]int{t.Context(): test.own, signaled: test.afterSignal, timedOut: test.afterTimeout}
		for ctx, want := range wanted {
			p := newProgram(nil, io.Discard, io.Discard)
			p.ctx = ctx
			p.stop = test.facts
			got := exitOK
			if err := p.ending(&exitError{code: test.own}); err != nil {
				got = p.printError(err)
			}
			if got != want {
				t.Errorf("%+v, %v: got exit %d, want %d", test, ctx.Err(), got, want)
			}
		}
	}
	for _, args := range [][]string{{"nines", "99%"}, {"check", "--exit-zero", "../examples/client-server.nines"}} {
		if code := runUnder(signaled, args, nil, io.Discard, io.Discard); code != exitInterrupted {
			t.Errorf("%v: got exit %d after a signal", args, code)
		}
	}
}
