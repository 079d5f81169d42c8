package load

import (
	"context"
	"strings"

	"nines/cmd/internal/words/failure"
	"nines/dsl"
	"nines/dsl/edit"
	"nines/model"
)

// maxModelSize is the size in bytes of the largest nines model. Parsing can take 60 times as much memory.
const maxModelSize = 16 << 20

// A Variant is a set of changes to a model. The zero value means the model as it is written.
type Variant struct {
	Set       map[string]string  // new values for params, written as in a model file
	Scenario  string             // the name of a scenario to apply
	Mission   float64            // the mission time in seconds, or 0 to keep the model's mission time
	Quantiles map[string]float64 // sets uncertain params to a quantile: {"mttr": 0.95} uses the 95th percentile
}

// A Model is a compiled model together with its origin.
type Model struct {
	Files       *Files
	Paths       []string // one file, or the several files of a fault tree
	Variant     Variant
	System      *model.System // nil if the model has errors
	Diagnostics []model.Diagnostic
}

// Open reads and compiles a model. It returns an error if a file cannot be read or is too large, if v sets params or a
// scenario in a format that has none, or if ctx ends. Errors in the model itself are not returned as an error. They are
// among the diagnostics of a Model without a System.
func (f *Files) Open(ctx context.Context, paths []string, v Variant) (*Model, error) {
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
	if format == Native && len(f.Texts[file]) > maxModelSize {
		return nil, failure.Invalid("Declare identical components once and replicate them, as in `node x 1000`.",
			"%s is too large. The limit for a model is %d MiB.", file, maxModelSize>>20)
	}
	sys, diagnostics := format.Decode(f, ctx, paths, v)
	if sys == nil {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		diagnostics = f.ExplainWrongFormat(format, paths, diagnostics)
	}
	// Redact hides errors that could quote a private file through a symbolic link.
	return &Model{Files: f, Paths: paths, Variant: v, System: sys, Diagnostics: Redact(paths, diagnostics)}, nil
}

// DSLOptions returns the options with which package dsl compiles a variant of a model and reads the files that it uses.
func (f *Files) DSLOptions(ctx context.Context, v Variant) dsl.Options {
	return dsl.Options{Set: v.Set, Scenario: v.Scenario, Quantiles: v.Quantiles, Context: ctx, Open: f.OpenUsed}
}

// Declarations returns the statements of an opened model and of the files that it uses. It returns nil unless the model
// is in the Native format.
func (f *Files) Declarations(file string) []dsl.Declaration {
	if source := f.parsed[file]; source != nil {
		return source.Declarations()
	}
	return nil
}

// Name returns the names of the model's files, separated by spaces.
func (m *Model) Name() string { return strings.Join(m.Paths, " ") }

// Text returns the text of the model's first file.
func (m *Model) Text() []byte { return m.Files.Texts[m.Paths[0]] }

// Format returns the format of the model's files.
func (m *Model) Format() *Format { return m.Files.FormatOf(m.Paths[0]) }

// Scenarios returns the names of the model's scenarios.
func (m *Model) Scenarios() []string { return dsl.Scenarios(m.Paths[0], m.Text()) }

// Recompile compiles another variant of a model in the Native format. The system is nil if that variant has errors.
// Several goroutines may call Recompile at once.
func (m *Model) Recompile(ctx context.Context, v Variant) (*model.System, []model.Diagnostic) {
	return m.Files.decodeNative(ctx, m.Paths, v)
}

// Editable returns the source of the model, ready for applying fixes. It returns nil unless the format is Native.
func (m *Model) Editable(ctx context.Context) *edit.Text {
	if m.Format() != Native {
		return nil
	}
	return edit.New(m.Paths[0], m.Text(), m.Files.DSLOptions(ctx, m.Variant))
}

// Select returns the full names of the services and systems that the user has named. A name without indexes, such as
// region.shop, selects all its copies. It is an error if a name selects nothing.
func (m *Model) Select(names []string) ([]string, error) {
	var selected []string
	for _, name := range names {
		before := len(selected)
		for _, t := range m.System.Targets {
			if t.Name == name || model.Unindexed(t.Name) == name {
				selected = append(selected, t.Name)
			}
		}
		if len(selected) == before {
			hint := failure.DidYouMean(name, TargetNames(m.System.Targets))
			return nil, failure.Invalid(hint, "The model has no system or service named `%s`.", name)
		}
	}
	return selected, nil
}

// TargetNames returns the names of services and systems, or nil if there are none.
func TargetNames(targets []model.Target) []string {
	var names []string
	for _, t := range targets {
		names = append(names, t.Name)
	}
	return names
}

// PromoteErrors gives the severity Error to each diagnostic whose code starts with E, and reports whether there is any.
//
// The loader reports an invalid requirement with such a code, but only as a warning, because the model can still be
// evaluated. A command that checks requirements must treat it as an error.
func PromoteErrors(diagnostics []model.Diagnostic) bool {
	found := false
	for i := range diagnostics {
		if d := &diagnostics[i]; strings.HasPrefix(d.Code, "E") {
			d.Severity = model.Error
			found = true
		}
	}
	return found
}
