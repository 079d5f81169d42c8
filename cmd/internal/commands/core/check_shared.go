package core

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"nines/cmd/internal/cli"
	"nines/cmd/internal/input/compiled"
	"nines/cmd/internal/input/load"
	"nines/model"
)

// This file revises the warnings about unused declarations in the files that several checked models share.

// unusedCodes are the warnings about a model without results, and about declarations and settings without an effect.
var unusedCodes = map[string]bool{"W101": true, "W122": true, "W125": true, "W141": true}

// isUnreferenced reports whether d says that nothing refers to a declaration.
func isUnreferenced(d model.Diagnostic) bool { return d.Code == "W101" || d.Code == "W122" }

// sharedFiles finds out on demand what the checked models need from each other's files.
type sharedFiles struct {
	p        *cli.Program
	models   []string
	catalogs func() (map[string]bool, error) // the absolute paths of the files that the models use

	// These read the models once more, without an effect on their checks.
	files      *load.Files
	used       map[string]bool // the real paths of the files that the models use; nil until it is needed
	hasBadPath bool            // a model uses a file that does not exist; set with used
	readers    []reader        // for the first of the models
}

// A reader is a checked model, with the declarations that it reads but does not need.
type reader struct {
	model     string
	files     map[string]bool // by their real paths
	unneeded  map[model.Pos]bool
	isBroken  bool // it has errors, so it may need all that it reads
	lacksFile bool // a `use` has failed, so it may need any file
}

func newSharedFiles(p *cli.Program, models []string) *sharedFiles {
	catalogs := func() (map[string]bool, error) { return p.Files.UsedBy(models) }
	return &sharedFiles{p: p, models: models, catalogs: sync.OnceValues(catalogs), files: load.NewFiles(nil)}
}

// reviseWarnings removes the warnings about unused declarations from m if it is a catalog: a file without requirements
// that another checked model uses. Otherwise it keeps them from advising to delete what another model needs.
func (s *sharedFiles) reviseWarnings(m *compiled.Model) error {
	isUnused := func(d model.Diagnostic) bool { return unusedCodes[d.Code] }
	if m.System == nil || !slices.ContainsFunc(m.Diagnostics, isUnused) {
		return nil
	}
	m.Diagnostics = slices.Clone(m.Diagnostics)
	if len(m.System.Requirements) == 0 {
		catalogs, err := s.catalogs()
		if err != nil {
			return err
		}
		if path, err := filepath.Abs(m.Paths[0]); err == nil && catalogs[path] {
			m.Diagnostics = slices.DeleteFunc(m.Diagnostics, isUnused)
		}
	}
	for i, d := range m.Diagnostics {
		if !isUnreferenced(d) || len(s.models) == 1 || d.Pos.File == m.Paths[0] && !s.mayBeUsed(m) {
			continue
		}
		switch user := s.userOf(d.Pos); {
		case user.isBroken:
			m.Diagnostics[i].Help = fmt.Sprintf("Correct the errors in %s first, because that model may need it.", user.model)
		case user.model != "":
			m.Diagnostics[i].Help = fmt.Sprintf("Keep it, because %s needs it. If other models are meant to do without it, "+
				"add the comment `# nines: ignore %s` to this line.", user.model, d.Code)
		}
	}
	return nil
}

// mayBeUsed reports whether a checked model uses m directly. A path that leads nowhere may be meant for any catalog.
func (s *sharedFiles) mayBeUsed(m *compiled.Model) bool {
	if s.used == nil {
		s.used = map[string]bool{}
		for _, user := range s.models {
			paths, _ := s.files.UsedBy([]string{user}) // Its own check reports an error.
			for path := range paths {
				s.used[realPath(path)] = true
				if _, err := os.Stat(path); err != nil {
					s.hasBadPath = true
				}
			}
		}
	}
	return s.used[realPath(m.Paths[0])] || s.hasBadPath && len(m.System.Requirements) == 0
}

// userOf returns the first checked model that needs the declaration at a position, or else one that may need it.
// If there is none, the reader is empty.
func (s *sharedFiles) userOf(declared model.Pos) (user reader) {
	declared.File = realPath(declared.File)
	for i, file := range s.models {
		if i == len(s.readers) {
			s.readers = append(s.readers, s.read(file))
		}
		if r := s.readers[i]; r.lacksFile || r.files[declared.File] && !r.unneeded[declared] {
			user = r
			if !r.isBroken {
				break
			}
		}
	}
	return user
}

// read compiles a model.
func (s *sharedFiles) read(file string) reader {
	r := reader{model: file, files: map[string]bool{}, unneeded: map[model.Pos]bool{}}
	m, err := s.files.Open(s.p.Ctx, []string{file}, compiled.Variant{})
	if err != nil {
		return r
	}
	r.isBroken = m.System == nil
	for name := range m.Texts {
		r.files[realPath(name)] = true
	}
	for _, d := range m.Diagnostics {
		r.lacksFile = r.lacksFile || d.Code == "E088"
		if isUnreferenced(d) && !r.isBroken {
			d.Pos.File = realPath(d.Pos.File)
			r.unneeded[d.Pos] = true
		}
	}
	return r
}

// realPath returns the same name for all the ways to a file.
func realPath(file string) string {
	path, _ := filepath.Abs(file)
	if target, err := filepath.EvalSymlinks(path); err == nil {
		return target
	}
	return path
}
