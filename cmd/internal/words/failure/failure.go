// Package failure defines the errors that nines explains to its user, and words the hints that go with them.
package failure

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"strings"

	"nines/cmd/internal/words/lists"
	"nines/model"
)

// A Kind says why an operation failed.
type Kind int

const (
	BadInput   Kind = iota // an option or a file has an error
	Unanswered             // the input is valid, but there is no result
	Unmet                  // the input is valid, but what was asked for is out of reach
)

// An Error is a failure with a message for the user. Unlike other Go errors, the message is a full sentence.
type Error struct {
	Kind        Kind
	Err         error              // has the message
	Hint        string             // a sentence with one action that may help, or ""
	Diagnostics []model.Diagnostic // details to show before the message
}

// Error returns the message, without the hint.
func (e *Error) Error() string { return e.Err.Error() }

// Unwrap returns Err.
func (e *Error) Unwrap() error { return e.Err }

// Invalid returns the error for a mistake in an option or a file. The hint may be empty if the remedy is obvious.
func Invalid(hint, format string, args ...any) *Error {
	return &Error{Kind: BadInput, Err: fmt.Errorf(format, args...), Hint: hint}
}

// NoResult returns the error of an operation that could not reach a result.
func NoResult(hint, format string, args ...any) *Error {
	return &Error{Kind: Unanswered, Err: fmt.Errorf(format, args...), Hint: hint}
}

// NoValues returns the error of an operation that finished but has no values to show. Its kind is Unanswered, and its
// hint suggests `nines eval --all`.
func NoValues(format string, args ...any) *Error {
	return NoResult("Run `nines eval --all` to see which values are missing and why.", format, args...)
}

// IsNoResult reports whether err is an Error of the kind Unanswered.
func IsNoResult(err error) bool {
	e, ok := errors.AsType[*Error](err)
	return ok && e.Kind == Unanswered
}

// UnsettledHint is the hint for model.ErrUnsettled, which reports a dependency cycle that has no stable state.
const UnsettledHint = "Break the cycle, or remove the rule that lets a service in it do better when a dependency fails. " +
	"If loads depend on each other, give one of their services a fixed `demand`."

// Reason returns err as a phrase for use inside another message. timeout is the time limit as the user wrote it, such
// as "30s". The phrase is:
//
//   - "timed out after 30s" for a deadline, or just "timed out" if timeout is ""
//   - "interrupted" for a cancellation
//   - the error's own text for anything else
func Reason(err error, timeout string) string {
	switch {
	case errors.Is(err, context.DeadlineExceeded) && timeout == "":
		return "timed out"
	case errors.Is(err, context.DeadlineExceeded):
		return "timed out after " + timeout
	case errors.Is(err, context.Canceled):
		return "interrupted"
	}
	return err.Error()
}

// WithoutPath returns the cause of a file error for use within a sentence. It lacks the operation, the file name, and
// the period that Windows puts at the end. It returns nil for nil.
func WithoutPath(err error) error {
	if pathErr, ok := errors.AsType[*fs.PathError](err); ok {
		err = pathErr.Err
	}
	if err != nil && strings.HasSuffix(err.Error(), ".") {
		return clause{err}
	}
	return err
}

// A clause is an error without the period at its end.
type clause struct{ error }

func (c clause) Error() string { return strings.TrimSuffix(c.error.Error(), ".") }
func (c clause) Unwrap() error { return c.error }

// LastName returns a path for the end of a sentence. A path such as "." gets a separator, to keep it from the period.
func LastName(path string) string {
	if strings.HasSuffix(path, ".") {
		return path + string(filepath.Separator)
	}
	return path
}

// DidYouMean returns a hint that suggests the most similar name, or lists the names if none is similar. It returns ""
// if there are no names.
func DidYouMean(name string, among []string) string {
	if len(among) == 0 {
		return ""
	}
	const listed = 30 // the most names in the hint
	return NearestOr("Choose from "+lists.Join(among, listed)+".", name, among)
}

// NearestOr returns a hint that suggests the most similar name, or the given hint if none is similar.
func NearestOr(hint, name string, among []string) string {
	if near := model.Nearest(name, among); near != "" {
		return fmt.Sprintf("Did you mean `%s`?", near)
	}
	return hint
}
