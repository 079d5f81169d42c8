package failure

import (
	"errors"
	"io/fs"
	"path/filepath"
	"testing"
)

// TestOnePeriod checks a message whose cause is a sentence, as the errors of Windows are.
func TestOnePeriod(t *testing.T) {
	cause := errors.New("Access is denied.")
	for _, err := range []error{cause, &fs.PathError{Op: "open", Path: "a", Err: cause}} {
		got := Invalid("", "Cannot read a: %w.", WithoutPath(err))
		if got.Error() != "Cannot read a: Access is denied." || !errors.Is(got, cause) {
			t.Errorf("got %q, want one period and the same cause", got)
		}
	}
}

func TestLastName(t *testing.T) {
	for path, want := range map[string]string{".": "./", "..": "../", "models": "models", "a.nines": "a.nines"} {
		if got := filepath.ToSlash(LastName(path)); got != want {
			t.Errorf("%s: got %s, want %s", path, got, want)
		}
	}
}
