package analysis

import (
	"context"
	"errors"

	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/words/failure"
	"nines/model"
)

// An Error is a problem with a model, a file or an option, or the reason why an operation has no result.
//
// The functions of this package can also return the error of a context that has ended, and a [*model.Fault], which
// means a bug in nines.
type Error struct {
	Message     string             // one or more full sentences
	Hint        string             // an action that may help, or ""
	Diagnostics []model.Diagnostic // if the model has errors, all its errors, warnings and notes

	cause error
}

// Error returns the message.
func (e *Error) Error() string { return e.Message }

// Unwrap returns the underlying error, if there is one. For example, errors.Is(err, fs.ErrNotExist) recognizes a
// missing file.
func (e *Error) Unwrap() error { return e.cause }

// publicError converts three kinds of error into an *Error: a failure.Error, a dependency cycle without a stable
// state, and a limit of the solver other than a deadline. It returns other errors unchanged.
func publicError(err error) error {
	if explained, ok := errors.AsType[*failure.Error](err); ok {
		return &Error{Message: explained.Error(), Hint: explained.Hint, cause: explained.Err}
	}
	if errors.Is(err, model.ErrUnsettled) { // a dependency cycle has no stable state
		message := "The model cannot be evaluated: " + err.Error() + "."
		return &Error{Message: message, Hint: failure.UnsettledHint, cause: err}
	}
	// IsLimit also covers a deadline, but the caller must get that as the context's own error.
	if answer.IsLimit(err) && !errors.Is(err, context.DeadlineExceeded) {
		return &Error{
			Message: "The solver reached a limit: " + err.Error() + ".",
			Hint:    "Raise Options.MaxNodes or Options.MaxStates, or use an Effort that allows simulation.",
			cause:   err,
		}
	}
	return err
}

// invalidModel returns an Error that holds all the diagnostics of a model. The first diagnostic with the severity
// model.Error supplies the hint and the message. The message starts with the position, if there is one.
func invalidModel(diagnostics []model.Diagnostic) *Error {
	e := &Error{Message: "The model has errors.", Diagnostics: diagnostics}
	for _, d := range diagnostics {
		if d.Severity != model.Error {
			continue
		}
		e.Message = d.Summary
		if d.Pos.File != "" {
			e.Message = d.Pos.String() + ": " + d.Summary
		}
		e.Hint = d.Help
		break
	}
	return e
}
