package cli

import (
	"context"
	"io"
	"testing"

	"nines/cmd/internal/cli/exit"
)

// TestEnding checks the exit codes of stopped commands that docs/reference/limits.md gives.
func TestEnding(t *testing.T) {
	signaled, cancel := context.WithCancel(t.Context())
	cancel()
	timedOut, cancel := context.WithTimeout(t.Context(), 0)
	defer cancel()
	late := StopFacts{wroteLate: true}
	for _, test := range []struct {
		facts                          StopFacts
		own, afterSignal, afterTimeout int
	}{
		{StopFacts{}, 0, 130, 0},
		{late, 0, 130, 3},
		{late, 1, 130, 1},
		{late, 2, 2, 2},
		{late, 3, 130, 3},
		{late, 70, 70, 70},
		{StopFacts{wroteLate: true, ExitZero: true}, 0, 130, 0},
		{StopFacts{wroteLate: true, HasEstimate: true}, 0, 130, 0},
		{StopFacts{wroteLate: true, HasEstimate: true, KeptFile: true}, 0, 130, 3},
		{StopFacts{wroteLate: true, IsDecided: true}, 0, 130, 0},
		{StopFacts{wroteLate: true, IsDecided: true}, 1, 130, 1},
		{StopFacts{IsExpected: true}, 0, 0, 0},
	} {
		wanted := map[context.Context]int{t.Context(): test.own, signaled: test.afterSignal, timedOut: test.afterTimeout}
		for ctx, want := range wanted {
			p := NewProgram(nil, io.Discard, io.Discard)
			p.Ctx = ctx
			p.Stop = test.facts
			got := exit.CodeOK
			if err := p.ending(&exit.Error{Code: test.own}); err != nil {
				got = p.PrintError(err)
			}
			if got != want {
				t.Errorf("%+v, %v: got exit %d, want %d", test, ctx.Err(), got, want)
			}
		}
	}
}

// TestSameResultAfterTimeout checks that a command ends in the same way if it finds its own result.
func TestSameResultAfterTimeout(t *testing.T) {
	t.Chdir(t.TempDir())
	timedOut, cancel := context.WithTimeout(t.Context(), 0)
	defer cancel()
	for range 2 {
		p := NewProgram(nil, io.Discard, io.Discard)
		p.Ctx = timedOut
		p.Stop.HasEstimate = true
		if err := p.ending(p.Write("out.txt", []byte("A result.\n"))); err != nil {
			t.Fatal(err)
		}
	}
}
