package load

import (
	"bytes"
	"context"
	"maps"
	"path/filepath"
	"slices"

	"nines/cmd/internal/input/compiled"
)

// A ChangeFinder finds the models that differ from their versions in a git revision, without evaluating them.
type ChangeFinder struct {
	Revision string
	Variant  compiled.Variant

	// Problem says why the revision could not be opened for some model, or is nil.
	Problem error

	revisions map[repository]*revision
	isSame    map[[2]string]bool // by the root of the repository and the name of the file
}

// MayDiffer reports whether a model reads other text than it does in the revision. It is also true if that is unknown, as
// for a model with errors or with an untracked file. A comparison then says why.
func (c *ChangeFinder) MayDiffer(ctx context.Context, file string) bool {
	r, err := c.revisionOf(file)
	if err != nil {
		c.Problem = err
		return true
	}
	m, err := NewFiles(nil).Open(ctx, []string{file}, c.Variant)
	if err != nil || m.System == nil || compiled.PromoteErrors(m.Diagnostics) {
		return true
	}
	// If all these files are the same, the old version reads no others.
	return slices.ContainsFunc(slices.Sorted(maps.Keys(m.Texts)), func(name string) bool {
		return !c.hasText(r, name, m.Texts[name])
	})
}

// revisionOf is openRevision for many files.
func (c *ChangeFinder) revisionOf(file string) (*revision, error) {
	if c.revisions == nil {
		c.revisions = map[repository]*revision{}
		c.isSame = map[[2]string]bool{}
	}
	repo, err := repositoryOf(file)
	if r := c.revisions[repo]; r != nil && err == nil {
		return r, nil
	}
	r, err := openRevision(c.Revision, file)
	if err == nil {
		c.revisions[r.repository] = r
	}
	return r, err
}

// hasText reports whether a file is known to have the given decoded text in r.
func (c *ChangeFinder) hasText(r *revision, file string, text []byte) bool {
	key := [2]string{r.root, filepath.Clean(file)}
	isSame, known := c.isSame[key]
	if !known {
		old, err := r.read(file)
		if err == nil {
			old, err = NewFiles(nil).Add(file, old)
		}
		isSame = err == nil && bytes.Equal(old, text)
		c.isSame[key] = isSame
	}
	return isSame
}
