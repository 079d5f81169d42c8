// Package exit has the exit codes of nines, and the errors that carry them.
package exit

import "fmt"

// The exit codes of all commands.
const (
	CodeOK          = 0   // success
	CodeUnmet       = 1   // the model is valid, but a requirement or another check failed
	CodeInvalid     = 2   // the model or the command line has an error
	CodeUndecided   = 3   // there is no result: it did not converge, a limit was reached, or no method applies
	CodeBug         = 70  // a bug in nines
	CodeInterrupted = 130 // interrupted; the results so far were printed
)

// An Error ends a command with an exit code.
type Error struct {
	Code int
	Err  error  // nil if the error has been shown already
	Hint string // an action that may help, or ""
}

// Error returns the message, or only the exit code if the message has been shown already.
func (e *Error) Error() string {
	if e.Err == nil {
		return fmt.Sprintf("exit %d", e.Code)
	}
	return e.Err.Error()
}

// Unwrap returns the error that has the message, or nil.
func (e *Error) Unwrap() error { return e.Err }

// NoHint is the hint of an error whose remedy is obvious.
const NoHint = ""

// Sentence returns an error that is shown to the user as it is. Unlike other errors, it is a full sentence.
func Sentence(format string, args ...any) error { return fmt.Errorf(format, args...) }

// Usage returns the error for a mistake on the command line or in a file that it names. The message and the hint
// are full sentences. The hint may be NoHint.
func Usage(hint, format string, args ...any) *Error {
	return &Error{Code: CodeInvalid, Err: Sentence(format, args...), Hint: hint}
}

// Unmet returns the error of a command whose check of a valid model failed. It has the exit code CodeUnmet, the
// formatted message, and the hint.
func Unmet(hint, format string, args ...any) *Error {
	return &Error{Code: CodeUnmet, Err: Sentence(format, args...), Hint: hint}
}

// Undecided returns the error of a command that could not reach a result. It has the exit code CodeUndecided, the
// formatted message, and the hint.
func Undecided(hint, format string, args ...any) *Error {
	return &Error{Code: CodeUndecided, Err: Sentence(format, args...), Hint: hint}
}

// InterruptedAfter returns the error of a command whose simulation was stopped by the user.
func InterruptedAfter(runs int) *Error {
	return &Error{
		Code: CodeInterrupted,
		Err:  Sentence("The simulation was interrupted. The results are based on %d runs.", runs),
	}
}
