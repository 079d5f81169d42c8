package exit

import (
	"errors"
	"io"
	"testing"
)

// TestErrors checks the documented exit codes, and that an Error keeps its message, its hint and its cause.
func TestErrors(t *testing.T) {
	for code, newError := range map[int]func(string, string, ...any) *Error{1: Unmet, 2: Usage, 3: Undecided} {
		err := newError("Try again.", "Cannot read: %w.", io.EOF)
		if err.Code != code || err.Error() != "Cannot read: EOF." || err.Hint != "Try again." || !errors.Is(err, io.EOF) {
			t.Errorf("exit code %d: got %+v", code, *err)
		}
	}
}
