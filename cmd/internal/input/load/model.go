package load

import (
	"context"
	"maps"
	"slices"

	"nines/cmd/internal/input/compiled"
	"nines/cmd/internal/words/failure"
	"nines/dsl"
)

// maxModelSize is the size in bytes of the largest nines model. Parsing can take 60 times as much memory.
const maxModelSize = 16 << 20

// checkModelSize returns an error if the text of a model is longer than maxModelSize.
func checkModelSize(file string, text []byte) error {
	if len(text) <= maxModelSize {
		return nil
	}
	return failure.Invalid("Declare identical components once and replicate them, as in `node x 1000`.",
		"%s is too large. The limit for a model is %d MiB.", file, maxModelSize>>20)
}

// Open reads and compiles a model. It returns an error if a file cannot be read or is too large, if v sets params or a
// scenario in a format that has none, or if ctx ends. Errors in the model itself are not returned as an error. They are
// among the diagnostics of a Model without a System.
func (f *Files) Open(ctx context.Context, paths []string, v compiled.Variant) (*compiled.Model, error) {
	for _, file := range paths {
		if _, err := f.Read(file); err != nil {
			return nil, err
		}
	}
	file := paths[0]
	if len(v.Set) > 0 || v.Scenario != "" {
		flag := "--set"
		if len(v.Set) == 0 {
			flag = "--scenario"
		}
		if err := f.RequireParams(flag, file); err != nil {
			return nil, err
		}
	}
	format := f.FormatOf(file)
	if format == Native { // Standard input and some other models lack the extension, so Add has not checked them.
		if err := checkModelSize(file, f.Texts[file]); err != nil {
			return nil, err
		}
	}
	m := &compiled.Model{Paths: paths, Variant: v, FaultTree: format.FaultTree, Open: f.OpenUsed}
	m.System, m.Diagnostics = format.Decode(f, ctx, paths, v)
	if r := f.revisions[file]; r != nil && r.failed != nil {
		return nil, r.failed
	} else if r != nil && r.untracked != nil && m.System == nil { // It may have had no errors with the old content.
		return nil, r.unreadable(r.untracked[0], errUntracked)
	}
	m.Source = f.parsed[file]
	m.Texts = map[string][]byte{}
	for _, own := range slices.AppendSeq(slices.Clone(paths), maps.Keys(f.used[file])) {
		m.Texts[own] = f.Texts[own]
	}
	if m.System == nil {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		m.Diagnostics = f.ExplainWrongFormat(format, paths, m.Diagnostics)
	}
	// Redact hides errors that could quote a private file through a symbolic link.
	m.Diagnostics = Redact(paths, m.Diagnostics)
	return m, nil
}

// Detach gives a model from Open a set of files of its own. Another goroutine may then work on it while f reads more.
func (f *Files) Detach(m *compiled.Model) {
	own := NewFiles(nil)
	for file, text := range m.Texts {
		own.Texts[file] = text
		if folder, known := f.allowedFolders[file]; known {
			own.allowedFolders[file] = folder
		}
	}
	m.Open = own.OpenUsed
}

// RequireEditable returns an error unless a file that has been read is in the nines language, so that `nines improve`
// can edit it.
func (f *Files) RequireEditable(file string) error {
	if f.FormatOf(file) == Native {
		return nil
	}
	return compiled.NotEditable(file)
}

// Compile compiles text as if it were the content of file. After an error, the System of the result is nil.
func (f *Files) Compile(ctx context.Context, file string, text []byte) *compiled.Model {
	texts := maps.Clone(f.Texts)
	texts[file] = text
	source := compiled.Model{
		Paths:  []string{file},
		Texts:  texts,
		Source: dsl.Parse(file, text),
		Open:   f.OpenUsed,
	}
	return source.Compile(ctx, compiled.Variant{})
}
