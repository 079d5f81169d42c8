package integration_test

import (
	"context"
	"io"
	"testing"

	"nines/cmd/internal/cli/exit"
	"nines/cmd/internal/commands"
)

// TestExitAfterSignal checks that a signal sets the exit code of commands that would otherwise succeed.
func TestExitAfterSignal(t *testing.T) {
	signaled, cancel := context.WithCancel(t.Context())
	cancel()
	for _, args := range [][]string{{"nines", "99%"}, {"check", "--exit-zero", repo + "/examples/client-server.nines"}} {
		if code := commands.Run(signaled, args, nil, io.Discard, io.Discard); code != exit.CodeInterrupted {
			t.Errorf("%v: got exit %d after a signal", args, code)
		}
	}
}
