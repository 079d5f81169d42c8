package integration_test

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"nines/cmd"
	"nines/cmd/internal/cli"
	"nines/cmd/internal/cli/exit"
	"nines/cmd/internal/commands"
)

// A fullDisk is a writer that always fails.
type fullDisk struct{}

// Write always fails with "no space left on device".
func (fullDisk) Write([]byte) (int, error) { return 0, syscall.ENOSPC }

// TestFullDisk checks that every command, including its help, fails if it cannot write to standard output.
func TestFullDisk(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "one.nines")
	kept := filepath.Join(dir, "kept.json")
	if err := os.WriteFile(file, []byte("component a{fails every 1d repair 1h}\nsystem s=series(a)\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if code := cmd.Run([]string{"eval", file, "--format", "json", "-o", kept}, nil, io.Discard, os.Stderr); code != 0 {
		t.Fatal(code)
	}
	lines := []string{
		"--help", "help eval", "--version", "version", "explain-code", "explain-code W104", "nines 99%",
		"completion bash", "completion", "__complete eval --",
		"fmt FILE", "eval FILE", "explain FILE", "check FILE", "simulate FILE --runs 20", "plot FILE",
		"graph FILE", "report FILE", "export openpsa FILE",
		"fmt --diff FILE", "fmt --check FILE", "diff FILE FILE", "render " + kept,
		"simulate FILE --runs 20 --shard 1/2 -o " + kept,
	}
	for _, c := range commands.Root(cli.NewProgram(nil, io.Discard, io.Discard)).Commands() {
		lines = append(lines, c.Name()+" --help")
	}
	for _, line := range lines {
		var stderr bytes.Buffer
		args := strings.Fields(strings.ReplaceAll(line, "FILE", file))
		code := cmd.Run(args, strings.NewReader(""), fullDisk{}, &stderr)
		if code != exit.CodeInvalid || !strings.Contains(stderr.String(), "Cannot write standard output: no space left on device") {
			t.Errorf("nines %s: exit %d, %s", line, code, &stderr)
		}
	}
}
