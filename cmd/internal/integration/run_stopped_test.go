package integration_test

import (
	"context"
	"io"
	"testing"

	"nines/cmd/internal/cli"
	"nines/cmd/internal/cli/exit"
	"nines/cmd/internal/commands"
)

// TestEnding checks the exit codes of stopped commands that docs/reference/limits.md gives.
func TestEnding(t *testing.T) {
	signaled, cancel := context.WithCancel(t.Context())
	cancel()
	timedOut, cancel := context.WithTimeout(t.Context(), 0)
	defer cancel()
	late := cli.StopFacts{WroteLate: true}
	for _, test := range []struct {
		facts                          cli.StopFacts
		own, afterSignal, afterTimeout int
	}{
		{cli.StopFacts{}, 0, 130, 0},
		{late, 0, 130, 3},
		{late, 1, 130, 1},
		{late, 2, 2, 2},
		{late, 3, 130, 3},
		{late, 70, 70, 70},
		{cli.StopFacts{WroteLate: true, ExitZero: true}, 0, 130, 0},
		{cli.StopFacts{WroteLate: true, HasEstimate: true}, 0, 130, 0},
		{cli.StopFacts{WroteLate: true, HasEstimate: true, KeptFile: true}, 0, 130, 3},
		{cli.StopFacts{WroteLate: true, IsDecided: true}, 0, 130, 0},
		{cli.StopFacts{WroteLate: true, IsDecided: true}, 1, 130, 1},
		{cli.StopFacts{IsExpected: true}, 0, 0, 0},
	} {
		wanted := map[context.Context]int{t.Context(): test.own, signaled: test.afterSignal, timedOut: test.afterTimeout}
		for ctx, want := range wanted {
			p := cli.NewProgram(nil, io.Discard, io.Discard)
			p.Ctx = ctx
			p.Stop = test.facts
			got := exit.OK
			if err := p.Ending(&exit.Error{Code: test.own}); err != nil {
				got = p.PrintError(err)
			}
			if got != want {
				t.Errorf("%+v, %v: got exit %d, want %d", test, ctx.Err(), got, want)
			}
		}
	}
	for _, args := range [][]string{{"nines", "99%"}, {"check", "--exit-zero", repo + "/examples/client-server.nines"}} {
		if code := commands.Run(signaled, args, nil, io.Discard, io.Discard); code != exit.CodeInterrupted {
			t.Errorf("%v: got exit %d after a signal", args, code)
		}
	}
}
