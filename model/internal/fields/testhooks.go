package fields

import "strings"

// Only tests call these functions. In a test file of this package, they would make Go compile package model and both
// engines a second time.

// RemoveRow makes Unsupported behave as if readers.txt had no row for a field, until restore is called.
func RemoveRow(field string) (restore func()) {
	original := readersTable
	readersTable = strings.Replace(original, "\n"+field+" ", "\n# ", 1)
	unsupported.Clear()
	return func() {
		readersTable = original
		unsupported.Clear()
	}
}

// WithoutEffect lists the fields that fingerprints ignore.
func WithoutEffect() []string { return strings.Fields(noEffect) }

// Roles returns, for each field that roles.go lists, whether fingerprints take it as anything but a plain value.
func Roles() map[string]bool {
	all := map[string]bool{}
	for name, r := range roles() {
		all[name] = r.omitted || r.refersTo != ""
	}
	return all
}
