package cli

import (
	"context"
	"errors"
	"io"
	"runtime/debug"
	"strings"
	"testing"
	"time"

	"nines/cmd/internal/cli/exit"
	"nines/cmd/internal/cli/flagtype"
)

// TestFault checks that a panic in a command or in one of its workers becomes a one-line error with the exit code for
// bugs.
func TestFault(t *testing.T) {
	var none []int
	work := func(context.Context, int) error { none[0]++; return nil }
	for name, run := range map[string]func(p *Program) error{
		"command": func(p *Program) error { return work(p.Ctx, 0) },
		"worker":  func(p *Program) error { return p.AnalysisOptions(&ModelFlags{}).Parallel(p.Ctx, 3, work) },
	} {
		p := NewProgram(strings.NewReader(""), io.Discard, io.Discard)
		f := p.AsExitError(p.runGuarded(func() error { return run(p) }))
		if f.Code != exit.CodeBug || !strings.Contains(f.Error(), "index out of range") ||
			!strings.Contains(f.Error(), "cli/run_limits_test.go:") {
			t.Errorf("%s: exit %d, %v", name, f.Code, f)
		}
	}
}

// TestOverdue checks that a timeout abandons work that ignores its context, but waits for a file that is being written.
func TestOverdue(t *testing.T) {
	p := NewProgram(strings.NewReader(""), io.Discard, io.Discard)
	p.Timeout = flagtype.Duration{Seconds: 0.01, Text: "10ms"}
	p.startLimits()
	defer p.releaseContext()
	written := false
	p.Writing.Lock()
	time.AfterFunc(gracePeriod+100*time.Millisecond, func() { written = true; p.Writing.Unlock() })
	err := p.runGuarded(func() error { select {} })
	var f *exit.Error
	if !errors.As(err, &f) || f.Code != exit.CodeUndecided || f.Error() != "Timed out after 10ms." || !written {
		t.Errorf("%v, written %v", err, written)
	}
}

// TestGarbageCollector checks that nines collects garbage early, unless the user has chosen otherwise.
func TestGarbageCollector(t *testing.T) {
	const chosen = 250
	defer debug.SetGCPercent(debug.SetGCPercent(chosen))
	for _, c := range []struct {
		gogc, limit string
		want        int
	}{{want: gcPercent}, {gogc: "250", want: chosen}, {limit: "100MiB", want: chosen}} {
		t.Setenv("GOGC", c.gogc)
		t.Setenv("GOMEMLIMIT", c.limit)
		hasBallast := setUpCollector() != nil
		if got := debug.SetGCPercent(chosen); got != c.want || hasBallast != (got == gcPercent) {
			t.Errorf("%+v: got %d %%, with ballast: %v", c, got, hasBallast)
		}
	}
}
