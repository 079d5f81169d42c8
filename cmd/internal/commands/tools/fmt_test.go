package tools

import (
	"io"
	"os"
	"strings"
	"testing"

	"nines/cmd/internal/cli"
	"nines/cmd/internal/cli/exit"
)

// TestWorstExitCode checks that fmt goes on after a file with errors, which then sets the exit code.
func TestWorstExitCode(t *testing.T) {
	t.Chdir(t.TempDir())
	for name, text := range map[string]string{"broken.nines": "param =\n", "untidy.nines": "param   n=1\n"} {
		if err := os.WriteFile(name, []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	for arg, want := range map[string]int{"untidy.nines": exit.CodeUnmet, ".": exit.CodeInvalid} {
		var listed strings.Builder
		p := cli.NewProgram(nil, &listed, io.Discard)
		code := p.Run(func() error { return formatAll(p, []string{arg}, fmtFlags{check: true}) })
		if code != want || listed.String() != "untidy.nines\n" {
			t.Errorf("%s: got exit code %d and %q, want exit code %d", arg, code, &listed, want)
		}
	}
}
