package cli

import (
	"context"
	"errors"

	"nines/cmd/internal/cli/exit"
)

// StopFacts are what decides how a command ends after a signal or a timeout.
type StopFacts struct {
	wroteLate bool // a result was written after the stop, so any part of it may be missing
	KeptFile  bool // such a result did not replace its file

	// Commands set these.
	IsExpected  bool // the command runs until it is stopped
	HasEstimate bool // the result comes from a method that may use up the time
	IsDecided   bool // the command has all its verdicts, so a timeout can have cut only optional work
	ExitZero    bool // the user has asked for success even without a result
}

// MustStop reports whether a timeout or a signal has asked the command to stop.
func (p *Program) MustStop() bool { return p.Ctx.Err() != nil }

// interrupted reports whether Ctrl-C or SIGTERM has stopped the command.
func (p *Program) interrupted() bool { return errors.Is(p.Ctx.Err(), context.Canceled) }

// isIncomplete reports whether the result that is being written may lack something essential.
func (p *Program) isIncomplete() bool {
	return p.Stop.wroteLate && (!p.Stop.IsDecided || p.interrupted())
}

// ending returns the error that sets the exit code, given the command's own error. Optional work ends silently when a
// command must stop, so the command itself cannot tell whether its result is complete.
func (p *Program) ending(err error) error {
	if !p.MustStop() || p.Stop.IsExpected {
		return err
	}
	code := exit.CodeOK
	if err != nil {
		code = p.AsExitError(err).Code
	}
	switch {
	case code == exit.CodeInvalid || code == exit.CodeBug || code == exit.CodeInterrupted:
		return err
	case p.interrupted():
		return p.Ctx.Err()
	case code != exit.CodeOK || !p.Stop.wroteLate || p.Stop.ExitZero:
		return err
	case p.Stop.IsDecided, p.Stop.HasEstimate && !p.Stop.KeptFile:
		p.warn("Allow more time with `--timeout`.",
			"The time ran out after %s, so ranges, risks and notes may be missing.", p.Timeout.Text)
		return nil
	}
	return p.Ctx.Err()
}
