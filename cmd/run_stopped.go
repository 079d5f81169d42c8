package cmd

import (
	"context"
	"errors"
)

// stopFacts are what decides how a command ends after a signal or a timeout.
type stopFacts struct {
	wroteLate bool // a result was written after the stop, so any part of it may be missing
	keptFile  bool // such a result did not replace its file

	// Commands set these.
	isExpected  bool // the command runs until it is stopped
	hasEstimate bool // eval has a result of a method that may use up the time
	isDecided   bool // check or a gate has all its verdicts, so a timeout can have cut only optional work
	exitZero    bool // --exit-zero
}

// mustStop reports whether a timeout or a signal has asked the command to stop.
func (p *program) mustStop() bool { return p.ctx.Err() != nil }

// interrupted reports whether Ctrl-C or SIGTERM has stopped the command.
func (p *program) interrupted() bool { return errors.Is(p.ctx.Err(), context.Canceled) }

// isIncomplete reports whether the result that is being written may lack something essential.
func (p *program) isIncomplete() bool {
	return p.stop.wroteLate && (!p.stop.isDecided || p.interrupted())
}

// ending returns the error that sets the exit code, given the command's own error. Optional work ends silently when a
// command must stop, so the command itself cannot tell whether its result is complete.
func (p *program) ending(err error) error {
	if !p.mustStop() || p.stop.isExpected {
		return err
	}
	code := exitOK
	if err != nil {
		code = p.asExitError(err).code
	}
	switch {
	case code == exitInvalid || code == exitBug || code == exitInterrupted:
		return err
	case p.interrupted():
		return p.ctx.Err()
	case code != exitOK || !p.stop.wroteLate || p.stop.exitZero:
		return err
	case p.stop.isDecided, p.stop.hasEstimate && !p.stop.keptFile:
		p.warn("Allow more time with `--timeout`.",
			"The time ran out after %s, so ranges, risks and notes may be missing.", p.timeout.text)
		return nil
	}
	return p.ctx.Err()
}
