package symbols

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"sync"

	"nines/dsl/internal/diag"
	"nines/dsl/internal/walk"
	"nines/dsl/syntax"
	"nines/model"
)

// A SourceFile is a parsed model file, with the files that it uses.
type SourceFile struct {
	Name string
	Text []byte
	File *syntax.File
	Errs []syntax.Error

	reading sync.Mutex             // guards used
	used    map[string]*SourceFile // the files that it uses, by the path written after `use`
}

// An Opener reads the file that the model from refers to by name. found is its name in positions.
type Opener func(from, name string) (found string, text []byte, err error)

// ParseFile parses a model file, and keeps its syntax errors for later.
func ParseFile(name string, text []byte) *SourceFile {
	file, errs := syntax.Parse(name, text)
	return &SourceFile{Name: name, Text: text, File: file, Errs: errs}
}

// DiagFile returns src in the form that a reporter needs.
func (src *SourceFile) DiagFile() *diag.File {
	return &diag.File{Name: src.Name, Text: src.Text, Tree: src.File, Errors: src.Errs}
}

// ModelExtension is the file name extension of models.
const ModelExtension = ".nines"

// OpenUsed returns the parsed file that src refers to by name. It calls open only the first time, and is safe for
// concurrent use.
func (src *SourceFile) OpenUsed(name string, open Opener) (*SourceFile, error) {
	src.reading.Lock()
	defer src.reading.Unlock()
	if used := src.used[name]; used != nil {
		return used, nil
	}
	if open == nil {
		return nil, errors.New("this model was loaded without access to other files")
	}
	found, text, err := open(src.Name, name)
	if err != nil {
		return nil, err
	}
	if src.used == nil {
		src.used = map[string]*SourceFile{}
	}
	src.used[name] = ParseFile(found, text)
	return src.used[name], nil
}

// Used returns the file that src refers to by name, or nil if OpenUsed has not read it.
func (src *SourceFile) Used(name string) *SourceFile {
	src.reading.Lock()
	defer src.reading.Unlock()
	return src.used[name]
}

// Find returns the source of the named file among src and the files that it uses, or nil.
func (src *SourceFile) Find(file string) *SourceFile {
	usedBy := func(user *SourceFile) []*SourceFile {
		user.reading.Lock()
		defer user.reading.Unlock()
		return slices.Collect(maps.Values(user.used))
	}
	for other := range walk.Reachable([]*SourceFile{src}, usedBy) {
		if other.Name == file {
			return other
		}
	}
	return nil
}

// ComparePos orders positions by file, line and column.
func ComparePos(a, b model.Pos) int {
	return cmp.Or(cmp.Compare(a.File, b.File), cmp.Compare(a.Line, b.Line), cmp.Compare(a.Column, b.Column))
}
