package fields

import (
	"strings"
	"testing"
)

// IsReviewed is isReviewed, for the tests that import package model.
var IsReviewed = isReviewed

// WithoutRow makes Unsupported behave as if readers.txt had no row for a field, until the test ends.
func WithoutRow(t *testing.T, field string) {
	original := readersTable
	t.Cleanup(func() {
		readersTable = original
		unsupported.Clear()
	})
	readersTable = strings.Replace(original, "\n"+field+" ", "\n# ", 1)
	unsupported.Clear()
}
