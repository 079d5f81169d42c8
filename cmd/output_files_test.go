package cmd

import (
	"context"
	"io"
	"os"
	"strings"
	"testing"
)

// TestInterruptedWrite checks where a command writes its results after Ctrl-C.
func TestInterruptedWrite(t *testing.T) {
	t.Chdir(t.TempDir())
	writeTestFile(t, "old.html", "complete")
	writeTestFile(t, "empty.html", "")
	writeTestFile(t, "input.nines", "complete")
	p := newProgram(strings.NewReader(""), io.Discard, io.Discard)
	if _, err := p.files.Read("input.nines"); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	p.ctx = ctx
	for _, file := range []string{"new.html", "empty.html"} {
		if err := p.write(file, []byte("partial")); err != nil {
			t.Errorf("%s: %v", file, err)
		}
	}
	for _, file := range []string{"old.html", "input.nines"} {
		if err := p.write(file, []byte("partial")); err == nil || p.asExitError(err).code != exitInterrupted {
			t.Errorf("%s: got %v, want an interruption", file, err)
		}
	}
	for file, want := range map[string]string{
		"new.html":            "partial",
		"empty.html":          "partial",
		"old.html":            "complete",
		"old.html.partial":    "partial",
		"input.nines":         "complete",
		"input.nines.partial": "",
	} {
		if got, _ := os.ReadFile(file); string(got) != want {
			t.Errorf("%s has %q, want %q", file, got, want)
		}
	}
}
