package cmd

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"nines/cmd/internal/answer"
	"nines/cmd/internal/report"
	"nines/model"
)

// Exit codes of every command; 0 is fine.
const (
	exitUnmet       = 1   // something asked of a model that is fine does not hold
	exitWrong       = 2   // the model or the command line is wrong
	exitUndecided   = 3   // not converged, a limit was reached, no method applies
	exitFault       = 70  // nines is at fault
	exitInterrupted = 130 // what is known so far was printed
)

// An exitError ends a command with an exit code.
type exitError struct {
	code int
	err  error  // nil if the error has been shown already
	hint string // a way out, or ""
}

func (f *exitError) Error() string {
	if f.err == nil {
		return fmt.Sprintf("exit %d", f.code)
	}
	return f.err.Error()
}

func (f *exitError) Unwrap() error { return f.err }

// usageError returns the error for a mistake on the command line or in its files.
func usageError(hint, format string, args ...any) *exitError {
	return &exitError{exitWrong, fmt.Errorf(format, args...), hint}
}

// noAnswer returns the error of a command that has nothing to show.
func noAnswer(format string, args ...any) error {
	return &exitError{exitUndecided, fmt.Errorf(format, args...), "nines eval says why"}
}

const unsettledHint = "a service must not do better when what it needs does worse"

// asExitError gives any error an exit code and a hint.
func (p *program) asExitError(err error) *exitError {
	var said *exitError
	var fault *model.Fault
	switch {
	case errors.As(err, &said):
		return said
	case errors.Is(err, model.ErrUnsettled):
		return &exitError{exitWrong, err, unsettledHint}
	case errors.As(err, &fault):
		return &exitError{exitFault, fmt.Errorf("this is a fault of nines, not of the model: %w", fault),
			"please report it where you have nines from, with the model, the command line and what `nines version` says"}
	case errors.Is(err, context.Canceled):
		return &exitError{exitInterrupted, p.describeError(err), ""}
	case errors.Is(err, context.DeadlineExceeded):
		return &exitError{exitUndecided, p.describeError(err), "ask for less with --system, or allow more with --timeout"}
	case answer.IsLimit(err):
		return &exitError{exitUndecided, err, "nines simulate has no such limit; --system NAME asks for less, --max-nodes and --max-states allow more"}
	}
	return &exitError{exitUndecided, err, ""}
}

// describeError replaces the error of an ended context by one for the user.
func (p *program) describeError(err error) error {
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		return fmt.Errorf("not done after %s", p.timeout.text)
	case errors.Is(err, context.Canceled):
		return errors.New("interrupted")
	}
	return err
}

// incomplete returns the error of a command that answered only some of its targets.
func (p *program) incomplete(missing, all int) *exitError {
	if err := p.ctx.Err(); err != nil {
		return p.asExitError(err)
	}
	return &exitError{exitUndecided, fmt.Errorf("%d of %d have no answer, the notes say why", missing, all), ""}
}

// printError shows why a command failed, and returns its exit code.
func (p *program) printError(err error) int {
	f := p.asExitError(err)
	if f.err != nil {
		report.Failure(p.stderr, f.err.Error(), f.hint, p.style(p.stderr))
	}
	return f.code
}

// refuse shows the errors in some files, and ends the command.
func (p *program) refuse(files []string, mistakes ...model.Diagnostic) error {
	p.showDiagnostics(p.redact(files, mistakes), model.Error)
	return &exitError{code: exitWrong}
}

// showDiagnostics writes the diagnostics that are at least so severe to standard error.
func (p *program) showDiagnostics(list []model.Diagnostic, least model.Severity) {
	list = slices.DeleteFunc(slices.Clone(list), func(d model.Diagnostic) bool { return d.Severity > least })
	p.progressLine.Load().end()
	report.Diagnostics(p.stderr, list, func(file string) []byte { return p.sources[file] }, p.style(p.stderr))
}
