package cmd

import (
	"context"
	"errors"
	"io"
	"strings"
	"testing"
	"time"
)

// TestFault checks that a panic in a command or in one of its workers becomes a one-line error with the exit code for
// bugs.
func TestFault(t *testing.T) {
	var none []int
	work := func(context.Context, int) error { none[0]++; return nil }
	for name, run := range map[string]func(p *program) error{
		"command": func(p *program) error { return work(p.ctx, 0) },
		"worker":  func(p *program) error { return p.analysisOptions(&modelFlags{}).Parallel(p.ctx, 3, work) },
	} {
		p := newProgram(strings.NewReader(""), io.Discard, io.Discard)
		f := p.asExitError(p.runGuarded(func() error { return run(p) }))
		if f.code != exitBug || !strings.Contains(f.Error(), "index out of range") ||
			!strings.Contains(f.Error(), "cmd/bounds_test.go:") {
			t.Errorf("%s: exit %d, %v", name, f.code, f)
		}
	}
}

// TestOverdue checks that a timeout abandons work that ignores its context, but waits for a file that is being written.
func TestOverdue(t *testing.T) {
	p := newProgram(strings.NewReader(""), io.Discard, io.Discard)
	p.timeout = duration{0.01, "10ms"}
	p.startLimits()
	defer p.releaseContext()
	written := false
	p.writing.Lock()
	time.AfterFunc(gracePeriod+100*time.Millisecond, func() { written = true; p.writing.Unlock() })
	err := p.runGuarded(func() error { select {} })
	var f *exitError
	if !errors.As(err, &f) || f.code != exitUndecided || f.Error() != "Timed out after 10ms." || !written {
		t.Errorf("%v, written %v", err, written)
	}
}
