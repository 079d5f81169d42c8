package core

import (
	"path/filepath"
	"slices"

	"nines/cmd/internal/input/compiled"
	"nines/model"
)

// unusedCodes are the warnings about a model without results, and about declarations and settings without an effect.
var unusedCodes = map[string]bool{"W101": true, "W122": true, "W125": true, "W141": true}

// excuseCatalog removes the warnings about unused declarations from m if it is a catalog: a file without requirements
// that another checked model uses.
func (f *checkFlags) excuseCatalog(m *compiled.Model) error {
	isUnused := func(d model.Diagnostic) bool { return unusedCodes[d.Code] }
	if m.System == nil || len(m.System.Requirements) > 0 || !slices.ContainsFunc(m.Diagnostics, isUnused) {
		return nil
	}
	used, err := f.usedFiles()
	if err != nil {
		return err
	}
	if path, err := filepath.Abs(m.Paths[0]); err == nil && used[path] {
		m.Diagnostics = slices.DeleteFunc(slices.Clone(m.Diagnostics), isUnused)
	}
	return nil
}
