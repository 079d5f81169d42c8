package cmd

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/input/load"
	"nines/cmd/internal/output/report"
	"nines/cmd/internal/words/failure"
	"nines/model"
)

// The exit codes of all commands.
const (
	exitOK          = 0   // success
	exitUnmet       = 1   // the model is valid, but a requirement or another check failed
	exitInvalid     = 2   // the model or the command line has an error
	exitUndecided   = 3   // there is no result: it did not converge, a limit was reached, or no method applies
	exitBug         = 70  // a bug in nines
	exitInterrupted = 130 // interrupted; the results so far were printed
)

// An exitError ends a command with an exit code.
type exitError struct {
	code int
	err  error  // nil if the error has been shown already
	hint string // an action that may help, or ""
}

// Error returns the message, or only the exit code if the message has been shown already.
func (e *exitError) Error() string {
	if e.err == nil {
		return fmt.Sprintf("exit %d", e.code)
	}
	return e.err.Error()
}

// Unwrap returns the error that has the message, or nil.
func (e *exitError) Unwrap() error { return e.err }

// noHint is the hint of an error whose remedy is obvious.
const noHint = ""

// sentence returns an error that is shown to the user as it is. Unlike other errors, it is a full sentence.
func sentence(format string, args ...any) error { return fmt.Errorf(format, args...) }

// usageError returns the error for a mistake on the command line or in a file that it names. The message and the hint
// are full sentences. The hint may be noHint.
func usageError(hint, format string, args ...any) *exitError {
	return &exitError{code: exitInvalid, err: sentence(format, args...), hint: hint}
}

// unmet returns the error of a command whose check of a valid model failed. It has the exit code exitUnmet, the
// formatted message, and the hint.
func unmet(hint, format string, args ...any) *exitError {
	return &exitError{code: exitUnmet, err: sentence(format, args...), hint: hint}
}

// undecided returns the error of a command that could not reach a result. It has the exit code exitUndecided, the
// formatted message, and the hint.
func undecided(hint, format string, args ...any) *exitError {
	return &exitError{code: exitUndecided, err: sentence(format, args...), hint: hint}
}

// asExitError gives any error an exit code, a message and a hint. An exitError is returned as it is. Invalid input gets
// exitInvalid, a recovered panic exitBug, and a canceled context exitInterrupted. Anything else, such as a timeout or a
// limit of the solver, gets exitUndecided.
func (p *program) asExitError(err error) *exitError {
	var exit *exitError
	var explained *failure.Error
	var fault *model.Fault
	switch {
	case errors.As(err, &exit):
		return exit
	case errors.As(err, &explained):
		code := exitInvalid
		if explained.Kind == failure.Unanswered { // The input is valid, but no result was found.
			code = exitUndecided
		}
		return &exitError{code: code, err: explained, hint: explained.Hint}
	case errors.Is(err, model.ErrUnsettled): // a dependency cycle has no stable state
		return usageError(failure.UnsettledHint, "The model cannot be evaluated: %w.", err)
	case errors.As(err, &fault): // a recovered panic
		return &exitError{
			code: exitBug,
			err:  sentence("This is a bug in nines, not an error in your model: %w", fault),
			hint: "Please report it, and include the model, the command line and the output of `nines version`.",
		}
	case errors.Is(err, context.Canceled):
		return &exitError{code: exitInterrupted, err: errInterrupted}
	case errors.Is(err, context.DeadlineExceeded):
		return undecided("Raise --timeout, or select a single service with `--system NAME`.",
			"Timed out after %s.", p.timeout.text)
	case errors.Is(err, analyze.ErrRare): // `--method rare` does not apply to the model
		return undecided("Leave out --method to let nines choose one.", "Cannot simulate: %w.", err)
	case analyze.IsLimit(err):
		return undecided("Run `nines simulate`, which has no such limit, or raise --max-nodes or --max-states.",
			"The model is too large for the solver: %w.", err)
	}
	return undecided(noHint, "Cannot finish: %w.", err)
}

// errInterrupted is the message for Ctrl-C.
var errInterrupted = sentence("Interrupted.")

// interruptedAfter returns the error of a command whose simulation was stopped by the user.
func interruptedAfter(runs int) *exitError {
	return &exitError{
		code: exitInterrupted,
		err:  sentence("The simulation was interrupted. The results are based on %d runs.", runs),
	}
}

// missingResultsError returns the error of a command that has results for only some of its systems and services. The
// arguments count those without a result and all of them. After a timeout or an interruption, the error reports that
// instead.
func (p *program) missingResultsError(missing, all int) *exitError {
	if err := p.ctx.Err(); err != nil {
		return p.asExitError(err)
	}
	const hint = "See the notes above for the reason."
	if all == 1 {
		return undecided(hint, "The result could not be calculated.")
	}
	return undecided(hint, "Results are missing for %d of %d systems and services.", missing, all)
}

// printError writes the diagnostics, message and hint of a command's error to standard error, and returns its exit
// code. It writes nothing for an error that has been shown already.
func (p *program) printError(err error) int {
	if explained, ok := errors.AsType[*failure.Error](err); ok {
		p.showDiagnostics(explained.Diagnostics, model.Note)
	}
	e := p.asExitError(err)
	if e.err != nil {
		report.Failure(p.stderr, e.err.Error(), e.hint, p.style(p.stderr))
	}
	return e.code
}

// rejectFiles writes the errors among diagnostics, which are about the given files, to standard error. It returns an
// error without a message that ends the command with exitInvalid.
func (p *program) rejectFiles(files []string, diagnostics ...model.Diagnostic) error {
	// A file may be a symbolic link to a secret. Redact hides diagnostics that could quote it.
	p.showDiagnostics(load.Redact(files, diagnostics), model.Error)
	return &exitError{code: exitInvalid}
}

// showDiagnostics ends the progress line and writes the diagnostics with at least the given severity to standard error.
// For an invalid requirement, the help also says that the requirement is skipped.
func (p *program) showDiagnostics(diagnostics []model.Diagnostic, least model.Severity) {
	var shown []model.Diagnostic
	for _, d := range diagnostics {
		if d.Severity > least { // A higher value is less severe.
			continue
		}
		// An invalid requirement is an error only for `nines check`. Other commands get it as a warning, but its
		// code still starts with E.
		isInvalidRequirement := d.Severity == model.Warning && strings.HasPrefix(d.Code, "E")
		if isInvalidRequirement {
			d.Help = strings.TrimSpace(d.Help + " Until then, this requirement is skipped and `nines check` fails.")
		}
		shown = append(shown, d)
	}
	p.endProgressLine()
	textOf := func(file string) []byte { return p.files.Texts[file] } // for quoting the lines of a diagnostic
	report.Diagnostics(p.stderr, shown, textOf, p.style(p.stderr))
}
